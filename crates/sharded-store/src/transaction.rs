//! A transaction, and what its shards say to each other.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::request::{ClientId, Key, Reply, Shard, Version};

pub(crate) type Values = BTreeMap<Key, (Version, String)>;

/// Identifies a request. A retry has the id of the first try. A client uses a higher `sequence`
/// only after it has the answer to this one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct RequestId {
    pub(crate) client: ClientId,
    pub(crate) sequence: u64,
}

/// The format is short, since the picture of a failed run shows many messages.
impl fmt::Debug for RequestId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "request {}.{}", self.client, self.sequence)
    }
}

/// What a transaction does in one shard.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Part {
    /// All keys that it names there.
    pub(crate) keys: BTreeSet<Key>,
    pub(crate) writes: BTreeMap<Key, String>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Transaction {
    pub(crate) parts: BTreeMap<Shard, Part>,
    expects: BTreeMap<Key, Version>,
}

impl Transaction {
    pub(crate) fn new(
        reads: BTreeSet<Key>,
        expects: BTreeMap<Key, Version>,
        writes: BTreeMap<Key, String>,
        shard_count: usize,
    ) -> Self {
        let shard_of = |key: Key| (key % shard_count as u64) as Shard;
        let mut parts: BTreeMap<Shard, Part> = BTreeMap::new();
        for &key in reads.iter().chain(expects.keys()).chain(writes.keys()) {
            parts.entry(shard_of(key)).or_default().keys.insert(key);
        }
        for (key, value) in writes {
            let part = parts.entry(shard_of(key)).or_default();
            part.writes.insert(key, value);
        }
        Self { parts, expects }
    }

    /// Returns the lowest shard. Every retry finds the same coordinator, wherever that shard is by
    /// then.
    pub(crate) fn coordinator(&self) -> Shard {
        *self.parts.keys().next().expect("a transaction has a key")
    }

    pub(crate) fn may_commit(&self, before: &Values) -> bool {
        let mut expects = self.expects.iter();
        expects.all(|(key, version)| before.get(key).is_some_and(|found| found.0 == *version))
    }
}

/// The steps of two-phase commit.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) enum Phase {
    /// Asks for the locks of these keys.
    Prepare(BTreeSet<Key>),
    /// The keys are locked, and have these values. A participant never refuses: it answers when the
    /// locks are free.
    Vote(Values),
    Commit(BTreeMap<Key, String>),
    Abort,
    /// Acknowledges `Commit` or `Abort`.
    Released,
}

/// A message from one shard to another.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Envelope {
    pub(crate) phase: Phase,
    pub(crate) id: RequestId,
    pub(crate) from: Shard,
    pub(crate) to: Shard,
}

impl fmt::Debug for Envelope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let id = self.id;
        match &self.phase {
            Phase::Prepare(keys) => write!(f, "Prepare {id:?}, {keys:?}"),
            Phase::Vote(values) => write!(f, "Vote for {id:?}, {values:?}"),
            Phase::Commit(writes) => write!(f, "Commit {id:?}, {writes:?}"),
            Phase::Abort => write!(f, "Abort {id:?}"),
            Phase::Released => write!(f, "Released {id:?}"),
        }?;
        write!(f, ", shard {} to {}", self.from, self.to)
    }
}

impl Envelope {
    pub(crate) fn answer(&self, phase: Phase) -> Output {
        Output::ToShard(Self {
            phase,
            id: self.id,
            from: self.to,
            to: self.from,
        })
    }
}

/// What a shard sends. Its group finds the receiver.
pub(crate) enum Output {
    ToShard(Envelope),
    ToClient(RequestId, Reply),
}
