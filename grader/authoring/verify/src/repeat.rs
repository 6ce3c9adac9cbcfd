//! Check 8: the reference passes repeatedly, with a new seed each time.

use std::collections::BTreeMap;

use builds::report::Check;
use builds::under_test::Runnable;
use verdict::grade::HIDDEN;

use super::outcome::Outcome;

/// Runs the remaining rounds of hidden tests on the reference. Check 1 was the first round.
pub(super) fn check(reference: &Runnable<'_>, outcome: &mut Outcome) -> Result<(), String> {
    let exercise = reference.exercise;
    let cases = reference.cases(|test| test.suite == HIDDEN);
    // The seed and the message of each failure, by test.
    let mut failures: BTreeMap<String, Vec<(String, String)>> = BTreeMap::new();
    for _ in 1..exercise.options.repeat {
        let mut options = exercise.options.single_job();
        options.seed = uuid::Uuid::new_v4().to_string();
        for result in reference.run_with(&cases, &options)? {
            if !result.passed() {
                let failure = (options.seed.clone(), result.message.unwrap_or_default());
                failures.entry(result.name).or_default().push(failure);
            }
        }
        outcome.counts.rounds += 1;
    }

    for (test, failures) in failures {
        let (seed, failure) = &failures[0];
        let message = format!(
            "fails in {} of {} rounds: {failure}\n`cargo xtask grade {} --seed {seed}` reproduces \
             it, unless it depends on timing",
            failures.len(),
            outcome.counts.rounds,
            exercise.name()
        );
        outcome.breach(Check::Repeatable, format!("test {test}"), message);
    }
    Ok(())
}
