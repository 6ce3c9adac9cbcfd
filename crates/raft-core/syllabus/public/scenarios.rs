//! The scenarios that the syllabus prints.

use super::cluster::Cluster;
use super::{Node, append, ask, node, success, vote};
use crate::RaftOutput::{SendAppendEntries, SendRequestVote};
use crate::RaftState::{Candidate, Follower, Leader};
use crate::{NodeId, RaftState, Term};

/// Returns a node's state, its term, and the leader that it knows.
pub fn status(node: &Node) -> (RaftState, Term, Option<NodeId>) {
    (node.state(), node.current_term(), node.leader_id())
}

/// Section 1.1.
#[test_kit::test]
fn initial_state_and_step_down_on_higher_term() {
    let mut node = node(1, 3);
    assert_eq!(status(&node), (Follower, 0, None), "a new node (1.1)");
    node.on_election_timeout();
    node.handle_append_entries(append(5, &[], 0));
    let action = "a candidate of term 1 after node 2's heartbeat of term 5 (1.1)";
    assert_eq!(status(&node), (Follower, 5, Some(2)), "{action}");
}

/// Section 1.1.
#[test_kit::test]
fn reject_old_term_request_vote() {
    let mut node = node(1, 3);
    node.on_election_timeout();
    let (answer, _) = node.handle_request_vote(ask(0, 2, &[]));
    let action = "vote_granted and term when a node in term 1 is asked for a vote in term 0 (1.1)";
    assert_eq!((answer.vote_granted, answer.term), (false, 1), "{action}");
}

/// Section 1.2.
#[test_kit::test]
fn start_election_and_win_with_majority() {
    let mut node = node(1, 3);
    let outputs = node.on_election_timeout();
    let action = "a new node after an election timeout (1.2)";
    assert_eq!(status(&node), (Candidate, 1, None), "{action}");
    let asks = |output, id| matches!(output, &SendRequestVote { target, .. } if target == id);
    let is_asked = |id: &NodeId| outputs.iter().any(|output| asks(output, *id));
    let asked: Vec<_> = (1..=3).filter(is_asked).collect();
    assert_eq!(asked, [2, 3], "the nodes that node 1 asks for a vote (1.2)");

    let mut outputs = node.handle_request_vote_response(2, vote(1, true));
    let action = "node 1 of 3 with its own vote and node 2's (1.2)";
    assert_eq!(status(&node), (Leader, 1, Some(1)), "{action}");
    outputs.extend(node.on_heartbeat_timeout());
    let sends = |output| matches!(output, &SendAppendEntries { .. });
    assert!(
        outputs.iter().any(sends),
        "a win and a heartbeat timeout gave {outputs:?}, expected a SendAppendEntries (1.2)"
    );
}

/// Section 1.3.
#[test_kit::test]
fn log_matching_rejection() {
    let (answer, _) = node(1, 3).handle_append_entries(append(1, &[1; 6], 5));
    let action = "success and term when an empty log gets prev_log_index 5 in term 1 (1.3)";
    assert_eq!((answer.success, answer.term), (false, 1), "{action}");
}

/// Section 1.4.
#[test_kit::test]
fn log_replication() {
    let mut cluster = Cluster::new(3);
    cluster.reachable = vec![1, 2];
    cluster.call(1, Node::on_election_timeout);
    let index = cluster.node(1).propose("cmd1".to_owned());
    assert_eq!(index, Some(1), "a leader's first propose (1.3)");

    // A leader may commit on this success, or wait until node 2 has really stored the entry.
    let answer = success(1, None);
    cluster.call(1, |it| it.handle_append_entries_response(2, answer));
    if !cluster.node(1).is_committed(1) {
        cluster.replicate(1);
    }
    let committed = [1, 2].map(|index| cluster.node(1).is_committed(index));
    let action = "is_committed(1) and is_committed(2) when 2 of 3 nodes hold the only entry (1.4)";
    assert_eq!(committed, [true, false], "{action}");
    let expected = append(1, &[1], 0).entries;
    let action = "what the leader has returned in ApplyCommands after it committed entry 1 (1.4)";
    assert_eq!(cluster.applied[&1], expected, "{action}");
}
