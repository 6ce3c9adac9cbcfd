//! Lets the driver update and read all five types in the same way.

use super::super::version;
use super::steps::{Kind, Update};
use crate::{CRDT, GCounter, LWWMap, LWWRegister, ORSet, PNCounter, ReplicaId};

/// The state of one replica. A generic driver would take five times as long to compile.
#[derive(Clone)]
pub(super) enum Replica {
    Growing(GCounter),
    BothWays(PNCounter),
    Register(LWWRegister<i64>),
    Set(ORSet<usize>),
    Map(LWWMap<usize, i64>),
}

impl Replica {
    pub fn new(kind: Kind, id: ReplicaId) -> Self {
        match kind {
            Kind::GCounter => Self::Growing(GCounter::new()),
            Kind::PNCounter => Self::BothWays(PNCounter::new()),
            Kind::LWWRegister => Self::Register(version::new_register(id)),
            Kind::ORSet => Self::Set(ORSet::new(id)),
            Kind::LWWMap => Self::Map(version::new_map(id)),
        }
    }

    /// Makes the update, and returns the call as text.
    pub fn apply(&mut self, id: &ReplicaId, update: Update) -> String {
        let Update { key, value, .. } = update;
        let amount = value as u64;
        match (self, update.removes) {
            (Self::Growing(counter), _) if amount == 1 => {
                counter.increment(id);
                "increment".to_owned()
            }
            (Self::Growing(counter), _) => {
                counter.increment_by(id, amount);
                format!("increment_by({amount})")
            }
            (Self::BothWays(counter), false) if amount == 1 => {
                counter.increment(id);
                "increment".to_owned()
            }
            (Self::BothWays(counter), false) => {
                counter.increment_by(id, amount);
                format!("increment_by({amount})")
            }
            (Self::BothWays(counter), true) if amount == 1 => {
                counter.decrement(id);
                "decrement".to_owned()
            }
            (Self::BothWays(counter), true) => {
                counter.decrement_by(id, amount);
                format!("decrement_by({amount})")
            }
            (Self::Register(register), _) => {
                register.set(value);
                format!("set({value})")
            }
            (Self::Set(set), false) => {
                set.insert(key);
                format!("insert({key})")
            }
            (Self::Set(set), true) => {
                set.remove(&key);
                format!("remove(&{key})")
            }
            (Self::Map(map), false) => {
                map.insert(key, value);
                format!("insert({key}, {value})")
            }
            (Self::Map(map), true) => {
                map.remove(&key);
                format!("remove(&{key})")
            }
        }
    }

    pub fn merge(&mut self, other: &Self) {
        match (self, other) {
            (Self::Growing(ours), Self::Growing(theirs)) => ours.merge(theirs),
            (Self::BothWays(ours), Self::BothWays(theirs)) => ours.merge(theirs),
            (Self::Register(ours), Self::Register(theirs)) => ours.merge(theirs),
            (Self::Set(ours), Self::Set(theirs)) => ours.merge(theirs),
            (Self::Map(ours), Self::Map(theirs)) => ours.merge(theirs),
            _ => unreachable!("all replicas of a history have the same type"),
        }
    }

    /// Returns a copy that has merged each of the `others` in turn.
    pub fn merged(&self, others: &[&Self]) -> Self {
        let mut result = self.clone();
        for other in others {
            result.merge(other);
        }
        result
    }

    /// Returns the value of each key, where a type without keys has only the key 0. A set returns 1
    /// for each value that it contains.
    pub fn read(&self, keys: &[usize]) -> Vec<Option<i64>> {
        match self {
            Self::Growing(counter) => vec![Some(counter.value() as i64)],
            Self::BothWays(counter) => vec![Some(counter.value())],
            Self::Register(register) => vec![register.get().copied()],
            Self::Set(set) => {
                let found = version::contains(set, keys).into_iter();
                found.map(|is_present| is_present.then_some(1)).collect()
            }
            Self::Map(map) => keys.iter().map(|key| map.get(key).copied()).collect(),
        }
    }

    /// Describes a result of `read` as the call that gives it.
    pub fn describe(&self, key: usize, value: Option<i64>) -> String {
        match self {
            Self::Growing(_) | Self::BothWays(_) => format!("value() == {}", value.unwrap_or(0)),
            Self::Register(_) => format!("get() == {value:?}"),
            Self::Set(_) => format!("{} == {}", version::describe_contains(key), value.is_some()),
            Self::Map(_) => format!("get(&{key}) == {value:?}"),
        }
    }
}
