//! Shorthands for calls on a `ChitchatCluster` that overlap with no other call.

use super::explore::Keys;
use super::poll::now;
use crate::{ChitchatCluster, ClusterState, Delta};

/// No copy in these tests needs this many deltas to catch up.
const MAX_DELTAS: usize = 1_000;

/// Starts a node in generation 1.
pub(super) fn start(id: &str) -> ChitchatCluster {
    ChitchatCluster::with_generation(id.into(), 1)
}

pub(super) fn set(owner: &ChitchatCluster, key: &str, value: &str) {
    now(owner.set(key.into(), value.into()));
}

/// Sets the keys "key 0", "key 1" and so on.
pub(super) fn set_keys(owner: &ChitchatCluster, count: usize) {
    for number in 0..count {
        set(owner, &format!("key {number}"), "value");
    }
}

pub(super) fn snapshot(node: &ChitchatCluster) -> ClusterState {
    now(node.state.read()).clone()
}

/// Creates an independent node with the same id and state.
pub(super) fn clone_node(node: &ChitchatCluster) -> ChitchatCluster {
    let clone = start(&node.node_id);
    *now(clone.state.write()) = snapshot(node);
    clone
}

/// Returns the answer of `peer` to the digest of `node`, without applying it.
pub(super) fn ask(node: &ChitchatCluster, peer: &ChitchatCluster, max_changes: usize) -> Delta {
    now(peer.delta(&now(node.digest()), max_changes))
}

/// Lets `node` ask `peer` once, and apply the answer.
pub(super) fn pull(node: &ChitchatCluster, peer: &ChitchatCluster, max_changes: usize) {
    now(node.apply(ask(node, peer, max_changes)));
}

/// Lets `node` pull from `peer` until an answer brings nothing new.
pub(super) fn catch_up(node: &ChitchatCluster, peer: &ChitchatCluster, max_changes: usize) {
    for _ in 0..MAX_DELTAS {
        let before = now(node.digest());
        pull(node, peer, max_changes);
        if now(node.digest()) == before {
            return;
        }
    }
}

/// Returns the keys in the copy that `node` has of `owner`. A missing copy counts as empty.
pub(super) fn copied_keys(node: &ChitchatCluster, owner: &ChitchatCluster) -> Keys {
    let copy = now(node.node_states()).remove(&owner.node_id);
    copy.into_iter().flat_map(|copy| copy.key_values).collect()
}

pub(super) fn count_changes(delta: &Delta) -> usize {
    delta.iter().map(|part| part.changes.len()).sum()
}
