//! Reads a test's failure as a check of one rule, and decides which of several checks shows a fault
//! most directly.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use formats::citation::cited_sections;
use serde::{Deserialize, Serialize};
use spacetime::failure::{Kind, Record};
use verdict::report::sanitize::{self, Limit};
use verdict::score::{FailureKind, TestResult};

use super::excerpt::ROW_CHARS;

/// Words that agree in this many letters, such as `replica` and `replicated`, count as the same.
const STEM_CHARS: usize = 5;
const MAX_RULE_CHARS: usize = 600;
/// A fault that shows in more sections of the handout is not about any one of them.
const MAX_OTHER_SECTIONS: usize = 4;
/// An examiner cannot follow a longer run in a minute.
pub(super) const MAX_RUN_ROWS: usize = 24;
/// A longer run is hard to compare with an answer.
pub(super) const SHORT_RUN_ROWS: usize = 16;

/// A check that saw a rule broken.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Check {
    pub test: String,
    /// The rule, if the check states one apart from its run. It usually ends with its sections.
    pub rule: Option<String>,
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

    /// Whether both cite a common section, or neither cites any.
    pub(super) fn agrees_with(&self, other: &Self) -> bool {
        self.sections == other.sections
            || self.sections.iter().any(|it| other.sections.contains(it))
    }

    /// Returns the sections that only the other `checks` cite, in the order of the handout.
    pub(super) fn other_sections(&self, checks: &[Self]) -> Vec<String> {
        let mut cited: Vec<String> = checks.iter().flat_map(|it| it.sections.clone()).collect();
        cited.retain(|it| !self.sections.contains(it));
        cited.sort_by_key(|it| (it.len(), it.clone()));
        cited.dedup();
        cited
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

/// Returns the sections that at least half as many `checks` cite as the most cited one. A fault also
/// has remote consequences, but only few checks see each of those.
pub(super) fn main_sections(checks: &[&Check]) -> BTreeSet<String> {
    let cited = checks.iter().flat_map(|check| &check.sections);
    let count = |section: &String| cited.clone().filter(|it| *it == section).count();
    let most = cited.clone().map(count).max().unwrap_or_default();
    cited
        .clone()
        .filter(|it| 2 * count(it) >= most)
        .cloned()
        .collect()
}

/// Returns the one of the `leads` with the shortest run, since a cause shows before its consequences.
/// Returns `None` if every run is too long, if one with as few steps blames another rule, or if `all`
/// the checks are scattered. A lead that lists no steps needs half of them on its side.
pub(super) fn most_direct<'a>(leads: &'a [Check], all: &[Check]) -> Option<&'a Check> {
    let support = |lead: &Check| all.iter().filter(|it| it.agrees_with(lead)).count();
    let order = |lead: &Check| (lead.length(), Reverse(support(lead)));
    // A scripted test words its rule for one scenario, so the wording that the others share is safest.
    let words = |check: &Check| stems(check.rule.as_deref().unwrap_or_default());
    let echo = |lead: &Check| {
        let shared: usize = all.iter().map(|it| (&words(it) & &words(lead)).len()).sum();
        100 * shared / (words(lead).len() + 1)
    };
    let leads = leads.iter().filter(|it| it.rows() <= MAX_RUN_ROWS);
    let best = leads
        .clone()
        .min_by_key(|it| (order(it), Reverse(echo(it)), it.run.concat().len()))?;
    let mut rivals = leads.filter(|it| order(it) == order(best));
    let citing = all.iter().filter(|it| !it.sections.is_empty()).count();
    let is_supported = best.steps.is_some() || 2 * support(best) >= citing;
    let is_supported = is_supported && best.other_sections(all).len() <= MAX_OTHER_SECTIONS;
    (is_supported && rivals.all(|it| it.agrees_with(best))).then_some(best)
}

/// Returns the beginnings of the words in `text`, in lower case. A name like `last_term` has two.
pub(super) fn stems(text: &str) -> BTreeSet<String> {
    let words = text.split(|it: char| !it.is_ascii_alphabetic());
    words
        .filter(|word| word.len() > 2)
        .map(|word| word[..word.len().min(STEM_CHARS)].to_lowercase())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::{Check, main_sections, most_direct};

    fn check(section: &str, steps: Option<usize>) -> Check {
        Check {
            sections: vec![section.to_owned()],
            steps,
            ..Check::default()
        }
    }

    #[test]
    fn the_shortest_run_names_the_rule_unless_another_is_as_short() {
        let lead = |checks: [(&str, Option<usize>); 3]| {
            let checks = checks.map(|(section, steps)| check(section, steps));
            most_direct(&checks, &checks).map(|it| it.sections.concat())
        };
        let merge = [("1.6", Some(4)), ("1.5", None), ("1.4", Some(3))];
        assert_eq!(lead(merge).as_deref(), Some("1.4"));
        assert_eq!(
            lead([("1.6", Some(3)), ("1.5", None), ("1.4", Some(3))]),
            None
        );
        assert_eq!(lead([("1.6", None), ("1.5", None), ("1.4", None)]), None);
        let majority = [("1.3", None), ("1.5", None), ("1.5", None)];
        assert_eq!(lead(majority).as_deref(), Some("1.5"));
    }

    #[test]
    fn of_several_scenarios_the_one_with_the_common_rule_leads() {
        let rules = [
            "A guard renews no expired lease.",
            "A lease expires.",
            "An expired lease is invalid.",
        ];
        let checks = rules.map(|rule| Check {
            rule: Some(rule.to_owned()),
            ..check("1.3", None)
        });
        assert_eq!(
            most_direct(&checks, &checks).unwrap().rule.as_deref(),
            Some(rules[1])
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

    #[test]
    fn a_section_that_few_checks_cite_is_a_side_effect() {
        let checks = ["1.5", "1.5", "1.6", "1.5", "1.3", "1.3"].map(|it| check(it, None));
        let sections = main_sections(&checks.each_ref());
        assert!(sections.iter().eq(["1.3", "1.5"]), "{sections:?}");
    }
}
