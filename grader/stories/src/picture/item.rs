//! A box with a short text: an entry of a log, a member of a set, a shard, an answer.

use std::fmt::Display;

use serde::Serialize;

/// The state of an [`Item`]. Each has an outline or a sign of its own, so that none depends on
/// colour.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Mark {
    /// Filled. In a log, the entry is committed.
    #[default]
    Firm,
    /// Dashed: not committed, not confirmed, or still waiting.
    Tentative,
    /// Shown with a tick.
    Good,
    /// Shown with a cross. The item was refused or aborted, which breaks no guarantee.
    Refused,
    /// Struck through: removed, replaced or expired.
    Gone,
    /// Shown with a padlock. The item is a lease that is held, or data that a transaction has
    /// locked.
    Locked,
    /// Shown with an arrow that points away. The item is being handed over.
    Leaving,
    /// Dashed, with an arrow that points inwards: expected from another node.
    Arriving,
    /// Red, with an exclamation mark: it is here, and breaks a guarantee.
    Wrong,
    /// Red and struck through: a guarantee says that it should be here.
    Missing,
}

/// A box with a short text.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
#[must_use]
pub struct Item {
    text: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    note: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    colour: Option<u64>,
    mark: Mark,
}

impl Item {
    /// Creates a grey box with [`Mark::Firm`].
    pub fn new(text: impl Display) -> Self {
        Self {
            text: text.to_string(),
            note: String::new(),
            colour: None,
            mark: Mark::Firm,
        }
    }

    /// Creates a box whose colour depends on its text, so that a value looks the same on every
    /// node.
    pub fn value(text: impl Display) -> Self {
        Self::new(&text).colour_of(&text)
    }

    /// Creates a log entry, which shows the colour and the number of its term.
    pub fn entry(text: impl Display, term: u64, is_committed: bool) -> Self {
        let entry = Self::new(text).colour(term).note(format!("t{term}"));
        entry.mark_if(!is_committed, Mark::Tentative)
    }

    /// Adds small print after the text, such as a tag or a timestamp.
    pub fn note(mut self, note: impl Display) -> Self {
        self.note = note.to_string();
        self
    }

    /// Colours the box. Equal numbers get the same colour, and consecutive numbers get different
    /// ones.
    pub fn colour(mut self, number: u64) -> Self {
        self.colour = Some(number);
        self
    }

    /// Gives the box the colour that [`Item::value`] would choose for this text.
    pub fn colour_of(self, text: impl Display) -> Self {
        self.colour(text.to_string().bytes().map(u64::from).sum())
    }

    /// Replaces the mark.
    pub fn mark(mut self, mark: Mark) -> Self {
        self.mark = mark;
        self
    }

    /// Replaces the mark if `condition` holds.
    pub fn mark_if(self, condition: bool, mark: Mark) -> Self {
        if condition { self.mark(mark) } else { self }
    }
}
