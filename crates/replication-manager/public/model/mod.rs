//! What the public tests share with the graded ones.

pub(super) mod relay;

use crate::{Epoch, HeartbeatRequest, Lsn, NodeId, NodeRole};

/// A heartbeat from a node whose log is empty.
pub(crate) fn heartbeat(node: u64, role: NodeRole, epoch: u64) -> HeartbeatRequest {
    HeartbeatRequest {
        node_id: NodeId(node),
        role,
        epoch: Epoch(epoch),
        last_epoch: Epoch(0),
        applied_lsn: Lsn(0),
    }
}
