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

fn contains(writes: Writes, write: usize) -> bool {
    writes & (1 << write) != 0
}

/// The index of a record in `Replicas::records`.
type RecordId = usize;

/// A hashable form of a `Record`, with its values sorted.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Content {
    values: Vec<Value>,
    seen: VersionVector,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Value {
    origin: String,
    version: u64,
    text: String,
}

/// The record that a node or a client holds, and the writes that it has really heard of.
#[derive(Debug, Clone, Copy, Hash)]
struct Knowledge {
    record: RecordId,
    heard: Writes,
}

/// Everything that the result of a `put` depends on.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Put {
    node: usize,
    stored: RecordId,
    context: RecordId,
    write: usize,
    is_delete: bool,
}

#[derive(Debug, Clone, Copy, Hash)]
struct Write {
    replaces: Writes,
    is_delete: bool,
}

#[derive(Debug, Clone, Copy, Hash)]
pub(super) struct State {
    writes: [Option<Write>; WRITES],
    nodes: [Knowledge; NODES],
    /// What client 1 last read. Client 2 never reads.
    reader: Knowledge,
}

/// Interns records, and caches the results of merges and writes so that each runs only once.
#[derive(Default)]
pub(super) struct Replicas {
    records: Interner<Content>,
    /// For each record id, the writes whose values the record holds.
    values: Vec<Writes>,
    merged: HashMap<(RecordId, RecordId), RecordId>,
    written: HashMap<Put, RecordId>,
}

impl Replicas {
    pub(super) fn start(&mut self) -> State {
        let nothing = self.no_knowledge();
        State {
            writes: [None; WRITES],
            nodes: [nothing; NODES],
            reader: nothing,
        }
    }

    /// Returns the actual and the expected values of a node, as sets of writes.
    pub(super) fn values(&self, state: &State, node: usize) -> (Writes, Writes) {
        let Knowledge { record, heard } = state.nodes[node];
        let mut written = 0;
        let mut replaced = 0;
        for (index, write) in state.writes.iter().enumerate() {
            if let Some(write) = write
                && contains(heard, index)
            {
                if !write.is_delete {
                    written |= 1 << index;
                }
                replaced |= write.replaces;
            }
        }
        (self.values[record], written & !replaced)
    }

    /// Adds all possible next steps.
    pub(super) fn next(&mut self, state: &State, steps: &mut Steps<State>) {
        let next_write = state.writes.iter().position(Option::is_none);
        for node in 0..NODES {
            if state.nodes[node].heard != 0 {
                self.add_copies(state, node, steps);
            }
            if let Some(write) = next_write {
                self.add_writes(state, node, write, steps);
            }
        }
    }

    /// Adds the steps in which a node's record reaches client 1 or another node.
    fn add_copies(&mut self, state: &State, node: usize, steps: &mut Steps<State>) {
        let name = NAMES[node];
        let source = state.nodes[node];
        let read = State {
            reader: source,
            ..*state
        };
        steps.add(read, || format!("client 1 reads at node {name}"));

        for to in (0..NODES).filter(|&to| to != node) {
            let mut sent = *state;
            let target = &mut sent.nodes[to];
            target.record = self.merge(target.record, source.record);
            target.heard |= source.heard;
            steps.add(sent, || {
                format!("node {name} sends its record to node {}", NAMES[to])
            });
        }
    }

    /// Adds the steps in which either client writes or deletes at a node.
    fn add_writes(&mut self, state: &State, node: usize, write: usize, steps: &mut Steps<State>) {
        let name = NAMES[node];
        for (client, context) in [(1, state.reader), (2, self.no_knowledge())] {
            let replaces = context.heard;
            for is_delete in [false, true] {
                let mut written = *state;
                written.writes[write] = Some(Write {
                    replaces,
                    is_delete,
                });
                let target = &mut written.nodes[node];
                target.record = self.put(Put {
                    node,
                    stored: target.record,
                    context: context.record,
                    write,
                    is_delete,
                });
                target.heard |= replaces | (1 << write);

                steps.add(written, || {
                    let verb = if is_delete { "deletes" } else { "writes" };
                    let has = if replaces == 0 {
                        "nothing"
                    } else {
                        "the context of its last read"
                    };
                    format!("client {client}, with {has}, {verb} at node {name}: write v{write}")
                });
            }
        }
    }

    fn no_knowledge(&mut self) -> Knowledge {
        Knowledge {
            record: self.intern(Record::default()),
            heard: 0,
        }
    }

    fn intern(&mut self, record: Record) -> RecordId {
        let values = record.values.into_iter();
        let mut values: Vec<_> = values
            .map(|value| Value {
                origin: value.origin,
                version: value.version,
                text: value.value,
            })
            .collect();
        values.sort_unstable();
        let written = (0..WRITES)
            .filter(|&write| values.iter().any(|value| value.text == name(write)))
            .fold(0, |all, write| all | (1 << write));

        let id = self.records.id(Content {
            values,
            seen: record.seen,
        });
        if id == self.values.len() {
            self.values.push(written);
        }
        id
    }

    fn record(&self, id: RecordId) -> Record {
        let content = self.records.get(id);
        let values = content.values.iter().map(|value| ConflictableValue {
            value: value.text.clone(),
            version: value.version,
            timestamp: time(0),
            origin: value.origin.clone(),
        });
        Record {
            values: values.collect(),
            seen: content.seen.clone(),
        }
    }

    fn merge(&mut self, into: RecordId, from: RecordId) -> RecordId {
        if let Some(&known) = self.merged.get(&(into, from)) {
            return known;
        }
        let mut record = self.record(into);
        record.merge(&self.record(from));
        let merged = self.intern(record);
        self.merged.insert((into, from), merged);
        merged
    }

    fn put(&mut self, put: Put) -> RecordId {
        if let Some(&known) = self.written.get(&put) {
            return known;
        }

        // A new node will do, because merging the record tells it which numbers it has already
        // used.
        let mut node = QuorumNode::new(NAMES[put.node]);
        node.merge(KEY, &self.record(put.stored));
        let value = (!put.is_delete).then(|| name(put.write));
        let context = &self.records.get(put.context).seen;
        let record = node.put(KEY, value.as_deref(), context, time(0));

        let id = self.intern(record);
        self.written.insert(put, id);
        id
    }
}

/// The value of a write.
fn name(write: usize) -> String {
    format!("v{write}")
}

/// Formats the values of these writes for a failure message.
pub(super) fn names(writes: Writes) -> String {
    let writes = (0..WRITES).filter(|&write| contains(writes, write));
    let names: Vec<_> = writes.map(name).collect();
    format!("[{}]", names.join(", "))
}
