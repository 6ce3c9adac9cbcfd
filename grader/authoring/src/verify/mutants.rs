//! Checks 3 and 4: every mutant fails each test that it names, and every hidden test is named by a
//! mutant. The same binary also runs the public tests and the handout's example on the reference.

use rules::source::Place;
use verdict::grade::{HIDDEN, TestBinary};
use verdict::score::{Status, TestResult};
use verdict::stage::Names;

use super::outcome::Outcome;
use super::second_run::{passes_in_time, run_once, run_with_retry};
use crate::mutant::DiesBy;
use crate::report::{Breach, ExerciseReport, Law};
use crate::under_test::{
    BuildError, ExerciseUnderTest, HANDOUT, PUBLIC, PreparedMutant, UNSWITCHED, build_tests,
    build_tests_with_probes,
};

/// The binary that the reference and most mutants share.
#[derive(Default)]
pub(super) struct Shared {
    /// The binary, unless it could not be built.
    pub(super) binary: Option<TestBinary>,
    /// The indices of the mutants in the binary.
    pub(super) indices: Vec<usize>,
    /// Whether the correct variants are in it too: they are left out if something does not compile.
    pub(super) has_variants: bool,
}

/// Builds one binary with all mutants that change only function bodies, and checks the reference in
/// it against the contract, the public tests and the handout's example. Parts that do not compile
/// are reported and left out.
pub(super) fn prepare_shared(exercise: &ExerciseUnderTest) -> (Outcome, Shared) {
    let mut outcome = Outcome::default();
    let mut shared = Shared::default();
    match build_shared(exercise, &mut shared, &mut outcome) {
        Ok(binary) => {
            outcome.fault = check_reference(exercise, &binary, &mut outcome).err();
            shared.binary = Some(binary);
        }
        Err(BuildError::Internal(error)) => outcome.fault = Some(error),
        // The error has already been reported.
        Err(BuildError::Rejected(..)) => {}
    }
    (outcome, shared)
}

fn build_shared(
    exercise: &ExerciseUnderTest,
    shared: &mut Shared,
    outcome: &mut Outcome,
) -> Result<TestBinary, BuildError> {
    let indices = &mut shared.indices;
    let mut suites = exercise.suites().to_vec();
    suites.extend(exercise.example.iter().map(|it| (HANDOUT, &it.suite)));
    let probes = Some(exercise.kit.probes.code.as_str());
    let build = |files, suites: &[_]| {
        build_tests_with_probes(exercise, files, suites, probes, &exercise.names)
    };
    indices
        .extend((0..exercise.mutants.len()).filter(|&index| exercise.mutants[index].is_folded()));

    // Usually everything compiles together.
    let failure = match build(&exercise.folded, &suites) {
        Err(BuildError::Rejected(failure, _)) => failure,
        built => {
            shared.has_variants = built.is_ok();
            return built;
        }
    };
    let rejected = Err(BuildError::Rejected(String::new(), None));
    // Check 1 reports a reference that is refused, or does not compile with the hidden tests.
    let Ok(reference) = &exercise.reference else {
        return rejected;
    };

    // Otherwise, compile each suite and each mutant separately to find the culprits.
    let mut fitting = Vec::new();
    for (name, suite) in suites {
        match build(reference, &[(name, suite)]) {
            Ok(_) => fitting.push((name, suite)),
            Err(BuildError::Rejected(..)) if name == HIDDEN => return rejected,
            Err(BuildError::Rejected(failure, place)) => {
                outcome
                    .breaches
                    .push(broken_suite(exercise, name, &failure, place));
            }
            Err(error) => return Err(error),
        }
    }
    indices.retain(|index| {
        let mutant = &exercise.mutants[*index];
        let failure = match build_tests(exercise, &mutant.files, &[], &Names::fresh()) {
            Err(BuildError::Rejected(failure, _)) => failure,
            _ => return true,
        };
        outcome.breaches.push(does_not_compile(mutant, &failure));
        false
    });

    // Build the binary again without them.
    let folded = exercise.fold(indices.iter().map(|index| &exercise.mutants[*index]));
    let built = build(&folded, &fitting);
    if let Err(BuildError::Rejected(..)) = &built {
        let message = format!(
            "do not compile in one binary with the contract's conformance probes, the public \
             tests and the handout's example, though each compiles alone: {failure}"
        );
        let breach = Breach::new(Law::Mutants, "the mutants", message);
        outcome.breaches.push(breach);
    }
    built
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
            Breach::new(Law::Handout, example.place(line), message)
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
            Breach::new(Law::Reference, "the public tests", message)
        }
    }
}

/// Checks the mutant at `index`, which is in the shared binary.
pub(super) fn check_folded(
    exercise: &ExerciseUnderTest,
    index: usize,
    binary: &TestBinary,
) -> Outcome {
    let mut outcome = Outcome::default();
    let mutant = &exercise.mutants[index];
    outcome.counts.folded += 1;
    outcome.fault = check(exercise, binary, mutant, &mut outcome).err();
    outcome
}

/// Builds one mutant alone and checks it.
pub(super) fn check_alone(exercise: &ExerciseUnderTest, mutant: &PreparedMutant) -> Outcome {
    let mut outcome = Outcome::default();
    // The compiler generates no code for the tests that are never called.
    let mut named = exercise.kit.hidden.clone();
    named
        .tests
        .retain(|test| mutant.killed_by.contains(&test.name));
    let suites = [(HIDDEN, &named), (PUBLIC, &exercise.public)];
    match build_tests(exercise, &mutant.files, &suites, &Names::fresh()) {
        Ok(binary) => outcome.fault = check(exercise, &binary, mutant, &mut outcome).err(),
        Err(BuildError::Internal(error)) => outcome.fault = Some(error),
        Err(BuildError::Rejected(failure, _)) => {
            outcome.breaches.push(does_not_compile(mutant, &failure));
        }
    }
    outcome
}

/// Reports the hidden tests that no mutant's header names (check 4). Check 3 proves that the named
/// tests do kill the mutant.
pub(super) fn check_idle_tests(
    exercise: &ExerciseUnderTest,
    vacuous_tests: &[String],
    report: &mut ExerciseReport,
) {
    for mutant in exercise.mutants.iter().filter(|it| it.killed_by.is_empty()) {
        let message = format!(
            "its header names no test in `Killed by:`; `cargo xtask verify {} --update` proposes \
             some, for you to confirm",
            exercise.name()
        );
        report.breach(Law::Mutants, &mutant.file, message);
    }
    for test in exercise.kit.hidden.names() {
        // A vacuous test cannot kill a mutant, and check 2 has already reported it.
        let is_vacuous = vacuous_tests.iter().any(|vacuous| vacuous == test);
        if !exercise.named.contains(test) && !is_vacuous {
            let message = "no mutant names it in `Killed by:`; add a mutant that only this test \
                           would catch, or remove the test";
            report.breach(Law::NoIdleTest, &format!("test {test}"), message);
        }
    }
}

fn does_not_compile(mutant: &PreparedMutant, failure: &str) -> Breach {
    let message = format!("does not compile: {failure}");
    Breach::new(Law::Mutants, &mutant.file, message)
}

/// Runs the public tests and the handout's example on the reference. Fails if the sandbox does.
fn check_reference(
    exercise: &ExerciseUnderTest,
    binary: &TestBinary,
    outcome: &mut Outcome,
) -> Result<(), String> {
    let tests = binary.tests.iter().filter(|test| test.suite != HIDDEN);
    let cases = exercise.cases(tests, UNSWITCHED);
    let results = run_with_retry(exercise, binary, &cases)?;
    for (case, result) in cases.iter().zip(results) {
        if result.status == Status::Passed {
            continue;
        }
        let failure = result.message.unwrap_or_default();
        let breach = if case.test.suite == HANDOUT {
            let place = exercise.example.as_ref().map(|example| example.place(1));
            let message = format!("the usage example fails: {failure}");
            Breach::new(Law::Handout, place.unwrap_or_default(), message)
        } else {
            outcome.observations.reference_fails_public_test = true;
            failed_public_test(&result.name, &failure)
        };
        outcome.breaches.push(breach);
    }
    Ok(())
}

/// Describes a public test that fails on the reference.
pub(super) fn failed_public_test(test: &str, failure: &str) -> Breach {
    let message = format!("fails on the reference: {failure}");
    Breach::new(Law::Reference, format!("public test {test}"), message)
}

/// Runs a mutant's own tests and the public ones. Fails if the sandbox does.
fn check(
    exercise: &ExerciseUnderTest,
    binary: &TestBinary,
    mutant: &PreparedMutant,
    outcome: &mut Outcome,
) -> Result<(), String> {
    let named = binary
        .tests
        .iter()
        .filter(|test| test.suite == HIDDEN && mutant.killed_by.contains(&test.name));
    let cases = exercise.cases(named, mutant.selector());
    let mut results = match mutant.dies_by {
        DiesBy::Timeout => run_once(exercise, binary, &cases)?,
        DiesBy::Assertion | DiesBy::Panic => run_with_retry(exercise, binary, &cases)?,
    };
    results.retain(|result| !dies(mutant.dies_by, result));
    let survivals = results
        .iter()
        .map(|result| describe_survival(mutant, result));
    outcome.breaches.extend(survivals);
    // It only matters whether any public test fails, so they all share one process.
    let is_caught = match binary.wholes.iter().find(|whole| whole.suite == PUBLIC) {
        Some(public_tests) => !passes_in_time(exercise, binary, public_tests, mutant)?,
        None => false,
    };
    outcome.counts.tried += 1;
    outcome.counts.killed += usize::from(results.is_empty());
    outcome.counts.unseen_by_public += usize::from(!is_caught);
    if is_caught {
        outcome
            .observations
            .caught_publicly
            .push(mutant.name.clone());
    }
    Ok(())
}

/// Whether the test failed in a way that the mutant's header accepts as a kill.
pub(super) fn dies(by: DiesBy, result: &TestResult) -> bool {
    match result.status {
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
    Breach::new(Law::Mutants, &mutant.file, message)
}
