// Implements `Subject` for the documents of one implementation, `api`. See `basic_side.rs`.

use api::{AutoCommit, Value};

pub type Document = AutoCommit;

/// The keys that are read. The last one differs from the first only in case, and must stay empty.
const KEYS: [&str; 3] = ["X.é", "", "x.é"];

fn document_key(number: u8) -> &'static str {
    KEYS[usize::from(number % 2)]
}

/// Mixes in values that a document might mishandle: empty ones, one that is not equal to itself,
/// and two maps under the same key, which must not be merged.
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
    const RULE: &'static str = "A put replaces only the puts to its key that its replica had seen. \
        Concurrent puts are sorted by counter and then by actor name, greatest first. Replicas 0, \
        1 and 2 are the actors \"a10\", \"a9\" and \"B\". (1.10)";
    const CHANGES: &'static [fn(u8) -> Change] = &[Change::Add];

    fn describe(change: Change) -> String {
        match change {
            Change::Add(number) => format!(
                "puts {:?} under {:?}",
                document_value(number),
                document_key(number)
            ),
            _ => describe_ignored(),
        }
    }

    fn start(actor: u64) -> Self {
        // These names sort differently from the replicas' numbers, so only a comparison of the
        // names picks the right winner.
        match ["a10", "a9", "B", "", "b", "é"].get(actor as usize - 1) {
            Some(name) => Self::with_actor(name),
            None => Self::with_actor(&format!("one of many actors: {actor}")),
        }
    }

    fn change(&mut self, change: Change, _: u64) {
        if let Change::Add(number) = change {
            let done = self.put(document_key(number), document_value(number));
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

/// A document that is compared only by its values, so that a wrong winner does not break the
/// essential rule. `WITH_WINNER` is for comparing replicas, which must agree on some winner.
#[derive(Clone)]
pub struct Puts<const WITH_WINNER: bool = false>(AutoCommit);

impl<const WITH_WINNER: bool> Subject for Puts<WITH_WINNER> {
    const RULE: &'static str = "A put replaces only the puts to its key that its replica had \
        already seen. A document must show each remaining put exactly once. (1.3, 1.10)";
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
        let values = braces(KEYS.iter().flat_map(|key| {
            let values = self.0.get_all(key).into_iter();
            values.map(move |value| format!("{value:?} under {key:?}"))
        }));
        if !WITH_WINNER {
            return values;
        }
        format!(
            "{values} with the winners {:?}",
            KEYS.map(|key| self.0.get(key))
        )
    }
}
