//! How a message of the faulty replica is drawn.

use byzantine_fault_tolerance::PbftMessage;
use stories::list;
use stories::picture::Item;
use testbed::NodeId;

use super::operation::Entry;

/// A message of the faulty replica, in the colour of the view that it speaks of.
pub(super) fn statement(message: &PbftMessage, receivers: &[NodeId]) -> Item {
    let (verb, subject) = match message {
        PbftMessage::ViewChange { prepared, .. } if !prepared.is_empty() => ("claim", &prepared[0]),
        PbftMessage::ViewChange { .. } => ("view-change", message),
        PbftMessage::Prepare { .. } => ("prepare", message),
        PbftMessage::Commit { .. } => ("commit", message),
        _ => ("pre-prepare", message),
    };
    let item = match subject.ballot() {
        Some((view, seq, digest)) => {
            Item::new(format!("{verb} {}", Entry::new(seq, digest))).colour(view)
        }
        None => Item::new(verb),
    };
    item.note(format!("to {}", list(receivers.iter().map(|id| id - 1))))
}
