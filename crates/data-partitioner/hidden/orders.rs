//! Three servers that carry out [`MOVES`] while clients write. A move begins when all earlier ones of its keys have ended.
//! Each message may be lost, late or duplicated, also after its move.

use std::hash::{Hash, Hasher};

use testbed::Steps;

use super::{MOVES, move_text, moved};
use crate::{Handover, PartitionServer};

pub(super) const NODES: [&str; 3] = ["a", "b", "c"];
/// They are in different partitions for a while.
const KEYS: [i64; 2] = [0, 10];
/// How many moves are made in all orders: the last one brings all keys back to `a`.
const EXPLORED: usize = 4;
/// What clients write to each key: the row is created, then deleted.
const WRITES: [Option<&str>; 2] = [Some("x"), None];

/// More than the reference has: a wrong server can have any number.
const MOST_STATES: usize = 3_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Rule {
    OneServer,
    NothingLost,
}

/// The node that has the partition before a move.
pub(super) fn old_node(number: usize) -> &'static str {
    let (first, ..) = MOVES[number];
    let mut earlier = MOVES[..number].iter().rev();
    let last = earlier.find(|other| (other.0..=other.1).contains(&first));
    last.expect("the first has all keys").2
}

#[derive(Clone)]
pub(super) struct Cluster {
    servers: [PartitionServer; 3],
    /// The moves that have ended: the new node has the partition.
    ended: [bool; MOVES.len()],
    /// The messages of all moves so far. What was sent once may arrive at any time.
    sent: Vec<(usize, Handover)>,
    /// How many of [`WRITES`] each key has had.
    writes: [usize; 2],
}

/// All that a caller can see of the servers. What a server knows of handovers follows from the moves that have ended.
impl Hash for Cluster {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.ended, self.writes).hash(state);
        for (number, handover) in &self.sent {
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

    /// The first moves, as far as all earlier ones of their keys have ended.
    fn begun(&self, most: usize) -> Vec<usize> {
        let has_begun = |&number: &usize| {
            let (first, last, ..) = MOVES[number];
            let mut earlier = MOVES[..number].iter().zip(&self.ended);
            earlier.all(|(other, &ended)| ended || other.1 < first || last < other.0)
        };
        (1..=most).filter(has_begun).collect()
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
        let handover = self.server(old_node(number)).hand_over(&moved(number));
        let message = handover.map(|handover| (number, handover));
        if let Some(message) = message.filter(|message| !self.sent.contains(message)) {
            self.sent.push(message);
        }
    }

    fn deliver(&mut self, index: usize) {
        let (number, handover) = self.sent[index].clone();
        let is_taken = self.server(MOVES[number].2).take_over(handover);
        self.ended[number] |= is_taken;
    }

    /// Whether the server accepts the next write to one of the keys.
    fn write(&mut self, server: usize, key: usize) -> bool {
        let server = &mut self.servers[server];
        let written = match WRITES[self.writes[key]] {
            Some(value) => server.put(KEYS[key], value),
            None => server.delete(KEYS[key]),
        };
        self.writes[key] += usize::from(written.is_ok());
        written.is_ok()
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
                    "the servers {serving:?} all answer for key {key}, but at most one server may serve a key at any time (1.6)"
                ));
            }
        }
        Ok(())
    }

    /// Looks for the rows where they are once the moves that have begun have ended, though all messages so far are lost.
    fn check_nothing_lost(&self) -> Result<(), String> {
        let begun = self.begun(MOVES.len() - 1);
        let mut cluster = self.clone();
        cluster.sent.clear();
        cluster.end_moves();
        for (key, writes) in KEYS.into_iter().zip(self.writes) {
            let has_key = |&&number: &&usize| (MOVES[number].0..=MOVES[number].1).contains(&key);
            let last = begun.iter().rev().find(has_key);
            let (.., node, _) = MOVES[last.copied().unwrap_or(0)];
            let expected = writes.checked_sub(1).and_then(|last| WRITES[last]);
            let found = cluster.server(node).get(key);
            if found != Ok(expected) {
                return Err(format!(
                    "then all messages are lost, and the coordinator repeats `hand_over` and `take_over` for \
                     each move that may have begun; now {node}.get({key}) returns {found:?}, expected {:?}, the \
                     result of the last accepted write (1.6)",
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
            MOST_STATES,
            |cluster: &Self, steps: &mut Steps<Self>| {
                cluster.check(rule)?;
                cluster.add_steps(steps);
                Ok(())
            },
        );
    }

    fn add_steps(&self, steps: &mut Steps<Self>) {
        for number in self.begun(EXPLORED) {
            let mut next = self.clone();
            next.ask(number);
            steps.add(next, || {
                format!("{}.hand_over({})", old_node(number), move_text(number))
            });
        }
        for (server, node) in NODES.into_iter().enumerate() {
            for (key, name) in KEYS.into_iter().enumerate() {
                let mut next = self.clone();
                if self.writes[key] < WRITES.len() && next.write(server, key) {
                    let write = WRITES[self.writes[key]];
                    steps.add(next, || match write {
                        Some(value) => format!("{node}.put({name}, {value:?})"),
                        None => format!("{node}.delete({name})"),
                    });
                }
            }
        }
        for (index, (number, handover)) in self.sent.iter().enumerate() {
            let mut next = self.clone();
            next.deliver(index);
            steps.add(next, || {
                let (to, partition) = (MOVES[*number].2, move_text(*number));
                format!(
                    "{to}.take_over({partition}, with the rows {:?})",
                    handover.rows
                )
            });
        }
    }
}
