//! Picks a shard's part of the submissions whose authors are known.

use platforms::download::HandIn;
use platforms::person::Person;
use platforms::roster::Attribution;

use crate::order::Part;

/// A download that has been matched with its roster.
pub(super) struct Matched {
    /// The submissions that this shard grades.
    pub(super) uploads: Vec<HandIn>,
    /// The authors of the submissions that other shards grade.
    pub(super) in_other_shards: Vec<Person>,
    /// Everything else that the matching has found.
    pub(super) found: Attribution,
}

impl Matched {
    pub(super) fn new(mut found: Attribution, part: Part) -> Self {
        let mut uploads = Vec::new();
        let mut in_other_shards = Vec::new();
        for (index, upload) in found.hand_ins.drain(..).enumerate() {
            if part.holds(index) {
                uploads.push(upload);
            } else {
                in_other_shards.extend(upload.members);
            }
        }
        Self {
            uploads,
            in_other_shards,
            found,
        }
    }

    /// Returns the name and the authors of each submission that this shard grades.
    pub(super) fn authors(&self) -> impl Iterator<Item = (&str, &[Person])> {
        self.uploads.iter().map(|it| (&*it.label, &*it.members))
    }
}
