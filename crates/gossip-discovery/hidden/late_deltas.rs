//! Delivers the deltas of one long history to a single copy, in every order.
//!
//! `explore` follows two copies, and so can afford only one late delta and one purge. Here any
//! number of deltas may be late, from before and after several purges and a restart.

use std::collections::{BTreeSet, HashSet, VecDeque};

use testbed::check;

use super::diagram::describe_delta;
use super::explore::ALL;
use super::explore::Event::{self, Delete, ForgetTombstones, Restart, Set};
use super::key_nodes::{ask, catch_up, clone_node, copied_keys, set, start};
use super::poll::{attempt, now};
use super::rules::{Guarantee, STAYS_DELETED};
use crate::{ChitchatCluster, Delta};

// Each history is `FIRST_PURGE` followed by one of the other two parts. No key is set again after
// its deletion, so a deleted key may never come back.
const FIRST_PURGE: &[Event] = &[
    Set("w"),
    Set("x"),
    Set("y"),
    Set("z"),
    Delete("y"),
    ForgetTombstones,
];
const SECOND_PURGE: &[Event] = &[Delete("x"), ForgetTombstones, Delete("w")];
const SECOND_GENERATION: &[Event] = &[Restart, Set("p"), Set("q"), Delete("p"), ForgetTombstones];

/// Ends the search even if a wrong solution keeps producing new states.
const MAX_STATES: usize = 500;

/// A point in the owner's history. Positions are ordered by generation, and then by version.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Hash)]
struct Position {
    generation: u64,
    version: u64,
}

/// An owner, and all deltas that it has sent.
struct History {
    owner: ChitchatCluster,
    deltas: Vec<Delta>,
    deletions: Vec<(&'static str, Position)>,
}

/// A state of the search.
struct Receiver {
    node: ChitchatCluster,
    /// The deltas that it has received, as indices into `History::deltas`.
    received: Vec<usize>,
    /// The keys whose deletion its copy has reached at some point.
    deleted: BTreeSet<&'static str>,
}

pub(super) fn copies_keep(guarantee: Guarantee) {
    for ending in [SECOND_PURGE, SECOND_GENERATION] {
        History::record(&[FIRST_PURGE, ending].concat()).search(guarantee);
    }
}

fn position(node: &ChitchatCluster) -> Position {
    let state = now(node.state.read());
    state
        .nodes
        .get("a")
        .map_or_else(Position::default, |copy| Position {
            generation: copy.generation,
            version: copy.version,
        })
}

impl History {
    fn record(events: &[Event]) -> Self {
        let mut history = Self {
            owner: start("a"),
            deltas: Vec::new(),
            deletions: Vec::new(),
        };
        let follower = start("b");
        for (time, &event) in (1..).zip(events) {
            let owner = &mut history.owner;
            match event {
                Set(key) => set(owner, key, "1"),
                Delete(key) => {
                    now(owner.delete(key, time));
                    history.deletions.push((key, position(owner)));
                }
                ForgetTombstones => attempt(owner.purge(time)),
                Restart => *owner = ChitchatCluster::with_generation("a".into(), time),
            }

            // Send the latest change alone, the whole state, and the state in two parts.
            history.answer(&follower, ALL);
            history.answer(&start("b"), ALL);
            for first_part in [1, 2] {
                let newcomer = start("b");
                history.answer(&newcomer, first_part);
                history.answer(&newcomer, ALL);
            }
        }
        history
    }

    /// Lets `node` pull from the owner, and keeps the delta for the search.
    fn answer(&mut self, node: &ChitchatCluster, max_changes: usize) {
        let delta = ask(node, &self.owner, max_changes);
        if !self.deltas.contains(&delta) {
            self.deltas.push(delta.clone());
        }
        now(node.apply(delta));
    }

    /// Searches breadth first, so that a failure lists as few deltas as possible.
    fn search(&self, guarantee: Guarantee) {
        let mut seen = HashSet::new();
        let mut queue = VecDeque::from([Receiver {
            node: start("b"),
            received: Vec::new(),
            deleted: BTreeSet::new(),
        }]);
        while let Some(receiver) = queue.pop_front() {
            for index in 0..self.deltas.len() {
                let next = self.deliver(index, &receiver);
                let purged = now(next.node.digest()).get("a").map(|copy| copy.purged);
                let keys = copied_keys(&next.node, &self.owner);
                let state = (position(&next.node), purged, keys, next.deleted.clone());
                if seen.len() == MAX_STATES {
                    return;
                }
                if seen.insert(state) {
                    self.check(&next, guarantee);
                    queue.push_back(next);
                }
            }
        }
    }

    fn deliver(&self, index: usize, receiver: &Receiver) -> Receiver {
        let node = clone_node(&receiver.node);
        now(node.apply(self.deltas[index].clone()));

        let reached = position(&node);
        let mut deleted = receiver.deleted.clone();
        for &(key, deletion) in &self.deletions {
            if deletion <= reached {
                deleted.insert(key);
            }
        }
        let mut received = receiver.received.clone();
        received.push(index);
        Receiver {
            node,
            received,
            deleted,
        }
    }

    fn check(&self, receiver: &Receiver, guarantee: Guarantee) {
        let deltas: Vec<String> = receiver
            .received
            .iter()
            .map(|&index| describe_delta(&self.deltas[index]))
            .collect();
        let action = format!(
            "the keys of a new copy after it has received {}",
            deltas.join(", then ")
        );

        if guarantee == Guarantee::StaysDeleted {
            let keys = copied_keys(&receiver.node, &self.owner);
            let deleted = &receiver.deleted;
            check(
                deleted.iter().all(|&key| !keys.contains_key(key)),
                &action,
                &keys,
                &format!("none of {deleted:?}, whose deletion it had reached. {STAYS_DELETED}"),
            );
        }

        let node = clone_node(&receiver.node);
        catch_up(&node, &self.owner, ALL);
        let expected = copied_keys(&self.owner, &self.owner);
        let actual = copied_keys(&node, &self.owner);
        check(
            guarantee.holds(&expected, &actual),
            &format!("{action}, and has then caught up with its owner"),
            &actual,
            &format!("{expected:?}. {}", guarantee.rule()),
        );
    }
}
