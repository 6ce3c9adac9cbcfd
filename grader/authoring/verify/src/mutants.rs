//! Checks 3 and 4: every mutant fails each test that it names, and every hidden test is named by a
//! mutant. The same binary also runs the public tests and the handout's example on the reference.

use builds::report::{Breach, Check, ExerciseReport};
use builds::under_test::{
    BuildError, ExerciseUnderTest, HANDOUT, PUBLIC, PreparedMutant, Runnable, UNSWITCHED,
    build_tests,
};
use mutation::mutant::DiesBy;
use source::Place;
use verdict::grade::{Case, HIDDEN};
use verdict::score::{Status, TestResult};
use verdict::stage::StagedTest;

use super::essential::is_fatal;
use super::outcome::Outcome;

/// The binary that the reference and most mutants share.
pub(super) struct Shared<'a> {
    pub(super) reference: Runnable<'a>,
    /// The mutants in the binary.
    pub(super) mutants: Vec<&'a PreparedMutant>,
    /// Whether the correct variants are in it too: they are left out if something does not compile.
    pub(super) has_variants: bool,
}

/// Builds one binary with all mutants that change only function bodies, the contract's probes, the
/// public tests and the handout's example. Parts that do not compile are reported and left out.
pub(super) fn build_shared<'a>(
    exercise: &'a ExerciseUnderTest,
    outcome: &mut Outcome,
) -> Result<Option<Shared<'a>>, String> {
    let mut suites = exercise.suites().to_vec();
    suites.extend(exercise.example.iter().map(|it| (HANDOUT, &it.suite)));
    let probes = Some(exercise.kit.probes.code.as_str());
    let build = |files, suites: &[_]| build_tests(exercise, files, suites, probes);
    let shared = |binary, mutants, has_variants| Shared {
        reference: Runnable::new(exercise, binary),
        mutants,
        has_variants,
    };
    let mut mutants: Vec<_> = exercise
        .mutants
        .iter()
        .filter(|it| it.is_folded())
        .collect();

    // Usually everything compiles together.
    let failure = match build(&exercise.folded, &suites) {
        Ok(binary) => return Ok(Some(shared(binary, mutants, true))),
        Err(BuildError::Rejected(failure, _)) => failure,
        Err(BuildError::Internal(error)) => return Err(error),
    };
    // Check 1 reports a reference that is refused, or does not compile with the hidden tests.
    let Ok(reference) = &exercise.reference else {
        return Ok(None);
    };

    // Otherwise, compile each suite and each mutant separately to find the culprits.
    let mut fitting = Vec::new();
    for (name, suite) in suites {
        match build(reference, &[(name, suite)]) {
            Ok(_) => fitting.push((name, suite)),
            Err(BuildError::Rejected(..)) if name == HIDDEN => return Ok(None),
            Err(BuildError::Rejected(failure, place)) => {
                let breach = broken_suite(exercise, name, &failure, place);
                outcome.breaches.push(breach);
            }
            Err(BuildError::Internal(error)) => return Err(error),
        }
    }
    for mutant in std::mem::take(&mut mutants) {
        let built = Runnable::build(exercise, &mutant.files, &[]);
        if outcome
            .require_build(Check::Mutants, mutant, built)?
            .is_some()
        {
            mutants.push(mutant);
        }
    }

    // Build the binary again without them.
    let folded = exercise.fold(mutants.iter().copied());
    match build(&folded, &fitting) {
        Ok(binary) => Ok(Some(shared(binary, mutants, false))),
        Err(BuildError::Rejected(..)) => {
            let message = format!(
                "do not compile in one binary with the contract's conformance probes, the public \
                 tests and the handout's example, though each compiles alone: {failure}"
            );
            outcome.breach(Check::Mutants, "the mutants", message);
            Ok(None)
        }
        Err(BuildError::Internal(error)) => Err(error),
    }
}

/// Describes a suite that does not compile with the reference because of an error at `place`.
fn broken_suite(
    exercise: &ExerciseUnderTest,
    suite: &str,
    failure: &str,
    place: Option<Place>,
) -> Breach {
    match &exercise.example {
        Some(example) if suite == HANDOUT => {
            let line = place.map_or(1, |place| place.line as usize);
            let message = format!(
                "the usage example does not compile: {failure}; adapt it to the crate's current \
                 items"
            );
            Breach::new(Check::Handout, example.place(line), message)
        }
        _ => {
            let place = place.map_or(String::new(), |place| {
                format!("public/{}:{}: ", place.file, place.line)
            });
            let message = format!(
                "do not compile with the reference: {place}{failure}; `cargo test -p {}` shows \
                 more",
                exercise.name()
            );
            Breach::new(Check::Reference, "the public tests", message)
        }
    }
}

/// Reports the mutants that name no test, and the hidden tests that no mutant names (check 4).
/// Check 3 proves that the named tests do kill the mutant.
pub(super) fn check_killers(exercise: &ExerciseUnderTest, report: &mut ExerciseReport) {
    for mutant in exercise.mutants.iter().filter(|it| it.killed_by.is_empty()) {
        let message = format!(
            "its header names no test in `Killed by:`; `cargo xtask verify {} --update` proposes \
             some, for you to confirm",
            exercise.name()
        );
        report.breach(Check::Killers, &mutant.file, message);
    }
    for test in exercise.kit.hidden.names() {
        if !exercise.named.contains(test) {
            let message = "no mutant names it in `Killed by:`; `--update` looks for one that it \
                           kills. If there is none, add such a mutant, or remove the test";
            report.breach(Check::Killers, &format!("test {test}"), message);
        }
    }
}

/// Runs the public tests and the handout's example on the reference. Fails if the sandbox does.
pub(super) fn check_reference(
    reference: &Runnable<'_>,
    outcome: &mut Outcome,
) -> Result<(), String> {
    let cases = reference.cases(|test| test.suite != HIDDEN);
    let results = reference.run_with_retry(&cases)?;
    for (case, result) in cases.iter().zip(results) {
        if result.status == Status::Passed {
            continue;
        }
        let breach = if case.test.suite == HANDOUT {
            let failure = result.message.unwrap_or_default();
            let place = reference.exercise.example.as_ref().map(|it| it.place(1));
            let message = format!("the usage example fails: {failure}");
            Breach::new(Check::Handout, place.unwrap_or_default(), message)
        } else {
            outcome.observations.reference_fails_public_test = true;
            failed_public_test(&result)
        };
        outcome.breaches.push(breach);
    }
    Ok(())
}

/// Describes a public test that fails on the reference.
pub(super) fn failed_public_test(result: &TestResult) -> Breach {
    let test = &result.name;
    let failure = result.message.as_deref().unwrap_or_default();
    let message = format!("fails on the reference: {failure}");
    Breach::new(Check::Reference, format!("public test {test}"), message)
}

/// Runs a mutant's own tests and the public ones, in the `shared` binary if it is there.
pub(super) fn check<'a>(
    exercise: &'a ExerciseUnderTest,
    mutant: &PreparedMutant,
    shared: Option<Runnable<'a>>,
    outcome: &mut Outcome,
) -> Result<(), String> {
    let built = shared.map_or_else(|| build_alone(exercise, mutant), Ok);
    let Some(runnable) = outcome.require_build(Check::Mutants, mutant, built)? else {
        return Ok(());
    };
    let cases = runnable.cases(|it| it.suite == HIDDEN && mutant.killed_by.contains(&it.name));
    let mut results = match mutant.dies_by {
        DiesBy::Timeout => runnable.run(&cases)?,
        DiesBy::Assertion | DiesBy::Panic => runnable.run_with_retry(&cases)?,
    };
    results.retain(|result| !dies(mutant.dies_by, result.status));
    let survivals = results.iter().map(|it| describe_survival(mutant, it));
    outcome.breaches.extend(survivals);

    outcome.counts.tried += 1;
    outcome.counts.killed += usize::from(results.is_empty());
    if !needs_public_tests(exercise, mutant) {
        return Ok(());
    }

    // It only matters whether any public test fails, so they all share one process.
    let is_caught = match runnable.binary.wholes.iter().find(|it| it.suite == PUBLIC) {
        Some(public_tests) => !passes_in_time(&runnable, public_tests, mutant)?,
        None => false,
    };
    outcome.counts.unseen_by_public += usize::from(!is_caught);
    if is_caught {
        let caught = &mut outcome.observations.caught_publicly;
        caught.push(mutant.name.clone());
    }
    Ok(())
}

/// Many of the lesser mutants pass all public tests, so counting them is a slow measurement.
fn needs_public_tests(exercise: &ExerciseUnderTest, mutant: &PreparedMutant) -> bool {
    exercise.options.is_thorough || is_fatal(exercise, mutant)
}

fn build_alone<'a>(
    exercise: &'a ExerciseUnderTest,
    mutant: &PreparedMutant,
) -> Result<Runnable<'a>, BuildError> {
    // The compiler generates no code for the tests that are never called.
    let mut named = exercise.kit.hidden.clone();
    named.tests.retain(|it| mutant.killed_by.contains(&it.name));
    let mut suites = vec![(HIDDEN, &named)];
    if needs_public_tests(exercise, mutant) {
        suites.push((PUBLIC, &exercise.public));
    }
    Runnable::build(exercise, &mutant.files, &suites)
}

/// Whether `mutant` passes `test`. If the mutant hangs, a second run only wastes time. So after a
/// timeout the reference runs first: if it needs at most a third of the deadline, the machine is
/// not too busy, and the timeout counts.
fn passes_in_time(
    runnable: &Runnable<'_>,
    test: &StagedTest,
    mutant: &PreparedMutant,
) -> Result<bool, String> {
    let case = runnable.case(test);
    let status = runnable.run_case(case.clone())?.status;
    if status != Status::TimedOut {
        return Ok(status == Status::Passed);
    }

    // Only the shared binary contains the reference.
    if mutant.is_folded() {
        let on_reference = Case {
            deadline: case.deadline / 3,
            ..runnable.switch(UNSWITCHED).case(test)
        };
        if runnable.run_case(on_reference)?.passed() {
            return Ok(false);
        }
    }
    Ok(runnable.retry(&case)?.passed())
}

/// Whether a test that ends with `status` kills a mutant whose header has this `Dies by:` line.
pub(super) fn dies(by: DiesBy, status: Status) -> bool {
    match status {
        Status::Failed => true,
        Status::Panicked => by == DiesBy::Panic,
        Status::TimedOut => by == DiesBy::Timeout,
        _ => false,
    }
}

fn describe_survival(mutant: &PreparedMutant, result: &TestResult) -> Breach {
    let test = &result.name;
    let failure = result.message.as_deref().unwrap_or_default();
    let message = match result.status {
        Status::Passed => format!(
            "survives: test `{test}` passes on it; make the test detect the mistake, or name a \
             test that does"
        ),
        Status::Panicked => format!(
            "test `{test}` ends in a panic inside src/ ({failure}); assert the expected result, \
             or write `Dies by: panic` if the panic is the bug"
        ),
        Status::TimedOut => format!(
            "test `{test}` hangs on it; add a timeout to the test, or write `Dies by: timeout` if \
             the hang is the bug"
        ),
        _ => format!("test `{test}` ends without a failed assertion: {failure}"),
    };
    Breach::new(Check::Mutants, &mutant.file, message)
}
