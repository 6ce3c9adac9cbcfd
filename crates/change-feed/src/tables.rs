//! What the store holds: records, the outbox, and how far a follower is.

mod followers;
mod rollback;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use node_kit::{Store, Writes, bounds};
use serde_json::Value;
use tokio::sync::oneshot;

use crate::PrkDbError;
use crate::collection::Kind;
use crate::feed::{Feed, read, written};
use crate::progress::Progress;
use crate::wire::{Changes, Line, Record};

type Waiting = (Record, oneshot::Sender<Result<(), PrkDbError>>);

const RECORDS: &str = "records";

#[derive(Debug)]
pub(crate) struct Tables {
    store: Arc<dyn Store>,
    collections: BTreeMap<String, Box<dyn Kind>>,
    /// Held while the leader commits or takes a snapshot, so changes are numbered in the order of their commits.
    feed: tokio::sync::Mutex<Feed>,
    /// The writes for the next commit. The task that gets `feed` commits all of them (group commit).
    waiting: Mutex<Vec<Waiting>>,
    failed: Mutex<rollback::UndoLog>,
    /// Set at a follower.
    leader: OnceLock<String>,
}

impl Tables {
    pub(crate) fn open(
        store: Arc<dyn Store>,
        collections: BTreeMap<String, Box<dyn Kind>>,
        outbox_limit: u64,
    ) -> Result<Self, PrkDbError> {
        let feed = Feed::open(&*store, outbox_limit)?;
        Ok(Self {
            store,
            collections,
            feed: tokio::sync::Mutex::new(feed),
            waiting: Mutex::default(),
            failed: Mutex::default(),
            leader: OnceLock::new(),
        })
    }

    /// From now on only changes of the leader at this address count.
    pub(crate) fn follow(&self, leader: &str) {
        self.leader.get_or_init(|| leader.to_owned());
    }

    /// The id of a record; an error if it is none of the collection.
    pub(crate) fn identify(&self, collection: &str, value: &Value) -> Result<String, String> {
        let kind = self.collections.get(collection).ok_or("it is unknown")?;
        kind.identify(value).map_err(|error| error.to_string())
    }

    pub(crate) fn has(&self, collection: &str) -> bool {
        self.collections.contains_key(collection)
    }

    pub(crate) fn read(&self, collection: &str, key: &str) -> Result<Option<Value>, PrkDbError> {
        if !self.has(collection) {
            return Err(PrkDbError::Unregistered(collection.to_owned()));
        }
        let value = self.store.get(RECORDS, place(collection, key).as_bytes())?;
        Ok(value.map(|bytes| read(&bytes)).transpose()?)
    }

    /// Sets or removes a record. Returns once that is safe.
    pub(crate) async fn write(
        &self,
        collection: &str,
        key: String,
        value: Option<Value>,
    ) -> Result<(), PrkDbError> {
        if let Some(leader) = self.leader.get() {
            return Err(PrkDbError::Follower(leader.clone()));
        }
        if !self.has(collection) {
            return Err(PrkDbError::Unregistered(collection.to_owned()));
        }
        let record = Record {
            collection: collection.to_owned(),
            key,
            value: value.unwrap_or_default(),
        };
        let (answer, written) = oneshot::channel();
        self.waiting().push((record, answer));
        // Concurrent writes join the same commit.
        tokio::task::yield_now().await;
        let mut feed = self.feed.lock().await;
        let (records, answers): (Vec<_>, Vec<_>) = self.waiting().drain(..).unzip();
        if !records.is_empty() {
            let done = self.commit_or_undo(&mut feed, &records);
            for answer in answers {
                // The call may have been cancelled.
                let _ = answer.send(done.clone());
            }
        }
        // The answer is there: the task that commits a record sends it before it releases `feed`.
        let lost = |_| PrkDbError::Store("the write was given up".to_owned());
        written.await.map_err(lost)?
    }

    fn waiting(&self) -> std::sync::MutexGuard<'_, Vec<Waiting>> {
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn commit(&self, feed: &mut Feed, records: &[Record]) -> Result<(), PrkDbError> {
        let mut writes = Writes::new();
        set(records, &mut writes);
        feed.note(records, &mut writes);
        self.store.commit(writes)?;
        feed.advance(records.len() as u64);
        Ok(())
    }

    /// Begins to lead: a history from elsewhere ends here.
    pub(crate) async fn lead(&self) -> Result<(), PrkDbError> {
        let mut feed = self.feed.lock().await;
        if Progress::load(&*self.store)?.is_some() {
            let mut writes = Writes::new();
            Progress::forget(&mut writes);
            feed.begin(&mut writes);
            self.store.commit(writes)?;
        }
        Ok(())
    }

    /// How far this node is in the history of the leader that it follows.
    pub(crate) async fn progress(&self) -> Result<Progress, PrkDbError> {
        // A former leader sends a position of its own feed, which the new leader answers with 410.
        let own = self.feed.lock().await.position();
        Ok(Progress::load(&*self.store)?.unwrap_or(Progress {
            last_change_id: own,
            changes_applied: 0,
        }))
    }

    /// Applies changes of the leader, and notes how far this node is then.
    pub(crate) fn apply(&self, records: &[Record], progress: &Progress) -> Result<(), PrkDbError> {
        let mut writes = Writes::new();
        set(records, &mut writes);
        progress.save(&mut writes);
        Ok(self.store.commit(writes)?)
    }

    /// Replaces everything by a copy.
    pub(crate) fn replace(
        &self,
        records: &[Record],
        progress: &Progress,
    ) -> Result<(), PrkDbError> {
        let mut writes = Writes::new();
        writes.remove_range::<&[u8]>(RECORDS, ..);
        set(records, &mut writes);
        progress.save(&mut writes);
        Ok(self.store.commit(writes)?)
    }

    /// What came after a change; `None` if only a copy will do. And how many changes there were.
    pub(crate) async fn changes(
        &self,
        after: Option<&str>,
        limit: u64,
    ) -> Result<Option<Changes>, PrkDbError> {
        let feed = self.feed.lock().await;
        Ok(feed.after(&*self.store, after, limit)?)
    }

    /// The number of a change, and of the last one.
    pub(crate) async fn numbers(&self, after: Option<&str>) -> (u64, u64) {
        let feed = self.feed.lock().await;
        let known = after.and_then(|id| feed.number(id));
        (known.unwrap_or(0), feed.last())
    }

    /// All records, and the change after which they were so.
    pub(crate) async fn copy(&self) -> Result<Vec<Line>, PrkDbError> {
        let feed = self.feed.lock().await;
        self.undo_failed(&feed)?;
        let records = self.store.range(RECORDS, bounds::<&[u8]>(..))?;
        let mut lines = Vec::with_capacity(records.len() + 1);
        for (place, bytes) in records {
            let place = String::from_utf8_lossy(&place).into_owned();
            let (collection, key) = place.split_once('/').unwrap_or_default();
            lines.push(Line::Record(Record {
                collection: collection.to_owned(),
                key: key.to_owned(),
                value: read(&bytes)?,
            }));
        }
        let position = feed.id(feed.last());
        lines.push(Line::Position { position });
        Ok(lines)
    }
}

fn set(records: &[Record], writes: &mut Writes) {
    for record in records {
        let place = place(&record.collection, &record.key);
        if record.value.is_null() {
            writes.remove(RECORDS, place);
        } else {
            writes.put(RECORDS, place, written(&record.value));
        }
    }
}

fn place(collection: &str, key: &str) -> String {
    format!("{collection}/{key}")
}
