//! A server of a table, and how a partition gets from one server to another.

use std::collections::BTreeMap;

use crate::{DynamicPartition, PartitionMap};

/// A partition on its way to another server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Handover {
    /// The partition as it is after the move: its node is the new server.
    pub partition: DynamicPartition,
    /// All of its rows.
    pub rows: BTreeMap<i64, String>,
}

/// Why a server does not answer for a key.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RouteError {
    /// The server has handed the key over.
    #[error("the key has moved to {}", .0.node)]
    Moved(DynamicPartition),
    /// The server has never had the key.
    #[error("this server has never had the key")]
    Unknown,
}

/// Serves the keys that were handed over to it, and refuses all others.
#[derive(Debug, Clone)]
pub struct PartitionServer {
    node: String,
    /// The last handover of each key that this server took part in.
    handovers: PartitionMap,
    /// The rows, including those that were handed over, because that message may be lost.
    rows: BTreeMap<i64, String>,
}

impl PartitionServer {
    /// A server that has no keys.
    pub fn new(node: &str) -> Self {
        Self {
            node: node.to_string(),
            handovers: PartitionMap::new(),
            rows: BTreeMap::new(),
        }
    }

    /// Stops serving a partition, and returns what to send to its new node. A repeated call returns
    /// the same again. Otherwise, a server that does not serve all of the keys changes nothing and
    /// returns `None`.
    pub fn hand_over(&mut self, partition: &DynamicPartition) -> Option<Handover> {
        let epoch = partition.epoch;
        let is_served = |known: &DynamicPartition| known.node == self.node && known.epoch < epoch;
        let served = |known: Option<&DynamicPartition>| known.is_some_and(is_served);
        let repeated =
            |known: Option<&DynamicPartition>| known.is_some_and(|known| known.epoch == epoch);
        let is_possible = self.handovers.all_known(partition, served)
            || self.handovers.all_known(partition, repeated);
        if partition.node == self.node || !is_possible {
            return None;
        }

        self.handovers.learn(partition);
        let rows = self.rows.range(partition.range_start..=partition.range_end);
        Some(Handover {
            partition: partition.clone(),
            rows: rows.map(|(&key, value)| (key, value.clone())).collect(),
        })
    }

    /// Begins to serve a partition, with exactly these rows. Returns `false`, without any change,
    /// if the message is for another node, or not newer than all that the server knows of these
    /// keys.
    pub fn take_over(&mut self, handover: Handover) -> bool {
        let partition = &handover.partition;
        let is_older = |known: &DynamicPartition| known.epoch < partition.epoch;
        let is_newer = self
            .handovers
            .all_known(partition, |known| known.is_none_or(is_older));
        if partition.node != self.node || !is_newer {
            return false;
        }

        self.handovers.learn(partition);
        let range = partition.range_start..=partition.range_end;
        self.rows.retain(|key, _| !range.contains(key));
        self.rows.extend(handover.rows);
        true
    }

    /// Writes a row.
    pub fn put(&mut self, key: i64, value: &str) -> Result<(), RouteError> {
        self.check(key)?;
        self.rows.insert(key, value.to_string());
        Ok(())
    }

    /// Deletes a row, if it is there.
    pub fn delete(&mut self, key: i64) -> Result<(), RouteError> {
        self.check(key)?;
        self.rows.remove(&key);
        Ok(())
    }

    /// Reads a row. `None` if there is none.
    pub fn get(&self, key: i64) -> Result<Option<&str>, RouteError> {
        self.check(key)?;
        Ok(self.rows.get(&key).map(String::as_str))
    }

    /// Fails unless this server currently serves the key.
    fn check(&self, key: i64) -> Result<(), RouteError> {
        match self.handovers.lookup(key) {
            Some(partition) if partition.node == self.node => Ok(()),
            Some(partition) => Err(RouteError::Moved(partition.clone())),
            None => Err(RouteError::Unknown),
        }
    }
}
