//! Reads `spec/<exercise>/features.json`, which says what a solution without each criterion's
//! feature looks like, what each step of the lesson adds, and how such solutions are graded.

use std::collections::BTreeMap;

use formats::spec::{Criterion, Spec};
use serde::{Deserialize, Serialize};

/// The contents of `features.json`. An exercise without that file has no entries.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Features {
    /// The feature of each criterion, by the criterion's name.
    pub criteria: BTreeMap<String, Feature>,
    /// The steps of the lesson, in order. The list may be empty.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub steps: Vec<Step>,
    /// The functions of the starter without which the reference was measured not to pass, each
    /// with a test of an essential rule that then fails.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub needed_to_pass: BTreeMap<String, String>,
}

/// What one step of the lesson adds to a solution.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Step {
    /// The functions that are `todo!()` until this step.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub functions: Vec<String>,
    /// The patches or mutants that remove what this step adds to the functions of earlier steps.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub patches: Vec<String>,
    /// The criteria that this step works on.
    pub criteria: Vec<String>,
    /// The share of its points that each criterion was measured to earn after this step, if it
    /// earned any. The last step has none.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub earned: BTreeMap<String, Share>,
}

/// A fraction of a criterion's points, written like `"4/5"`. Unlike a number of points, it stays
/// true when the weights change.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct Share {
    /// The numerator, which is at most `whole`.
    pub part: usize,
    /// The denominator, which is not 0.
    pub whole: usize,
}

impl PartialEq for Share {
    fn eq(&self, other: &Self) -> bool {
        self.part * other.whole == other.part * self.whole
    }
}

impl From<Share> for String {
    fn from(share: Share) -> Self {
        format!("{}/{}", share.part, share.whole)
    }
}

impl TryFrom<String> for Share {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let number = |text: &str| text.parse::<u16>().ok().map(usize::from);
        let numbers = text.split_once('/');
        match numbers.and_then(|(part, whole)| number(part).zip(number(whole))) {
            Some((part, whole)) if part <= whole && whole > 0 => Ok(Self { part, whole }),
            _ => Err(format!(
                "expected a share such as \"4/5\", but found {text:?}"
            )),
        }
    }
}

/// What one criterion grades.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Feature {
    /// The author's claim that no other criterion needs the feature.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub optional: bool,
    /// The functions that a solution without the feature leaves as `todo!()`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub functions: Vec<String>,
    /// The mutants that are further solutions without the feature.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub mutants: Vec<String>,
    /// The other criteria in which those solutions were measured to lose points.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub needed_by: Vec<String>,
}

impl Features {
    /// Returns the criteria that have points in `spec` and need the feature of `criterion`, or
    /// `None` if that is not known.
    pub fn graded_users<'a>(&self, spec: &'a Spec, criterion: &Criterion) -> Option<Vec<&'a str>> {
        let feature = self.criteria.get(&criterion.name)?;
        if !feature.optional && feature.needed_by.is_empty() {
            return None;
        }
        let users = spec.criteria.iter();
        let users =
            users.filter(|other| other.points > 0 && feature.needed_by.contains(&other.name));
        Some(users.map(|other| other.name.as_str()).collect())
    }

    /// Whether a student who skips `criterion` loses only its points, and can still pass.
    pub fn can_skip(&self, spec: &Spec, criterion: &Criterion) -> bool {
        let mut essential_tests = spec.essential_rules.iter().flat_map(|rule| &rule.tests);
        let is_essential =
            criterion.points > 0 && essential_tests.any(|test| criterion.tests.contains(test));
        let is_independent = self
            .graded_users(spec, criterion)
            .is_some_and(|users| users.is_empty());
        is_independent && !is_essential && criterion.points + spec.passing_score <= 100
    }
}
