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
    /// Whether it is a public test that was written for one mistake, so that its name is the rule.
    pub is_aimed: bool,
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
            is_aimed: false,
            is_raw: record.found.is_none() && steps.is_none(),
        })
    }

    /// How many rows the run takes in print.
    pub fn rows(&self) -> usize {
        let rows = self.run.iter().map(|it| it.len().div_ceil(ROW_CHARS));
        rows.map(|rows| rows.max(1)).sum()
    }

    fn is_about(&self, section: &str) -> bool {
        section.is_empty() || self.sections.iter().any(|it| it == section)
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

/// Returns the section that the failed `checks` point to, or `None` if they do not settle it. It is
/// empty if none of them names a section.
///
/// One fault breaks several rules, and even the shortest run may show only a side effect. So the
/// section must be that of most aimed checks, or of most checks if none is aimed, and of at least two.
pub(super) fn settled_section(checks: &[Check]) -> Option<&str> {
    let has_aimed = checks.iter().any(|it| it.is_aimed);
    let voters = || {
        let citing = checks.iter().filter(|it| !it.sections.is_empty());
        citing.filter(|it| it.is_aimed == has_aimed)
    };
    if voters().count() == 0 {
        return Some("");
    }
    let is_settled = |section: &&str| {
        2 * voters().filter(|it| it.is_about(section)).count() > voters().count()
            && checks.iter().filter(|it| it.is_about(section)).count() >= 2
    };
    let sections = voters().flat_map(|it| &it.sections);
    sections.map(String::as_str).find(is_settled)
}

/// Returns the most direct of the `checks` about the `section`. If that check is not essential, an
/// essential one follows it.
pub(super) fn for_the_key(mut checks: Vec<Check>, section: &str) -> Vec<Check> {
    // A rule that also involves other sections is likely to be a consequence.
    checks.sort_by_key(|it| {
        let has_no_rule = it.rule.is_none() && it.essential_rule.is_none();
        let is_vague = (has_no_rule, it.sections.len() > 1, !it.is_aimed);
        (!it.is_about(section), is_vague, it.length(), it.rows())
    });
    let Some(first) = checks.first().filter(|it| it.is_about(section)) else {
        return Vec::new();
    };
    let essential = checks.iter().position(|it| it.essential_rule.is_some());
    let second = essential.filter(|it| *it > 0).map(|it| &checks[it]);
    [first].into_iter().chain(second).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::{Check, for_the_key, settled_section};

    /// Checks, each with its sections and a number of steps.
    type Checks = &'static [(&'static str, usize)];

    /// Returns the steps of the checks that a key shows.
    fn shown(aimed: Checks, ordinary: Checks, essential: Checks) -> Option<Vec<usize>> {
        let mut checks = Vec::new();
        for (kind, list) in [aimed, ordinary, essential].into_iter().enumerate() {
            checks.extend(list.iter().map(|&(sections, steps)| Check {
                rule: Some(String::new()),
                essential_rule: (kind == 2).then(String::new),
                sections: sections.split(", ").map(str::to_owned).collect(),
                steps: Some(steps),
                is_aimed: kind == 0,
                ..Check::default()
            }));
        }
        let key = for_the_key(checks.clone(), settled_section(&checks)?);
        key.iter().map(|it| it.steps).collect()
    }

    #[test]
    fn an_aimed_check_leads_although_more_and_shorter_runs_show_side_effects() {
        let aimed = &[("1.6", 2), ("1.4", 4), ("1.4", 3)];
        let ordinary = &[("1.6", 1), ("1.6", 1), ("1.4", 1)];
        let essential = &[("1.6", 5), ("1.4", 8)];
        assert_eq!(shown(aimed, ordinary, essential), Some(vec![3, 8]));
    }

    #[test]
    fn a_rule_that_involves_another_section_does_not_lead() {
        let essential = &[("1.5, 1.6", 2), ("1.5", 7)];
        assert_eq!(shown(&[], &[], essential), Some(vec![7]));
    }

    #[test]
    fn failures_that_disagree_or_stand_alone_give_no_key() {
        let essential = &[("1.4", 8)];
        assert_eq!(shown(&[("1.6", 2), ("1.4", 3)], &[], essential), None);
        assert_eq!(shown(&[("1.6", 2)], &[], essential), None);
        assert_eq!(
            shown(&[], &[("1.4", 3), ("1.5", 3), ("1.6", 3)], essential),
            None
        );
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
