//! The keys of upload records: `Moodle/<student>` or `<platform>/<assignment>/<student>`.
//!
//! Gradebooks store these keys, so their format must not change.

use super::super::entry::Entry;
use crate::person::{IdKind, Person};

/// A participant number is specific to one assignment, so Moodle's keys need not name that.
pub(super) fn for_worksheet(person: &Person) -> String {
    format!("Moodle/{}", stable_id(person))
}

pub(super) fn for_gradebook(entry: &Entry, person: &Person) -> String {
    let id = stable_id(person);
    format!("{}/{}/{id}", entry.platform.name(), entry.assignment)
}

/// Returns the assignment's id or title, unless `key` belongs to Moodle.
pub(super) fn assignment(key: &str) -> Option<&str> {
    let (_, rest) = key.split_once('/')?;
    rest.rsplit_once('/').map(|(assignment, _)| assignment)
}

/// Returns the student's id if the `key` of an upload record belongs to Canvas.
pub fn canvas_user(key: &str) -> Option<&str> {
    let (_, user) = key.strip_prefix("Canvas/")?.split_once('/')?;
    Some(user)
}

/// Picks an id that is the same in every download, even after anonymous students are revealed.
fn stable_id(person: &Person) -> &str {
    let kinds = [
        IdKind::MoodleParticipant,
        IdKind::CanvasUser,
        IdKind::Username,
    ];
    let id = kinds.into_iter().find_map(|kind| person.id(kind));
    id.or(person.ids.first()).map_or("", |id| &id.text)
}
