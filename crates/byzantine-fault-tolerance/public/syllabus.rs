//! The tests of the syllabus.

use crate::{
    HotStuffReplica, PbftReplica, TendermintReplica, ViewChangeManager, max_faults_for_nodes,
    minimum_nodes_for_faults, rust_bft,
};

/// Section 1.3.
#[test_kit::test]
fn test_bft_requirement() {
    assert_eq!(
        [1, 2, 3].map(minimum_nodes_for_faults),
        [4, 7, 10],
        "tolerating f faulty replicas should take 3f + 1 replicas"
    );
    assert_eq!(
        [4, 7].map(max_faults_for_nodes),
        [1, 2],
        "n replicas should tolerate (n - 1) / 3 faulty ones"
    );
}

/// Section 1.3.
#[test_kit::test]
fn test_pbft_quorum() {
    assert_eq!(
        PbftReplica::new(0, 4).quorum_size(),
        3,
        "the quorum of 4 replicas should be 3, so that two quorums share a correct replica"
    );
    assert_eq!(
        PbftReplica::new(0, 7).quorum_size(),
        5,
        "the quorum of 7 replicas should be 5, so that two quorums share a correct replica"
    );
}

/// Section 1.4, no hint.
#[test_kit::test]
fn test_pbft_primary() {
    assert!(
        PbftReplica::new(0, 4).is_primary(),
        "replica 0 should be the primary of the first view, view 0"
    );
    assert!(
        !PbftReplica::new(1, 4).is_primary(),
        "replica 1 should be a backup in view 0, whose primary is replica 0"
    );
}

/// Section 1.3, no hint.
#[test_kit::test]
fn test_view_change() {
    let mut votes = ViewChangeManager::new(3);
    votes.request_view_change(1, 0);
    votes.request_view_change(1, 1);
    assert!(
        !votes.is_view_change_complete(1),
        "the view change should be incomplete: only 2 replicas have asked, and the quorum is 3"
    );
    votes.request_view_change(1, 2);
    assert!(
        votes.is_view_change_complete(1),
        "the view change should be complete: a quorum of 3 replicas has asked for view 1"
    );
    assert!(
        votes.complete_view_change(1),
        "the manager should enter view 1: it is later than view 0, and a quorum has asked for it"
    );
}

/// Section 1.6, no hint.
#[test_kit::test]
fn test_hotstuff_complexity() {
    assert!(
        HotStuffReplica::new(0)
            .message_complexity()
            .contains("O(n)"),
        "the given description should name O(n) messages: all votes go to the leader"
    );
}

/// Section 1.7, no hint.
#[test_kit::test]
fn test_tendermint_rounds() {
    let mut replica = TendermintReplica::new(0);
    assert_eq!(replica.round, 0, "a new replica should start in round 0");
    replica.advance_round();
    assert_eq!(
        replica.round, 1,
        "`advance_round` should lead from round 0 to round 1"
    );
    replica.commit(vec![1, 2, 3]);
    assert_eq!(
        (replica.height, replica.round),
        (1, 0),
        "`commit` should lead to the next height, which starts in round 0"
    );
}

/// Section 1.3, no hint. It checks only given code, which earns no points.
#[test_kit::test]
fn test_rust_bft_crates() {
    let themis = rust_bft::Themis::new(0, vec![0, 1, 2, 3]);
    assert_eq!(
        themis.validators.len(),
        4,
        "the given `Themis` should keep all four validators"
    );
    let narwhal = rust_bft::Narwhal::new(0, 0);
    assert_eq!(
        (narwhal.worker_id, narwhal.primary_id),
        (0, 0),
        "the given `Narwhal` should keep the ids of the worker and its primary"
    );
    assert!(
        rust_bft::Narwhal::description().contains("DAG"),
        "the given description of Narwhal should mention its DAG"
    );
}
