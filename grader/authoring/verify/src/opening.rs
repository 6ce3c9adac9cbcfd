//! Finds the exercises to verify and prepares them.

use builds::report::ExerciseReport;
use builds::under_test::{ExerciseUnderTest, Options};
use course::{Course, CourseError};

use super::static_checks;

/// Resolves `names` to packages. An empty list selects every exercise.
pub(super) fn resolve_names(course: &Course, names: &[String]) -> Result<Vec<String>, CourseError> {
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
    ExerciseUnderTest::open(course, name, options, report)
}
