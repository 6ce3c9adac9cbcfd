//! The tests of the syllabus.

use super::member;
use crate::{
    AppendEntriesRequest, LogEntry, NodeId, RaftCore, RaftOutput, RaftState, RequestVoteRequest,
    RequestVoteResponse, Term,
};

/// Returns a member's state, its term, and the leader that it knows.
pub fn status(node: &RaftCore<String>) -> (RaftState, Term, Option<NodeId>) {
    (node.state(), node.current_term(), node.leader_id())
}

/// Returns member 1 as the leader of term 1, and the outputs of the vote that elected it.
fn elected() -> (RaftCore<String>, Vec<RaftOutput<String>>) {
    let mut node = member(1);
    node.on_election_timeout();
    let vote = RequestVoteResponse {
        term: 1,
        vote_granted: true,
    };
    let outputs = node.handle_request_vote_response(2, vote);
    (node, outputs)
}

/// Section 1.4, hint 5.
#[test_kit::test]
fn elections_timeout_starts_election() {
    let mut node = member(1);
    let outputs = node.on_election_timeout();
    assert_eq!(
        status(&node),
        (RaftState::Candidate, 1, None),
        "an election timeout should make a follower a candidate in the next term"
    );
    let mut asked: Vec<_> = outputs
        .iter()
        .filter_map(|output| match output {
            RaftOutput::SendRequestVote { target, request } => Some((*target, request.term)),
            _ => None,
        })
        .collect();
    asked.sort_unstable();
    asked.dedup();
    assert_eq!(
        asked,
        [(2, 1), (3, 1)],
        "a candidate should send a RequestVote of its new term to each other member"
    );
}

/// Section 1.4.
#[test_kit::test]
fn elections_win_with_majority() {
    let (mut node, mut outputs) = elected();
    assert_eq!(
        status(&node),
        (RaftState::Leader, 1, Some(1)),
        "the candidate should lead and name itself as the leader: it has two votes of three"
    );
    let arms = |output: &RaftOutput<_>| matches!(output, RaftOutput::ScheduleHeartbeat(_));
    assert!(
        outputs.iter().any(arms),
        "a new leader should arm its heartbeat timer; got {outputs:?}"
    );
    outputs.extend(node.on_heartbeat_timeout());
    let reached = [2, 3].map(|id| {
        let mut outputs = outputs.iter();
        outputs.any(|output| matches!(output, RaftOutput::SendAppendEntries { target, .. } if *target == id))
    });
    assert_eq!(
        reached,
        [true, true],
        "a new leader should send an AppendEntries to both other members, with its first heartbeat at the \
         latest; got {outputs:?}"
    );
}

/// Section 1.3.
#[test_kit::test]
fn elections_step_down_on_higher_term() {
    let mut node = member(1);
    assert_eq!(
        status(&node),
        (RaftState::Follower, 0, None),
        "a new member"
    );
    node.on_election_timeout();
    node.handle_append_entries(AppendEntriesRequest {
        term: 5,
        leader_id: 2,
        prev_log_index: 0,
        prev_log_term: 0,
        entries: vec![],
        leader_commit: 0,
    });
    assert_eq!(
        status(&node),
        (RaftState::Follower, 5, Some(2)),
        "an AppendEntries of a newer term should make a candidate its sender's follower in that term"
    );
}

/// Section 1.3, hint 1.
#[test_kit::test]
fn elections_reject_old_term_request_vote() {
    let mut node = member(1);
    node.on_election_timeout();
    let request = RequestVoteRequest {
        term: 0,
        candidate_id: 2,
        last_log_index: 0,
        last_log_term: 0,
    };
    let (response, _) = node.handle_request_vote(request);
    assert!(
        !response.vote_granted,
        "a member in term 1 should refuse a request of the older term 0"
    );
    assert_eq!(
        response.term, 1,
        "the refusal should carry the member's own term, so that the candidate learns of it"
    );
}

/// Section 1.9, hint 2.
#[test_kit::test]
fn replication_commits_on_a_majority() {
    let (mut leader, _) = elected();
    assert_eq!(
        leader.propose("cmd1".to_string()),
        Some(1),
        "the leader should accept the command, as entry 1 of its log"
    );

    // Member 2 answers every heartbeat, and member 3 is down.
    let mut follower = member(2);
    let mut applied = Vec::new();
    for _ in 0..100 {
        let mut outputs = leader.on_heartbeat_timeout();
        for output in outputs.clone() {
            if let RaftOutput::SendAppendEntries { target: 2, request } = output {
                let (answer, _) = follower.handle_append_entries(request);
                outputs.extend(leader.handle_append_entries_response(2, answer));
            }
        }
        for output in outputs {
            if let RaftOutput::ApplyCommands(entries) = output {
                applied.extend(entries);
            }
        }
    }
    assert_eq!(
        [leader.is_committed(1), leader.is_committed(2)],
        [true, false],
        "only entry 1 should be committed: it is of the current term, and two of three members hold it"
    );
    assert_eq!(
        applied,
        [LogEntry {
            term: 1,
            index: 1,
            command: "cmd1".to_string()
        }],
        "the leader should return the committed entry once, in `ApplyCommands`"
    );
}

/// Section 1.7, hint 3.
#[test_kit::test]
fn replication_log_matching_rejection() {
    let mut node = member(2);
    let request = AppendEntriesRequest {
        term: 1,
        leader_id: 1,
        prev_log_index: 5, // there is no such entry
        prev_log_term: 1,
        entries: vec![LogEntry {
            term: 1,
            index: 6,
            command: "cmd".to_string(),
        }],
        leader_commit: 0,
    };
    let (response, _) = node.handle_append_entries(request);
    assert_eq!(
        (response.success, response.term),
        (false, 1),
        "the follower should refuse in term 1: it has no entry at `prev_log_index` 5"
    );
    let log = node.log();
    assert!(
        log.is_empty(),
        "a refused request should add nothing to the log; got {log:?}"
    );
}
