//! The kill matrix: every mutant against every test, hidden and public.

use std::collections::BTreeMap;

use builds::report::{Check, ExerciseReport};
use builds::under_test::{ExerciseUnderTest, Options, PreparedMutant, Runnable, for_each_mutant};
use course::{Course, CourseError};
use mutation::mutant::{Cost, DiesBy};
use verdict::grade::HIDDEN;
use verdict::score::{self, Status};

use super::costs::{problem_in_header, spec_for_header};
use super::mutants::dies;
use super::opening::resolve_names;
use super::proposal::{is_complete, needs_more_tests};
use super::rows::{Matrix, MatrixRow};

/// How often a failure must repeat before a header may name its test.
const REPEATS: usize = 10;

/// Computes the kill matrix of each exercise in `names`, or of all exercises if it is empty.
///
/// Fails if an exercise name is unknown.
pub fn matrix(
    course: &Course,
    names: &[String],
    options: &Options,
) -> Result<Vec<Matrix>, CourseError> {
    let names = resolve_names(course, names)?;
    let of_all = |name: &String| compute(course, name, Selection::All, options);
    Ok(names.iter().map(of_all).collect())
}

/// Like [`matrix`], but runs only enough tests to check the mutants' headers.
///
/// A fatal mutant runs with the tests that it names and those that no mutant names. The others run
/// only if its header is wrong, and otherwise count as [`Status::NotRun`]. Any other mutant runs
/// with all hidden tests, because it may cost more than it says.
///
/// Fails if an exercise name is unknown.
pub fn matrix_for_headers(
    course: &Course,
    names: &[String],
    options: &Options,
) -> Result<Vec<Matrix>, CourseError> {
    let names = resolve_names(course, names)?;
    let of_headers = |name: &String| compute(course, name, Selection::Headers, options);
    Ok(names.iter().map(of_headers).collect())
}

/// Computes the kill matrix for a single `mutant`.
///
/// Fails if an exercise name is unknown.
pub fn matrix_of(
    course: &Course,
    exercise: &str,
    mutant: &str,
    options: &Options,
) -> Result<Matrix, CourseError> {
    let names = resolve_names(course, &[exercise.to_owned()])?;
    let selection = Selection::Mutant(mutant);
    Ok(compute(course, &names[0], selection, options))
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Selection<'a> {
    /// Every test on every mutant.
    All,
    /// Every test on one mutant.
    Mutant(&'a str),
    /// Only the tests needed to check the headers.
    Headers,
    /// Like `Headers`, but without the mutants that already have the highest cost.
    NotFatal,
    /// Like `Headers`, but only the mutants whose headers are wrong at first sight.
    FaultyHeaders,
    /// The hidden tests that no header names, on every mutant.
    IdleTests,
}

/// Whether a mutant's header can be seen to be wrong without running a test.
pub(super) fn has_faulty_header(exercise: &ExerciseUnderTest, mutant: &PreparedMutant) -> bool {
    let exists = |test: &String| exercise.kit.hidden.names().any(|name| name == test);
    mutant.killed_by.is_empty()
        || !mutant.killed_by.iter().all(exists)
        || problem_in_header(exercise.kit.spec(), "", mutant).is_some()
}

pub(super) fn compute(
    course: &Course,
    name: &str,
    selection: Selection<'_>,
    options: &Options,
) -> Matrix {
    let mut report = ExerciseReport::new(name);
    let exercise = ExerciseUnderTest::open(course, name, options, &mut report);
    let mut matrix = Matrix {
        exercise: report.exercise.clone(),
        hidden: Vec::new(),
        rows: Vec::new(),
        troubles: report
            .breaches
            .iter()
            // The matrix is there to correct the tests that a header names.
            .filter(|breach| breach.check != Check::Killers)
            .map(|breach| format!("{}: {}", breach.culprit, breach.message))
            .chain(report.fault.clone())
            .collect(),
    };

    let Some(mut exercise) = exercise else {
        return matrix;
    };
    let mut mutants = std::mem::take(&mut exercise.mutants);
    let named: Vec<String> = mutants.iter().flat_map(|it| it.killed_by.clone()).collect();
    mutants.retain(|mutant| match selection {
        Selection::All | Selection::Headers | Selection::IdleTests => true,
        Selection::Mutant(only) => mutant.name == only,
        Selection::NotFatal => mutant.costs != Some(Cost::Fails),
        Selection::FaultyHeaders => has_faulty_header(&exercise, mutant),
    });
    exercise.mutants = mutants;
    // The correct variants have no row.
    exercise.folded = exercise.fold(exercise.mutants.iter());
    matrix.hidden = exercise.kit.hidden.names().map(str::to_owned).collect();

    let is_for_headers = !matches!(selection, Selection::All | Selection::Mutant(_));
    let mut suites = exercise.suites().to_vec();
    suites.retain(|(name, _)| *name == HIDDEN || !is_for_headers);
    let troubles = for_each_mutant(&exercise, &suites, |runnable, mutant| {
        let is_own_or_idle =
            |test: &String| mutant.killed_by.contains(test) || !named.contains(test);
        let row = if selection == Selection::IdleTests {
            row(runnable, mutant, &matrix.hidden, is_own_or_idle)?
        } else if is_for_headers {
            row_for_header(runnable, mutant, &matrix, is_own_or_idle)?
        } else {
            row(runnable, mutant, &matrix.hidden, |_| true)?
        };
        matrix.rows.push(row);
        Ok(())
    });
    matrix.troubles.extend(troubles);

    // Restore the mutants' order, since those in the shared binary ran first.
    let place = |row: &MatrixRow| exercise.mutants.iter().position(|it| it.name == row.mutant);
    matrix.rows.sort_by_key(place);
    matrix
}

/// Runs as few tests as it takes to confirm or correct the mutant's header.
fn row_for_header(
    runnable: &Runnable<'_>,
    mutant: &PreparedMutant,
    matrix: &Matrix,
    is_own_or_idle: impl Fn(&String) -> bool,
) -> Result<MatrixRow, String> {
    let exercise = runnable.exercise;
    let spec = &spec_for_header(exercise.kit.spec(), mutant.breaks.as_deref());
    if mutant.costs == Some(Cost::Fails) {
        let row = row(runnable, mutant, &matrix.hidden, is_own_or_idle)?;
        if is_complete(matrix, &row, spec) {
            return Ok(row);
        }
    }
    let mut row = row(runnable, mutant, &matrix.hidden, |_| true)?;
    if needs_more_tests(matrix, &row, spec) {
        drop_chance_failures(runnable, &matrix.hidden, &mut row)?;
    }
    Ok(row)
}

/// Repeats the failures in `row` that the mutant's header does not name yet, and counts a test as
/// passed if it ever passes. A mistake that depends on a race or on hash order fails some tests
/// only by chance, and naming one of these would make `verify` flaky.
fn drop_chance_failures(
    runnable: &Runnable<'_>,
    hidden: &[String],
    row: &mut MatrixRow,
) -> Result<(), String> {
    for (column, name) in hidden.iter().enumerate() {
        let case = runnable.cases(|test| test.name == *name).remove(0);
        let results = match row.ends[column] {
            _ if row.named[column] => continue,
            Status::Failed | Status::Panicked => runnable.run(&vec![case; REPEATS])?,
            Status::TimedOut => vec![runnable.retry(&case)?],
            _ => continue,
        };
        if results.iter().any(|it| it.status == Status::Passed) {
            row.ends[column] = Status::Passed;
            row.kills[column] = false;
        }
    }
    Ok(())
}

/// Runs the tests that `is_wanted` selects by name, and returns a row with the `hidden` columns.
fn row(
    runnable: &Runnable<'_>,
    mutant: &PreparedMutant,
    hidden: &[String],
    is_wanted: impl Fn(&String) -> bool,
) -> Result<MatrixRow, String> {
    let exercise = runnable.exercise;
    let grading = &exercise.options.grading;
    grading.report_step(exercise.name(), "testing mutants");
    let is_named = |test: &String| mutant.killed_by.contains(test);
    let cases = runnable.cases(|test| is_wanted(&test.name));
    let mut results = BTreeMap::new();
    let mut public_kills = 0;
    for (case, mut result) in cases.iter().zip(runnable.run_in_parallel(&cases)?) {
        // As in `verify`, a busy machine must not make a header look wrong.
        let may_hang = mutant.dies_by == DiesBy::Timeout || !is_named(&result.name);
        if result.status == Status::TimedOut && !may_hang {
            result = runnable.retry(case)?;
        }
        if case.test.suite == HIDDEN {
            results.insert(result.name.clone(), result);
        } else if result.status != Status::Passed {
            public_kills += 1;
        }
    }

    let end = |test| results.get(test).map_or(Status::NotRun, |it| it.status);
    let ends: Vec<Status> = hidden.iter().map(end).collect();
    // If the header names no test yet, any kind of failure counts as a kill.
    let ways: &[DiesBy] = match mutant.killed_by[..] {
        [] => &[DiesBy::Panic, DiesBy::Timeout],
        _ => &[mutant.dies_by],
    };
    let kills = |end: &Status| ways.iter().any(|way| dies(*way, *end));
    let costs = match mutant.breaks {
        Some(_) => Cost::Fails,
        None => mutant.costs.unwrap_or_default(),
    };
    Ok(MatrixRow {
        mutant: mutant.name.clone(),
        kills: ends.iter().map(kills).collect(),
        ends,
        named: hidden.iter().map(is_named).collect(),
        names_missing_test: mutant.killed_by.iter().any(|test| !hidden.contains(test)),
        public_kills,
        points: score::points_of(exercise.kit.spec(), &results),
        dies_by: mutant.dies_by,
        costs,
        says_cost: mutant.costs == Some(costs),
    })
}
