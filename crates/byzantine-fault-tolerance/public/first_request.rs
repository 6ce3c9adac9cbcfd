//! One request in a group of four, whose replica 3 is silent.

use std::collections::VecDeque;

use super::messages::request;
use crate::{PbftMessage, PbftReplica};

fn three_of_four() -> Vec<PbftReplica> {
    (0..3).map(|id| PbftReplica::new(id, 4)).collect()
}

/// Delivers `messages` to all replicas, and then the answers, except for those that are lost.
fn deliver(
    replicas: &mut [PbftReplica],
    mut messages: VecDeque<PbftMessage>,
    is_lost: impl Fn(&PbftMessage) -> bool,
) {
    let mut delivered = Vec::new();
    while let Some(message) = messages.pop_front() {
        delivered.push(format!("{message:?}"));
        assert!(
            delivered.len() < 10_000,
            "the replicas should stop sending, but these messages keep repeating:\n  {}",
            delivered[delivered.len() - 4..].join("\n  ")
        );
        for replica in &mut *replicas {
            match &message {
                PbftMessage::PrePrepare { .. } => messages.extend(replica.on_pre_prepare(&message)),
                PbftMessage::Prepare { .. } => messages.extend(replica.on_prepare(&message)),
                PbftMessage::ViewChange { .. } => messages.extend(replica.on_view_change(&message)),
                PbftMessage::NewView { .. } => messages.extend(replica.on_new_view(&message)),
                _ => _ = replica.on_commit(&message),
            }
        }
        messages.retain(|message| !is_lost(message));
    }
}

/// Section 1.4.
#[test_kit::test]
fn three_of_four_replicas_execute_a_request() {
    let mut replicas = three_of_four();
    let order = replicas[0].on_request(&request(b'x'));
    deliver(&mut replicas, order.into_iter().collect(), |_| false);
    for replica in &mut replicas {
        assert_eq!(
            replica.execute(),
            [(1, request(b'x'))],
            "each replica should execute the request as sequence number 1: three of four replicas \
             are a quorum"
        );
    }
}

/// Section 1.5, no hint.
#[test_kit::test]
fn a_request_whose_commits_were_lost_is_executed_in_the_next_view() {
    let mut replicas = three_of_four();
    let order = replicas[0].on_request(&request(b'x'));
    let is_commit = |message: &PbftMessage| matches!(message, PbftMessage::Commit { .. });
    deliver(&mut replicas, order.into_iter().collect(), is_commit);

    let view_changes = replicas.iter_mut().filter_map(|it| it.start_view_change(1));
    let view_changes = view_changes.collect();
    deliver(&mut replicas, view_changes, |_| false);
    for replica in &mut replicas {
        assert_eq!(
            replica.execute(),
            [(1, request(b'x'))],
            "the request was prepared in view 0, so the replicas should prepare and commit it \
             again in view 1, and then execute it"
        );
    }
}
