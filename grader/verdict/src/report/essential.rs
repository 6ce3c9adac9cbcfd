//! The wording about essential rules, with which every report begins.

use spacetime::failure::Kind;

use super::words::sentence;
use crate::run::ShortenedBecause;
use crate::score::essential::UnmetRule;
use crate::score::failure_group::finding_kind;
use crate::score::{FindingKind, Points, TestResult, Verdict};

const BROKEN: &str = "An essential rule is broken:";
const UNPROVEN: &str = "An essential rule could not be shown to hold:";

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

/// Returns the rules that are broken, and those that could not be shown to hold. There are none if
/// the criteria earn no points, since the student has probably only just started.
pub(super) fn sections(verdict: &Verdict) -> Vec<Section> {
    if verdict.points == Some(Points::ZERO)
        && crate::score::total(&verdict.criteria) == Points::ZERO
    {
        return Vec::new();
    }
    let rules = verdict.unmet_rules();
    let mut sections = Vec::new();
    for (heading, is_broken) in [(BROKEN, true), (UNPROVEN, false)] {
        let rules = rules.iter().filter(|rule| rule.is_broken == is_broken);
        let entries: Vec<Entry> = rules.map(|rule| entry(verdict, rule)).collect();
        if !entries.is_empty() {
            sections.push(Section { heading, entries });
        }
    }
    sections
}

/// Returns a line for each essential rule that keeps the submission from passing, for feedback that
/// has no room for a report.
#[doc(hidden)]
#[must_use]
pub fn essential_rule_lines(verdict: &Verdict) -> Vec<String> {
    let mut lines = Vec::new();
    for rule in verdict.unmet_rules() {
        let heading = if rule.is_broken { BROKEN } else { UNPROVEN };
        let Entry { rule, evidence } = entry(verdict, &rule);
        lines.push(format!("{heading} {rule} {evidence}"));
    }
    lines
}

fn entry(verdict: &Verdict, rule: &UnmetRule) -> Entry {
    let name = rule.tests.first().map_or("", String::as_str);
    let mut tests = verdict.criteria.iter().flat_map(|row| &row.tests);
    let ending = match tests.find(|test| test.name == name) {
        Some(test) if !rule.is_broken => describe_ending(test),
        _ => "saw this",
    };
    let others = match rule.tests.len() {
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
fn describe_ending(test: &TestResult) -> &'static str {
    let Some(record) = test.failure() else {
        return "was not run";
    };
    match record.kind {
        _ if test.shortened == Some(ShortenedBecause::TimeIsUp) => {
            "was stopped, because the time for all tests was up"
        }
        _ if finding_kind(&record) == Some(FindingKind::Todo) => "reached a `todo!()`",
        Kind::Panic => "ended in a panic",
        Kind::Hang => "ended in a call that did not return",
        Kind::Stall => "stalled",
        Kind::Setup => "got a wrong value while it was still setting up",
        Kind::Unreached => "never reached the situation that it checks",
        _ => "ended early",
    }
}
