//! Finds the exercises to verify and prepares them.

use super::options::Options;
use super::report::{ExerciseReport, Law};
use super::static_checks;
use super::under_test::ExerciseUnderTest;
use verdict::course::{Course, CourseError};
use verdict::grade::{Prepared, PreparedError};

/// The packages that `names` stand for; all that there are, if there are none.
pub(super) fn chosen(course: &Course, names: &[String]) -> Result<Vec<String>, CourseError> {
    if names.is_empty() {
        return Ok(course.written().into_iter().map(str::to_owned).collect());
    }
    names
        .iter()
        .map(|name| course.package_of(name).map(str::to_owned))
        .collect()
}

/// Checks the files of an exercise, and prepares it for the tests.
pub(super) fn open(
    course: &Course,
    name: &str,
    options: &Options,
    report: &mut ExerciseReport,
) -> Option<ExerciseUnderTest> {
    static_checks::check(course, name, report);
    let exercise = match course.exercise(name) {
        Ok(exercise) => exercise,
        Err(fault) => {
            report.breach(Law::Agreement, "its spec", fault.to_string());
            return None;
        }
    };
    options.grading.report_step(name, "preparing");
    let mut prepared = match Prepared::of(course, &exercise) {
        Ok(prepared) => prepared,
        Err(PreparedError::Compile(fault)) => {
            report.fault = Some(fault.to_string());
            return None;
        }
        Err(fault) => {
            report.breach(Law::Agreement, name, fault.to_string());
            return None;
        }
    };
    if options.grading.jobs == 1 {
        prepared.kit.recipe = prepared.kit.recipe.on_one_processor();
    }
    let mut places = course.outline().exercises.iter();
    let is_core = places.any(|place| place.package == name && place.core);
    ExerciseUnderTest::open(prepared, is_core, options, report)
}
