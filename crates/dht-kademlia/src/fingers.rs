//! Chord's table of shortcuts, to compare it with Kademlia's.

// solution
use std::collections::BTreeMap;
// end solution

use crate::NodeId;

/// The nodes of Chord's ring that one node knows.
#[derive(Debug, Clone)]
pub struct FingerTable {
    // solution
    local: NodeId,
    /// The fingers by their clockwise distance from `local`. A node that is the finger for several
    /// i occurs once.
    fingers: BTreeMap<NodeId, NodeId>,
    // end solution
}

impl FingerTable {
    /// The fingers of `local` on a ring of these nodes.
    pub fn new(local: NodeId, nodes: &[NodeId]) -> Self {
        let with_distance = |node: &NodeId| (clockwise(&local, node), *node);
        let ring: BTreeMap<NodeId, NodeId> = nodes.iter().map(with_distance).collect();
        let mut fingers = BTreeMap::new();
        for i in 0..256 {
            // Finger i is the first node that is at least 2^i away.
            if let Some((distance, node)) = ring.range(power_of_two(i)..).next() {
                fingers.insert(*distance, *node);
            }
        }
        Self { local, fingers }
    }

    /// The next node on the way to the owner of `key`.
    pub fn next_hop(&self, key: &NodeId) -> NodeId {
        if *key == self.local {
            return self.local;
        }
        let distance = clockwise(&self.local, key);
        let preceding = self.fingers.range(..=distance).next_back();
        // If all fingers are past the key, the successor owns it.
        let next = preceding.or(self.fingers.first_key_value());
        next.map_or(self.local, |(_, node)| *node)
    }
}

// solution
fn power_of_two(exponent: usize) -> NodeId {
    let mut bytes = [0; 32];
    bytes[31 - exponent / 8] = 1 << (exponent % 8);
    NodeId(bytes)
}

/// The clockwise distance on the ring: `to - from` modulo 2^256.
fn clockwise(from: &NodeId, to: &NodeId) -> NodeId {
    let mut distance = [0; 32];
    let mut borrow = false;
    for byte in (0..32).rev() {
        let (partial, first) = to.0[byte].overflowing_sub(from.0[byte]);
        let (result, second) = partial.overflowing_sub(borrow.into());
        distance[byte] = result;
        borrow = first || second;
    }
    NodeId(distance)
}
// end solution
