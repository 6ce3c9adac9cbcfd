//! Compiles generated mutants into one binary, and runs hidden tests on each until one fails.

use std::collections::{BTreeMap, BTreeSet};

use super::reach::{self, PROBED, Reach};
use super::test_order::TestOrder;
use super::timed_tests::{Ran, TimedTests};
use crate::mutant::{self, Candidate, Fit, Generation};
use crate::under_test::ExerciseUnderTest;
use rules::source::{Files, SourceTree};
use verdict::compile::{Diagnostic, Side};
use verdict::grade::{BuildRequest, Built, Case, HIDDEN, TestBinary, build};

/// How many mutants share a binary: more make the compiler slow.
const IN_ONE_BINARY: usize = 600;

type Numbered<'a> = BTreeMap<u32, &'a Candidate>;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Fate {
    Rejected,
    Survives,
}

/// By the name of the mutant.
type Fates = BTreeMap<String, Fate>;

/// The fate of every candidate that compiles. The `kept` ones survive untried.
pub(super) fn try_all(
    exercise: &ExerciseUnderTest,
    tree: &SourceTree,
    generation: &Generation,

    kept: &[String],
) -> Result<Fates, String> {
    let mut fates = Fates::new();
    let mut open = Vec::new();
    for candidate in &generation.candidates {
        if kept.contains(&candidate.name) {
            fates.insert(candidate.name.clone(), Fate::Survives);
        } else {
            open.push(candidate);
        }
    }
    for some in open.chunks(IN_ONE_BINARY) {
        let mut viable: Numbered<'_> = (1..).zip(some.iter().copied()).collect();
        let ready = compile(exercise, tree, generation, &mut viable)?;
        fates.extend(run_tests(exercise, &ready, viable)?);
    }
    Ok(fates)
}

/// Removes the mutants that do not compile from `viable`.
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
        let request = BuildRequest {
            files: &files,
            suites: &[(HIDDEN, &exercise.kit.hidden)],
            probes: None,
            own_name: None,
            names: &exercise.names,
        };
        let built = build(&exercise.kit, &request, exercise.options.grading.profile);
        match built.map_err(|fault| fault.to_string())? {
            Built::Ready(ready) => return Ok(ready),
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
                probed.take_if(|_| wrong.contains(&PROBED));
            }
        }
    }
}

/// The mutant in whose body an error of the folded sources is.
fn number_at(files: &Files, error: &Diagnostic) -> Option<u32> {
    let Side::Student { place, .. } = &error.side else {
        return None;
    };
    mutant::number_at_line(files.get(&place.file)?, place.line as usize)
}

/// Each mutant meets the tests that reach it, in the order in which they promise to reject it.
fn run_tests(
    exercise: &ExerciseUnderTest,
    ready: &TestBinary,
    mut open: Numbered<'_>,
) -> Result<Fates, String> {
    let options = verdict::grade::Options {
        shrink: false,
        ..exercise.options.grading.clone()
    };
    let run_test = |place: usize, numbers: &[u32], deadline| {
        let case = |number: &u32| Case {
            deadline,
            ..exercise.kit.case(&ready.tests[place], *number)
        };
        let cases: Vec<Case> = numbers.iter().map(case).collect();
        let results = exercise.run(ready, &cases, &options)?;
        Ok(results.into_iter().map(Ran::from).collect())
    };
    let mut tests = TimedTests::new(ready.tests.len(), options.jobs, run_test)?;
    let mut order = TestOrder::default();
    for written in &exercise.mutants {
        let named = ready.tests.iter().enumerate();
        for (place, _) in named.filter(|(_, test)| written.killed_by.contains(&test.name)) {
            order.record(&written.fit, place, true);
        }
    }
    let reach = Reach::measure(exercise, ready, &options)?;
    let mut untried: BTreeMap<u32, BTreeSet<usize>> = open
        .iter()
        .map(|(number, it)| (*number, reach.tests_at(it.site)))
        .collect();

    let mut fates = Fates::new();
    while let Some((&number, &candidate)) = open.first_key_value() {
        let places = untried[&number].iter().copied();
        let place = order.most_promising(&candidate.mutant.fit, places, tests.times());
        let Some(place) = place else {
            fates.insert(candidate.name.clone(), Fate::Survives);
            open.remove(&number);
            continue;
        };
        // The other jobs take the next mutants, most of which change the same function.
        let next = open
            .keys()
            .copied()
            .filter(|next| untried[next].contains(&place));
        let next: Vec<u32> = next.take(options.jobs.max(1)).collect();
        let rejected = tests.rejected(place, &next)?;
        for tried in next {
            let (candidate, is_rejected) = (open[&tried], rejected.contains(&tried));
            order.record(&candidate.mutant.fit, place, is_rejected);
            untried.entry(tried).or_default().remove(&place);
            if is_rejected {
                fates.insert(candidate.name.clone(), Fate::Rejected);
                open.remove(&tried);
            }
        }
    }
    Ok(fates)
}
