//! `splitbrain correct`, which overrides the points of a student or a team until the correction is
//! withdrawn.

use classroom::{display_name, one_line};
use commands::args::{CorrectArgs, NewPoints};
use commands::exit::{Failure, SUCCESS};
use commands::output;
use commands::session::Session;
use gradebook::rules::COURSE_MAXIMUM;
use gradebook::{Directory, Gradebook, Student};
use verdict::score::Points;

use crate::term::Location;

/// Enters the correction, or withdraws it if no points are given.
pub fn run(arguments: &CorrectArgs, session: Session) -> Result<u8, Failure> {
    let exercise = session
        .course()
        .package_of(&arguments.exercise)
        .map_err(Failure::usage)?;
    let term = Location::of_term(&arguments.term)?.open_existing(session.course())?;
    let mut gradebook = term.gradebook;
    let students = find(&arguments.student, exercise, &gradebook)?;

    let messages = gradebook.all_or_nothing(|gradebook| {
        let messages = students
            .iter()
            .map(|student| match (arguments.points, &arguments.reason) {
                (Some(new), Some(reason)) => {
                    enter(gradebook, student, exercise, new, reason.trim())
                }
                _ => withdraw(gradebook, student, exercise),
            });
        messages.collect::<Result<Vec<String>, Failure>>()
    });
    output::print(&format!(
        "{}\nGrade the class again to write the updated files; this takes seconds.\n",
        messages??.join("\n")
    ))?;
    Ok(SUCCESS)
}

/// Returns the student with this `name`, or else the members of that team in the `exercise`.
fn find(name: &str, exercise: &str, gradebook: &Gradebook) -> Result<Vec<Student>, Failure> {
    let mut students = gradebook.students()?;
    let team = gradebook.team(exercise, name)?;
    let groups = gradebook.groups()?;
    match Directory::with_groups(&students, &groups).find(name) {
        // A team's folder may be named after one of its members.
        Ok(student) => return Ok(vec![student.clone()]),
        Err(error) if team.is_empty() => return Err(Failure::usage(error)),
        Err(_) if gradebook.has_several_teams(exercise, name)? => {
            return Err(Failure::usage(format!(
                "several teams are called `{}` in `{exercise}`; correct each member instead",
                one_line(name)
            )));
        }
        Err(_) => students.retain(|student| team.contains(&student.key)),
    }
    Ok(students)
}

fn enter(
    gradebook: &mut Gradebook,
    student: &Student,
    exercise: &str,
    new: NewPoints,
    reason: &str,
) -> Result<String, Failure> {
    let name = one_line(&display_name(&student.person));
    let mut reported = gradebook.reported(exercise)?;
    let reported = reported.remove(&student.key).unwrap_or_default();
    let points = match (new, reported.points) {
        (NewPoints::Exactly(points), _) => {
            gradebook.correct(student.key, exercise, points.into(), reason)?;
            Points::from(points)
        }
        (NewPoints::ChangedBy(change), Some(before)) => {
            let points = Points::from((f64::from(before) + change).clamp(0.0, COURSE_MAXIMUM));
            if let Some(cap) = reported.cap.filter(|cap| before <= *cap && *cap < points) {
                return Err(Failure::usage(format!(
                    "{name} can have at most {cap} points for `{exercise}`, because of an essential \
                     rule or a required check; to overrule that cap, give the points without a sign, \
                     as {points}"
                )));
            }
            gradebook.adjust(student.key, exercise, points, reason)?;
            points
        }
        (NewPoints::ChangedBy(_), None) => {
            return Err(Failure::usage(format!(
                "{name} has no settled points for `{exercise}` to change; grade the class and settle \
                 what it lists, or give the new points without a sign"
            )));
        }
    };
    if reported.points == Some(points) {
        return Ok(format!(
            "{name} still has {points} of 100 points for `{exercise}`"
        ));
    }
    let before = reported
        .points
        .map_or(String::new(), |before| format!(" instead of {before}"));
    Ok(format!(
        "{name} now has {points} of 100 points for `{exercise}`{before}"
    ))
}

fn withdraw(
    gradebook: &mut Gradebook,
    student: &Student,
    exercise: &str,
) -> Result<String, Failure> {
    let name = one_line(&display_name(&student.person));
    Ok(if gradebook.withdraw_correction(student.key, exercise)? {
        format!(
            "withdrew the correction of {name} for `{exercise}`: the points that they have earned \
             count again"
        )
    } else {
        format!("{name} had no correction for `{exercise}`; nothing has changed")
    })
}
