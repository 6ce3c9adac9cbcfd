//! Compiles generated mutants into one binary, and runs hidden tests on each until one fails.

use std::collections::{BTreeMap, BTreeSet};

use builds::under_test::{ExerciseUnderTest, Runnable, build_as_submission};
use mutation::mutant::{self, Candidate, Fit, Generation};
use source::{Files, SourceTree};
use verdict::compile::{Diagnostic, Side};
use verdict::grade::{Built, Case, TestBinary};

use super::test_order::TestOrder;
use super::timed_tests::{TimedResult, TimedTests};
use crate::reach::{self, PROBED, Reach};

/// How many mutants share a binary: more make the compiler slow.
const MUTANTS_PER_BINARY: usize = 600;

type Numbered<'a> = BTreeMap<u32, &'a Candidate>;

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
        let binary = compile(exercise, tree, generation, &mut viable)?;
        fates.extend(run_tests(&Runnable::new(exercise, binary), viable)?);
    }
    Ok(fates)
}

/// Builds one binary, removing mutants from `viable` until the rest compile.
fn compile(
    exercise: &ExerciseUnderTest,
    tree: &SourceTree,
    generation: &Generation,
    viable: &mut Numbered<'_>,
) -> Result<TestBinary, String> {
    let mut probed = Some((PROBED, &generation.probed));
    loop {
        let fits: Vec<(u32, &Fit)> = viable
            .iter()
            .map(|(number, it)| (*number, &it.mutant.fit))
            .chain(probed)
            .collect();
        let mut files = mutant::fold(tree, &fits, &exercise.names.mutant_selector());
        reach::add_probe(&mut files, generation.sites);
        match build_as_submission(exercise, &files, None)? {
            Built::Ready(binary) => return Ok(binary),
            Built::Stopped(why) => return Err(why),
            Built::Rejected(errors) => {
                let wrong: BTreeSet<u32> = errors
                    .iter()
                    .filter_map(|error| number_at(&files, error))
                    .collect();
                if wrong.is_empty() {
                    let first = errors.first().map(ToString::to_string);
                    return Err(first.unwrap_or_default());
                }
                viable.retain(|number, _| !wrong.contains(number));
                if wrong.contains(&PROBED) {
                    probed = None;
                }
            }
        }
    }
}

/// Returns the number of the mutant that caused a compiler error.
fn number_at(files: &Files, error: &Diagnostic) -> Option<u32> {
    let Side::Student { place, .. } = &error.side else {
        return None;
    };
    mutant::number_at_line(files.get(&place.file)?, place.line as usize)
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
    let reach = Reach::measure(shared)?;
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
