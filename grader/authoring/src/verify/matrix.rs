//! The kill matrix: every mutant against every test, hidden and public.

use verdict::course::{Course, CourseError};
use verdict::grade::{HIDDEN, Options as Grading, TestBinary};
use verdict::score::{self, Status, TestResult};
use verdict::stage::StagedTest;

use super::costs::spec_for_header;
use super::mutants::dies;
use super::opening::{open, resolve_names};
use super::proposal::{is_complete, needs_more_tests};
use super::rows::{Matrix, MatrixRow};
use super::second_run::{run_once, run_with_longer_deadline};
use crate::mutant::{Cost, DiesBy};
use crate::report::ExerciseReport;
use crate::under_test::{ExerciseUnderTest, Options, PUBLIC, PreparedMutant, build_each_mutant};

/// How often a failure must repeat before a header may name its test.
const REPEATS: usize = 10;

/// Computes the kill matrix of each exercise in `names`, or of all exercises if it is empty.
///
/// # Errors
///
/// Fails if an exercise name is unknown.
pub fn matrix(
    course: &Course,
    names: &[String],
    options: &Options,
) -> Result<Vec<Matrix>, CourseError> {
    let names = resolve_names(course, names)?;
    let of_all = |name: &String| compute(course, name, &Selection::All, options);
    Ok(names.iter().map(of_all).collect())
}

/// Like [`matrix`], but runs only enough tests to check the mutants' headers.
///
/// A fatal mutant runs with the tests that it names and those that no mutant names. The others run
/// only if its header is wrong, and otherwise count as [`Status::NotRun`]. Any other mutant runs
/// with all hidden tests, because it may cost more than it says.
///
/// # Errors
///
/// Fails if an exercise name is unknown.
pub fn matrix_for_headers(
    course: &Course,
    names: &[String],
    options: &Options,
) -> Result<Vec<Matrix>, CourseError> {
    let names = resolve_names(course, names)?;
    let of_headers = |name: &String| compute(course, name, &Selection::Headers, options);
    Ok(names.iter().map(of_headers).collect())
}

/// Computes the kill matrix for a single `mutant`.
///
/// # Errors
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
    Ok(compute(course, &names[0], &selection, options))
}

enum Selection<'a> {
    /// Every test on every mutant.
    All,
    /// Every test on one mutant.
    Mutant(&'a str),
    /// Only the tests needed to check the headers.
    Headers,
}

fn compute(course: &Course, name: &str, selection: &Selection<'_>, options: &Options) -> Matrix {
    let mut report = ExerciseReport::new(name);
    let exercise = open(course, name, options, &mut report);
    let mut matrix = Matrix {
        exercise: report.exercise.clone(),
        hidden: Vec::new(),
        rows: Vec::new(),
        troubles: report
            .breaches
            .iter()
            .map(|breach| format!("{}: {}", breach.culprit, breach.message))
            .chain(report.fault.clone())
            .collect(),
    };
    if let Some(mut exercise) = exercise {
        if let Selection::Mutant(only) = selection {
            exercise.mutants.retain(|mutant| mutant.name == *only);
        }
        // The correct variants have no row.
        exercise.folded = exercise.fold(exercise.mutants.iter());
        matrix.hidden = exercise.kit.hidden.names().map(str::to_owned).collect();
        add_rows(&exercise, selection, &mut matrix);
        // Restore the mutants' order, since those in the shared binary ran first.
        let place = |row: &MatrixRow| {
            exercise
                .mutants
                .iter()
                .position(|mutant| mutant.name == row.mutant)
        };
        matrix.rows.sort_by_key(place);
    }
    matrix
}

fn add_rows(exercise: &ExerciseUnderTest, selection: &Selection<'_>, matrix: &mut Matrix) {
    let is_for_headers = matches!(selection, Selection::Headers);
    let mut suites = exercise.suites().to_vec();
    suites.retain(|(name, _)| *name == HIDDEN || !is_for_headers);
    let troubles = build_each_mutant(exercise, &suites, |binary, mutant| {
        if is_for_headers {
            add_row_for_header(exercise, binary, mutant, matrix);
        } else {
            add_row(exercise, binary, mutant, &|_| true, matrix);
        }
    });
    matrix.troubles.extend(troubles);
}

/// Runs as few tests as it takes to confirm or correct the mutant's header, and adds its row.
fn add_row_for_header(
    exercise: &ExerciseUnderTest,
    binary: &TestBinary,
    mutant: &PreparedMutant,
    matrix: &mut Matrix,
) {
    let spec = &spec_for_header(exercise.kit.spec(), mutant.breaks.as_deref());
    let index = matrix.rows.len();
    if mutant.costs == Some(Cost::Fails) {
        let is_named = |test: &String| {
            let mut mutants = exercise.mutants.iter();
            mutants.any(|mutant| mutant.killed_by.contains(test))
        };
        let is_wanted =
            |test: &StagedTest| mutant.killed_by.contains(&test.name) || !is_named(&test.name);
        add_row(exercise, binary, mutant, &is_wanted, matrix);
        let row = matrix.rows.get(index);
        if row.is_some_and(|row| is_complete(matrix, row, spec)) {
            return;
        }
        matrix.rows.truncate(index);
    }
    add_row(exercise, binary, mutant, &|_| true, matrix);
    if matrix.rows.len() > index && needs_more_tests(matrix, &matrix.rows[index], spec) {
        drop_chance_failures(exercise, binary, mutant, matrix);
    }
}

/// Repeats the failures in the last row that the mutant's header does not name yet, and counts a
/// test as passed if it ever passes. A mistake that depends on a race or on hash order fails some
/// tests only by chance, and naming one of these would make `verify` flaky.
fn drop_chance_failures(
    exercise: &ExerciseUnderTest,
    binary: &TestBinary,
    mutant: &PreparedMutant,
    matrix: &mut Matrix,
) {
    let Some(row) = matrix.rows.last_mut() else {
        return;
    };
    for (column, name) in matrix.hidden.iter().enumerate() {
        let test = binary.tests.iter().find(|test| test.name == *name);
        let cases = |count| {
            let tests = std::iter::repeat_n(test, count).flatten();
            exercise.cases(tests, mutant.selector())
        };
        let results = match row.ends[column] {
            _ if row.named[column] => continue,
            Status::Failed | Status::Panicked => run_once(exercise, binary, &cases(REPEATS)),
            Status::TimedOut => run_with_longer_deadline(exercise, binary, &cases(1)),
            _ => continue,
        };
        match results {
            Ok(results) if results.iter().any(|it| it.status == Status::Passed) => {
                row.ends[column] = Status::Passed;
                row.kills[column] = false;
            }
            Ok(_) => {}
            Err(error) => matrix.troubles.push(format!("{}: {error}", mutant.name)),
        }
    }
}

/// Runs the tests selected by `is_wanted` on a mutant, and adds its row.
fn add_row(
    exercise: &ExerciseUnderTest,
    binary: &TestBinary,
    mutant: &PreparedMutant,
    is_wanted: &dyn Fn(&StagedTest) -> bool,
    matrix: &mut Matrix,
) {
    let wanted = binary.tests.iter().filter(|test| is_wanted(test));
    let cases = exercise.cases(wanted, mutant.selector());
    let options = Grading {
        shrink: false,
        ..exercise.options.grading.clone()
    };
    options.report_step(exercise.name(), "testing mutants");
    let ran = exercise.run(binary, &cases, &options).and_then(|mut ran| {
        // As in `verify`, a busy machine must not make a header look wrong.
        for (case, result) in cases.iter().zip(&mut ran) {
            let is_unexpected_timeout = result.status == Status::TimedOut
                && mutant.dies_by != DiesBy::Timeout
                && mutant.killed_by.contains(&result.name);
            if is_unexpected_timeout {
                let case = std::slice::from_ref(case);
                *result = run_with_longer_deadline(exercise, binary, case)?.remove(0);
            }
        }
        Ok(ran)
    });
    let ran = match ran {
        Ok(ran) => ran,
        Err(error) => {
            matrix.troubles.push(format!("{}: {error}", mutant.name));
            return;
        }
    };
    let of_suite = |suite: &'static str| {
        let ran = cases.iter().zip(&ran);
        ran.filter(move |(case, _)| case.test.suite == suite)
            .map(|(_, result)| result)
    };
    let ended = |test: &String| {
        let mut results = of_suite(HIDDEN);
        let result = results.find(|result| result.name == *test);
        result.map_or(Status::NotRun, |result| result.status)
    };
    let killed = |test: &String| {
        // If the header names no test yet, any kind of failure counts as a kill.
        let any_way = [DiesBy::Assertion, DiesBy::Panic, DiesBy::Timeout];
        let dies = |result: &TestResult| {
            if mutant.killed_by.is_empty() {
                any_way.iter().any(|way| dies(*way, result))
            } else {
                dies(mutant.dies_by, result)
            }
        };
        of_suite(HIDDEN).any(|result| result.name == *test && dies(result))
    };
    let public_kills = of_suite(PUBLIC)
        .filter(|result| result.status != Status::Passed)
        .count();
    let results = of_suite(HIDDEN).map(|result| (result.name.clone(), result.clone()));
    let costs = match mutant.breaks {
        Some(_) => Cost::Fails,
        None => mutant.costs.unwrap_or_default(),
    };
    matrix.rows.push(MatrixRow {
        points: score::points_of(exercise.kit.spec(), &results.collect()),
        dies_by: mutant.dies_by,
        costs,
        says_cost: mutant.costs == Some(costs),
        ends: matrix.hidden.iter().map(ended).collect(),
        mutant: mutant.name.clone(),
        kills: matrix.hidden.iter().map(killed).collect(),
        named: matrix
            .hidden
            .iter()
            .map(|test| mutant.killed_by.contains(test))
            .collect(),
        names_missing_test: mutant
            .killed_by
            .iter()
            .any(|test| !matrix.hidden.contains(test)),
        public_kills,
    });
}
