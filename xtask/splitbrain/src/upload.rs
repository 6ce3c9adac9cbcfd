//! Prepares the file of `--grades`, and records in the gradebook what it holds.

use std::path::Path;

use classroom::tables::GradesError;
use classroom::{Overwrite, Standings};
use commands::args::ClassArgs;
use commands::exit::Failure;
use gradebook::{Directory, Gradebook, Rules};
use platforms::grades::Filled;

/// Resolves `--overwrite` and `--overwrite-all` to the students whose grades may be replaced.
pub fn students_to_overwrite(
    arguments: &ClassArgs,
    gradebook: &Gradebook,
) -> Result<Overwrite, Failure> {
    if arguments.overwrite_all {
        return Ok(Overwrite::All);
    }
    let known = gradebook.students().map_err(Failure::setup)?;
    let directory = Directory::new(&known);
    let students = arguments
        .overwrite
        .iter()
        .map(|id| directory.find(id).map(|student| student.key))
        .collect::<Result<_, _>>()
        .map_err(|error| Failure::usage(format!("--overwrite: {error}")))?;
    Ok(Overwrite::Students(students))
}

/// Checks the flags of an upload against the `exercises` that are graded, the `maximum` in its file,
/// and the students in the gradebook.
pub fn check(
    arguments: &ClassArgs,
    exercises: &[&str],
    rules: &Rules,
    maximum: Option<f64>,
    gradebook: &Gradebook,
) -> Result<(), Failure> {
    let Some(file) = &arguments.grades else {
        return Ok(());
    };
    if exercises.iter().any(|name| *name != exercises[0]) {
        return Err(Failure::usage(GradesError::SeveralExercises {
            path: file.clone(),
            exercises: exercises.join(", "),
        }));
    }
    if let (Some(name), Some(theirs)) = (exercises.first(), maximum)
        && let Some(ours) = rules.inherited_maximum(name).filter(|ours| *ours != theirs)
    {
        return Err(Failure::usage(format!(
            "{} gives {theirs} points for `{name}`, but the `maximum` at the top of class.toml is \
             {ours}; write the one that you mean under [exercises.{name}]",
            file.display()
        )));
    }
    students_to_overwrite(arguments, gradebook).map(drop)
}

/// Fills in the `file` of `--grades`. The inner error says why it cannot take the grades.
pub fn fill(
    file: &Path,
    arguments: &ClassArgs,
    standings: &[Standings],
    rules: &Rules,
    gradebook: &mut Gradebook,
) -> Result<Result<Filled, GradesError>, Failure> {
    let overwrite = students_to_overwrite(arguments, gradebook)?;
    let exercise = standings.first().map_or("", |one| &one.exercise.name);
    let mut records = gradebook.upload_records(exercise).map_err(Failure::setup)?;
    let column = arguments.column.as_deref();
    let filled = classroom::fill_grades(file, column, standings, rules, &overwrite, &mut records);
    if filled.is_ok() {
        gradebook
            .keep_upload_records(exercise, &records)
            .map_err(Failure::setup)?;
    }
    Ok(filled)
}
