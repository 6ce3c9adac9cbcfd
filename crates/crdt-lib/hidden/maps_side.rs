// Implements `Subject` for the maps of one implementation, `api`. See `basic_side.rs`.

use api::CrdtMap;

pub type MapOfSets = CrdtMap<u8, Set>;
pub type MapOfCounters = CrdtMap<u8, Growing>;
pub type MapOfRegisters = CrdtMap<u8, Register>;
pub type MapOfMaps = CrdtMap<u8, MapOfSets>;

const MAP_KEYS: u8 = 3;

/// Splits the number of a change into the key, and the number that the key's value gets.
pub fn key_and_rest(change: Change) -> (u8, u8) {
    let number = change.number();
    (number % MAP_KEYS, number / MAP_KEYS)
}

/// Builds a value outside any map.
fn new_value<V: Causal + Subject>(changes: &[Change], actor: u64) -> V {
    let mut value = V::default();
    for &change in changes {
        value.change(change, actor);
    }
    value
}

/// Changes the value of a key in place, if it has one.
fn change_value<V: Causal + Subject>(
    map: &mut CrdtMap<u8, V>,
    key: u8,
    change: Change,
    actor: u64,
) {
    if map.get(&key).is_some() {
        map.get_mut(&key)
            .expect("`get_mut` should find every key that `get` finds")
            .change(change, actor);
    }
}

/// The changes of the value that `Change::InsertUsed` inserts.
fn history(number: u8) -> [Change; 4] {
    [0, 1, 6, number].map(Change::Add)
}

impl<V: Causal + Subject> Subject for CrdtMap<u8, V> {
    const RULE: &'static str = "A `remove` or `insert` cancels only those changes to the key that \
        its replica had already seen, so concurrent changes survive. `get` and `keys` skip a key \
        whose value is empty. (1.7)";
    const CHANGES: &'static [fn(u8) -> Change] = &[
        Change::Add,
        Change::Add,
        Change::Add,
        Change::Add,
        Change::Remove,
        Change::Remove,
        Change::AddAndClear,
        Change::Insert,
        Change::InsertEmpty,
        Change::RemoveKey,
    ];

    fn describe(change: Change) -> String {
        let (key, rest) = key_and_rest(change);
        let in_place = |change| format!("{} under key {key}", V::describe(change));
        let inserted = |changes: &[Change]| {
            let steps: Vec<String> = changes.iter().copied().map(V::describe).collect();
            let steps = steps.join(", then ");
            format!("inserts under key {key} a new value, in which it {steps}")
        };
        match change {
            Change::Add(_) => in_place(Change::Add(rest)),
            Change::Remove(_) => in_place(Change::Remove(rest)),
            Change::AddAndClear(_) => in_place(Change::AddAndClear(rest)),
            Change::RemoveInnerKey(_) => in_place(Change::RemoveKey(rest)),
            Change::Insert(_) => inserted(&[Change::Add(rest)]),
            Change::InsertUsed(number) => inserted(&history(number)),
            Change::InsertEmpty(_) => format!("inserts an empty value under key {key}"),
            Change::RemoveKey(_) => format!("removes key {key}"),
        }
    }

    fn start(_: u64) -> Self {
        Self::new()
    }

    fn change(&mut self, change: Change, actor: u64) {
        let (key, rest) = key_and_rest(change);
        match change {
            Change::Add(number) if self.get(&key).is_none() => {
                self.change(Change::Insert(number), actor)
            }
            Change::Add(_) => change_value(self, key, Change::Add(rest), actor),
            Change::Remove(_) => change_value(self, key, Change::Remove(rest), actor),
            Change::AddAndClear(_) => change_value(self, key, Change::AddAndClear(rest), actor),
            Change::RemoveInnerKey(_) => change_value(self, key, Change::RemoveKey(rest), actor),
            Change::Insert(_) => self.insert(key, new_value(&[Change::Add(rest)], actor)),
            Change::InsertUsed(number) => self.insert(key, new_value(&history(number), actor)),
            Change::InsertEmpty(_) => self.insert(key, V::default()),
            Change::RemoveKey(_) => self.remove(&key),
        }
    }

    fn merge_with(&mut self, other: &Self) {
        self.merge(other);
    }

    fn show(&self) -> String {
        let found: Vec<u8> = (0..MAP_KEYS)
            .filter(|key| self.get(key).is_some())
            .collect();
        let shown = |key| Some(format!("{key}: {}", self.get(key)?.show()));
        let values = braces(found.iter().filter_map(shown));
        let keys = braces(self.keys());
        if keys == braces(&found) {
            return values;
        }
        format!("{values} with `keys` {keys}")
    }
}

/// Lists a value's content as a flat list, in which an empty value looks like a missing one.
pub trait Elements {
    fn elements(&self) -> Vec<String>;
}

impl Elements for Set {
    fn elements(&self) -> Vec<String> {
        self.iter().map(u8::to_string).collect()
    }
}

impl Elements for Register {
    fn elements(&self) -> Vec<String> {
        let values: std::collections::BTreeSet<&u8> = self.read().into_iter().collect();
        values.into_iter().map(u8::to_string).collect()
    }
}

impl Elements for Growing {
    fn elements(&self) -> Vec<String> {
        match self.read() {
            0 => Vec::new(),
            count => vec![count.to_string()],
        }
    }
}

impl<V: Causal + Elements> Elements for CrdtMap<u8, V> {
    fn elements(&self) -> Vec<String> {
        let values = (0..MAP_KEYS).filter_map(|key| Some((key, self.get(&key)?)));
        let under = |(key, value): (u8, &V)| {
            let elements = value.elements().into_iter();
            elements.map(move |element| format!("{element} under key {key}"))
        };
        values.flat_map(under).collect()
    }
}

/// A map that is compared only by its [`Elements`], so that listing an empty key does not break the
/// essential rule.
#[derive(Clone)]
pub struct Content<M>(M);

impl<M: Subject + Elements> Subject for Content<M> {
    const RULE: &'static str = "A removal or an `insert` cancels only those changes to a value \
        that its replica had already seen, so concurrent changes survive. (1.7)";
    const CHANGES: &'static [fn(u8) -> Change] = &[
        Change::Add,
        Change::Add,
        Change::Add,
        Change::Remove,
        Change::AddAndClear,
        Change::Insert,
        Change::RemoveKey,
        Change::InsertUsed,
        Change::RemoveInnerKey,
    ];

    fn describe(change: Change) -> String {
        M::describe(change)
    }

    fn start(actor: u64) -> Self {
        Self(M::start(actor))
    }

    fn change(&mut self, change: Change, actor: u64) {
        self.0.change(change, actor);
    }

    fn merge_with(&mut self, other: &Self) {
        self.0.merge_with(&other.0);
    }

    fn show(&self) -> String {
        braces(self.0.elements())
    }
}
