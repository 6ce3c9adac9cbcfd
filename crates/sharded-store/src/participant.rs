//! The values of one shard, and their locks.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::request::{ClientId, Key};
use crate::transaction::{Envelope, Output, Phase, RequestId, Values};

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Participant {
    pub(crate) values: Values,
    /// The keys that each prepared transaction has locked. Readers lock too, and all locks are
    /// exclusive.
    pub(crate) prepared: BTreeMap<RequestId, BTreeSet<Key>>,
    /// The `Prepare` messages that wait for locks, the oldest first.
    waiting: Vec<(Envelope, BTreeSet<Key>)>,
    /// The sequence number of each client's latest transaction whose decision has arrived.
    pub(crate) decided: BTreeMap<ClientId, u64>,
}

impl Participant {
    /// Queues a transaction for its locks. If it already holds them, repeats the vote.
    pub(crate) fn prepare(&mut self, envelope: &Envelope, keys: &BTreeSet<Key>) -> Vec<Output> {
        let id = envelope.id;
        if self.prepared.contains_key(&id) {
            return vec![envelope.answer(Phase::Vote(self.read(keys)))];
        }
        // No decision would follow a late copy, so its locks would never be released.
        let is_decided = self.decided.get(&id.client) >= Some(&id.sequence);
        let is_waiting = self.waiting.iter().any(|(other, _)| other.id == id);
        if is_decided || is_waiting {
            return Vec::new();
        }
        self.waiting.push((envelope.clone(), keys.clone()));
        self.grant_locks()
    }

    /// Commits with these `writes`, or aborts without any.
    pub(crate) fn release(
        &mut self,
        envelope: &Envelope,
        writes: &BTreeMap<Key, String>,
    ) -> Vec<Output> {
        let id = envelope.id;
        if self.prepared.remove(&id).is_some() {
            for (key, value) in writes {
                let entry = self.values.entry(*key).or_default();
                *entry = (entry.0 + 1, value.clone());
            }
            // The decisions of a client's transactions can overtake each other.
            let decided = self.decided.entry(id.client).or_default();
            *decided = id.sequence.max(*decided);
        }
        // A repeated decision is acknowledged too, since the first acknowledgement may be lost.
        let mut outputs = vec![envelope.answer(Phase::Released)];
        outputs.extend(self.grant_locks());
        outputs
    }

    /// Locks and votes for each waiting transaction whose keys are free. A transaction also waits
    /// behind earlier ones that want its keys, so none starves.
    fn grant_locks(&mut self) -> Vec<Output> {
        let mut taken: BTreeSet<Key> = self.prepared.values().flatten().copied().collect();
        let mut votes = Vec::new();
        for (envelope, keys) in std::mem::take(&mut self.waiting) {
            let is_free = taken.is_disjoint(&keys);
            taken.extend(&keys);
            if is_free {
                votes.push(envelope.answer(Phase::Vote(self.read(&keys))));
                self.prepared.insert(envelope.id, keys);
            } else {
                self.waiting.push((envelope, keys));
            }
        }
        votes
    }

    pub(crate) fn read(&self, keys: &BTreeSet<Key>) -> Values {
        let entry = |key: &Key| (*key, self.values.get(key).cloned().unwrap_or_default());
        keys.iter().map(entry).collect()
    }
}
