//! Tests `openraft-node` with killed processes, slow links and openraft's own storage suite.

mod crashes;
mod disk;
mod process;
mod slow_link;

use std::sync::Arc;

use libtest_mimic::{Failed, Trial};
use openraft::StorageError;
use openraft::testing::log::{StoreBuilder, Suite};
use openraft_node::{KvStateMachine, MemStorage, TypeConfig};
use real_peers::test;
use tempfile::TempDir;

use disk::FileDisk;
pub use process::become_node_if_asked;

pub fn tests() -> Vec<Trial> {
    vec![
        test(
            "no SIGKILL takes back an acknowledged write",
            &[],
            crashes::killed_nodes,
        ),
        test(
            "a restarted leader reads the last of 1,000 writes",
            &[],
            crashes::restarted_leader,
        ),
        test(
            "on 100 Mbit/s writes of 1 MiB arrive",
            &[],
            slow_link::large_writes,
        ),
        test(
            "on 100 Mbit/s a snapshot of 3 MiB arrives",
            &[],
            slow_link::large_snapshot,
        ),
        test(
            "openraft's storage suite accepts the storage in memory",
            &[],
            || run_suite(Storage::InMemory),
        ),
        test(
            "openraft's storage suite accepts the storage on a disk",
            &[],
            || run_suite(Storage::OnDisk),
        ),
    ]
}

fn run_suite(storage: Storage) -> Result<(), Failed> {
    Ok(testbed::paused_runtime!().block_on(Suite::test_all(storage))?)
}

/// Both kinds of storage share a type, because the whole suite is compiled once for each type.
enum Storage {
    InMemory,
    OnDisk,
}

impl StoreBuilder<TypeConfig, MemStorage, KvStateMachine, TempDir> for Storage {
    async fn build(
        &self,
    ) -> Result<(TempDir, MemStorage, KvStateMachine), StorageError<TypeConfig>> {
        let folder = TempDir::new().expect("a temporary folder");
        let storage = match self {
            Self::InMemory => MemStorage::new(),
            Self::OnDisk => {
                let disk = FileDisk::open(&folder.path().join("disk")).expect("an empty file");
                MemStorage::open(Arc::new(disk)).expect("an empty disk")
            }
        };
        let machine = KvStateMachine::open(storage.clone()).expect("an empty storage");
        Ok((folder, storage, machine))
    }
}
