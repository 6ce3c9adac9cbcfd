//! Expands the file names in a spec's lists of tests to the names of single tests.

use super::model::{Criterion, Spec};

impl Criterion {
    /// Returns the name of the hidden test file that is named after this criterion.
    pub fn own_file(&self) -> String {
        self.name
            .chars()
            .map(|letter| {
                if letter.is_alphanumeric() {
                    letter.to_ascii_lowercase()
                } else {
                    '_'
                }
            })
            .collect()
    }
}

impl Spec {
    /// Returns the spec with every test listed by its full name. `hidden` lists all hidden tests in
    /// order.
    #[must_use]
    pub fn with_tests(mut self, hidden: &[String]) -> Self {
        let listed: Vec<String> = self
            .criteria
            .iter()
            .flat_map(|criterion| criterion.tests.clone())
            .collect();
        for criterion in &mut self.criteria {
            if criterion.tests.is_empty() {
                criterion.tests.push(criterion.own_file());
            }
            criterion.tests = expand_files(&criterion.tests, hidden, |test| !listed.contains(test));
        }
        for rule in &mut self.essential_rules {
            rule.tests = expand_files(&rule.tests, hidden, |_| true);
        }
        self
    }
}

/// Replaces each file name in `named` with the tests in that file for which `include` is true.
fn expand_files(
    named: &[String],
    hidden: &[String],
    include: impl Fn(&String) -> bool,
) -> Vec<String> {
    let mut tests = Vec::new();
    for name in named {
        if name.contains("::") {
            tests.push(name.clone());
            continue;
        }
        let start = format!("{name}::");
        let in_file = hidden.iter().filter(|test| test.starts_with(&start));
        tests.extend(in_file.filter(|test| include(test)).cloned());
    }
    tests
}

#[cfg(test)]
mod tests {
    use crate::spec::{EssentialRule, Spec};

    #[test]
    fn a_criterion_has_the_tests_of_its_file_but_those_that_another_names() {
        let mut spec = Spec::load("../../tests/gate/course/spec/quorum.json".as_ref()).unwrap();
        spec.criteria[0].tests = Vec::new();
        spec.criteria[1].tests = vec!["votes".to_owned(), "majorities::b".to_owned()];
        spec.essential_rules = vec![EssentialRule {
            rule: "r".to_owned(),
            tests: vec!["majorities".to_owned()],
        }];
        let hidden = ["majorities::a", "majorities::b", "votes::c"].map(str::to_owned);
        let spec = spec.with_tests(&hidden);
        assert_eq!(spec.criteria[0].tests, ["majorities::a"]);
        assert_eq!(spec.criteria[1].tests, ["votes::c", "majorities::b"]);
        assert_eq!(
            spec.essential_rules[0].tests,
            ["majorities::a", "majorities::b"]
        );
    }
}
