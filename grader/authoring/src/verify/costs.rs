//! Check 9: a mistake costs what it would cost in production.
//!
//! Check 3 proves that a mutant fails every test that it names. Further failures can only lower its
//! score, so those tests give a lower bound on its cost without running anything again. The
//! upper bound comes from `measured_costs`.

use std::collections::BTreeMap;

use rules::spec::Spec;
use verdict::score::{self, Points, Status, TestResult};

use crate::mutant::Cost;
use crate::report::{ExerciseReport, Law};
use crate::under_test::{ExerciseUnderTest, PreparedMutant};

/// The minimum number of points that a `serious` mistake costs.
const MIN_SERIOUS_COST: u32 = 10;

/// Checks each mutant's cost, and that every essential rule is broken by some mutant.
pub(super) fn check(exercise: &ExerciseUnderTest, report: &mut ExerciseReport) {
    let spec = exercise.kit.spec();
    let spec_file = exercise.kit.exercise.spec_path().display().to_string();
    for mutant in exercise
        .mutants
        .iter()
        .filter(|mutant| !mutant.killed_by.is_empty())
    {
        let costs = mutant.costs.unwrap_or_default();
        let left = points_left(spec, &mutant.killed_by);
        if !costs_enough(spec, costs, left) {
            report.breach(Law::Costs, &mutant.file, too_cheap(&spec_file, costs, left));
        }
    }
    for rule in &spec.essential_rules {
        if mutants_of(exercise, &rule.tests).next().is_none() {
            let message = format!(
                "no mutant with `Costs: fails` breaks the essential rule \"{}\"; add such a \
                 mutant, and name one of the rule's tests in its `Killed by:`",
                rule.rule
            );
            report.breach(Law::Costs, &spec_file, message);
        }
    }
}

/// Returns the mutants with `Costs: fails` that name one of these `tests`.
pub(super) fn mutants_of<'a>(
    exercise: &'a ExerciseUnderTest,
    tests: &'a [String],
) -> impl Iterator<Item = &'a PreparedMutant> {
    let failing = exercise
        .mutants
        .iter()
        .filter(|mutant| mutant.costs == Some(Cost::Fails));
    failing.filter(|mutant| mutant.killed_by.iter().any(|test| tests.contains(test)))
}

/// Whether a score of `left` is low enough for a mistake with these `costs`.
fn costs_enough(spec: &Spec, costs: Cost, left: Points) -> bool {
    match costs {
        Cost::Slight => true,
        Cost::Serious => left <= Points::whole(100 - MIN_SERIOUS_COST),
        Cost::Fails => !left.reaches(spec.passing_score),
    }
}

/// The cost of a mistake that fails the tests in `failed` and nothing else.
pub(super) fn cost_of(spec: &Spec, failed: &[String]) -> Cost {
    let left = points_left(spec, failed);
    let is_reached = |cost: &Cost| costs_enough(spec, *cost, left);
    Cost::ALL.into_iter().rfind(is_reached).unwrap_or_default()
}

/// The points of a submission that fails `failed` and nothing else.
pub(super) fn points_left(spec: &Spec, failed: &[String]) -> Points {
    let mut results = BTreeMap::new();
    // A test without a result earns nothing.
    for test in spec.tests() {
        if !failed.iter().any(|name| name == test) {
            let mut passed = TestResult::not_run(test);
            passed.status = Status::Passed;
            results.insert(test.to_owned(), passed);
        }
    }
    score::points_of(spec, &results)
}

fn too_cheap(spec_file: &str, costs: Cost, left: Points) -> String {
    let says = costs.word();
    let remedy = match costs {
        Cost::Fails => format!(
            "name a test of an essential rule in `Killed by:`, or make the rule that it breaks \
             essential in {spec_file}"
        ),
        _ => "name more of the tests that it fails, or give their criterion more points".to_owned(),
    };
    format!(
        "says `Costs: {says}`, but a submission that fails the tests it names keeps {left} points; \
         {remedy}"
    )
}
