// The released version, for overlays that include this file.

// Included once for each side of the comparison, which is `api` there.

use api::{AutoCommit, Causal, CrdtMap, GCounter, GSet, MVReg, Orswot, StateCrdt, Value};

use super::super::replicas::{Change, Subject, actor_id};

/// Items in the order of their text: "{1, 2}".
pub fn braces<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    let mut items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    items.sort();
    format!("{{{}}}", items.join(", "))
}

/// What `iter` returns, and also what `contains` finds if that differs.
fn elements<'a>(listed: impl Iterator<Item = &'a u8>, contains: impl Fn(&u8) -> bool) -> String {
    let (listed, found) = (braces(listed), braces((0..12).filter(contains)));
    if listed == found {
        return listed;
    }
    format!("{listed} by `iter`, {found} by `contains`")
}

fn nothing() -> String {
    "borrows the value with `get_mut`, and changes nothing,".to_owned()
}

impl Subject for GCounter {
    const RULE: &'static str = "A counter must count each increment that it has seen exactly once. If the counter is in a map, removing \
         its key cancels only the increments that the removing replica had seen. (1.4, 1.7)";
    const CHANGES: &'static [fn(u8) -> Change] = &[Change::Add];

    fn describe(change: Change) -> String {
        match change {
            Change::Add(_) => "increments".to_owned(),
            _ => nothing(),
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
    const RULE: &'static str = "A `GSet` must contain every element that was added to it, either directly or through a merge. Each \
         element appears once. (1.4)";
    const CHANGES: &'static [fn(u8) -> Change] = &[Change::Add];

    fn describe(change: Change) -> String {
        match change {
            Change::Add(item) => format!("adds {item}"),
            _ => nothing(),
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
        let items = elements(self.iter(), |item| self.contains(item));
        format!("{items} with `len` {}", self.len())
    }
}

impl Subject for MVReg<u8> {
    const RULE: &'static str = "A write replaces only the writes that its replica had already seen. A register must show each remaining \
         write exactly once. (1.5)";
    const CHANGES: &'static [fn(u8) -> Change] = &[Change::Add];

    fn describe(change: Change) -> String {
        match change {
            Change::Add(value) => format!("writes {value}"),
            _ => nothing(),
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
    const RULE: &'static str = "A removal cancels only the additions that its replica had already seen. An element is in the set as \
         long as at least one addition of that element has not been cancelled. (1.6)";
    const CHANGES: &'static [fn(u8) -> Change] = &[Change::Add, Change::Add, Change::Remove];

    fn describe(change: Change) -> String {
        match change {
            Change::Add(item) => format!("adds {}", item % 4),
            Change::Remove(item) => format!("removes {}", item % 4),
            Change::AddAndClear(item) => format!("adds {}, then removes all elements,", item % 4),
            _ => nothing(),
        }
    }

    fn start(_: u64) -> Self {
        Self::new()
    }

    fn change(&mut self, change: Change, actor: u64) {
        match change {
            Change::Add(item) => self.add(item % 4, actor_id(actor)),
            Change::Remove(item) => self.remove(&(item % 4)),
            Change::AddAndClear(item) => {
                self.add(item % 4, actor_id(actor));
                (0..4).for_each(|item| self.remove(&item));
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

fn history(number: u8) -> [Change; 4] {
    [0, 1, 6, number].map(Change::Add)
}

impl<V: Causal + Subject> Subject for CrdtMap<u8, V> {
    const RULE: &'static str = "A `remove` or `insert` cancels only those changes to the key that its replica had already seen, so \
         concurrent changes survive. `get` and `keys` skip a key whose value is empty. (1.7)";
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
        let at = |number: u8, change: fn(u8) -> Change| {
            format!(
                "{} under key {}",
                V::describe(change(number / 3)),
                number % 3
            )
        };
        match change {
            Change::Add(number) => at(number, Change::Add),
            Change::Remove(number) => at(number, Change::Remove),
            Change::AddAndClear(number) => at(number, Change::AddAndClear),
            Change::Insert(number) => format!(
                "inserts under key {} a new value, in which it {}",
                number % 3,
                V::describe(Change::Add(number / 3))
            ),
            Change::InsertEmpty(number) => {
                format!("inserts an empty value under key {}", number % 3)
            }
            Change::RemoveKey(number) => format!("removes key {}", number % 3),
            Change::InsertUsed(number) => format!(
                "inserts under key {} a new value, in which it {}",
                number % 3,
                history(number)
                    .iter()
                    .map(|change| V::describe(*change))
                    .collect::<Vec<_>>()
                    .join(", then ")
            ),
            Change::RemoveInnerKey(number) => at(number, Change::RemoveKey),
        }
    }

    fn start(_: u64) -> Self {
        Self::new()
    }

    fn change(&mut self, change: Change, actor: u64) {
        let (number, inner): (u8, fn(u8) -> Change) = match change {
            Change::Add(number) => (number, Change::Add),
            Change::Remove(number) => (number, Change::Remove),
            Change::AddAndClear(number) => (number, Change::AddAndClear),
            Change::Insert(number) => {
                let mut value = V::default();
                value.change(Change::Add(number / 3), actor);
                return self.insert(number % 3, value);
            }
            Change::RemoveInnerKey(number) => (number, Change::RemoveKey),
            Change::InsertUsed(number) => {
                let mut value = V::default();
                for change in history(number) {
                    value.change(change, actor);
                }
                return self.insert(number % 3, value);
            }
            Change::InsertEmpty(number) => return self.insert(number % 3, V::default()),
            Change::RemoveKey(number) => return self.remove(&(number % 3)),
        };
        let key = number % 3;
        if self.get(&key).is_some() {
            let value = self
                .get_mut(&key)
                .expect("`get_mut` should find every key that `get` finds");
            value.change(inner(number / 3), actor);
        } else if let Change::Add(_) = change {
            self.change(Change::Insert(number), actor);
        }
    }

    fn merge_with(&mut self, other: &Self) {
        self.merge(other);
    }

    fn show(&self) -> String {
        let found: Vec<u8> = (0..3).filter(|key| self.get(key).is_some()).collect();
        let shown = |key| Some(format!("{key}: {}", self.get(key)?.show()));
        let values = braces(found.iter().filter_map(shown));
        let keys = braces(self.keys());
        if keys == braces(&found) {
            return values;
        }
        format!("{values} with `keys` {keys}")
    }
}

/// What is left of a value, whichever of its changes these are.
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
        let counts = self.read() > 0;
        counts.then(|| self.show()).into_iter().collect()
    }
}

impl<V: Causal + Elements> Elements for CrdtMap<u8, V> {
    fn elements(&self) -> Vec<String> {
        let values = (0..3).filter_map(|key| Some((key, self.get(&key)?)));
        let under = |(key, value): (u8, &V)| {
            let elements = value.elements().into_iter();
            elements.map(move |element| format!("{element} under key {key}"))
        };
        values.flat_map(under).collect()
    }
}

/// A map of which only counts what is left in it, and not which keys are listed.
#[derive(Clone)]
pub struct Content<M>(M);

impl<M: Subject + Elements> Subject for Content<M> {
    const RULE: &'static str = "A removal or an `insert` cancels only those changes to a value that its replica had already seen, so \
         concurrent changes survive. (1.7)";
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

/// Nothing is put under the last one.
const KEYS: [&str; 3] = ["X.é", "", "x.é"];

fn document_value(number: u8) -> Value {
    match number {
        5 => Value::Float(f64::NAN),
        7 => Value::String(String::new()),
        8 => Value::Null,
        10 => Value::List(Vec::new()),
        9 | 11 => Value::Map([(number.to_string(), Value::Bool(false))].into()),
        _ => Value::Int(number.into()),
    }
}

impl Subject for AutoCommit {
    const RULE: &'static str = "A put replaces only the puts to its key that its replica had seen. Concurrent puts are sorted by \
         counter and then by actor name, greatest first. Replicas 0, 1 and 2 are the actors \"a10\", \"a9\" and \
         \"B\". (1.10)";
    const CHANGES: &'static [fn(u8) -> Change] = &[Change::Add];

    fn describe(change: Change) -> String {
        match change {
            Change::Add(number) => format!(
                "puts {:?} under {:?}",
                document_value(number),
                KEYS[usize::from(number % 2)]
            ),
            _ => nothing(),
        }
    }

    fn start(actor: u64) -> Self {
        // These names and the numbers of the replicas have different orders.
        match ["a10", "a9", "B", "", "b", "é"].get(actor as usize - 1) {
            Some(name) => Self::with_actor(name),
            None => Self::with_actor(&format!("one of many actors: {actor}")),
        }
    }

    fn change(&mut self, change: Change, _: u64) {
        if let Change::Add(number) = change {
            let done = self.put(KEYS[usize::from(number % 2)], document_value(number));
            done.expect("`put` should always succeed");
        }
    }

    fn merge_with(&mut self, other: &Self) {
        self.merge(other);
    }

    fn show(&self) -> String {
        let values = KEYS.map(|key| {
            let text = |value: &Value| format!("{value:?}");
            let all: Vec<String> = self.get_all(key).into_iter().map(text).collect();
            let winner = self.get(key).map(text);
            if winner.as_ref() == all.first() {
                return format!("{key:?}: [{}]", all.join(", "));
            }
            format!("{key:?}: {winner:?} by `get`, {all:?} by `get_all`")
        });
        format!(
            "{} with `keys` {}",
            braces(values),
            braces(self.keys().map(|key| format!("{key:?}")))
        )
    }
}

/// A document of which only counts which values it has, and not their order.
#[derive(Clone)]
pub struct Puts(AutoCommit);

impl Subject for Puts {
    const RULE: &'static str = "A put replaces only the puts to its key that its replica had already seen. A document must show each \
         remaining put exactly once. (1.3, 1.10)";
    const CHANGES: &'static [fn(u8) -> Change] = AutoCommit::CHANGES;

    fn describe(change: Change) -> String {
        AutoCommit::describe(change)
    }

    fn start(actor: u64) -> Self {
        Self(AutoCommit::start(actor))
    }

    fn change(&mut self, change: Change, actor: u64) {
        self.0.change(change, actor);
    }

    fn merge_with(&mut self, other: &Self) {
        self.0.merge(&other.0);
    }

    fn show(&self) -> String {
        braces(KEYS.iter().flat_map(|key| {
            let values = self.0.get_all(key).into_iter();
            values.map(move |value| format!("{value:?} under {key:?}"))
        }))
    }
}

pub type Growing = GCounter;
pub type GrowingSet = GSet<u8>;
pub type Register = MVReg<u8>;
pub type Set = Orswot<u8>;
pub type MapOfSets = CrdtMap<u8, Set>;
pub type MapOfCounters = CrdtMap<u8, Growing>;
pub type MapOfRegisters = CrdtMap<u8, Register>;
pub type MapOfMaps = CrdtMap<u8, MapOfSets>;
pub type Document = AutoCommit;
