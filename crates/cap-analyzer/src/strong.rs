//! Operations that a quorum confirms: one register for all clients.

use std::time::Duration;

use crate::{
    Answer, CapClassification, CapError, CapSimulator, ClientSession, Record, Version, WriteResult,
};

impl CapSimulator {
    /// How many nodes are sure to have a write that is done.
    fn stored_by(&self) -> u32 {
        match self.classification {
            CapClassification::CP => self.quorum.w,
            CapClassification::AP => 1,
            CapClassification::CA => self.quorum.n,
        }
    }

    /// How many nodes must answer so that one of them has the newest write.
    fn overlapping_quorum(&self) -> u32 {
        match self.classification {
            // One node would be enough, but a CA system serves nothing during a partition.
            CapClassification::CA => self.quorum.n,
            _ => (self.quorum.n + 1).saturating_sub(self.stored_by()),
        }
    }

    /// The first `needed` answers, and more until one of them has `floor`; and when the last of them arrives.
    fn ask_quorum(
        &mut self,
        key: &str,
        needed: u32,
        floor: Option<Version>,
    ) -> Result<(Vec<Answer>, Duration), CapError> {
        // The client's own node is the first of those that answer at the same moment: it has all versions that were
        // assigned there.
        let mut answers: Vec<_> = self
            .own_node_first()
            .filter_map(|node| self.network.ask(self.client, node, key))
            .collect();
        let got = answers.len() as u32;
        if got < needed {
            return Err(CapError::QuorumNotMet { needed, got });
        }
        answers.sort_by_key(|answer| answer.after);
        let has_floor = answers.iter().position(|answer| version(answer) >= floor);
        let enough = has_floor.map_or(0, |index| index + 1);
        answers.truncate(enough.max(needed as usize));
        let after = answers.last().map_or(Duration::ZERO, |answer| answer.after);
        Ok((answers, after))
    }

    /// Has a quorum store a record, and returns how long that took.
    fn store_in_quorum(&mut self, key: &str, record: &Record) -> Result<Duration, CapError> {
        let stored = self.store_everywhere(key, record);
        let last = (self.stored_by() as usize).saturating_sub(1);
        // A node that did not answer may have stored the record all the same, so the outcome is unknown.
        stored
            .get(last)
            .copied()
            .ok_or(CapError::PartitionUnavailable)
    }

    /// Has all nodes store a record, this one first. Returns when each has confirmed, in that order.
    pub(crate) fn store_everywhere(&mut self, key: &str, record: &Record) -> Vec<Duration> {
        let mut stored: Vec<_> = self
            .own_node_first()
            .filter_map(|node| self.network.store(self.client, node, key, record))
            .collect();
        stored.sort();
        stored
    }

    pub(crate) fn write_to_quorum(
        &mut self,
        session: &mut ClientSession,
        key: &str,
        value: Vec<u8>,
    ) -> Result<WriteResult, CapError> {
        // A client that cannot reach enough nodes must find out before any node has stored the record.
        let needed = self.overlapping_quorum().max(self.stored_by());
        let (answers, asked) = self.ask_quorum(key, needed, None)?;
        let known = newest(&answers).map(|record| record.version);
        let record = self.next(session, key, value, known);
        // From here on the write may take effect even if it fails, and must not win over the client's next write.
        session.note_attempt(key, record.version);
        let stored = self.store_in_quorum(key, &record)?;
        Ok(WriteResult {
            version: record.version,
            latency: asked + stored,
        })
    }

    pub(crate) fn read_from_quorum(
        &mut self,
        key: &str,
        floor: Option<Version>,
    ) -> Result<(Option<Record>, Duration), CapError> {
        let needed = self.overlapping_quorum().max(self.quorum.r);
        let (answers, asked) = self.ask_quorum(key, needed, floor)?;
        let Some(newest) = newest(&answers).cloned() else {
            return Ok((None, asked));
        };
        let have = answers
            .iter()
            .filter(|answer| version(answer) == Some(newest.version));
        if have.count() >= self.stored_by() as usize {
            return Ok((Some(newest), asked));
        }
        // The write-back of ABD. The writer may have crashed, and the next reader may ask other nodes.
        let stored = self.store_in_quorum(key, &newest)?;
        Ok((Some(newest), asked + stored))
    }

    /// A record that is newer than all that is known.
    pub(crate) fn next(
        &self,
        session: &ClientSession,
        key: &str,
        value: Vec<u8>,
        known: Option<Version>,
    ) -> Record {
        let known = known.max(session.before_write(key));
        let mut causes = session.seen();
        causes.remove(key);
        Record {
            version: Version {
                count: known.map_or(0, |version| version.count) + 1,
                node: self.client,
            },
            value,
            causes,
        }
    }
}

pub(crate) fn version(answer: &Answer) -> Option<Version> {
    answer.record.as_ref().map(|record| record.version)
}

fn newest(answers: &[Answer]) -> Option<&Record> {
    let records = answers.iter().filter_map(|answer| answer.record.as_ref());
    records.max_by_key(|record| record.version)
}
