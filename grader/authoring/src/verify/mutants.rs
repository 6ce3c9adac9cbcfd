//! Laws 3 and 4: every mutant dies, by each test that it names, and no hidden test is idle. Also
//! what the same binaries show for free: the public tests and the handout's example on the
//! reference.

use super::outcome::Outcome;
use super::second_run::{passes_in_time, run_once, run_to_the_end};
use crate::mutant::DiesBy;
use crate::report::{Breach, ExerciseReport, Law};
use crate::under_test::{
    ExerciseUnderTest, HANDOUT, PUBLIC, PreparedMutant, Unbuilt, built, built_with,
};
use rules::source::Place;
use verdict::grade::{HIDDEN, TestBinary};
use verdict::score::{Status, TestResult};
use verdict::stage::Names;

/// The binary that the reference and most mutants share.
#[derive(Default)]
pub(super) struct Shared {
    /// None if it cannot be built.
    pub(super) ready: Option<TestBinary>,
    /// The places of the mutants in it.
    pub(super) places: Vec<usize>,
    /// Whether the correct variants are in it too: they are left out if something does not compile.
    pub(super) has_variants: bool,
}

/// Builds all mutants of function bodies into one binary, and checks the reference in it: against
/// the contract's conformance probes, the public tests and the handout's example. What does not
/// compile is told, and left out.
pub(super) fn shared(exercise: &ExerciseUnderTest) -> (Outcome, Shared) {
    let mut outcome = Outcome::default();
    let mut shared = Shared::default();
    match build_shared(exercise, &mut shared, &mut outcome) {
        Ok(ready) => {
            on_the_reference(exercise, &ready, &mut outcome);
            shared.ready = Some(ready);
        }
        Err(Unbuilt::Fault(fault)) => outcome.fault = Some(fault),
        // It is told already.
        Err(Unbuilt::Rejected(..)) => {}
    }
    (outcome, shared)
}

fn build_shared(
    exercise: &ExerciseUnderTest,
    shared: &mut Shared,
    outcome: &mut Outcome,
) -> Result<TestBinary, Unbuilt> {
    let places = &mut shared.places;
    let mut suites = exercise.suites().to_vec();
    suites.extend(exercise.example.iter().map(|it| (HANDOUT, &it.suite)));
    let probes = Some(exercise.kit.probes.code.as_str());
    let builds = |files, suites: &[_]| built_with(exercise, files, suites, probes, &exercise.names);
    let numbered = exercise.mutants.iter().enumerate();
    places.extend(numbered.filter_map(|(place, mutant)| mutant.number.map(|_| place)));
    let said = match builds(&exercise.folded, &suites) {
        Err(Unbuilt::Rejected(said, _)) => said,
        built => {
            shared.has_variants = built.is_ok();
            return built;
        }
    };
    let rejected = Err(Unbuilt::Rejected(String::new(), None));
    // Law 1 says what is wrong with a reference that is no submission, or does not compile with the
    // hidden tests.
    let Ok(reference) = &exercise.reference else {
        return rejected;
    };
    let mut fitting = Vec::new();
    for (name, suite) in suites {
        match builds(reference, &[(name, suite)]) {
            Ok(_) => fitting.push((name, suite)),
            Err(Unbuilt::Rejected(..)) if name == HIDDEN => return rejected,
            Err(Unbuilt::Rejected(said, place)) => {
                outcome.breaches.push(unfit(exercise, name, &said, place));
            }
            Err(fault) => return Err(fault),
        }
    }
    places.retain(|place| {
        let mutant = &exercise.mutants[*place];
        let said = match built(exercise, &mutant.files, &[], &Names::fresh()) {
            Err(Unbuilt::Rejected(said, _)) => said,
            _ => return true,
        };
        outcome.breaches.push(does_not_compile(mutant, &said));
        false
    });
    let folded = exercise.fold(places.iter().map(|place| &exercise.mutants[*place]));
    let built = builds(&folded, &fitting);
    if let Err(Unbuilt::Rejected(..)) = &built {
        let message = format!(
            "do not compile in one binary with the contract's conformance probes, the public tests and the \
             handout's example, though each compiles alone: {said}"
        );
        let breach = Breach::new(Law::Mutants, "the mutants", message);
        outcome.breaches.push(breach);
    }
    built
}

/// A suite that does not compile with the reference, because of what stands at `place` in it.
fn unfit(exercise: &ExerciseUnderTest, suite: &str, said: &str, place: Option<Place>) -> Breach {
    match &exercise.example {
        Some(example) if suite == HANDOUT => {
            let line = place.map_or(1, |place| place.line as usize);
            let message = format!(
                "the usage example does not compile: {said}; adapt it to the crate's current items"
            );
            Breach::new(Law::Handout, example.place(line), message)
        }
        _ => {
            let place = place.map_or(String::new(), |place| {
                format!("public/{}:{}: ", place.file, place.line)
            });
            let message = format!(
                "do not compile with the reference: {place}{said}; `cargo test -p {}` shows more",
                exercise.name()
            );
            Breach::new(Law::Reference, "the public tests", message)
        }
    }
}

/// Checks the mutant at `place`, which is in the shared binary.
pub(super) fn in_binary(exercise: &ExerciseUnderTest, place: usize, ready: &TestBinary) -> Outcome {
    let mut outcome = Outcome::default();
    let mutant = &exercise.mutants[place];
    outcome.counts.folded += 1;
    let number = mutant.number.unwrap_or(0);
    check(exercise, ready, mutant, number, &mut outcome);
    outcome
}

/// Builds one mutant alone and checks it.
pub(super) fn spliced(exercise: &ExerciseUnderTest, mutant: &PreparedMutant) -> Outcome {
    let mut outcome = Outcome::default();
    // The compiler generates no code for the tests that are never called.
    let mut named = exercise.kit.hidden.clone();
    named
        .tests
        .retain(|test| mutant.killed_by.contains(&test.name));
    let suites = [(HIDDEN, &named), (PUBLIC, &exercise.public)];
    match built(exercise, &mutant.files, &suites, &Names::fresh()) {
        Ok(ready) => check(exercise, &ready, mutant, 0, &mut outcome),
        Err(Unbuilt::Fault(fault)) => outcome.fault = Some(fault),
        Err(Unbuilt::Rejected(said, _)) => {
            outcome.breaches.push(does_not_compile(mutant, &said));
        }
    }
    outcome
}

/// Law 4, once every mutant has been tried. A test that a mutant names kills it, or law 3 says why
/// not.
pub(super) fn no_idle_test(
    exercise: &ExerciseUnderTest,
    vacuous_tests: &[String],
    report: &mut ExerciseReport,
) {
    for mutant in exercise.mutants.iter().filter(|it| it.killed_by.is_empty()) {
        let message = format!(
            "its header names no test in `Killed by:`; `cargo xtask mutants {} --write` proposes \
             some, for you to confirm",
            exercise.name()
        );
        report.breach(Law::Mutants, &mutant.file, message);
    }
    for test in exercise.kit.hidden.names() {
        // A vacuous test cannot kill a mutant, and check 2 has already reported it.
        let is_vacuous = vacuous_tests.iter().any(|vacuous| vacuous == test);
        if !exercise.named.contains(test) && !is_vacuous {
            let message = "no mutant names it in `Killed by:`; add a mutant that only this test would catch, or remove the test";
            report.breach(Law::NoIdleTest, &format!("test {test}"), message);
        }
    }
}

fn does_not_compile(mutant: &PreparedMutant, said: &str) -> Breach {
    let message = format!("does not compile: {said}");
    Breach::new(Law::Mutants, &mutant.file, message)
}

/// The public tests and the handout's example, on the reference.
fn on_the_reference(exercise: &ExerciseUnderTest, ready: &TestBinary, outcome: &mut Outcome) {
    let tests = ready.tests.iter().filter(|test| test.suite != HIDDEN);
    let cases = exercise.cases(tests, 0);
    let results = run_to_the_end(exercise, ready, &cases, outcome);
    for (case, result) in cases.iter().zip(results) {
        if result.status == Status::Passed {
            continue;
        }
        let said = result.message.unwrap_or_default();
        let breach = if case.test.suite == HANDOUT {
            let place = exercise.example.as_ref().map(|example| example.place(1));
            let message = format!("the usage example fails: {said}");
            Breach::new(Law::Handout, place.unwrap_or_default(), message)
        } else {
            outcome.observations.reference_fails_public_test = true;
            failed_public_test(&result.name, &said)
        };
        outcome.breaches.push(breach);
    }
}

/// Describes a public test that fails on the reference.
pub(super) fn failed_public_test(test: &str, failure: &str) -> Breach {
    let message = format!("fails on the reference: {failure}");
    Breach::new(Law::Reference, format!("public test {test}"), message)
}

/// Runs a mutant's own tests and the public ones.
fn check(
    exercise: &ExerciseUnderTest,
    ready: &TestBinary,
    mutant: &PreparedMutant,
    number: u32,
    outcome: &mut Outcome,
) {
    let named = ready
        .tests
        .iter()
        .filter(|test| test.suite == HIDDEN && mutant.killed_by.contains(&test.name));
    let cases = exercise.cases(named, number);
    let mut results = match mutant.dies_by {
        DiesBy::Timeout => run_once(exercise, ready, &cases, outcome),
        DiesBy::Assertion | DiesBy::Panic => run_to_the_end(exercise, ready, &cases, outcome),
    };
    results.retain(|result| !dies(mutant.dies_by, result));
    let survivals = results.iter().map(|result| survival(mutant, result));
    outcome.breaches.extend(survivals);
    // Of the public tests it counts only whether one fails, so they share a process.
    let seen = (ready.wholes.iter().filter(|all| all.suite == PUBLIC))
        .any(|all| !passes_in_time(exercise, ready, &exercise.kit.case(all, number), outcome));
    outcome.counts.tried += 1;
    outcome.counts.killed += usize::from(results.is_empty());
    outcome.counts.unseen_by_public += usize::from(!seen);
    if seen {
        outcome
            .observations
            .caught_publicly
            .push(mutant.name.clone());
    }
}

/// Whether a test's result is a death of the kind that the mutant's header allows.
pub(super) fn dies(by: DiesBy, result: &TestResult) -> bool {
    match result.status {
        Status::Failed => true,
        Status::Panicked => by == DiesBy::Panic,
        Status::TimedOut => by == DiesBy::Timeout,
        _ => false,
    }
}

fn survival(mutant: &PreparedMutant, result: &TestResult) -> Breach {
    let test = &result.name;
    let said = result.message.as_deref().unwrap_or_default();
    let message = match result.status {
        Status::Passed => format!(
            "survives: test `{test}` passes on it; make the test detect the mistake, or name a test \
             that does"
        ),
        Status::Panicked => format!(
            "test `{test}` ends in a panic inside src/ ({said}); assert the expected result, or write \
             `Dies by: panic` if the panic is the bug"
        ),
        Status::TimedOut => format!(
            "test `{test}` hangs on it; add a timeout to the test, or write `Dies by: timeout` if the \
             hang is the bug"
        ),
        _ => format!("test `{test}` ends without a failed assertion: {said}"),
    };
    Breach::new(Law::Mutants, &mutant.file, message)
}
