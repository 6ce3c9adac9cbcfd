//! A node without a leader: its records, a hash tree over them, and hints for other nodes.

// solution
use std::collections::{BTreeMap, HashMap};
// end solution

use chrono::{DateTime, Utc};

// solution
use crate::ConflictableValue;
// end solution
use crate::{Record, VersionVector};

// solution
/// The levels of the hash tree below its root.
const DEPTH: u32 = 14;
const LEAVES: usize = 1 << DEPTH;
// end solution

/// A write that is kept for a node that did not answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HintedWrite {
    /// The node that has to store it.
    pub target_node: String,
    /// The key.
    pub key: String,
    /// The record that the write led to.
    pub value: Record,
}

/// A node of a leaderless cluster.
#[derive(Debug, Clone)]
pub struct QuorumNode {
    /// The name of the node.
    pub id: String,
    /// Whether it answers.
    pub available: bool,
    /// Writes that it keeps for other nodes.
    pub hints: Vec<HintedWrite>,
    // solution
    /// The records of each leaf of the hash tree.
    records: HashMap<usize, BTreeMap<String, Record>>,
    /// The root is at 1, the children of `i` are at `2i` and `2i + 1`, and the leaves begin at `LEAVES`. Each hash
    /// combines those of all records below it.
    tree: Vec<u64>,
    /// The greatest number of a write that it has accepted or heard of under its own name, whatever the key was.
    last_version: u64,
    // end solution
}

impl QuorumNode {
    /// An empty node that answers.
    pub fn new(id: &str) -> Self {
        Self {
            id: id.to_owned(),
            available: true,
            hints: Vec::new(),
            records: HashMap::new(),
            tree: vec![0; 2 * LEAVES],
            last_version: 0,
        }
    }

    /// The record that this node has under `key`, or an empty record if it has none.
    pub fn record(&self, key: &str) -> Record {
        let records = self.records.get(&leaf_of(key));
        let record = records.and_then(|records| records.get(key));
        record.cloned().unwrap_or_default()
    }

    /// Accepts a write of a client that has seen `context`, and returns the new record. `None` deletes.
    pub fn put(
        &mut self,
        key: &str,
        value: Option<&str>,
        context: &VersionVector,
        now: DateTime<Utc>,
    ) -> Record {
        let mut record = self.record(key);
        record.merge(&Record {
            values: Vec::new(),
            seen: context.clone(),
        });
        let known = record.seen.entry(self.id.clone()).or_default();
        self.last_version = self.last_version.max(*known) + 1;
        *known = self.last_version;
        record.values.extend(value.map(|value| ConflictableValue {
            value: value.to_owned(),
            version: self.last_version,
            timestamp: now,
            origin: self.id.clone(),
        }));
        self.replace(key, Some(record.clone()));
        record
    }

    /// Adds what another node has stored under a key.
    pub fn merge(&mut self, key: &str, other: &Record) {
        // After the loss of its disk, it learns from others which numbers it has used.
        let used = other.seen.get(&self.id).copied().unwrap_or_default();
        self.last_version = self.last_version.max(used);
        let old = self.record(key);
        let mut new = old.clone();
        new.merge(other);
        if new != old {
            self.replace(key, Some(new));
        }
    }

    /// The hash at `index` in this node's hash tree. The root has the index 1, the children of `i`
    /// are `2i` and `2i + 1`, and the first leaf has the index 16,384.
    pub fn hash(&self, index: usize) -> u64 {
        self.tree[index]
    }

    /// The leaves, numbered from 0 to 16,383, in which this node differs from another one. `ask`
    /// returns the other node's hash at an index.
    pub fn differing_leaves(&self, mut ask: impl FnMut(usize) -> u64) -> Vec<usize> {
        let mut differs = |&index: &usize| ask(index) != self.tree[index];
        let mut found: Vec<usize> = [1].into_iter().filter(&mut differs).collect();
        for _ in 0..DEPTH {
            let children = found.iter().flat_map(|index| [2 * index, 2 * index + 1]);
            found = children.filter(&mut differs).collect();
        }
        found.into_iter().map(|index| index - LEAVES).collect()
    }

    /// All keys of a leaf, with their records.
    pub fn leaf(&self, leaf: usize) -> Vec<(String, Record)> {
        let records = self.records.get(&leaf).into_iter().flatten();
        records
            .map(|(key, record)| (key.clone(), record.clone()))
            .collect()
    }
}

// solution
impl QuorumNode {
    /// Stores a record, or forgets it, and updates the hashes above it.
    pub(crate) fn replace(&mut self, key: &str, record: Option<Record>) {
        let leaf = leaf_of(key);
        let mut change = record.as_ref().map_or(0, |record| hash_of(key, record));
        let records = self.records.entry(leaf).or_default();
        let old = match record {
            Some(record) => records.insert(key.to_owned(), record),
            None => records.remove(key),
        };
        change ^= old.map_or(0, |old| hash_of(key, &old));
        let mut index = LEAVES + leaf;
        while index > 0 {
            self.tree[index] ^= change;
            index /= 2;
        }
    }

    pub(crate) fn keys(&self) -> Vec<String> {
        let keys = self.records.values().flat_map(BTreeMap::keys);
        keys.cloned().collect()
    }
}

/// Makes two nodes equal, by sending only the leaves in which they differ.
pub(crate) fn exchange(one: &mut QuorumNode, other: &mut QuorumNode) {
    for leaf in one.differing_leaves(|index| other.hash(index)) {
        for (key, record) in one.leaf(leaf) {
            other.merge(&key, &record);
        }
        for (key, record) in other.leaf(leaf) {
            one.merge(&key, &record);
        }
    }
}

fn leaf_of(key: &str) -> usize {
    let mut hasher = Fnv::default();
    hasher.write_text(key);
    hasher.finish() as usize % LEAVES
}

/// A hash of all that can differ between two records of a key. The name of a write stands for its value.
fn hash_of(key: &str, record: &Record) -> u64 {
    let mut writes: Vec<_> = record
        .values
        .iter()
        .map(|value| (&value.origin, &value.version))
        .collect();
    writes.sort_unstable();
    let mut hasher = Fnv::default();
    hasher.write_text(key);
    hasher.write_dots(writes.into_iter());
    hasher.write_dots(record.seen.iter());
    hasher.finish()
}

/// FNV-1a, with its bits mixed at the end. Nodes compare hashes, so all of them must hash the same bytes in the same
/// way. The standard library's `Hash` does not ensure that: its bytes depend on the platform and the version of Rust.
struct Fnv(u64);

impl Default for Fnv {
    fn default() -> Self {
        Self(0xcbf2_9ce4_8422_2325)
    }
}

impl Fnv {
    /// Writes the text and a terminator, which is a byte that UTF-8 never uses.
    fn write_text(&mut self, text: &str) {
        self.write(text.as_bytes());
        self.write(&[0xff]);
    }

    /// Writes how many dots there are, and then the node and the number of each.
    fn write_dots<'a>(&mut self, dots: impl ExactSizeIterator<Item = (&'a String, &'a u64)>) {
        self.write(&(dots.len() as u64).to_le_bytes());
        for (node, number) in dots {
            self.write_text(node);
            self.write(&number.to_le_bytes());
        }
    }

    fn write(&mut self, bytes: &[u8]) {
        for &byte in bytes {
            self.0 = (self.0 ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
        }
    }

    fn finish(&self) -> u64 {
        let mixed = (self.0 ^ self.0 >> 32).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        mixed ^ mixed >> 32
    }
}
// end solution
