//! Tells unfinished work from mistakes, and sums up what a submission still lacks.

use std::collections::BTreeSet;

use spacetime::failure::LessonStep;

use super::failure_group::finding_kind;
use super::finding::FindingKind;
use super::verdict::Verdict;
use crate::run::TestResult;

impl TestResult {
    /// Returns whether the test failed at a `todo!()`, or waits for a later step of the lesson.
    pub(crate) fn is_unfinished(&self) -> bool {
        self.failure.as_ref().is_some_and(|record| {
            record.step.is_some() || finding_kind(record) == Some(FindingKind::Todo)
        })
    }

    /// Returns the step of the lesson that the test is waiting for.
    pub(crate) fn awaited_step(&self) -> Option<&LessonStep> {
        self.failure.as_ref()?.step.as_ref()
    }

    /// Returns the unwritten functions that this test of an essential rule needs.
    pub(super) fn needed_functions(&self) -> &[String] {
        self.failure
            .as_ref()
            .map_or(&[], |record| &record.unwritten)
    }
}

impl Verdict {
    /// Returns the results of the tests that count.
    pub(crate) fn graded_tests(&self) -> impl Iterator<Item = &TestResult> + Clone {
        self.graded_criteria().flat_map(|row| &row.tests)
    }

    /// Returns the first step of the lesson that a test is waiting for.
    pub(crate) fn next_step(&self) -> Option<&LessonStep> {
        self.graded_tests()
            .filter_map(TestResult::awaited_step)
            .min()
    }

    /// Returns the unwritten functions that are known to keep the submission from passing.
    pub(crate) fn needed_functions(&self) -> BTreeSet<String> {
        if self.passed {
            return BTreeSet::new();
        }
        self.graded_tests()
            .flat_map(TestResult::needed_functions)
            .cloned()
            .collect()
    }
}
