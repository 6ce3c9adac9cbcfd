//! What a step means for the clients and for the shards. The messages belong to the design, so no
//! caption reads them.

use stories::{Step, and_list};

use super::probe;
use crate::simulation::node::{Caller, Node, Role, Wire};
use crate::{Reply, Request};

pub(super) const HARMS: &[(&str, &str)] = &[
    (
        "transactions are strictly serializable, and each takes effect once",
        "The clients got answers that no order of their transactions explains.",
    ),
    ("no shard is lost", "The data of a shard was lost."),
];

pub(super) fn describe(node: &Node, step: &mut Step<'_, Node>) {
    if applies_entry(step) {
        step.say("applies an entry of its log");
    }
    for shard in step.added("shards") {
        step.announce(format!("stores a copy of shard {shard}"));
    }
    for shard in step.removed("shards") {
        step.announce(format!("deletes its copy of shard {shard}"));
    }
    if applies_entry(step) {
        for key in probe::locked_keys(node, step.id) {
            step.say(format!("holds a lock on key {key}"));
        }
    }

    match &node.role {
        Role::Client(caller) => describe_answer(caller, step),
        Role::Group(_) | Role::Gone => describe_messages(step),
    }
}

fn applies_entry(step: &Step<'_, Node>) -> bool {
    matches!(step.received, Some((_, Wire::Proposal(_))))
}

/// Says what a group has sent or proposed in response to a message or a log entry.
fn describe_messages(step: &mut Step<'_, Node>) {
    let Some((from, _)) = step.received else {
        return;
    };
    let others: Vec<_> = step
        .sent
        .iter()
        .map(|(to, _)| *to)
        .filter(|to| *to != step.id)
        .collect();
    let receivers = step.titles(others);

    if applies_entry(step) {
        if !receivers.is_empty() {
            step.say(format!("sends a message to {receivers}"));
        }
    } else if !receivers.is_empty() {
        step.say(format!(
            "sends a message to {receivers} without going through its log"
        ));
    } else if !step.sent.is_empty() {
        step.say(format!(
            "proposes a log entry for the message of {}",
            step.title(from)
        ));
    }
}

/// Announces a client's answer, if it has arrived in this step.
fn describe_answer(caller: &Caller, step: &mut Step<'_, Node>) {
    if caller.is_busy() || step.changed("state").is_none() {
        return;
    }
    match (caller.requests.last(), caller.replies.last()) {
        (Some(Request::Transact { writes, .. }), Some(Reply::Done { before, .. })) => {
            let found = and_list(before.iter().map(|(key, (_, value))| match value.as_str() {
                "" => format!("nothing in key {key}"),
                value => format!("{value} in key {key}"),
            }));
            step.announce(match writes.values().next() {
                Some(value) => format!("completes the write of {value}, having found {found}"),
                None => format!("reads {found}"),
            });
        }
        (Some(Request::Move(targets)), _) => {
            for (shard, group) in targets {
                step.announce(format!(
                    "learns that shard {shard} has moved to group {group}"
                ));
            }
        }
        _ => {}
    }
}
