//! Names a cluster by the data folders that started it.
//!
//! A stored set may name only a majority of the nodes, and differ between them. But any two
//! majorities overlap, so two sets without a common folder are two clusters.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Founder {
    node: usize,
    folder: u64,
    /// Whether the folder already had data when it got its id.
    is_upgraded: bool,
}

/// The founders of its cluster that one node knows.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Founders(BTreeSet<Founder>);

impl Founders {
    /// Names a new cluster, given the number and the folder of each founder.
    pub(super) fn new(folders: impl IntoIterator<Item = (usize, u64)>) -> Self {
        let founders = folders.into_iter().map(|(node, folder)| Founder {
            node,
            folder,
            is_upgraded: false,
        });
        Self(founders.collect())
    }

    /// The founders of a folder that has data, but no record of its cluster.
    pub(super) fn upgraded(node: usize, folder: u64) -> Self {
        Self(BTreeSet::from([Founder {
            node,
            folder,
            is_upgraded: true,
        }]))
    }

    /// Whether the set overlaps with that of every other node in its cluster of `size` nodes.
    /// Upgraded folders did not start as a majority, so they count only if all nodes are known.
    fn is_complete(&self, size: usize) -> bool {
        let all: BTreeSet<_> = self.0.iter().map(|it| it.node).collect();
        let new = self.0.iter().filter(|it| !it.is_upgraded);
        let new: BTreeSet<_> = new.map(|it| it.node).collect();
        all.len() >= size || new.len() > size / 2
    }

    /// Whether these are the founders of a node that started empty, and has not found a cluster.
    pub(super) fn is_unsettled(&self, size: usize) -> bool {
        !self.is_complete(size) && self.0.iter().all(|it| !it.is_upgraded)
    }

    /// Whether the two sets name different clusters of `size` nodes.
    pub(super) fn is_foreign(&self, other: &Self, size: usize) -> bool {
        self.0.is_disjoint(&other.0) && (self.is_complete(size) || other.is_complete(size))
    }
}
