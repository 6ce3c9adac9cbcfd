//! Each essential rule on random histories, followed by situations that those rarely or never reach.

use super::driver::{Rule, check};
use super::{after_crash, alone, apply_up_to, living, record, set_states, silent};
use crate::NodeHealth::Failed;
use crate::ReplicationMode::{Asynchronous, SemiSync, Synchronous};
use crate::{Lsn, NodeId, NodeRole};

/// Section 1.3.
#[test_kit::test]
fn replicas_refuse_writes() {
    check(Rule::OnlyThePrimaryWrites, 0..3);
}

/// Section 1.3.
#[test_kit::test]
fn writes_wait_for_their_replicas() {
    check(Rule::WritesWait, 0..5);
}

/// Section 1.3.
#[test_kit::test]
fn an_acknowledged_write_succeeds() {
    check(Rule::WritesSucceed, 0..5);
}

/// Section 1.3.
#[test_kit::test]
fn records_reach_the_replicas() {
    check(Rule::RecordsArrive, 0..9);
}

/// Section 1.6.
#[test_kit::test]
fn a_winner_has_enough_votes() {
    check(Rule::WinnersHaveVotes, 0..3);
}

/// Section 1.6.
#[test_kit::test]
fn the_survivors_find_a_successor() {
    check(Rule::SuccessorIsFound, 0..5);
}

/// Section 1.7.
#[test_kit::test]
fn a_failover_chooses_well() {
    check(Rule::FailoversAreSafe, 0..3);
}

/// Section 1.8.
#[test_kit::test]
fn promote_makes_no_second_primary() {
    check(Rule::PromoteIsSafe, 0..3);
}

/// Section 1.3. The table acknowledges the record, so that only the node's role can stop the write.
#[test_kit::test]
async fn only_the_primary_accepts_writes() {
    for mode in [Synchronous, SemiSync, Asynchronous] {
        let replica = alone(2, mode).await;
        let candidate = alone(2, mode).await;
        *candidate.role.write().await = NodeRole::Candidate;
        let demoted = alone(1, mode).await;
        let _ = demoted.demote().await;

        for (who, node, peers) in [
            ("a replica", replica, [1, 3]),
            ("a candidate", candidate, [1, 3]),
            ("a demoted primary", demoted, [2, 3]),
        ] {
            set_states(&node, peers.map(|id| living(id, 1))).await;
            let case = format!("on {who} must fail, but returned Ok in {mode:?} mode");
            let result = node.replicate(record(1)).await;
            assert!(result.is_err(), "`replicate` {case}");
            let result = node.replicate_sync(record(1)).await;
            assert!(result.is_err(), "`replicate_sync` {case}");
        }
    }
}

/// Section 1.6. Each voter is asked once, because it may refuse a second vote anyway.
#[test_kit::test]
async fn a_candidate_that_is_behind_gets_no_vote() {
    for (id, candidate, lsn) in [(3, 2, 0), (3, 2, 2), (2, 3, 2)] {
        let voter = alone(id, SemiSync).await;
        apply_up_to(&voter, 3).await;
        set_states(&voter, [silent(1, 3, Failed)]).await;
        let is_granted = voter.vote(NodeId(candidate), Lsn(lsn)).await;
        let call = format!("vote(NodeId({candidate}), Lsn({lsn}))");
        assert!(
            !is_granted,
            "node {id} has applied 3 records, so {call} must be false"
        );
    }
}

/// Section 1.6.
#[test_kit::test]
async fn dead_nodes_count_towards_the_cluster() {
    let node = alone(2, SemiSync).await;
    set_states(&node, [silent(1, 0, Failed), silent(3, 0, Failed)]).await;
    let rule = "one vote of three is no quorum, even if the other two nodes are dead";
    assert!(!node.has_quorum(1), "{rule}");
}

/// Section 1.7.
#[test_kit::test]
async fn a_failover_needs_a_majority() {
    for (size, alive) in [(3, &[2][..]), (4, &[2, 3])] {
        let nodes = after_crash(size, alive, None).await;
        let node = &nodes[0];
        set_states(node, [silent(1, 0, Failed), silent(size, 0, Failed)]).await;
        let result = node.auto_failover().await;
        let has_failed = result.is_err() && !node.is_primary().await;
        let rule = format!("nodes 1 and {size} of {size} are dead, so no node may take over");
        let role = node.role().await;
        assert!(
            has_failed,
            "{rule}, but auto_failover gave {result:?} and the role {role:?}"
        );
    }
}

/// Section 1.7.
#[test_kit::test]
async fn a_failover_chooses_no_dead_node() {
    let nodes = after_crash(5, &[2, 3, 4], None).await;
    set_states(&nodes[0], [silent(1, 1, Failed), silent(5, 1, Failed)]).await;
    let result = nodes[0].auto_failover().await;
    let is_fair = !matches!(result, Ok(NodeId(1 | 5)));
    let rule = "nodes 1 and 5 hold the most records, but are dead and cannot take over";
    assert!(is_fair, "{rule}; auto_failover gave {result:?}");
}
