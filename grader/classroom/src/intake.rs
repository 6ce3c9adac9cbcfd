//! Reads a class's download and rosters, and later records their metadata in the gradebook.

use std::collections::{BTreeMap, HashMap};

use gradebook::{Enrolment, Gradebook, GradebookError, Student, StudentKey, Ungraded};
use grader::course::Exercise;
use jiff::Timestamp;
use platforms::download::Download;
use platforms::person::{Id, IdKind, Person};
use platforms::roster::Roster;

use crate::error::ClassError;
use crate::order::{Class, check_names};
use crate::upload::saved_at;

/// The rosters and the download of a class. They are read before the gradebook is opened, so that
/// bad input changes nothing.
#[derive(Debug)]
pub struct Intake {
    pub(crate) roster: Option<Roster>,
    pub(crate) download: Download,
    /// When the download was saved. It cannot contain later submissions.
    pub(crate) saved_at: Timestamp,
}

impl Intake {
    /// Reads the files that `class` names.
    ///
    /// # Errors
    ///
    /// One of them cannot be used, or an exercise is unknown.
    pub fn read(class: &Class<'_>) -> Result<Self, ClassError> {
        check_names(class.rules, class.course)?;
        for name in class.exercises {
            class.course.package_of(name)?;
        }
        let (roster, download) = class.open()?;
        let now = Timestamp::now();
        Ok(Self {
            roster,
            download,
            // A folder's modification time does not reflect changes in its subfolders.
            saved_at: if class.path.is_file() {
                saved_at(class.path).min(now)
            } else {
                now
            },
        })
    }
}

/// Stores what a run knows about `exercises` besides the attempts: why the `ungraded` have no
/// verdict, the extensions and groups of the `roster`, and the time of the download.
pub(crate) fn record(
    gradebook: &mut Gradebook,
    exercises: &[Exercise],
    ungraded: &[(&Person, Ungraded)],
    roster: Option<&Roster>,
    saved_at: Timestamp,
) -> Result<(), GradebookError> {
    let students = gradebook.students()?;
    let keys = Keys::new(&students);
    let ungraded = ungraded
        .iter()
        .filter_map(|&(person, reason)| Some((keys.find(person)?, reason)));
    let ungraded: BTreeMap<StudentKey, Ungraded> = ungraded.collect();
    let rows = roster.iter().flat_map(|roster| &roster.people);
    let rows: Vec<_> = rows
        .filter_map(|row| Some((keys.find(&row.person)?, row)))
        .collect();

    for exercise in exercises {
        let known = gradebook.enrolments(&exercise.name)?;
        let is_newest = gradebook.downloaded_at(&exercise.name)? <= Some(saved_at);
        let mut enrolments = BTreeMap::new();
        for &(key, row) in &rows {
            let mut enrolment = Enrolment::default();
            // Only Moodle's worksheet shows extensions, so no other roster can withdraw one, and
            // neither can an old download. The same goes for the group, through which a student can
            // have an extension.
            let can_withdraw = is_newest && row.person.id(IdKind::MoodleParticipant).is_some();
            let earlier = match known.get(&key) {
                Some(earlier) if !can_withdraw => earlier.clone(),
                _ => Enrolment::default(),
            };
            enrolment.group = row.group.clone().or(earlier.group);
            enrolment.extended_until = row.extended_until.max(earlier.extended_until);
            enrolments.insert(key, enrolment);
        }
        gradebook.set_ungraded(&exercise.name, &ungraded)?;
        gradebook.keep_download(&exercise.name, saved_at, &enrolments)?;
    }
    gradebook.remove_placeholders()
}

/// An index of the students' keys by their current ids.
pub(crate) struct Keys<'a>(HashMap<&'a Id, StudentKey>);

impl<'a> Keys<'a> {
    pub(crate) fn new(students: &'a [Student]) -> Self {
        let mut keys = HashMap::new();
        for student in students {
            keys.extend(student.person.ids.iter().map(|id| (id, student.key)));
        }
        Self(keys)
    }

    /// Looks a person up by their ids. An id that is valid for only one assignment is used only if
    /// they have no other.
    pub(crate) fn find(&self, person: &Person) -> Option<StudentKey> {
        let mut ids = person.best_ids().into_iter();
        ids.find_map(|id| self.0.get(id).copied())
    }
}
