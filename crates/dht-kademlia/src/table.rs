//! The routing table: many near nodes, and a few far ones.

use crate::{KBucket, NodeAddr, NodeId};

/// The nodes that a node knows.
#[derive(Debug)]
pub struct RoutingTable {
    // solution
    local_id: NodeId,
    /// Bucket i has the nodes that share exactly i leading bits with `local_id`. Empty buckets at the end are left out.
    buckets: Vec<KBucket>,
    k: usize,
    // end solution
}

impl RoutingTable {
    /// The empty table of the node `local_id`, with `k` nodes in a bucket.
    pub fn new(local_id: NodeId, k: usize) -> Self {
        Self {
            local_id,
            buckets: Vec::new(),
            k,
        }
    }

    /// The number of leading bits that an id shares with the local id.
    pub fn bucket_index(&self, id: &NodeId) -> usize {
        self.local_id.common_prefix_length(id)
    }

    /// Adds a node to its bucket, unless it is the local one.
    pub fn add(&mut self, node: NodeAddr) {
        let index = self.bucket_index(&node.id);
        if index == 256 {
            return;
        }
        while self.buckets.len() <= index {
            self.buckets.push(KBucket::new(self.k));
        }
        self.buckets[index].add(node);
    }

    /// The nearest known nodes, at most `count`, the nearest first.
    pub fn closest(&self, target: &NodeId, count: usize) -> Vec<NodeAddr> {
        // Where both ids differ, the bucket is nearer to the target than all later ones; where they agree,
        // it is farther away.
        let distance = self.local_id.xor_distance(target);
        let buckets = 0..self.buckets.len();
        let nearer = buckets.clone().filter(|bit| distance.bit_at(*bit));
        let farther = buckets.rev().filter(|bit| !distance.bit_at(*bit));
        let mut closest = Vec::new();
        for index in nearer.chain(farther) {
            if closest.len() >= count {
                break;
            }
            let mut nodes: Vec<&NodeAddr> = self.buckets[index].nodes().iter().collect();
            nodes.sort_by_cached_key(|node| node.id.xor_distance(target));
            nodes.truncate(count - closest.len());
            closest.extend(nodes.into_iter().cloned());
        }
        closest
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

    /// Replaces the oldest node of the bucket in which `id` is.
    pub(crate) fn replace_oldest(&mut self, id: &NodeId) {
        let index = self.bucket_index(id);
        self.buckets[index].replace_oldest();
    }
}
// end solution
