//! Maps beside their definition, which keeps every change that was ever made, and every removal.

use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;

#[path = "../hidden/replicas.rs"]
mod replicas;

#[allow(dead_code, reason = "the hidden tests have more subjects")]
mod sides {
    pub(crate) mod maps {
        use crdt_lib as api;
        include!("../hidden/side.rs");
    }
}

use replicas::{Change, Subject, agree, converge};
use sides::maps::{
    Content, Document, Growing, GrowingSet, MapOfCounters, MapOfMaps, MapOfRegisters, MapOfSets,
    Register, Set, braces,
};

/// Which part of the map a change belongs to: the keys, and for sets and registers the item.
type Place = Vec<u8>;

/// A type without tombstones, and what its changes mean.
trait Meaning: Clone {
    /// Which of the living changes it removes, and the one that it makes.
    fn meaning(living: &BTreeSet<Place>, at: Place, change: Change) -> (Vec<Place>, Option<Place>);

    /// As [`Subject::show`]. There are as many places as living changes.
    fn show(living: &[Place]) -> String;
}

fn below(living: &BTreeSet<Place>, at: &Place) -> Vec<Place> {
    living
        .iter()
        .filter(|place| place.starts_with(at))
        .cloned()
        .collect()
}

fn with(at: &Place, item: u8) -> Place {
    at.iter().copied().chain([item]).collect()
}

impl Meaning for Growing {
    fn meaning(_: &BTreeSet<Place>, at: Place, change: Change) -> (Vec<Place>, Option<Place>) {
        (Vec::new(), matches!(change, Change::Add(_)).then_some(at))
    }

    fn show(living: &[Place]) -> String {
        living.len().to_string()
    }
}

impl Meaning for Register {
    fn meaning(living: &BTreeSet<Place>, at: Place, change: Change) -> (Vec<Place>, Option<Place>) {
        match change {
            Change::Add(value) => (below(living, &at), Some(with(&at, value))),
            _ => (Vec::new(), None),
        }
    }

    fn show(living: &[Place]) -> String {
        braces(living.iter().map(|place| place[0]))
    }
}

impl Meaning for Set {
    fn meaning(living: &BTreeSet<Place>, at: Place, change: Change) -> (Vec<Place>, Option<Place>) {
        match change {
            Change::Add(item) => (Vec::new(), Some(with(&at, item % 4))),
            Change::Remove(item) => (below(living, &with(&at, item % 4)), None),
            Change::AddAndClear(_) => (below(living, &at), None),
            _ => (Vec::new(), None),
        }
    }

    fn show(living: &[Place]) -> String {
        let items: BTreeSet<u8> = living.iter().map(|place| place[0]).collect();
        braces(&items)
    }
}

impl<V: Meaning + crdt_lib::Causal> Meaning for crdt_lib::CrdtMap<u8, V> {
    fn meaning(living: &BTreeSet<Place>, at: Place, change: Change) -> (Vec<Place>, Option<Place>) {
        let (Change::Add(number)
        | Change::Remove(number)
        | Change::AddAndClear(number)
        | Change::Insert(number)
        | Change::InsertEmpty(number)
        | Change::InsertUsed(number)
        | Change::RemoveInnerKey(number)
        | Change::RemoveKey(number)) = change;
        let (at, rest) = (with(&at, number % 3), number / 3);
        let old = below(living, &at);
        match change {
            Change::Add(_) if !old.is_empty() => V::meaning(living, at, Change::Add(rest)),
            Change::Add(_) | Change::Insert(_) => {
                (old, V::meaning(&BTreeSet::new(), at, Change::Add(rest)).1)
            }
            Change::Remove(_) => V::meaning(living, at, Change::Remove(rest)),
            Change::AddAndClear(_) => V::meaning(living, at, Change::AddAndClear(rest)),
            Change::InsertEmpty(_) | Change::RemoveKey(_) => (old, None),
            Change::RemoveInnerKey(_) => V::meaning(living, at, Change::RemoveKey(rest)),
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

/// What a replica has seen, with nothing forgotten. A change is the n-th of its actor.
#[derive(Clone)]
struct Tombstones<S> {
    made: BTreeMap<(u64, usize), Place>,
    removed: BTreeSet<(u64, usize)>,
    of: PhantomData<S>,
}

impl<S> Tombstones<S> {
    fn living(&self) -> impl Iterator<Item = (&(u64, usize), &Place)> {
        self.made
            .iter()
            .filter(|(name, _)| !self.removed.contains(name))
    }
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
        let living: BTreeSet<Place> = self.living().map(|(_, place)| place.clone()).collect();
        let (removed, made) = S::meaning(&living, Vec::new(), change);
        let removed = self.living().filter(|(_, place)| removed.contains(place));
        let removed: Vec<_> = removed.map(|(name, _)| *name).collect();
        self.removed.extend(removed);
        if let Some(place) = made {
            let number = self.made.keys().filter(|(of, _)| *of == actor).count();
            self.made.insert((actor, number), place);
        }
    }

    fn merge_with(&mut self, other: &Self) {
        self.made.extend(other.made.clone());
        self.removed.extend(&other.removed);
    }

    fn show(&self) -> String {
        let living: Vec<Place> = self.living().map(|(_, place)| place.clone()).collect();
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
