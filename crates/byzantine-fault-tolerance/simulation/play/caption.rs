//! What a replica's step means: its votes, its view, and the requests that it executes.

use byzantine_fault_tolerance::PbftMessage;
use stories::{Step, and_list};

use super::node::Node;
use super::operation::Entry;
use super::wire::{Wire, report_text};

pub(super) const BACKGROUND: &str = "In PBFT, the primary of the current view gives each request \
    a position. A replica votes for that order, is prepared once a quorum has voted alike, and \
    executes the request once a quorum is prepared. Replica 0 may lie. If the replicas lose \
    patience, they move to the next view, which has another primary.";

pub(super) const AGREEMENT: &str = "correct replicas execute the same requests in the same order";
pub(super) const HARMS: &[(&str, &str)] = &[(
    AGREEMENT,
    "Two honest replicas carried out different requests.",
)];

pub(super) fn of(node: &Node, step: &mut Step<'_, Node>) {
    let first_sent = step.sent.first().map(|(_, message)| *message);
    let Node::Correct(replica) = node else {
        if let Some(message) = first_sent {
            let receivers = step.titles(step.sent.iter().map(|(to, _)| *to));
            step.announce(format!("tells {receivers} `{message:?}`"));
        }
        return;
    };
    if let Some(Wire(PbftMessage::ViewChange {
        new_view, prepared, ..
    })) = first_sent
    {
        let report = report_text(prepared);
        step.announce(format!("asks for view {new_view} and reports {report}"));
    }
    if let Some(view) = step.changed("view") {
        step.announce(format!("enters view {view}"));
    }
    if let Some(requests) = requests(step, "voted", replica.voted.values()) {
        step.say(format!("votes for {requests}"));
    }
    if let Some(requests) = requests(step, "prepared", replica.prepared.values()) {
        step.say(format!("counts enough votes to be prepared for {requests}"));
    }
    if let Some(requests) = requests(step, "executed", replica.executed.iter()) {
        step.announce(format!("executes {requests}"));
    }
}

/// Describes those of the `entries` that this step has added to the table's column `fact`.
fn requests<'a>(
    step: &Step<'_, Node>,
    fact: &str,
    entries: impl Iterator<Item = &'a Entry>,
) -> Option<String> {
    let added = step.added(fact);
    let new = entries.filter(|entry| added.contains(&entry.to_string().as_str()));
    let text = and_list(new.map(Entry::describe));
    (!text.is_empty()).then_some(text)
}
