//! Stores the diagnosis of a known mistake as a finding, so that every report shows it. The package
//! `mutation` makes the diagnosis.

use course::Course;

use super::finding::Finding;
use super::points::Points;
use super::verdict::{Outcome, Verdict};
use crate::run::Status;

impl Verdict {
    /// Inserts findings about known mistakes after the findings about failed tests.
    pub fn add_known_mistakes(&mut self, mistakes: Vec<Finding>) {
        let at = self
            .findings
            .iter()
            .take_while(|finding| finding.is_about_failed_tests())
            .count();
        self.findings.splice(at..at, mistakes);
    }

    /// Returns whether it is worth comparing the submission's failures with those of the mutants.
    ///
    /// The submission must have some points and fail several tests, all of them by assertions. A
    /// panic or a timeout leaves no value to compare.
    pub(crate) fn is_diagnosable(&self) -> bool {
        let mut failed = self.graded_tests().filter(|test| !test.passed());
        self.outcome == Outcome::Graded
            && self.points > Some(Points::ZERO)
            && failed.clone().count() > 1
            && failed.all(|test| test.status == Status::Failed && test.place.is_none())
    }

    /// Whether the `course` should name this verdict's known mistakes. A syllabus version has none,
    /// because the mutants name only the full exercise's tests.
    pub fn is_diagnosable_in(&self, course: &Course) -> bool {
        course.has_diagnosis() && !course.uses_syllabus(&self.exercise) && self.is_diagnosable()
    }
}
