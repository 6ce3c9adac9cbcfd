//! The tables in the store (records, outbox and position), and the commits that change them
//! together.

mod followers;
mod rollback;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use node_kit::{Store, Writes, bounds};
use serde_json::Value;
use tokio::sync::oneshot;

use crate::PrkDbError;
use crate::collection::RecordType;
use crate::feed::{Feed, from_json, to_json};
use crate::progress::Progress;
use crate::wire::{Changes, Record, SnapshotLine};

type PendingWrite = (Record, oneshot::Sender<Result<(), PrkDbError>>);

const RECORDS: &str = "records";

#[derive(Debug)]
pub(crate) struct Tables {
    store: Arc<dyn Store>,
    collections: BTreeMap<String, Box<dyn RecordType>>,
    /// Held while the leader commits or takes a snapshot, so changes are numbered in the order of
    /// their commits.
    feed: tokio::sync::Mutex<Feed>,
    /// The writes for the next commit. The task that gets `feed` commits all of them (group
    /// commit).
    pending: Mutex<Vec<PendingWrite>>,
    undo_log: Mutex<rollback::UndoLog>,
    /// The leader's address, if this node is a follower.
    leader: OnceLock<String>,
}

impl Tables {
    pub(crate) fn open(
        store: Arc<dyn Store>,
        collections: BTreeMap<String, Box<dyn RecordType>>,
        outbox_limit: u64,
    ) -> Result<Self, PrkDbError> {
        let feed = Feed::open(&*store, outbox_limit)?;
        Ok(Self {
            store,
            collections,
            feed: tokio::sync::Mutex::new(feed),
            pending: Mutex::default(),
            undo_log: Mutex::default(),
            leader: OnceLock::new(),
        })
    }

    /// Makes this node a follower of `leader`: from now on, `write` is refused.
    pub(crate) fn follow(&self, leader: &str) {
        self.leader.get_or_init(|| leader.to_owned());
    }

    /// The id of a record, or an error if `value` is not a record of the collection.
    pub(crate) fn record_id(&self, collection: &str, value: &Value) -> Result<String, String> {
        let record_type = self.collections.get(collection).ok_or("it is unknown")?;
        record_type
            .record_id(value)
            .map_err(|error| error.to_string())
    }

    pub(crate) fn is_registered(&self, collection: &str) -> bool {
        self.collections.contains_key(collection)
    }

    pub(crate) fn read(&self, collection: &str, key: &str) -> Result<Option<Value>, PrkDbError> {
        if !self.is_registered(collection) {
            return Err(PrkDbError::Unregistered(collection.to_owned()));
        }
        let value = self.committed_record(store_key(collection, key).as_bytes())?;
        Ok(value.map(|bytes| from_json(&bytes)).transpose()?)
    }

    /// Sets or removes a record. Returns once the commit is durable.
    pub(crate) async fn write(
        &self,
        collection: &str,
        key: String,
        value: Option<Value>,
    ) -> Result<(), PrkDbError> {
        if let Some(leader) = self.leader.get() {
            return Err(PrkDbError::Follower(leader.clone()));
        }
        if !self.is_registered(collection) {
            return Err(PrkDbError::Unregistered(collection.to_owned()));
        }
        let record = Record {
            collection: collection.to_owned(),
            key,
            value: value.unwrap_or_default(),
        };

        let (answer, result) = oneshot::channel();
        self.pending().push((record, answer));
        // Concurrent writes join the same commit.
        tokio::task::yield_now().await;
        let mut feed = self.feed.lock().await;
        let (records, answers): (Vec<_>, Vec<_>) = self.pending().drain(..).unzip();
        if !records.is_empty() {
            // A write may come before `start`, or after it has failed.
            let promoted = self.promote(&mut feed);
            let done = promoted.and_then(|()| self.commit_or_undo(&mut feed, &records));
            for answer in answers {
                // The call may have been cancelled.
                let _ = answer.send(done.clone());
            }
        }

        // The answer is there: the task that commits a record sends it before it releases `feed`.
        let lost = |_| PrkDbError::Store("the write was given up".to_owned());
        result.await.map_err(lost)?
    }

    fn pending(&self) -> std::sync::MutexGuard<'_, Vec<PendingWrite>> {
        self.pending.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn commit(&self, feed: &mut Feed, records: &[Record]) -> Result<(), PrkDbError> {
        let mut writes = Writes::new();
        write_records(records, &mut writes);
        feed.append(records, &mut writes);
        self.store.commit(writes)?;
        feed.advance(records.len() as u64);
        Ok(())
    }

    /// Makes this node the leader.
    pub(crate) async fn lead(&self) -> Result<(), PrkDbError> {
        self.promote(&mut *self.feed.lock().await)
    }

    /// A former follower drops its position and starts a new feed. With that position and a write
    /// of its own, it could later follow the old leader again, and keep a record that no other node
    /// has.
    fn promote(&self, feed: &mut Feed) -> Result<(), PrkDbError> {
        if Progress::load(&*self.store)?.is_some() {
            let mut writes = Writes::new();
            Progress::forget(&mut writes);
            feed.start_new(&mut writes);
            self.store.commit(writes)?;
        }
        Ok(())
    }

    /// The position from which this node follows its leader.
    pub(crate) async fn progress(&self) -> Result<Progress, PrkDbError> {
        // A former leader sends a position of its own feed, which the new leader answers with 410.
        let own = self.feed.lock().await.position();
        Ok(Progress::load(&*self.store)?.unwrap_or(Progress {
            last_change_id: own,
            changes_applied: 0,
        }))
    }

    /// Applies changes of the leader and stores the new position, in one commit.
    pub(crate) fn apply(&self, records: &[Record], progress: &Progress) -> Result<(), PrkDbError> {
        let mut writes = Writes::new();
        write_records(records, &mut writes);
        progress.save(&mut writes);
        Ok(self.store.commit(writes)?)
    }

    /// Replaces all records by those of a snapshot and stores its position, in one commit.
    pub(crate) fn install_snapshot(
        &self,
        records: &[Record],
        progress: &Progress,
    ) -> Result<(), PrkDbError> {
        let mut writes = Writes::new();
        writes.remove_range::<&[u8]>(RECORDS, ..);
        write_records(records, &mut writes);
        progress.save(&mut writes);
        Ok(self.store.commit(writes)?)
    }

    /// Up to `limit` changes after a position; `None` if the follower needs a snapshot.
    pub(crate) async fn changes(
        &self,
        after: Option<&str>,
        limit: u64,
    ) -> Result<Option<Changes>, PrkDbError> {
        let feed = self.feed.lock().await;
        self.undo_failed(&feed)?;
        Ok(feed.changes_after(&*self.store, after, limit)?)
    }

    /// The number of the change `after` (0 if this feed has no such change), and the number of the
    /// last change.
    pub(crate) async fn change_numbers(&self, after: Option<&str>) -> (u64, u64) {
        let feed = self.feed.lock().await;
        let confirmed = after.and_then(|id| feed.number(id));
        let confirmed = confirmed.filter(|&number| number <= feed.last());
        (confirmed.unwrap_or(0), feed.last())
    }

    /// All records, followed by the position of the last change that they include.
    pub(crate) async fn snapshot(&self) -> Result<Vec<SnapshotLine>, PrkDbError> {
        let feed = self.feed.lock().await;
        self.undo_failed(&feed)?;
        let records = self.store.range(RECORDS, bounds::<&[u8]>(..))?;
        let mut lines = Vec::with_capacity(records.len() + 1);
        for (store_key, bytes) in records {
            let store_key = String::from_utf8_lossy(&store_key).into_owned();
            let (collection, key) = store_key.split_once('/').unwrap_or_default();
            lines.push(SnapshotLine::Record(Record {
                collection: collection.to_owned(),
                key: key.to_owned(),
                value: from_json(&bytes)?,
            }));
        }
        let position = feed.id(feed.last());
        lines.push(SnapshotLine::Position { position });
        Ok(lines)
    }
}

fn write_records(records: &[Record], writes: &mut Writes) {
    for record in records {
        let store_key = store_key(&record.collection, &record.key);
        if record.value.is_null() {
            writes.remove(RECORDS, store_key);
        } else {
            writes.put(RECORDS, store_key, to_json(&record.value));
        }
    }
}

fn store_key(collection: &str, key: &str) -> String {
    format!("{collection}/{key}")
}
