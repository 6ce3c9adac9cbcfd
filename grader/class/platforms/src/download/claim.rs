//! The result of parsing a file or folder name in a download.

use jiff::Timestamp;

use crate::person::{Id, IdKind, Person};

/// What the name of a file or folder claims about the submission that it belongs to.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Claim {
    /// The part of the name that is shown as the submission's label.
    pub(super) label: String,
    /// The part of the label that is the same for all files of one submission.
    pub(super) key: String,
    /// The students that the name identifies.
    pub(super) members: Vec<Person>,
    /// A student's name, a group's name, or a placeholder in anonymous assignments.
    pub(super) title: String,
    /// The id and folder of each team member who has a folder of their own.
    pub(super) folders: Vec<(Id, String)>,
    /// The part of the name that ends in the username, if it is unclear where the username begins.
    pub(super) ends_in_username: Option<String>,
    /// The group's name, if this is known to be group work.
    pub(super) group: Option<String>,
    pub(super) late: Option<bool>,
    pub(super) handed_in_at: Option<Timestamp>,
    /// The student's original name for the file. It is empty for a folder.
    pub(super) original_name: String,
    /// The reason to skip this entry, if it cannot contain source code.
    pub(super) skip_reason: Option<&'static str>,
}

impl Claim {
    pub(super) fn individual(label: &str, name: &str, id: (IdKind, &str)) -> Self {
        Self {
            label: label.to_owned(),
            key: label.to_owned(),
            members: vec![person(name, id)],
            title: name.to_owned(),
            ..Self::default()
        }
    }
}

/// Creates a person with a single id, which also serves as their name if `name` is blank.
pub(super) fn person(name: &str, (kind, id): (IdKind, &str)) -> Person {
    let name = if name.trim().is_empty() { id } else { name };
    Person {
        name: name.trim().to_owned(),
        ids: vec![Id::new(kind, id)],
    }
}
