//! The feed of a leader: its changes, numbered from 1 and stored in the outbox.

mod migration;

use std::time::SystemTime;

use node_kit::{Store, StoreError, Writes, bounds};
use serde::{Deserialize, Serialize};
use tokio::time::Instant;
use uuid::Uuid;

use crate::wire::{Change, Changes, Record};

/// The changes, by their numbers in big-endian.
pub(crate) const OUTBOX: &str = "outbox";
const POSITION: &str = "position";
const FEED: &[u8] = b"feed";

/// The stored description of a feed. A follower that becomes the leader starts a new feed.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct Header {
    id: String,
    /// The database was empty before the first change, so a new follower needs no snapshot.
    #[serde(rename = "is_whole")] // The name in existing stores.
    starts_empty: bool,
    /// The outbox keeps the last change, whatever its limit. Only [`migration`] reads this.
    #[serde(default)]
    keeps_last: bool,
}

impl Header {
    fn new(starts_empty: bool) -> Self {
        Self {
            id: Uuid::new_v4().simple().to_string(),
            starts_empty,
            keeps_last: true,
        }
    }
}

#[derive(Debug)]
pub(crate) struct Feed {
    header: Header,
    /// Whether the header is in the store. If not, the next commit writes it.
    is_stored: bool,
    /// The number of the last change.
    last: u64,
    /// How many changes the outbox keeps. It is at least 1, because a restart reads `last` from the
    /// outbox.
    limit: u64,
    clock: Clock,
}

#[derive(Serialize, Deserialize)]
struct OutboxEntry {
    record: Record,
    /// Unix time of the change. Followers get the age that is computed from it.
    made_ms: u64,
}

impl Feed {
    pub(crate) fn open(store: &dyn Store, limit: u64) -> Result<Self, StoreError> {
        let header = store.get(POSITION, FEED)?;
        let header: Option<Header> = header.map(|bytes| from_json(&bytes)).transpose()?;
        let outbox = store.range(OUTBOX, bounds::<&[u8]>(..))?;
        let last = outbox.last().map_or(0, |(key, _)| number_in_key(key));
        let is_new = header.is_none();
        let header = header.filter(|header| migration::can_continue(header, last));
        Ok(Self {
            is_stored: header.is_some(),
            header: header.unwrap_or_else(|| Header::new(is_new)),
            last,
            limit: limit.max(1),
            clock: Clock::new(),
        })
    }

    /// Starts a new feed on top of the records that this node has replicated. If `writes` cannot be
    /// committed, the node keeps its position in the feed of its old leader, and tries again before
    /// its next write.
    pub(crate) fn start_new(&mut self, writes: &mut Writes) {
        self.header = Header::new(false);
        self.last = 0;
        self.save_header(writes);
    }

    fn save_header(&self, writes: &mut Writes) {
        writes.remove_range::<&[u8]>(OUTBOX, ..);
        writes.put(POSITION, FEED, to_json(&self.header));
    }

    /// Adds an outbox entry for each record to `writes`, and trims the outbox. After a successful
    /// commit, the caller must call [`advance`](Self::advance).
    pub(crate) fn append(&self, records: &[Record], writes: &mut Writes) {
        if !self.is_stored {
            self.save_header(writes);
        }
        for (record, number) in records.iter().zip(self.last + 1..) {
            let entry = OutboxEntry {
                record: record.clone(),
                made_ms: self.clock.now_ms(),
            };
            writes.put(OUTBOX, number.to_be_bytes(), to_json(&entry));
        }
        let last = self.last + records.len() as u64;
        let oldest = (last + 1).saturating_sub(self.limit);
        writes.remove_range(OUTBOX, ..oldest.to_be_bytes());
    }

    pub(crate) fn advance(&mut self, changes: u64) {
        self.is_stored = true;
        self.last += changes;
    }

    /// The id of the last change; `None` if this node never had a record. A promoted follower has a
    /// position even before its first change, because the next leader may lack the records that it
    /// has replicated.
    pub(crate) fn position(&self) -> Option<String> {
        (self.last > 0 || !self.header.starts_empty).then(|| self.id(self.last))
    }

    pub(crate) fn last(&self) -> u64 {
        self.last
    }

    pub(crate) fn id(&self, number: u64) -> String {
        format!("{}-{number:020}", self.header.id)
    }

    /// The number in a change's id; `None` if the id belongs to another feed.
    pub(crate) fn number(&self, id: &str) -> Option<u64> {
        let (feed, number) = id.rsplit_once('-')?;
        number.parse().ok().filter(|_| feed == self.header.id)
    }

    /// Up to `limit` changes after `id`, or from the first change on. `None` if the follower needs
    /// a snapshot: its position is not in this feed, or the outbox no longer has the next change.
    pub(crate) fn changes_after(
        &self,
        store: &dyn Store,
        id: Option<&str>,
        limit: u64,
    ) -> Result<Option<Changes>, StoreError> {
        let confirmed = match id {
            Some(id) => self.number(id),
            None => self.header.starts_empty.then_some(0),
        };
        let Some(confirmed) = confirmed.filter(|&confirmed| confirmed <= self.last) else {
            return Ok(None);
        };

        let end = self.last.min(confirmed + limit);
        let range = bounds((confirmed + 1).to_be_bytes()..=end.to_be_bytes());
        let entries = store.range(OUTBOX, range)?;
        if entries.len() as u64 != end - confirmed {
            return Ok(None);
        }

        let now = self.clock.now_ms();
        let change = |(key, bytes): &(Vec<u8>, Vec<u8>)| {
            let entry: OutboxEntry = from_json(bytes)?;
            Ok(Change {
                id: self.id(number_in_key(key)),
                record: entry.record,
                age_ms: now.saturating_sub(entry.made_ms),
            })
        };
        Ok(Some(Changes {
            changes: entries
                .iter()
                .map(change)
                .collect::<Result<_, StoreError>>()?,
            more: end < self.last,
        }))
    }
}

/// Unix time that is monotonic while the program runs: the system time is read only at the start.
#[derive(Debug)]
struct Clock {
    start: Instant,
    start_ms: u64,
}

impl Clock {
    fn new() -> Self {
        let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH);
        Self {
            start: Instant::now(),
            start_ms: since.map_or(0, |since| since.as_millis() as u64),
        }
    }

    fn now_ms(&self) -> u64 {
        self.start_ms + self.start.elapsed().as_millis() as u64
    }
}

fn number_in_key(key: &[u8]) -> u64 {
    key.try_into().map_or(0, u64::from_be_bytes)
}

pub(crate) fn to_json(value: &impl Serialize) -> Vec<u8> {
    serde_json::to_vec(value).expect("it has string keys only")
}

pub(crate) fn from_json<T: serde::de::DeserializeOwned>(bytes: &[u8]) -> Result<T, StoreError> {
    serde_json::from_slice(bytes)
        .map_err(|error| StoreError::Damaged(format!("a record cannot be read: {error}")))
}
