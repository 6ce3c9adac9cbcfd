//! What a member's step means: probes, suspicions, and refutations.

use stories::Step;

use super::{show_member, sorted_members};
use crate::GossipMessage::{self, Ack, Ping, PingReq};
use crate::MemberState::{Alive, Dead, Suspect};
use crate::simulation::node::Node;

pub(super) const BACKGROUND: &str = "Each member pings the others in turn, and passes on what it \
    finds out. A member that does not answer is first suspected, and later declared dead. Only \
    the member itself can refute that, by raising a counter that is called its incarnation.";

pub(super) const HARMS: &[(&str, &str)] = &[
    (
        "a member gets a chance to refute before it is declared dead",
        "A member was declared dead without a chance to object.",
    ),
    (
        "a refuted accusation stays refuted",
        "An old rumour won against newer knowledge.",
    ),
    (
        "a running member vouches for itself",
        "A running member has given itself up.",
    ),
];

pub(super) fn of(node: &Node, step: &mut Step<'_, Node>) {
    describe_probes(step);
    describe_changes(node, step);
}

fn describe_probes(step: &mut Step<'_, Node>) {
    let receivers = |has_kind: fn(&GossipMessage) -> bool| {
        let sent = step.sent.iter().filter(|(_, wire)| has_kind(&wire.0));
        step.titles(sent.map(|(to, _)| *to))
    };
    let phrases = [
        ("pings", receivers(|it| matches!(it, Ping { .. }))),
        (
            "asks for an indirect ping through",
            receivers(|it| matches!(it, PingReq { .. })),
        ),
        ("answers", receivers(|it| matches!(it, Ack { .. }))),
    ];
    for (verb, receivers) in phrases {
        if !receivers.is_empty() {
            step.say(format!("{verb} {receivers}"));
        }
    }
}

fn describe_changes(node: &Node, step: &mut Step<'_, Node>) {
    let members = sorted_members(node);
    for (state, fact) in [(Alive, "alive"), (Suspect, "suspect"), (Dead, "dead")] {
        for added in step.added(fact) {
            let Some(record) = members.iter().find(|it| show_member(it) == added) else {
                continue;
            };
            let name = &record.id.0;
            let incarnation = record.incarnation;
            let is_itself = *name == format!("m{}", step.id);
            let member = if is_itself {
                "itself".to_owned()
            } else {
                format!("member {name}")
            };

            match (state, step.received.is_some()) {
                (Alive, _) if is_itself => step.announce(format!(
                    "refutes the accusation with incarnation {incarnation}"
                )),
                (Suspect, false) => {
                    step.announce(format!("suspects {member} at incarnation {incarnation}"))
                }
                (Dead, false) => step.announce(format!(
                    "declares {member} dead at incarnation {incarnation}"
                )),
                _ => step.say(format!(
                    "now lists {member} as {fact} at incarnation {incarnation}"
                )),
            }
        }
    }
}
