//! Law 8: the reference passes again and again, each time with fresh seeds.

use std::collections::BTreeMap;

use super::outcome::Outcome;
use crate::report::{Breach, Law};
use crate::under_test::ExerciseUnderTest;
use verdict::grade::{self, HIDDEN, TestBinary};
use verdict::score::Status;

/// The failures of one test.
struct Failures {
    count: u32,
    /// The seed of the first, and what it said.
    seed: String,
    said: String,
}

/// Runs every hidden test on the reference as often as is asked for; it has run once.
pub(super) fn check(exercise: &ExerciseUnderTest, ready: &TestBinary, outcome: &mut Outcome) {
    let hidden = ready.tests.iter().filter(|test| test.suite == HIDDEN);
    let cases = exercise.cases(hidden, 0);
    let mut failures: BTreeMap<String, Failures> = BTreeMap::new();
    for _ in 1..exercise.options.repeat {
        let seed = uuid::Uuid::new_v4().to_string();
        let options = grade::Options {
            seed: seed.clone(),
            ..exercise.options.alone()
        };
        let ran = match exercise.run(ready, &cases, &options) {
            Ok(ran) => ran,
            Err(fault) => {
                outcome.fault = Some(fault);
                break;
            }
        };
        outcome.counts.rounds += 1;
        for result in ran {
            if result.status != Status::Passed {
                let first = || Failures {
                    count: 0,
                    seed: seed.clone(),
                    said: result.message.unwrap_or_default(),
                };
                failures.entry(result.name).or_insert_with(first).count += 1;
            }
        }
    }
    let rounds = outcome.counts.rounds;
    let told = failures.into_iter();
    outcome
        .breaches
        .extend(told.map(|(test, failures)| breach(exercise.name(), &test, &failures, rounds)));
}

fn breach(exercise: &str, test: &str, failures: &Failures, rounds: u32) -> Breach {
    let Failures { count, seed, said } = failures;
    let message = format!(
        "fails in {count} of {rounds} rounds: {said}\n`cargo xtask grade {exercise} --seed {seed}` \
         reproduces it, unless it depends on timing"
    );
    Breach::new(Law::Repeatable, format!("test {test}"), message)
}
