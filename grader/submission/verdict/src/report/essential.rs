//! The wording about the essential rules that keep a submission from passing.

use spacetime::failure::Kind;

use super::words::sentence;
use crate::run::ShortenedBecause;
use crate::score::essential::UnmetRule;
use crate::score::failure_group::finding_kind;
use crate::score::{FindingKind, Points, Status, TestResult, Verdict};

const BROKEN: &str = "An essential rule is broken:";
const UNPROVEN: &str = "An essential rule could not be shown to hold:";
const WAITING: &str = "The grade is capped until every essential rule can be checked:";

/// A list of essential rules under a heading. None of the text is sanitized yet.
pub(super) struct Section {
    pub(super) heading: &'static str,
    pub(super) entries: Vec<Entry>,
}

pub(super) struct Entry {
    pub(super) rule: String,
    /// A sentence that names the test, and says how it ended.
    pub(super) evidence: String,
}

/// Returns the essential rules that keep the submission from passing. There are none if the
/// criteria earn no points, since the student has probably only just started.
pub(super) fn sections(verdict: &Verdict) -> Vec<Section> {
    if verdict.points == Some(Points::ZERO)
        && crate::score::total(&verdict.criteria) == Points::ZERO
    {
        return Vec::new();
    }
    all_sections(verdict)
}

/// Returns a line for each essential rule that keeps the submission from passing, for feedback that
/// has no room for a report.
pub fn essential_rule_lines(verdict: &Verdict) -> Vec<String> {
    let mut lines = Vec::new();
    for Section { heading, entries } in all_sections(verdict) {
        for Entry { rule, evidence } in entries {
            lines.push(format!("{heading} {rule} {evidence}"));
        }
    }
    lines
}

/// Returns the rules that are broken, those that could not be shown to hold, and one of those that
/// only wait for unfinished work. A list of them all would bury the advice on what to write next.
fn all_sections(verdict: &Verdict) -> Vec<Section> {
    let rules = verdict.unmet_rules();
    let mut sections = Vec::new();
    for heading in [BROKEN, UNPROVEN, WAITING] {
        let rules = rules
            .iter()
            .filter(|rule| heading_of(verdict, rule) == heading);
        let mut entries: Vec<Entry> = rules.map(|rule| entry(verdict, rule)).collect();
        if heading == WAITING && entries.len() > 1 {
            let remark = match entries.split_off(1).len() {
                1 => " One more rule is waiting too.".to_owned(),
                count => format!(" {count} more rules are waiting too."),
            };
            entries[0].evidence += &remark;
        }
        if !entries.is_empty() {
            sections.push(Section { heading, entries });
        }
    }
    sections
}

fn heading_of(verdict: &Verdict, rule: &UnmetRule) -> &'static str {
    let tests = verdict.graded_tests();
    let mut failed = tests.filter(|test| rule.tests.contains(&test.name));
    if rule.is_broken {
        BROKEN
    } else if failed.all(TestResult::is_unfinished) {
        WAITING
    } else {
        UNPROVEN
    }
}

fn entry(verdict: &Verdict, rule: &UnmetRule) -> Entry {
    let name = rule.tests.first().map_or("", String::as_str);
    let mut tests = verdict.criteria.iter().flat_map(|row| &row.tests);
    let ending = match tests.find(|test| test.name == name) {
        Some(test) if !rule.is_broken => describe_ending(test),
        _ => "saw this".to_owned(),
    };
    let others = match rule.tests.len() {
        _ if heading_of(verdict, rule) == WAITING => String::new(),
        0 | 1 => String::new(),
        2 => " One more test of this rule failed.".to_owned(),
        count => format!(" {} more tests of this rule failed.", count - 1),
    };
    Entry {
        rule: rule.rule.clone(),
        evidence: format!("The test \"{}\" {ending}.{others}", sentence(name)),
    }
}

/// Says why `test` did not finish its checks, as the end of a sentence about it.
fn describe_ending(test: &TestResult) -> String {
    let Some(record) = &test.failure else {
        return "was not run".to_owned();
    };
    if let Some(step) = &record.step {
        return format!("is waiting for step {} of the lesson", step.number);
    }
    let ending = match record.kind {
        _ if test.shortened == Some(ShortenedBecause::TimeIsUp) => {
            "was stopped, because the time for all tests was up"
        }
        _ if finding_kind(record) == Some(FindingKind::Todo) => "reached a `todo!()`",
        _ if test.status == Status::OutOfMemory => "ran out of memory",
        Kind::Panic => "ended in a panic",
        Kind::Hang => "ended in a call that did not return",
        Kind::Stall => "stalled",
        Kind::Setup => "got a wrong value while it was still setting up",
        Kind::Unreached => "never reached the situation that it checks",
        _ => "ended early",
    };
    ending.to_owned()
}
