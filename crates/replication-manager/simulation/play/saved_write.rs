//! The writes that clients have been told are saved.

use replication_manager::{Epoch, Lsn};
use testbed::NodeId;

use super::status::{Role, Status};

/// A write for which `replicate` has returned `Ok`.
pub(super) struct SavedWrite {
    pub(super) node: NodeId,
    pub(super) epoch: Epoch,
    pub(super) lsn: Lsn,
    pub(super) value: String,
}

impl SavedWrite {
    pub(super) fn is_in(&self, log: &[String]) -> bool {
        log.get(self.lsn.0 as usize - 1) == Some(&self.value)
    }

    /// Whether a node lacks this write although it leads the write's epoch or a later one.
    pub(super) fn is_lost_at(&self, node: &Status) -> bool {
        node.role == Role::Primary && node.epoch >= self.epoch && !self.is_in(&node.log)
    }
}
