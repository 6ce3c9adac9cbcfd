//! Check 2: the starter and the default-value stub must not earn any points.

use std::collections::BTreeMap;

use builds::report::Check;
use builds::under_test::{ExerciseUnderTest, Runnable, build_as_submission};
use verdict::grade::{self, Built, grade_ours};
use verdict::score::{self, Status};

use super::lost_points::findings;
use super::outcome::Outcome;
use super::stub_values::called_by;

/// How many tests run at once. On an empty solution, many just sleep until their deadline.
const PARALLEL_TESTS: usize = 12;

/// Tries the starter and the default-value stub, and finds every test that either passes.
pub(super) fn check(exercise: &ExerciseUnderTest, outcome: &mut Outcome) -> Result<(), String> {
    let found = try_empty_solutions(exercise)?;
    for (test, names) in found.passed {
        let message = format!(
            "passes on {}{}",
            names.join(" and on "),
            remedy(exercise, &test, names.len())
        );
        outcome.breach(Check::Nothing, format!("test {test}"), message);
    }
    for (message, names) in found.unusable {
        outcome.breach(Check::Nothing, names.join(" and "), message);
    }
    Ok(())
}

/// Explains why a test passes on an empty solution, and how to fix it.
fn remedy(exercise: &ExerciseUnderTest, test: &str, found_on: usize) -> String {
    if found_on > 1 {
        return ": it does not depend on the exercise's code; call a function, and assert its \
                expected result"
            .to_owned();
    }
    let stub = exercise
        .derived
        .each
        .last()
        .and_then(|(_, files)| files.as_ref().ok());
    let values = stub.map(|stub| called_by(test, &exercise.kit.hidden.files, stub));
    match values.unwrap_or_default().first() {
        Some((name, value)) => {
            let other = match value.as_str() {
                "false" => "`true`",
                "true" => "`false`",
                _ => "something else",
            };
            format!(", where `{name}` returns `{value}`: add a case that expects {other}")
        }
        None => ", where nothing is implemented: add a case that only a solution passes".to_owned(),
    }
}

/// The problems found, each with the names of the empty solutions that have it.
#[derive(Default)]
struct Problems {
    /// The tests that pass.
    passed: BTreeMap<String, Vec<&'static str>>,
    /// The reasons why a solution could not be graded.
    unusable: BTreeMap<String, Vec<&'static str>>,
}

impl Problems {
    fn record_pass(&mut self, name: &'static str, test: &str) {
        self.passed.entry(test.to_owned()).or_default().push(name);
    }
}

fn try_empty_solutions(exercise: &ExerciseUnderTest) -> Result<Problems, String> {
    let Ok(reference) = &exercise.reference else {
        // Check 1 reports the broken reference, from which both solutions are derived.
        return Ok(Problems::default());
    };
    let build = |files| build_as_submission(exercise, files, Some(&exercise.kit.probes.code));
    // Most of the time goes to the compiler, so it runs once for both.
    if let Some(both) = &exercise.derived.both
        && let Built::Ready(binary) = build(both)?
    {
        return run_together(&Runnable::new(exercise, binary));
    }
    let found = grade_separately(exercise)?;
    if !found.unusable.is_empty() && !matches!(build(reference)?, Built::Ready(_)) {
        return Ok(Problems::default());
    }
    Ok(found)
}

/// Runs every hidden test on each of the two in their shared binary.
fn run_together(both: &Runnable<'_>) -> Result<Problems, String> {
    let exercise = both.exercise;
    let mut found = Problems::default();
    let options = grade::Options {
        jobs: PARALLEL_TESTS,
        ..exercise.options.for_mutants()
    };
    for (number, (name, _)) in (0..).zip(&exercise.derived.each) {
        for result in both.run_with(&both.switch(number).cases(|_| true), &options)? {
            if result.status == Status::Passed {
                found.record_pass(name, &result.name);
            }
        }
    }
    Ok(found)
}

/// Grades the starter and the stub separately, which shows which of them does not compile.
fn grade_separately(exercise: &ExerciseUnderTest) -> Result<Problems, String> {
    let mut found = Problems::default();
    for (name, admitted) in &exercise.derived.each {
        let options = exercise.options.single_job();
        let verdict = grade_ours(&exercise.kit, admitted, None, &options);
        match verdict.outcome {
            score::Outcome::Graded => {
                let tests = verdict.criteria.iter().flat_map(|row| &row.tests);
                for test in tests.filter(|test| test.status == Status::Passed) {
                    found.record_pass(name, &test.name);
                }
            }
            score::Outcome::GraderFault => return Err(findings(&verdict)),
            _ => {
                let message = format!(
                    "is not a valid submission: {}\n{}",
                    verdict.summary,
                    findings(&verdict)
                );
                found.unusable.entry(message).or_default().push(name);
            }
        }
    }
    Ok(found)
}
