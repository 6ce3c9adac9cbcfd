//! `splitbrain correct`, which overrides a student's points until the correction is withdrawn.

use std::path::Path;

use commands::args::CorrectArgs;
use commands::exit::{Failure, SUCCESS};
use commands::host::Host;
use commands::output;
use commands::session::Session;
use gradebook::{Correction, Gradebook, Student};
use jiff::Timestamp;

/// Enters the correction, or withdraws it if no points are given.
pub fn run(arguments: &CorrectArgs, host: &dyn Host) -> Result<u8, Failure> {
    let session = Session::new(host)?;
    let exercise = session
        .course()
        .package_of(&arguments.exercise)
        .map_err(Failure::usage)?;
    let mut gradebook = open_existing_gradebook(&arguments.gradebook)?;
    let student = gradebook
        .student(&arguments.student)
        .map_err(Failure::usage)?;

    let name = name_or_id(&student);
    let message = match (arguments.points, &arguments.reason) {
        (Some(points), Some(reason)) => {
            let correction = Correction {
                points: points.into(),
                reason: reason.trim().to_owned(),
                made_at: Timestamp::now(),
            };
            let corrected = gradebook.correct(student.key, exercise, &correction);
            corrected.map_err(Failure::setup)?;
            format!(
                "{name} now has {points} of 100 points for `{exercise}`, regardless of the test \
                 results"
            )
        }
        _ => {
            let existed = gradebook
                .withdraw_correction(student.key, exercise)
                .map_err(Failure::setup)?;
            if existed {
                format!(
                    "withdrew the correction of {name} for `{exercise}`: the points from the \
                     tests count again"
                )
            } else {
                format!("{name} had no correction for `{exercise}`; nothing has changed")
            }
        }
    };
    output::print(&format!(
        "{message}\nGrade the class again to write the updated files; this takes seconds.\n"
    ))?;
    Ok(SUCCESS)
}

/// Opens a gradebook, but fails instead of creating a new one.
pub fn open_existing_gradebook(path: &Path) -> Result<Gradebook, Failure> {
    if !path.is_file() {
        return Err(Failure::usage(format!(
            "there is no gradebook {}; `grade` creates it next to the class's folder or zip, so \
             pass that file with --gradebook",
            path.display()
        )));
    }
    Gradebook::open(path).map_err(Failure::usage)
}

fn name_or_id(student: &Student) -> String {
    match student.person.name.as_str() {
        "" => student
            .person
            .ids
            .first()
            .map_or(String::new(), ToString::to_string),
        name => name.to_owned(),
    }
}
