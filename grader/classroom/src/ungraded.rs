//! Distinguishes students whose work was not graded from those who submitted nothing.

use gradebook::Ungraded;
use jiff::Timestamp;
use platforms::download::LeftAside;
use platforms::person::{IdKind, Person};
use platforms::roster::{Attribution, Enrolled};

use crate::message::truncate;

/// A student who has, or may have, a submission that the run has not graded.
pub(crate) struct Absence {
    pub(crate) person: Person,
    pub(crate) reason: Ungraded,
    /// The particulars, for the instructor.
    pub(crate) detail: String,
    /// When the roster says that the student submitted.
    pub(crate) submitted_at: Option<Timestamp>,
}

impl Absence {
    pub(crate) fn new(person: &Person, reason: Ungraded, detail: &str) -> Self {
        Self {
            person: person.clone(),
            reason,
            detail: detail.to_owned(),
            submitted_at: None,
        }
    }

    /// Returns why a `student` without a submission in the download may have one all the same.
    /// `unidentified` is the result of [`describe_unidentified`].
    pub(crate) fn of_missing(
        student: &Enrolled,
        left_aside: &[LeftAside],
        unidentified: Option<&str>,
    ) -> Option<Self> {
        let (reason, detail) = match unidentified {
            _ if has_work_left_aside(student, left_aside) => (Ungraded::LeftAside, ""),
            Some(detail) => (Ungraded::MaybeUnidentified, detail),
            None if student.has_submitted => (
                Ungraded::NotInDownload,
                "the roster says that this work was submitted",
            ),
            None => return None,
        };
        Some(Self {
            submitted_at: student.handed_in_at,
            ..Self::new(&student.person, reason, detail)
        })
    }
}

/// Describes the first submission whose authors are not all known, if there is one.
pub(crate) fn describe_unidentified(found: &Attribution) -> Option<String> {
    let unmatched = found.unclear.iter().filter(|it| !it.has_known_authors);
    let unmatched = unmatched.map(|it| (&it.hand_in.label, "matches no student"));
    let hidden = "is anonymous; show the names on the platform, and download again";
    let hidden = found.hidden.iter().map(|label| (label, hidden));
    let of_group = "seems to be a group's, but only its uploader is known; pass a --roster with \
                    a column `group`";
    let of_group = found.open_groups.iter().map(|label| (label, of_group));
    let (label, problem) = unmatched.chain(hidden).chain(of_group).next()?;
    Some(format!("`{}` {problem}", truncate(label)))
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
            student
                .group
                .as_deref()
                .is_some_and(|group| letters(name).ends_with(&letters(group)))
                || number.is_some_and(|number| number.text == id)
        })
}
