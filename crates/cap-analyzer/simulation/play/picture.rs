//! Each replica with its value, and the answers that the clients got, in their order.

use cap_analyzer::{CapError, ConsistencyLevel};
use stories::picture::{Item, Mark, Part, Picture, Shape};

use super::action::{Action, Answer};

/// Creates an item in the colour of `tea`. Teas that are named after a colour get that colour,
/// since a blue "green" would be confusing.
fn tea_item(tea: &str, text: &str) -> Item {
    const GREEN: u64 = 3;
    match tea {
        "green" => Item::new(text).colour(GREEN),
        "black" => Item::new(text),
        _ => Item::new(text).colour_of(tea),
    }
}

/// Draws a read or write at `node` with its answer. Other actions are not drawn.
pub(super) fn operation(
    node: u32,
    action: &Action,
    answer: &Result<Answer, CapError>,
) -> Option<Item> {
    match action {
        Action::Write(client, value) | Action::HalfWrite(client, value) => {
            let write = tea_item(value, &format!("{client} writes {value}"));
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
                Ok(Answer::Found(value)) => tea_item(value, &format!("{client} reads {value}")),
                Ok(_) => Item::new(format!("{client} reads “empty”")),
                Err(_) => Item::new(format!("{client} cannot read")).mark(Mark::Refused),
            };
            Some(read.note(format!("at {node}, {level}")))
        }
        _ => None,
    }
}

/// Draws a replica, and the list of operations that all replicas share.
pub(super) fn replica(value: Option<String>, operations: &[Item]) -> Picture {
    let empty = Item::new("empty").mark(Mark::Tentative);
    let title = "Operations in order (a quorum is 2 of 3)";
    Picture::new(Shape::Store, "replica")
        .holds(value.map_or(empty, |tea| tea_item(&tea, &tea)))
        .with(Part::items(title, operations.iter().cloned()).common())
}
