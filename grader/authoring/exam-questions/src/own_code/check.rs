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

/// Returns the checks that a key shows. There are none if no `hidden` check has failed, or if the
/// failures do not settle which rule breaks.
///
/// One fault breaks several rules, and even the shortest run of a `hidden` test may show only a side
/// effect. A `public` test aims at one mistake, so if any have failed, they settle the section. A
/// hidden check states its rule more exactly, and comes first if it is about that section too.
pub(super) fn for_the_key(mut public: Vec<Check>, mut hidden: Vec<Check>) -> Vec<Check> {
    public.sort_by_key(Check::rows);
    hidden.sort_by_key(|it| (it.rule.is_none(), it.length(), it.rows()));
    let witnesses = if public.is_empty() { &hidden } else { &public };
    let Some(first) = typical(witnesses).filter(|_| !hidden.is_empty()) else {
        return Vec::new();
    };

    if public.is_empty() {
        return vec![first.clone()];
    }
    let is_related = |it: &&Check| it.sections.iter().any(|it| first.sections.contains(it));
    match hidden.iter().find(is_related) {
        Some(related) if related.rule.is_some() => vec![related.clone(), first.clone()],
        related => vec![first.clone(), related.unwrap_or(&hidden[0]).clone()],
    }
}

#[cfg(test)]
mod tests {
    use super::{Check, for_the_key};

    /// Each check has a section and a number of steps. Returns the steps of those that a key shows.
    fn shown(public: &[(&str, usize)], hidden: &[(&str, usize)]) -> Vec<usize> {
        let check = |&(section, steps): &(&str, usize)| Check {
            rule: Some(section.to_owned()),
            sections: vec![section.to_owned()],
            run: vec![String::new(); steps],
            steps: Some(steps),
            ..Check::default()
        };
        let [public, hidden] = [public, hidden].map(|it| it.iter().map(check).collect());
        let checks = for_the_key(public, hidden);
        checks.iter().map(Check::rows).collect()
    }

    #[test]
    fn a_hidden_check_leads_only_if_it_is_about_the_section_of_the_public_ones() {
        let hidden = [("1.6", 2), ("1.4", 9), ("1.4", 8)];
        assert_eq!(shown(&[("1.4", 4), ("1.4", 3)], &hidden), [8, 3]);
        assert_eq!(shown(&[("1.5", 4)], &hidden), [4, 2]);
    }

    #[test]
    fn the_section_of_most_public_checks_leads_even_if_another_run_is_shorter() {
        let public = [("1.6", 2), ("1.4", 4), ("1.4", 3)];
        assert_eq!(shown(&public, &[("1.5", 8)]), [3, 8]);
    }

    #[test]
    fn without_a_public_failure_the_shortest_hidden_check_leads() {
        assert_eq!(shown(&[], &[("1.5", 7), ("1.5", 4)]), [4]);
    }

    #[test]
    fn a_public_failure_alone_gives_no_key() {
        assert_eq!(shown(&[("1.4", 3)], &[]), [0; 0]);
    }

    #[test]
    fn failures_that_disagree_give_no_key() {
        assert_eq!(shown(&[("1.6", 2), ("1.4", 3)], &[("1.4", 8)]), [0; 0]);
        assert_eq!(shown(&[], &[("1.6", 2), ("1.5", 8)]), [0; 0]);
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
