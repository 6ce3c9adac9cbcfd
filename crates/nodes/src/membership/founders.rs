//! Names a cluster by the data folders that started it.
//!
//! Nodes cannot simply agree on an id, since that would take a consensus of its own. Instead, each
//! folder gets a random id, and nodes pool the ids that they know until those are a majority. From
//! then on, a node's set never changes. The nodes of one cluster may end up with different sets,
//! but any two majorities overlap. So two complete sets without a common folder are two clusters.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Founder {
    node: usize,
    folder: u64,
    /// Whether an earlier release had already stored data in the folder.
    is_upgraded: bool,
}

/// The founders of its cluster that one node knows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Founders {
    founders: BTreeSet<Founder>,
}

/// What a node has concluded from another node's founders.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Meeting {
    /// The nodes belong to one cluster, as far as they know.
    Compatible,
    /// The node has no cluster yet, and may join that of the other one.
    Invited,
    /// The nodes belong to different clusters.
    Foreign,
}

impl Founders {
    /// The founders that a node knows before it has met another one.
    pub(super) fn alone(node: usize, folder: u64, is_upgraded: bool) -> Self {
        let founder = Founder {
            node,
            folder,
            is_upgraded,
        };
        Self {
            founders: BTreeSet::from([founder]),
        }
    }

    /// Whether the set names a cluster of `size` nodes.
    ///
    /// Upgraded folders count only once all nodes are known. Until then, an older program may
    /// refill an emptied node without passing the founders on, and that node must not become part
    /// of a second majority.
    fn is_complete(&self, size: usize) -> bool {
        let all: BTreeSet<_> = self.founders.iter().map(|it| it.node).collect();
        let new = self.founders.iter().filter(|it| !it.is_upgraded);
        let new: BTreeSet<_> = new.map(|it| it.node).collect();
        all.len() >= size || new.len() > size / 2
    }

    /// Learns from another node of a cluster of `size` nodes.
    pub(super) fn meet(&mut self, other: &Self, size: usize) -> Meeting {
        let is_related = !self.founders.is_disjoint(&other.founders);
        match (self.is_complete(size), other.is_complete(size)) {
            (true, true) if !is_related => return Meeting::Foreign,
            (false, false) => self.founders.extend(&other.founders),
            (false, true) if is_related => self.clone_from(other),
            (false, true) => return Meeting::Invited,
            (true, _) => {}
        }
        Meeting::Compatible
    }

    /// Joins the cluster of `other`. Returns false if this node has found one in the meantime.
    pub(super) fn join(&mut self, other: Self, size: usize) -> bool {
        let is_free = !self.is_complete(size);
        if is_free {
            *self = other;
        }
        is_free
    }
}

#[cfg(test)]
mod tests {
    use rand::rngs::SmallRng;
    use rand::{RngExt, SeedableRng};

    use super::{Founders, Meeting};

    /// Lets random nodes hear from each other, and checks that none of them is accused.
    fn mingle(nodes: &mut [Founders], rng: &mut SmallRng) {
        let size = nodes.len();
        for _ in 0..10 * size * size {
            let sender = nodes[rng.random_range(0..size)].clone();
            let receiver = &mut nodes[rng.random_range(0..size)];
            let meeting = receiver.meet(&sender, size);
            assert_ne!(meeting, Meeting::Foreign, "{receiver:?} and {sender:?}");
            if meeting == Meeting::Invited && rng.random() {
                receiver.join(sender, size);
            }
        }
    }

    fn found(size: usize, rng: &mut SmallRng) -> Vec<Founders> {
        let mut nodes: Vec<_> = (0..size)
            .map(|node| Founders::alone(node, rng.random(), rng.random_ratio(1, 4)))
            .collect();
        mingle(&mut nodes, rng);
        nodes
    }

    #[test]
    fn only_the_nodes_of_another_cluster_are_foreign() {
        for seed in 0..50 {
            println!("seed {seed}");
            let rng = &mut SmallRng::seed_from_u64(seed);
            let size = rng.random_range(2..=6);
            let mut nodes = found(size, rng);
            // The cluster stays the same although every folder is replaced in turn.
            for node in 0..size {
                nodes[node] = Founders::alone(node, rng.random(), false);
                mingle(&mut nodes, rng);
            }
            for (mut node, stranger) in nodes.into_iter().zip(found(size, rng)) {
                assert_eq!(node.meet(&stranger, size), Meeting::Foreign);
            }
        }
    }

    #[test]
    fn a_node_that_an_older_program_has_refilled_founds_no_second_cluster() {
        let mut first = Founders::alone(0, 10, true);
        first.meet(&Founders::alone(1, 11, true), 3);
        let mut refilled = Founders::alone(1, 21, false);
        refilled.meet(&Founders::alone(2, 12, true), 3);
        assert_eq!(first.meet(&refilled, 3), Meeting::Compatible);
    }
}
