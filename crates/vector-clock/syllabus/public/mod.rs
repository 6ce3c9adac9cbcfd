//! The syllabus's scenarios, the tests of the essential rules, and their helpers.

use crate::{NodeId, VectorClock};

pub(super) mod driver;
pub(super) mod histories;
#[path = "../../public/syllabus.rs"]
pub(super) mod scenarios;
mod version;

pub(super) fn id(name: &str) -> NodeId {
    name.to_owned()
}

/// Returns a new clock that has ticked each of the `nodes` in turn.
pub(super) fn ticked(nodes: &[&str]) -> VectorClock {
    let mut clock = VectorClock::new();
    for node in nodes {
        clock.tick(&id(node));
    }
    clock
}
