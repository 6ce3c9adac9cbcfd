//! What the invariants observe: the submission's keys before and after each call.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Debug, Formatter};

use super::by_prefix;
use super::calls::Call;
use crate::{GetOptions, KeyValue, ServiceRegistry};

/// One call, with the states around it.
#[derive(Clone, Copy)]
pub(crate) struct Step<'a> {
    pub(crate) call: &'a Call,
    pub(crate) outcome: Outcome,
    pub(crate) before: &'a Snapshot,
    pub(crate) after: &'a Snapshot,
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Outcome {
    Succeeded,
    /// A transaction ran its `failure` branch.
    ComparisonFailed,
    /// The call returned an error, or was skipped.
    Refused,
}

#[derive(PartialEq)]
pub(crate) struct Change {
    pub(crate) key: String,
    /// The key's new value, or `None` if it was deleted.
    pub(crate) value: Option<Vec<u8>>,
}

impl Debug for Change {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match &self.value {
            Some(value) => write!(f, "{}={}", self.key, value.escape_ascii()),
            None => write!(f, "{} deleted", self.key),
        }
    }
}

#[derive(Default)]
pub(crate) struct Snapshot {
    pub(crate) revision: u64,
    pub(crate) keys: BTreeMap<String, KeyValue>,
}

impl Snapshot {
    /// Lists all keys. Any of the `known_keys` that the list lacks is read separately, so that a
    /// bug in prefix reads does not look like a lost key.
    pub(crate) async fn take(registry: &ServiceRegistry, known_keys: &BTreeSet<String>) -> Self {
        let listed = registry.get("", by_prefix()).await;
        let mut kvs = listed.map(|found| found.kvs).unwrap_or_default();
        for key in known_keys {
            if !kvs.iter().any(|kv| kv.key == *key)
                && let Ok(found) = registry.get(key, GetOptions::default()).await
            {
                kvs.extend(found.kvs);
            }
        }
        Self {
            revision: registry.current_revision().await,
            keys: kvs.into_iter().map(|kv| (kv.key.clone(), kv)).collect(),
        }
    }

    pub(crate) fn changes_since(&self, before: &Self) -> Vec<Change> {
        let mut changes = Vec::new();
        for (key, new) in &self.keys {
            let is_unchanged = before.keys.get(key).is_some_and(|old| {
                old.value == new.value
                    && old.mod_revision == new.mod_revision
                    && old.version == new.version
            });
            if !is_unchanged {
                changes.push(Change {
                    key: key.clone(),
                    value: Some(new.value.clone()),
                });
            }
        }
        for key in before.keys.keys() {
            if !self.keys.contains_key(key) {
                changes.push(Change {
                    key: key.clone(),
                    value: None,
                });
            }
        }
        changes
    }
}
