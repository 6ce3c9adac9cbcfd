//! Chooses each exercise's version. The gradebook remembers it, so that a later run without
//! `--syllabus` does not fall back to the full exercise.

use std::path::{Path, PathBuf};

use classroom::Run;
use commands::args::ClassArgs;
use commands::exit::Failure;
use gradebook::{Gradebook, Rules};
use grader::course::Course;

/// Adds the versions of a class run. Those of `--syllabus` and the `rules` must agree, and take
/// precedence over the gradebook's, and then over those of the shards.
pub fn choose(
    course: Course,
    rules: &Rules,
    rules_path: &Path,
    gradebook: &Path,
    flags: &ClassArgs,
) -> Result<Course, Failure> {
    classroom::check_names(rules, &course).map_err(Failure::usage)?;
    let with_rules = course.with_versions(rules_path, rules.versions());
    let mut course = with_rules.map_err(Failure::usage)?;
    let shards = flags.results_of.iter().map(PathBuf::as_path);
    for path in [gradebook].into_iter().chain(shards) {
        if path.is_file() {
            course = recall(course, &Gradebook::open(path).map_err(Failure::usage)?)?;
        }
    }
    Ok(course)
}

/// Adds the gradebook's versions to the `course`, except where the command or the rules choose one.
pub fn recall(mut course: Course, gradebook: &Gradebook) -> Result<Course, Failure> {
    for name in course.syllabus_exercises() {
        if course.chosen_version(&name).is_none()
            && let Some(stored) = gradebook.chosen_version(&name).map_err(Failure::setup)?
        {
            let with_stored = course.with_versions(Path::new("the gradebook"), [(name, stored)]);
            course = with_stored.map_err(Failure::setup)?;
        }
    }
    Ok(course)
}

/// Stores the versions of the exercises that `run` has graded, and returns notes for the instructor.
pub fn remember(run: &Run, course: &Course, book: &mut Gradebook) -> Result<Vec<String>, Failure> {
    let mut notes = Vec::new();
    for name in run.exercises.iter().map(|exercise| &exercise.name) {
        let Some(is_syllabus) = course.chosen_version(name) else {
            continue;
        };
        book.keep_version(name, is_syllabus)
            .map_err(Failure::setup)?;
        if is_syllabus {
            notes.push(format!(
                "`{name}` is graded as the syllabus prints it, which the gradebook remembers. To \
                 grade the full exercise instead, write `syllabus = false` under \
                 [exercises.{name}] in class.toml."
            ));
        }
    }
    Ok(notes)
}

/// Warns of a version in the `rules` that has not been applied, and of attempts that do not count
/// because they were graded with the other version.
pub fn warnings(course: &Course, rules: &Rules, book: &Gradebook) -> Result<Vec<String>, Failure> {
    let mut warnings = Vec::new();
    for name in course.syllabus_exercises() {
        let stored = book.chosen_version(&name).map_err(Failure::setup)?;
        if let Some(&wanted) = rules.versions().get(&name)
            && wanted != stored.unwrap_or_default()
            && book.has_results(&name).map_err(Failure::setup)?
        {
            warnings.push(format!(
                "The rules say `syllabus = {wanted}` for `{name}`, but it was graded with the \
                 other version. To apply the rules, grade `{name}` again."
            ));
        }
        if stored.is_none() {
            continue;
        }
        let count = book.count_other_version(&name);
        if let count @ 1.. = count.map_err(Failure::setup)? {
            warnings.push(format!(
                "The other version of `{name}` was used for {count} of its attempts, which \
                 therefore do not count. Grade the downloads that contain them again."
            ));
        }
    }
    Ok(warnings)
}
