//! One request in the normal case, with a backup that is silent.

use std::collections::VecDeque;

use crate::{PbftMessage, PbftReplica};

/// Section 1.4.
#[test_kit::test]
fn three_of_four_replicas_execute_a_request() {
    let mut replicas: Vec<PbftReplica> = (0..3).map(|id| PbftReplica::new(id, 4)).collect();
    let request = PbftMessage::Request {
        client_id: 7,
        operation: b"pay".to_vec(),
        timestamp: 1,
    };
    let first = replicas[0].on_request(&request);
    let mut messages = VecDeque::from_iter(first);
    let mut delivered = Vec::new();
    while let Some(message) = messages.pop_front() {
        delivered.push(format!("{message:?}"));
        assert!(
            delivered.len() < 10_000,
            "the replicas should stop sending, but these messages keep repeating:\n  {}",
            delivered[delivered.len() - 4..].join("\n  ")
        );
        for replica in &mut replicas {
            let answer = match &message {
                PbftMessage::PrePrepare { .. } => replica.on_pre_prepare(&message),
                PbftMessage::Prepare { .. } => replica.on_prepare(&message),
                _ => {
                    replica.on_commit(&message);
                    None
                }
            };
            messages.extend(answer);
        }
    }
    for replica in &mut replicas {
        assert_eq!(
            replica.execute(),
            [(1, request.clone())],
            "each replica should execute the request as sequence number 1: three of four replicas \
             are a quorum"
        );
    }
}
