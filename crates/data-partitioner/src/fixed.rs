//! A number of partitions that never changes: only their nodes do.

use std::collections::HashMap;

/// Partitions 0 to `num_partitions` - 1, and the node of each.
// given
#[derive(Debug, Clone)]
pub struct FixedPartitionScheme {
    num_partitions: u32,
    nodes: HashMap<u32, String>,
}

impl FixedPartitionScheme {
    /// A scheme in which no partition has a node.
    pub fn new(num_partitions: u32) -> Self {
        Self {
            num_partitions,
            nodes: HashMap::new(),
        }
    }

    /// Assigns a partition to a node, replacing any earlier assignment. An unknown partition is
    /// ignored.
    pub fn assign_partition(&mut self, partition: u32, node: String) {
        if partition < self.num_partitions {
            self.nodes.insert(partition, node);
        }
    }

    /// The node of a partition.
    pub fn get_node(&self, partition: u32) -> Option<&String> {
        self.nodes.get(&partition)
    }
}
