//! Merges several rosters into one.

use std::collections::{BTreeSet, HashMap};
use std::path::PathBuf;

use jiff::tz::TimeZone;
use platforms::person::{Id, IdKind, Person};
use platforms::roster::{Enrolled, Roster, RosterError};

/// Reads the `files` and [merges](merge) them.
pub(crate) fn roster(files: &[PathBuf], zone: &TimeZone) -> Result<Option<Roster>, RosterError> {
    read(files, zone).map(merge)
}

/// Reads each of the `files` as a separate roster.
pub(crate) fn read(files: &[PathBuf], zone: &TimeZone) -> Result<Vec<Roster>, RosterError> {
    let lists = files.iter().map(|file| Roster::read_in(file, zone));
    lists.collect()
}

/// Merges the rosters, or returns `None` if there are none. Rows with the same email address or
/// number are one person. A shared login or folder counts only if no such id contradicts it.
pub(crate) fn merge(lists: Vec<Roster>) -> Option<Roster> {
    let mut lists = lists.into_iter();
    let mut all = lists.next()?;
    let mut places = Places::default();
    for (at, enrolled) in all.people.iter().enumerate() {
        places.add(&enrolled.person, at);
    }
    for list in lists {
        all.repeated.extend(list.repeated);
        for enrolled in list.people {
            let place = place_of(&enrolled.person, &all.people, &places);
            let at = place.unwrap_or(all.people.len());
            match all.people.get_mut(at) {
                Some(known) => complete(known, enrolled),
                None => all.people.push(enrolled),
            }
            places.add(&all.people[at].person, at);
        }
    }
    Some(all)
}

/// The indices of the people who have each id.
#[derive(Default)]
struct Places(HashMap<Id, BTreeSet<usize>>);

impl Places {
    fn add(&mut self, person: &Person, at: usize) {
        for id in &person.ids {
            self.0.entry(id.clone()).or_default().insert(at);
        }
    }
}

/// Finds `person` among the `people` who have been merged so far.
fn place_of(person: &Person, people: &[Enrolled], places: &Places) -> Option<usize> {
    let own = |kind| {
        matches!(
            kind,
            IdKind::StudentNumber | IdKind::Email | IdKind::CanvasUser | IdKind::MoodleParticipant
        )
    };
    let sharing = |is_meant: &dyn Fn(IdKind) -> bool| -> Vec<usize> {
        let ids = person.ids.iter().filter(|id| is_meant(id.kind));
        let found: BTreeSet<&usize> = ids.filter_map(|id| places.0.get(id)).flatten().collect();
        found.into_iter().copied().collect()
    };
    if let Some(&at) = sharing(&own).first() {
        return Some(at);
    }
    // Two students may share a folder, and a login may have been another student's.
    let differs = |known: &Person| {
        let mut own = person.ids.iter().filter(|id| own(id.kind));
        own.any(|id| known.id(id.kind).is_some())
    };
    let mut others = sharing(&|kind| !own(kind));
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
    known.late = known.late.or(other.late);
    known.handed_in_at = known.handed_in_at.max(other.handed_in_at);
    known.extended_until = known.extended_until.max(other.extended_until);
    known.is_draft |= other.is_draft;
}

#[cfg(test)]
mod tests {
    use jiff::tz::TimeZone;
    use platforms::person::IdKind;

    use super::roster;

    #[test]
    fn two_lists_that_share_an_id_make_one_person() {
        let folder = tempfile::tempdir().unwrap();
        let write = |name: &str, text: &str| {
            let path = folder.path().join(name);
            std::fs::write(&path, text).unwrap();
            path
        };
        let files = [
            write(
                "participants.csv",
                "Name,Email\nAda Example,ada@example.org\n",
            ),
            write(
                "logins.csv",
                "Email,GitHub\nADA@example.org,ada-e\nbob@example.org,bob\n",
            ),
        ];
        let all = roster(&files, &TimeZone::UTC).unwrap().unwrap();
        assert_eq!(all.people.len(), 2);
        let ada = &all.people[0].person;
        assert_eq!(ada.name, "Ada Example");
        assert_eq!(ada.id(IdKind::GitLogin).unwrap().text, "ada-e");
        assert!(roster(&[], &TimeZone::UTC).unwrap().is_none());
    }

    #[test]
    fn members_who_share_a_folder_stay_two_students() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("list.csv");
        let list = "Name,Email,Folder\nAda,ada@x.org,team1\nBob,bob@x.org,team1\n";
        std::fs::write(&path, list).unwrap();
        let all = roster(&[path.clone(), path], &TimeZone::UTC)
            .unwrap()
            .unwrap();
        let names: Vec<&str> = all
            .people
            .iter()
            .map(|enrolled| enrolled.person.name.as_str())
            .collect();
        assert_eq!(names, ["Ada", "Bob"]);
    }
}
