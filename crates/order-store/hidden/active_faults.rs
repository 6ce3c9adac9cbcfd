//! The faults that a comparison has injected, and which nodes can still reach each other.

use std::collections::BTreeSet;

use super::cluster::NODES;

#[derive(Default)]
pub(super) struct ActiveFaults {
    pub(super) killed: BTreeSet<usize>,
    /// One side of the partition, if there is one.
    pub(super) cut_off: BTreeSet<usize>,
    /// The links that lose messages in one direction, as `(from, to)`.
    pub(super) one_way: BTreeSet<(usize, usize)>,
    /// The nodes whose disks are full.
    pub(super) full: BTreeSet<usize>,
}

impl ActiveFaults {
    pub(super) fn is_empty(&self) -> bool {
        !self.has_cuts() && self.killed.is_empty() && self.full.is_empty()
    }

    pub(super) fn has_cuts(&self) -> bool {
        !self.cut_off.is_empty() || !self.one_way.is_empty()
    }

    /// This node, or the next one that runs.
    pub(super) fn running(&self, node: usize) -> usize {
        let mut nodes = (node..node + NODES).map(|node| node % NODES);
        nodes.find(|node| !self.killed.contains(node)).unwrap_or(0)
    }

    /// This node, or the next one that runs and has room on its disk.
    pub(super) fn writable(&self, node: usize) -> usize {
        let mut nodes = (node..node + NODES).map(|node| node % NODES);
        let writable = nodes.find(|node| !self.killed.contains(node) && !self.full.contains(node));
        writable.unwrap_or_else(|| self.running(node))
    }

    /// The other nodes that this one cannot reach.
    pub(super) fn unreachable(&self, from: usize) -> BTreeSet<usize> {
        let others = (0..NODES).filter(|node| *node != from);
        let is_reached = |node: &usize| self.hears(from, *node) && self.hears(*node, from);
        others.filter(|node| !is_reached(node)).collect()
    }

    /// Whether messages from `other` arrive at a node.
    pub(super) fn hears(&self, node: usize, other: usize) -> bool {
        let is_cut = self.cut_off.contains(&node) != self.cut_off.contains(&other);
        !(is_cut || self.one_way.contains(&(other, node)) || self.killed.contains(&other))
    }

    /// Whether the handout leaves the outcome of a write at this node open, because it may depend
    /// on a link that works in only one direction.
    pub(super) fn is_ambiguous(&self, node: usize) -> bool {
        !self.one_way.is_empty() && self.unreachable(node).len() > 2
    }
}
