//! Compares the reference's types with a model that keeps every change, and a tombstone for every
//! removal.

use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;

#[path = "../hidden/replicas.rs"]
mod replicas;

#[allow(dead_code, reason = "the hidden tests have more subjects")]
mod sides {
    pub(crate) mod maps {
        use crdt_lib as api;
        include!("../hidden/basic_side.rs");
        include!("../hidden/maps_side.rs");
        include!("../hidden/documents_side.rs");
    }
}

use replicas::{Change, Subject, agree, converge};
use sides::maps::{
    Content, Document, Growing, GrowingSet, MapOfCounters, MapOfMaps, MapOfRegisters, MapOfSets,
    Register, SET_ELEMENTS, Set, braces, key_and_rest,
};

/// Which part of the map a change belongs to: the keys, and for sets and registers the item.
type Place = Vec<u8>;

/// A change's actor, and its number among that actor's changes.
type Dot = (u64, usize);

/// What a change does to the model.
#[derive(Default)]
struct Effect {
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
trait Meaning: Clone {
    /// The effect of a change to the value at the place `at`.
    fn effect(at: Place, change: Change) -> Effect;

    /// Like [`Subject::show`], given the place of each change that has not been removed.
    fn show(living: &[Place]) -> String;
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

    fn show(living: &[Place]) -> String {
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

    fn show(living: &[Place]) -> String {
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

    fn show(living: &[Place]) -> String {
        let items: BTreeSet<u8> = living.iter().map(|place| place[0]).collect();
        braces(&items)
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

    fn show(living: &[Place]) -> String {
        let mut values: BTreeMap<u8, Vec<Place>> = BTreeMap::new();
        for place in living {
            values
                .entry(place[0])
                .or_default()
                .push(place[1..].to_vec());
        }
        let shown = values
            .iter()
            .map(|(key, value)| format!("{key}: {}", V::show(value)));
        braces(shown)
    }
}

/// The model of a replica of the type `S`.
#[derive(Clone)]
struct Tombstones<S> {
    made: BTreeMap<Dot, Place>,
    removed: BTreeSet<Dot>,
    of: PhantomData<S>,
}

impl<S: Meaning + Subject> Subject for Tombstones<S> {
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
            let number = self.made.keys().filter(|(of, _)| *of == actor).count();
            self.made.insert((actor, number), place);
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
        <S as Meaning>::show(&living)
    }
}

#[test]
fn types_without_tombstones_show_the_same_as_with_them() {
    agree::<Tombstones<Growing>, Growing>("counters");
    agree::<Tombstones<Register>, Register>("registers");
    agree::<Tombstones<Set>, Set>("sets");
    agree::<Tombstones<MapOfCounters>, MapOfCounters>("maps_of_counters");
    agree::<Tombstones<MapOfRegisters>, MapOfRegisters>("maps_of_registers");
    agree::<Tombstones<MapOfSets>, MapOfSets>("maps_of_sets");
    agree::<Tombstones<MapOfMaps>, MapOfMaps>("maps_of_maps");
}

#[test]
fn all_types_converge() {
    converge::<GrowingSet>("growing_sets");
    converge::<Document>("documents");
    converge::<Content<MapOfSets>>("content_of_maps");
    converge::<MapOfRegisters>("maps_of_registers");
    converge::<MapOfMaps>("maps_of_maps");
}
