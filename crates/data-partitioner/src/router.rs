//! A client's routing tables, which may be out of date.

use std::collections::{BTreeMap, BTreeSet};

use crate::{DynamicPartition, PartitionKey, Partitioner};

/// Finds the node of a key if the number of partitions is fixed.
// given
#[derive(Debug, Clone)]
pub struct PartitionRouter {
    nodes: BTreeMap<u32, String>,
    partitioner: Partitioner,
}

impl PartitionRouter {
    /// A router that knows the node of no partition.
    pub fn new(partitioner: Partitioner) -> Self {
        Self {
            nodes: BTreeMap::new(),
            partitioner,
        }
    }

    /// Records the node of a partition, replacing any earlier one.
    pub fn update_routing(&mut self, partition: u32, node: String) {
        self.nodes.insert(partition, node);
    }

    /// The node of a key.
    pub fn lookup<K: PartitionKey>(&self, key: &K) -> Option<&String> {
        self.nodes.get(&self.partitioner.partition_for_key(key))
    }

    /// Returns the nodes that have a partition, in ascending order and without duplicates.
    pub fn all_nodes(&self) -> Vec<&String> {
        let nodes: BTreeSet<&String> = self.nodes.values().collect();
        nodes.into_iter().collect()
    }
}

/// The newest partition that is known for each key.
#[derive(Debug, Clone)]
pub struct PartitionMap {
    // solution
    // starter: // The ranges of keys that are known, each with its partition.
    /// All keys, cut into segments of neighbours that have the same newest partition, or none. A
    /// segment is stored under its first key, and ends where the next one begins. The first one
    /// begins at `i64::MIN`.
    pub(crate) segments: BTreeMap<i64, Option<DynamicPartition>>,
    // end solution
}

impl Default for PartitionMap {
    fn default() -> Self {
        Self::new()
    }
}

impl PartitionMap {
    /// A map that knows no partition.
    pub fn new() -> Self {
        Self {
            segments: BTreeMap::from([(i64::MIN, None)]),
        }
    }

    /// Records the partition for those of its keys that were unknown, or known only with a smaller
    /// epoch. Returns whether there were any.
    pub fn learn(&mut self, partition: &DynamicPartition) -> bool {
        // After these two cuts, each segment lies entirely inside the partition or entirely
        // outside.
        self.split_at(partition.range_start);
        if let Some(next) = partition.range_end.checked_add(1) {
            self.split_at(next);
        }
        let is_older = |known: &DynamicPartition| known.epoch < partition.epoch;
        let mut is_news = false;
        for start in self.segment_starts(partition) {
            if self.lookup(start).is_none_or(is_older) {
                self.segments.insert(start, Some(partition.clone()));
                self.join_at(start);
                is_news = true;
            }
        }
        is_news
    }

    /// Returns the newest partition that is known for a key. Its range may still include keys that
    /// have since gone to a newer partition.
    pub fn lookup(&self, key: i64) -> Option<&DynamicPartition> {
        let (_, known) = self.segments.range(..=key).next_back()?;
        known.as_ref()
    }

    /// Whether `holds` is true of the result of `lookup` for every key of `partition`.
    pub(crate) fn all_keys(
        &self,
        partition: &DynamicPartition,
        holds: impl Fn(Option<&DynamicPartition>) -> bool,
    ) -> bool {
        let mut starts = self.segment_starts(partition).into_iter();
        holds(self.lookup(partition.range_start)) && starts.all(|start| holds(self.lookup(start)))
    }

    /// The keys of `partition` at which a segment begins, ascending.
    fn segment_starts(&self, partition: &DynamicPartition) -> Vec<i64> {
        let segments = self.segments.range(partition.range_start..);
        let starts = segments.map(|(&start, _)| start);
        starts
            .take_while(|&start| start <= partition.range_end)
            .collect()
    }

    /// Makes a segment begin at `key`.
    fn split_at(&mut self, key: i64) {
        self.segments.insert(key, self.lookup(key).cloned());
    }

    /// Joins the segment at `start` to the one below if both have the same partition. Otherwise the
    /// map would keep the boundaries of all partitions that were ever merged.
    fn join_at(&mut self, start: i64) {
        if start > i64::MIN && self.lookup(start - 1) == self.lookup(start) {
            self.segments.remove(&start);
        }
    }
}
