//! Words a lost command for the reader of a story. A grade's report also gives the index and the
//! terms of the entry, which the reader can see in the picture.

use std::collections::BTreeMap;

use testbed::{NodeId, World};

use crate::simulation::node::Node;
use crate::simulation::properties::{LEADER_COMPLETENESS, Rule};

/// Checks [`LEADER_COMPLETENESS`], and names the command that the leader lacks.
pub(super) fn leaders_are_complete() -> Rule {
    let mut rule = (LEADER_COMPLETENESS.rule)();
    let mut committed = BTreeMap::new();
    Box::new(move |world| {
        let Some(id) = world.last_stepped() else {
            return rule(world);
        };
        if let Some(node) = world.get(id) {
            for &(index, command) in node.applied.iter().skip(committed.len()) {
                committed.entry(index).or_insert(command);
            }
        }
        rule(world).map_err(|details| describe_loss(world, id, &committed).unwrap_or(details))
    })
}

/// Returns `None` if the leader has every command, so that only an index or a term is wrong.
fn describe_loss(
    world: &World<Node>,
    leader: NodeId,
    committed: &BTreeMap<u64, u32>,
) -> Option<String> {
    let raft = &world.get(leader)?.raft;
    let lost = committed
        .values()
        .find(|&&command| raft.log().iter().all(|entry| entry.command != command))?;
    Some(format!(
        "command {lost} was committed, but member {leader} now leads term {} without it",
        raft.current_term()
    ))
}
