//! One run of the cluster under random faults.

use testbed::campaign::Fault::{Loss, Partition};
use testbed::{Check, FaultMix, Network, NodeId, World, ms};

use super::node::Node;
use super::properties::{ELECTION_SAFETY, Property};
use crate::RaftState;

/// A random history of faults, then a reliable network. The property must hold after every step.
pub(crate) fn scenario(world: &mut World<Node>, property: &Property) -> Check {
    world.invariant(property.name, (property.rule)());
    let mut command = 0;
    run_with_faults(world, |world| propose(world, &mut command))?;
    let leader = recover(world)?;

    let last = 1_000_000;
    world.call(leader, |node, _| node.raft.propose(last))?;
    let reached = property.reached;
    world.run_until(property.goal, ms(10_000), |world| {
        reached(world, leader, last).then_some(())
    })
}

/// Like [`scenario`] for election safety, but without commands, so that all logs stay empty.
pub(crate) fn elections(world: &mut World<Node>) -> Check {
    world.invariant(ELECTION_SAFETY.name, (ELECTION_SAFETY.rule)());
    run_with_faults(world, |_| Ok(()))?;
    recover(world).map(|_| ())
}

/// Calls `clients` now and then, while the network loses, repeats and delays messages, and cuts members off.
fn run_with_faults(
    world: &mut World<Node>,
    mut clients: impl FnMut(&mut World<Node>) -> Check,
) -> Check {
    let bad = Network::new()
        .delay(ms(1), ms(20))
        .loss(0.15)
        .duplication(0.1);
    world.network(bad.stragglers(0.1, ms(200)));
    for window in [200, 300].repeat(4) {
        world.run_for(ms(150))?;
        clients(world)?;
        // A leader sends half of all messages, so a fault that is aimed at a message often strikes the leader.
        let faults = FaultMix::new(ms(window)).kinds([Partition, Partition, Partition, Loss]);
        world.random_faults(&faults.aimed());
        world.run_for(ms(150))?;
        clients(world)?;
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

/// Makes the network reliable again, and returns the leader that the members then elect.
fn recover(world: &mut World<Node>) -> Check<NodeId> {
    world.calm()?;
    // The run now starts the elections itself, so that badly chosen timeouts cannot stall it.
    for id in world.ids() {
        world.call(id, |node, _| node.stands = false)?;
    }
    world.run_for(ms(500))?;
    for id in world.ids().cycle().take(20) {
        if followed(world).is_some() {
            break;
        }
        world.call(id, Node::time_out)?;
        world.run_for(ms(200))?;
    }
    let rule = "when the members time out in turn, one of them is elected, and all follow it";
    world.run_until(rule, ms(200), followed)
}

/// The leader that all members follow, in one term.
pub(crate) fn followed(world: &World<Node>) -> Option<NodeId> {
    let (leader, term) = world
        .nodes()
        .find(|(_, node)| node.raft.state() == RaftState::Leader)
        .map(|(id, node)| (id, node.raft.current_term()))?;
    let mut others = world.nodes().filter(|(id, _)| *id != leader);
    let follows =
        |node: &Node| node.raft.state() == RaftState::Follower && node.raft.current_term() == term;
    others.all(|(_, node)| follows(node)).then_some(leader)
}
