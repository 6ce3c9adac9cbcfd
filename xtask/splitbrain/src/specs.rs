//! Reads what `class.toml` says about the rubrics, for an export.

use std::collections::BTreeMap;

use course::{BesidesTests, Course};
use gradebook::Rules;

/// Returns the marks by hand and the required checks of each exercise that has any.
pub fn besides_tests(rules: &Rules, course: &Course) -> BTreeMap<String, BesidesTests> {
    let mut all = BTreeMap::new();
    for name in course.written() {
        let criteria = rules.by_hand(name).iter();
        let checks = rules.checks(name).into_iter();
        let besides = BesidesTests {
            by_hand: criteria.map(|it| (it.name.clone(), it.points)).collect(),
            checks: checks.map(|it| (it.name, it.cap)).collect(),
        };
        if besides != BesidesTests::default() {
            all.insert(name.to_owned(), besides);
        }
    }
    all
}
