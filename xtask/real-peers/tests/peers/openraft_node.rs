//! Tests `openraft-node` with killed processes, slow links and openraft's own storage suite.

mod crashes;
mod disk;
mod process;
mod slow_link;

use std::sync::Arc;

use libtest_mimic::Trial;
use openraft::testing::{StoreBuilder, Suite};
use openraft_node::{KvStateMachine, MemStorage, StorageError, TypeConfig};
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
            "on 100 Mbit/s a write of 1 MiB needs a longer heartbeat",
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
            || Ok(Suite::test_all(Storage::InMemory)?),
        ),
        test(
            "openraft's storage suite accepts the storage on a disk",
            &[],
            || Ok(Suite::test_all(Storage::OnDisk)?),
        ),
    ]
}

/// Both kinds of storage share a type, because the whole suite is compiled once for each type.
enum Storage {
    InMemory,
    OnDisk,
}

impl StoreBuilder<TypeConfig, MemStorage, KvStateMachine, TempDir> for Storage {
    async fn build(&self) -> Result<(TempDir, MemStorage, KvStateMachine), StorageError> {
        let folder = TempDir::new().expect("a temporary folder");
        let storage = match self {
            Self::InMemory => MemStorage::new(),
            Self::OnDisk => {
                let disk = FileDisk::open(&folder.path().join("disk")).expect("an empty file");
                MemStorage::open(Arc::new(disk))?
            }
        };
        Ok((folder, storage.clone(), KvStateMachine::open(storage)?))
    }
}
