//! The author's gate: the laws that make a verdict defensible, checked for every exercise.
//!
//! Checking a mutant takes several steps. The module `mutant` reads its patch, and folds it into
//! one shared binary if it changes only function bodies. `verify::mutants` then runs the public
//! tests and the hidden tests that its header names. `costs` and `essential` check what the mistake
//! costs, and `stories` plays each story on its mutant.

use std::time::Instant;

mod agreement;
mod at_home;
mod chapters;
mod costs;
mod deprecation;
mod essential;
mod first_build;
mod generated;
mod matrix;
mod messages;
mod mutants;
mod opening;
mod options;
mod outcome;
mod outline;
mod proposal;
mod reference;
mod render;
mod repeat;
mod report;
mod rows;
mod second_run;
mod starter_scores_zero;
mod static_checks;
mod stories;
mod stub_values;
mod student_result;
mod student_tests;
mod tasks;
mod test_order;
mod timed_tests;
mod under_test;
mod uses;
mod variants;
mod words;

pub use at_home::{AtHome, at_home};
pub use deprecation::deprecation_note;
pub use generated::{Generated, try_generated, try_generated_keeping_survivors, write_record};
pub use matrix::{matrix, matrix_for_headers, matrix_of};
pub use messages::{Messages, messages};
pub use options::Options;
pub use proposal::write_proposals;
pub use render::{render, render_matrix};
pub use report::{Breach, Counts, ExerciseReport, Law, Report};
pub use rows::{Matrix, MatrixRow};
pub use student_result::{GradedTest, GradedTests, Section};
pub use student_tests::{GradingError, TestsError, TestsGrader, grade_tests};

use opening::{chosen, open};
use under_test::ExerciseUnderTest;
use verdict::course::{Course, CourseError};
use verdict::parallel;

#[doc(hidden)]
pub use GradingError as GradingFault;
#[doc(hidden)]
pub use TestsError as TestsFault;

/// Runs the static checks of each exercise and opens it, in the order of the names: on as many
/// threads as there are jobs, since matching mutants keeps a processor busy.
fn all_opened(
    course: &Course,
    names: &[String],
    options: &Options,
) -> Vec<(ExerciseReport, Option<ExerciseUnderTest>)> {
    let threads = options.grading.jobs.clamp(1, names.len().max(1));
    parallel::map(threads, names, |name| {
        let mut report = ExerciseReport::new(name);
        let exercise = open(course, name, options, &mut report);
        (report, exercise)
    })
}

/// Checks every law for the exercises in `names`, or for all that there are.
///
/// # Errors
///
/// A name that the course does not know. Everything else is in the report.
pub fn verify(course: &Course, names: &[String], options: &Options) -> Result<Report, CourseError> {
    let began = Instant::now();
    let names = chosen(course, names)?;
    let mut exercises = Vec::new();
    let mut reports = Vec::new();
    for (report, exercise) in all_opened(course, &names, options) {
        exercises.extend(exercise.map(|exercise| (reports.len(), exercise)));
        reports.push(report);
    }
    let mut seen_at_home = vec![Vec::new(); reports.len()];
    for (index, mut outcome) in tasks::run(&exercises, options.grading.jobs) {
        seen_at_home[index].append(&mut outcome.seen_at_home);
        outcome.add_to(&mut reports[index]);
    }
    for (index, exercise) in &exercises {
        mutants::no_idle_test(exercise, &mut reports[*index]);
        let seen = &mut seen_at_home[*index];
        let deciding = essential::deciding(exercise);
        stories::add_rejected(exercise, deciding, seen, &mut reports[*index]);
        essential::check(exercise, seen, &mut reports[*index]);
        costs::check(exercise, &mut reports[*index]);
        generated::record::check(exercise, &mut reports[*index]);
    }
    for report in &mut reports {
        // Tasks end in any order.
        report.breaches.sort();
        report.tell_from(course.root());
    }
    Ok(Report {
        exercises: reports,
        course: agreement::of_course(course),
        elapsed: began.elapsed(),
    })
}
