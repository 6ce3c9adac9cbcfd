//! Reads a test's failure as a check of one rule, and picks the checks that a key shows.

use formats::citation::cited_sections;
use formats::text::relabel_comparison;
use serde::{Deserialize, Serialize};
use spacetime::failure::{Kind, Record};
use verdict::report::sanitize::{self, Limit};
use verdict::score::{FailureKind, TestResult};

use super::excerpt::ROW_CHARS;

const MAX_RULE_CHARS: usize = 600;
/// An examiner cannot follow a longer run in a minute.
pub(super) const MAX_RUN_ROWS: usize = 24;
/// A longer run is hard to compare with an answer.
const SHORT_RUN_ROWS: usize = 16;

/// A check that saw a rule broken.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Check {
    pub test: String,
    /// The rule, if the check states one apart from its run. It usually ends with its sections.
    pub rule: Option<String>,
    /// The essential rule that the test belongs to.
    pub essential_rule: Option<String>,
    /// The numbers of the handout's sections that the check is about.
    pub sections: Vec<String>,
    /// What was done, what came out and what was expected, as lines of text.
    pub run: Vec<String>,
    /// How many calls or events the run lists, unless it only describes the situation.
    pub steps: Option<usize>,
    /// Whether the message is that of an ordinary `assert!`, which may show the test's code.
    pub is_raw: bool,
}

impl Check {
    /// Returns the check that failed, unless the test passed, panicked or did not get that far.
    pub(super) fn of(result: &TestResult) -> Option<Self> {
        if result.failure_kind() != Some(FailureKind::Assertion) {
            return None;
        }
        let record = result.failure.as_ref()?;
        let message = result.message.as_deref().unwrap_or_default();
        let (run, steps) = match result.picture_lines {
            // The rest of the message is about the test's search.
            Some((start, end)) => {
                let lines: Vec<&str> = message.lines().take(end).collect();
                (lines.join("\n"), Some(end.saturating_sub(start)))
            }
            None => {
                let run = Record {
                    rule: None,
                    ..record.clone()
                };
                (
                    relabel_comparison(&run.to_string()),
                    Some(record.calls.len()).filter(|it| *it > 0),
                )
            }
        };
        let guarantee = record.what.strip_prefix(Kind::BrokenGuarantee.label());
        let guarantee = guarantee.and_then(|it| it.lines().next());
        let rule = record
            .rule
            .as_deref()
            .or(guarantee)
            .or(cited_explanation(&run));
        let sections = cited_sections(record.rule.as_deref().unwrap_or(message));
        Some(Self {
            test: result.name.clone(),
            rule: rule.map(|it| sanitize::bounded(it, MAX_RULE_CHARS)),
            essential_rule: None,
            sections: sections.into_iter().map(str::to_owned).collect(),
            run: sanitize::lines(&run, Limit::MESSAGE),
            steps,
            is_raw: record.found.is_none() && steps.is_none(),
        })
    }

    /// How many rows the run takes in print.
    pub fn rows(&self) -> usize {
        let rows = self.run.iter().map(|it| it.len().div_ceil(ROW_CHARS));
        rows.map(|rows| rows.max(1)).sum()
    }

    /// Orders runs by their length. Of the short ones, a list of steps comes before a description.
    pub(super) fn length(&self) -> (bool, bool, Option<usize>) {
        let is_long = self.rows() > SHORT_RUN_ROWS;
        (is_long, self.steps.is_none(), self.steps)
    }
}

/// Returns the explanation on a line with a citation, which is all after the line's first sentence.
fn cited_explanation(text: &str) -> Option<&str> {
    let line = text.lines().find(|it| !cited_sections(it).is_empty())?;
    let (before, _) = line.rsplit_once(". (")?;
    Some(&line[before.find(". ")? + 2..])
}

/// Returns the first of the `checks` that is about a section on which most of them agree. If none
/// names a section, that is the first of all.
pub(super) fn typical(checks: &[Check]) -> Option<&Check> {
    let citing = || checks.iter().filter(|it| !it.sections.is_empty());
    let votes = |section| citing().filter(|it| it.sections.contains(section)).count();
    let has_majority = |section| 2 * votes(section) > citing().count();
    match citing().count() {
        0 => checks.first(),
        _ => citing().find(|it| it.sections.iter().any(has_majority)),
    }
}

/// Returns the checks that a key shows, or none if they do not settle which rule breaks.
///
/// One fault breaks several rules, and even the shortest run of a `hidden` test may show only a side
/// effect. A `public` test aims at one mistake, so if any have failed, they choose the section, and
/// a hidden check must confirm it. An essential check of that section leads, or else follows.
pub(super) fn for_the_key(mut public: Vec<Check>, mut hidden: Vec<Check>) -> Vec<Check> {
    public.sort_by_key(Check::rows);
    hidden.sort_by_key(|it| (it.length(), it.rows()));
    let Some(witness) = typical(if public.is_empty() { &hidden } else { &public }) else {
        return Vec::new();
    };
    let sections = &witness.sections;
    let is_related =
        |it: &&Check| sections.is_empty() || it.sections.iter().any(|it| sections.contains(it));
    let mut related: Vec<&Check> = public.iter().chain(&hidden).filter(is_related).collect();
    if !hidden.iter().any(|it| is_related(&it)) || !sections.is_empty() && related.len() < 2 {
        return Vec::new();
    }

    related.sort_by_key(|it| (it.rule.is_none(), it.essential_rule.is_none()));
    let first = related[0];
    let second = if first.essential_rule.is_some() {
        public.iter().find(is_related)
    } else {
        let essential = hidden.iter().filter(|it| it.essential_rule.is_some());
        essential.min_by_key(|it| !is_related(it))
    };
    [first].into_iter().chain(second).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::{Check, for_the_key};

    /// Checks, each with a section and a number of steps.
    type Checks = &'static [(&'static str, usize)];

    /// Returns the steps of the checks that a key shows.
    fn shown(public: Checks, ordinary: Checks, essential: Checks) -> Vec<usize> {
        let check = |&(section, steps): &(&str, usize)| Check {
            rule: Some(section.to_owned()),
            sections: vec![section.to_owned()],
            run: vec![String::new(); steps],
            steps: Some(steps),
            ..Check::default()
        };
        let essential = essential.iter().map(|it| Check {
            essential_rule: Some(String::new()),
            ..check(it)
        });
        let hidden = ordinary.iter().map(check).chain(essential).collect();
        let checks = for_the_key(public.iter().map(check).collect(), hidden);
        checks.iter().map(Check::rows).collect()
    }

    #[test]
    fn an_essential_check_leads_only_if_most_public_checks_are_about_its_section() {
        let public = &[("1.6", 2), ("1.4", 4), ("1.4", 3)];
        let ordinary = &[("1.4", 1)];
        assert_eq!(shown(public, ordinary, &[("1.6", 5), ("1.4", 8)]), [8, 3]);
        assert_eq!(shown(public, ordinary, &[("1.6", 5), ("1.5", 8)]), [3, 5]);
    }

    #[test]
    fn without_a_public_failure_two_hidden_checks_must_agree() {
        assert_eq!(shown(&[], &[("1.6", 2), ("1.5", 4)], &[("1.5", 7)]), [7]);
        assert_eq!(shown(&[], &[], &[("1.5", 7)]), [0; 0]);
    }

    #[test]
    fn failures_that_disagree_give_no_key() {
        let essential = &[("1.4", 8)];
        assert_eq!(shown(&[("1.6", 2), ("1.4", 3)], &[], essential), [0; 0]);
        assert_eq!(shown(&[("1.6", 2), ("1.6", 3)], &[], essential), [0; 0]);
    }

    #[test]
    fn a_rule_inside_a_message_is_found_by_its_citation() {
        let message = "a late answer\n  expected: an error. It is old. Forget it. (1.5)\nmore";
        assert_eq!(
            super::cited_explanation(message),
            Some("It is old. Forget it. (1.5)")
        );
        assert_eq!(
            super::cited_explanation("expected: a later time (1.10)"),
            None
        );
    }
}
