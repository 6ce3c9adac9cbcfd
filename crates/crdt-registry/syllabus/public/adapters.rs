//! Lets the driver update and read all five types in the same way.

use crate::{CRDT, GCounter, LWWMap, LWWRegister, ORSet, PNCounter, ReplicaId};

/// Decides what an update does to the earlier ones that its replica has seen.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Kind {
    /// All updates add up.
    Counter,
    /// A write replaces them.
    LastWriter,
    /// A removal takes them away.
    Set,
}

/// An increment, a write or an insertion, unless it `removes`. Each type ignores some fields.
#[derive(Clone, Copy)]
pub(crate) struct Update {
    /// Whether this is a decrement or a removal.
    pub(super) removes: bool,
    pub(super) key: usize,
    /// The amount for a counter, or the value to write.
    pub(super) value: i64,
}

pub(crate) trait Adapter: CRDT {
    const KIND: Kind;
    const HAS_KEYS: bool = false;
    const HAS_REMOVALS: bool = false;

    fn create(replica: ReplicaId) -> Self;

    /// Makes the update, and returns the call as text.
    fn apply(&mut self, replica: &ReplicaId, update: Update) -> String;

    /// Returns the value, or that of `key`. A set returns 1 for each value that it contains.
    fn read(&self, key: usize) -> Option<i64>;

    /// Describes a result of `read` as the call that gives it.
    fn describe(key: usize, value: Option<i64>) -> String {
        match Self::KIND {
            Kind::Counter => format!("value() == {}", value.unwrap_or(0)),
            Kind::LastWriter if Self::HAS_KEYS => format!("get(&{key}) == {value:?}"),
            Kind::LastWriter => format!("get() == {value:?}"),
            Kind::Set => format!("contains(&{key}) == {}", value.is_some()),
        }
    }
}

impl Adapter for GCounter {
    const KIND: Kind = Kind::Counter;

    fn create(_: ReplicaId) -> Self {
        Self::new()
    }

    fn apply(&mut self, replica: &ReplicaId, Update { value, .. }: Update) -> String {
        if value == 1 {
            self.increment(replica);
            return "GCounter::increment".to_owned();
        }
        self.increment_by(replica, value as u64);
        format!("GCounter::increment_by({value})")
    }

    fn read(&self, _: usize) -> Option<i64> {
        Some(self.value() as i64)
    }
}

impl Adapter for PNCounter {
    const KIND: Kind = Kind::Counter;
    const HAS_REMOVALS: bool = true;

    fn create(_: ReplicaId) -> Self {
        Self::new()
    }

    fn apply(&mut self, replica: &ReplicaId, Update { removes, value, .. }: Update) -> String {
        match (removes, value) {
            (false, 1) => self.increment(replica),
            (true, 1) => self.decrement(replica),
            (false, _) => self.increment_by(replica, value as u64),
            (true, _) => self.decrement_by(replica, value as u64),
        }
        let name = if removes { "decrement" } else { "increment" };
        match value {
            1 => format!("PNCounter::{name}"),
            _ => format!("PNCounter::{name}_by({value})"),
        }
    }

    fn read(&self, _: usize) -> Option<i64> {
        Some(self.value())
    }
}

impl Adapter for LWWRegister<i64> {
    const KIND: Kind = Kind::LastWriter;

    fn create(replica: ReplicaId) -> Self {
        Self::new(replica)
    }

    fn apply(&mut self, _: &ReplicaId, Update { value, .. }: Update) -> String {
        self.set(value);
        format!("set({value})")
    }

    fn read(&self, _: usize) -> Option<i64> {
        self.get().copied()
    }
}

impl Adapter for ORSet<usize> {
    const KIND: Kind = Kind::Set;
    const HAS_KEYS: bool = true;
    const HAS_REMOVALS: bool = true;

    fn create(replica: ReplicaId) -> Self {
        Self::new(replica)
    }

    fn apply(&mut self, _: &ReplicaId, Update { removes, key, .. }: Update) -> String {
        if removes {
            self.remove(&key);
            return format!("remove(&{key})");
        }
        self.insert(key);
        format!("insert({key})")
    }

    fn read(&self, key: usize) -> Option<i64> {
        self.contains(&key).then_some(1)
    }
}

impl Adapter for LWWMap<usize, i64> {
    const KIND: Kind = Kind::LastWriter;
    const HAS_KEYS: bool = true;
    const HAS_REMOVALS: bool = true;

    fn create(replica: ReplicaId) -> Self {
        Self::new(replica)
    }

    fn apply(&mut self, _: &ReplicaId, update: Update) -> String {
        let Update { key, value, .. } = update;
        if update.removes {
            self.remove(&key);
            return format!("remove(&{key})");
        }
        self.insert(key, value);
        format!("insert({key}, {value})")
    }

    fn read(&self, key: usize) -> Option<i64> {
        self.get(&key).copied()
    }
}
