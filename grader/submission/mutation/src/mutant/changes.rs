//! What a mutant changes in the reference, once it is matched.

use std::ops::Range;

use source::Edit;

/// The edits that a mutant makes to a reference. They are valid only for the source tree that they
/// were computed from, with or without its unit tests.
#[derive(Debug, Clone)]
pub struct Fit {
    pub(super) name: String,
    pub(super) changes: Vec<Change>,
    pub(super) bodies: Result<Vec<Body>, String>,
}

impl Fit {
    /// The mutant's name.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Whether only function bodies change, as [`super::fold()`] requires.
    pub fn is_body_only(&self) -> bool {
        self.bodies.is_ok()
    }

    /// Returns the file and offset of each replaced body, or nothing if the mutant cannot be
    /// folded.
    pub fn functions(&self) -> impl Iterator<Item = (&str, usize)> {
        let bodies = self.bodies.iter().flatten();
        bodies.map(|body| (body.path.as_str(), body.range.start))
    }

    /// Returns the reason why [`super::fold()`] cannot use this mutant, if there is one.
    #[cfg(test)]
    pub(crate) fn obstacle(&self) -> Option<&str> {
        self.bodies.as_ref().err().map(String::as_str)
    }
}

/// One edit of one file.
#[derive(Debug, Clone)]
pub(super) struct Change {
    pub(super) path: String,
    pub(super) edit: Edit,
}

/// A replacement for one function body.
#[derive(Debug, Clone)]
pub(super) struct Body {
    pub(super) path: String,
    /// The reference's body, braces included.
    pub(super) range: Range<usize>,
    /// The mutant's body, braces included; the items that the mutant adds are in it.
    pub(super) text: String,
}
