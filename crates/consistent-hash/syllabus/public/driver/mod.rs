//! Lets nodes join and leave at random, and checks where the keys are after the changes.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};

use test_kit::Run;

use super::version::{COPIES, MOVES, PLACEMENT};
use crate::{
    ConsistentHashConfig, ConsistentHashRing, LookupResult, PhysicalNode, hash_key, hash_vnode,
};

/// A node that would give the ring more virtual nodes than this does not join.
const MAX_POSITIONS: usize = 5000;
/// A member with fewer virtual nodes can get far more or less than its share by chance.
const MIN_POSITIONS_FOR_SHARE: usize = 100;
/// The number of keys with which the members' shares are measured.
const SAMPLE_LEN: usize = 700;

/// Some of these ids begin with others, or look like the label of a virtual node.
const PLAIN_IDS: [&str; 6] = ["node1", "node2", "node3", "node10", "node11", "node21"];
const ODD_IDS: [&str; 6] = ["db", "DB", "db#a", "db-a", "10.0.0.1:80", "nœud 節点"];

/// The essential rule that a history checks.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Rule {
    /// The keys are spread roughly by weight, and rings with the same members agree.
    Placement,
    /// A key has enough copies, on different members.
    Copies,
    /// A key moves only to a node that joins, or from one that leaves.
    Moves,
}

#[derive(Debug)]
struct Settings {
    virtual_nodes: usize,
    replication_factor: usize,
    /// The ring begins with this many members of weight 1, named `node0`, `node1` and so on.
    founders: usize,
    /// A key is this text, with a number in the place of `*`.
    key_pattern: String,
}

impl Settings {
    fn key(&self, number: usize) -> String {
        self.key_pattern.replace('*', &number.to_string())
    }
}

#[derive(Clone)]
enum Change {
    /// A node is added with this id and weight. It may be a member already.
    Add(String, u32),
    /// A node is removed. It may not be a member.
    Remove(String),
    /// A node joins whose id is new.
    Grow,
    /// The member at this place in the order of the ids leaves.
    Shrink(usize),
}

/// The changes between two checks.
type Step = Vec<Change>;

/// Plays `count` random histories.
pub(crate) fn check(rule: Rule, count: u64) {
    test_kit::for_histories(count, draw, |settings, steps, run| {
        let mut cluster = Cluster::new(settings, run);
        cluster.check(rule)?;
        for step in steps {
            if !step.iter().all(|change| cluster.apply(change)) {
                return Ok(());
            }
            cluster.check(rule)?;
        }
        match rule {
            Rule::Placement if !cluster.weights.is_empty() => {
                cluster.check_agreement()?;
                cluster.check_shares()
            }
            _ => Ok(()),
        }
    });
}

fn draw(run: &Run) -> (Settings, Vec<Step>) {
    let long_text = "region/rack/".repeat(7);
    let ids = match run.seed() % 4 {
        1 => ODD_IDS.map(str::to_owned),
        2 => PLAIN_IDS.map(|id| format!("{long_text}{id}")),
        _ => PLAIN_IDS.map(str::to_owned),
    };
    let heavy = run.pick(&[2, 2, 3, 12, 300]);
    let draw_change = || match run.number(1..=10) {
        1..=4 => Change::Add(run.pick(&ids), run.pick(&[1, 1, 1, 2, heavy])),
        5..=6 => Change::Remove(run.pick(&ids)),
        7 => Change::Grow,
        _ => Change::Shrink(run.number(0..=999)),
    };
    let steps = run.history(8, || {
        let len = run.pick(&[1, 1, 1, 2]);
        (0..len).map(|_| draw_change()).collect()
    });

    let key_patterns = [
        "key_*".to_owned(),
        "*".to_owned(),
        format!("{long_text}*"),
        format!("clé */{long_text}"),
    ];
    let mut settings = Settings {
        virtual_nodes: run.setting(150) as usize,
        replication_factor: run.setting(3) as usize,
        founders: run.pick(&[0, 1, 2, 3]),
        key_pattern: run.pick(&key_patterns),
    };
    // Few positions leave wide arcs, and make long histories and large clusters affordable.
    if steps.len() > 100 || run.seed() % 3 == 1 {
        settings.virtual_nodes = run.pick(&[1, 2, 4]);
        settings.replication_factor = run.pick(&[2, 3, 5]);
    }
    match run.seed() % 30 {
        7 => (settings.founders, settings.replication_factor) = (70, 66),
        13 => settings.founders = 300,
        _ => {}
    }
    (settings, steps)
}

/// The argument of `lookup` or of `lookup_hash`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Probe {
    Key(String),
    Hash(u64),
}

impl Probe {
    fn find(&self, ring: &ConsistentHashRing) -> Result<LookupResult, String> {
        let found = match self {
            Self::Key(key) => ring.lookup(key),
            Self::Hash(hash) => ring.lookup_hash(*hash),
        };
        found.ok_or_else(|| format!("the ring has members, but the lookup of {self:?} gave None"))
    }
}

/// A ring, and a record of what was done to it.
struct Cluster<'a> {
    settings: &'a Settings,
    run: &'a Run,
    ring: ConsistentHashRing,
    /// Each member's weight.
    weights: BTreeMap<String, u32>,
    /// The members that were added twice. The ring may use either weight for them.
    added_twice: BTreeSet<String>,
    /// The number of nodes that have joined with a new id.
    newcomers: usize,
    /// The keys and hashes that every check looks up, and their primaries at the last one.
    primaries: BTreeMap<Probe, Option<String>>,
    /// The nodes that were added and removed since the last check.
    joined: BTreeSet<String>,
    left: BTreeSet<String>,
    /// The hashes at and beside some positions of those nodes.
    edges: Vec<u64>,
}

impl<'a> Cluster<'a> {
    fn new(settings: &'a Settings, run: &'a Run) -> Self {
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

    fn positions(&self, weight: u32) -> usize {
        self.settings.virtual_nodes * weight as usize
    }

    /// Makes a change, and returns whether the history can go on.
    fn apply(&mut self, change: &Change) -> bool {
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

    fn add(&mut self, id: &str, weight: u32) -> bool {
        if self.positions(self.weights.values().sum::<u32>() + weight) > MAX_POSITIONS {
            return true;
        }
        self.run.step(format!("{id} is added with weight {weight}"));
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

    fn remove(&mut self, id: &str) -> bool {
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

    fn check(&mut self, rule: Rule) -> Result<(), String> {
        let edges = std::mem::take(&mut self.edges);
        if self.weights.is_empty() {
            return Ok(());
        }

        let mut probes: Vec<Probe> = self.primaries.keys().cloned().collect();
        if rule != Rule::Placement {
            probes.extend(edges.into_iter().map(Probe::Hash));
        }
        for probe in probes {
            let found = probe.find(&self.ring)?;
            match rule {
                Rule::Placement => self.check_hash(&probe, &found.primary.id)?,
                Rule::Copies => self.check_copies(&probe, &found)?,
                Rule::Moves => self.check_move(&probe, found.primary.id)?,
            }
        }
        self.joined.clear();
        self.left.clear();
        Ok(())
    }

    fn check_copies(&self, probe: &Probe, found: &LookupResult) -> Result<(), String> {
        let holders = [&found.primary].into_iter().chain(&found.replicas);
        let ids: Vec<&String> = holders.map(|node| &node.id).collect();
        let expected = self.settings.replication_factor.min(self.weights.len());
        let problem = if let Some(id) = ids.iter().find(|id| !self.weights.contains_key(**id)) {
            format!("{id} is not a member")
        } else if ids.iter().collect::<BTreeSet<_>>().len() < ids.len() {
            "its copies must be on different members".to_owned()
        } else if ids.len() < expected {
            format!("it must be on {expected} members")
        } else {
            return Ok(());
        };
        Err(format!("{probe:?} is on {ids:?}, but {problem} ({COPIES})"))
    }

    fn check_move(&mut self, probe: &Probe, new: String) -> Result<(), String> {
        if !self.weights.contains_key(&new) {
            return Err(format!(
                "the primary of {probe:?} is {new}, which is not a member ({MOVES})"
            ));
        }
        let Some(primary) = self.primaries.get_mut(probe) else {
            return Ok(());
        };
        match primary.replace(new.clone()) {
            Some(old) if old != new && !self.left.contains(&old) && !self.joined.contains(&new) => {
                Err(format!(
                    "{probe:?} moved from {old}, which has not left, to {new}, which has not just \
                     joined ({MOVES})"
                ))
            }
            _ => Ok(()),
        }
    }

    fn check_hash(&self, probe: &Probe, primary: &str) -> Result<(), String> {
        let Probe::Key(key) = probe else {
            return Ok(());
        };
        let by_hash = Probe::Hash(hash_key(key)).find(&self.ring)?.primary.id;
        if by_hash == primary {
            return Ok(());
        }
        Err(format!(
            "lookup finds {key:?} on {primary}, but lookup_hash finds its hash on {by_hash} \
             ({PLACEMENT})"
        ))
    }

    /// Compares the ring with a new one that has the same members.
    fn check_agreement(&mut self) -> Result<(), String> {
        // Leaving and joining settles the weight of each member that was added twice.
        for id in self.added_twice.clone() {
            let weight = self.weights[&id];
            if !(self.remove(&id) && self.add(&id, weight)) {
                self.weights.clear();
                return Ok(());
            }
        }

        let mut fresh = ring_of(
            0,
            self.settings.virtual_nodes,
            self.settings.replication_factor,
        );
        for (id, &weight) in self.weights.iter().rev() {
            fresh.add_node(node(id, weight));
        }
        for number in 0..60 {
            let probe = Probe::Key(self.settings.key(number));
            let actual = probe.find(&self.ring)?.primary.id;
            let expected = probe.find(&fresh)?.primary.id;
            if actual != expected {
                return Err(format!(
                    "the primary of {probe:?} is {actual}, but a new ring with the same members \
                     says {expected} ({PLACEMENT})"
                ));
            }
        }
        Ok(())
    }

    fn check_shares(&self) -> Result<(), String> {
        let mut members: Vec<(&String, &u32)> = self.weights.iter().collect();
        members.retain(|(_, weight)| self.positions(**weight) >= MIN_POSITIONS_FOR_SHARE);
        if members.is_empty() || self.weights.len() == 1 {
            return Ok(());
        }

        let mut counts = BTreeMap::<String, usize>::new();
        for number in 0..SAMPLE_LEN {
            let found = Probe::Key(self.settings.key(number)).find(&self.ring)?;
            *counts.entry(found.primary.id).or_default() += 1;
        }
        let total: u32 = self.weights.values().sum();
        for (id, &weight) in members {
            let actual = counts.get(id).copied().unwrap_or(0);
            let share = SAMPLE_LEN * weight as usize / total as usize;
            // The further margins allow for the luck of a small sample.
            if actual + 10 < share / 4 || actual > 3 * share + 25 {
                return Err(format!(
                    "with the weights {:?}, {id} is the primary of {actual} of {SAMPLE_LEN} keys, \
                     expected about {share} ({PLACEMENT})",
                    self.weights
                ));
            }
        }
        Ok(())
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
