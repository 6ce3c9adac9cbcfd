//! Check 8: the reference passes repeatedly, with a new seed each time.

use std::collections::BTreeMap;

use verdict::grade::{self, HIDDEN, TestBinary};
use verdict::score::Status;

use super::outcome::Outcome;
use crate::report::{Breach, Law};
use crate::under_test::{ExerciseUnderTest, UNSWITCHED};

/// How often one test failed, with the seed and message of its first failure.
struct Failures {
    count: u32,
    seed: String,
    failure: String,
}

/// Runs the remaining rounds of hidden tests on the reference. Check 1 was the first round.
pub(super) fn check(exercise: &ExerciseUnderTest, binary: &TestBinary, outcome: &mut Outcome) {
    let hidden = binary.tests.iter().filter(|test| test.suite == HIDDEN);
    let cases = exercise.cases(hidden, UNSWITCHED);
    let mut failures: BTreeMap<String, Failures> = BTreeMap::new();
    for _ in 1..exercise.options.repeat {
        let seed = uuid::Uuid::new_v4().to_string();
        let options = grade::Options {
            seed: seed.clone(),
            ..exercise.options.single_job()
        };
        let results = match exercise.run(binary, &cases, &options) {
            Ok(results) => results,
            Err(error) => {
                outcome.fault = Some(error);
                break;
            }
        };
        outcome.counts.rounds += 1;
        for result in results {
            if result.status != Status::Passed {
                let first = || Failures {
                    count: 0,
                    seed: seed.clone(),
                    failure: result.message.unwrap_or_default(),
                };
                failures.entry(result.name).or_insert_with(first).count += 1;
            }
        }
    }
    let rounds = outcome.counts.rounds;
    for (test, failures) in &failures {
        let breach = describe_flaky_test(exercise.name(), test, failures, rounds);
        outcome.breaches.push(breach);
    }
}

fn describe_flaky_test(exercise: &str, test: &str, failures: &Failures, rounds: u32) -> Breach {
    let Failures {
        count,
        seed,
        failure,
    } = failures;
    let message = format!(
        "fails in {count} of {rounds} rounds: {failure}\n`cargo xtask grade {exercise} --seed \
         {seed}` reproduces it, unless it depends on timing"
    );
    Breach::new(Law::Repeatable, format!("test {test}"), message)
}
