//! The failures that a report begins with. Tests that fail for one reason form a group, and each group is one of
//! the verdict's findings.

use spacetime::failure::{Kind, Record};

use super::finding_kind::FindingKind;
use super::verdict::{Outcome, Row, Verdict};
use crate::run::{ShortenedBecause, TestResult};

/// Further groups of one kind are left to the table of criteria, unless they break an essential rule.
const MOST_OF_A_KIND: usize = 3;
/// A check that describes its run in words is as simple as a list of so many calls.
const CALLS_OF_A_DESCRIPTION: usize = 6;
/// A failure with a greater number in it is harder to follow than any without.
const LARGEST_PLAIN_NUMBER: f64 = 1_000.0;

/// What Rust says of a `todo!()`.
pub(crate) const NOT_WRITTEN: &str = "not yet implemented";

/// Tests that have failed for one reason.
#[derive(Debug)]
pub(crate) struct FailureGroup<'a> {
    pub(crate) kind: FindingKind,
    /// The test with the simplest failure.
    pub(crate) example: &'a TestResult,
    /// How the example has failed.
    pub(crate) record: Record,
    pub(crate) count: usize,
    /// The name of the example's criterion.
    criterion: &'a str,
    /// The essential rule that the tests saw broken.
    essential_rule: Option<&'a str>,
}

impl Verdict {
    /// Broken essential rules, then panics, a hang, and the other failures, each with the simplest first. What is not
    /// written yet is no mistake, and comes last.
    pub(crate) fn failure_groups(&self) -> Vec<FailureGroup<'_>> {
        if self.outcome != Outcome::Graded {
            return Vec::new();
        }
        let mut failures = Vec::new();
        for row in &self.criteria {
            failures.extend(
                row.tests
                    .iter()
                    .filter_map(|test| self.group_of_one(row, test)),
            );
        }
        let says_more = |failure: &FailureGroup<'_>| failure.record.kind != Kind::Unreached;
        if failures.iter().any(says_more) {
            failures.retain(says_more);
        }
        // A tie keeps the order of the spec, where basic tests come first.
        failures.sort_by_cached_key(|failure| (failure.urgency(), failure.complexity()));
        let mut groups: Vec<FailureGroup<'_>> = Vec::new();
        for failure in failures {
            let mut of_its_kind = groups.iter_mut().filter(|group| group.kind == failure.kind);
            if let Some(group) = of_its_kind.find(|group| group.reason() == failure.reason()) {
                group.count += 1;
            } else if failure.has_room_among(&groups) {
                groups.push(failure);
            }
        }
        groups
    }

    fn group_of_one<'a>(&'a self, row: &'a Row, test: &'a TestResult) -> Option<FailureGroup<'a>> {
        if test.shortened == Some(ShortenedBecause::TimeIsUp) {
            return None;
        }
        let mut broken_rules = self.broken_rules.iter();
        let broken = broken_rules.find(|rule| rule.tests.contains(&test.name));
        let record = test.failure()?;
        let kind = match finding_kind(&record)? {
            FindingKind::WrongValue if broken.is_some() => FindingKind::BrokenGuarantee,
            kind => kind,
        };
        Some(FailureGroup {
            kind,
            example: test,
            record,
            count: 1,
            criterion: &row.name,
            essential_rule: broken.map(|broken| broken.rule.as_str()),
        })
    }
}

/// The kind of finding that tells this failure, if there is one.
pub(crate) fn finding_kind(record: &Record) -> Option<FindingKind> {
    Some(match record.kind {
        Kind::Panic if panic_message(record).contains(NOT_WRITTEN) => FindingKind::Todo,
        Kind::Panic => FindingKind::Panic,
        Kind::Hang => FindingKind::Hang,
        Kind::Stall | Kind::Unreached => FindingKind::Stall,
        Kind::BrokenGuarantee => FindingKind::BrokenGuarantee,
        Kind::WrongValue | Kind::Setup => FindingKind::WrongValue,
        _ => return None,
    })
}

fn panic_message(record: &Record) -> &str {
    record.panic.as_ref().unwrap_or(&record.what)
}

impl FailureGroup<'_> {
    fn urgency(&self) -> u8 {
        match self.kind {
            _ if self.essential_rule.is_some() => 0,
            FindingKind::Panic => 1,
            FindingKind::Hang => 2,
            FindingKind::Todo => 4,
            _ => 3,
        }
    }

    /// Orders failures by how hard they are to follow.
    fn complexity(&self) -> impl Ord + use<> {
        let record = &self.record;
        let says_little = record.calls.is_empty() && record.rule.is_none();
        let text = record.to_string();
        let numbers = text.split(|letter: char| !letter.is_ascii_digit());
        let has_large_number = numbers
            .flat_map(str::parse::<f64>)
            .any(|number| number > LARGEST_PLAIN_NUMBER);
        let calls = match record.calls.len() {
            0 => CALLS_OF_A_DESCRIPTION,
            count => count,
        };
        let steps = self.example.picture.as_ref().map(|run| run.rows.len());
        let is_setup = record.kind == Kind::Setup;
        let has_odd_text = record
            .calls
            .iter()
            .any(|call| !call.is_ascii() || call.contains('\\'));
        let is_odd = has_large_number || has_odd_text;
        let letters: usize = record.calls.iter().map(String::len).sum();
        (is_setup, says_little, is_odd, calls, steps, letters)
    }

    /// Which of the `groups` says more about this failure. A broken guarantee or a stall often shows long after the mistake,
    /// and a description in words cannot be typed into a test. The simplest wrong value with its calls is nearer to the
    /// cause, above all one of the same criterion.
    pub(crate) fn related_among(&self, groups: &[Self]) -> Option<usize> {
        let needs_one = match self.kind {
            FindingKind::BrokenGuarantee | FindingKind::Stall => true,
            FindingKind::WrongValue => !self.has_calls_and_values(),
            _ => false,
        };
        let helpful = groups.iter().enumerate().filter(|(_, other)| {
            other.kind == FindingKind::WrongValue && other.has_calls_and_values()
        });
        let (index, _) = helpful.min_by_key(|(_, other)| other.criterion != self.criterion)?;
        needs_one.then_some(index)
    }

    fn has_calls_and_values(&self) -> bool {
        !self.record.calls.is_empty() && self.record.found.is_some()
    }

    /// What failures of one kind have in common if they have one reason.
    fn reason(&self) -> String {
        let record = &self.record;
        let text = match (self.kind, &self.example.place) {
            (FindingKind::Hang | FindingKind::Todo, _) => "",
            (FindingKind::Panic, Some(place)) => return place.to_string(),
            (FindingKind::Panic, None) => panic_message(record),
            _ => {
                let rule = self.essential_rule.or(record.rule.as_deref());
                rule.unwrap_or(&record.what)
            }
        };
        // One check fails with other numbers in each test.
        let first_line = text.lines().next().unwrap_or_default();
        first_line.replace(char::is_numeric, "")
    }

    fn has_room_among(&self, groups: &[Self]) -> bool {
        let of_its_kind = groups.iter().filter(|group| group.kind == self.kind);
        self.essential_rule.is_some() || of_its_kind.count() < MOST_OF_A_KIND
    }
}
