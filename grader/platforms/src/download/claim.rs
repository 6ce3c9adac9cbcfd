//! What the name of a file or folder says about the hand-in that it belongs to.

use jiff::Timestamp;

use crate::person::{Id, IdKind, Person};

/// One name of a download, read as its platform writes it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Claim {
    /// What all names of one hand-in have in common, as it stands in them.
    pub(super) label: String,
    /// What tells one hand-in from another: a part of the label, or all of it.
    pub(super) key: String,
    /// Who handed in, as far as the name tells.
    pub(super) members: Vec<Person>,
    /// The name in it, which may be a person's, a group's, or the same word for everybody.
    pub(super) title: String,
    /// The folders of single members, by their ids.
    pub(super) folders: Vec<(Id, String)>,
    /// A text that ends in the username, where that may hold the character in front of it.
    pub(super) ends_in_username: Option<String>,
    /// A group that the name alone stands for.
    pub(super) group: Option<String>,
    pub(super) late: Option<bool>,
    pub(super) handed_in_at: Option<Timestamp>,
    /// What the student called the file; nothing for a folder.
    pub(super) own_name: String,
    /// Why there is no source code in it.
    pub(super) no_source: Option<&'static str>,
}

impl Claim {
    /// A hand-in of one person.
    pub(super) fn of(label: &str, name: &str, id: (IdKind, &str)) -> Self {
        Self {
            label: label.to_owned(),
            key: label.to_owned(),
            members: vec![person(name, id)],
            title: name.to_owned(),
            ..Self::default()
        }
    }
}

/// A person with one id, shown by it if no name is known.
pub(super) fn person(name: &str, (kind, id): (IdKind, &str)) -> Person {
    let name = if name.trim().is_empty() { id } else { name };
    Person {
        name: name.trim().to_owned(),
        ids: vec![Id::new(kind, id)],
    }
}
