//! A group of PBFT replicas on a network without faults, for tests that need a starting state.

use std::collections::VecDeque;

use byzantine_fault_tolerance::{PbftMessage, PbftReplica};

pub(crate) fn replicas(total: u64) -> Vec<PbftReplica> {
    (0..total)
        .map(|id| PbftReplica::new(id, total as u32))
        .collect()
}

/// A request of a client that the campaign does not use.
pub(crate) fn request(timestamp: u64) -> PbftMessage {
    PbftMessage::Request {
        client_id: 7,
        operation: Vec::new(),
        timestamp,
    }
}

/// Passes a message to the replica's handler for it, and returns what the replica sends.
pub(crate) fn receive(replica: &mut PbftReplica, message: &PbftMessage) -> Vec<PbftMessage> {
    match message {
        PbftMessage::Request { .. } => Vec::from_iter(replica.on_request(message)),
        PbftMessage::PrePrepare { .. } => Vec::from_iter(replica.on_pre_prepare(message)),
        PbftMessage::Prepare { .. } => Vec::from_iter(replica.on_prepare(message)),
        PbftMessage::ViewChange { .. } => Vec::from_iter(replica.on_view_change(message)),
        PbftMessage::NewView { .. } => replica.on_new_view(message),
        _ => {
            replica.on_commit(message);
            Vec::new()
        }
    }
}

/// Delivers a message to all replicas, and then every message that follows from it.
pub(crate) fn broadcast(replicas: &mut [PbftReplica], message: PbftMessage) {
    let mut messages = VecDeque::from([message]);
    while let Some(message) = messages.pop_front() {
        for replica in &mut *replicas {
            messages.extend(receive(replica, &message));
        }
    }
}

/// Four replicas that have executed `count` requests, and have no checkpoint.
pub(crate) fn after_requests(count: u64) -> Vec<PbftReplica> {
    let mut replicas = replicas(4);
    for timestamp in 1..=count {
        broadcast(&mut replicas, request(timestamp));
    }
    for replica in &mut replicas {
        assert_eq!(replica.execute().len() as u64, count);
    }
    replicas
}
