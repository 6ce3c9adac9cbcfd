//! The messages of an operation, for its picture. The exercise's `Network` keeps no log, so they
//! are inferred from what the operation has changed and answered.

use cap_analyzer::{CapError, ConsistencyLevel};
use stories::{Fate, InstantMessage};

use super::action::{Action, Answer};

/// A replica's part in an operation.
pub(super) struct Replica {
    pub(super) id: u32,
    pub(super) is_reached: bool,
    pub(super) before: Option<String>,
    pub(super) after: Option<String>,
}

/// Returns what the client's `own` node and one `other` have sent each other.
pub(super) fn between(
    own: &Replica,
    other: &Replica,
    action: &Action,
    answer: &Result<Answer, CapError>,
) -> Vec<InstantMessage> {
    let send = |text: &str, fate| InstantMessage::new(own.id, other.id, text, fate);
    let is_needed = match (action, answer) {
        (Action::Read(_, ConsistencyLevel::Linearizable), _) => true,
        (Action::Read(..), Ok(Answer::Found(tea))) => own.before.as_ref() != Some(tea),
        (Action::Read(..), Ok(_)) => false,
        // A node that refuses a weak read has not used the nodes that it could reach.
        (Action::Read(..), Err(_)) => !other.is_reached,
        _ => true,
    };
    if !is_needed {
        return Vec::new();
    }
    if !other.is_reached {
        return vec![send("request", Fate::Lost)];
    }

    let mut messages = Vec::new();
    if let Action::Read(..) = action {
        let text = format!("has {}", other.before.as_deref().unwrap_or("nothing"));
        messages.push(InstantMessage::new(other.id, own.id, text, Fate::Delivered));
    }
    match (&other.after, action) {
        (Some(tea), _) if other.after != other.before => {
            messages.push(send(&format!("store {tea}"), Fate::Delivered));
        }
        (_, Action::HalfWrite(_, tea)) if own.after != own.before => {
            messages.push(send(&format!("store {tea}"), Fate::Lost));
        }
        _ => {}
    }
    messages
}
