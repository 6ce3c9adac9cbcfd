//! Reads a class's download and rosters.

use std::collections::HashMap;

use gradebook::{Gradebook, GradebookError, Student, StudentKey, TimeKinds};
use platforms::download::{Download, Platform};
use platforms::person::{Id, Person};
use platforms::roster::{Roster, attribute};

use crate::error::ClassError;
use crate::order::{Class, check_names};

/// The rosters and the download of a class. They are read before the gradebook is opened, so that
/// bad input changes nothing.
#[derive(Debug)]
pub struct Intake {
    pub(crate) roster: Option<Roster>,
    pub(crate) download: Download,
}

impl Intake {
    /// Reads the files that `class` names.
    ///
    /// Fails if one of them cannot be used, or an exercise is unknown.
    pub fn read(class: &Class<'_>) -> Result<Self, ClassError> {
        check_names(class.rules, class.course)?;
        for name in class.exercises {
            class.course.package_of(name)?;
        }
        let (roster, download) = class.open()?;
        Ok(Self { roster, download })
    }

    /// Returns which kinds of time the submissions have.
    pub fn kinds_of_time(&self) -> TimeKinds {
        let mut submissions = self.download.hand_ins.iter();
        // A submission has its time from the download if it can, and otherwise from the roster.
        let (has_times, has_zone) = match &self.roster {
            _ if submissions.any(|it| it.handed_in_at.is_some()) => {
                let is_gradescope = self.download.platform == Platform::Gradescope;
                (true, is_gradescope || self.download.push_log.is_some())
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

    /// Calls `check` with the gradebook as it would be with this class's students, and with those
    /// who have a submission, and then undoes that. A wrong id is thus refused before any work is
    /// done.
    ///
    /// The outer error says that the gradebook cannot be used; the inner one is that of `check`.
    pub fn rehearse<E>(
        &self,
        gradebook: &mut Gradebook,
        check: impl FnOnce(&Gradebook, &[StudentKey]) -> Result<(), E>,
    ) -> Result<Result<(), E>, GradebookError> {
        let found = attribute(self.download.clone(), self.roster.as_ref());
        let mut people: Vec<Person> = found
            .hand_ins
            .into_iter()
            .flat_map(|it| it.members)
            .collect();
        let submitters = people.len();
        people.extend(found.missing.into_iter().map(|it| it.person));
        gradebook.try_out(|gradebook| {
            let keys = gradebook.enrol(&people)?;
            Ok(check(gradebook, &keys[..submitters]))
        })?
    }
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
