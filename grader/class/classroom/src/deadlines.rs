//! Finds each student's deadlines from the rules and their extensions.

use std::collections::{BTreeMap, BTreeSet};

use gradebook::rules::Conditions;
use gradebook::{Attempt, Directory, Enrolment, Rules, Student, StudentKey};
use jiff::{Timestamp, ZonedDateTime};
use platforms::person::IdKind;

/// The rules' extensions, matched with the students.
pub(crate) struct Deadlines<'a> {
    rules: &'a Rules,
    /// How the extensions name each student.
    names: BTreeMap<StudentKey, Vec<&'a str>>,
    /// The groups that the extensions name.
    extended_groups: BTreeSet<&'a str>,
}

impl<'a> Deadlines<'a> {
    pub(crate) fn new(rules: &'a Rules, directory: &Directory<'_>) -> Self {
        let mut names: BTreeMap<StudentKey, Vec<&str>> = BTreeMap::new();
        let mut extended_groups = BTreeSet::new();
        for name in rules.students_with_extensions() {
            if directory.is_group(name) {
                extended_groups.insert(name.trim());
            }
            if let Ok(student) = directory.find(name) {
                names.entry(student.key).or_default().push(name);
            }
        }
        Self {
            rules,
            names,
            extended_groups,
        }
    }

    /// Returns the sort key for spending late days: by deadline, with exercises that have none
    /// last.
    pub(crate) fn order(&self, exercise: &str) -> (bool, Option<Timestamp>) {
        let due = self.rules.due(exercise).map(|due| due.timestamp());
        (due.is_none(), due)
    }

    /// Returns an exercise's deadline without extensions.
    pub(crate) fn of_class(&self, exercise: &str) -> Option<ZonedDateTime> {
        self.rules.due(exercise)
    }

    /// Returns the names under which a student can have an extension, including those of the groups
    /// that made their `attempts`.
    pub(crate) fn names<'n>(
        &'n self,
        student: &'n Student,
        enrolment: Option<&'n Enrolment>,
        attempts: &'n [Attempt],
    ) -> Vec<&'n str> {
        let mut ids = Vec::new();
        for id in student.ids() {
            // An extension for the group `7` is not meant for participant 7.
            let text = id.text.as_str();
            if id.kind != IdKind::MoodleParticipant || !self.extended_groups.contains(text) {
                ids.push(text);
            }
        }
        ids.extend(attempts.iter().filter_map(|it| it.group.as_deref()));
        ids.extend(enrolment.and_then(|enrolment| enrolment.group.as_deref()));
        ids.extend(self.names.get(&student.key).into_iter().flatten());
        ids
    }

    /// Returns the conditions for a student, with all of the term's late days. `extended_until` is
    /// what the platform has granted.
    pub(crate) fn conditions(
        &self,
        exercise: &str,
        names: &[&str],
        extended_until: Option<Timestamp>,
    ) -> Conditions {
        let mut conditions = self.rules.conditions(exercise, names);
        if let (Some(due), Some(time)) = (&mut conditions.due, extended_until)
            && time > due.timestamp()
        {
            *due = time.to_zoned_datetime(self.rules.zone());
        }
        conditions
    }
}
