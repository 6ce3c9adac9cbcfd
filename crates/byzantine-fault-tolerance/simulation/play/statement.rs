//! How a message of the faulty replica is drawn.

use byzantine_fault_tolerance::PbftMessage;
use stories::list;
use stories::picture::Item;
use testbed::NodeId;

use super::operation::Entry;

/// A message of the faulty replica, in the colour of its request.
pub(super) fn statement(message: &PbftMessage, receivers: &[NodeId]) -> Item {
    let (verb, subject) = match message {
        PbftMessage::ViewChange { prepared, .. } if !prepared.is_empty() => ("claim", &prepared[0]),
        PbftMessage::ViewChange { .. } => ("view-change", message),
        PbftMessage::Prepare { .. } => ("prepare", message),
        PbftMessage::Commit { .. } => ("commit", message),
        _ => ("pre-prepare", message),
    };
    let item = match subject.ballot() {
        Some((_, seq, digest)) => {
            let entry = Entry::new(seq, digest);
            Item::new(format!("{verb} {entry}")).colour_of(&entry.request)
        }
        None => Item::new(verb),
    };
    item.note(format!("to {}", list(receivers.iter().map(|id| id - 1))))
}
