//! Decides which mutants explain a submission's failures. A wrong diagnosis is worse than none, so
//! in case of doubt it names nothing.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use verdict::score::TestResult;

/// The [`symptom`] of each failed test, by the test's name.
pub(super) type Symptoms = BTreeMap<String, Symptom>;

/// How a test failed, reduced to what two solutions with the same mistake have in common.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Symptom {
    description: String,
    /// Whether the test simulates a cluster.
    is_simulated: bool,
}

/// The tests on which a submission and a mutant are compared.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    AllTests,
    /// Whether a random run exposes a mistake also depends on the rest of the solution, such as its
    /// timeouts. Two solutions with the same mistake therefore often fail different simulations.
    WithoutSimulations,
}

impl Scope {
    pub(super) fn covers(self, symptom: &Symptom) -> bool {
        self == Self::AllTests || !symptom.is_simulated
    }
}

/// Returns the symptom of a failed test, which is usually its whole message. For a simulation only
/// the broken rule counts, because the steps depend on choices that the handout leaves open.
pub(super) fn symptom(test: &TestResult) -> Option<Symptom> {
    let record = test.failure.as_ref()?;
    if test.picture.is_none() {
        // A simulation that stalls has no picture, but it names its seed.
        return Some(Symptom {
            is_simulated: record.seed.is_some(),
            description: test.message.clone()?,
        });
    }
    let what = record.what.lines().next().unwrap_or_default();
    let values = [&record.found, &record.expected, &record.rule];
    let calls = record.calls.len();
    Some(Symptom {
        description: format!("{calls} {what} {values:?}"),
        is_simulated: true,
    })
}

/// Whether `whole` has each of the symptoms in `part`.
pub(super) fn includes(whole: &Symptoms, part: &Symptoms) -> bool {
    part.iter()
        .all(|(test, symptom)| whole.get(test) == Some(symptom))
}

/// Chooses which of the matching mutants to name. One is dropped if another explains at least the
/// same failures, and the rest must together explain every failed test.
pub(super) fn choose<M: Copy>(submission: &Symptoms, alike: &[(M, Symptoms)]) -> Vec<M> {
    let is_unique = |own: &Symptoms| {
        alike
            .iter()
            .filter(|(_, other)| includes(other, own))
            .count()
            == 1
    };
    let chosen: Vec<_> = alike.iter().filter(|(_, own)| is_unique(own)).collect();
    let is_explained = |test| chosen.iter().any(|(_, own)| own.contains_key(test));
    if !submission.keys().all(is_explained) {
        return Vec::new();
    }
    // Different mistakes too often share the smallest failing case of a single test.
    let sure = chosen.iter().filter(|(_, own)| own.len() > 1);
    sure.map(|(mutant, _)| *mutant).collect()
}

#[cfg(test)]
mod tests {
    use super::{Scope, Symptom};
    use verdict::score::{Status, TestResult};

    /// Chooses among the `mutants`. Each letter of a string stands for a failed test.
    fn choose<'a>(submission: &str, mutants: &[&'a str]) -> Vec<&'a str> {
        let symptoms = |tests: &str| {
            tests
                .chars()
                .map(|test| (test.to_string(), Symptom::default()))
                .collect()
        };
        let alike: Vec<_> = mutants.iter().map(|it| (*it, symptoms(it))).collect();
        super::choose(&symptoms(submission), &alike)
    }

    #[test]
    fn only_simulations_are_left_out_of_the_second_comparison() {
        for (seed, is_covered) in [(None, true), (Some("0x1"), false)] {
            let mut test = TestResult::not_run("a::b");
            test.status = Status::Failed;
            test.message = Some("no progress".to_owned());
            test.failure.get_or_insert_default().seed = seed.map(str::to_owned);
            let symptom = super::symptom(&test).unwrap();
            assert!(Scope::AllTests.covers(&symptom));
            assert_eq!(Scope::WithoutSimulations.covers(&symptom), is_covered);
        }
    }

    #[test]
    fn mutants_are_named_only_if_they_alone_explain_every_failed_test() {
        assert_eq!(choose("ab", &["a", "ab"]), ["ab"]);
        assert_eq!(choose("abcd", &["ab", "cd"]), ["ab", "cd"]);
        assert_eq!(choose("abc", &["ab", "c"]), ["ab"], "one test is too few");
        assert_eq!(choose("abc", &["ab"]), [""; 0], "c is unexplained");
        assert_eq!(choose("ab", &["ab", "ba"]), [""; 0], "two fit equally");
    }
}
