//! What a node knows about itself and its cluster. It stores this card, and shows it to its peers.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::founders::Founders;

/// The folder that holds a node's place in its cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
struct Seat {
    folder: u64,
    /// Grows with each recovery, so that the newer of two folders wins wherever they meet.
    generation: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Stage {
    /// The folder claims to be the first that this node has had.
    New,
    /// The operator has asked for the folder to replace an earlier one.
    Rejoining,
    /// The node takes part in its cluster.
    Member,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Card {
    pub(super) node: usize,
    /// The number of nodes in the cluster.
    pub(super) size: usize,
    /// The folder's random id.
    folder: u64,
    pub(super) stage: Stage,
    pub(super) founders: Founders,
    /// The seats by node. There are none until this node has claimed its own.
    seats: BTreeMap<usize, Seat>,
    /// Whether the cluster is older than its seats, so that a node without one may have had data.
    is_upgraded: bool,
}

/// The card of releases 0.5.0 and 0.6.0. Those releases read the same field from a [`Card`].
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct EarlierCard {
    pub(super) founders: Founders,
}

impl Card {
    /// The card of an empty folder.
    pub(super) fn new(node: usize, size: usize, stage: Stage) -> Self {
        let (_, folder) = Uuid::new_v4().as_u64_pair();
        Self {
            node,
            size,
            folder,
            stage,
            founders: Founders::default(),
            seats: BTreeMap::new(),
            is_upgraded: false,
        }
    }

    /// The card of a folder that an earlier release has used, with any card that it left there.
    pub(super) fn upgraded(node: usize, size: usize, earlier: Option<EarlierCard>) -> Self {
        let mut card = Self::new(node, size, Stage::New);
        card.founders = match earlier {
            Some(earlier) if earlier.founders.is_unsettled(size) => return card,
            Some(earlier) => earlier.founders,
            None => Founders::upgraded(node, card.folder),
        };
        card.take_seat();
        card.stage = Stage::Member;
        card.is_upgraded = true;
        card
    }

    pub(super) fn is_member(&self) -> bool {
        self.stage == Stage::Member
    }

    pub(super) fn has_cluster(&self) -> bool {
        !self.seats.is_empty()
    }

    /// Whether this card gives the seat of `other`'s node to `other`'s folder.
    pub(super) fn knows(&self, other: &Self) -> bool {
        let seat = self.seats.get(&other.node);
        seat.is_some_and(|seat| seat.folder == other.folder)
    }

    /// Whether this card shows that `other`'s node has had another folder, or cannot rule it out.
    pub(super) fn objects_to(&self, other: &Self) -> bool {
        !self.knows(other) && (self.is_upgraded || self.seats.contains_key(&other.node))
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

    /// Starts a cluster together with the new folders of `others`.
    pub(super) fn found(&mut self, others: &[&Self]) {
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
        for peer in peers {
            self.merge(peer);
        }
        if !self.knows(self) {
            self.take_seat();
        }
    }

    fn take_seat(&mut self) {
        let earlier = self.seats.get(&self.node).map_or(0, |seat| seat.generation);
        let seat = Seat {
            folder: self.folder,
            generation: earlier + u64::from(self.stage == Stage::Rejoining),
        };
        self.seats.insert(self.node, seat);
    }

    /// Learns the seats that `other` knows, if the two belong to one cluster.
    pub(super) fn learn(&mut self, other: &Self) {
        if self.has_cluster() && other.has_cluster() && !self.is_foreign(other) {
            self.merge(other);
        }
    }

    fn merge(&mut self, other: &Self) {
        self.is_upgraded |= other.is_upgraded;
        for (&node, &theirs) in &other.seats {
            let ours = self.seats.entry(node).or_insert(theirs);
            if theirs.generation > ours.generation {
                *ours = theirs;
            }
        }
    }
}
