//! Each replica with its value, and the answers that the clients got, in their order.

use cap_analyzer::{CapError, ConsistencyLevel};
use stories::picture::{Item, Mark, Part, Picture, Shape};

use super::shop::Action;

/// An operation at `node` with its answer, if the action is one.
pub(super) fn operation(
    node: u32,
    action: &Action,
    answer: &Result<String, CapError>,
) -> Option<Item> {
    match action {
        Action::Write(client, value) | Action::HalfWrite(client, value) => {
            let write = Item::new(format!("{client} writes {value}")).colour_of(value);
            let (mark, remark) = match answer {
                Ok(_) => (Mark::Good, ""),
                Err(CapError::QuorumNotMet { .. }) => (Mark::Refused, ", no quorum"),
                Err(CapError::PartitionUnavailable) => (Mark::Tentative, ", outcome unknown"),
            };
            Some(write.mark(mark).note(format!("at {node}{remark}")))
        }
        Action::Read(client, level) => {
            let level = match level {
                ConsistencyLevel::Linearizable => "strong",
                ConsistencyLevel::Session => "session",
                _ => "eventual",
            };
            let read = match answer {
                Ok(value) => Item::new(format!("{client} reads {value}")).colour_of(value),
                Err(_) => Item::new(format!("{client} cannot read")).mark(Mark::Refused),
            };
            Some(read.note(format!("at {node}, {level}")))
        }
        _ => None,
    }
}

pub(super) fn of(value: Option<String>, operations: &[Item]) -> Picture {
    let empty = Item::new("empty").mark(Mark::Tentative);
    let title = "Operations in order (a quorum is 2 of 3)";
    Picture::new(Shape::Store, "replica")
        .holds(value.map_or(empty, Item::value))
        .with(Part::items(title, operations.iter().cloned()).common())
}
