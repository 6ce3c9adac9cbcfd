//! What the clients of a cluster rely on.

use std::collections::BTreeMap;

use raft_consensus_deep::RaftState;
use stories::with_letters;
use testbed::World;

use super::server::{Power, Server};

pub(super) fn one_leader_per_term(world: &mut World<Server>) {
    let mut leaders = BTreeMap::new();
    world.invariant("a term has at most one leader", move |world| {
        for (id, server) in world.nodes() {
            if server.power == Power::Off || server.member.state() != RaftState::Leader {
                continue;
            }
            let term = server.member.current_term();
            let first = *leaders.entry(term).or_insert(id);
            if first != id {
                return Err(format!(
                    "members {first} and {id} have both won term {term}"
                ));
            }
        }
        Ok(())
    });
}

pub(super) fn same_commands(world: &mut World<Server>) {
    // For each place in the sequence: the first member that applied a command there, and that
    // command.
    let mut history = BTreeMap::new();
    let name = "all state machines get the same commands in the same order";
    world.invariant(name, move |world| {
        for (id, server) in world.nodes() {
            for (place, command) in server.applied.iter().enumerate() {
                let (first, expected) = history
                    .entry(place)
                    .or_insert_with(|| (id, command.clone()));
                if command != expected {
                    return Err(with_letters(format!(
                        "member {id} has applied command {command} where member {first} applied \
                         command {expected}"
                    )));
                }
            }
        }
        Ok(())
    });
}
