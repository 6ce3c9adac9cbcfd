//! `splitbrain correct`, which overrides a student's points until the correction is withdrawn.

use std::path::Path;

use classroom::{display_name, one_line};
use commands::args::{CorrectArgs, NewPoints};
use commands::exit::{Failure, SUCCESS};
use commands::output;
use commands::session::Session;
use gradebook::Gradebook;
use gradebook::rules::COURSE_MAXIMUM;
use verdict::score::Points;

use crate::class_files::open_gradebook;

/// Enters the correction, or withdraws it if no points are given.
pub fn run(arguments: &CorrectArgs, session: Session) -> Result<u8, Failure> {
    let exercise = session
        .course()
        .package_of(&arguments.exercise)
        .map_err(Failure::usage)?;
    let mut gradebook = open_existing_gradebook(&arguments.gradebook)?;
    let student = gradebook
        .student(&arguments.student)
        .map_err(Failure::usage)?;

    let name = one_line(&display_name(&student.person));
    let message = match (arguments.points, &arguments.reason) {
        (Some(new), Some(reason)) => {
            let reported = gradebook.reported(exercise).map_err(Failure::setup)?;
            let before = reported.get(&student.key).and_then(|it| it.points);
            let points = match (new, before) {
                (NewPoints::Exactly(points), _) => Points::from(points),
                (NewPoints::ChangedBy(change), Some(before)) => {
                    Points::from((f64::from(before) + change).clamp(0.0, COURSE_MAXIMUM))
                }
                (NewPoints::ChangedBy(_), None) => {
                    return Err(Failure::usage(format!(
                        "{name} has no settled points for `{exercise}` to change; grade the class \
                         and settle what it lists, or give the new points without a sign"
                    )));
                }
            };
            let reason = reason.trim();
            let corrected = match new {
                NewPoints::Exactly(_) => gradebook.correct(student.key, exercise, points, reason),
                NewPoints::ChangedBy(_) => gradebook.adjust(student.key, exercise, points, reason),
            };
            corrected.map_err(Failure::setup)?;
            let before = before.map_or(String::new(), |before| format!(" instead of {before}"));
            format!("{name} now has {points} of 100 points for `{exercise}`{before}")
        }
        _ => {
            let existed = gradebook
                .withdraw_correction(student.key, exercise)
                .map_err(Failure::setup)?;
            if existed {
                format!(
                    "withdrew the correction of {name} for `{exercise}`: the points that they \
                     have earned count again"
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
    open_gradebook(path)
}
