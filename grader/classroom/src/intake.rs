//! Reads a class's download and rosters, and later records their metadata in the gradebook.

use std::collections::{BTreeMap, HashMap};
use std::path::Path;

use gradebook::{Enrolment, Gradebook, GradebookError, Student, StudentKey, TimeKinds, Ungraded};
use grader::course::Exercise;
use jiff::Timestamp;
use platforms::download::{Download, Platform};
use platforms::person::{Id, IdKind, Person};
use platforms::roster::{Roster, attribute};
use walkdir::WalkDir;

use crate::error::ClassError;
use crate::order::{Class, check_names};
use crate::ungraded::Absence;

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
        Ok(Self {
            roster,
            download,
            saved_at: last_change(class.path).min(Timestamp::now()),
        })
    }

    /// Returns which kinds of time the submissions have.
    #[must_use]
    pub fn kinds_of_time(&self) -> TimeKinds {
        let mut submissions = self.download.hand_ins.iter();
        // A submission has its time from the download if it can, and otherwise from the roster.
        let (has_times, has_zone) = match &self.roster {
            _ if submissions.any(|it| it.handed_in_at.is_some()) => {
                (true, self.download.platform == Platform::Gradescope)
            }
            Some(roster) => (
                roster.people.iter().any(|it| it.handed_in_at.is_some()),
                roster.times_have_zone,
            ),
            None => (false, false),
        };
        TimeKinds {
            local: has_times && !has_zone,
            zoned: has_times && has_zone,
        }
    }

    /// Calls `check` on the gradebook as it would be with this class's students, and then undoes
    /// that. A wrong id is thus refused before any work is done.
    ///
    /// # Errors
    ///
    /// The outer error says that the gradebook cannot be used; the inner one is that of `check`.
    pub fn rehearse<E>(
        &self,
        gradebook: &mut Gradebook,
        check: impl FnOnce(&Gradebook) -> Result<(), E>,
    ) -> Result<Result<(), E>, GradebookError> {
        let found = attribute(self.download.clone(), self.roster.as_ref());
        let members = found.hand_ins.into_iter().flat_map(|it| it.members);
        let missing = found.missing.into_iter().map(|it| it.person);
        let people: Vec<Person> = members.chain(missing).collect();
        gradebook.try_out(|gradebook| gradebook.enrol(&people).map(|_| check(gradebook)))?
    }
}

/// Returns when a download was saved. For a folder, that is the newest change to anything in it.
fn last_change(download: &Path) -> Timestamp {
    let entries = WalkDir::new(download).into_iter().flatten();
    let times = entries.filter_map(|entry| entry.metadata().ok()?.modified().ok());
    let newest = times.max().and_then(|time| Timestamp::try_from(time).ok());
    newest.unwrap_or_else(Timestamp::now)
}

/// Stores what a run knows about `exercises` besides the attempts: the `absences`, the extensions
/// and groups of the `roster`, and the time of the download.
pub(crate) fn record(
    gradebook: &mut Gradebook,
    exercises: &[Exercise],
    absences: &[Absence],
    roster: Option<&Roster>,
    saved_at: Timestamp,
) -> Result<(), GradebookError> {
    let students = gradebook.students()?;
    let keys = Keys::new(&students);
    let rows = roster.iter().flat_map(|roster| &roster.people);
    let rows: BTreeMap<_, _> = rows
        .filter_map(|row| Some((keys.find(&row.person)?, row)))
        .collect();
    let other_sections: Vec<StudentKey> = students
        .iter()
        .filter(|it| roster.is_some() && it.is_listed && !rows.contains_key(&it.key))
        .map(|student| student.key)
        .collect();

    for exercise in exercises {
        let name = &exercise.name;
        let mut ungraded = BTreeMap::new();
        for absence in absences {
            if let Some(key) = keys.find(&absence.person)
                && !was_graded_before(gradebook, name, key, absence)?
            {
                ungraded.insert(key, (absence.reason, absence.detail.as_str()));
            }
        }
        gradebook.set_ungraded(name, &ungraded, &other_sections)?;

        let known = gradebook.enrolments(name)?;
        let downloaded_at = gradebook.downloaded_at(name)?;
        let mut enrolments = BTreeMap::new();
        for (&key, row) in &rows {
            let mut enrolment = known.get(&key).cloned().unwrap_or_default();
            // Only Moodle's worksheet shows extensions, so no other roster can withdraw one, and
            // neither can an old download. The same goes for the group, through which a student can
            // have an extension.
            let is_newest = enrolment.downloaded_at.max(downloaded_at) <= Some(saved_at);
            if is_newest && row.person.id(IdKind::MoodleParticipant).is_some() {
                enrolment = Enrolment::default();
            }
            enrolment.group = row.group.clone().or(enrolment.group);
            enrolment.extended_until = row.extended_until.max(enrolment.extended_until);
            enrolment.downloaded_at = enrolment.downloaded_at.max(Some(saved_at));
            enrolments.insert(key, enrolment);
        }
        match roster {
            Some(_) => gradebook.keep_enrolments(name, &enrolments)?,
            None => gradebook.keep_download(name, saved_at)?,
        }
    }
    gradebook.remove_placeholders()
}

/// Returns whether a submission that this download lacks has come with an earlier one.
fn was_graded_before(
    gradebook: &Gradebook,
    exercise: &str,
    student: StudentKey,
    absence: &Absence,
) -> Result<bool, GradebookError> {
    if absence.reason != Ungraded::NotInDownload {
        return Ok(false);
    }
    let attempts = gradebook.attempts_of(exercise, student)?;
    Ok(attempts
        .iter()
        .any(|attempt| attempt.times.last().copied() >= absence.submitted_at))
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
