//! Conflict-free replicated data types. `README.md` describes the task.

use std::collections::{HashMap, HashSet};
use std::hash::Hash;
use std::time::SystemTime;

pub trait CRDT: Clone {
    /// Brings everything that `other` knows into this state. The order, grouping and repetition of
    /// merges must not matter.
    fn merge(&mut self, other: &Self);
}

pub type ReplicaId = String;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Timestamp {
    pub time: u64,
    pub replica: ReplicaId,
}

impl Timestamp {
    /// Creates a timestamp for `replica`, with an initial time of your choice.
    pub fn new(replica: ReplicaId) -> Self;
    /// Increases the time, and keeps the replica.
    pub fn increment(&mut self);
}

#[derive(Debug, Clone, Default)]
pub struct GCounter {/* private fields of your choice */}

impl GCounter {
    /// Creates a counter whose value is 0.
    pub fn new() -> Self;

    /// Adds 1 to the count of `replica`.
    pub fn increment(&mut self, replica: &ReplicaId);

    /// Adds `n` to the count of `replica`.
    pub fn increment_by(&mut self, replica: &ReplicaId, n: u64);

    /// Returns the sum of all replicas' counts.
    pub fn value(&self) -> u64;

    /// Returns the count of `replica`, or 0 if it is unknown.
    pub fn replica_value(&self, replica: &ReplicaId) -> u64;
}

impl CRDT for GCounter {
    /// Includes every increment that either counter knows, exactly once.
    fn merge(&mut self, other: &Self);
}

#[derive(Debug, Clone, Default)]
pub struct PNCounter {/* private fields of your choice */}

impl PNCounter {
    /// Creates a counter whose value is 0.
    pub fn new() -> Self;

    /// Adds 1 on behalf of `replica`.
    pub fn increment(&mut self, replica: &ReplicaId);
    /// Subtracts 1 on behalf of `replica`.
    pub fn decrement(&mut self, replica: &ReplicaId);
    /// Adds `n` on behalf of `replica`.
    pub fn increment_by(&mut self, replica: &ReplicaId, n: u64);
    /// Subtracts `n` on behalf of `replica`.
    pub fn decrement_by(&mut self, replica: &ReplicaId, n: u64);

    /// Returns the sum of all increments minus the sum of all decrements.
    pub fn value(&self) -> i64;
}

impl CRDT for PNCounter {
    /// Includes every change that either counter knows, exactly once.
    fn merge(&mut self, other: &Self);
}

#[derive(Debug, Clone)]
pub struct LWWRegister<T: Clone> {
    /* private fields of your choice */
    // starter: placeholder: std::marker::PhantomData<T>,
}

impl<T: Clone> LWWRegister<T> {
    /// Creates an empty register that belongs to `replica`.
    pub fn new(replica: ReplicaId) -> Self;

    /// Stores `value`, with a later timestamp than that of the write which it replaces.
    pub fn set(&mut self, value: T);

    /// Returns the value of the last write, or `None` if there has been none.
    pub fn get(&self) -> Option<&T>;

    /// Returns the timestamp of the last write.
    pub fn timestamp(&self) -> &Timestamp;
}

impl<T: Clone> CRDT for LWWRegister<T> {
    /// Keeps the write with the greater timestamp, together with that timestamp.
    fn merge(&mut self, other: &Self);
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Tagged<T> {
    pub value: T,
    /// Identifies one insertion.
    pub tag: Timestamp,
}

#[derive(Debug, Clone)]
pub struct ORSet<T: Clone + Eq + Hash> {
    /* private fields of your choice */
    // starter: placeholder: std::marker::PhantomData<T>,
}

impl<T: Clone + Eq + Hash> ORSet<T> {
    /// Creates an empty set that belongs to the replica `replica_id`.
    pub fn new(replica_id: ReplicaId) -> Self;

    /// Inserts `value` with a new tag, even if it is already in the set.
    pub fn insert(&mut self, value: T);

    /// Takes away the insertions of `value` that this replica has seen, and returns whether the
    /// value was in the set.
    pub fn remove(&mut self, value: &T) -> bool;

    /// Returns whether an insertion of `value` remains.
    pub fn contains(&self, value: &T) -> bool;

    /// Returns the values in the set.
    pub fn values(&self) -> HashSet<T>;

    /// Returns the number of different values in the set.
    pub fn len(&self) -> usize;

    /// Returns whether the set has no values.
    pub fn is_empty(&self) -> bool;
}

impl<T: Clone + Eq + Hash> CRDT for ORSet<T> {
    /// Keeps the insertions of both sets, except those that either has removed.
    fn merge(&mut self, other: &Self);
}

#[derive(Debug, Clone)]
pub struct LWWMap<K: Clone + Eq + Hash, V: Clone> {
    /* private fields of your choice */
    // starter: placeholder: std::marker::PhantomData<(K, V)>,
}

impl<K: Clone + Eq + Hash, V: Clone> LWWMap<K, V> {
    /// Creates an empty map that belongs to the replica `replica_id`.
    pub fn new(replica_id: ReplicaId) -> Self;

    /// Writes `value` to `key`.
    pub fn insert(&mut self, key: K, value: V);
    /// Removes `key`. This is a write too, so a merge passes it on.
    pub fn remove(&mut self, key: &K);
    /// Returns the value of `key`, or `None` if it was removed or never inserted.
    pub fn get(&self, key: &K) -> Option<&V>;
    /// Returns whether `key` has a value.
    pub fn contains_key(&self, key: &K) -> bool;
    /// Returns each key that has a value, in any order.
    pub fn keys(&self) -> Vec<&K>;
}

impl<K: Clone + Eq + Hash, V: Clone> CRDT for LWWMap<K, V> {
    /// Keeps the later insertion or removal of each key.
    fn merge(&mut self, other: &Self);
}
