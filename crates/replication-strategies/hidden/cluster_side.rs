// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{DateTime, Utc};
use testbed::{Side, View, block_on};

use super::super::time;
use super::{Call, KEYS, NODES, Shape};
use api::{
    ConflictableValue, LeaderlessCluster, QuorumNode, Record, ReplicationError, VersionVector,
};

/// A cluster and its clients.
pub(crate) struct Cluster {
    pub(crate) cluster: LeaderlessCluster,
    pub(crate) shape: Shape,
    /// Whether the last write returned `Ok`.
    pub(crate) is_acknowledged: bool,
    /// What the last `get` returned.
    pub(crate) got: Option<Record>,
    /// What the last `read` returned.
    pub(crate) read: Option<String>,
    /// The `seen` from each client's last `get` of each key.
    contexts: BTreeMap<(usize, &'static str), VersionVector>,
    /// The values stored by `write`, whose timestamps come from the real clock.
    written_now: BTreeSet<String>,
}

impl Default for Cluster {
    fn default() -> Self {
        Self {
            cluster: LeaderlessCluster::new(1, 1, 1),
            shape: Shape::strict(1, 1, 1, 0),
            is_acknowledged: false,
            got: None,
            read: None,
            contexts: BTreeMap::new(),
            written_now: BTreeSet::new(),
        }
    }
}

/// Returns a record's values, sorted. Versions are left out, since correct solutions differ in
/// them.
fn texts(record: &Record) -> Vec<String> {
    let values = record.values.iter();
    let mut texts: Vec<_> = values.map(|value| value.value.clone()).collect();
    texts.sort_unstable();
    texts
}

impl Cluster {
    fn new(shape: Shape) -> Self {
        let mut cluster = LeaderlessCluster::new(shape.n, shape.r, shape.w);
        if shape.is_sloppy {
            cluster = cluster.with_sloppy_quorum();
        }
        for node in &NODES[..shape.nodes] {
            cluster.add_node(node);
        }
        Self {
            cluster,
            shape,
            ..Self::default()
        }
    }

    fn put(
        &mut self,
        client: usize,
        key: &'static str,
        value: Option<&str>,
        at: DateTime<Utc>,
        view: &mut View,
    ) {
        let context = self
            .contexts
            .get(&(client, key))
            .cloned()
            .unwrap_or_default();
        let result = block_on(self.cluster.put(key, value, &context, at));
        self.show_write(result, view);
    }

    fn show_write(&mut self, result: Result<(), ReplicationError>, view: &mut View) {
        self.is_acknowledged = result.is_ok();
        view.equal("its result", result, self.rule_of_write(result));
    }

    fn get(&mut self, client: usize, key: &'static str, view: &mut View) {
        let record = block_on(self.cluster.get(key));
        self.got = record.clone().ok();
        let rule = "`get` must fail with `QuorumNotReached` if fewer than R home nodes answer, and \
                    succeed otherwise. (1.6)";
        view.equal(
            "its result, without the record,",
            record.as_ref().map(drop),
            rule,
        );

        if let Ok(record) = record {
            let rule =
                "`get` must return the merged records of all home nodes that answer. (1.3, 1.6)";
            view.equal("the list of values that it returns", texts(&record), rule);
            self.contexts.insert((client, key), record.seen);
        }
    }

    fn read(&mut self, key: &str, view: &mut View) {
        self.read = block_on(self.cluster.read(key));

        let mut merged = Record::default();
        for record in self.answers(key) {
            merged.merge(&record);
        }
        if self.has_unique_latest(&merged.values) {
            let rule = "`read` returns the value with the latest timestamp among those that `get` \
                        finds. It returns `None` if `get` finds no value or fails. (1.6)";
            view.equal("its result", &self.read, rule);
        } else {
            view.open("its result");
        }
    }

    /// Returns the rule that explains this result of `put` or `write`.
    fn rule_of_write(&self, result: Result<(), ReplicationError>) -> &'static str {
        match (result, self.shape.is_sloppy) {
            (Err(ReplicationError::ConflictDetected), _) => {
                "`write` must fail with `ConflictDetected` if the home nodes that answer hold \
                 concurrent values of the key, however few of them answer. (1.6)"
            }
            (Ok(()), false) => "A write succeeds if at least W home nodes answer. (1.6)",
            (Err(_), false) => {
                "A write must fail with `QuorumNotReached` if fewer than W home nodes answer. \
                 Hints count only in a sloppy quorum. (1.6, 1.7)"
            }
            (Ok(()), true) => {
                "In a sloppy quorum, a write succeeds if at least W nodes store it. A stand-in \
                 that keeps a hint counts as one of them. (1.7)"
            }
            (Err(_), true) => {
                "In a sloppy quorum, a write must fail with `QuorumNotReached` if no home node \
                 answers, or if fewer than W nodes store the write or a hint for it. (1.7)"
            }
        }
    }

    /// Makes the call, and reports its result.
    pub(crate) fn make(&mut self, call: &Call, view: &mut View) {
        match *call {
            Call::New(shape) => *self = Self::new(shape),
            Call::AddFirstNodeAgain => self.cluster.add_node(NODES[0]),
            Call::SetAvailable(node, available) => self.cluster.set_available(node, available),
            Call::OnlyThisAnswers(only) => {
                for node in NODES {
                    self.cluster.set_available(node, node == only);
                }
            }
            Call::AllAnswer => {
                for node in NODES {
                    self.cluster.set_available(node, true);
                }
            }
            Call::Get { client, key } => self.get(client, key, view),
            Call::Put {
                client,
                key,
                at,
                ref value,
            } => {
                self.put(client, key, Some(value), at, view);
            }
            Call::Delete { client, key } => self.put(client, key, None, time(0), view),
            Call::Write(key, ref value) => {
                self.written_now.insert(value.clone());
                let result = block_on(self.cluster.write(key.to_owned(), value.clone()));
                self.show_write(result, view);
            }
            Call::Read(key) => self.read(key, view),
            Call::DeliverHints => block_on(self.cluster.deliver_hints()),
            Call::AntiEntropy => block_on(self.cluster.anti_entropy()),
            Call::Purge => {
                let rule = "`purge` returns the number of deleted keys that it forgot. It forgets \
                            a deleted key once all nodes answer, the home nodes have equal records \
                            of the key, and no hint for the key is left. (1.9)";
                view.equal("its result", block_on(self.cluster.purge()), rule);
            }
        }
    }

    /// The records of the home nodes that answer.
    fn answers(&self, key: &str) -> Vec<Record> {
        let answer = |node: &QuorumNode| node.available.then(|| node.record(key));
        let home_nodes = NODES[..self.shape.n].iter();
        home_nodes
            .filter_map(|id| self.cluster.inspect(id, answer)?)
            .collect()
    }

    /// Whether the latest of these values is unambiguous. It is not if their timestamps tie, or if
    /// several come from the real clock.
    fn has_unique_latest(&self, values: &[ConflictableValue]) -> bool {
        let from_real_clock = values
            .iter()
            .filter(|value| self.written_now.contains(&value.value));
        let last = values.iter().map(|value| value.timestamp).max();
        let latest = values.iter().filter(|value| Some(value.timestamp) == last);
        from_real_clock.count() < 2 && latest.count() < 2
    }
}

/// Returns the rule that explains what the nodes store after this call.
fn rule_of_values(call: &Call) -> &'static str {
    match call {
        Call::New(_) | Call::SetAvailable(..) | Call::OnlyThisAnswers(_) | Call::AllAnswer => {
            "A node starts empty. It keeps what it has stored, even while it does not answer. (1.2)"
        }
        Call::AddFirstNodeAgain => {
            "Adding a node with an id that the cluster already has must change nothing. (1.11)"
        }
        Call::Get { .. } | Call::Read(_) => {
            "A read must store the merged record at every home node that answers. If fewer than R \
             home nodes answer, it must change nothing. (1.3, 1.6)"
        }
        Call::Put { .. } | Call::Delete { .. } => {
            "A write must reach every home node that answers. It replaces the values that its \
             client had seen, and the other values stay as siblings. (1.3, 1.6)"
        }
        Call::Write(..) => {
            "`write` must replace the key's values at every home node that answers. If those nodes \
             hold siblings (concurrent values), `write` must change nothing. (1.6)"
        }
        Call::DeliverHints => {
            "`deliver_hints` must merge each hint into the record at the hint's target node, \
             provided that both the target and the node that holds the hint answer. (1.7)"
        }
        Call::AntiEntropy => {
            "`anti_entropy` must merge the records of all the home nodes that answer. Afterwards, \
             each of those nodes must have the merged records. (1.3, 1.8)"
        }
        Call::Purge => {
            "`purge` must forget a deleted key once all nodes answer, the home nodes have equal \
             records of the key, and no hint for the key is left. All other records must stay as \
             they are. (1.9)"
        }
    }
}

/// Returns the rule that explains which hints the nodes keep after this call.
fn rule_of_hints(call: &Call) -> &'static str {
    match call {
        Call::Put { .. } | Call::Delete { .. } | Call::Write(..) => {
            "The first stand-in that answers keeps a hint for the first home node that misses a \
             write, the second stand-in for the second home node, and so on. Earlier hints stay. \
             (1.7)"
        }
        Call::DeliverHints => {
            "`deliver_hints` removes a hint only if both the stand-in that keeps the hint and the \
             hint's target answer. (1.7)"
        }
        _ => "Only a write adds a hint, and only `deliver_hints` removes one. (1.7)",
    }
}

/// Formats a record without its versions, since correct solutions differ in them.
fn record_text(record: &Record) -> String {
    match (&record.values[..], record.seen.is_empty()) {
        ([], true) => "empty".to_owned(),
        ([], false) => "deleted (no values, but a `seen`)".to_owned(),
        _ => format!("{:?}", texts(record)),
    }
}

/// The hints of a node, with those for one target and key merged.
fn hints_text(node: &QuorumNode) -> String {
    let mut records: BTreeMap<_, Record> = BTreeMap::new();
    for hint in &node.hints {
        let name = (&hint.target_node, &hint.key);
        records.entry(name).or_default().merge(&hint.value);
    }
    let hints: Vec<_> = records
        .iter()
        .map(|((target, key), record)| format!("{key} = {} for {target}", record_text(record)))
        .collect();
    format!("[{}]", hints.join("; "))
}

impl Side<Call> for Cluster {
    fn apply(&mut self, call: &Call, view: &mut View) {
        self.make(call, view);
        self.show_convergence(call, view);
        for node in &NODES[..self.shape.nodes] {
            self.show_node(node, call, view);
        }
    }
}

impl Cluster {
    /// Versions cannot be compared with the reference, but a repair must make them equal on all
    /// nodes.
    fn show_convergence(&self, call: &Call, view: &mut View) {
        for key in KEYS {
            let is_repaired =
                matches!(*call, Call::Get { key: read, .. } if read == key && self.got.is_some());
            if is_repaired || matches!(call, Call::AntiEntropy) {
                let are_equal = self
                    .answers(key)
                    .windows(2)
                    .all(|pair| pair[0].seen == pair[1].seen);
                view.holds(
                    format!("the home nodes that answer have the same `seen` of {key}"),
                    are_equal,
                    rule_of_values(call),
                );
            }
        }
    }

    fn show_node(&self, node: &str, call: &Call, view: &mut View) {
        let shown = |text: Option<String>| {
            text.unwrap_or_else(|| "missing: `inspect` finds no node".to_owned())
        };
        for key in KEYS {
            let record = self
                .cluster
                .inspect(node, |node| record_text(&node.record(key)));
            view.text(
                format!("the record of {key} at node {node}"),
                shown(record),
                rule_of_values(call),
            );
        }

        let hints = self.cluster.inspect(node, hints_text);
        view.text(
            format!("the list of hints at node {node}"),
            shown(hints),
            rule_of_hints(call),
        );
    }
}
