//! Distinguishes students whose work was not graded from those who submitted nothing.

use platforms::download::LeftAside;
use platforms::person::IdKind;
use platforms::roster::Enrolled;

/// Returns whether Moodle's download has ungraded work by this student, such as a draft or online
/// text.
pub(crate) fn has_work_left_aside(student: &Enrolled, left_aside: &[LeftAside]) -> bool {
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
            student
                .group
                .as_deref()
                .is_some_and(|group| letters(name).ends_with(&letters(group)))
                || number.is_some_and(|number| number.text == id)
        })
}
