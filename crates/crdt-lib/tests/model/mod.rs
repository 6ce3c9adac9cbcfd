//! A model of each type, which keeps every change, and a tombstone for every removal.

use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;

#[allow(dead_code, reason = "the campaign makes its own calls")]
#[path = "../../hidden/replicas.rs"]
pub mod replicas;

#[allow(dead_code, reason = "the hidden tests have more subjects")]
pub mod sides {
    pub mod maps {
        use crdt_lib as api;
        include!("../../hidden/basic_side.rs");
        include!("../../hidden/maps_side.rs");
        include!("../../hidden/documents_side.rs");

        pub const DOCUMENT_KEYS: [&str; 3] = KEYS;

        /// The value that `Change::Add(number)` puts into a document.
        pub fn put_value(number: u8) -> Value {
            document_value(number)
        }
    }
}

use replicas::{Change, Subject};
use sides::maps::{
    DOCUMENT_KEYS, Document, Growing, Register, SET_ELEMENTS, Set, braces, key_and_rest, put_value,
};

/// The names that [`Document`] gives to the actors 1 to 5.
const ACTOR_NAMES: [&str; 5] = ["a10", "a9", "B", "", "b"];

/// Which part of the map a change belongs to: the keys, and for sets and registers the item.
type Place = Vec<u8>;

/// Identifies a change. Dots sort as the puts of a document do (1.10).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Dot {
    /// One more than the greatest counter that the actor had seen.
    counter: u64,
    name: Option<&'static str>,
    actor: u64,
}

/// What a change does to the model.
#[derive(Default)]
pub struct Effect {
    /// It removes all changes that it has seen at or below this place.
    removes: Option<Place>,
    adds: Option<Place>,
}

impl Effect {
    fn add(place: Place) -> Self {
        Self {
            removes: None,
            adds: Some(place),
        }
    }

    fn remove(place: Place) -> Self {
        Self {
            removes: Some(place),
            adds: None,
        }
    }
}

/// Defines the changes of a type in terms of the model.
pub trait Meaning: Subject {
    /// The effect of a change to the value at the place `at`.
    fn effect(at: Place, change: Change) -> Effect;

    /// Like [`Subject::show`], given the place of each change that has not been removed, in the
    /// order of their dots.
    fn show_living(living: &[Place]) -> String;
}

fn with(at: &Place, item: u8) -> Place {
    at.iter().copied().chain([item]).collect()
}

impl Meaning for Growing {
    fn effect(at: Place, change: Change) -> Effect {
        match change {
            Change::Add(_) => Effect::add(at),
            _ => Effect::default(),
        }
    }

    fn show_living(living: &[Place]) -> String {
        living.len().to_string()
    }
}

impl Meaning for Register {
    fn effect(at: Place, change: Change) -> Effect {
        match change {
            Change::Add(value) => Effect {
                adds: Some(with(&at, value)),
                removes: Some(at),
            },
            _ => Effect::default(),
        }
    }

    fn show_living(living: &[Place]) -> String {
        braces(living.iter().map(|place| place[0]))
    }
}

impl Meaning for Set {
    fn effect(at: Place, change: Change) -> Effect {
        match change {
            Change::Add(item) => Effect::add(with(&at, item % SET_ELEMENTS)),
            Change::Remove(item) => Effect::remove(with(&at, item % SET_ELEMENTS)),
            Change::AddAndClear(_) => Effect::remove(at),
            _ => Effect::default(),
        }
    }

    fn show_living(living: &[Place]) -> String {
        let items: BTreeSet<u8> = living.iter().map(|place| place[0]).collect();
        braces(&items)
    }
}

impl Meaning for Document {
    fn effect(at: Place, change: Change) -> Effect {
        // A put is a write to the register of its key.
        Register::effect(with(&at, change.number() % 2), change)
    }

    fn show_living(living: &[Place]) -> String {
        let mut values = Vec::new();
        let mut keys = Vec::new();
        for (index, key) in (0..).zip(DOCUMENT_KEYS) {
            let puts = living.iter().rev().filter(|place| place[0] == index);
            let puts: Vec<_> = puts.map(|place| put_value(place[1])).collect();
            values.push(format!("{key:?}: {puts:?}"));
            if !puts.is_empty() {
                keys.push(format!("{key:?}"));
            }
        }
        format!("{} with `keys` {}", braces(values), braces(keys))
    }
}

impl<V: Meaning + crdt_lib::Causal> Meaning for crdt_lib::CrdtMap<u8, V> {
    fn effect(at: Place, change: Change) -> Effect {
        let (key, rest) = key_and_rest(change);
        let at = with(&at, key);
        match change {
            Change::Add(_) => V::effect(at, Change::Add(rest)),
            Change::Remove(_) => V::effect(at, Change::Remove(rest)),
            Change::AddAndClear(_) => V::effect(at, Change::AddAndClear(rest)),
            Change::RemoveInnerKey(_) => V::effect(at, Change::RemoveKey(rest)),
            Change::Insert(_) => Effect {
                removes: Some(at.clone()),
                adds: V::effect(at, Change::Add(rest)).adds,
            },
            Change::InsertEmpty(_) | Change::RemoveKey(_) => Effect::remove(at),
            Change::InsertUsed(_) => unreachable!("only `Content` draws it"),
        }
    }

    fn show_living(living: &[Place]) -> String {
        let mut values: BTreeMap<u8, Vec<Place>> = BTreeMap::new();
        for place in living {
            values
                .entry(place[0])
                .or_default()
                .push(place[1..].to_vec());
        }
        let shown = values
            .iter()
            .map(|(key, value)| format!("{key}: {}", V::show_living(value)));
        braces(shown)
    }
}

/// The model of a replica of the type `S`.
#[derive(Clone)]
pub struct Tombstones<S> {
    made: BTreeMap<Dot, Place>,
    removed: BTreeSet<Dot>,
    of: PhantomData<S>,
}

impl<S: Meaning> Subject for Tombstones<S> {
    const RULE: &'static str = "by definition";
    const CHANGES: &'static [fn(u8) -> Change] = S::CHANGES;

    fn describe(change: Change) -> String {
        S::describe(change)
    }

    fn start(_: u64) -> Self {
        Self {
            made: BTreeMap::new(),
            removed: BTreeSet::new(),
            of: PhantomData,
        }
    }

    fn change(&mut self, change: Change, actor: u64) {
        let Effect { removes, adds } = S::effect(Vec::new(), change);
        if let Some(prefix) = removes {
            for (&dot, place) in &self.made {
                if place.starts_with(&prefix) {
                    self.removed.insert(dot);
                }
            }
        }
        if let Some(place) = adds {
            let dot = Dot {
                counter: self.made.keys().last().map_or(0, |dot| dot.counter) + 1,
                name: ACTOR_NAMES.get(actor as usize - 1).copied(),
                actor,
            };
            self.made.insert(dot, place);
        }
    }

    fn merge_with(&mut self, other: &Self) {
        self.made.extend(other.made.clone());
        self.removed.extend(&other.removed);
    }

    fn show(&self) -> String {
        let living: Vec<Place> = self
            .made
            .iter()
            .filter(|(dot, _)| !self.removed.contains(dot))
            .map(|(_, place)| place.clone())
            .collect();
        S::show_living(&living)
    }
}
