// Implements `Subject` for the counters, sets and registers of one implementation, `api`. This file
// shares its module with `maps_side.rs` and `documents_side.rs`.

use api::{Causal, GCounter, GSet, MVReg, Orswot, StateCrdt};

use super::super::replicas::{Change, Subject, actor_id};

pub type Growing = GCounter;
pub type GrowingSet = GSet<u8>;
pub type Register = MVReg<u8>;
pub type Set = Orswot<u8>;

/// An `Orswot` gets only this many different elements, so that changes often conflict.
pub const SET_ELEMENTS: u8 = 4;

/// Formats items as a sorted set, such as "{1, 2}".
pub fn braces<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    let mut items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    items.sort();
    format!("{{{}}}", items.join(", "))
}

/// What `iter` returns, and also what `contains` finds if that differs.
fn elements<'a>(listed: impl Iterator<Item = &'a u8>, contains: impl Fn(&u8) -> bool) -> String {
    let listed = braces(listed);
    let found = braces((0..12).filter(contains));
    if listed == found {
        return listed;
    }
    format!("{listed} by `iter`, {found} by `contains`")
}

/// Describes a change that a type does not support, which only happens to a value in a map.
fn describe_ignored() -> String {
    "borrows the value with `get_mut`, and changes nothing,".to_owned()
}

impl Subject for GCounter {
    const RULE: &'static str = "A counter must count each increment that it has seen exactly once. \
        If the counter is in a map, removing its key cancels only the increments that the removing \
        replica had seen. (1.4, 1.7)";
    const CHANGES: &'static [fn(u8) -> Change] = &[Change::Add];

    fn describe(change: Change) -> String {
        match change {
            Change::Add(_) => "increments".to_owned(),
            _ => describe_ignored(),
        }
    }

    fn start(_: u64) -> Self {
        Self::new()
    }

    fn change(&mut self, change: Change, actor: u64) {
        if let Change::Add(_) = change {
            self.inc(actor_id(actor));
        }
    }

    fn merge_with(&mut self, other: &Self) {
        self.merge(other);
    }

    fn show(&self) -> String {
        self.read().to_string()
    }
}

impl Subject for GSet<u8> {
    const RULE: &'static str = "A `GSet` must contain every element that was added to it, either \
        directly or through a merge. Each element appears once. (1.4)";
    const CHANGES: &'static [fn(u8) -> Change] = &[Change::Add];

    fn describe(change: Change) -> String {
        match change {
            Change::Add(item) => format!("adds {item}"),
            _ => describe_ignored(),
        }
    }

    fn start(_: u64) -> Self {
        Self::new()
    }

    fn change(&mut self, change: Change, _: u64) {
        if let Change::Add(item) = change {
            self.add(item);
        }
    }

    fn merge_with(&mut self, other: &Self) {
        self.merge(other);
    }

    fn show(&self) -> String {
        elements(self.iter(), |item| self.contains(item))
    }
}

impl Subject for MVReg<u8> {
    const RULE: &'static str = "A write replaces only the writes that its replica had already \
        seen. A register must show each remaining write exactly once. (1.5)";
    const CHANGES: &'static [fn(u8) -> Change] = &[Change::Add];

    fn describe(change: Change) -> String {
        match change {
            Change::Add(value) => format!("writes {value}"),
            _ => describe_ignored(),
        }
    }

    fn start(_: u64) -> Self {
        Self::new()
    }

    fn change(&mut self, change: Change, actor: u64) {
        if let Change::Add(value) = change {
            let mut clock = self.seen();
            clock.inc(actor_id(actor));
            self.set(value, clock);
        }
    }

    fn merge_with(&mut self, other: &Self) {
        self.merge(other);
    }

    fn show(&self) -> String {
        braces(self.read())
    }
}

impl Subject for Orswot<u8> {
    const RULE: &'static str = "A removal cancels only the additions that its replica had already \
        seen. An element is in the set as long as at least one addition of that element has not \
        been cancelled. (1.6)";
    const CHANGES: &'static [fn(u8) -> Change] = &[Change::Add, Change::Add, Change::Remove];

    fn describe(change: Change) -> String {
        match change {
            Change::Add(item) => format!("adds {}", item % SET_ELEMENTS),
            Change::Remove(item) => format!("removes {}", item % SET_ELEMENTS),
            Change::AddAndClear(item) => {
                format!("adds {}, then removes all elements,", item % SET_ELEMENTS)
            }
            _ => describe_ignored(),
        }
    }

    fn start(_: u64) -> Self {
        Self::new()
    }

    fn change(&mut self, change: Change, actor: u64) {
        match change {
            Change::Add(item) => self.add(item % SET_ELEMENTS, actor_id(actor)),
            Change::Remove(item) => self.remove(&(item % SET_ELEMENTS)),
            Change::AddAndClear(item) => {
                self.add(item % SET_ELEMENTS, actor_id(actor));
                (0..SET_ELEMENTS).for_each(|item| self.remove(&item));
            }
            _ => {}
        }
    }

    fn merge_with(&mut self, other: &Self) {
        self.merge(other);
    }

    fn show(&self) -> String {
        elements(self.iter(), |item| self.contains(item))
    }
}
