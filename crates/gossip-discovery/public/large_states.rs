//! Many keys, which travel from their owner `api` to `web`, and from there to `db`.

use std::collections::HashMap;

use rand::RngExt;
use rand::rngs::SmallRng;

use super::network::{NOTHING_SKIPPED, STAYS_DELETED, ask};
use super::runner::{Outcome, finish, for_seeds, pick};
use crate::ChitchatCluster;

const NO_LIMIT: usize = usize::MAX;
/// This many keys exceed a built-in limit such as 1,000 or 1,024.
const MANY_KEYS: usize = 1_200;
const SOME_KEYS: usize = 200;
/// No copy in these tests needs this many deltas to catch up.
const MAX_DELTAS: usize = 200;

struct Chain {
    api: ChitchatCluster,
    web: ChitchatCluster,
    db: ChitchatCluster,
    /// The keys and values that `api` publishes.
    expected: HashMap<String, String>,
}

impl Chain {
    fn with_keys(count: usize) -> Self {
        let mut chain = Self {
            api: ChitchatCluster::with_generation("api".into(), 1),
            web: ChitchatCluster::with_generation("web".into(), 1),
            db: ChitchatCluster::with_generation("db".into(), 1),
            expected: HashMap::new(),
        };
        for key in 0..count {
            chain.set(key, "up");
        }
        // This key competes with those of `api` for the room in a delta.
        finish(chain.web.set("port".into(), "80".into()));
        chain
    }

    fn set(&mut self, key: usize, value: &str) {
        finish(self.api.set(key.to_string(), value.into()));
        self.expected.insert(key.to_string(), value.into());
    }

    fn delete(&mut self, key: usize, time: u64) {
        finish(self.api.delete(&key.to_string(), time));
        self.expected.remove(&key.to_string());
    }

    /// Restarts `api`, which publishes the same keys again.
    fn restart(&mut self) {
        self.api = ChitchatCluster::with_generation("api".into(), 2);
        for key in 0..self.expected.len() {
            self.set(key, "up");
        }
    }

    fn purge(&self, before: u64) {
        finish(self.api.purge(before));
    }

    /// Lets both copies catch up, and returns the greatest number of changes in one delta.
    fn spread(&self, room: usize) -> usize {
        let Self { api, web, db, .. } = self;
        let mut largest = 0;
        // `web` also asks `db`, which is behind and should have nothing to add.
        for (node, peer) in [(web, api), (web, db), (db, web)] {
            for _ in 0..MAX_DELTAS {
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
        let copy = finish(self.db.node_states()).remove("api");
        let actual = copy.map(|copy| copy.key_values).unwrap_or_default();
        let keys = actual.keys().chain(self.expected.keys());
        let first_difference = keys
            .filter(|&key| actual.get(key) != self.expected.get(key))
            .min();

        match first_difference {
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
#[test_kit::test]
fn a_large_state_arrives_whole() {
    for_seeds(1, |_| {
        for (count, room) in [(20, 1), (20, 3), (MANY_KEYS, 500), (MANY_KEYS, NO_LIMIT)] {
            let mut chain = Chain::with_keys(count);
            chain.set(0, &"ü".repeat(1_000_000));

            let history = format!("api sets {count} keys, and then gives \"0\" a value of 2 MB");
            chain.check_catching_up(room, &history, NOTHING_SKIPPED)?;
        }
        Ok(())
    });
}

/// Section 1.4, hint 1.
#[test_kit::test]
fn many_deletions_arrive() {
    const PURGE_NONE: u64 = 0;
    const PURGE_HALF: u64 = SOME_KEYS as u64 / 2;
    const PURGE_ALL: u64 = u64::MAX;

    for_seeds(1, |_| {
        delete_all_keys(MANY_KEYS, PURGE_NONE)?;
        delete_all_keys(SOME_KEYS, PURGE_HALF)?;
        delete_all_keys(SOME_KEYS, PURGE_ALL)
    });
}

fn delete_all_keys(count: usize, purge_before: u64) -> Outcome {
    let mut chain = Chain::with_keys(count);
    chain.spread(NO_LIMIT);

    for key in 0..count {
        chain.delete(key, key as u64);
    }
    chain.purge(purge_before);

    let history = format!(
        "all nodes have the {count} keys of api, which deletes them at the times 0, 1, 2 and so \
         on, and calls purge({purge_before})"
    );
    chain.check_catching_up(NO_LIMIT, &history, STAYS_DELETED)
}

/// Section 1.4, hint 2.
#[test_kit::test]
fn a_reset_arrives_in_parts() {
    for_seeds(20, |random| {
        let count = 12;
        let mut chain = Chain::with_keys(count);
        chain.spread(NO_LIMIT);

        let key = random.random_range(0..count);
        chain.delete(key, 1);
        chain.purge(2);

        let room = random.random_range(1..5);
        let history =
            format!("all nodes have the {count} keys of api, which deletes and purges \"{key}\"");
        chain.check_catching_up(room, &history, NOTHING_SKIPPED)
    });
}

/// Section 1.3, hint 4.
#[test_kit::test]
fn a_small_change_needs_only_a_small_delta() {
    for_seeds(6, |random| {
        let mut chain = Chain::with_keys(SOME_KEYS);
        chain.spread(NO_LIMIT);
        let mut calls = Vec::new();
        if random.random_bool(0.5) {
            chain.restart();
            chain.spread(NO_LIMIT);
            calls.push("a restart with the same keys".to_owned());
        }

        for time in 0..15 {
            let call = make_small_change(&mut chain, time, random);
            calls.push(call);

            // A few needless changes do not count as repeating the state.
            let changes = chain.spread(NO_LIMIT);
            if changes >= SOME_KEYS / 2 {
                return Err(format!(
                    "a delta has {changes} changes; expected at most 1. It must not repeat the \
                     whole state to a copy that needs no reset (1.3). All nodes had the \
                     {SOME_KEYS} keys of api, and caught up after each of its calls: {}",
                    calls.join(", ")
                ));
            }
        }
        Ok(())
    });
}

/// Changes at most one key of `api`, and returns a description of the calls.
fn make_small_change(chain: &mut Chain, time: u64, random: &mut SmallRng) -> String {
    #[derive(Clone, Copy)]
    enum Call {
        Set,
        Delete,
        Purge,
    }

    let key = random.random_range(0..SOME_KEYS);
    match pick(random, &[Call::Set, Call::Delete, Call::Purge]) {
        Call::Set => {
            chain.set(key, "busy");
            format!("set(\"{key}\", \"busy\")")
        }
        Call::Delete => {
            chain.delete(key, time);
            format!("delete(\"{key}\", {time})")
        }
        Call::Purge if random.random_bool(0.5) => {
            chain.set(key, "idle");
            chain.purge(time);
            format!("set(\"{key}\", \"idle\") together with purge({time})")
        }
        Call::Purge => {
            chain.purge(time);
            format!("purge({time})")
        }
    }
}
