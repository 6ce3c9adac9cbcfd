//! Groups the tests that failed for the same reason. Each group becomes one of the findings at the
//! top of a report.

use spacetime::failure::{Kind, Record};

use super::finding::FindingKind;
use super::verdict::{Outcome, Row, Verdict};
use crate::run::{ShortenedBecause, TestResult, is_todo};

/// The maximum number of groups of one kind. Further groups appear only in the table of criteria,
/// unless they concern an essential rule or name another `todo!()`.
const MAX_GROUPS_PER_KIND: usize = 3;
/// When failures are ranked by simplicity, one that is described in words counts as this many
/// calls.
const CALLS_OF_A_DESCRIPTION: usize = 6;
/// A failure that contains a number above this ranks as harder to follow than any failure without
/// one.
const MAX_PLAIN_NUMBER: f64 = 1_000.0;

/// A set of tests that failed for the same reason.
#[derive(Debug)]
pub(crate) struct FailureGroup<'a> {
    pub(crate) kind: FindingKind,
    /// The test with the simplest failure.
    pub(crate) example: &'a TestResult,
    /// The details of the example's failure.
    pub(crate) record: &'a Record,
    pub(crate) count: usize,
    /// The name of the example's criterion.
    criterion: &'a str,
    /// The essential rule that the tests saw broken.
    essential_rule: Option<&'a str>,
    /// Whether the example leaves an essential rule unproven.
    is_unproven: bool,
    /// Another test that has the calls which lead to the same panic, if the example has none. This
    /// happens when the example was chosen for its essential rule.
    pub(crate) with_calls: Option<Box<Self>>,
}

impl Verdict {
    /// Groups the failed tests, and sorts the groups by urgency: broken essential rules, unproven
    /// ones, panics, hangs, and then other failures. Unfinished work is not a mistake, so it comes
    /// last, in the order of the lesson. Among equally urgent groups, the simplest comes first.
    pub(crate) fn failure_groups(&self) -> Vec<FailureGroup<'_>> {
        if self.outcome != Outcome::Graded {
            return Vec::new();
        }
        let mut failures = Vec::new();
        for row in self.graded_criteria() {
            failures.extend(
                row.tests
                    .iter()
                    .filter_map(|test| self.single_test_group(row, test)),
            );
        }
        let reached_its_check = |failure: &FailureGroup<'_>| failure.record.kind != Kind::Unreached;
        if failures.iter().any(reached_its_check) {
            // Such a test explains little, so it stays only if nothing else explains the cap.
            let explains_the_cap = failures
                .iter()
                .any(|it| reached_its_check(it) && it.is_essential());
            failures.retain(|it| reached_its_check(it) || it.is_unproven && !explains_the_cap);
        }
        // A tie keeps the order of the spec, where basic tests come first.
        failures.sort_by_cached_key(|failure| (failure.urgency(), failure.complexity()));
        let mut groups: Vec<FailureGroup<'_>> = Vec::new();
        for failure in failures {
            let mut of_its_kind = groups.iter_mut().filter(|group| group.kind == failure.kind);
            if let Some(group) = of_its_kind.find(|group| group.reason() == failure.reason()) {
                group.count += 1;
                let lacks_calls = group.is_unproven && group.record.calls.is_empty();
                if lacks_calls
                    && group.kind == FindingKind::Panic
                    && !failure.record.calls.is_empty()
                {
                    group.with_calls.get_or_insert(Box::new(failure));
                }
            } else if failure.has_room_among(&groups) {
                groups.push(failure);
            }
        }
        groups
    }

    fn single_test_group<'a>(
        &'a self,
        row: &'a Row,
        test: &'a TestResult,
    ) -> Option<FailureGroup<'a>> {
        if test.shortened == Some(ShortenedBecause::TimeIsUp) {
            return None;
        }
        let broken = self
            .broken_rules
            .iter()
            .find(|rule| rule.tests.contains(&test.name));
        let record = test.failure.as_ref()?;
        let kind = match finding_kind(record)? {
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
            is_unproven: !test.unproven_rules.is_empty(),
            with_calls: None,
        })
    }
}

/// Returns the kind of finding that reports this failure, if there is one.
pub(crate) fn finding_kind(record: &Record) -> Option<FindingKind> {
    Some(match record.kind {
        Kind::Panic if is_todo(panic_message(record)) => FindingKind::Todo,
        Kind::Panic => FindingKind::Panic,
        Kind::Hang => FindingKind::Hang,
        Kind::Stall | Kind::Unreached => FindingKind::Stall,
        Kind::BrokenGuarantee => FindingKind::BrokenGuarantee,
        Kind::WrongValue | Kind::Setup => FindingKind::WrongValue,
        Kind::Other => return None,
    })
}

fn panic_message(record: &Record) -> &str {
    record.panic.as_ref().unwrap_or(&record.what)
}

/// How early a report shows a failure, starting with the most urgent.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Urgency {
    EssentialRule,
    UnprovenRule,
    Panic,
    Hang,
    Other,
    Unfinished { step: usize, is_optional: bool },
}

impl FailureGroup<'_> {
    fn urgency(&self) -> Urgency {
        match self.kind {
            _ if self.example.is_unfinished() => Urgency::Unfinished {
                step: self.record.step.as_ref().map_or(usize::MAX, |it| it.number),
                is_optional: self.record.unwritten.is_empty() && !self.is_unproven,
            },
            _ if self.essential_rule.is_some() => Urgency::EssentialRule,
            _ if self.is_unproven => Urgency::UnprovenRule,
            FindingKind::Panic => Urgency::Panic,
            FindingKind::Hang => Urgency::Hang,
            _ => Urgency::Other,
        }
    }

    fn is_essential(&self) -> bool {
        self.essential_rule.is_some() || self.is_unproven
    }

    /// Returns a sort key that puts the failures that are easiest to follow first.
    fn complexity(&self) -> impl Ord + use<> {
        let record = self.record;
        let says_little = record.calls.is_empty() && record.rule.is_none();
        let text = record.to_string();
        let numbers = text.split(|letter: char| !letter.is_ascii_digit());
        let has_large_number = numbers
            .flat_map(str::parse::<f64>)
            .any(|number| number > MAX_PLAIN_NUMBER);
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

    /// Returns the index of a group in `groups` that may help to explain this failure.
    ///
    /// A broken guarantee or a stall often shows up long after the mistake, and a failure that is
    /// described in words cannot be copied into a test. The simplest wrong value that comes with
    /// its calls is usually closer to the cause, especially if it belongs to the same criterion.
    pub(crate) fn related_among(&self, groups: &[Self]) -> Option<usize> {
        let needs_one = match self.kind {
            FindingKind::BrokenGuarantee | FindingKind::Stall => true,
            FindingKind::WrongValue => !self.has_calls_and_values(),
            _ => false,
        };
        let helpful = groups.iter().enumerate().filter(|(_, other)| {
            other.kind == FindingKind::WrongValue
                && other.has_calls_and_values()
                && other.record.step == self.record.step
        });
        let (index, _) = helpful.min_by_key(|(_, other)| other.criterion != self.criterion)?;
        needs_one.then_some(index)
    }

    fn has_calls_and_values(&self) -> bool {
        !self.record.calls.is_empty() && self.record.found.is_some()
    }

    /// Returns a key that is equal for two failures of the same kind if they have the same cause.
    fn reason(&self) -> String {
        let record = self.record;
        let text = match (self.kind, &self.example.place) {
            (FindingKind::Hang, _) | (FindingKind::Todo, None) => "",
            (FindingKind::Panic | FindingKind::Todo, Some(place)) => return place.to_string(),
            (FindingKind::Panic, None) => panic_message(record),
            _ => {
                let rule = self.essential_rule.or(record.rule.as_deref());
                rule.unwrap_or(&record.what)
            }
        };
        // Ignore digits, because the same check fails with different numbers in each test.
        let first_line = text.lines().next().unwrap_or_default();
        first_line.replace(char::is_numeric, "")
    }

    fn has_room_among(&self, groups: &[Self]) -> bool {
        let of_its_kind = groups.iter().filter(|group| group.kind == self.kind);
        self.is_essential()
            || self.kind == FindingKind::Todo
            || of_its_kind.count() < MAX_GROUPS_PER_KIND
    }
}
