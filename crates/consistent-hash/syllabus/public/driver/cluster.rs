//! Plays steps on a ring, and keeps a record of its members.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};

use test_kit::Run;

use super::steps::{Change, Settings};
use crate::{ConsistentHashConfig, ConsistentHashRing, PhysicalNode, hash_vnode};

/// A node that would give the ring more virtual nodes than this does not join.
const MAX_POSITIONS: usize = 5000;

/// The argument of `lookup` or of `lookup_hash`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Probe {
    Key(String),
    Hash(u64),
}

/// A ring, and a record of what was done to it.
pub struct Cluster<'a> {
    pub settings: &'a Settings,
    run: &'a Run,
    pub ring: ConsistentHashRing,
    /// Each member's weight.
    pub weights: BTreeMap<String, u32>,
    /// The members that were added twice. The ring may use either weight for them.
    pub added_twice: BTreeSet<String>,
    /// The number of nodes that have joined with a new id.
    newcomers: usize,
    /// The keys and hashes that every check looks up, and their primaries at the last one.
    pub primaries: BTreeMap<Probe, Option<String>>,
    /// The nodes that were added and removed since the last check.
    pub joined: BTreeSet<String>,
    pub left: BTreeSet<String>,
    /// The hashes at and beside some positions of those nodes.
    pub edges: Vec<u64>,
}

impl<'a> Cluster<'a> {
    pub fn new(settings: &'a Settings, run: &'a Run) -> Self {
        let founders = 0..settings.founders;
        let keys = (0..10).map(|number| Probe::Key(settings.key(number)));
        let probes = keys.chain([0, u64::MAX].map(Probe::Hash));
        Self {
            settings,
            run,
            ring: ring_of(
                settings.founders,
                settings.virtual_nodes,
                settings.replication_factor,
            ),
            weights: founders.map(|it| (format!("node{it}"), 1)).collect(),
            added_twice: BTreeSet::new(),
            newcomers: 0,
            primaries: probes.map(|probe| (probe, None)).collect(),
            joined: BTreeSet::new(),
            left: BTreeSet::new(),
            edges: Vec::new(),
        }
    }

    pub fn positions(&self, weight: u32) -> usize {
        self.settings.virtual_nodes * weight as usize
    }

    /// Makes a change, and returns whether the history can go on.
    pub fn apply(&mut self, change: &Change) -> bool {
        match change {
            Change::Add(id, weight) => self.add(id, *weight),
            Change::Remove(id) => self.remove(id),
            Change::Grow => {
                self.newcomers += 1;
                self.add(&format!("new-{}-a", self.newcomers), 1)
            }
            Change::Shrink(place) => {
                let id = self.weights.keys().nth(place % self.weights.len().max(1));
                id.cloned().is_none_or(|id| self.remove(&id))
            }
        }
    }

    pub fn add(&mut self, id: &str, weight: u32) -> bool {
        if self.positions(self.weights.values().sum::<u32>() + weight) > MAX_POSITIONS {
            return true;
        }
        let before = self
            .weights
            .get(id)
            .map_or("", |_| ", although it is a member already");
        self.run
            .step(format!("{id} is added with weight {weight}{before}"));
        self.note_edges(id, weight);
        self.joined.insert(id.to_owned());
        let Some(&old) = self.weights.get(id) else {
            self.weights.insert(id.to_owned(), weight);
            self.ring.add_node(node(id, weight));
            return true;
        };

        // The ring may replace a member, so keys can also move away from it. It may even panic.
        self.weights.insert(id.to_owned(), weight.max(old));
        self.added_twice.insert(id.to_owned());
        self.left.insert(id.to_owned());
        catch_unwind(AssertUnwindSafe(|| self.ring.add_node(node(id, weight)))).is_ok()
    }

    pub fn remove(&mut self, id: &str) -> bool {
        self.run.step(format!("{id} is removed"));
        self.added_twice.remove(id);
        if let Some(weight) = self.weights.remove(id) {
            self.note_edges(id, weight);
            self.left.insert(id.to_owned());
        }
        if self.weights.is_empty() {
            // The essential rules say nothing about a ring without members.
            return catch_unwind(AssertUnwindSafe(|| self.ring.remove_node(id))).is_ok();
        }
        self.ring.remove_node(id);
        true
    }

    /// Notes the hashes around a node's first and last position, however it numbers them.
    fn note_edges(&mut self, id: &str, weight: u32) {
        let count = self.positions(weight);
        for index in BTreeSet::from([0, 1, count - 1, count]) {
            let position = hash_vnode(id, index);
            let hashes = [-1, 0, 1].map(|offset| position.wrapping_add_signed(offset));
            self.edges.extend(hashes);
        }
    }
}

pub(crate) fn node(id: &str, weight: u32) -> PhysicalNode {
    PhysicalNode {
        id: id.to_owned(),
        address: format!("{id}.example:8080"),
        weight,
    }
}

/// Returns a ring with `count` nodes of weight 1, named `node0`, `node1` and so on.
pub(crate) fn ring_of(count: usize, virtual_nodes: usize, copies: usize) -> ConsistentHashRing {
    let mut ring = ConsistentHashRing::new(ConsistentHashConfig {
        virtual_nodes,
        replication_factor: copies,
    });
    for number in 0..count {
        ring.add_node(node(&format!("node{number}"), 1));
    }
    ring
}
