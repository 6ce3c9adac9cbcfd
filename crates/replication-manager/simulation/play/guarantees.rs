//! What the clients of a replicated log rely on.

use std::collections::BTreeMap;

use replication_manager::Epoch;
use testbed::{NodeId, World};

use super::node::Node;
use super::status::Role;

const ONE_PRIMARY: &str = "an epoch has at most one elected primary";
const ONE_HISTORY: &str = "no two acknowledged writes have the same LSN";
const NO_LOSS: &str = "a failover loses no acknowledged write";

pub(super) const HARMS: &[(&str, &str)] = &[
    (ONE_PRIMARY, "Two nodes won the same election."),
    (
        ONE_HISTORY,
        "Two acknowledged writes contradict each other.",
    ),
    (NO_LOSS, "An acknowledged write was lost."),
];

pub(super) fn add_to(world: &mut World<Node>) {
    let mut winners = BTreeMap::new();
    world.invariant(ONE_PRIMARY, move |world| {
        check_elections(world, &mut winners)
    });
    world.invariant(ONE_HISTORY, check_conflicts);
    world.invariant(NO_LOSS, check_losses);
}

fn check_elections(world: &World<Node>, winners: &mut BTreeMap<u64, NodeId>) -> Result<(), String> {
    for (id, node) in world.nodes() {
        let status = node.server.status();
        if status.role == Role::Primary {
            let Epoch(epoch) = status.epoch;
            let winner = *winners.entry(epoch).or_insert(id);
            if winner != id {
                return Err(format!("nodes {winner} and {id} both win epoch {epoch}"));
            }
        }
    }
    Ok(())
}

fn check_conflicts(world: &World<Node>) -> Result<(), String> {
    let Some((_, node)) = world.nodes().next() else {
        return Ok(());
    };
    let saved = node.game.saved.borrow();
    let mut by_lsn = BTreeMap::new();
    for write in saved.iter() {
        if let Some(earlier) = by_lsn.insert(write.lsn, write) {
            return Err(format!(
                "node {} acknowledges {} at LSN {}, where node {} has acknowledged {}",
                write.node, write.value, write.lsn.0, earlier.node, earlier.value
            ));
        }
    }
    Ok(())
}

fn check_losses(world: &World<Node>) -> Result<(), String> {
    for (id, node) in world.nodes() {
        let status = node.server.status();
        let saved = node.game.saved.borrow();
        if let Some(lost) = saved.iter().find(|write| write.is_lost_at(&status)) {
            return Err(format!(
                "node {id} leads epoch {} without {}, which node {} has acknowledged",
                status.epoch.0, lost.value, lost.node
            ));
        }
    }
    Ok(())
}
