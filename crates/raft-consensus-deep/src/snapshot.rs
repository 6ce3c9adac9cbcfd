//! Snapshots, which replace the beginning of a log (§7).

use crate::{RaftLog, Snapshot};

/// Keeps the last snapshot.
// given
#[derive(Debug, Clone)]
pub struct SnapshotManager {
    /// The last snapshot.
    pub snapshot: Option<Snapshot>,
    snapshot_threshold: usize,
}

impl SnapshotManager {
    /// Creates a manager that takes a snapshot once the log has `threshold` applied entries.
    pub fn new(threshold: usize) -> Self {
        Self {
            snapshot: None,
            snapshot_threshold: threshold,
        }
    }

    /// Replaces the applied entries of the log by a snapshot with this state, if there are enough
    /// of them.
    pub fn create_snapshot(&mut self, log: &mut RaftLog, state_data: Vec<u8>) {
        let index = log.last_applied;
        let applied = (index + 1).saturating_sub(log.first_index());
        let Some(term) = log.term_at(index) else {
            return;
        };
        if applied == 0 || applied < self.snapshot_threshold as u64 {
            return;
        }
        log.begin_after(index, term);
        self.snapshot = Some(Snapshot {
            last_included_index: index,
            last_included_term: term,
            data: state_data,
        });
    }

    /// Keeps a snapshot of the leader, unless it has one that is as new.
    pub fn install_snapshot(&mut self, snapshot: Snapshot) {
        let end = |snapshot: &Snapshot| snapshot.last_included_index;
        if self.snapshot.as_ref().map(end) < Some(end(&snapshot)) {
            self.snapshot = Some(snapshot);
        }
    }

    /// Installs a snapshot of the leader in place of the log's beginning. Returns `false`, and
    /// changes nothing, if the log has committed all of it.
    pub fn install(&mut self, snapshot: Snapshot, log: &mut RaftLog) -> bool {
        let index = snapshot.last_included_index;
        if index <= log.commit_index {
            return false;
        }
        log.begin_after(index, snapshot.last_included_term);
        (log.commit_index, log.last_applied) = (index, index);
        self.install_snapshot(snapshot);
        true
    }
}
