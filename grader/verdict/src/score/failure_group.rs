//! The failures that a report begins with. Tests that fail for one reason form a group, and each group is one of
//! the verdict's findings.

use std::cmp::Reverse;

use spacetime::phrase::PANICS;

use super::verdict::{Finding, Outcome, Verdict};
use crate::run::{FailureKind, ShortenedBecause, Status, TestResult};

/// More panics than this are left to the table of criteria.
const MOST_PANICS: usize = 3;
/// A longer message is cut in its finding, and whole in the table of criteria.
const MOST_LINES: usize = 10;

/// How the subjects of their findings begin.
pub(crate) const PANIC: &str = "Your code panics";
pub(crate) const HANG: &str = "A call does not return";
pub(crate) const STALL: &str = "A stall";
pub(crate) const BROKEN_GUARANTEE: &str = "A broken guarantee";
pub(crate) const WRONG_VALUE: &str = "A wrong value";
pub(crate) const TODO: &str = "Your code reaches a `todo!()`";

/// What a test says that ended at a `todo!()`.
pub(crate) const NOT_WRITTEN: &str = "not yet implemented";

/// Tests that have failed for one reason.
#[derive(Debug)]
pub(crate) struct FailureGroup<'a> {
    pub(crate) kind: FailureKind,
    /// Sorted by [`rank`].
    pub(crate) tests: Vec<&'a TestResult>,
}

impl Finding {
    /// Whether it tells how tests have failed: by a panic, a hang, a stall, a broken guarantee or a wrong value.
    #[must_use]
    pub fn is_about_failed_tests(&self) -> bool {
        let subjects = [PANIC, HANG, STALL, BROKEN_GUARANTEE, WRONG_VALUE, TODO];
        subjects.iter().any(|it| self.subject.starts_with(it))
    }
}

impl Verdict {
    /// Panics by their place, then a hang, then a stall and the shortest wrong value or broken guarantee. What is not
    /// written yet is no mistake, and comes last.
    pub(crate) fn failure_groups(&self) -> Vec<FailureGroup<'_>> {
        let rows = self.criteria.iter();
        let mut failed: Vec<(FailureKind, &TestResult)> = rows
            .filter(|_| self.outcome == Outcome::Graded)
            .flat_map(|row| &row.tests)
            .filter(|test| test.shortened != Some(ShortenedBecause::TimeIsUp))
            .filter_map(|test| Some((test.failure_kind()?, test)))
            .collect();
        failed.sort_by_key(|(_, test)| rank(test));
        let mut groups: Vec<FailureGroup<'_>> = Vec::new();
        for (kind, test) in failed {
            let kind = match kind {
                FailureKind::Setup => FailureKind::Assertion,
                FailureKind::Other => continue,
                kind => kind,
            };
            let is_same = |group: &&mut FailureGroup<'_>| {
                group.kind == kind && reason(kind, group.tests[0]) == reason(kind, test)
            };
            match groups.iter_mut().find(is_same) {
                Some(group) => group.tests.push(test),
                None => groups.push(FailureGroup {
                    kind,
                    tests: vec![test],
                }),
            }
        }
        groups.sort_by_key(|group| {
            let count = Some(group.tests.len()).filter(|_| group.kind != FailureKind::Assertion);
            (group.is_todo(), group.kind, Reverse(count))
        });
        let mut kept = Vec::new();
        groups.retain(|group| {
            let kind = (group.is_todo(), group.kind);
            kept.push(kind);
            let most = if group.kind == FailureKind::Panic {
                MOST_PANICS
            } else {
                1
            };
            kept.iter().filter(|other| **other == kind).count() <= most
        });
        groups
    }
}

/// What tests of one kind have in common if they fail for one reason.
fn reason(kind: FailureKind, test: &TestResult) -> String {
    let message = test.message.as_deref().unwrap_or_default();
    let text = match (kind, &test.place) {
        (FailureKind::Panic, _) if message.contains(NOT_WRITTEN) => NOT_WRITTEN,
        (FailureKind::Panic, Some(place)) => return place.to_string(),
        (FailureKind::Panic, None) => {
            let after_phrase = message.split_once(PANICS).or(message.split_once(": "));
            let panic = after_phrase.map_or(message, |(_, panic)| panic);
            // One line fails with other numbers in each test.
            let first_line = panic.lines().next().unwrap_or_default();
            return first_line.replace(char::is_numeric, "");
        }
        (FailureKind::Hang, _) => "",
        (FailureKind::Stall, _) => message,
        _ => return message.to_owned(),
    };
    text.lines().next().unwrap_or_default().to_owned()
}

/// Sorts the test with the fewest calls first, or without a list of calls the one with the shortest message. A tie keeps
/// the order of the spec, where basic tests come first.
fn rank(test: &TestResult) -> (bool, bool, usize) {
    let message = test.message_without_picture();
    let calls = message
        .strip_prefix("after ")
        .and_then(|rest| match rest.starts_with('`') {
            true => Some(rest.split("`: ").next()?.split("`, `").count()),
            false => rest.split_once(" calls: ")?.0.parse().ok(),
        });
    let says_less = test.status == Status::Panicked || test.shortened.is_some();
    (calls.is_none(), says_less, calls.unwrap_or(message.len()))
}

impl FailureGroup<'_> {
    pub(crate) fn is_todo(&self) -> bool {
        self.kind == FailureKind::Panic && reason(self.kind, self.tests[0]) == NOT_WRITTEN
    }

    /// The message of the first test, as far as a finding has room for it, and whether that is all of it.
    pub(crate) fn excerpt(&self) -> (String, bool) {
        let message = self.tests[0].message_without_picture();
        let all: Vec<&str> = message.trim_end().lines().collect();
        let is_event = |line: &&&str| line.contains(" ms  ");
        let is_fault_summary = |line: &&&str| {
            line.starts_with("faults that it takes")
                || line.starts_with("shrunk from ")
                || line.starts_with("no fault is needed")
        };
        let shown = all
            .iter()
            .take_while(|line| !is_event(line) && !is_fault_summary(line));
        let mut shown: Vec<&str> = shown.copied().collect();
        if shown.len() > MOST_LINES {
            // The first line says what is wrong, and the last ones are the calls just before it.
            shown.splice(1..shown.len() - (MOST_LINES - 2), ["  …"]);
        }
        (
            shown.join("\n"),
            shown == all && self.tests[0].picture.is_none(),
        )
    }
}
