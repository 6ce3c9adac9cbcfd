//! The state of one shard, which moves between groups as a whole.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::coordinator::Coordinator;
use crate::participant::Participant;
use crate::transaction::{Envelope, Output, Phase};

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct ShardState {
    pub(crate) participant: Participant,
    pub(crate) coordinator: Coordinator,
}

impl ShardState {
    pub(crate) fn receive(&mut self, envelope: Envelope) -> Vec<Output> {
        match envelope.phase {
            Phase::Prepare(ref keys) => self.participant.prepare(&envelope, keys),
            Phase::Commit(ref writes) => self.participant.release(&envelope, writes),
            Phase::Abort => self.participant.release(&envelope, &BTreeMap::new()),
            Phase::Vote(values) => self.coordinator.on_vote(envelope.id, envelope.from, values),
            Phase::Released => {
                self.coordinator.on_released(envelope.id, envelope.from);
                Vec::new()
            }
        }
    }
}
