//! Partitions that get more than their share of the accesses.

use std::collections::BTreeMap;

/// Counts accesses, and finds the partitions that are far above the average.
// given
#[derive(Debug, Clone)]
pub struct HotSpotDetector {
    accesses: BTreeMap<u32, u64>,
    threshold_ratio: f64,
}

impl HotSpotDetector {
    /// A partition is hot above `threshold_ratio` times the average.
    pub fn new(threshold_ratio: f64) -> Self {
        Self {
            accesses: BTreeMap::new(),
            threshold_ratio,
        }
    }

    /// Adds a partition to the average, though it may never be accessed.
    pub fn watch(&mut self, partition: u32) {
        self.accesses.entry(partition).or_default();
    }

    /// Counts an access, and watches the partition from then on.
    pub fn record_access(&mut self, partition: u32) {
        *self.accesses.entry(partition).or_default() += 1;
    }

    /// Returns the hot partitions in ascending order.
    pub fn detect_hot_spots(&self) -> Vec<u32> {
        let total: u64 = self.accesses.values().sum();
        let average = total as f64 / self.accesses.len().max(1) as f64;
        let threshold = average * self.threshold_ratio;
        let hot = |&(_, &count): &(&u32, &u64)| count as f64 > threshold;
        let hot = self.accesses.iter().filter(hot);
        hot.map(|(&partition, _)| partition).collect()
    }
}
