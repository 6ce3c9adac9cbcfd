//! The last-writer-wins rule, which the register and the map share.

use crate::Timestamp;

/// The last known write to a register, or to one key of a map.
#[derive(Debug, Clone)]
pub(crate) struct Write<T> {
    /// `None` is a tombstone in a map, and means "never written" in a register.
    pub(crate) value: Option<T>,
    pub(crate) timestamp: Timestamp,
}

impl<T: Clone> Write<T> {
    /// Keeps the later of the two writes. Equal timestamps belong to the same write.
    pub(crate) fn merge(&mut self, other: &Self) {
        if other.timestamp > self.timestamp {
            *self = other.clone();
        }
    }
}
