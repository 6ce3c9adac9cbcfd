//! The coordinator of two-phase commit. A transaction is coordinated by its lowest shard.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::request::{ClientId, Reply, Shard};
use crate::transaction::{Envelope, Output, Phase, RequestId, Transaction, Values};

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Coordinator {
    /// A transaction stays here until all its shards have acknowledged the decision.
    pub(crate) running: BTreeMap<RequestId, Running>,
    /// The sequence number of each client's latest decided transaction, and the answer for a retry.
    pub(crate) replies: BTreeMap<ClientId, (u64, Reply)>,
}

/// A transaction that is collecting votes or acknowledgements.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Running {
    transaction: Transaction,
    /// What the votes so far have reported.
    before: Values,
    /// `None` until the last vote has arrived.
    committed: Option<bool>,
    /// The shards that have yet to vote or, after the decision, to acknowledge it.
    awaited: BTreeSet<Shard>,
}

impl Running {
    /// Returns the messages whose answers the transaction is waiting for.
    fn unanswered(&self, id: RequestId) -> Vec<Envelope> {
        // Only the lowest awaited shard is asked for its locks: this order rules out deadlocks.
        let count = if self.committed.is_some() {
            self.awaited.len()
        } else {
            1
        };
        let envelope = |&to: &Shard| {
            let part = &self.transaction.parts[&to];
            let phase = match self.committed {
                None => Phase::Prepare(part.keys.clone()),
                Some(true) => Phase::Commit(part.writes.clone()),
                Some(false) => Phase::Abort,
            };
            let from = self.transaction.coordinator();
            Envelope {
                phase,
                id,
                from,
                to,
            }
        };
        self.awaited.iter().take(count).map(envelope).collect()
    }

    fn send(&self, id: RequestId) -> Vec<Output> {
        let envelopes = self.unanswered(id).into_iter();
        envelopes.map(Output::ToShard).collect()
    }
}

impl Coordinator {
    /// Starts a new transaction. A retry gets the stored answer, if there is one yet.
    pub(crate) fn begin(&mut self, id: RequestId, transaction: Transaction) -> Vec<Output> {
        if let Some((sequence, reply)) = self.replies.get(&id.client) {
            if id.sequence == *sequence {
                return vec![Output::ToClient(id, reply.clone())];
            }
            if id.sequence < *sequence {
                return Vec::new();
            }
        }
        if self.running.contains_key(&id) {
            return Vec::new();
        }
        let running = Running {
            awaited: transaction.parts.keys().copied().collect(),
            transaction,
            before: Values::new(),
            committed: None,
        };
        let outputs = running.send(id);
        self.running.insert(id, running);
        outputs
    }

    /// Records a vote, and asks the next shard. After the last vote, it decides the transaction.
    pub(crate) fn on_vote(&mut self, id: RequestId, from: Shard, values: Values) -> Vec<Output> {
        let Some(running) = self.running.get_mut(&id) else {
            return Vec::new();
        };
        if running.committed.is_some() || !running.awaited.remove(&from) {
            return Vec::new();
        }
        running.before.extend(values);
        if !running.awaited.is_empty() {
            return running.send(id);
        }
        let before = std::mem::take(&mut running.before);
        let committed = running.transaction.may_commit(&before);
        running.committed = Some(committed);
        running.awaited = running.transaction.parts.keys().copied().collect();

        // The client need not wait for the writes: until they are made, the locks keep every reader
        // out.
        let reply = Reply::Done { committed, before };
        self.replies.insert(id.client, (id.sequence, reply.clone()));
        let mut outputs = running.send(id);
        outputs.push(Output::ToClient(id, reply));
        outputs
    }

    /// Records an acknowledgement, and forgets the transaction after the last one.
    pub(crate) fn on_released(&mut self, id: RequestId, from: Shard) {
        if let Some(running) = self.running.get_mut(&id) {
            running.awaited.remove(&from);
            if running.awaited.is_empty() {
                self.running.remove(&id);
            }
        }
    }

    pub(crate) fn unanswered(&self) -> Vec<Envelope> {
        let transactions = self.running.iter();
        transactions
            .flat_map(|(id, running)| running.unanswered(*id))
            .collect()
    }
}
