//! Failed tests, each reason told once.

use std::collections::BTreeMap;

use super::sanitize::{self, Limit};
use super::words::sentence;
use crate::score::failure_group::finding_kind;
use crate::score::{FailureKind, Finding, FindingKind, Row, Status, TestResult, Verdict};
use spacetime::failure::Kind;

/// Why a criterion lost points of which no test failed.
const WITHHELD: &str = "Its tests passed, but the points are withheld.";

/// The tests that ran and cost points, those that failed alike together, in the spec's order. Only the shortest
/// picture is shown, so it comes first.
///
/// A body that is still `todo!()` fails every test with the same words; they are said once.
#[must_use]
pub fn groups(row: &Row) -> Vec<Vec<&TestResult>> {
    let mut groups: Vec<Vec<&TestResult>> = Vec::new();
    for test in row.tests.iter().filter(|it| it.failure_kind().is_some()) {
        match groups.iter_mut().find(|group| alike(group[0], test)) {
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

/// The message of a failed test, in lines that can be shown. Only the first test of a criterion has a picture.
pub(super) fn message(test: &TestResult, limit: Limit) -> Vec<String> {
    match limit {
        Limit::FURTHER => sanitize::lines(&test.message_without_picture(), limit),
        _ => sanitize::lines(test.message.as_deref().unwrap_or_default(), limit),
    }
}

/// Whether the criterion's rule in the handout bears on its failures. It does not explain a panic or a hang.
pub(super) fn concerns_its_passage(row: &Row) -> bool {
    let kinds = row.tests.iter().filter_map(TestResult::failure_kind);
    let mut kinds = kinds.peekable();
    kinds.peek().is_none()
        || !kinds.all(|kind| matches!(kind, FailureKind::Panic | FailureKind::Hang))
}

/// What was told of failed tests so far, so that one reason is told once in the whole report.
#[derive(Debug, Default)]
pub struct Told<'a> {
    groups: Vec<(&'a TestResult, &'a Row)>,
    findings: Vec<&'a Finding>,
}

/// One paragraph on why a criterion lost points.
#[derive(Debug)]
pub(super) enum Reason<'a> {
    /// Tests that failed alike, and how much of their message is shown.
    Failed(Vec<&'a TestResult>, Limit),
    /// A sentence in their place: the reason stands above, or is withheld.
    Remark(String),
}

impl<'a> Told<'a> {
    /// What the findings of `verdict` have told.
    pub(super) fn after_findings(verdict: &'a Verdict) -> Self {
        let mut findings = Vec::from_iter(&verdict.findings);
        findings.retain(|finding| finding.is_about_failed_tests());
        Self {
            groups: Vec::new(),
            findings,
        }
    }

    /// Why the tests of `row` that ran cost points, as every report tells it.
    pub(super) fn reasons(&mut self, row: &'a Row) -> Vec<Reason<'a>> {
        let groups = groups(row);
        if groups.is_empty() && not_run(row).is_none() {
            return vec![Reason::Remark(WITHHELD.to_owned())];
        }
        let mut reasons = Vec::new();
        let mut above: BTreeMap<String, Vec<&TestResult>> = BTreeMap::new();
        for group in groups {
            if let Some(words) = self.reference_to_finding(group[0]) {
                above.entry(words).or_default().extend(group);
            } else if let Some(again) = self.again(row, &group) {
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

    /// The words that refer to the finding which tells the failure of `test`, if one does.
    fn reference_to_finding(&self, test: &TestResult) -> Option<String> {
        let record = test.failure()?;
        let kind = finding_kind(&record)?;
        let message = test.message.as_deref()?.trim_end();
        let tells_it = |finding: &&Finding| {
            let has_its_cause = match kind {
                FindingKind::Panic => test.place.is_some() && finding.place == test.place,
                FindingKind::Hang | FindingKind::Todo => finding.kind() == kind,
                _ => false,
            };
            finding.message.contains(message) || has_its_cause && !is_example(finding, test)
        };
        if !self.findings.iter().any(tells_it) {
            let follows = record.kind == Kind::Unreached && !self.findings.is_empty();
            return follows.then(|| "not checked because of another failure".to_owned());
        }
        Some(match (kind, &test.place) {
            (FindingKind::Todo, _) => "a `todo!()`".to_owned(),
            (FindingKind::Panic, Some(at)) => format!("the panic at {}:{}", at.file, at.line),
            (FindingKind::Panic, None) => "the panic".to_owned(),
            (FindingKind::Hang, _) => "a call that does not return".to_owned(),
            (FindingKind::Stall, _) => "the stall".to_owned(),
            _ => "the failure".to_owned(),
        })
    }

    /// The last events of the stalled runs that the findings name are enough.
    fn is_a_further_stall(&self, test: &TestResult) -> bool {
        test.failure_kind() == Some(FailureKind::Stall)
            && !self.findings.is_empty()
            && !self.findings.iter().any(|found| is_example(found, test))
    }

    /// If the reason for which `group`, tests of `row`, failed was told before, a sentence that says
    /// where. From now on it has been told.
    fn again(&mut self, row: &'a Row, group: &[&'a TestResult]) -> Option<String> {
        let first = group[0];
        let before = self.groups.iter().find(|(told, _)| alike(told, first));
        let Some((_, before)) = before.filter(|_| first.message.is_some()) else {
            self.groups.push((first, row));
            return None;
        };
        let many = match group.len() {
            1 => "One test fails".to_owned(),
            many => format!("{many} tests fail"),
        };
        Some(format!(
            "{many} for the reason given under \"{}\".",
            before.name
        ))
    }
}

fn is_example(finding: &Finding, test: &TestResult) -> bool {
    let name = format!("\"{}\":\n", sentence(&test.name));
    finding.message.contains(&name)
}

fn alike(one: &TestResult, other: &TestResult) -> bool {
    one.status == other.status
        && one.message == other.message
        && one.place == other.place
        && one.output == other.output
}

/// The remark on tests of `row` that did not run.
#[must_use]
pub fn not_run(row: &Row) -> Option<String> {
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
