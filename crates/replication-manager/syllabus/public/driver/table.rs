//! Reads and writes a manager's `replicas`, as the syllabus's tests do.

use std::time::{Duration, Instant};

use crate::NodeRole::{Primary, Replica};
use crate::{Lsn, NodeHealth, NodeId, ReplicaState, ReplicationManager};

pub fn living(id: u64, lsn: u64) -> ReplicaState {
    ReplicaState {
        node_id: NodeId(id),
        role: if id == 1 { Primary } else { Replica },
        health: NodeHealth::Healthy,
        applied_lsn: Lsn(lsn),
        received_lsn: Lsn(lsn),
        lag_bytes: 0,
        lag_time: Duration::ZERO,
        last_heartbeat: Instant::now(),
    }
}

pub fn silent(id: u64, lsn: u64, health: NodeHealth) -> ReplicaState {
    let mut state = living(id, lsn);
    state.health = health;
    state.last_heartbeat -= Duration::from_secs(30);
    state
}

pub async fn set_states(node: &ReplicationManager, states: impl IntoIterator<Item = ReplicaState>) {
    let entries = states.into_iter().map(|state| (state.node_id, state));
    node.replicas.write().await.extend(entries);
}

/// Whether the table of `node` has an entry for `id` that meets the `condition`.
pub async fn shows(
    node: &ReplicationManager,
    id: u64,
    condition: impl Fn(&ReplicaState) -> bool,
) -> bool {
    let table = node.replicas.read().await;
    table.get(&NodeId(id)).is_some_and(condition)
}
