//! Histories that are too long to try in all orders: ranges of any shape move back and forth, and old messages arrive again.

use std::collections::BTreeMap;

use testbed::strategy::{BoxedStrategy, Strategy, edge, option, prop_oneof, select, vec};
use testbed::{Difference, MANY};

use super::orders::{NODES, Rule};
use super::{STARTS, border_keys, key_text, moved, range_of};
use crate::{DynamicPartition, Handover, PartitionServer};

#[derive(Debug, Clone)]
enum Step {
    /// Moves these keys, up to the first that is on another server.
    Move { keys: (i64, i64), to: &'static str },
    /// Both messages of an earlier move arrive again, at each server.
    Repeat { moves_ago: usize },
    /// A client tries each server; `None` deletes.
    Write {
        key: i64,
        value: Option<&'static str>,
    },
}

struct History {
    servers: [PartitionServer; 3],
    /// The old server and the new partition of each move.
    moves: Vec<(usize, DynamicPartition)>,
    sent: Vec<Handover>,
    rows: BTreeMap<i64, String>,
}

impl History {
    fn new() -> Self {
        let mut history = Self {
            servers: NODES.map(PartitionServer::new),
            moves: vec![(0, moved(0))],
            sent: Vec::new(),
            rows: BTreeMap::new(),
        };
        history.deliver(Handover {
            partition: moved(0),
            rows: BTreeMap::new(),
        });
        history
    }

    fn owner(&self, key: i64) -> usize {
        let last = self
            .moves
            .iter()
            .rfind(|(_, to)| to.range_start <= key && key <= to.range_end);
        let node = &last.expect("the first move has all keys").1.node;
        NODES
            .iter()
            .position(|name| name == node)
            .expect("a node of the cluster")
    }

    /// The answer of the old server is lost.
    fn begin_move(&mut self, (range_start, range_end): (i64, i64), to: &str) {
        // The epochs pass 32 bits with the third move.
        let (from, epoch) = (
            self.owner(range_start),
            (1 << 32) - 3 + self.moves.len() as u64,
        );
        // As after splits and merges, the same id stands for ranges with the same beginning.
        let id = range_start.rem_euclid(1_000_003) as u32;
        let partition = DynamicPartition {
            id,
            range_start,
            range_end,
            size: 0,
            node: to.to_owned(),
            epoch,
        };
        self.servers[from].hand_over(&partition);
        self.moves.push((from, partition));
    }

    fn finish_move(&mut self, number: usize) {
        let (from, partition) = &self.moves[number];
        if let Some(handover) = self.servers[*from].hand_over(partition) {
            self.deliver(handover);
        }
    }

    fn deliver(&mut self, handover: Handover) {
        for server in &mut self.servers {
            server.take_over(handover.clone());
        }
        self.sent.push(handover);
    }

    fn write(&mut self, key: i64, value: Option<&str>) {
        for server in &mut self.servers {
            match value {
                Some(value) if server.put(key, value).is_ok() => {
                    _ = self.rows.insert(key, value.to_owned())
                }
                None if server.delete(key).is_ok() => _ = self.rows.remove(&key),
                _ => {}
            }
        }
    }

    fn make(&mut self, step: &Step) {
        match *step {
            Step::Move {
                keys: (first, last),
                to,
            } if NODES[self.owner(first)] != to => {
                let is_elsewhere = |key: &i64| {
                    (first..=last).contains(key) && self.owner(*key) != self.owner(first)
                };
                let last = STARTS
                    .into_iter()
                    .find(is_elsewhere)
                    .map_or(last, |key| key - 1);
                self.begin_move((first, last), to);
                // No server has the keys now. A write that one accepts all the same must last, and one that it refuses must not.
                self.write(first, Some("written during the move"));
                self.write(last, None);
                self.finish_move(self.moves.len() - 1);
            }
            Step::Move { .. } => {}
            Step::Repeat { moves_ago } => {
                let number = self.moves.len().saturating_sub(moves_ago);
                let epoch = self.moves[number].1.epoch;
                if let Some(handover) = self.sent.iter().find(|sent| sent.partition.epoch == epoch)
                {
                    self.deliver(handover.clone());
                }
                for server in 0..NODES.len() {
                    if let Some(handover) = self.servers[server].hand_over(&self.moves[number].1) {
                        self.deliver(handover);
                    }
                }
            }
            Step::Write { key, value } => self.write(key, value),
        }
    }

    fn check(&self, rule: Rule, key: i64) -> Result<(), String> {
        if rule == Rule::OneServer {
            let count = self
                .servers
                .iter()
                .filter(|server| server.get(key).is_ok())
                .count();
            return match count {
                0 | 1 => Ok(()),
                _ => Err(format!(
                    "{count} servers answer for key {}, but at most one server may serve a key at any time (1.6)",
                    key_text(key)
                )),
            };
        }
        let owner = self.owner(key);
        let (found, expected) = (
            self.servers[owner].get(key),
            Ok(self.rows.get(&key).map(String::as_str)),
        );
        if found == expected {
            return Ok(());
        }
        Err(format!(
            "{}.get({}) returns {found:?}, expected {expected:?}, the result of the last accepted write (1.6)",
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
    testbed::compare("histories", 75, steps, move |steps| {
        let (mut history, keys) = (History::new(), border_keys());
        for (after, step) in (1..).zip(steps) {
            history.make(step);
            if let Err(fault) = keys.iter().try_for_each(|key| history.check(rule, *key)) {
                let message = format!(
                    "{fault}. Server a begins with all keys. A `Move` moves its keys, up to the first key that \
                     is on another server. It calls `hand_over` twice, and between the calls clients try to put \
                     the first key and delete the last. A `Repeat` sends both messages of an earlier move to \
                     every server again. A `Write` tries every server, and deletes the key if its value is `None`"
                );
                return Err(Difference { after, message });
            }
        }
        Ok(())
    });

    for key in [0, 5, 9] {
        let mut history = History::new();
        history.make(&Step::Move {
            keys: (key, key),
            to: "b",
        });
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
        if let Some(handover) = history.servers[0].hand_over(&wide("c", 1 << 33)) {
            history.deliver(handover);
        }
        if let Err(fault) = (0..=9).try_for_each(|key| history.check(rule, key)) {
            panic!(
                "key {key} moves from a to b, and is written; then b gets an older `Handover` of the keys 0..=9, \
                 and a is asked to hand those keys over to c; both servers must refuse: {fault}"
            );
        }
    }

    let mut history = History::new();
    let value = "x".repeat(300);
    (0..MANY as i64).for_each(|key| history.write(key, Some(&value)));
    history.make(&Step::Move {
        keys: (i64::MIN, i64::MAX),
        to: "b",
    });
    (0..300).for_each(|key| history.begin_move((key, key), "c"));
    (2..302).for_each(|number| history.finish_move(number));
    for to in ["a", "c"].repeat(150) {
        history.make(&Step::Move { keys: (1, 1), to });
    }
    history.write(0, None);
    history.write(1, Some("new"));
    for moves_ago in [2, 299, 300, 599, 600, 601, 602] {
        history.make(&Step::Repeat { moves_ago });
    }
    if let Err(fault) = (0..300)
        .chain((300..MANY as i64).rev().step_by(7))
        .try_for_each(|key| history.check(rule, key))
    {
        panic!(
            "4,200 rows move from a to b; b hands 300 single keys over to c, and is then asked again for each; key 1 moves 300 more \
             times; then old messages arrive again: {fault}"
        );
    }
}
