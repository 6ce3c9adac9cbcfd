//! Students, and the ids that universities, platforms and code hosts give them.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The kind of an [`Id`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum IdKind {
    /// The university's student number, called `ID number` in Moodle and `SIS User ID` in Canvas.
    StudentNumber,
    /// An email address, in lower case.
    Email,
    /// A login name.
    Username,
    /// Canvas's internal user number.
    CanvasUser,
    /// The login at a code host.
    GitLogin,
    /// Moodle's participant number, which is valid for only one assignment.
    MoodleParticipant,
    /// The name of a submission's folder or file, used when there is no better id.
    Folder,
}

impl IdKind {
    /// Checks whether such an id may refer to a different student in another assignment.
    pub fn belongs_to_one_assignment(self) -> bool {
        matches!(self, Self::MoodleParticipant | Self::Folder)
    }
}

/// One id of a person.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Id {
    /// The kind of id.
    pub kind: IdKind,
    /// The id.
    pub text: String,
}

impl Id {
    /// Creates a normalised id. The text is trimmed, and put in lower case if `kind` ignores case.
    pub fn new(kind: IdKind, text: &str) -> Self {
        let text = text.trim();
        let text = match kind {
            IdKind::Email | IdKind::Username | IdKind::GitLogin => text.to_lowercase(),
            _ => text.to_owned(),
        };
        Self { kind, text }
    }

    /// Removes the leading zeros from a student number, as a spreadsheet would.
    pub fn without_zeros(&self) -> Self {
        let text = match self.kind {
            IdKind::StudentNumber => self.text.trim_start_matches('0'),
            _ => &self.text,
        };
        Self {
            kind: self.kind,
            text: text.to_owned(),
        }
    }
}

impl fmt::Display for Id {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.pad(&self.text)
    }
}

/// A student.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Person {
    /// The name to display. Students are identified by their ids, and not by this.
    pub name: String,
    /// All ids that are known, each kind at most once.
    pub ids: Vec<Id>,
}

impl Person {
    /// Creates a person with these ids, except for the blank ones.
    pub fn new<'a>(name: &str, ids: impl IntoIterator<Item = (IdKind, &'a str)>) -> Self {
        let ids = ids.into_iter().map(|(kind, text)| Id::new(kind, text));
        Self {
            name: name.to_owned(),
            ids: ids.filter(|id| !id.text.is_empty()).collect(),
        }
    }

    /// Returns the ids that are valid beyond one assignment.
    pub fn lasting_ids(&self) -> impl Iterator<Item = &Id> {
        self.ids
            .iter()
            .filter(|id| !id.kind.belongs_to_one_assignment())
    }

    /// Returns the lasting ids, or the others if there are none. Those are less reliable, because a
    /// group may share a folder, for example.
    pub fn best_ids(&self) -> Vec<&Id> {
        match self.lasting_ids().next() {
            Some(_) => self.lasting_ids().collect(),
            None => self.ids.iter().collect(),
        }
    }

    /// The id of a kind, if it is known.
    pub fn id(&self, kind: IdKind) -> Option<&Id> {
        self.ids.iter().find(|id| id.kind == kind)
    }

    /// Whether one of `ids` is this person's.
    pub(crate) fn goes_by(&self, ids: &[Id]) -> bool {
        ids.iter().any(|id| self.ids.contains(id))
    }
}
