// A disk that fails on demand, and helpers for the storage on it.

use std::collections::BTreeMap;
use std::io;
use std::pin::pin;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, mpsc};

use futures_util::stream;
use openraft::storage::{RaftLogStorage, RaftStateMachine};
use openraft::type_config::alias::EntryOf;
use openraft::{Entry, EntryPayload, RaftSnapshotBuilder};
use testbed::{check, lock};
use tokio::time::{Duration, timeout};

use super::api::{self, LogId};

/// A storage may write each of thousands of entries separately, and copying the disk is slow.
const MAX_CRASH_POINTS: usize = 3;

type Hook = Arc<dyn Fn(&TestDisk) + Send + Sync>;

/// A disk that can be full, and that keeps what was written before a crash.
#[derive(Default)]
pub(crate) struct TestDisk {
    records: Mutex<BTreeMap<String, Vec<u8>>>,
    is_full: Mutex<bool>,
    is_unreadable: bool,
    /// Called before each write, with the records as a crash would leave them then.
    pub(crate) before_write: Mutex<Option<Hook>>,
}

impl TestDisk {
    /// Returns a working copy of this disk, as a node would find it if it crashed now.
    pub(crate) fn after_crash(&self) -> Arc<Self> {
        Arc::new(Self {
            records: Mutex::new(lock(&self.records).clone()),
            ..Self::default()
        })
    }

    pub(crate) fn unreadable() -> Arc<Self> {
        Arc::new(Self {
            is_unreadable: true,
            ..Self::default()
        })
    }

    pub(crate) fn open_storage(self: &Arc<Self>) -> api::MemStorage {
        api::MemStorage::open(self.clone()).expect("the disk is empty, or the storage wrote it")
    }

    pub(crate) fn open_machine(self: &Arc<Self>) -> api::KvStateMachine {
        api::KvStateMachine::open(self.open_storage()).expect("the storage could be opened")
    }

    /// Copies the disk just before each of the next `MAX_CRASH_POINTS` writes.
    pub(crate) fn record_crash_points(&self) -> mpsc::Receiver<Arc<Self>> {
        let (sender, receiver) = mpsc::channel();
        let recorded = AtomicUsize::new(0);
        *lock(&self.before_write) = Some(Arc::new(move |disk| {
            if recorded.fetch_add(1, Ordering::Relaxed) < MAX_CRASH_POINTS {
                let _ = sender.send(disk.after_crash());
            }
        }));
        receiver
    }

    /// Makes every later write fail.
    pub(crate) fn fill(&self) {
        *lock(&self.is_full) = true;
    }
}

impl api::Disk for TestDisk {
    fn read(&self) -> io::Result<BTreeMap<String, Vec<u8>>> {
        if self.is_unreadable {
            return Err(io::ErrorKind::Other.into());
        }
        Ok(lock(&self.records).clone())
    }

    fn write(&self, changes: Vec<(String, Option<Vec<u8>>)>) -> io::Result<()> {
        let hook = lock(&self.before_write).clone();
        if let Some(hook) = hook {
            hook(self);
        }
        if *lock(&self.is_full) {
            return Err(io::ErrorKind::StorageFull.into());
        }

        let mut records = lock(&self.records);
        for (key, value) in changes {
            match value {
                Some(value) => records.insert(key, value),
                None => records.remove(&key),
            };
        }
        Ok(())
    }
}

pub(crate) fn log_id(term: u64, index: u64) -> LogId {
    openraft::testing::log_id::<api::TypeConfig>(term, 1, index)
}

/// Applies entries as on a follower, where no client waits for a response.
pub(crate) async fn apply(
    machine: &mut api::KvStateMachine,
    entries: impl IntoIterator<Item = EntryOf<api::TypeConfig>>,
) {
    let entries: Vec<_> = entries.into_iter().map(|entry| Ok((entry, None))).collect();
    let applied = machine.apply(stream::iter(entries)).await;
    check(
        applied.is_ok(),
        "apply",
        &applied,
        "`Ok`, even for an invalid request. Its entry is already committed, so a `StorageError` \
         would stop every node. (1.4)",
    );
}

/// Stores a snapshot that ends with `last`.
pub(crate) async fn store_snapshot(storage: &api::MemStorage, last: LogId) {
    let mut machine = api::KvStateMachine::open(storage.clone()).expect("the disk works");
    let entry = Entry {
        log_id: last,
        payload: EntryPayload::Blank,
    };
    apply(&mut machine, [entry]).await;
    let mut builder = machine.get_snapshot_builder().await;
    builder.build_snapshot().await.expect("the disk works");
}

/// Whether a restart finds the log purged up to `last`.
pub(crate) async fn is_purged(disk: &TestDisk, last: LogId) -> bool {
    let mut opened = disk.after_crash().open_storage();
    let state = opened.get_log_state().await.expect("the disk works");
    state.last_purged_log_id == Some(last)
}

/// Purges the log up to `last`. A purge may wait for the snapshot that covers its entries, or be
/// stored together with it (1.3). Only such a purge gets a snapshot, so that the tests of the log
/// otherwise work without a state machine.
pub(crate) async fn purge(
    storage: &mut api::MemStorage,
    disk: &TestDisk,
    last: LogId,
) -> Result<(), api::StorageError> {
    let clone = storage.clone();
    let mut purging = pin!(storage.purge(last));
    match timeout(Duration::from_secs(1), &mut purging).await {
        Ok(Ok(())) if is_purged(disk, last).await => Ok(()),
        Ok(result) => {
            result?;
            store_snapshot(&clone, last).await;
            Ok(())
        }
        Err(_still_waiting) => {
            store_snapshot(&clone, last).await;
            purging.await
        }
    }
}

pub(super) fn describe(id: Option<LogId>) -> String {
    id.map_or("none".to_owned(), |id| {
        format!("index {} of term {}", id.index, id.leader_id.term)
    })
}
