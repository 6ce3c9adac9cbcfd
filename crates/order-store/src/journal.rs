//! The records in a node's write-ahead log. Requests that arrive together share one record and one
//! sync (group commit).

mod compaction;
mod migration;

use std::io;
use std::sync::Arc;

use node_kit::Disk;
use serde::{Deserialize, Serialize};
use tokio::sync::{mpsc, oneshot};
use uuid::Uuid;

use crate::item::Item;
use crate::sessions::Sender;
use crate::{OrderError, WriteAheadLog, log};

/// The maximum number of requests that share one write.
const BATCH: usize = 1000;

#[derive(Serialize, Deserialize)]
enum Record {
    /// The first record: a random id, by which other nodes notice that the disk was replaced.
    Disk(Uuid),
    /// All other nodes have sent this disk what it should have. Holds the last id that the node had
    /// given by then.
    #[serde(rename = "Whole")]
    Recovered(u64),
    Items(Vec<Item>),
    /// Replaces all records before it. Only [`compaction`] writes it.
    #[serde(rename = "All")]
    Snapshot(Vec<Record>),
}

/// Items that are to be written.
pub(crate) struct WriteRequest {
    pub(crate) items: Vec<Item>,
    /// The node that sent them, or `None` if they come from a client.
    pub(crate) from: Option<Sender>,
    pub(crate) answer: oneshot::Sender<Result<(), OrderError>>,
}

pub(crate) struct Journal {
    log: WriteAheadLog,
    writes: mpsc::UnboundedReceiver<WriteRequest>,
    /// Whether the log has a `Record::Recovered`.
    is_recovered: bool,
    disk: Uuid,
    /// The length of the log, in bytes, at which [`compaction`] is tried next.
    compact_at: u64,
}

/// The result of replaying the log at a start.
pub(crate) struct LogContents {
    pub(crate) disk: Uuid,
    /// False for a new disk, and for one whose node stopped before all others had sent it their
    /// items.
    pub(crate) is_recovered: bool,
    /// The last id given at the time of the recovery. Later ids are found among `items`.
    pub(crate) last_id: u64,
    pub(crate) items: Vec<Item>,
}

impl LogContents {
    fn replay(&mut self, record: Record) {
        match record {
            Record::Disk(name) => self.disk = name,
            Record::Recovered(last_id) => (self.is_recovered, self.last_id) = (true, last_id),
            Record::Items(items) => self.items.extend(items),
            Record::Snapshot(records) => records.into_iter().for_each(|record| self.replay(record)),
        }
    }
}

impl Journal {
    pub(crate) fn open(
        disk: Arc<dyn Disk>,
        writes: mpsc::UnboundedReceiver<WriteRequest>,
    ) -> io::Result<(Self, LogContents)> {
        let (records, _) = log::read(&*disk)?;
        let mut contents = LogContents {
            disk: Uuid::new_v4(),
            is_recovered: false,
            last_id: 0,
            items: Vec::new(),
        };
        for record in &records {
            contents.replay(migration::read_record(record)?);
        }
        let mut log = WriteAheadLog::new(disk)?;
        if records.is_empty() {
            log.append_record(&serde_json::to_vec(&Record::Disk(contents.disk))?)?;
        }
        let journal = Self {
            log,
            writes,
            is_recovered: contents.is_recovered,
            disk: contents.disk,
            compact_at: compaction::MIN_BYTES,
        };
        Ok((journal, contents))
    }

    /// Waits for writes, and takes all that there are.
    pub(crate) async fn next(&mut self) -> Vec<WriteRequest> {
        let mut batch = Vec::new();
        self.writes.recv_many(&mut batch, BATCH).await;
        batch
    }

    /// Appends a `Record::Recovered`, unless the log has one.
    pub(crate) fn record_recovery(&mut self, last_id: u64) {
        if !self.is_recovered
            && let Ok(record) = serde_json::to_vec(&Record::Recovered(last_id))
        {
            // If the disk is full, the node waits for the others again at its next start.
            self.is_recovered = self.log.append_record(&record).is_ok();
        }
    }

    /// Returns once the items are synced.
    pub(crate) fn write(&mut self, items: Vec<Item>) -> Result<(), OrderError> {
        let record = serde_json::to_vec(&Record::Items(items)).map_err(io::Error::from);
        let written = record.and_then(|record| self.log.append_record(&record));
        written
            .map(drop)
            .map_err(|error| OrderError::Disk(error.to_string()))
    }
}
