//! Prepares the file of `--grades`, and records in the gradebook what it holds.

use std::path::Path;

use classroom::tables::GradesError;
use classroom::{Overwrite, Run, Standings, Upload};
use commands::args::ClassArgs;
use commands::exit::Failure;
use gradebook::{Directory, Gradebook, Rules};
use platforms::grades::Records;

/// The students that the flags name.
pub fn students(arguments: &ClassArgs, gradebook: &Gradebook) -> Result<Overwrite, Failure> {
    if arguments.overwrite_all {
        return Ok(Overwrite::All);
    }
    let known = gradebook.students().map_err(Failure::setup)?;
    let directory = Directory::new(&known);
    let students = arguments
        .overwrite
        .iter()
        .map(|id| match directory.find(id) {
            Ok(student) => Ok(student.key),
            Err(error) => Err(Failure::usage(format!("--overwrite: {error}"))),
        });
    Ok(Overwrite::Students(students.collect::<Result<_, _>>()?))
}

/// Refuses the flags that turn out to be wrong only once the hand-ins and their students are known.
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
    students(arguments, gradebook).map(drop)
}

/// The file of `--grades`, or why it takes no grades. Without that flag, a worksheet among the
/// rosters still tells the feedback which grades stay in Moodle; nothing is recorded then.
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
        let lists = arguments
            .roster
            .iter()
            .filter(|_| arguments.feedback.is_some() && !records.is_empty());
        let mut uploads = lists.flat_map(|list| fill(list, None, &mut records.clone()));
        return Ok(uploads.find(|upload| upload.platform == "Moodle").map(Ok));
    };
    let upload = fill(file, arguments.column.as_deref(), &mut records);
    if upload.is_ok() {
        gradebook
            .keep_upload_records(exercise, &records)
            .map_err(Failure::setup)?;
    }
    Ok(Some(upload))
}
