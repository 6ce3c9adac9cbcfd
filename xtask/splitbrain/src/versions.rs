//! Chooses the versions of a class's exercises. The gradebook remembers them, so that a later run
//! without `--syllabus` does not fall back to the full exercise.

use std::path::{Path, PathBuf};

use classroom::Run;
use commands::exit::Failure;
use commands::session::Session;
use course::Course;
use formats::version::Version;
use gradebook::{Gradebook, Rules};

use crate::class_files::{beside, open_gradebook, read_rules, rules_path};

/// Adds the versions of a class. Those of `--syllabus` and the `rules` must agree, and take
/// precedence over those of the `gradebooks`, which need not exist.
pub fn choose<'a>(
    course: Course,
    rules: &Rules,
    rules_path: &Path,
    gradebooks: impl IntoIterator<Item = &'a PathBuf>,
) -> Result<Course, Failure> {
    classroom::check_names(rules, &course).map_err(Failure::usage)?;
    let versions = rules.versions(&course);
    let with_rules = course.with_class_versions(rules_path, &versions);
    let mut course = with_rules.map_err(Failure::usage)?;
    for path in gradebooks.into_iter().filter(|path| path.is_file()) {
        course = recall(course, &open_gradebook(path)?)?;
    }
    Ok(course)
}

/// Reads the rules that are `named` or lie beside `class`, and adds the class's versions to the
/// `session`. This is for commands that have no `--gradebook`.
pub fn of_class(
    session: Session,
    named: Option<&Path>,
    class: &Path,
) -> Result<(Session, Rules), Failure> {
    let rules = read_rules(named, class)?;
    let path = rules_path(named, class);
    let gradebooks = [class, &path].map(|file| beside(file, "gradebook.db"));
    let session = session.map(|course| choose(course, &rules, &path, &gradebooks))?;
    Ok((session, rules))
}

/// Adds the gradebook's versions to the `course`, except where the command or the rules choose one.
pub fn recall(course: Course, gradebook: &Gradebook) -> Result<Course, Failure> {
    let stored = gradebook.versions().map_err(Failure::setup)?;
    course.or_versions(&stored).map_err(Failure::setup)
}

/// Stores the versions of the exercises that `run` has graded, and returns notes for the instructor.
pub fn remember(run: &Run, course: &Course, book: &mut Gradebook) -> Result<Vec<String>, Failure> {
    let has_syllabus = course.written().iter().any(|it| course.uses_syllabus(it));
    let mut notes = Vec::new();
    for name in run.exercises.iter().map(|exercise| &exercise.name) {
        if let Some(version) = course.chosen_version(name) {
            book.keep_version(name, version).map_err(Failure::setup)?;
        }
        match course.version_of(name) {
            Some(Version::Syllabus) => notes.push(format!(
                "`{name}` is graded as the syllabus prints it, which the gradebook remembers. To \
                 grade the full exercise instead, write `syllabus = false` under \
                 [exercises.{name}] in class.toml."
            )),
            None if has_syllabus => notes.push(format!(
                "`{name}` has no syllabus version, so it is graded as usual."
            )),
            _ => {}
        }
    }
    Ok(notes)
}
