//! The messages of an operation, for its picture. The exercise's cluster sends none, so they are
//! inferred from the nodes that answered, and from what has changed there.

use replication_strategies::Record;
use stories::Fate::{Delivered, Lost};
use stories::InstantMessage;

use super::action::{Action, Answer, values};

pub(super) const STAND_IN: &str = "d";

/// What a node stores, and whether an operation can reach it.
pub(super) struct Replica {
    pub(super) id: &'static str,
    pub(super) is_available: bool,
    pub(super) record: Record,
    /// The target of each of its hints.
    pub(super) hints: Vec<String>,
}

/// Returns the messages of an action at `node`, given all replicas `before` and `after` it.
pub(super) fn of(
    node: &str,
    action: &Action,
    before: &[Replica],
    after: &[Replica],
) -> Vec<InstantMessage> {
    let mut messages = Vec::new();
    let mut send = |from, to, text: &str, fate| {
        messages.push(InstantMessage::new(from, to, text, fate));
    };
    let cart = |replica: &Replica| Answer::Cart(values(&replica.record));
    let has_hint_for = |target| {
        let mut keepers = before.iter().filter(|replica| replica.is_available);
        keepers.any(|keeper| keeper.hints.iter().any(|it| it == target))
    };

    let from = match action {
        Action::Get(_) | Action::Put(..) => node,
        Action::Handoff => STAND_IN,
        Action::AntiEntropy | Action::Purge => return Vec::new(),
    };
    for (old, new) in before.iter().zip(after).filter(|(it, _)| it.id != from) {
        match action {
            Action::Handoff if !has_hint_for(old.id) => {}
            _ if old.id == STAND_IN => {
                for target in new.hints.iter().skip(old.hints.len()) {
                    send(from, old.id, &format!("hint for {target}"), Delivered);
                }
            }
            _ if !old.is_available => send(from, old.id, "request", Lost),
            _ => {
                if let Action::Get(_) = action {
                    send(old.id, from, &format!("cart: {}", cart(old)), Delivered);
                }
                // A hint arrives even if its target has something newer.
                if new.record != old.record || matches!(action, Action::Handoff) {
                    send(from, old.id, &format!("store {}", cart(new)), Delivered);
                }
            }
        }
    }
    messages
}
