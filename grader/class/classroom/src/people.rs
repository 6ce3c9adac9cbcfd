//! Merges several rosters into one, and names their people in the output.

use std::collections::{BTreeSet, HashMap};
use std::path::PathBuf;

use gradebook::Student;
use jiff::tz::TimeZone;
use platforms::person::{Id, IdKind, Person};
use platforms::roster::{Enrolled, Roster, RosterError};

use crate::message::truncate;

/// The id columns of the tables that we write.
pub(crate) const IDS: [(&str, IdKind); 4] = [
    ("student number", IdKind::StudentNumber),
    ("email", IdKind::Email),
    ("username", IdKind::Username),
    ("git login", IdKind::GitLogin),
];

/// Returns the best id for identifying a person in output files, or their name if they have no id.
pub(crate) fn key(person: &Person) -> String {
    let best = person.ids.iter().min_by_key(|id| id.kind);
    best.map_or_else(|| person.name.clone(), |id| id.text.clone())
}

/// Returns a person's name, with an id to tell namesakes apart.
pub fn display_name(person: &Person) -> String {
    let id = truncate(&key(person));
    match truncate(&person.name).as_str() {
        "" => id,
        name if is_anonymous(person) => name.to_owned(),
        name => format!("{name} ({id})"),
    }
}

/// Whether Moodle hides the name, which is then a word and the participant's number.
fn is_anonymous(person: &Person) -> bool {
    let number = person.id(IdKind::MoodleParticipant);
    number.is_some_and(|number| number.text == key(person) && person.name.ends_with(&number.text))
}

/// Finds the student whom a row in a table of results belongs to.
pub(crate) struct IdLookup<'a>(HashMap<Id, Vec<&'a Student>>);

impl<'a> IdLookup<'a> {
    pub(crate) fn new(students: &'a [Student]) -> Self {
        let mut by_id: HashMap<Id, Vec<&Student>> = HashMap::new();
        for student in students {
            for id in student.ids() {
                by_id.entry(id.without_zeros()).or_default().push(student);
            }
        }
        Self(by_id)
    }

    /// Returns the student with the ids of a `row`. The error says that they belong to several.
    pub(crate) fn find(&self, row: &Person) -> Result<Option<&'a Student>, String> {
        let ids = row.ids.iter();
        let mut students = ids
            .filter_map(|id| self.0.get(&id.without_zeros()))
            .flatten();
        let Some(&one) = students.next() else {
            return Ok(None);
        };
        match students.find(|other| other.key != one.key) {
            None => Ok(Some(one)),
            Some(other) => Err(format!(
                "the ids in this row belong to two students, {} and {}; check whether one column \
                 was sorted without the others, and correct the file",
                display_name(&one.person),
                display_name(&other.person)
            )),
        }
    }
}

/// Reads the `files` and merges them into one roster.
pub fn roster(files: &[PathBuf], zone: &TimeZone) -> Result<Option<Roster>, RosterError> {
    read(files, zone).map(merge)
}

/// Reads each of the `files` as a separate roster.
pub(crate) fn read(files: &[PathBuf], zone: &TimeZone) -> Result<Vec<Roster>, RosterError> {
    let rosters = files.iter().map(|file| Roster::read(file, zone));
    rosters.collect()
}

/// Merges the rosters, or returns `None` if there are none. Rows with the same email address or
/// number are one person. A shared login or folder counts only if no such id contradicts it.
pub(crate) fn merge(rosters: Vec<Roster>) -> Option<Roster> {
    let mut rosters = rosters.into_iter();
    let mut merged = rosters.next()?;
    let mut by_id = IdIndex::default();
    for (at, enrolled) in merged.people.iter().enumerate() {
        by_id.add(&enrolled.person, at);
    }
    for list in rosters {
        merged.left_aside.extend(list.left_aside);
        merged.times_have_zone |= list.times_have_zone;
        for enrolled in list.people {
            let found = find_person(&enrolled.person, &merged.people, &by_id);
            let at = found.unwrap_or(merged.people.len());
            match merged.people.get_mut(at) {
                Some(known) => complete(known, enrolled),
                None => merged.people.push(enrolled),
            }
            by_id.add(&merged.people[at].person, at);
        }
    }
    Some(merged)
}

/// The indices of the people who have each id.
#[derive(Default)]
struct IdIndex(HashMap<Id, BTreeSet<usize>>);

impl IdIndex {
    fn add(&mut self, person: &Person, at: usize) {
        for id in &person.ids {
            self.0.entry(id.clone()).or_default().insert(at);
        }
    }
}

/// Finds `person` among the `people` who have been merged so far.
fn find_person(person: &Person, people: &[Enrolled], by_id: &IdIndex) -> Option<usize> {
    let is_personal = |kind| {
        matches!(
            kind,
            IdKind::StudentNumber | IdKind::Email | IdKind::CanvasUser | IdKind::MoodleParticipant
        )
    };
    let sharing = |is_wanted: &dyn Fn(IdKind) -> bool| -> Vec<usize> {
        let ids = person.ids.iter().filter(|id| is_wanted(id.kind));
        let found: BTreeSet<&usize> = ids.filter_map(|id| by_id.0.get(id)).flatten().collect();
        found.into_iter().copied().collect()
    };
    if let Some(&at) = sharing(&is_personal).first() {
        return Some(at);
    }
    // Two students may share a folder, and a login may have been another student's.
    let differs = |known: &Person| {
        person
            .ids
            .iter()
            .any(|id| is_personal(id.kind) && known.id(id.kind).is_some())
    };
    let mut others = sharing(&|kind| !is_personal(kind));
    others.retain(|&at| !differs(&people[at].person));
    match others[..] {
        [only] => Some(only),
        _ => None,
    }
}

/// Fills the gaps in `known` from the same person's row in another roster.
fn complete(known: &mut Enrolled, other: Enrolled) {
    for id in other.person.ids {
        if known.person.id(id.kind).is_none() {
            known.person.ids.push(id);
        }
    }
    if known.person.name.is_empty() {
        known.person.name = other.person.name;
    }
    known.group = known.group.take().or(other.group);
    known.repository = known.repository.take().or(other.repository);
    known.late = known.late.or(other.late);
    known.handed_in_at = known.handed_in_at.max(other.handed_in_at);
    known.extended_until = known.extended_until.max(other.extended_until);
    known.is_draft |= other.is_draft;
    known.has_submitted |= other.has_submitted;
    known.is_excused |= other.is_excused;
    known.has_points |= other.has_points;
}

#[cfg(test)]
mod tests {
    use jiff::tz::TimeZone;
    use platforms::person::IdKind;
    use platforms::roster::Roster;

    /// Merges rosters that have these contents.
    fn merged(texts: &[&str]) -> Option<Roster> {
        let folder = tempfile::tempdir().unwrap();
        let mut files = Vec::new();
        for (number, text) in texts.iter().enumerate() {
            files.push(folder.path().join(format!("{number}.csv")));
            std::fs::write(&files[number], text).unwrap();
        }
        super::roster(&files, &TimeZone::UTC).unwrap()
    }

    #[test]
    fn two_lists_that_share_an_id_make_one_person() {
        let participants = "Name,Email\nAda Example,ada@example.org\n";
        let logins = "Email,GitHub\nADA@example.org,ada-e\nbob@example.org,bob\n";
        let people = merged(&[participants, logins]).unwrap().people;
        assert_eq!(people.len(), 2);
        let ada = &people[0].person;
        assert_eq!(ada.name, "Ada Example");
        assert_eq!(ada.id(IdKind::GitLogin).unwrap().text, "ada-e");
        assert!(merged(&[]).is_none());
    }

    #[test]
    fn a_row_without_an_id_is_reported_from_any_roster() {
        let first = "Name,Email\nAda,ada@x.org\n";
        let roster = merged(&[first, "Name,Email\nBob,bob@x.org\nCleo,\n"]).unwrap();
        assert_eq!(roster.left_aside, ["line 3 (`Cleo`) has no id"]);
    }

    #[test]
    fn members_who_share_a_folder_stay_two_students() {
        let list = "Name,Email,Folder\nAda,ada@x.org,team1\nBob,bob@x.org,team1\n";
        let people = merged(&[list, list]).unwrap().people;
        let names: Vec<_> = people.iter().map(|row| &row.person.name).collect();
        assert_eq!(names, ["Ada", "Bob"]);
    }
}
