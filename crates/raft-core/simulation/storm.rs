//! The faults that the cluster goes through.

use testbed::{Check, Network, NodeId, World, ms};

use super::node::Node;
use super::properties::Property;
use crate::RaftState;

/// A random history of faults, then a reliable network. The property must hold after every step.
pub(crate) fn scenario(world: &mut World<Node>, property: &Property) -> Check {
    world.invariant(property.name, (property.rule)());
    storm(world)?;
    recover(world, property)
}

/// Lost, duplicated, reordered and late messages; all kinds of partitions; commands to every leader.
fn storm(world: &mut World<Node>) -> Check {
    let mut command = 0;
    let bad = Network::new()
        .delay(ms(1), ms(20))
        .loss(0.15)
        .duplication(0.1);
    world.network(bad.stragglers(0.1, ms(200)));
    for _ in 0..8 {
        world.run_for(ms(150))?;
        propose(world, &mut command)?;
        split(world);
        world.run_for(ms(150))?;
        propose(world, &mut command)?;
        if world.random_below(3) > 0 {
            world.heal();
        }
    }
    Ok(())
}

fn propose(world: &mut World<Node>, command: &mut u32) -> Check {
    let leaders: Vec<NodeId> = world
        .nodes()
        .filter(|(_, node)| node.raft.state() == RaftState::Leader)
        .map(|(id, _)| id)
        .collect();
    for leader in leaders {
        *command += 1;
        world.input(leader, *command)?;
    }
    Ok(())
}

/// Isolates the leader, or partitions the cluster into two random sides, in one or both directions.
fn split(world: &mut World<Node>) {
    let leader = world
        .nodes()
        .find(|(_, node)| node.raft.state() == RaftState::Leader);
    let leader = leader.map_or(1, |(id, _)| id);
    let kind = world.random_below(4);
    if kind == 0 {
        world.isolate(leader);
        return;
    }
    let mut sides = (vec![], vec![]);
    for id in world.ids() {
        if world.random_below(2) == 0 {
            sides.0.push(id)
        } else {
            sides.1.push(id)
        }
    }
    if kind == 1 {
        world.partition_one_way(&sides.0, &sides.1);
    } else {
        world.partition(&sides.0, &sides.1);
    }
}

/// Makes the network reliable again: from now on there must be progress.
fn recover(world: &mut World<Node>, property: &Property) -> Check {
    world.calm()?;
    // Timers from before still fire, and can depose a leader that all members follow.
    world.run_for(ms(1_000))?;
    let rule = "at most 4 s after the last fault, one member leads, and all others follow it";
    let leader = world.run_until(rule, ms(3_000), followed)?;
    let last = 1_000_000;
    world.call(leader, |node, _| node.raft.propose(last))?;
    let reached = property.reached;
    world.run_until(property.goal, ms(1_000), |world| {
        reached(world, leader, last).then_some(())
    })
}

/// The leader that all members follow, in one term.
pub(crate) fn followed(world: &World<Node>) -> Option<NodeId> {
    let (leader, term) = world
        .nodes()
        .find(|(_, node)| node.raft.state() == RaftState::Leader)
        .map(|(id, node)| (id, node.raft.current_term()))?;
    let agrees =
        |node: &Node| node.raft.current_term() == term && node.raft.leader_id() == Some(leader);
    world
        .nodes()
        .all(|(_, node)| agrees(node))
        .then_some(leader)
}
