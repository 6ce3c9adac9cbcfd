//! What a test can see of a call: the state before it, its outcome, and the replicas after it.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use super::calls::Call;
use super::reference::{CapClassification, CapError, Network, ReadResult, Record, Version};

/// Every stored record, as (node, key, record).
pub(crate) type Replicas = Rc<Vec<(u32, String, Record)>>;

/// Returns the record that `node` has under `key`.
pub(crate) fn record_at<'a>(replicas: &'a Replicas, node: u32, key: &str) -> Option<&'a Record> {
    replicas
        .iter()
        .find(|(holder, stored_key, _)| *holder == node && stored_key == key)
        .map(|(_, _, record)| record)
}

/// Returns the record of each node that has `key`.
pub(crate) fn records_of<'a>(
    replicas: &'a Replicas,
    key: &str,
) -> impl Iterator<Item = &'a Record> {
    replicas
        .iter()
        .filter(move |(_, stored_key, _)| stored_key == key)
        .map(|(_, _, record)| record)
}

/// Formats a version for a failure message.
pub(crate) fn version_text(version: Option<Version>) -> String {
    version.map_or("no value".to_owned(), |version| format!("{version:?}"))
}

/// The configuration, network and stored records of a system, from which it can be rebuilt.
#[derive(Debug, Clone)]
pub(crate) struct State {
    pub(crate) nodes: u32,
    pub(crate) classification: CapClassification,
    /// The (W, R) passed to `with_quorum`, if it was called.
    pub(crate) quorums: Option<(u32, u32)>,
    /// The groups of nodes that are cut off from all others.
    pub(crate) partitions: Vec<Vec<u32>>,
    pub(crate) delays: BTreeMap<u32, Duration>,
    /// The client's node.
    pub(crate) client: u32,
    pub(crate) replicas: Replicas,
}

impl State {
    pub(crate) fn new(
        nodes: u32,
        classification: CapClassification,
        quorums: Option<(u32, u32)>,
    ) -> Self {
        Self {
            nodes,
            classification,
            quorums,
            partitions: Vec::new(),
            delays: BTreeMap::new(),
            client: 1,
            replicas: Replicas::default(),
        }
    }

    /// Returns the quorum sizes (W, R).
    pub(crate) fn quorums(&self) -> (u32, u32) {
        let majority = self.nodes / 2 + 1;
        self.quorums.unwrap_or(match self.classification {
            CapClassification::CP => (majority, majority),
            CapClassification::AP => (1, 1),
            CapClassification::CA => (self.nodes, 1),
        })
    }

    /// Returns how many nodes must answer the first round of a strong read.
    pub(crate) fn needed_to_read(&self) -> u32 {
        let (w, r) = self.quorums();
        match self.classification {
            CapClassification::CP => r.max(self.nodes + 1 - w),
            CapClassification::AP | CapClassification::CA => self.nodes,
        }
    }

    /// Returns the version of `key` at the client's own node.
    pub(crate) fn own_version(&self, key: &str) -> Option<Version> {
        record_at(&self.replicas, self.client, key).map(|record| record.version)
    }

    /// Returns the round-trip time to each node that answers the client.
    pub(crate) fn reachable(&self) -> BTreeMap<u32, Duration> {
        let mut network = Network::new(self.nodes);
        for (&node, &delay) in &self.delays {
            network.delay(node, delay);
        }
        for nodes in &self.partitions {
            network.cut(nodes.iter().copied());
        }
        network
            .nodes()
            .filter_map(|node| Some((node, network.ask(self.client, node, "")?.after)))
            .collect()
    }

    /// Returns the nodes that answer the client, with their records under `key`.
    pub(crate) fn answers(&self, key: &str) -> Vec<(u32, Option<Record>)> {
        self.reachable()
            .into_keys()
            .map(|node| (node, record_at(&self.replicas, node, key).cloned()))
            .collect()
    }

    /// Describes the quorums and the number of reachable nodes, for a failure message.
    pub(crate) fn quorums_text(&self) -> String {
        let (w, r) = self.quorums();
        let answers = self.reachable().len();
        let answering = format!("{answers} of {} nodes answering", self.nodes);
        match self.classification {
            CapClassification::CP => format!("with W = {w}, R = {r}, and {answering}"),
            _ => format!("with {answering}"),
        }
    }

    /// Returns how long the client waits for this many answers, or for all if it gets fewer.
    pub(crate) fn time_for(&self, answers: u32) -> Duration {
        let mut times: Vec<_> = self.reachable().into_values().collect();
        times.sort_unstable();
        times.truncate(answers as usize);
        times.pop().unwrap_or_default()
    }
}

/// What a call returns.
#[derive(Debug, Clone)]
pub(crate) enum Outcome {
    /// The call returns nothing.
    Done,
    /// The `Debug` text of the result of a query, such as `behavior`.
    Text(String),
    /// The result of a read or write. A write is represented as a read of the value it wrote.
    Result(Result<ReadResult, CapError>),
}

impl Outcome {
    /// Returns the result of a read or write that succeeded.
    pub(crate) fn success(&self) -> Option<&ReadResult> {
        match self {
            Self::Result(Ok(result)) => Some(result),
            _ => None,
        }
    }

    /// Returns the error of a read or write that failed.
    pub(crate) fn error(&self) -> Option<&CapError> {
        match self {
            Self::Result(Err(error)) => Some(error),
            _ => None,
        }
    }

    /// Returns the version that a successful read or write reported.
    pub(crate) fn version(&self) -> Option<Version> {
        self.success()?.version
    }

    /// Formats the value or error for a failure message.
    pub(crate) fn text(&self) -> String {
        match self {
            Self::Done => "done".to_owned(),
            Self::Text(text) => text.clone(),
            Self::Result(Ok(found)) => match &found.value {
                Some(value) => format!("{:?}", String::from_utf8_lossy(value)),
                None => "no value".to_owned(),
            },
            Self::Result(Err(error)) => format!("{error:?}"),
        }
    }
}

/// A call, and what it did.
pub(crate) struct Observed<'a> {
    pub(crate) call: &'a Call,
    /// The value of a write, which is unique in its run. Other calls leave it empty.
    pub(crate) value: &'a str,
    pub(crate) before: &'a State,
    pub(crate) outcome: &'a Outcome,
    /// All replicas after the call.
    pub(crate) replicas: &'a Replicas,
}

impl Observed<'_> {
    /// Returns the rule that explains the outcome of a strong operation.
    pub(crate) fn strong_rule(&self) -> &'static str {
        let is_cp = self.before.classification == CapClassification::CP;
        let Outcome::Result(result) = self.outcome else {
            return "";
        };
        match (result, self.call) {
            (Err(CapError::PartitionUnavailable), _) => {
                "If enough nodes answer an operation, but fewer than W nodes then store the \
                 record, the operation must fail with `PartitionUnavailable`. (1.4)"
            }
            (Ok(_), Call::Read { .. }) => {
                "When enough nodes answer, a strong read must return the newest record among \
                 their answers. (1.4)"
            }
            _ if !is_cp => {
                "A strong operation in an AP or CA system needs answers from all nodes. With \
                 fewer, it fails with `QuorumNotMet`. (1.5)"
            }
            (_, Call::Read { .. }) => {
                "A strong read fails with `QuorumNotMet` unless enough nodes answer. It needs at \
                 least R answers, and at least N - W + 1, so that it hears from a node that has \
                 the last write. (1.4)"
            }
            _ => {
                "A write fails with `QuorumNotMet` unless enough nodes answer. It needs at least \
                 W answers, and at least N - W + 1, so that it hears from a node that has the \
                 last write. (1.4)"
            }
        }
    }

    /// The version of the value that the call writes, if a node has stored it.
    pub(crate) fn stored_version(&self) -> Option<Version> {
        let records = self.replicas.iter().map(|(_, _, record)| record);
        let written = records.filter(|record| record.value == *self.value.as_bytes());
        written.map(|record| record.version).max()
    }
}
