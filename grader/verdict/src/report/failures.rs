//! Failed tests, each reason told once.

use std::collections::BTreeMap;

use super::sanitize::{self, Limit};
use super::words::sentence;
use crate::score::{FailureKind, Row, Status, TestResult, Verdict};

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
    let kinds: Vec<FailureKind> = row
        .tests
        .iter()
        .filter_map(TestResult::failure_kind)
        .collect();
    let is_panic_or_hang =
        |kind: &FailureKind| matches!(kind, FailureKind::Panic | FailureKind::Hang);
    kinds.is_empty() || !kinds.iter().all(is_panic_or_hang)
}

/// What was told of failed tests so far, so that one reason is told once in the whole report.
#[derive(Debug, Default)]
pub struct Told<'a> {
    groups: Vec<(&'a TestResult, &'a Row)>,
    /// The tests whose failure a finding tells, each with the words that refer to that finding.
    in_findings: Vec<(&'a str, String)>,
    /// The test whose stall a finding tells.
    first_stall: Option<&'a str>,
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
        let mut told = Self::default();
        if !verdict.findings.iter().any(|it| it.is_about_failed_tests()) {
            return told;
        }
        for group in verdict.failure_groups() {
            let words = match (group.kind, &group.tests[0].place) {
                _ if group.is_todo() => "a `todo!()`".to_owned(),
                (FailureKind::Panic, Some(at)) => format!("the panic at {}:{}", at.file, at.line),
                (FailureKind::Panic, None) => "the panic".to_owned(),
                (FailureKind::Hang, _) => "a call that does not return".to_owned(),
                (FailureKind::Stall, _) => "the stall".to_owned(),
                _ => "the failure".to_owned(),
            };
            if group.kind == FailureKind::Stall {
                told.first_stall = Some(&group.tests[0].name);
            }
            let (_, is_whole) = group.excerpt();
            let tests = group.tests.iter().skip(usize::from(!is_whole));
            told.in_findings
                .extend(tests.map(|test| (test.name.as_str(), words.clone())));
        }
        told
    }

    /// Why the tests of `row` that ran cost points, as every report tells it.
    pub(super) fn reasons(&mut self, row: &'a Row) -> Vec<Reason<'a>> {
        let mut groups = groups(row);
        if groups.is_empty() && not_run(row).is_none() {
            return vec![Reason::Remark(WITHHELD.to_owned())];
        }
        let mut above: BTreeMap<&str, Vec<String>> = BTreeMap::new();
        groups.retain_mut(|group| {
            group.retain(|test| {
                let found = self.in_findings.iter().find(|(name, _)| *name == test.name);
                let name = format!("\"{}\"", sentence(&test.name));
                found
                    .map(|(_, words)| above.entry(words).or_default().push(name))
                    .is_none()
            });
            !group.is_empty()
        });
        let remark = |(words, names): (&str, Vec<String>)| match names.as_slice() {
            [name] => Reason::Remark(format!("{name}: {words}, see above.")),
            _ => Reason::Remark(format!("{} tests: {words}, see above.", names.len())),
        };
        let remarks: Vec<Reason<'a>> = above.into_iter().map(remark).collect();
        let reason = |(at, group): (usize, Vec<&'a TestResult>)| match self.again(row, &group) {
            Some(again) => Reason::Remark(again),
            None if at == 0 && !self.is_a_further_stall(group[0]) => {
                Reason::Failed(group, Limit::MESSAGE)
            }
            None => Reason::Failed(group, Limit::FURTHER),
        };
        let reasons = groups.into_iter().enumerate().map(reason);
        reasons.chain(remarks).collect()
    }

    /// The last events of one stalled run are enough.
    fn is_a_further_stall(&self, test: &TestResult) -> bool {
        test.failure_kind() == Some(FailureKind::Stall)
            && self.first_stall.is_some_and(|first| first != test.name)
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
