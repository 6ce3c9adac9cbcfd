//! Distinguishes students whose work was not graded from those who submitted nothing.

use gradebook::{Directory, Pending, Student, Ungraded};
use platforms::download::{HandIn, LeftAside};
use platforms::person::IdKind;
use platforms::roster::Enrolled;

/// Returns why a `student` without a submission in the download may have one all the same, or may
/// need none. `unidentified` describes a submission whose authors are not all known.
pub(crate) fn of_missing(
    student: &Enrolled,
    left_aside: &[LeftAside],
    unidentified: Option<&str>,
) -> Option<Pending> {
    let is_left_aside = has_work_left_aside(student, left_aside);
    let reason = match unidentified {
        Some(detail) if !is_left_aside => {
            return Some(Pending::new(Ungraded::MaybeUnidentified, detail));
        }
        _ if student.has_submitted && !is_left_aside => Ungraded::NotInDownload,
        _ if student.has_points => Ungraded::GradedOnPlatform,
        _ if is_left_aside => Ungraded::LeftAside,
        _ if student.is_excused => Ungraded::MaybeExcused,
        _ => return None,
    };
    Some(Pending {
        submitted_at: student.handed_in_at,
        ..Pending::new(reason, "")
    })
}

/// Returns the student whom the name of a `submission` means, although the roster has no match.
pub(crate) fn find_author<'a>(
    submission: &HandIn,
    directory: &Directory<'a>,
) -> Option<&'a Student> {
    let ids = submission.members.iter().flat_map(|member| &member.ids);
    // The same participant number may be another student's in each assignment.
    let mut ids = ids.filter(|id| id.kind != IdKind::MoodleParticipant);
    ids.find_map(|id| directory.find(&id.text).ok().filter(|it| it.is_named()))
}

/// Returns whether Moodle's download has ungraded work by this student, such as a draft or online
/// text.
fn has_work_left_aside(student: &Enrolled, left_aside: &[LeftAside]) -> bool {
    // Moodle strips some punctuation from folder names.
    let letters =
        |text: &str| -> String { text.chars().filter(|char| char.is_alphanumeric()).collect() };
    let number = student.person.id(IdKind::MoodleParticipant);
    let has_worked = student.is_draft || student.handed_in_at.is_some() || student.late.is_some();
    let owners = left_aside
        .iter()
        .filter_map(|aside| aside.path.split_once("_assignsubmission_"));
    let mut owners = owners.map(|(owner, _)| owner.rsplit_once('_').unwrap_or((owner, "")));
    has_worked
        && owners.any(|(name, id)| {
            // In team work, the number in a folder's name is the team's.
            match &student.group {
                Some(group) if letters(name).ends_with(&letters(group)) => true,
                Some(_) if !letters(name).ends_with(&letters(&student.person.name)) => false,
                _ => number.is_some_and(|number| number.text == id),
            }
        })
}
