//! Documents that are merged as in the crate `automerge`: each key has one winner at all replicas,
//! and the values that lost can still be read.

use std::collections::HashMap;
use std::hash::{BuildHasher, RandomState};

/// A document.
#[derive(Clone, Debug)]
pub struct AutoCommit {
    // solution
    // starter: actor: String, // And the values. What must be known of those that others have put?
    /// For each key the puts that no other put has seen, the winner first.
    data: HashMap<String, Vec<Put>>,
    actor: String,
    /// For each actor, the greatest counter that this document has seen.
    seen: HashMap<String, u64>,
    // end solution
}

/// A value, and which put it comes from.
#[derive(Clone, Debug)]
struct Put {
    /// Greater than that of every put that its actor has seen.
    counter: u64,
    actor: String,
    value: Value,
}

/// What a document holds.
#[derive(Clone, Debug, PartialEq)]
pub enum Value {
    /// No value.
    Null,
    /// A truth value.
    Bool(bool),
    /// An integer.
    Int(i64),
    /// A floating-point number.
    Float(f64),
    /// A text.
    String(String),
    /// Values in order.
    List(Vec<Value>),
    /// Values by name.
    Map(HashMap<String, Value>),
}

impl AutoCommit {
    /// An empty document of a new actor with a random name.
    // given
    pub fn new() -> Self {
        Self::with_actor(&random_name())
    }

    /// Creates an empty document for `actor`. No two replicas may have the same actor.
    pub fn with_actor(actor: &str) -> Self {
        Self {
            data: HashMap::new(),
            actor: actor.to_owned(),
            seen: HashMap::new(),
        }
    }

    /// Puts a value in place of all values of a key. It always succeeds.
    pub fn put(&mut self, key: &str, value: Value) -> Result<(), String> {
        let counter = self.seen.values().max().unwrap_or(&0) + 1;
        self.seen.insert(self.actor.clone(), counter);
        let put = Put {
            counter,
            actor: self.actor.clone(),
            value,
        };
        self.data.insert(key.to_owned(), vec![put]);
        Ok(())
    }

    /// The value that wins: the one with the greatest counter, then the one whose actor has the
    /// greatest name.
    pub fn get(&self, key: &str) -> Option<&Value> {
        self.data.get(key)?.first().map(|put| &put.value)
    }

    /// The values of a key that were put concurrently, the winner first.
    pub fn get_all(&self, key: &str) -> Vec<&Value> {
        let puts = self.data.get(key).into_iter().flatten();
        puts.map(|put| &put.value).collect()
    }

    /// The keys that have a value, in any order.
    pub fn keys(&self) -> impl Iterator<Item = &String> {
        self.data.keys()
    }

    /// Merges in all puts that `other` has seen.
    pub fn merge(&mut self, other: &Self) {
        for (key, theirs) in &other.data {
            let ours = self.data.entry(key.clone()).or_default();
            ours.retain(|put| {
                !other.has_seen(put) || theirs.iter().any(|theirs| theirs.id() == put.id())
            });
            let new = theirs
                .iter()
                .filter(|put| self.seen.get(&put.actor) < Some(&put.counter));
            ours.extend(new.cloned());
            ours.sort_by(|one, other| other.id().cmp(&one.id()));
        }
        for (actor, &counter) in &other.seen {
            let ours = self.seen.entry(actor.clone()).or_insert(0);
            *ours = counter.max(*ours);
        }
    }

    fn has_seen(&self, put: &Put) -> bool {
        self.seen.get(&put.actor) >= Some(&put.counter)
    }
}

impl Put {
    fn id(&self) -> (u64, &str) {
        (self.counter, &self.actor)
    }
}

// given
impl Default for AutoCommit {
    fn default() -> Self {
        Self::new()
    }
}

// given
fn random_name() -> String {
    // The standard library seeds its hash maps at random.
    format!("{:016x}", RandomState::new().hash_one(()))
}

/// A document whose actor has a random name.
// given
#[derive(Clone, Debug, Default)]
pub struct Automerge {
    doc: AutoCommit,
}

// given
impl Automerge {
    /// An empty document.
    pub fn new() -> Self {
        Self::default()
    }

    /// As [`AutoCommit::put`].
    pub fn put(&mut self, key: &str, value: Value) {
        // It always succeeds.
        let _ = self.doc.put(key, value);
    }

    /// As [`AutoCommit::get`].
    pub fn get(&self, key: &str) -> Option<&Value> {
        self.doc.get(key)
    }

    /// As [`AutoCommit::merge`].
    pub fn merge(&mut self, other: &Self) {
        self.doc.merge(&other.doc);
    }
}
