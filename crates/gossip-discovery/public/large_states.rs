//! Many keys, which travel from their owner `api` to `web`, and from there to `db`.

use std::collections::HashMap;

use rand::RngExt;

use super::network::{NODES, NOTHING_SKIPPED, STAYS_DELETED, ask};
use super::runner::{Outcome, finish, for_seeds};
use crate::ChitchatCluster;

struct Chain {
    nodes: [ChitchatCluster; 3],
    /// The keys and values that `api` publishes.
    expected: HashMap<String, String>,
}

impl Chain {
    fn with_keys(count: usize) -> Self {
        let mut chain = Self {
            nodes: NODES.map(|name| ChitchatCluster::with_generation(name.into(), 1)),
            expected: HashMap::new(),
        };
        for key in 0..count {
            chain.set(key, "up");
        }
        // This key competes with those of `api` for the room in a delta.
        finish(chain.nodes[1].set("port".into(), "80".into()));
        chain
    }

    fn set(&mut self, key: usize, value: &str) {
        finish(self.nodes[0].set(key.to_string(), value.into()));
        self.expected.insert(key.to_string(), value.into());
    }

    fn delete(&mut self, key: usize, time: u64) {
        finish(self.nodes[0].delete(&key.to_string(), time));
        self.expected.remove(&key.to_string());
    }

    /// Restarts `api`, which publishes the same keys again.
    fn restart(&mut self) {
        self.nodes[0] = ChitchatCluster::with_generation("api".into(), 2);
        for key in 0..self.expected.len() {
            self.set(key, "up");
        }
    }

    fn purge(&self, before: u64) {
        finish(self.nodes[0].purge(before));
    }

    /// Lets both copies catch up, and returns the greatest number of changes in one delta.
    fn spread(&self, room: usize) -> usize {
        let [api, web, db] = &self.nodes;
        let mut largest = 0;
        // `web` also asks `db`, which is behind and should have nothing to add.
        for (node, peer) in [(web, api), (web, db), (db, web)] {
            for _ in 0..200 {
                let before = finish(node.digest());
                let delta = ask(node, peer, room);
                largest = largest.max(delta.iter().map(|part| part.changes.len()).sum());
                if finish(node.digest()) == before {
                    break;
                }
            }
        }
        largest
    }

    fn check_catching_up(&self, room: usize, history: &str, rule: &str) -> Outcome {
        self.spread(room);
        let copy = finish(self.nodes[2].node_states()).remove("api");
        let actual = copy.map(|copy| copy.key_values).unwrap_or_default();
        let keys = actual.keys().chain(self.expected.keys());
        match keys
            .filter(|&key| actual.get(key) != self.expected.get(key))
            .min()
        {
            None => Ok(()),
            Some(key) => Err(format!(
                "{history}. Then web asks api, and db asks web, for {room} changes at a time \
                 until nothing new arrives. The copy at db should equal the {} keys of api, but \
                 has {} keys, and differs in {key:?}. {rule}.",
                self.expected.len(),
                actual.len()
            )),
        }
    }
}

/// Section 1.3, hint 1.
#[test]
fn a_large_state_arrives_whole() {
    for_seeds(1, |_| {
        for (count, room) in [(20, 1), (20, 3), (1_200, 500), (1_200, usize::MAX)] {
            let mut chain = Chain::with_keys(count);
            chain.set(0, &"ü".repeat(1_000_000));
            let history = format!("api sets {count} keys, and then gives \"0\" a value of 2 MB");
            chain.check_catching_up(room, &history, NOTHING_SKIPPED)?;
        }
        Ok(())
    });
}

/// Section 1.4, hint 1.
#[test]
fn many_deletions_arrive() {
    for_seeds(1, |_| {
        for (count, before) in [(1_200, 0), (200, 100), (200, u64::MAX)] {
            let mut chain = Chain::with_keys(count);
            chain.spread(usize::MAX);
            for key in 0..count {
                chain.delete(key, key as u64);
            }
            chain.purge(before);
            let history = format!(
                "all nodes have the {count} keys of api, which deletes them at the times 0, 1, 2 \
                 and so on, and calls purge({before})"
            );
            chain.check_catching_up(usize::MAX, &history, STAYS_DELETED)?;
        }
        Ok(())
    });
}

/// Section 1.4, hint 2.
#[test]
fn a_reset_arrives_in_parts() {
    for_seeds(20, |random| {
        let mut chain = Chain::with_keys(12);
        chain.spread(usize::MAX);
        let key = random.random_range(0..12);
        chain.delete(key, 1);
        chain.purge(2);
        let history =
            format!("all nodes have the 12 keys of api, which deletes \"{key}\" and purges it");
        chain.check_catching_up(random.random_range(1..5), &history, NOTHING_SKIPPED)
    });
}

/// Section 1.3, hint 4.
#[test]
fn a_small_change_needs_only_a_small_delta() {
    for_seeds(6, |random| {
        let mut chain = Chain::with_keys(200);
        chain.spread(1_000);
        let mut calls = Vec::new();
        if random.random_bool(0.5) {
            chain.restart();
            chain.spread(1_000);
            calls.push("a restart with the same keys".to_owned());
        }
        for time in 0..15 {
            let key = random.random_range(0..200);
            match random.random_range(0..3) {
                0 => {
                    chain.set(key, "busy");
                    calls.push(format!("set(\"{key}\", \"busy\")"));
                }
                1 => {
                    chain.delete(key, time);
                    calls.push(format!("delete(\"{key}\", {time})"));
                }
                _ => {
                    if random.random_bool(0.5) {
                        chain.set(key, "idle");
                        calls.push(format!(
                            "set(\"{key}\", \"idle\") together with the next call"
                        ));
                    }
                    chain.purge(time);
                    calls.push(format!("purge({time})"));
                }
            }
            let changes = chain.spread(1_000);
            if changes >= 100 {
                return Err(format!(
                    "a delta has {changes} changes; expected at most 1. It must not repeat the \
                     whole state to a copy that needs no reset (1.3). All nodes had the 200 keys \
                     of api, and caught up after each of its calls: {}",
                    calls.join(", ")
                ));
            }
        }
        Ok(())
    });
}
