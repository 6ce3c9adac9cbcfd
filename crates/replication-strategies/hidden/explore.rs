//! Explores the states that three nodes and two clients can reach with up to three writes, however
//! the nodes exchange their records.
//!
//! A state tracks which writes each node and client has heard of, and which writes each write
//! replaced. The expected values follow from that, independently of the submission's versions.

use std::collections::HashMap;

use testbed::{Interner, Steps};

use super::time;
use crate::{ConflictableValue, QuorumNode, Record, VersionVector};

const NODES: usize = 3;
const WRITES: usize = 3;
const NAMES: [&str; NODES] = ["a", "b", "c"];
const KEY: &str = "tea";

/// A bit set of writes.
pub(super) type Writes = u8;

/// A hashable form of a record: its values as (origin, version, text), and its `seen`.
type Content = (Vec<(String, u64, String)>, VersionVector);

#[derive(Debug, Clone, Copy, Hash)]
struct Write {
    replaces: Writes,
    is_delete: bool,
}

#[derive(Debug, Clone, Copy, Hash)]
pub(super) struct State {
    writes: [Option<Write>; WRITES],
    /// For each node, the id of its record and the writes that it has heard of.
    nodes: [(usize, Writes); NODES],
    /// The id of the record that client 1 last read, and the writes that it heard of that way.
    reader: (usize, Writes),
}

/// Interns records, and caches the results of merges and writes so that each runs only once.
#[derive(Default)]
pub(super) struct Replicas {
    records: Interner<Content>,
    /// For each record id, the writes whose values the record holds.
    values: Vec<Writes>,
    merged: HashMap<(usize, usize), usize>,
    written: HashMap<(usize, usize, usize, usize, bool), usize>,
}

impl Replicas {
    pub(super) fn start(&mut self) -> State {
        let empty = self.id(Record::default());
        State {
            writes: [None; WRITES],
            nodes: [(empty, 0); NODES],
            reader: (empty, 0),
        }
    }

    /// Returns the actual and the expected values of a node, as sets of writes.
    pub(super) fn values(&self, state: &State, node: usize) -> (Writes, Writes) {
        let (record, heard) = state.nodes[node];
        let (mut written, mut replaced) = (0, 0);
        for (at, write) in state.writes.iter().enumerate() {
            if let Some(write) = write.filter(|_| heard >> at & 1 == 1) {
                written |= u8::from(!write.is_delete) << at;
                replaced |= write.replaces;
            }
        }
        (self.values[record], written & !replaced)
    }

    /// Adds all possible next steps.
    pub(super) fn next(&mut self, state: &State, steps: &mut Steps<State>) {
        let next = state.writes.iter().position(Option::is_none);
        for (node, name) in NAMES.iter().enumerate() {
            let (record, heard) = state.nodes[node];
            if heard != 0 {
                let mut read = *state;
                read.reader = (record, heard);
                steps.add(read, || format!("client 1 reads at node {name}"));
                for to in (0..NODES).filter(|&to| to != node) {
                    let mut sent = *state;
                    sent.nodes[to] = (
                        self.merge(state.nodes[to].0, record),
                        state.nodes[to].1 | heard,
                    );
                    steps.add(sent, || {
                        format!("node {name} sends its record to node {}", NAMES[to])
                    });
                }
            }
            let Some(write) = next else {
                continue;
            };
            let nothing = (self.id(Record::default()), 0);
            for (client, (context, replaces)) in [(1, state.reader), (2, nothing)] {
                for is_delete in [false, true] {
                    let mut written = *state;
                    written.writes[write] = Some(Write {
                        replaces,
                        is_delete,
                    });
                    let after = self.write(node, record, context, write, is_delete);
                    written.nodes[node] = (after, heard | replaces | 1 << write);
                    steps.add(written, || {
                        let done = if is_delete { "deletes" } else { "writes" };
                        let has = if replaces == 0 {
                            "nothing"
                        } else {
                            "the context of its last read"
                        };
                        format!(
                            "client {client}, with {has}, {done} at node {name}: write v{write}"
                        )
                    });
                }
            }
        }
    }

    fn id(&mut self, record: Record) -> usize {
        let values = record.values.into_iter();
        let mut values: Vec<_> = values
            .map(|value| (value.origin, value.version, value.value))
            .collect();
        values.sort_unstable();
        let written =
            (0..WRITES).filter(|write| values.iter().any(|value| value.2 == name(*write)));
        let written = written.fold(0, |all, write| all | 1 << write);
        let id = self.records.id((values, record.seen));
        if id == self.values.len() {
            self.values.push(written);
        }
        id
    }

    fn merge(&mut self, into: usize, from: usize) -> usize {
        if let Some(&known) = self.merged.get(&(into, from)) {
            return known;
        }
        let mut record = record(self.records.get(into));
        record.merge(&self::record(self.records.get(from)));
        let merged = self.id(record);
        self.merged.insert((into, from), merged);
        merged
    }

    fn write(
        &mut self,
        node: usize,
        before: usize,
        context: usize,
        write: usize,
        is_delete: bool,
    ) -> usize {
        let call = (node, before, context, write, is_delete);
        if let Some(&known) = self.written.get(&call) {
            return known;
        }
        // A new node will do, because merging the record tells it which numbers it has already
        // used.
        let mut node = QuorumNode::new(NAMES[node]);
        node.merge(KEY, &record(self.records.get(before)));
        let value = name(write);
        let value = Some(&*value).filter(|_| !is_delete);
        let (_, seen) = self.records.get(context);
        let after = node.put(KEY, value, seen, time(0));
        let after = self.id(after);
        self.written.insert(call, after);
        after
    }
}

fn record((values, seen): &Content) -> Record {
    let values = values
        .iter()
        .map(|(origin, version, value)| ConflictableValue {
            value: value.clone(),
            version: *version,
            timestamp: time(0),
            origin: origin.clone(),
        });
    Record {
        values: values.collect(),
        seen: seen.clone(),
    }
}

/// The value of a write.
fn name(write: usize) -> String {
    format!("v{write}")
}

/// Formats the values of these writes for a failure message.
pub(super) fn names(writes: Writes) -> String {
    let writes = (0..WRITES).filter(|write| writes >> write & 1 == 1);
    let names: Vec<_> = writes.map(name).collect();
    format!("[{}]", names.join(", "))
}
