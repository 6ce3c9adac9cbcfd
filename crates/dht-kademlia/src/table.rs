//! The routing table: many near nodes, and a few far ones.

use crate::{KBucket, NodeAddr, NodeId};

/// The nodes that a node knows.
#[derive(Debug)]
pub struct RoutingTable {
    // solution
    local_id: NodeId,
    /// 256 buckets. Bucket i has the nodes that share exactly i leading bits with `local_id`. The
    /// paper numbers its buckets from the other end.
    buckets: Vec<KBucket>,
    // end solution
}

impl RoutingTable {
    /// The empty table of the node `local_id`, with `k` nodes in a bucket.
    pub fn new(local_id: NodeId, k: usize) -> Self {
        Self {
            local_id,
            buckets: (0..256).map(|_| KBucket::new(k)).collect(),
        }
    }

    /// The number of leading bits that an id shares with the local id.
    pub fn bucket_index(&self, id: &NodeId) -> usize {
        self.local_id.common_prefix_length(id)
    }

    /// Adds a node to its bucket, unless it is the local one.
    pub fn add(&mut self, node: NodeAddr) {
        if node.id != self.local_id {
            let index = self.bucket_index(&node.id);
            self.buckets[index].add(node);
        }
    }

    /// The nearest known nodes, at most `count`, the nearest first.
    pub fn closest(&self, target: &NodeId, count: usize) -> Vec<NodeAddr> {
        let mut nodes = self.all_nodes();
        nodes.sort_by_key(|node| node.id.xor_distance(target));
        nodes.truncate(count);
        nodes
    }

    /// All known nodes, in any order.
    pub fn all_nodes(&self) -> Vec<NodeAddr> {
        let buckets = self.buckets.iter();
        buckets.flat_map(KBucket::nodes).cloned().collect()
    }
}

// solution
impl RoutingTable {
    /// The nodes to ping, since a newcomer waits for the place of each.
    pub(crate) fn oldest(&self) -> Vec<NodeAddr> {
        let buckets = self.buckets.iter();
        buckets.filter_map(KBucket::oldest).cloned().collect()
    }

    /// Replaces the oldest node of the bucket that `id` belongs to.
    pub(crate) fn replace_oldest(&mut self, id: &NodeId) {
        let index = self.bucket_index(id);
        self.buckets[index].replace_oldest();
    }
}
// end solution
