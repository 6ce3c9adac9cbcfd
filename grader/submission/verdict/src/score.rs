//! Stage 7: turns test results into points. This is pure arithmetic, with no access to files,
//! clocks or processes.

use std::collections::BTreeMap;

pub(crate) mod essential;
pub(crate) mod failure_group;
mod finding;
mod known_mistake;
mod points;
mod unfinished;
mod verdict;

use formats::spec::{Credit, Criterion, Spec};

pub use finding::{Finding, FindingKind, VersionNote, sentence};
pub use points::Points;
pub use source::Place;
pub use verdict::{BrokenRule, Outcome, Provenance, Row, StudentTests, Times, Verdict};

pub use crate::run::{FailureKind, Status, TestResult};

/// Scores each criterion of the spec, in the spec's order.
///
/// A test that is missing from `results` counts as not run, and earns no points.
pub fn rows(spec: &Spec, results: &BTreeMap<String, TestResult>) -> Vec<Row> {
    spec.criteria
        .iter()
        .map(|criterion| row(criterion, results))
        .collect()
}

/// Returns the sum of the points in `rows`.
pub fn total(rows: &[Row]) -> Points {
    rows.iter().map(|row| row.points).sum()
}

/// Combines the points of `rows` with the score of the student's own tests, before any cap for a
/// broken essential rule.
pub fn total_with(rows: &[Row], student_tests: Option<StudentTests>) -> Points {
    student_tests.map_or(total(rows), |tests| tests.combined_with(total(rows)))
}

/// Returns each essential rule that has a test which did not pass, together with those tests. Any
/// such rule caps the points below the passing score.
pub fn broken_rules(spec: &Spec, results: &BTreeMap<String, TestResult>) -> Vec<BrokenRule> {
    let mut broken = Vec::new();
    for essential in &spec.essential_rules {
        let mut tests = essential.tests.clone();
        tests.retain(|test| !spec.leaves_out(test));
        tests.retain(|test| !results.get(test).is_some_and(TestResult::passed));
        if !tests.is_empty() {
            let rule = essential.rule.clone();
            broken.push(BrokenRule { rule, tests });
        }
    }
    broken
}

/// Returns whether a test of one of the `rules` ended in a hang or a stall. That breaks a rule
/// which promises progress, but says nothing about any other rule. The spec does not tell these two
/// kinds of rules apart, so a report must call such a rule neither broken nor unchecked.
pub(crate) fn has_hang_or_stall(
    rules: &[BrokenRule],
    results: &BTreeMap<String, TestResult>,
) -> bool {
    let tests = rules.iter().flat_map(|rule| &rule.tests);
    let mut kinds = tests.filter_map(|test| kind_of_mistake(results.get(test)?));
    kinds.any(|kind| matches!(kind, FailureKind::Hang | FailureKind::Stall))
}

/// Keeps only the `rules` for which a test saw a wrong value or a broken guarantee.
pub(crate) fn confirmed_broken(
    mut rules: Vec<BrokenRule>,
    results: &BTreeMap<String, TestResult>,
) -> Vec<BrokenRule> {
    let kind = |test: &String| kind_of_mistake(results.get(test)?);
    rules.retain_mut(|rule| {
        rule.tests
            .retain(|test| kind(test) == Some(FailureKind::Assertion));
        !rule.tests.is_empty()
    });
    rules
}

/// Returns how `test` failed, unless it passed or unfinished work explains the failure.
fn kind_of_mistake(test: &TestResult) -> Option<FailureKind> {
    if test.is_unfinished() {
        return None;
    }
    test.failure_kind()
}

/// Returns the points that a submission earns with these test results.
pub fn points_of(spec: &Spec, results: &BTreeMap<String, TestResult>) -> Points {
    earned_points(spec, &rows(spec, results), &broken_rules(spec, results))
}

/// Returns the points that `rows` earn. If an essential rule is `broken`, they are capped below the
/// passing score.
pub(crate) fn earned_points(spec: &Spec, rows: &[Row], broken: &[BrokenRule]) -> Points {
    capped(spec, total(rows), broken)
}

/// Returns `sum`, limited to the spec's cap if an essential rule is broken.
pub(crate) fn capped(spec: &Spec, sum: Points, broken: &[BrokenRule]) -> Points {
    if broken.is_empty() {
        return sum;
    }
    sum.min(Points::whole(spec.max_points_with_broken_rule()))
}

fn row(criterion: &Criterion, results: &BTreeMap<String, TestResult>) -> Row {
    let result = |name: &String| match results.get(name) {
        Some(result) => result.clone(),
        None => TestResult::not_run(name),
    };
    let tests: Vec<TestResult> = criterion.tests.iter().map(result).collect();
    let passed = tests.iter().filter(|test| test.passed()).count();
    Row {
        name: criterion.name.clone(),
        category: criterion.category.clone(),
        points: earned(criterion, passed),
        max: criterion.points,
        credit: criterion.credit,
        given: criterion.given.clone(),
        expect: criterion.expect.clone(),
        passage: criterion.passage.clone(),
        tests,
    }
}

fn earned(criterion: &Criterion, passed: usize) -> Points {
    match criterion.credit {
        Credit::Proportional => Points::share(criterion.points, passed, criterion.tests.len()),
        Credit::AllOrNothing if passed > 0 && passed == criterion.tests.len() => {
            Points::whole(criterion.points)
        }
        Credit::AllOrNothing => Points::ZERO,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use formats::spec::{Credit, Criterion};

    use super::{Points, Status, TestResult, broken_rules, earned, points_of, row};

    fn criterion(points: u32, credit: Credit, tests: usize) -> Criterion {
        Criterion {
            name: "c".into(),
            points,
            category: "Core".into(),
            given: "g".into(),
            expect: "e".into(),
            hints: vec!["h".into()],
            passage: "p".into(),
            concepts: Vec::new(),
            credit,
            timeout_ms: None,
            tests: (0..tests).map(|test| format!("f::t{test}")).collect(),
        }
    }

    #[test]
    fn proportional_credit_gives_each_test_its_share() {
        let criterion = criterion(10, Credit::Proportional, 3);
        assert_eq!(earned(&criterion, 0), Points::ZERO);
        assert_eq!(earned(&criterion, 1).to_string(), "3.33");
        assert_eq!(earned(&criterion, 2).to_string(), "6.66");
        assert_eq!(earned(&criterion, 3), Points::whole(10));
    }

    #[test]
    fn all_or_nothing_never_gives_a_part() {
        let criterion = criterion(10, Credit::AllOrNothing, 3);
        assert_eq!(earned(&criterion, 2), Points::ZERO);
        assert_eq!(earned(&criterion, 3), Points::whole(10));
    }

    #[test]
    fn whoever_breaks_an_essential_rule_stays_below_passing() {
        let path = "../../tests/gate/course/spec/quorum.json";
        let mut spec = formats::spec::Spec::load(path.as_ref()).unwrap();
        let failed = "decisions::a_majority_decides".to_owned();
        let passed = TestResult::ended("majorities::a_majority_is_more_than_half", Status::Passed);
        let results = BTreeMap::from([(passed.name.clone(), passed)]);
        spec.passing_score = 50;
        assert_eq!(points_of(&spec, &results), Points::whole(60));
        spec.essential_rules = vec![formats::spec::EssentialRule {
            rule: "A majority decides.".to_owned(),
            tests: vec![failed.clone()],
        }];
        assert_eq!(points_of(&spec, &results), Points::whole(49));
        assert_eq!(broken_rules(&spec, &results)[0].tests, [failed]);
    }

    #[test]
    fn a_test_that_did_not_run_earns_nothing() {
        let row = row(&criterion(10, Credit::Proportional, 2), &BTreeMap::new());
        assert_eq!(row.points, Points::ZERO);
        assert!(row.tests.iter().all(|test| test.status == Status::NotRun));
    }

    #[test]
    fn only_a_pass_earns_points() {
        let passed = TestResult::ended("f::t0", Status::Passed);
        let late = TestResult::ended("f::t1", Status::TimedOut);
        let results = BTreeMap::from([("f::t0".into(), passed), ("f::t1".into(), late)]);
        let row = row(&criterion(10, Credit::Proportional, 2), &results);
        assert_eq!(row.points.to_string(), "5");
    }
}
