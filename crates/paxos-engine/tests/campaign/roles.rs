//! Equally many proposers and acceptors, as the nodes of the stories. Each proposer has a learner,
//! and proposes until that has learned a value.

#[path = "../../simulation/play/guarantees.rs"]
mod guarantees;
#[path = "../../simulation/play/node.rs"]
mod node;
#[path = "../../simulation/play/past.rs"]
mod past;
#[path = "../../simulation/play/wire.rs"]
mod wire;

use std::collections::BTreeMap;

use paxos_engine::{Phase2Message, Value};
use testbed::campaign::{FaultLimits, Injector};
use testbed::{Check, Cluster, Network, NodeId, World, ms};

use node::Node;
use wire::Wire;

/// The numbers of acceptors, from which the seed picks one.
const SIZES: [u64; 10] = [1, 2, 3, 3, 3, 3, 4, 5, 6, 7];

fn numbers_grow() -> impl FnMut(&World<Node>) -> Result<(), String> {
    let mut last_numbers = BTreeMap::new();
    move |world| {
        for (id, node) in world.nodes() {
            if let Node::Proposer(proposer) = node
                && let Some((number, _)) = proposer.wanted
                && let Some(last) = last_numbers.insert(id, number)
                && number < last
            {
                return Err(format!("node {id} prepares {number:?} after {last:?}"));
            }
        }
        Ok(())
    }
}

fn needs_value(world: &World<Node>, id: NodeId) -> bool {
    matches!(world.get(id), Some(Node::Proposer(proposer)) if proposer.learned().is_none())
}

fn propose(world: &mut World<Node>, id: NodeId) -> Check {
    world.input(id, Value(format!("{id} at {:?}", world.now()).into()))
}

/// An acceptor answers only the proposer, so this tells all learners what it has accepted.
fn announce(world: &mut World<Node>, id: NodeId, proposers: u64) -> Check {
    if let Some(Node::Acceptor(acceptor, _)) = world.get(id)
        && let Some((proposal, value)) = acceptor.accepted()
    {
        let message = Wire::Phase2(Phase2Message::Accepted { proposal }, value);
        world.call(id, |_, fx| {
            (1..=proposers).for_each(|to| fx.send(to, message.clone()));
        })?;
    }
    Ok(())
}

/// The running proposers take turns. A first attempt may only find out which number is high enough.
fn learn_in_turn(world: &mut World<Node>, rule: &str) -> Check {
    for id in world.ids() {
        for _ in 0..2 {
            if needs_value(world, id) {
                propose(world, id)?;
                world.run_for(ms(100))?;
            }
        }
        world.expect(rule, |world| !needs_value(world, id))?;
    }
    Ok(())
}

pub(crate) fn run(faults: &Injector) -> Result<(), String> {
    // The proposers have the ids up to `total`, and the acceptors follow.
    let total = SIZES[faults.seed() as usize % SIZES.len()];
    let cluster = Cluster::new(2 * total, move |boot| Node::new(boot, total + 1));
    cluster.run_with_faults(faults, |world| {
        let names = world.ids().map(|id| format!("node {id}")).collect();
        guarantees::add(world, names, total as usize);
        world.invariant("a proposer's numbers grow (1.4)", numbers_grow());
        world.network(Network::new().delay(ms(1), ms(2 + faults.seed() % 11)));
        // Each proposer has one acceptor nearby, so that many values reach only a minority.
        for id in 1..=total {
            world.link(id, total + id, Network::new().delay(ms(0), ms(0)));
        }

        world.inject(faults, FaultLimits::lasting_up_to(ms(200)));
        while world.now() < ms(200) {
            for id in world.ids() {
                match world.random_below(21) {
                    0..4 if needs_value(world, id) => propose(world, id)?,
                    4 => announce(world, id, total)?,
                    _ => {}
                }
            }
            world.run_for(ms(5))?;
        }
        world.calm()?;

        let minority = (1..=(total - 1) / 2).flat_map(|id| [id, total + id]);
        minority.clone().for_each(|id| world.crash(id));
        // The late messages arrive, and so do their answers.
        world.run_for(ms(100))?;
        learn_in_turn(world, "a value is learned from a bare majority")?;
        minority.clone().try_for_each(|id| world.restart(id))?;
        learn_in_turn(world, "a restarted proposer learns the value")?;

        world.ids().try_for_each(|id| announce(world, id, total))?;
        world.expect_throughout(ms(50), "a learner keeps its value", |world| {
            world.ids().all(|id| !needs_value(world, id))
        })
    })
}
