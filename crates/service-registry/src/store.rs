//! The keys with their history. All writes are transactions, and each of them is one revision.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use tokio::time::{Duration, Instant};

use crate::{
    DeleteResponse, GetOptions, GetResponse, KeyValue, PutOptions, PutResponse, RegistryError,
    Revision, SortOrder, TxnOp, TxnOpResponse,
};

/// All writes of one revision.
pub(crate) struct Commit {
    pub(crate) revision: Revision,
    at: Instant,
    pub(crate) changes: Vec<Change>,
}

/// The state of a key from `revision` until its next write.
struct KeyState {
    revision: Revision,
    /// The key with its value, or `None` if it was deleted (a tombstone).
    kv: Option<KeyValue>,
}

/// A key before and after a write: `None` where it does not exist.
pub(crate) struct Change {
    pub(crate) key: String,
    pub(crate) before: Option<KeyValue>,
    pub(crate) after: Option<KeyValue>,
}

/// Whether `other` is `key` itself or, if `prefix` is set, begins with it.
pub(crate) fn covers(key: &str, prefix: bool, other: &str) -> bool {
    other.starts_with(key) && (prefix || other.len() == key.len())
}

#[derive(Default)]
pub(crate) struct Store {
    pub(crate) revision: Revision,
    /// The oldest revision that can be read.
    pub(crate) compacted: Revision,
    /// The states of each key, oldest first.
    keys: BTreeMap<String, Vec<KeyState>>,
    /// The commits from `compacted` on. Their revisions are consecutive, and the last one is
    /// `revision`.
    history: VecDeque<Commit>,
}

impl Store {
    /// The key as it is now.
    pub(crate) fn current(&self, key: &str) -> Option<&KeyValue> {
        self.keys.get(key)?.last()?.kv.as_ref()
    }

    /// The key, or all keys that begin with it, as they were after a revision.
    fn find(&self, key: &str, prefix: bool, at: Revision) -> Vec<&KeyValue> {
        let keys = self.keys.range(key.to_owned()..);
        let keys = keys.take_while(|(found, _)| covers(key, prefix, found));
        let states = keys.filter_map(|(_, states)| {
            let newer = states.partition_point(|state| state.revision <= at);
            states[..newer].last()?.kv.as_ref()
        });
        states.collect()
    }

    pub(crate) fn get(
        &self,
        key: &str,
        options: &GetOptions,
    ) -> Result<GetResponse, RegistryError> {
        // `MAX` also sees the earlier writes of a transaction that is still running.
        let at = options.revision.unwrap_or(Revision::MAX);
        if options.revision.is_some() {
            self.check_revision(at)?;
        }

        let mut found = self.find(key, options.prefix, at);
        if options.sort_order == SortOrder::Descend {
            found.reverse();
        }
        let count = found.len();
        let limit = options.limit.unwrap_or(count);
        let kvs = found.into_iter().take(limit).map(|kv| KeyValue {
            value: if options.keys_only {
                Vec::new()
            } else {
                kv.value.clone()
            },
            key: kv.key.clone(),
            ..*kv
        });
        Ok(GetResponse {
            kvs: kvs.collect(),
            count,
            revision: self.revision,
        })
    }

    /// Runs all operations, or none. Returns the commit too, if anything was written.
    pub(crate) fn execute(
        &mut self,
        operations: Vec<TxnOp>,
    ) -> Result<(Vec<TxnOpResponse>, Option<&Commit>), RegistryError> {
        self.check(&operations)?;

        let mut changes = Vec::new();
        let mut responses = Vec::new();
        for operation in operations {
            responses.push(match operation {
                TxnOp::Get { key, options } => TxnOpResponse::Get(self.get(&key, &options)?),
                TxnOp::Put {
                    key,
                    value,
                    options,
                } => TxnOpResponse::Put(self.put(key, value, &options, &mut changes)),
                TxnOp::Delete { key, prefix } => {
                    TxnOpResponse::Delete(self.delete(&key, prefix, &mut changes))
                }
            });
        }
        if changes.is_empty() {
            return Ok((responses, None));
        }

        self.revision += 1;
        self.history.push_back(Commit {
            revision: self.revision,
            at: Instant::now(),
            changes,
        });
        Ok((responses, self.history.back()))
    }

    /// Checks everything that could fail before the first write, so that no rollback is needed.
    fn check(&self, operations: &[TxnOp]) -> Result<(), RegistryError> {
        let mut written = BTreeSet::new();
        for operation in operations {
            match operation {
                TxnOp::Get { options, .. } => {
                    if let Some(at) = options.revision {
                        self.check_revision(at)?;
                    }
                }
                TxnOp::Put { key, .. } => {
                    let is_first_put = written.insert(key);
                    if !is_first_put {
                        return Err(RegistryError::TxnFailed);
                    }
                }
                TxnOp::Delete { .. } => {}
            }
        }

        let deletes_written = operations.iter().any(|operation| match operation {
            TxnOp::Delete { key, prefix } => written.iter().any(|put| covers(key, *prefix, put)),
            _ => false,
        });
        if deletes_written {
            return Err(RegistryError::TxnFailed);
        }
        Ok(())
    }

    fn put(
        &mut self,
        key: String,
        value: Vec<u8>,
        options: &PutOptions,
        changes: &mut Vec<Change>,
    ) -> PutResponse {
        let before = self.current(&key).cloned();
        let is_skipped = before.as_ref().is_some_and(|before| {
            let same_value = options.ignore_value && before.value == value;
            same_value || (options.ignore_lease && before.lease != options.lease)
        });
        let prev_kv = if options.prev_kv {
            before.clone()
        } else {
            None
        };

        if !is_skipped {
            let revision = self.revision + 1;
            let after = KeyValue {
                key: key.clone(),
                value,
                create_revision: before.as_ref().map_or(revision, |kv| kv.create_revision),
                mod_revision: revision,
                version: before.as_ref().map_or(1, |kv| kv.version + 1),
                lease: options.lease,
            };
            self.write(key, before, Some(after), changes);
        }
        PutResponse {
            prev_kv,
            revision: self.revision_after(changes),
        }
    }

    fn delete(&mut self, key: &str, prefix: bool, changes: &mut Vec<Change>) -> DeleteResponse {
        let found = self.find(key, prefix, Revision::MAX);
        let prev_kvs: Vec<KeyValue> = found.into_iter().cloned().collect();
        for kv in &prev_kvs {
            self.write(kv.key.clone(), Some(kv.clone()), None, changes);
        }
        DeleteResponse {
            deleted: prev_kvs.len(),
            prev_kvs,
            revision: self.revision_after(changes),
        }
    }

    fn write(
        &mut self,
        key: String,
        before: Option<KeyValue>,
        after: Option<KeyValue>,
        changes: &mut Vec<Change>,
    ) {
        let states = self.keys.entry(key.clone()).or_default();
        states.push(KeyState {
            revision: self.revision + 1,
            kv: after.clone(),
        });
        changes.push(Change { key, before, after });
    }

    /// The current revision, counting a commit that has begun.
    fn revision_after(&self, changes: &[Change]) -> Revision {
        self.revision + Revision::from(!changes.is_empty())
    }

    /// The commits from a revision on.
    pub(crate) fn commits_from(
        &self,
        from: Revision,
    ) -> Result<impl ExactSizeIterator<Item = &Commit>, RegistryError> {
        self.check_compacted(from)?;
        let first = self
            .history
            .partition_point(|commit| commit.revision < from);
        Ok(self.history.range(first..))
    }

    /// Forgets the states before this revision.
    pub(crate) fn compact(&mut self, to: Revision) -> Result<(), RegistryError> {
        self.check_revision(to)?;
        self.compacted = to;
        let gone = self.history.partition_point(|commit| commit.revision < to);
        self.history.drain(..gone);

        self.keys.retain(|_, states| {
            let newer = states.partition_point(|state| state.revision <= to);
            // Keep the state that was current at `to`, unless it is a tombstone.
            let kept = states[..newer]
                .last()
                .is_some_and(|state| state.kv.is_some());
            states.drain(..newer - usize::from(kept));
            !states.is_empty()
        });
        Ok(())
    }

    /// Forgets the states that were replaced more than `age` ago.
    pub(crate) fn compact_older_than(&mut self, age: Duration) {
        let old = self
            .history
            .partition_point(|commit| commit.at.elapsed() > age);
        if let Some(newest) = old.checked_sub(1) {
            let to = self.history[newest].revision;
            self.compact(to).expect("the revision is in the history");
        }
    }

    fn check_revision(&self, revision: Revision) -> Result<(), RegistryError> {
        if revision > self.revision {
            let current = self.revision;
            return Err(RegistryError::Internal(format!(
                "revision {revision} does not exist yet: the current one is {current}"
            )));
        }
        self.check_compacted(revision)
    }

    fn check_compacted(&self, revision: Revision) -> Result<(), RegistryError> {
        if revision < self.compacted {
            return Err(RegistryError::RevisionCompacted {
                requested: revision,
                compact: self.compacted,
            });
        }
        Ok(())
    }
}
