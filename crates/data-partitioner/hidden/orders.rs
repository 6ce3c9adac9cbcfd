//! Tries every order of events in which three servers carry out [`MOVES`] while clients write.
//!
//! A move begins when all earlier moves of its keys have ended. Any message may be lost, delayed or
//! duplicated, even after its move has ended.

use std::hash::{Hash, Hasher};

use testbed::Steps;

use super::{MOVES, move_text, moved, moved_keys, new_node, overlap};
use crate::{Handover, PartitionServer};

pub(super) const NODES: [&str; 3] = ["a", "b", "c"];
/// The keys that clients write. Moves 2 and 3 carry them in separate partitions.
const KEYS: [i64; 2] = [0, 10];
/// How many moves are made in all orders: the last one brings all keys back to `a`.
const EXPLORED_MOVES: usize = 4;
/// What clients write to each key: the row is created, then deleted.
const WRITES: [Option<&str>; 2] = [Some("x"), None];

/// Bounds the search, because a wrong server may have any number of states. The reference has
/// fewer.
const MAX_STATES: usize = 3_000;

/// The two halves of the essential rule of 1.6.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Rule {
    /// Each key has at most one server at any time.
    OneServer,
    /// No accepted write is lost.
    NothingLost,
}

fn moves_key(number: usize, key: i64) -> bool {
    let (first, last) = moved_keys(number);
    (first..=last).contains(&key)
}

/// The node that has the partition before a move.
pub(super) fn old_node(number: usize) -> &'static str {
    let (first, _) = moved_keys(number);
    let previous = (0..number).rfind(|&earlier| moves_key(earlier, first));
    new_node(previous.expect("the first move has all keys"))
}

/// What the old server returned for one of [`MOVES`].
#[derive(Clone, PartialEq)]
struct Message {
    number: usize,
    handover: Handover,
}

#[derive(Clone)]
pub(super) struct Cluster {
    servers: [PartitionServer; 3],
    /// The moves that have ended: the new node has the partition.
    ended: [bool; MOVES.len()],
    /// The messages of all moves so far. What was sent once may arrive at any time.
    sent: Vec<Message>,
    /// How many of [`WRITES`] each key has had.
    writes: [usize; 2],
}

/// Hashes what a caller can observe. The servers' private epochs follow from the moves that have
/// ended.
impl Hash for Cluster {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.ended, self.writes).hash(state);
        for Message { number, handover } in &self.sent {
            (number, &handover.rows).hash(state);
        }
        for server in &self.servers {
            KEYS.map(|key| server.get(key).ok()).hash(state);
        }
    }
}

impl Cluster {
    /// Server `a` has all keys, and no row.
    pub(super) fn new() -> Self {
        let mut servers = NODES.map(PartitionServer::new);
        servers[0].take_over(Handover {
            partition: moved(0),
            rows: Default::default(),
        });
        let mut ended = [false; MOVES.len()];
        ended[0] = true;
        Self {
            servers,
            ended,
            sent: Vec::new(),
            writes: [0; 2],
        }
    }

    pub(super) fn server(&mut self, node: &str) -> &mut PartitionServer {
        let index = NODES.iter().position(|&name| name == node);
        &mut self.servers[index.expect("a node of the cluster")]
    }

    /// Returns the moves up to `last` that no longer wait for an earlier move of their keys.
    fn begun(&self, last: usize) -> Vec<usize> {
        let is_waiting = |number| {
            (0..number).any(|earlier| {
                !self.ended[earlier] && overlap(moved_keys(earlier), moved_keys(number))
            })
        };
        (1..=last).filter(|&number| !is_waiting(number)).collect()
    }

    /// Ends all moves that have begun, without losing a message.
    pub(super) fn end_moves(&mut self) {
        for number in self.begun(MOVES.len() - 1) {
            self.ask(number);
        }
        for index in 0..self.sent.len() {
            self.deliver(index);
        }
    }

    /// Asks the old server of a move to hand the partition over.
    fn ask(&mut self, number: usize) {
        let Some(handover) = self.server(old_node(number)).hand_over(&moved(number)) else {
            return;
        };
        let message = Message { number, handover };
        if !self.sent.contains(&message) {
            self.sent.push(message);
        }
    }

    fn deliver(&mut self, index: usize) {
        let Message { number, handover } = self.sent[index].clone();
        let is_taken = self.server(new_node(number)).take_over(handover);
        self.ended[number] |= is_taken;
    }

    fn check(&self, rule: Rule) -> Result<(), String> {
        match rule {
            Rule::OneServer => self.check_one_server(),
            Rule::NothingLost => self.check_nothing_lost(),
        }
    }

    fn check_one_server(&self) -> Result<(), String> {
        for key in KEYS {
            let servers = NODES.iter().zip(&self.servers);
            let serving = servers.filter(|(_, server)| server.get(key).is_ok());
            let serving: Vec<_> = serving.map(|(node, _)| node).collect();
            if serving.len() > 1 {
                return Err(format!(
                    "the servers {serving:?} all answer for key {key}, but at most one server may \
                     serve a key at any time (1.6)"
                ));
            }
        }
        Ok(())
    }

    /// Loses all messages so far, lets the coordinator finish the moves that have begun, and checks
    /// the rows at their new servers.
    fn check_nothing_lost(&self) -> Result<(), String> {
        let begun = self.begun(MOVES.len() - 1);
        let mut cluster = self.clone();
        cluster.sent.clear();
        cluster.end_moves();

        for (key, writes) in KEYS.into_iter().zip(self.writes) {
            let last_move = begun.iter().rfind(|&&number| moves_key(number, key));
            let node = new_node(last_move.copied().unwrap_or(0));
            let expected = writes.checked_sub(1).and_then(|last| WRITES[last]);
            let found = cluster.server(node).get(key);
            if found != Ok(expected) {
                return Err(format!(
                    "then all messages are lost, and the coordinator repeats `hand_over` and \
                     `take_over` for each move that may have begun; now {node}.get({key}) returns \
                     {found:?}, expected {:?}, the result of the last accepted write (1.6)",
                    Ok::<_, ()>(expected)
                ));
            }
        }
        Ok(())
    }

    /// Checks the rule in every state that the cluster can reach.
    #[track_caller]
    pub(super) fn explore(rule: Rule) {
        testbed::every_state(
            Self::new(),
            MAX_STATES,
            |cluster: &Self, steps: &mut Steps<Self>| {
                cluster.check(rule)?;
                cluster.add_hand_overs(steps);
                cluster.add_writes(steps);
                cluster.add_deliveries(steps);
                Ok(())
            },
        );
    }

    fn add_hand_overs(&self, steps: &mut Steps<Self>) {
        for number in self.begun(EXPLORED_MOVES) {
            let mut next = self.clone();
            next.ask(number);
            steps.add(next, || {
                format!("{}.hand_over({})", old_node(number), move_text(number))
            });
        }
    }

    /// Adds a step for each key's next write, at every server that accepts it.
    fn add_writes(&self, steps: &mut Steps<Self>) {
        for node in NODES {
            for (index, key) in KEYS.into_iter().enumerate() {
                let Some(&write) = WRITES.get(self.writes[index]) else {
                    continue;
                };
                let mut next = self.clone();
                let result = match write {
                    Some(value) => next.server(node).put(key, value),
                    None => next.server(node).delete(key),
                };
                if result.is_ok() {
                    next.writes[index] += 1;
                    steps.add(next, || match write {
                        Some(value) => format!("{node}.put({key}, {value:?})"),
                        None => format!("{node}.delete({key})"),
                    });
                }
            }
        }
    }

    fn add_deliveries(&self, steps: &mut Steps<Self>) {
        for (index, Message { number, handover }) in self.sent.iter().enumerate() {
            let mut next = self.clone();
            next.deliver(index);
            steps.add(next, || {
                let to = new_node(*number);
                let partition = move_text(*number);
                format!(
                    "{to}.take_over({partition}, with the rows {:?})",
                    handover.rows
                )
            });
        }
    }
}
