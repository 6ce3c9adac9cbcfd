//! Law 2: the starter and the default-value stub, which do nothing, earn nothing.

use std::collections::BTreeMap;

use super::lost_points::findings;
use super::outcome::Outcome;
use super::stub_values::called_by;
use crate::report::{Breach, Law};
use crate::under_test::ExerciseUnderTest;
use rules::source::Files;
use verdict::grade::{self, BuildRequest, Built, HIDDEN, TestBinary, build, grade_ours};
use verdict::score::{self, Status};

/// How many tests run at once: where nothing is ever done, many wait for it until their deadline,
/// and keep no processor busy.
const WAITING: usize = 12;

/// Tries the starter and the default-value stub, and finds every test that either passes.
pub(super) fn check(exercise: &ExerciseUnderTest) -> Outcome {
    let mut outcome = Outcome::default();
    let found = match find(exercise) {
        Ok(found) => found,
        Err(fault) => {
            outcome.fault = Some(fault);
            return outcome;
        }
    };
    for (test, names) in found.passed {
        let message = format!(
            "passes on {}{}",
            names.join(" and on "),
            remedy(exercise, &test, names.len())
        );
        outcome
            .breaches
            .push(Breach::new(Law::Nothing, format!("test {test}"), message));
        outcome.observations.vacuous_tests.push(test);
    }
    for (message, names) in found.unusable {
        let breach = Breach::new(Law::Nothing, names.join(" and "), message);
        outcome.breaches.push(breach);
    }
    outcome
}

/// Why such a test passes, and what to add.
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

/// What was found, each with those of the two that it was found on.
#[derive(Default)]
struct Found {
    /// The tests that pass.
    passed: BTreeMap<String, Vec<&'static str>>,
    /// Why something is no submission.
    unusable: BTreeMap<String, Vec<&'static str>>,
}

impl Found {
    fn passes(&mut self, name: &'static str, test: &str) {
        self.passed.entry(test.to_owned()).or_default().push(name);
    }
}

fn find(exercise: &ExerciseUnderTest) -> Result<Found, String> {
    let Ok(reference) = &exercise.reference else {
        // Law 1 says what is wrong with it, and so with what is made of it.
        return Ok(Found::default());
    };
    // Most of the time goes to the compiler, so it runs once for both.
    if let Some(both) = &exercise.derived.both
        && let Built::Ready(ready) = built(exercise, both)?
    {
        return together(exercise, &ready);
    }
    let found = alone(exercise)?;
    if !found.unusable.is_empty() && !matches!(built(exercise, reference)?, Built::Ready(_)) {
        return Ok(Found::default());
    }
    Ok(found)
}

/// Builds sources with the conformance probes of the contract, as a submission is.
fn built(exercise: &ExerciseUnderTest, files: &Files) -> Result<Built, String> {
    let request = BuildRequest {
        files,
        suites: &[(HIDDEN, &exercise.kit.hidden)],
        probes: Some(&exercise.kit.probes.code),
        own_name: None,
        names: &exercise.names,
    };
    build(&exercise.kit, &request, exercise.options.grading.profile)
        .map_err(|fault| fault.to_string())
}

/// Runs every hidden test on each of the two in their shared binary.
fn together(exercise: &ExerciseUnderTest, ready: &TestBinary) -> Result<Found, String> {
    let mut found = Found::default();
    let options = grade::Options {
        jobs: WAITING,
        ..exercise.options.for_mutants()
    };
    for (place, (name, _)) in exercise.derived.each.iter().enumerate() {
        let cases = exercise.cases(&ready.tests, place as u32);
        for result in exercise.run(ready, &cases, &options)? {
            if result.status == Status::Passed {
                found.passes(name, &result.name);
            }
        }
    }
    Ok(found)
}

/// Grades each of the two as the submission that it is, and so says which of them does not compile,
/// and why.
fn alone(exercise: &ExerciseUnderTest) -> Result<Found, String> {
    let mut found = Found::default();
    for (name, admitted) in &exercise.derived.each {
        let verdict = grade_ours(&exercise.kit, admitted, None, &exercise.options.alone());
        match verdict.outcome {
            score::Outcome::Graded => {
                let tests = verdict.criteria.iter().flat_map(|row| &row.tests);
                for test in tests.filter(|test| test.status == Status::Passed) {
                    found.passes(name, &test.name);
                }
            }
            score::Outcome::GraderFault => return Err(findings(&verdict)),
            _ => {
                let said = format!(
                    "is not a valid submission: {}\n{}",
                    verdict.summary,
                    findings(&verdict)
                );
                found.unusable.entry(said).or_default().push(name);
            }
        }
    }
    Ok(found)
}
