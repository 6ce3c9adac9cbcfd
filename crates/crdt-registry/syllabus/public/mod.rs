//! The syllabus's scenarios, and random checks of the essential rules.

use crate::{CRDT, ReplicaId};

pub(super) mod driver;
pub(super) mod histories;
#[path = "../../public/syllabus.rs"]
pub(super) mod scenarios;
mod version;

pub(super) fn id(name: &str) -> ReplicaId {
    name.to_owned()
}

/// Returns a copy of `first` that has merged each of the `others` in turn.
pub(super) fn merged<C: CRDT>(first: &C, others: &[&C]) -> C {
    let mut result = first.clone();
    for other in others {
        result.merge(other);
    }
    result
}
