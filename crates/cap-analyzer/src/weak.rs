//! Operations that one node answers.

use std::time::Duration;

use crate::strong::version;
use crate::{CapSimulator, ClientSession, Record, Version, WriteResult};

impl CapSimulator {
    /// Writes where the client is, and tells all that can be reached. Never refuses.
    pub(crate) fn write_here(
        &mut self,
        session: &ClientSession,
        key: &str,
        value: Vec<u8>,
    ) -> WriteResult {
        let known = self
            .network
            .look(self.client, key)
            .map(|record| record.version);
        let record = self.next(session, key, value, known);
        let stored = self.store_everywhere(key, &record);
        // As many as it should wait for, or all that there are.
        let waited = stored.get(self.quorum.w.max(1) as usize - 1);
        WriteResult {
            version: record.version,
            latency: waited.or(stored.last()).copied().unwrap_or_default(),
        }
    }

    /// Reads from the client's own node, or else from the nearest one that has what the client must see. If none
    /// has it, returns what the own node has.
    pub(crate) fn read_here(
        &mut self,
        key: &str,
        floor: Option<Version>,
    ) -> (Option<Record>, Duration) {
        let answers = self
            .own_node_first()
            .filter_map(|node| self.network.ask(self.client, node, key));
        let nearest = answers
            .filter(|answer| version(answer) >= floor)
            .min_by_key(|answer| answer.after);
        let own = self.network.look(self.client, key).cloned();
        nearest.map_or((own, Duration::ZERO), |answer| {
            (answer.record, answer.after)
        })
    }

    /// All nodes, the client's own first.
    pub(crate) fn own_node_first(&self) -> impl Iterator<Item = u32> + use<> {
        let client = self.client;
        let others = self.network.nodes().filter(move |&node| node != client);
        std::iter::once(client).chain(others)
    }

    /// Has all replicas take the newest record of a key.
    pub(crate) fn repair_replicas(&mut self, key: &str) {
        let answers = self
            .network
            .nodes()
            .filter_map(|node| self.network.ask(self.client, node, key));
        let newest = answers
            .filter_map(|answer| answer.record)
            .max_by_key(|record| record.version);
        if let Some(newest) = newest {
            self.store_everywhere(key, &newest);
        }
    }
}
