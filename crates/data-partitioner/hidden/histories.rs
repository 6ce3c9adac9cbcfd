//! Checks the essential rule of 1.6 on histories that are too long to try in every order: ranges of
//! any shape move back and forth, and old messages arrive again.

use std::collections::BTreeMap;

use testbed::strategy::{BoxedStrategy, Strategy, edge, option, prop_oneof, select, vec};
use testbed::{Difference, MANY};

use super::orders::{NODES, Rule};
use super::{STARTS, border_keys, id_of_range, key_text, moved, range_of};
use crate::{DynamicPartition, Handover, PartitionServer};

/// Move `n` has the epoch `BASE_EPOCH + n`, so the third move's epoch needs more than 32 bits.
const BASE_EPOCH: u64 = (1 << 32) - 3;

/// Explains the steps that a failure lists.
const LEGEND: &str = "Server a begins with all keys. A `Move` moves its keys, up to the first key \
    that is on another server. It calls `hand_over` twice, and between the calls clients try to \
    put the first key and delete the last. A `Repeat` sends both messages of an earlier move to \
    every server again. A `Write` tries every server, and deletes the key if its value is `None`";

/// See [`LEGEND`].
#[derive(Debug, Clone)]
enum Step {
    Move {
        keys: (i64, i64),
        to: &'static str,
    },
    Repeat {
        moves_ago: usize,
    },
    Write {
        key: i64,
        value: Option<&'static str>,
    },
}

struct Move {
    /// The index of the old server.
    from: usize,
    /// The partition as it is after the move.
    partition: DynamicPartition,
}

struct History {
    servers: [PartitionServer; 3],
    /// All moves that have begun. The first gives every key to server a.
    moves: Vec<Move>,
    sent: Vec<Handover>,
    /// The result of all accepted writes.
    rows: BTreeMap<i64, String>,
}

impl History {
    fn new() -> Self {
        let mut history = Self {
            servers: NODES.map(PartitionServer::new),
            moves: vec![Move {
                from: 0,
                partition: moved(0),
            }],
            sent: Vec::new(),
            rows: BTreeMap::new(),
        };
        history.deliver(Handover {
            partition: moved(0),
            rows: BTreeMap::new(),
        });
        history
    }

    /// Returns the index of the server to which `key` last moved.
    fn owner(&self, key: i64) -> usize {
        let latest = self
            .moves
            .iter()
            .map(|step| &step.partition)
            .rfind(|partition| (partition.range_start..=partition.range_end).contains(&key))
            .expect("the first move has all keys");
        NODES
            .iter()
            .position(|name| *name == latest.node)
            .expect("a node of the cluster")
    }

    /// Calls `hand_over` on the old server, and loses its answer. Returns the move's number.
    fn begin_move(&mut self, range_start: i64, range_end: i64, to: &str) -> usize {
        let number = self.moves.len();
        let from = self.owner(range_start);
        let partition = DynamicPartition {
            id: id_of_range(range_start),
            range_start,
            range_end,
            size: 0,
            node: to.to_owned(),
            epoch: BASE_EPOCH + number as u64,
        };
        self.servers[from].hand_over(&partition);
        self.moves.push(Move { from, partition });
        number
    }

    /// Calls `hand_over` again, and delivers its answer.
    fn finish_move(&mut self, number: usize) {
        let Move { from, partition } = &self.moves[number];
        if let Some(handover) = self.servers[*from].hand_over(partition) {
            self.deliver(handover);
        }
    }

    /// Offers a handover to every server, including those that must refuse it.
    fn deliver(&mut self, handover: Handover) {
        for server in &mut self.servers {
            server.take_over(handover.clone());
        }
        self.sent.push(handover);
    }

    /// Tries a write on every server. A value of `None` deletes the key.
    fn write(&mut self, key: i64, value: Option<&str>) {
        for server in &mut self.servers {
            if let Some(value) = value {
                if server.put(key, value).is_ok() {
                    self.rows.insert(key, value.to_owned());
                }
            } else if server.delete(key).is_ok() {
                self.rows.remove(&key);
            }
        }
    }

    /// Moves the keys from `first` to `last`, but stops before any that is on another server.
    fn move_keys(&mut self, first: i64, last: i64, to: &str) {
        let from = self.owner(first);
        if NODES[from] == to {
            return;
        }
        let is_elsewhere = |key: &i64| (first..=last).contains(key) && self.owner(*key) != from;
        let last = STARTS
            .into_iter()
            .find(is_elsewhere)
            .map_or(last, |key| key - 1);

        let number = self.begin_move(first, last, to);
        // No server has the keys now. If one accepts these writes anyway, they must not be lost.
        self.write(first, Some("written during the move"));
        self.write(last, None);
        self.finish_move(number);
    }

    /// Sends both messages of an earlier move to every server again.
    fn repeat_move(&mut self, number: usize) {
        let partition = self.moves[number].partition.clone();
        let original = self
            .sent
            .iter()
            .find(|sent| sent.partition.epoch == partition.epoch);
        if let Some(handover) = original {
            self.deliver(handover.clone());
        }
        for server in 0..NODES.len() {
            if let Some(handover) = self.servers[server].hand_over(&partition) {
                self.deliver(handover);
            }
        }
    }

    fn apply(&mut self, step: &Step) {
        match *step {
            Step::Move {
                keys: (first, last),
                to,
            } => self.move_keys(first, last, to),
            Step::Repeat { moves_ago } => {
                self.repeat_move(self.moves.len().saturating_sub(moves_ago))
            }
            Step::Write { key, value } => self.write(key, value),
        }
    }

    fn check(&self, rule: Rule, keys: impl IntoIterator<Item = i64>) -> Result<(), String> {
        keys.into_iter().try_for_each(|key| match rule {
            Rule::OneServer => self.check_one_server(key),
            Rule::NothingLost => self.check_nothing_lost(key),
        })
    }

    fn check_one_server(&self, key: i64) -> Result<(), String> {
        let count = self
            .servers
            .iter()
            .filter(|server| server.get(key).is_ok())
            .count();
        if count <= 1 {
            return Ok(());
        }
        Err(format!(
            "{count} servers answer for key {}, but at most one server may serve a key at any time \
             (1.6)",
            key_text(key)
        ))
    }

    fn check_nothing_lost(&self, key: i64) -> Result<(), String> {
        let owner = self.owner(key);
        let found = self.servers[owner].get(key);
        let expected = Ok(self.rows.get(&key).map(String::as_str));
        if found == expected {
            return Ok(());
        }
        Err(format!(
            "{}.get({}) returns {found:?}, expected {expected:?}, the result of the last accepted \
             write (1.6)",
            NODES[owner],
            key_text(key)
        ))
    }
}

fn steps() -> BoxedStrategy<Vec<Step>> {
    let keys = (0..STARTS.len(), 0..STARTS.len()).prop_map(|(one, other)| range_of(one, other));
    let value = option::weighted(0.7, edge::text(&["x", "y", ""]));
    let step = prop_oneof![
        3 => (keys, select(NODES.to_vec())).prop_map(|(keys, to)| Step::Move { keys, to }),
        2 => (1..8_usize).prop_map(|moves_ago| Step::Repeat { moves_ago }),
        4 => (select(border_keys()), value).prop_map(|(key, value)| Step::Write { key, value }),
    ];
    vec(step, 1..50)
}

#[track_caller]
pub(super) fn check_histories(rule: Rule) {
    check_random_histories(rule);
    check_partly_moved_range(rule);
    check_hundreds_of_moves(rule);
}

#[track_caller]
fn check_random_histories(rule: Rule) {
    testbed::compare("histories", 75, steps, move |steps| {
        let mut history = History::new();
        for (after, step) in (1..).zip(steps) {
            history.apply(step);
            if let Err(violation) = history.check(rule, border_keys()) {
                let message = format!("{violation}. {LEGEND}");
                return Err(Difference { after, message });
            }
        }
        Ok(())
    });
}

/// A server must look at every key of a range: the first, the last, and those in between.
fn check_partly_moved_range(rule: Rule) {
    for key in [0, 5, 9] {
        let mut history = History::new();
        history.move_keys(key, key, "b");
        history.write(key, Some("new"));

        let wide = |node: &str, epoch| DynamicPartition {
            range_start: 0,
            range_end: 9,
            node: node.to_owned(),
            epoch,
            ..moved(0)
        };
        history.deliver(Handover {
            partition: wide("b", 1),
            rows: BTreeMap::new(),
        });
        if let Some(handover) = history.servers[0].hand_over(&wide("c", 2 * BASE_EPOCH)) {
            history.deliver(handover);
        }

        if let Err(violation) = history.check(rule, 0..=9) {
            panic!(
                "key {key} moves from a to b, and is written; then b gets an older `Handover` of \
                 the keys 0..=9, and a is asked to hand those keys over to c; both servers must \
                 refuse: {violation}"
            );
        }
    }
}

/// Catches servers that limit the size of a handover, or the number of moves that they remember.
fn check_hundreds_of_moves(rule: Rule) {
    const PENDING_MOVES: i64 = 300;
    const ROUND_TRIPS: usize = 150;

    let mut history = History::new();
    let value = "x".repeat(300);
    for key in 0..MANY as i64 {
        history.write(key, Some(&value));
    }
    history.move_keys(i64::MIN, i64::MAX, "b");

    let mut pending = Vec::new();
    for key in 0..PENDING_MOVES {
        pending.push(history.begin_move(key, key, "c"));
    }
    for number in pending {
        history.finish_move(number);
    }

    let first_trip = history.moves.len();
    for _ in 0..ROUND_TRIPS {
        history.move_keys(1, 1, "a");
        history.move_keys(1, 1, "c");
    }
    let last_trip = history.moves.len() - 2;

    // Neither recent messages nor the oldest ones may undo these writes.
    history.write(0, None);
    history.write(1, Some("new"));
    for number in [last_trip, first_trip + 1, first_trip, 3, 2, 1, 0] {
        history.repeat_move(number);
    }

    let sample_of_the_rest = (PENDING_MOVES..MANY as i64).rev().step_by(7);
    if let Err(violation) = history.check(rule, (0..PENDING_MOVES).chain(sample_of_the_rest)) {
        panic!(
            "4,200 rows move from a to b; b hands 300 single keys over to c, and is then asked \
             again for each; key 1 moves 300 more times; then old messages arrive again: \
             {violation}"
        );
    }
}
