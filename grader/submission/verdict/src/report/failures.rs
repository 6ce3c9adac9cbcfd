//! Explains why criteria lost points, without repeating the same reason twice.

use std::collections::BTreeMap;

use spacetime::failure::{Kind, Record};

use super::sanitize::{self, Limit};
use super::words::sentence;
use crate::score::failure_group::finding_kind;
use crate::score::{FailureKind, Finding, FindingKind, Row, Status, TestResult, Verdict};

/// The explanation for a criterion that lost points although none of its tests failed.
const WITHHELD: &str = "The tests of this criterion passed, but its points are withheld.";

/// Groups the failed tests of `row` that failed in the same way, so that a `todo!()` which fails
/// every test is reported only once.
///
/// The groups are in the spec's order, except that the group with the shortest picture comes first,
/// because only the first picture is shown.
pub(crate) fn groups(row: &Row) -> Vec<Vec<&TestResult>> {
    let mut groups: Vec<Vec<&TestResult>> = Vec::new();
    for test in row
        .tests
        .iter()
        .filter(|test| test.failure_kind().is_some())
    {
        match groups.iter_mut().find(|group| failed_alike(group[0], test)) {
            Some(group) => group.push(test),
            None => groups.push(vec![test]),
        }
    }
    let length = |group: &[&TestResult]| Some(group[0].picture.as_ref()?.rows.len());
    let lengths = groups.iter().enumerate();
    let shortest = lengths.filter_map(|(place, group)| Some((length(group)?, place)));
    if let Some((_, place)) = shortest.min() {
        groups[..=place].rotate_right(1);
    }
    groups
}

/// Returns the message of a failed test as sanitized lines. Only a criterion's first failure
/// includes its picture.
pub(super) fn message(test: &TestResult, limit: Limit) -> Vec<String> {
    match limit {
        Limit::FURTHER => sanitize::lines_keeping_rule(&shorter_message(test, limit), limit),
        _ => sanitize::lines_keeping_rule(test.message.as_deref().unwrap_or_default(), limit),
    }
}

/// Returns the message without its picture. A stall may list its steps as text instead. If that
/// list is too long for `limit`, it is left out too, because a few of its lines would explain
/// nothing.
fn shorter_message(test: &TestResult, limit: Limit) -> String {
    let message = test.message_without_picture();
    let has_long_list = test.picture.is_none() && message.lines().count() > limit.lines;
    match &test.failure {
        Some(record) if has_long_list && record.kind == Kind::Stall => record.to_string(),
        _ => message,
    }
}

/// Returns whether the handout's rule for this criterion is relevant to its failures. The rule does
/// not explain a panic or a hang.
pub(super) fn is_rule_relevant(row: &Row) -> bool {
    let kinds = row.tests.iter().filter_map(TestResult::failure_kind);
    let mut kinds = kinds.peekable();
    kinds.peek().is_none()
        || !kinds.all(|kind| matches!(kind, FailureKind::Panic | FailureKind::Hang))
}

/// Tracks which failures a report has already shown, so that each reason appears only once.
#[derive(Debug, Default)]
pub(crate) struct ShownFailures<'a> {
    groups: Vec<(&'a TestResult, &'a Row)>,
    findings: Vec<&'a Finding>,
}

/// One paragraph of the explanation of why a criterion lost points.
#[derive(Debug)]
pub(super) enum Reason<'a> {
    /// Tests that failed in the same way, and how much of their message to show.
    Failed(Vec<&'a TestResult>, Limit),
    /// A sentence to show instead, such as a reference to an earlier finding.
    Remark(String),
}

impl<'a> ShownFailures<'a> {
    /// Starts with the failures that the findings of `verdict` already cover.
    pub(super) fn after_findings(verdict: &'a Verdict) -> Self {
        let findings = verdict
            .findings
            .iter()
            .filter(|finding| finding.is_about_failed_tests())
            .collect();
        Self {
            groups: Vec::new(),
            findings,
        }
    }

    /// Returns the reasons why `row` lost points, and marks them as shown. Most report formats
    /// share this.
    pub(super) fn reasons(&mut self, row: &'a Row) -> Vec<Reason<'a>> {
        let mut groups = groups(row);
        // Only the first failure is shown in full, so it must not be one that is shortened anyway.
        groups.sort_by_key(|group| self.is_a_further_stall(group[0]));
        if groups.is_empty() && not_run(row).is_none() {
            return vec![Reason::Remark(WITHHELD.to_owned())];
        }
        let mut reasons = Vec::new();
        let mut above: BTreeMap<String, Vec<&TestResult>> = BTreeMap::new();
        for group in groups {
            if let Some(words) = self.reference_to_finding(group[0]) {
                above.entry(words).or_default().extend(group);
            } else if let Some(again) = self.reference_to_earlier(row, &group) {
                reasons.push(Reason::Remark(again));
            } else if reasons.is_empty() && !self.is_a_further_stall(group[0]) {
                reasons.push(Reason::Failed(group, Limit::MESSAGE));
            } else {
                reasons.push(Reason::Failed(group, Limit::FURTHER));
            }
        }
        for (words, tests) in above {
            reasons.push(Reason::Remark(match tests.as_slice() {
                [test] => format!("\"{}\": {words}, see above.", sentence(&test.name)),
                _ => format!("{} tests: {words}, see above.", tests.len()),
            }));
        }
        reasons
    }

    /// Returns a phrase that refers to the finding which covers the failure of `test`, if there is
    /// one.
    fn reference_to_finding(&self, test: &TestResult) -> Option<String> {
        let record = test.failure.as_ref()?;
        let kind = finding_kind(record)?;
        let message = test.message.as_deref()?.trim_end();
        let covers_it = |finding: &&Finding| {
            let has_its_cause = match kind {
                FindingKind::Panic => test.place.is_some() && finding.place == test.place,
                FindingKind::Todo => return finding.kind == kind && finding.place == test.place,
                FindingKind::Hang => finding.kind == kind,
                _ => false,
            };
            finding.message.contains(message) || has_its_cause && !finding.shows(&test.name)
        };
        if !self.findings.iter().any(covers_it) {
            let follows = record.kind == Kind::Unreached && !self.findings.is_empty();
            return follows.then(|| "not checked because of another failure".to_owned());
        }
        Some(match (kind, &test.place) {
            (FindingKind::Todo, Some(at)) => format!("the `todo!()` at {}:{}", at.file, at.line),
            (FindingKind::Todo, None) => "a `todo!()`".to_owned(),
            (FindingKind::Panic, Some(at)) => format!("the panic at {}:{}", at.file, at.line),
            (FindingKind::Panic, None) => "the panic".to_owned(),
            _ if test.status == Status::OutOfMemory => "the lack of memory".to_owned(),
            (FindingKind::Hang, _) => "a call that does not return".to_owned(),
            (FindingKind::Stall, _) => "the stall".to_owned(),
            _ => "the failure".to_owned(),
        })
    }

    /// Returns whether `test` stalled but is not the example of any finding. Its message is then
    /// shortened, since the findings already show such a run.
    fn is_a_further_stall(&self, test: &TestResult) -> bool {
        test.failure_kind() == Some(FailureKind::Stall)
            && !self.findings.is_empty()
            && !self.findings.iter().any(|found| found.shows(&test.name))
    }

    /// If the failure of `group` has already been shown, returns a sentence that says where.
    /// Otherwise, records it as shown under `row`.
    fn reference_to_earlier(&mut self, row: &'a Row, group: &[&'a TestResult]) -> Option<String> {
        let first = group[0];
        let earlier = self
            .groups
            .iter()
            .find(|(shown, _)| first.message.is_some() && failed_alike(shown, first));
        let Some((_, earlier_row)) = earlier else {
            self.groups.push((first, row));
            return None;
        };
        let many = match group.len() {
            1 => "One test fails".to_owned(),
            many => format!("{many} tests fail"),
        };
        Some(format!(
            "{many} for the reason given under \"{}\".",
            earlier_row.name
        ))
    }
}

fn failed_alike(one: &TestResult, other: &TestResult) -> bool {
    one.status == other.status
        && one.message == other.message
        && one.place == other.place
        && one.printed() == other.printed()
        && observed(one) == observed(other)
}

/// Returns the record of a failure without the functions that the test would have needed later.
fn observed(test: &TestResult) -> Option<Record> {
    let mut record = test.failure.clone()?;
    record.unwritten.clear();
    Some(record)
}

/// Returns a sentence about the tests of `row` that did not run, if there are any.
pub(crate) fn not_run(row: &Row) -> Option<String> {
    let idle = row
        .tests
        .iter()
        .filter(|test| test.status == Status::NotRun)
        .count();
    match idle {
        0 => None,
        1 => Some("One test was not run.".to_owned()),
        idle => Some(format!("{idle} tests were not run.")),
    }
}
