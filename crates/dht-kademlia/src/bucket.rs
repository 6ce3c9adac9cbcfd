//! A k-bucket: the nodes at similar distances that a node knows.

use crate::NodeAddr;

/// A bucket of at most k nodes, with the newcomers that wait for a place in it.
#[derive(Debug)]
pub struct KBucket {
    // solution
    /// In the order of their last message, the oldest first.
    nodes: Vec<NodeAddr>,
    /// The replacement cache: at most k newcomers, in the same order. It is empty unless `nodes` is
    /// full.
    waiting: Vec<NodeAddr>,
    k: usize,
    // end solution
}

impl KBucket {
    /// Creates an empty bucket for `k` nodes. A `k` of 0 counts as 1.
    pub fn new(k: usize) -> Self {
        Self {
            nodes: Vec::new(),
            waiting: Vec::new(),
            k: k.max(1),
        }
    }

    /// Records that a message came from `node`, which becomes the newest node or newcomer.
    pub fn add(&mut self, node: NodeAddr) {
        let is_known = self.nodes.iter().any(|known| known.id == node.id);
        let list = if is_known || !self.is_full() {
            &mut self.nodes
        } else {
            &mut self.waiting
        };
        list.retain(|known| known.id != node.id);
        list.push(node);
        if self.waiting.len() > self.k {
            self.waiting.remove(0);
        }
    }

    /// The nodes in the order of their last message, oldest first. Newcomers that wait are left
    /// out.
    pub fn nodes(&self) -> &[NodeAddr] {
        &self.nodes
    }

    /// Whether there are k nodes.
    pub fn is_full(&self) -> bool {
        self.nodes.len() == self.k
    }

    /// The oldest node, if a newcomer waits for its place.
    pub fn oldest(&self) -> Option<&NodeAddr> {
        self.nodes.first().filter(|_| !self.waiting.is_empty())
    }

    /// Replaces the oldest node by the newest newcomer, if there is one.
    pub fn replace_oldest(&mut self) {
        if let Some(newcomer) = self.waiting.pop() {
            self.nodes.remove(0);
            self.nodes.push(newcomer);
        }
    }
}
