use std::collections::{HashMap, HashSet};
use std::fmt::Debug;
use std::hash::Hash;
use std::sync::Arc;
use std::time::SystemTime;

pub trait CRDT: Clone {
    /// Merges every change that `other` has seen into this state.
    fn merge(&mut self, other: &Self);
}

/// The name of a replica, unique in the system.
pub type ReplicaId = String;

/// Identifies an operation. Timestamps are ordered by time, then by replica.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Timestamp {
    pub time: u64,
    pub replica: ReplicaId,
}

impl Timestamp {
    /// Creates a timestamp with the time 0.
    pub fn new(replica: ReplicaId) -> Self;

    /// Adds 1 to the time.
    pub fn increment(&mut self);
}

pub trait Clock: Debug + Send + Sync {
    /// Nanoseconds since 1970.
    fn now(&self) -> u64;
}

/// The clock of the machine, which comes with the starter.
#[derive(Debug, Clone, Copy, Default)]
pub struct SystemClock;

impl Clock for SystemClock {
    fn now(&self) -> u64;
}

/// A clock for tests, which comes with the starter.
#[derive(Debug)]
pub struct ManualClock { /* private */ }

impl ManualClock {
    pub fn new(now: u64) -> Self;

    pub fn set(&self, now: u64);
}

impl Clock for ManualClock {
    fn now(&self) -> u64;
}

/// A counter that only grows.
#[derive(Debug, Clone, Default)]
pub struct GCounter { /* private */ }

impl GCounter {
    pub fn new() -> Self;

    pub fn increment(&mut self, replica: &ReplicaId);

    pub fn increment_by(&mut self, replica: &ReplicaId, n: u64);

    /// The sum over all replicas.
    pub fn value(&self) -> u64;

    pub fn replica_value(&self, replica: &ReplicaId) -> u64;
}

impl CRDT for GCounter {
    fn merge(&mut self, other: &Self);
}

/// A counter that goes both ways.
#[derive(Debug, Clone, Default)]
pub struct PNCounter { /* private */ }

impl PNCounter {
    pub fn new() -> Self;

    pub fn increment(&mut self, replica: &ReplicaId);
    pub fn decrement(&mut self, replica: &ReplicaId);
    pub fn increment_by(&mut self, replica: &ReplicaId, n: u64);
    pub fn decrement_by(&mut self, replica: &ReplicaId, n: u64);

    pub fn value(&self) -> i64;
}

impl CRDT for PNCounter {
    fn merge(&mut self, other: &Self);
}

/// A register that holds one value. The last write wins.
#[derive(Debug, Clone)]
pub struct LWWRegister<T: Clone> { /* private */ }

impl<T: Clone> LWWRegister<T> {
    /// Creates an empty register that uses `SystemClock`.
    pub fn new(replica: ReplicaId) -> Self;

    pub fn with_clock(replica: ReplicaId, clock: Arc<dyn Clock>) -> Self;

    pub fn set(&mut self, value: T);

    pub fn get(&self) -> Option<&T>;

    pub fn timestamp(&self) -> &Timestamp;
}

impl<T: Clone> CRDT for LWWRegister<T> {
    fn merge(&mut self, other: &Self);
}

/// A value, with the tag of one of its insertions.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Tagged<T> {
    pub value: T,
    pub tag: Timestamp,
}

/// A set in which a removal takes away what it has seen.
#[derive(Debug, Clone)]
pub struct ORSet<T: Clone + Eq + Hash> { /* private */ }

impl<T: Clone + Eq + Hash> ORSet<T> {
    pub fn new(replica_id: ReplicaId) -> Self;

    pub fn insert(&mut self, value: T);

    /// Removes the value, and returns whether it was there.
    pub fn remove(&mut self, value: &T) -> bool;

    pub fn contains(&self, value: &T) -> bool;

    pub fn values(&self) -> HashSet<T>;

    pub fn len(&self) -> usize;

    pub fn is_empty(&self) -> bool;

    /// Every value with each of its tags, in any order.
    pub fn tagged(&self) -> Vec<Tagged<T>>;
}

impl<T: Clone + Eq + Hash> CRDT for ORSet<T> {
    fn merge(&mut self, other: &Self);
}

/// One last-writer-wins register for each key.
#[derive(Debug, Clone)]
pub struct LWWMap<K: Clone + Eq + Hash, V: Clone> { /* private */ }

impl<K: Clone + Eq + Hash, V: Clone> LWWMap<K, V> {
    /// Creates an empty map that uses `SystemClock`.
    pub fn new(replica_id: ReplicaId) -> Self;

    pub fn with_clock(replica_id: ReplicaId, clock: Arc<dyn Clock>) -> Self;

    pub fn insert(&mut self, key: K, value: V);
    pub fn remove(&mut self, key: &K);
    pub fn get(&self, key: &K) -> Option<&V>;
    pub fn contains_key(&self, key: &K) -> bool;

    /// The keys that have a value, in any order.
    pub fn keys(&self) -> Vec<&K>;
}

impl<K: Clone + Eq + Hash, V: Clone> CRDT for LWWMap<K, V> {
    fn merge(&mut self, other: &Self);
}

/// A state that threads share. A clone is a handle to the same state.
#[derive(Debug, Clone)]
pub struct Shared<C: CRDT> { /* private */ }

impl<C: CRDT> Shared<C> {
    pub fn new(state: C) -> Self;

    pub fn read<R>(&self, look: impl FnOnce(&C) -> R) -> R;

    pub fn update<R>(&self, change: impl FnOnce(&mut C) -> R) -> R;
}

impl<C: CRDT> CRDT for Shared<C> {
    fn merge(&mut self, other: &Self);
}

// These are automatic if your fields are `Send` and `Sync`.
impl Send for GCounter {}
impl Sync for GCounter {}
impl Send for PNCounter {}
impl Sync for PNCounter {}
impl<T: Clone + Send> Send for LWWRegister<T> {}
impl<T: Clone + Sync> Sync for LWWRegister<T> {}
impl<T: Clone + Eq + Hash + Send> Send for ORSet<T> {}
impl<T: Clone + Eq + Hash + Sync> Sync for ORSet<T> {}
impl<K: Clone + Eq + Hash + Send, V: Clone + Send> Send for LWWMap<K, V> {}
impl<K: Clone + Eq + Hash + Sync, V: Clone + Sync> Sync for LWWMap<K, V> {}
impl<C: CRDT + Send + Sync> Send for Shared<C> {}
impl<C: CRDT + Send + Sync> Sync for Shared<C> {}
