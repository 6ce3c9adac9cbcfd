//! What a step means for the clients and for the shards. The messages belong to the design, so no caption reads them.

use stories::{Step, and_list};

use super::probe;
use crate::simulation::node::{Node, Role, Wire};
use crate::{Reply, Request};

pub(super) const HARMS: &[(&str, &str)] = &[
    (
        "transactions are strictly serializable, and each takes effect once",
        "The clients got answers that no order of their transactions explains.",
    ),
    ("no shard is lost", "The data of a shard was lost."),
];

pub(super) fn of(node: &Node, step: &mut Step<'_, Node>) {
    if let Some((_, Wire::Proposal(_))) = step.received {
        step.say("applies an entry of its log");
    }
    for shard in step.added("shards") {
        step.announce(format!("stores a copy of shard {shard}"));
    }
    for shard in step.removed("shards") {
        step.announce(format!("deletes its copy of shard {shard}"));
    }
    if let Some((_, Wire::Proposal(_))) = step.received {
        for key in probe::locked_keys(node, step.id) {
            step.say(format!("holds a lock on key {key}"));
        }
    }
    let Role::Client(caller) = &node.role else {
        let others = Vec::from_iter(
            step.sent
                .iter()
                .map(|(to, _)| *to)
                .filter(|to| *to != step.id),
        );
        let receivers = step.titles(others);
        match step.received {
            Some((_, Wire::Proposal(_))) if receivers.is_empty() => {}
            Some((_, Wire::Proposal(_))) => step.say(format!("sends a message to {receivers}")),
            Some(_) if !receivers.is_empty() => step.say(format!(
                "sends a message to {receivers} without going through its log"
            )),
            Some((from, _)) if !step.sent.is_empty() => {
                step.say(format!(
                    "proposes a log entry for the message of {}",
                    step.title(from)
                ));
            }
            _ => {}
        }
        return;
    };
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
