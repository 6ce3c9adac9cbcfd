//! The rule of the handout that a hidden test checks.

use formats::citation::cited_sections;
use formats::spec::Spec;
use serde::{Deserialize, Serialize};
use verdict::report::sanitize;
use verdict::score::TestResult;

const MAX_CHARS: usize = 600;

/// A rule of the handout.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rule {
    /// The essential rule that the test belongs to, if any.
    pub essential: Option<String>,
    /// The sentence that a failure of the test has quoted. It is more exact than the essential rule.
    pub quoted: Option<String>,
    /// The section of the handout, such as `1.5 Voting` or just `1.5`.
    pub section: String,
}

impl Rule {
    /// Returns the rule of a `test`, or `None` if the test does not count for the grade.
    pub(super) fn of_test(spec: &Spec, test: &String) -> Option<Self> {
        if spec.leaves_out(test) {
            return None;
        }
        let criterion = spec.criteria.iter().find(|it| it.tests.contains(test))?;
        let mut rules = spec.essential_rules.iter();
        let essential = rules.find(|it| it.tests.contains(test));
        Some(Self {
            essential: essential.map(|it| it.rule.clone()),
            quoted: None,
            section: criterion.passage.clone(),
        })
    }

    pub fn is_essential(&self) -> bool {
        self.essential.is_some()
    }

    /// Whether both are the same essential rule, or ordinary rules of the same section.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        self.essential == other.essential && (self.is_essential() || self.section == other.section)
    }

    /// Adds what a `failed` test says. A criterion may have tests for several rules and sections.
    pub(super) fn as_cited_in(&self, failed: &TestResult) -> Self {
        let mut rule = self.clone();
        let quoted = failed.failure.as_ref().and_then(|it| it.rule.as_deref());
        rule.quoted = quoted.map(|it| sanitize::bounded(it, MAX_CHARS));
        let sections = cited_sections(failed.message.as_deref().unwrap_or_default());
        if !sections.is_empty() {
            rule.section = sections.join(", ");
        }
        rule
    }
}
