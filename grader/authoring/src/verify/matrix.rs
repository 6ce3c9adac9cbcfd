//! The kill matrix: every mutant against every test, hidden and public.

use super::mutants::dies;
use super::opening::{chosen, open};
use super::proposal::is_complete;
use super::rows::{Matrix, MatrixRow};
use crate::mutant::DiesBy;
use crate::report::ExerciseReport;
use crate::under_test::{ExerciseUnderTest, Options, PUBLIC, PreparedMutant, Unbuilt, built};
use verdict::course::{Course, CourseError};
use verdict::grade::{HIDDEN, Options as Grading, TestBinary};
use verdict::score::{self, Status, TestResult};
use verdict::stage::{Names, StagedTest};

/// The matrices of the exercises in `names`, or of all that there are.
///
/// # Errors
///
/// A name that the course does not know.
pub fn matrix(
    course: &Course,
    names: &[String],
    options: &Options,
) -> Result<Vec<Matrix>, CourseError> {
    let names = chosen(course, names)?;
    let of_all = |name: &String| of_exercise(course, name, &Selection::All, options);
    Ok(names.iter().map(of_all).collect())
}

/// As [`matrix`], but runs only what shows whether the mutants' headers are right: the tests that a
/// header names, those that none names, and all others on a mutant whose header is wrong. What was not
/// run counts as [`Status::NotRun`].
///
/// # Errors
///
/// A name that the course does not know.
pub fn matrix_for_headers(
    course: &Course,
    names: &[String],
    options: &Options,
) -> Result<Vec<Matrix>, CourseError> {
    let names = chosen(course, names)?;
    let of_headers = |name: &String| of_exercise(course, name, &Selection::Headers, options);
    Ok(names.iter().map(of_headers).collect())
}

/// The matrix of one `mutant` of an exercise alone.
///
/// # Errors
///
/// A name that the course does not know.
pub fn matrix_of(
    course: &Course,
    exercise: &str,
    mutant: &str,
    options: &Options,
) -> Result<Matrix, CourseError> {
    let names = chosen(course, &[exercise.to_owned()])?;
    let selection = Selection::Mutant(mutant);
    Ok(of_exercise(course, &names[0], &selection, options))
}

/// What is run.
enum Selection<'a> {
    /// Every test on every mutant.
    All,
    /// Every test on one mutant.
    Mutant(&'a str),
    /// What shows whether the headers are right.
    Headers,
}

fn of_exercise(
    course: &Course,
    name: &str,
    selection: &Selection<'_>,
    options: &Options,
) -> Matrix {
    let mut report = ExerciseReport::new(name);
    let exercise = open(course, name, options, &mut report);
    let mut matrix = Matrix {
        exercise: name.to_owned(),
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
        let only_headers = matches!(selection, Selection::Headers);
        fill(&exercise, only_headers, &mut matrix);
        // Those that share a binary were tried first.
        let place = |row: &MatrixRow| exercise.mutants.iter().position(|it| it.name == row.mutant);
        matrix.rows.sort_by_key(place);
    }
    matrix
}

fn fill(exercise: &ExerciseUnderTest, only_headers: bool, matrix: &mut Matrix) {
    let add = |ready: &TestBinary, mutant: &PreparedMutant, matrix: &mut Matrix| {
        if !only_headers || !is_header_right(exercise, ready, mutant, matrix) {
            add_row(exercise, ready, mutant, &|_| true, matrix);
        }
    };
    let (folded, apart): (Vec<_>, Vec<_>) =
        exercise.mutants.iter().partition(|it| it.number.is_some());
    let build = |files, names: &Names| {
        built(exercise, files, &exercise.suites(), names).map_err(Unbuilt::why)
    };
    if !folded.is_empty() {
        match build(&exercise.folded, &exercise.names) {
            Ok(ready) => folded.iter().for_each(|it| add(&ready, it, matrix)),
            Err(why) => matrix
                .troubles
                .push(format!("the folded mutants do not build: {why}")),
        }
    }
    for mutant in apart {
        match build(&mutant.files, &Names::fresh()) {
            Ok(ready) => add(&ready, mutant, matrix),
            Err(why) => matrix
                .troubles
                .push(format!("{} does not build: {why}", mutant.name)),
        }
    }
}

/// Adds a row with the tests that the mutant's header names, and those that no header names, if the
/// header is right.
fn is_header_right(
    exercise: &ExerciseUnderTest,
    ready: &TestBinary,
    mutant: &PreparedMutant,

    matrix: &mut Matrix,
) -> bool {
    let is_named = |test: &String| {
        let mut mutants = exercise.mutants.iter();
        mutants.any(|mutant| mutant.killed_by.contains(test))
    };
    let is_wanted = |test: &StagedTest| {
        let is_hidden = test.suite == HIDDEN;
        is_hidden && (mutant.killed_by.contains(&test.name) || !is_named(&test.name))
    };
    let rows = matrix.rows.len();
    add_row(exercise, ready, mutant, &is_wanted, matrix);
    let row = matrix.rows.get(rows);
    let is_right = row.is_some_and(|row| is_complete(matrix, row, exercise.kit.spec()));
    if !is_right {
        matrix.rows.truncate(rows);
    }
    is_right
}

/// Adds the row of a mutant, with the tests that `is_wanted`.
fn add_row(
    exercise: &ExerciseUnderTest,
    ready: &TestBinary,
    mutant: &PreparedMutant,

    is_wanted: &dyn Fn(&StagedTest) -> bool,
    matrix: &mut Matrix,
) {
    let wanted = ready.tests.iter().filter(|test| is_wanted(test));
    let cases = exercise.cases(wanted, mutant.number.unwrap_or(0));
    let options = Grading {
        shrink: false,
        ..exercise.options.grading.clone()
    };
    options.report_step(exercise.name(), "testing mutants");
    let ran = match exercise.run(ready, &cases, &options) {
        Ok(ran) => ran,
        Err(fault) => {
            matrix.troubles.push(format!("{}: {fault}", mutant.name));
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
        // A header that names no test does not say either how they fail.
        let any_way = [DiesBy::Assertion, DiesBy::Panic, DiesBy::Timeout];
        let dies = |result: &TestResult| match mutant.killed_by.is_empty() {
            true => any_way.iter().any(|way| dies(*way, result)),
            false => dies(mutant.dies_by, result),
        };
        of_suite(HIDDEN).any(|result| result.name == *test && dies(result))
    };
    let public_kills = of_suite(PUBLIC)
        .filter(|result| result.status != Status::Passed)
        .count();
    let results = of_suite(HIDDEN).map(|result| (result.name.clone(), result.clone()));
    matrix.rows.push(MatrixRow {
        points: score::points_of(exercise.kit.spec(), &results.collect()),
        dies_by: mutant.dies_by,
        costs: mutant.costs.unwrap_or_default(),
        says_cost: mutant.costs.is_some(),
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
