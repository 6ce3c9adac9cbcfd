use std::collections::HashMap;
use std::hash::Hash;

/// The number of a replica. No two replicas share it.
pub type ActorId = u64;

/// How many changes of each actor are known.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct VectorClock(/* private */);

impl VectorClock {
    pub fn new() -> Self;
    pub fn inc(&mut self, actor: ActorId);
    pub fn get(&self, actor: &ActorId) -> u64;
    pub fn merge(&mut self, other: &Self);

    /// Whether `other` knows all changes that this clock knows, and more.
    pub fn happens_before(&self, other: &Self) -> bool;
}

/// A state that can be merged with any other state of the same object.
pub trait StateCrdt: Clone {
    /// Merges in all changes that `other` has seen.
    fn merge(&mut self, other: &Self);
}

/// A state whose changes can be removed, so that it can be a value in a [`CrdtMap`].
pub trait Causal: StateCrdt + Default {
    /// Returns whether the state has no content, even if it has seen changes.
    fn is_empty(&self) -> bool;

    /// Returns the changes that this state has seen, including those that were removed.
    fn seen(&self) -> VectorClock;

    /// Records `changes` as seen, without changing the content.
    fn see(&mut self, changes: &VectorClock);

    /// Renumbers this state's changes so that they come after `changes`, which it records as seen.
    /// The n-th change of an actor gets the number `changes.get(actor) + n`.
    fn renumber(&mut self, changes: &VectorClock);
}

/// An object whose changes can be sent one by one.
pub trait OpCrdt {
    type Op;

    /// Applies an operation that this or another replica has prepared. Operations may arrive twice,
    /// and out of order.
    fn apply(&mut self, op: Self::Op);
}

/// A counter that only grows, until a map removes it.
#[derive(Clone, Debug, Default)]
pub struct GCounter { /* private */ }

impl GCounter {
    pub fn new() -> Self;
    pub fn inc(&mut self, actor: ActorId);
    pub fn read(&self) -> u64;
}

impl StateCrdt for GCounter {
    fn merge(&mut self, other: &Self);
}

impl Causal for GCounter {}

#[derive(Clone, Debug, Default)]
pub struct GSet<T: Clone + Eq + Hash> { /* private */ }

impl<T: Clone + Eq + Hash> GSet<T> {
    pub fn new() -> Self;
    pub fn add(&mut self, elem: T);
    pub fn contains(&self, elem: &T) -> bool;
    pub fn iter(&self) -> impl Iterator<Item = &T>;
    pub fn len(&self) -> usize;
}

impl<T: Clone + Eq + Hash> StateCrdt for GSet<T> {
    fn merge(&mut self, other: &Self);
}

/// An observed-remove set without tombstones.
#[derive(Clone, Debug)]
pub struct Orswot<T: Clone + Eq + Hash> { /* private */ }

impl<T: Clone + Eq + Hash> Orswot<T> {
    pub fn new() -> Self;

    /// Adds an element as `actor`. This is a new addition even if the element is already there.
    pub fn add(&mut self, elem: T, actor: ActorId);

    /// Removes an element, with all its additions that this set has seen.
    pub fn remove(&mut self, elem: &T);

    pub fn contains(&self, elem: &T) -> bool;
    pub fn iter(&self) -> impl Iterator<Item = &T>;
}

impl<T: Clone + Eq + Hash> Default for Orswot<T> {
    fn default() -> Self;
}

impl<T: Clone + Eq + Hash> StateCrdt for Orswot<T> {
    fn merge(&mut self, other: &Self);
}

impl<T: Clone + Eq + Hash> Causal for Orswot<T> {}

/// A register that holds every write that no other write has seen.
#[derive(Clone, Debug)]
pub struct MVReg<T: Clone> { /* private */ }

impl<T: Clone> MVReg<T> {
    pub fn new() -> Self;

    /// Writes a value. `clock` has all changes that its writer has seen, and one more: this write.
    pub fn set(&mut self, value: T, clock: VectorClock);

    pub fn read(&self) -> Vec<&T>;
}

impl<T: Clone> Default for MVReg<T> {
    fn default() -> Self;
}

impl<T: Clone> StateCrdt for MVReg<T> {
    fn merge(&mut self, other: &Self);
}

impl<T: Clone> Causal for MVReg<T> {}

/// A map whose values are merged. A removal takes away the part of a value that it has seen.
#[derive(Clone, Debug)]
pub struct CrdtMap<K: Clone + Eq + Hash, V: Causal> { /* private */ }

impl<K: Clone + Eq + Hash, V: Causal> CrdtMap<K, V> {
    pub fn new() -> Self;
    pub fn get(&self, key: &K) -> Option<&V>;

    /// Returns a key's value so that the caller can change it. The value may be empty.
    pub fn get_mut(&mut self, key: &K) -> Option<&mut V>;

    /// Replaces the value of a key. The caller must have built `value` outside any map, as a single
    /// actor. It must not be a copy of another value.
    pub fn insert(&mut self, key: K, value: V);

    /// Removes a key, with all changes of its value that this map has seen.
    pub fn remove(&mut self, key: &K);

    /// The keys whose values are not empty, in any order.
    pub fn keys(&self) -> impl Iterator<Item = &K>;
}

impl<K: Clone + Eq + Hash, V: Causal> Default for CrdtMap<K, V> {
    fn default() -> Self;
}

impl<K: Clone + Eq + Hash, V: Causal> StateCrdt for CrdtMap<K, V> {
    fn merge(&mut self, other: &Self);
}

impl<K: Clone + Eq + Hash, V: Causal> Causal for CrdtMap<K, V> {}

#[derive(Clone, Debug)]
pub struct ListOp<T> { /* private */ }

/// A list in which concurrent insertions do not mix, without tombstones.
#[derive(Clone, Debug)]
pub struct CrdtList<T: Clone> { /* private */ }

impl<T: Clone> CrdtList<T> {
    pub fn new() -> Self;

    /// Inserts a value as `actor`, before the item at `index`, or at the end if there is none.
    pub fn insert(&mut self, index: usize, value: T, actor: ActorId);

    /// Deletes the item at `index`, if there is one.
    pub fn delete(&mut self, index: usize);

    /// Returns the operation that `insert` would apply. The caller must apply it to this list
    /// before preparing another one as the same actor.
    pub fn prepare_insert(&self, index: usize, value: T, actor: ActorId) -> ListOp<T>;

    /// Returns the operation that `delete` would apply, or `None` if there is no such item.
    pub fn prepare_delete(&self, index: usize) -> Option<ListOp<T>>;

    pub fn iter(&self) -> impl Iterator<Item = &T>;
    pub fn len(&self) -> usize;
}

impl<T: Clone> Default for CrdtList<T> {
    fn default() -> Self;
}

impl<T: Clone> StateCrdt for CrdtList<T> {
    fn merge(&mut self, other: &Self);
}

impl<T: Clone> OpCrdt for CrdtList<T> {
    type Op = ListOp<T>;
    fn apply(&mut self, op: ListOp<T>);
}

#[derive(Clone, Debug, PartialEq)]
pub enum Value {
    Null,
    Bool(bool),
    Int(i64),
    Float(f64),
    String(String),
    List(Vec<Value>),
    Map(HashMap<String, Value>),
}

#[derive(Clone, Debug)]
pub struct AutoCommit { /* private */ }

impl AutoCommit {
    /// Creates an empty document whose actor has a random name.
    pub fn new() -> Self;

    /// Creates an empty document for `actor`. No two replicas may have the same actor.
    pub fn with_actor(actor: &str) -> Self;

    /// Puts a value in place of all values of a key. It always succeeds.
    pub fn put(&mut self, key: &str, value: Value) -> Result<(), String>;

    /// Returns the value that wins among the key's concurrent puts.
    pub fn get(&self, key: &str) -> Option<&Value>;

    /// Returns all concurrent values of the key, starting with the winner.
    pub fn get_all(&self, key: &str) -> Vec<&Value>;

    pub fn keys(&self) -> impl Iterator<Item = &String>;
    pub fn merge(&mut self, other: &Self);
}

impl Default for AutoCommit {
    fn default() -> Self;
}
