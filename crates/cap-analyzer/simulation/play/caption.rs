//! What an operation means for the replicas and for its client.

use cap_analyzer::CapError;
use stories::Step;

use super::Node;
use super::shop::{REFUSAL, REGISTER, SERVICE, SESSION};

/// What it means for a client when each guarantee is broken.
pub(super) const HARMS: &[(&str, &str)] = &[
    (REGISTER, "An outdated value won."),
    (
        REFUSAL,
        "A write took effect although its client was told that it had failed.",
    ),
    (SESSION, "A client saw the data go back in time."),
    (SERVICE, "A client was turned away for no reason."),
];

/// Says what the node stored in this step, and what it told its client.
pub(super) fn describe(node: &Node, step: &mut Step<'_, Node>) {
    if let Some(tea) = step.changed("tea") {
        step.say(format!("stores {tea}"));
    }

    let shop = node.shop.borrow();
    let Some(answer) = shop.answers.get(&node.id) else {
        return;
    };
    let phrase = match (step.input, answer) {
        (["write" | "half-write", client, value], Ok(_)) => {
            format!("confirms {client}'s write of {value}")
        }
        (["write" | "half-write", client, value], Err(CapError::QuorumNotMet { .. })) => {
            format!("refuses {client}'s write of {value} for lack of a quorum")
        }
        (["write" | "half-write", client, value], _) => {
            format!("tells {client} that the write of {value} may or may not have taken effect")
        }
        (["read", client, level], Err(_)) => {
            format!("refuses {client}'s {level} read")
        }
        (["read", client, level], Ok(value)) => {
            format!("answers {client}'s {level} read with {value}")
        }
        _ => return,
    };
    step.announce(phrase);
}
