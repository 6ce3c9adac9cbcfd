//! The keys of Redis: their values, when they expire, and how often they have changed.

use std::collections::BTreeMap;

use super::resp::Outcome;
use super::stream::{Entries, Group, Stream};

const WRONG_TYPE: &str = "WRONGTYPE Operation against a key holding the wrong kind of value";
pub(super) const NO_GROUP: &str = "NOGROUP No such key or consumer group";

pub(super) enum Value {
    String(Vec<u8>),
    Stream(Stream),
}

#[derive(Default)]
pub(super) struct Keyspace {
    /// The current time in milliseconds.
    pub(super) now: usize,
    pub(super) values: BTreeMap<String, Value>,
    pub(super) deadlines: BTreeMap<String, usize>,
    /// Each key's change count, for `WATCH`. As in Redis, group reads and acks do not count.
    changes: BTreeMap<String, u64>,
}

impl Keyspace {
    pub(super) fn advance(&mut self, millis: usize) {
        self.now += millis;
        for (key, deadline) in self.deadlines.clone() {
            if deadline <= self.now {
                self.delete(&key);
            }
        }
    }

    pub(super) fn changes(&self, key: &str) -> u64 {
        self.changes.get(key).copied().unwrap_or_default()
    }

    pub(super) fn touch(&mut self, key: &str) {
        *self.changes.entry(key.to_owned()).or_default() += 1;
    }

    pub(super) fn string(&self, key: &str) -> Outcome<Option<&[u8]>> {
        match self.values.get(key) {
            Some(Value::String(value)) => Ok(Some(value)),
            Some(Value::Stream(_)) => Err(WRONG_TYPE.into()),
            None => Ok(None),
        }
    }

    /// Replaces a value of any type.
    pub(super) fn set(&mut self, key: &str, value: Vec<u8>, deadline: Option<usize>) {
        self.delete(key);
        self.values.insert(key.to_owned(), Value::String(value));
        if let Some(deadline) = deadline {
            self.deadlines.insert(key.to_owned(), deadline);
        }
        self.touch(key);
    }

    /// Deletes a key, and returns whether it existed.
    pub(super) fn delete(&mut self, key: &str) -> bool {
        self.deadlines.remove(key);
        let existed = self.values.remove(key).is_some();
        if existed {
            self.touch(key);
        }
        existed
    }

    pub(super) fn stream(&mut self, key: &str) -> Outcome<Option<&mut Stream>> {
        match self.values.get_mut(key) {
            Some(Value::Stream(stream)) => Ok(Some(stream)),
            Some(Value::String(_)) => Err(WRONG_TYPE.into()),
            None => Ok(None),
        }
    }

    pub(super) fn stream_or_new(&mut self, key: &str) -> Outcome<&mut Stream> {
        if !self.values.contains_key(key) {
            self.values
                .insert(key.to_owned(), Value::Stream(Stream::default()));
            self.touch(key);
        }
        Ok(self.stream(key)?.expect("the key exists"))
    }

    /// Returns a consumer group, and the entries of its stream.
    pub(super) fn group(&mut self, key: &str, name: &str) -> Outcome<(&mut Group, &Entries)> {
        let stream = self.stream(key)?.ok_or(NO_GROUP)?;
        let group = stream.groups.get_mut(name).ok_or(NO_GROUP)?;
        Ok((group, &stream.entries))
    }
}
