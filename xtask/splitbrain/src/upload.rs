//! Prepares the file of `--grades`, and records in the gradebook what it holds.

use std::path::Path;

use classroom::tables::GradesError;
use classroom::{Overwrite, Run, Standings, Upload};
use commands::args::ClassArgs;
use commands::exit::Failure;
use gradebook::{Directory, Gradebook, Rules};
use platforms::download::Platform;
use platforms::grades::Records;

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

/// Checks the flags that can only be validated once the submissions and students are known.
pub fn check(arguments: &ClassArgs, run: &Run, gradebook: &Gradebook) -> Result<(), Failure> {
    let Some(file) = &arguments.grades else {
        return Ok(());
    };
    if run.exercises.len() > 1 {
        let names = run.exercises.iter().map(|exercise| exercise.name.as_str());
        return Err(Failure::usage(GradesError::SeveralExercises {
            path: file.clone(),
            exercises: names.collect::<Vec<_>>().join(", "),
        }));
    }
    students_to_overwrite(arguments, gradebook).map(drop)
}

/// Fills in the file of `--grades`. The inner error says why that file cannot take the grades.
///
/// Without that flag, a Moodle worksheet among the rosters is filled in instead, so that the
/// feedback can show the grades that stay in Moodle. Nothing is recorded in that case.
pub fn prepare(
    arguments: &ClassArgs,
    standings: &[Standings],
    rules: &Rules,
    overwrite: &Overwrite,
    gradebook: &mut Gradebook,
) -> Result<Option<Result<Upload, GradesError>>, Failure> {
    let exercise = standings.first().map_or("", |one| &one.exercise.name);
    let mut records: Records = gradebook.upload_records(exercise).map_err(Failure::setup)?;
    let fill = |file: &Path, column: Option<&str>, records: &mut Records| {
        Upload::new(file, column, standings, rules, overwrite, records)
    };

    let Some(file) = &arguments.grades else {
        if arguments.feedback.is_none() || records.is_empty() {
            return Ok(None);
        }
        // A roster that cannot take grades is only a list of participants.
        let worksheet = arguments
            .roster
            .iter()
            .filter_map(|roster| fill(roster, None, &mut records.clone()).ok())
            .find(|upload| upload.destination == Platform::Moodle);
        return Ok(worksheet.map(Ok));
    };

    let upload = fill(file, arguments.column.as_deref(), &mut records);
    if upload.is_ok() {
        gradebook
            .keep_upload_records(exercise, &records)
            .map_err(Failure::setup)?;
    }
    Ok(Some(upload))
}
