//! The mutants that the public tests reject. Students get these tests, so finding such a mutant
//! earns nothing.

use std::collections::BTreeSet;
use std::time::Duration;

use builds::under_test::{BuildError, ExerciseUnderTest, PUBLIC, Runnable};
use processes::parallel;
use verdict::cache::Cache;
use verdict::grade::Case;
use verdict::score::{Status, TestResult};

/// The public tests find some mistakes only in some runs. They get more runs than a student's tests
/// do, within this time.
const MAX_REPEATS: u64 = 24;
const TIME_FOR_REPEATS_MS: u64 = 2_000;

/// Returns the names of the mutants that the public tests reject. They are cached under
/// `fingerprint`, a digest of the reference, the mutants and the public tests.
pub(super) fn rejected_mutants(
    exercise: &ExerciseUnderTest,
    fingerprint: &str,
) -> Result<BTreeSet<String>, String> {
    let cache = Cache::new(&exercise.kit.work_folder, "public-finds");
    let fingerprint = format!("{fingerprint} {}", exercise.kit.recipe.fingerprint());
    if let Some(names) = cache.get(exercise.name(), &fingerprint) {
        return Ok(names);
    }
    let names = try_mutants(exercise)?;
    // If the cache cannot be written, the next grade just repeats the search.
    let _ = cache.put(exercise.name(), &fingerprint, &names);
    Ok(names)
}

fn try_mutants(exercise: &ExerciseUnderTest) -> Result<BTreeSet<String>, String> {
    let suites = [(PUBLIC, &exercise.public)];
    let explain = |error| match error {
        BuildError::Internal(error) => error,
        BuildError::Rejected(error, _) => {
            let why = format!("a mutant or a public test does not compile: {error}");
            unusable(exercise, &why)
        }
    };
    let folded = exercise.fold(exercise.mutants.iter());
    let reference = Runnable::build(exercise, &folded, &suites).map_err(explain)?;
    let for_one_test = Duration::from_millis(exercise.kit.spec().limits.test_timeout_ms);
    let for_all_tests = for_one_test * (exercise.public.tests.len() as u32 + 1);
    let on_the_reference = run(&reference, for_all_tests, 1)?.remove(0);
    if !on_the_reference.passed() {
        return Err(unusable(exercise, "the public tests fail on the reference"));
    }
    // A mutant counts as hanging only if it is far slower than the reference.
    let deadline = for_one_test + Duration::from_millis(on_the_reference.elapsed_ms) * 10;
    let jobs = exercise.options.grading.jobs;
    let found = parallel::map(jobs, &exercise.mutants, |mutant| {
        let runnable = reference.switch_or_build(mutant, &suites);
        let is_found = rejects(&runnable.map_err(explain)?, deadline)?;
        Ok(is_found.then(|| mutant.name.clone()))
    });
    found.into_iter().filter_map(Result::transpose).collect()
}

/// Whether the public tests reject a mutant. A single timeout does not count, since the machine may
/// have been busy.
fn rejects(runnable: &Runnable<'_>, deadline: Duration) -> Result<bool, String> {
    let is_late = |result: &TestResult| result.status == Status::TimedOut;
    let has_failed = |result: &TestResult| !result.passed() && !is_late(result);
    let mut results = run(runnable, deadline, 1)?;
    if !has_failed(&results[0]) {
        let repeats = (TIME_FOR_REPEATS_MS / results[0].elapsed_ms.max(1)).clamp(1, MAX_REPEATS);
        results.extend(run(runnable, deadline, repeats as usize)?);
    }
    Ok(results.iter().any(has_failed)
        || results.iter().filter(|result| is_late(result)).count() > 1)
}

/// Runs the whole public suite several `times`, each time in a single process.
fn run(
    runnable: &Runnable<'_>,
    deadline: Duration,
    times: usize,
) -> Result<Vec<TestResult>, String> {
    let case = Case {
        deadline,
        ..runnable.case(&runnable.binary.wholes[0])
    };
    runnable.run(&vec![case; times])
}

/// Formats an error in the course, with the command that shows its details.
pub(super) fn unusable(exercise: &ExerciseUnderTest, why: &str) -> String {
    let name = exercise.name();
    format!("students' tests for `{name}` cannot be graded: {why}; run `cargo xtask verify {name}`")
}
