//! Reads `spec/<exercise>/splits.json`, which keeps a released spec's meaning after a hidden test
//! has been split, or one of its assertions has moved to another test.

use std::collections::BTreeMap;

use rules::spec::Spec;
use serde::Deserialize;

/// For each released test, the other tests that now make some of its checks.
#[derive(Default, Deserialize)]
pub(super) struct Splits(BTreeMap<String, Vec<String>>);

impl Splits {
    /// Works like [`Spec::with_tests`], but lets the name of a test cover its parts too.
    pub(super) fn expand(&self, mut spec: Spec, hidden: &[String]) -> Spec {
        // A test that is named apart from the rest of its file takes its parts in that file along.
        self.add_to_criteria(&mut spec, hidden, |test, part| {
            file_of(test) == file_of(part)
        });
        // A part in another file stays with that file's criterion, if the spec has one.
        let mut spec = spec.with_tests(hidden);
        self.add_to_criteria(&mut spec, hidden, |_, _| true);

        for rule in &mut spec.essential_rules {
            for test in rule.tests.clone() {
                let mut parts = self.parts_of(&test, hidden);
                parts.retain(|part| !rule.tests.contains(part));
                rule.tests.extend(parts);
            }
        }
        spec
    }

    /// Adds each part that no criterion names to the criterion of its test, if it `follows` that.
    fn add_to_criteria(&self, spec: &mut Spec, hidden: &[String], follows: fn(&str, &str) -> bool) {
        for index in 0..spec.criteria.len() {
            for test in spec.criteria[index].tests.clone() {
                let mut parts = self.parts_of(&test, hidden);
                parts.retain(|part| follows(&test, part) && spec.criterion_of(part).is_none());
                spec.criteria[index].tests.extend(parts);
            }
        }
    }

    /// Returns the parts of `test`, and theirs in turn. Both versions of an exercise share the file,
    /// so only those among the `hidden` tests count.
    fn parts_of(&self, test: &str, hidden: &[String]) -> Vec<String> {
        let mut parts: Vec<String> = Vec::new();
        let mut pending = vec![test];
        while let Some(whole) = pending.pop() {
            for part in self.0.get(whole).into_iter().flatten() {
                if hidden.contains(part) && part != test && !parts.contains(part) {
                    parts.push(part.clone());
                    pending.push(part);
                }
            }
        }
        parts
    }
}

fn file_of(test: &str) -> Option<&str> {
    Some(test.rsplit_once("::")?.0)
}

#[cfg(test)]
mod tests {
    use rules::spec::{EssentialRule, Spec};

    use super::Splits;

    #[test]
    fn the_name_of_a_test_covers_its_parts() {
        let mut spec = Spec::load("../tests/gate/course/spec/quorum.json".as_ref()).unwrap();
        spec.criteria[0].tests = vec!["a".to_owned()];
        spec.criteria[1].tests = vec!["b".to_owned(), "a::old".to_owned()];
        spec.essential_rules = vec![EssentialRule {
            rule: "r".to_owned(),
            tests: vec!["b".to_owned()],
        }];
        let splits = r#"{
            "a::old": ["a::half", "syllabus::half"],
            "a::half": ["a::quarter"],
            "b::old": ["a::moved", "c::new"]}"#;
        let splits: Splits = serde_json::from_str(splits).unwrap();
        let hidden = "a::old a::half a::quarter a::moved b::old c::new".split(' ');
        let hidden: Vec<String> = hidden.map(str::to_owned).collect();

        let spec = splits.expand(spec, &hidden);
        assert_eq!(spec.criteria[0].tests, ["a::moved"]);
        assert_eq!(
            spec.criteria[1].tests,
            ["b::old", "a::old", "a::half", "a::quarter", "c::new"]
        );
        assert_eq!(
            spec.essential_rules[0].tests,
            ["b::old", "a::moved", "c::new"]
        );
    }
}
