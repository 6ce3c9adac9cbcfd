//! Each replica with its value, and the answers that the clients got, in their order.

use cap_analyzer::{CapError, ConsistencyLevel};
use stories::picture::{Item, Mark, Part, Picture, Shape};

use super::action::{Action, Answer};

/// The stories name their teas by colours, and a blue "green" would be hard to read.
fn about(tea: &str, text: &str) -> Item {
    const GREEN: u64 = 3;
    match tea {
        "green" => Item::new(text).colour(GREEN),
        "black" => Item::new(text),
        _ => Item::new(text).colour_of(tea),
    }
}

/// An operation at `node` with its answer, if the action is one.
pub(super) fn operation(
    node: u32,
    action: &Action,
    answer: &Result<Answer, CapError>,
) -> Option<Item> {
    match action {
        Action::Write(client, value) | Action::HalfWrite(client, value) => {
            let write = about(value, &format!("{client} writes {value}"));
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
                Ok(Answer::Found(value)) => about(value, &format!("{client} reads {value}")),
                Ok(_) => Item::new(format!("{client} reads “empty”")),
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
        .holds(value.map_or(empty, |tea| about(&tea, &tea)))
        .with(Part::items(title, operations.iter().cloned()).common())
}
