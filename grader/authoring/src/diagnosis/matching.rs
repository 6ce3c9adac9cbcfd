//! When mutants explain a submission. A wrong diagnosis is worse than none, so every doubt ends in silence.

use std::collections::BTreeMap;

use verdict::score::TestResult;

/// The [`symptom`] of each failed test, by the test's name.
pub(super) type Symptoms = BTreeMap<String, String>;

/// How a test failed: its message, which has the calls and the compared values. Of a simulation only the broken rule counts,
/// because its steps depend on choices that the handout leaves open.
pub(super) fn symptom(test: &TestResult) -> Option<String> {
    let record = test.failure()?;
    if test.picture.is_none() {
        return test.message.clone();
    }
    let what = record.what.lines().next().unwrap_or_default();
    let values = [record.found, record.expected, record.rule];
    Some(format!("{} {what} {values:?}", record.calls.len()))
}

/// Whether `whole` has each of the symptoms in `part`.
pub(super) fn includes(whole: &Symptoms, part: &Symptoms) -> bool {
    part.iter()
        .all(|(test, symptom)| whole.get(test) == Some(symptom))
}

/// The mutants to name, of those whose symptoms the `submission` includes. A mutant is dropped if another one explains as
/// much, and the rest must explain every failed test.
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
    /// Each letter is a failed test.
    fn choose<'a>(submission: &str, mutants: &[&'a str]) -> Vec<&'a str> {
        let symptoms = |tests: &str| {
            tests
                .chars()
                .map(|test| (test.to_string(), String::new()))
                .collect()
        };
        let alike: Vec<_> = mutants.iter().map(|it| (*it, symptoms(it))).collect();
        super::choose(&symptoms(submission), &alike)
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
