//! What a step of a proposer or an acceptor means.

use paxos_engine::{Phase1Message, Phase2Message};
use stories::Step;

use super::node::Node;
use super::wire::{Wire, number_text, value_text};

pub(super) const BACKGROUND: &str = "Paxos chooses one value. A proposer picks a number, such as \
    (3,1), and asks the acceptors to promise that they will refuse all lower numbers. With \
    promises from a majority, it asks them to accept a value. A value is chosen once a majority \
    has accepted it under one number, and that choice must never change.";

pub(super) const HARMS: &[(&str, &str)] = &[
    (
        "no number is used for two values",
        "Two different proposals cannot be told apart.",
    ),
    ("at most one value is chosen", "A decision was overturned."),
    (
        "only a chosen value is learned",
        "A proposer believes in a decision that was never made.",
    ),
];

pub(super) fn of(node: &Node, step: &mut Step<'_, Node>) {
    match step.sent.first().map(|(_, message)| *message) {
        Some(Wire::Phase1(Phase1Message::Prepare { proposal })) => {
            step.announce(format!(
                "asks for promises for the number {}",
                number_text(*proposal)
            ));
        }
        Some(Wire::Phase1(Phase1Message::Promise { proposal, accepted })) => {
            step.say(format!(
                "promises to refuse numbers below {}",
                number_text(*proposal)
            ));
            if let Some((number, value)) = accepted {
                let (value, number) = (value_text(value), number_text(*number));
                step.say(format!(
                    "reports that it has accepted {value} under {number}"
                ));
            }
        }
        Some(
            Wire::Phase1(Phase1Message::Nack { proposal, .. })
            | Wire::Phase2(Phase2Message::Rejected { proposal }, _),
        ) => {
            let (number, promised) = (number_text(*proposal), step.after("promised"));
            step.say(format!(
                "refuses the number {number}, having promised {promised}"
            ));
        }
        Some(Wire::Phase2(Phase2Message::Accept { proposal, .. }, value)) => {
            let (value, number) = (value_text(value), number_text(*proposal));
            step.say("counts enough promises");
            step.announce(format!(
                "asks the acceptors to accept {value} under {number}"
            ));
        }
        Some(Wire::Phase2(Phase2Message::Accepted { proposal }, value)) => {
            step.say(format!(
                "accepts {} under {}",
                value_text(value),
                number_text(*proposal)
            ));
        }
        None => {}
    }
    if let (Node::Proposer(_), Some(value)) = (node, step.changed("learned")) {
        step.announce(format!("concludes that {value} is chosen"));
    }
}
