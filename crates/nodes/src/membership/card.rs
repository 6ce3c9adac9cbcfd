//! What a node knows about itself and its cluster. It stores this card, and shows it to its peers.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::founders::Founders;

/// The folder that holds a node's place in its cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
struct Seat {
    folder: u64,
    /// Grows with each recovery, so that the newer of two folders wins wherever they meet.
    generation: u64,
}

/// How far a folder has got. The count alone would not do, because an older copy can catch up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Progress {
    /// The random id that the node drew when it started.
    pub(super) run: u64,
    /// The number of durable writes to the folder's data, in all runs together.
    pub(super) writes: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Stage {
    /// The folder claims to be the first that this node has had.
    New,
    /// The operator has asked for the folder to replace an earlier one.
    Rejoining,
    /// The node works with its peers, but may still lack writes that it once had.
    Refilling,
    /// The node counts as intact.
    Member,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Card {
    pub(super) node: usize,
    /// The number of nodes in the cluster.
    pub(super) size: usize,
    /// The folder's random id.
    pub(super) folder: u64,
    pub(super) stage: Stage,
    pub(super) founders: Founders,
    /// The seats by node. There are none until this node has claimed its own.
    seats: BTreeMap<usize, Seat>,
    /// The number of writes at the end of each run of this folder. The last run has `u64::MAX`.
    #[serde(default)]
    runs: BTreeMap<u64, u64>,
    /// The progress in the latest message from each other folder.
    #[serde(default)]
    seen: BTreeMap<u64, Progress>,
    /// Whether a peer has seen progress that this copy of the folder lacks.
    #[serde(default)]
    pub(super) is_older_copy: bool,
}

impl Card {
    /// The card of an empty folder.
    pub(super) fn new(node: usize, size: usize, stage: Stage) -> Self {
        Self {
            node,
            size,
            folder: rand::random(),
            stage,
            founders: Founders::default(),
            seats: BTreeMap::new(),
            runs: BTreeMap::new(),
            seen: BTreeMap::new(),
            is_older_copy: false,
        }
    }

    /// Records a start of the node, which ends all earlier runs.
    pub(super) fn begin_run(&mut self, start: Progress) {
        for end in self.runs.values_mut() {
            *end = start.writes.min(*end);
        }
        self.runs.insert(start.run, u64::MAX);
    }

    /// Whether the node has been admitted to its cluster.
    pub(super) fn takes_part(&self) -> bool {
        matches!(self.stage, Stage::Refilling | Stage::Member)
    }

    pub(super) fn has_cluster(&self) -> bool {
        !self.seats.is_empty()
    }

    pub(super) fn is_seated(&self, node: usize, folder: u64) -> bool {
        let seat = self.seats.get(&node);
        seat.is_some_and(|seat| seat.folder == folder)
    }

    /// Whether this card gives the seat of `other`'s node to `other`'s folder.
    pub(super) fn knows(&self, other: &Self) -> bool {
        self.is_seated(other.node, other.folder)
    }

    /// Whether a newer folder has taken this one's seat.
    pub(super) fn is_replaced(&self) -> bool {
        self.has_cluster() && !self.knows(self)
    }

    /// Whether the two nodes belong to different clusters. Both must have one.
    pub(super) fn is_foreign(&self, other: &Self) -> bool {
        // Two clusters can share a founder, if it was still empty when the second one started.
        let is_disputed = |(node, ours): (&usize, &Seat)| {
            let theirs = other.seats.get(node);
            theirs.is_some_and(|theirs| ours.generation == theirs.generation && ours != theirs)
        };
        self.size != other.size
            || self.founders.is_foreign(&other.founders, self.size)
            || self.seats.iter().any(is_disputed)
    }

    /// Whether the two nodes take part in different clusters.
    pub(super) fn is_stranger(&self, other: &Self) -> bool {
        self.takes_part() && other.takes_part() && self.is_foreign(other)
    }

    /// Proposes a new cluster with the empty folders of all `others`.
    pub(super) fn propose(&mut self, others: &[&Self]) {
        let mut folders: Vec<_> = others.iter().map(|it| (it.node, it.folder)).collect();
        folders.push((self.node, self.folder));
        for &(node, folder) in &folders {
            let generation = 0;
            self.seats.insert(node, Seat { folder, generation });
        }
        self.founders = Founders::new(folders);
    }

    /// Claims a seat in the cluster of `peers`, of which there must be at least one.
    pub(super) fn join(&mut self, peers: &[&Self]) {
        self.founders = peers[0].founders.clone();
        self.seats.clear();
        for peer in peers {
            self.merge(peer);
        }
        if !self.knows(self) {
            self.take_seat();
        }
    }

    pub(super) fn take_seat(&mut self) {
        let earlier = self.seats.get(&self.node).map_or(0, |seat| seat.generation);
        let seat = Seat {
            folder: self.folder,
            generation: earlier + u64::from(self.stage == Stage::Rejoining),
        };
        self.seats.insert(self.node, seat);
    }

    /// Learns from the card of a peer, and returns whether the two may work together.
    pub(super) fn meet(&mut self, other: &Self) -> bool {
        self.is_older_copy |= other.has_seen_more_of(self);
        if !self.has_cluster() || !other.has_cluster() || self.is_foreign(other) {
            return false;
        }
        self.merge(other);
        self.knows(other) && !self.has_seen_more_of(other)
    }

    fn has_seen_more_of(&self, other: &Self) -> bool {
        self.seen.get(&other.folder).is_some_and(|seen| {
            let end = other.runs.get(&seen.run);
            end.is_none_or(|&end| end < seen.writes)
        })
    }

    /// Records the progress in a message from `folder`, and returns whether it is from a new run.
    pub(super) fn witness(&mut self, folder: u64, progress: Progress) -> bool {
        let earlier = self.seen.get(&folder).filter(|it| it.run == progress.run);
        let is_new_run = earlier.is_none();
        if earlier.is_none_or(|earlier| earlier.writes < progress.writes) {
            self.seen.insert(folder, progress);
        }
        is_new_run
    }

    fn merge(&mut self, other: &Self) {
        for (&node, &theirs) in &other.seats {
            let ours = self.seats.entry(node).or_insert(theirs);
            if theirs.generation > ours.generation {
                *ours = theirs;
            }
        }
    }
}
