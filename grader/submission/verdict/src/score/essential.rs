//! Lists the essential rules that keep a submission from passing, with the tests that show why.

use super::points::Points;
use super::verdict::{BrokenRule, Outcome, Verdict};

/// An essential rule whose tests did not all pass.
pub(crate) struct UnmetRule {
    pub(crate) rule: String,
    /// Whether the tests saw the rule broken. If not, they ended before they could check it.
    pub(crate) is_broken: bool,
    /// The tests that count against the rule, in the order of the findings.
    pub(crate) tests: Vec<String>,
}

impl Verdict {
    /// Notes in each failed test which of the `unmet` rules it leaves unproven, since a report has
    /// no spec in which to look them up.
    pub(crate) fn with_unproven_rules(mut self, unmet: &[BrokenRule], is_capped: bool) -> Self {
        let has_started = self.outcome == Outcome::Graded && self.points != Some(Points::ZERO);
        let is_broken = |rule: &str| self.broken_rules.iter().any(|it| it.rule == rule);
        for test in self.criteria.iter_mut().flat_map(|row| &mut row.tests) {
            // Unfinished work is not held against a rule until it costs points through the cap.
            let counts = is_capped || has_started && !test.is_unfinished();
            let rules = unmet
                .iter()
                .filter(|it| counts && it.tests.contains(&test.name) && !is_broken(&it.rule));
            test.unproven_rules = rules.map(|it| it.rule.clone()).collect();
            if let Some(record) = &mut test.failure
                && !unmet.iter().any(|it| it.tests.contains(&test.name))
            {
                record.unwritten.clear();
            }
        }

        // A stored verdict may have findings from a time when other rules were essential.
        let mut rules = self.unmet_rules();
        for test in self.graded_tests().filter(|test| test.is_unfinished()) {
            for rule in &mut rules {
                rule.tests.retain(|name| *name != test.name);
            }
        }
        self.findings.sort_by_key(|finding| {
            let is_about = |rule: &&UnmetRule| rule.tests.iter().any(|test| finding.shows(test));
            let rule = rules.iter().find(is_about);
            (rule.is_none(), rule.is_some_and(|rule| !rule.is_broken))
        });
        self
    }

    /// Lists the essential rules that are broken, followed by those that could not be shown to hold.
    /// Both are in the order of the findings.
    pub(crate) fn unmet_rules(&self) -> Vec<UnmetRule> {
        let broken = self.broken_rules.iter().map(|broken| UnmetRule {
            rule: broken.rule.clone(),
            is_broken: true,
            tests: broken.tests.clone(),
        });
        let mut rules: Vec<UnmetRule> = broken.collect();
        for test in self.criteria.iter().flat_map(|row| &row.tests) {
            for rule in &test.unproven_rules {
                match rules.iter_mut().find(|known| known.rule == *rule) {
                    Some(known) => known.tests.push(test.name.clone()),
                    None => rules.push(UnmetRule {
                        rule: rule.clone(),
                        is_broken: false,
                        tests: vec![test.name.clone()],
                    }),
                }
            }
        }

        let rank = |test: &String| {
            let index = self.findings.iter().position(|it| it.shows(test));
            index.unwrap_or(usize::MAX)
        };
        for rule in &mut rules {
            rule.tests.sort_by_key(rank);
        }
        rules.sort_by_key(|rule| (!rule.is_broken, rule.tests.first().map(rank)));
        rules
    }
}
