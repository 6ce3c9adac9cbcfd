// Makes the calls of `buckets.rs` on one implementation, `api`.

use testbed::{Side, View};

use super::Call;
use api::{KBucket, NodeAddr, NodeId};

pub struct Bucket {
    bucket: KBucket,
    k: usize,
}

impl Default for Bucket {
    fn default() -> Self {
        Self::new(3)
    }
}

impl Bucket {
    fn new(k: usize) -> Self {
        Self {
            bucket: KBucket::new(k),
            k,
        }
    }

    fn ids(&self) -> Vec<u8> {
        self.bucket
            .nodes()
            .iter()
            .map(|node| node.id.0[31])
            .collect()
    }

    fn perform(&mut self, call: &Call, view: &mut View) {
        match *call {
            Call::New(k) => *self = Self::new(k),
            Call::Add { id, port } => self.add(id, port, view),
            Call::ReplaceOldest => self.bucket.replace_oldest(),
        }
    }

    /// Adds a node with this many addresses, and checks that it displaces no other.
    fn add(&mut self, id: u8, addresses: u8, view: &mut View) {
        let before = self.ids();
        self.bucket.add(NodeAddr {
            id: NodeId(super::node(0, id).id.0),
            addresses: (0..addresses)
                .map(|port| format!("[port {port}]"))
                .collect(),
        });

        let after = self.ids();
        let has_a_node = self.k == 0 || !after.is_empty();
        let all_stay = has_a_node && before.iter().all(|id| after.contains(id));
        view.holds(
            format!(
                "after `add`, the bucket with k = {} is not empty, and still has all its nodes",
                self.k
            ),
            all_stay,
            "`add` must never remove a node from the bucket. If the bucket is full, the new node \
             must wait for a place. (1.4)",
        );
    }
}

fn node_text(node: &NodeAddr) -> String {
    format!("node {} at {}", node.id.0[31], node.addresses.concat())
}

/// A bucket that shows only what the essential rule is about.
#[derive(Default)]
pub struct Places(Bucket);

impl Side<Call> for Places {
    fn apply(&mut self, call: &Call, view: &mut View) {
        self.0.perform(call, view);
    }
}

impl Side<Call> for Bucket {
    fn apply(&mut self, call: &Call, view: &mut View) {
        self.perform(call, view);

        let nodes: Vec<String> = self.bucket.nodes().iter().map(node_text).collect();
        view.text(
            format!("nodes() with k = {}", self.k),
            format!("[{}]", nodes.join(", ")),
            match call {
                Call::ReplaceOldest => {
                    "`replace_oldest` removes the oldest node, and appends the waiting node that \
                     was added last. If no node is waiting, nothing changes. (1.4)"
                }
                _ => {
                    "`add` puts the node at the end of the list, with its new addresses. A node \
                     that is new to a full bucket waits instead, and is not listed. (1.4)"
                }
            },
        );
        view.equal(
            format!("is_full() with k = {}", self.k),
            self.bucket.is_full(),
            "A bucket is full when it has k nodes. A k of 0 counts as 1. (1.4)",
        );
        let oldest = self.bucket.oldest().map(node_text);
        view.equal(
            format!("oldest() with k = {}", self.k),
            oldest,
            "`oldest` must return the bucket's oldest node if a new node is waiting for a place in \
             the full bucket. If no node is waiting, the result is `None`. (1.4)",
        );
    }
}
