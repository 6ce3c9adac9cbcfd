//! What the clients of Paxos rely on.

use std::collections::{BTreeMap, BTreeSet};

use paxos_engine::{ProposalNumber, Value};
use testbed::{NodeId, World};

use super::Node;
use super::wire::{number_text, value_text};

/// Every proposal that an acceptor has ever held.
#[derive(Default)]
struct History {
    holders: BTreeMap<(ProposalNumber, Value), BTreeSet<NodeId>>,
    chosen: Vec<Value>,
}

impl History {
    fn observe(&mut self, world: &World<Node>, acceptors: usize) {
        for (id, node) in world.nodes() {
            if let Node::Acceptor(acceptor, _) = node
                && let Some((number, value)) = acceptor.accepted()
            {
                let holders = self.holders.entry((number, value.clone())).or_default();
                holders.insert(id);
                if holders.len() > acceptors / 2 && !self.chosen.contains(&value) {
                    self.chosen.push(value);
                }
            }
        }
    }
}

/// Records what the proposer `name` uses a number for, and fails if that number has stood for
/// another value.
fn record_use(
    used: &mut BTreeMap<ProposalNumber, Value>,
    name: &str,
    (number, value): &(ProposalNumber, Value),
) -> Result<(), String> {
    let first = used.entry(*number).or_insert_with(|| value.clone());
    if first == value {
        return Ok(());
    }
    Err(format!(
        "{name} uses {} for {}, but that number was used for {}",
        number_text(*number),
        value_text(value),
        value_text(first)
    ))
}

pub(super) fn add(world: &mut World<Node>, names: Vec<String>, acceptors: usize) {
    // The phases are kept apart, because a proposer that prepares for one value may have to send
    // another.
    let mut prepared = BTreeMap::new();
    let mut sent = BTreeMap::new();
    let proposers = names.clone();
    world.invariant("no number is used for two values", move |world| {
        for (id, node) in world.nodes() {
            if let Node::Proposer(node) = node {
                let name = &proposers[id as usize - 1];
                if let Some(proposal) = &node.wanted {
                    record_use(&mut prepared, name, proposal)?;
                }
                if let Some(proposal) = &node.sent {
                    record_use(&mut sent, name, proposal)?;
                }
            }
        }
        Ok(())
    });

    let mut history = History::default();
    world.invariant("at most one value is chosen", move |world| {
        history.observe(world, acceptors);
        match history.chosen.as_slice() {
            [first, second, ..] => Err(format!(
                "{} is chosen, and so is {}",
                value_text(first),
                value_text(second)
            )),
            _ => Ok(()),
        }
    });

    let mut history = History::default();
    world.invariant("only a chosen value is learned", move |world| {
        history.observe(world, acceptors);
        for (id, node) in world.nodes() {
            if let Node::Proposer(node) = node
                && let Some(value) = node.learned()
                && !history.chosen.contains(&value)
            {
                return Err(format!(
                    "{} has learned {}, which no majority has accepted under one number",
                    names[id as usize - 1],
                    value_text(&value)
                ));
            }
        }
        Ok(())
    });
}
