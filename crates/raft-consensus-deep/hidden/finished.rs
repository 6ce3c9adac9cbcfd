//! Tells which of the lesson's later features the submission has, so that the tests of elections,
//! replication and restarts can include them without needing them.

use std::panic::catch_unwind;

use crate::{Disk, RaftLog, RaftMember, Snapshot, SnapshotManager};

fn new_member() -> RaftMember {
    RaftMember::start(1, Disk::new([1, 2, 3].into()))
}

/// Whether taking and installing a snapshot are both written.
pub(super) fn has_snapshots() -> bool {
    let take_and_install = || {
        new_member().take_snapshot(Vec::new());
        let snapshot = Snapshot {
            last_included_index: 1,
            last_included_term: 1,
            data: Vec::new(),
        };
        SnapshotManager::new(1).install(snapshot, &mut RaftLog::new());
    };
    catch_unwind(take_and_install).is_ok()
}

/// Whether `change_members` is written.
pub(super) fn has_changes() -> bool {
    catch_unwind(|| new_member().change_members([1, 2].into())).is_ok()
}
