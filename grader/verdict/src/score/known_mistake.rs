//! How a verdict holds a diagnosis: as a finding, which every report shows. The package `authoring` makes the diagnosis.

use super::finding_kind::FindingKind;
use super::points::Points;
use super::verdict::{Finding, Outcome, Verdict};
use crate::run::Status;

impl Finding {
    /// In the remedy of a known mistake, a command and a backtick follow this: the command that tells the mistake's story.
    pub const BEFORE_STORY: &str = " To see why the rule is needed, run `";

    /// A guess that the submission has the mistake with this `title`.
    #[must_use]
    pub fn of_known_mistake(title: &str, explanation: &str, remedy: &str) -> Self {
        let subject = format!("{}{title}", FindingKind::KnownMistake.title());
        Self::new(&subject, explanation, Some(remedy))
    }

    /// The title of the mistake, if this finding is such a guess.
    #[must_use]
    pub fn known_mistake(&self) -> Option<&str> {
        self.subject.strip_prefix(FindingKind::KnownMistake.title())
    }
}

impl Verdict {
    /// Adds guesses behind the findings that tell what the tests saw.
    pub fn add_known_mistakes(&mut self, mistakes: Vec<Finding>) {
        let findings = self.findings.iter();
        let at = findings.take_while(|it| it.is_about_failed_tests()).count();
        self.findings.splice(at..at, mistakes);
    }

    /// Whether a comparison with the mutants can succeed: the submission has points, and fails several tests, all by
    /// assertions. A panic, such as a `todo!()`, or a timeout leaves no value to compare.
    #[must_use]
    pub fn is_diagnosable(&self) -> bool {
        let tests = self.criteria.iter().flat_map(|row| &row.tests);
        let mut failed = tests.filter(|test| !test.passed());
        self.outcome == Outcome::Graded
            && self.points > Some(Points::ZERO)
            && failed.clone().count() > 1
            && failed.all(|test| test.status == Status::Failed && test.place.is_none())
    }
}
