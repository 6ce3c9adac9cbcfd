//! Compiles generated mutants into one binary, and runs hidden tests on each until one fails.

use std::collections::{BTreeMap, BTreeSet};

use builds::generated::{self, Numbered};
use builds::under_test::{ExerciseUnderTest, Runnable};
use mutation::mutant::Generation;
use source::SourceTree;
use verdict::grade::{Built, Case, HIDDEN};

use super::test_order::TestOrder;
use super::timed_tests::{TimedResult, TimedTests};

/// How many mutants share a binary: more make the compiler slow.
const MUTANTS_PER_BINARY: usize = 600;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Fate {
    Rejected,
    Survives,
}

/// The result for each mutant, by name.
type Fates = BTreeMap<String, Fate>;

/// Returns the result for every candidate that compiles. Those in `kept` count as survivors without
/// being run.
pub(super) fn try_all(
    exercise: &ExerciseUnderTest,
    tree: &SourceTree,
    generation: &Generation,
    kept: &[String],
) -> Result<Fates, String> {
    let mut fates = Fates::new();
    let mut pending = Vec::new();
    for candidate in &generation.candidates {
        if kept.contains(&candidate.name) {
            fates.insert(candidate.name.clone(), Fate::Survives);
        } else {
            pending.push(candidate);
        }
    }
    for batch in pending.chunks(MUTANTS_PER_BINARY) {
        let mut viable: Numbered<'_> = (1..).zip(batch.iter().copied()).collect();
        let profile = exercise.options.grading.profile;
        let suites = [(HIDDEN, &exercise.kit.hidden)];
        let built = generated::build(
            &exercise.kit,
            &suites,
            tree,
            generation,
            &mut viable,
            profile,
        );
        let binary = match built.map_err(|error| error.to_string())? {
            Built::Ready(binary) => binary,
            Built::Stopped(why) => return Err(why),
            Built::Rejected(errors) => {
                return Err(errors.first().map(ToString::to_string).unwrap_or_default());
            }
        };
        fates.extend(run_tests(&Runnable::new(exercise, binary), viable)?);
    }
    Ok(fates)
}

/// Runs each mutant with the tests that reach its change, most promising first, until one fails.
fn run_tests(shared: &Runnable<'_>, mut pending: Numbered<'_>) -> Result<Fates, String> {
    let binary = &shared.binary;
    let jobs = shared.exercise.options.grading.jobs;
    let run_test = |index: usize, numbers: &[u32], deadline| {
        let case = |number: &u32| Case {
            deadline,
            ..shared.switch(*number).case(&binary.tests[index])
        };
        let cases: Vec<Case> = numbers.iter().map(case).collect();
        let results = shared.run_in_parallel(&cases)?;
        Ok(results.into_iter().map(TimedResult::from).collect())
    };
    let mut tests = TimedTests::new(binary.tests.len(), jobs, run_test)?;

    // The written mutants give a first idea of which tests cover which functions.
    let mut order = TestOrder::default();
    for written in &shared.exercise.mutants {
        let named = binary.tests.iter().enumerate();
        for (index, _) in named.filter(|(_, test)| written.killed_by.contains(&test.name)) {
            order.record(&written.fit, index, true);
        }
    }
    let reach = shared.reach()?;
    let mut untried: BTreeMap<u32, BTreeSet<usize>> = pending
        .iter()
        .map(|(number, it)| (*number, reach.tests_at(it.site)))
        .collect();

    let mut fates = Fates::new();
    while let Some((&number, &candidate)) = pending.first_key_value() {
        let indices = untried[&number].iter().copied();
        let index = order.most_promising(&candidate.mutant.fit, indices, tests.times());
        let Some(index) = index else {
            fates.insert(candidate.name.clone(), Fate::Survives);
            pending.remove(&number);
            continue;
        };
        // The other jobs take the next mutants, most of which change the same function.
        let next = pending
            .keys()
            .copied()
            .filter(|next| untried[next].contains(&index));
        let next: Vec<u32> = next.take(jobs.max(1)).collect();
        let rejected = tests.rejected(index, &next)?;
        for tried in next {
            let candidate = pending[&tried];
            let is_rejected = rejected.contains(&tried);
            order.record(&candidate.mutant.fit, index, is_rejected);
            untried.entry(tried).or_default().remove(&index);
            if is_rejected {
                fates.insert(candidate.name.clone(), Fate::Rejected);
                pending.remove(&tried);
            }
        }
    }
    Ok(fates)
}
