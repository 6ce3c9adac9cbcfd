//! Reads a test's failure as a check of one rule, and picks the checks that a key shows.

use formats::citation::cited_sections;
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
    /// The numbers of the handout's sections that the check cites.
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
                    run.to_string(),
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

/// Returns the `checks` that a key shows, or none if they do not settle which rule breaks.
///
/// One fault breaks several rules, and even the shortest run may show only a side effect. So the
/// first check is the shortest about the section that the failed public tests have `cited` most
/// often, since each of those aims at one mistake. If none has failed, two checks must agree on a
/// section. An essential check follows, unless the first is one.
pub(super) fn for_the_key(mut checks: Vec<Check>, cited: &[&str]) -> Vec<Check> {
    checks.sort_by_key(|it| (it.rule.is_none(), it.length(), it.rows()));
    let own = checks.iter().flat_map(|it| &it.sections);
    let (cited, min_votes): (Vec<&str>, _) = match cited {
        [] => (own.map(String::as_str).collect(), 2),
        _ => (cited.to_vec(), 1),
    };
    let votes = |section: &str| cited.iter().filter(|it| **it == section).count();
    let most = cited.iter().map(|it| votes(it)).fold(min_votes, usize::max);
    let is_cited = |section: &String| votes(section) == most;

    let has_citations = checks.iter().any(|it| !it.sections.is_empty());
    let is_direct =
        |it: &&Check| it.rule.is_some() && it.sections.iter().any(is_cited) || !has_citations;
    // A rule that also involves other sections is likely to be a consequence.
    let is_mixed = |it: &&Check| !it.sections.iter().all(is_cited);
    let Some(first) = checks.iter().filter(is_direct).min_by_key(is_mixed) else {
        return Vec::new();
    };

    let mut shown = vec![first.clone()];
    if first.essential_rule.is_none() {
        let essential = checks.iter().filter(|it| it.essential_rule.is_some());
        shown.extend(essential.min_by_key(|it| !is_direct(it)).cloned());
    }
    shown
}

#[cfg(test)]
mod tests {
    use super::{Check, for_the_key};

    /// Each check has a section and a number of steps, where 0 stands for a description. Returns the
    /// steps of those that a key shows.
    fn shown(
        ordinary: &[(&str, usize)],
        essential: &[(&str, usize)],
        cited: &[&str],
    ) -> Vec<usize> {
        let check = |&(section, steps): &(&str, usize)| Check {
            rule: Some(section.to_owned()),
            sections: vec![section.to_owned()],
            steps: Some(steps).filter(|it| *it > 0),
            ..Check::default()
        };
        let essential = essential.iter().map(|it| Check {
            essential_rule: Some(String::new()),
            ..check(it)
        });
        let checks = for_the_key(ordinary.iter().map(check).chain(essential).collect(), cited);
        checks.iter().map(|it| it.steps.unwrap_or(0)).collect()
    }

    #[test]
    fn a_key_leads_with_the_section_that_the_public_tests_cite() {
        let ordinary = [("1.6", 2), ("1.4", 4), ("1.4", 3)];
        assert_eq!(
            shown(&ordinary, &[("1.5", 9), ("1.5", 8)], &["1.4"]),
            [3, 8]
        );
        assert_eq!(
            shown(&ordinary, &[("1.5", 9), ("1.5", 8)], &["1.4", "1.5", "1.5"]),
            [8]
        );
    }

    #[test]
    fn without_a_public_failure_two_checks_must_agree() {
        assert_eq!(shown(&[("1.6", 2)], &[("1.5", 0)], &[]), [0; 0]);
        assert_eq!(shown(&[("1.6", 2), ("1.5", 4)], &[("1.5", 0)], &[]), [4, 0]);
    }

    #[test]
    fn failures_that_disagree_give_no_key() {
        assert_eq!(shown(&[("1.6", 2)], &[("1.5", 8)], &["1.4"]), [0; 0]);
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
