//! The tests of the syllabus.

use super::{leader, member};
use crate::{
    AppendEntriesRequest, AppendEntriesResponse, LogEntry, RaftOutput, RaftState,
    RequestVoteRequest, RequestVoteResponse,
};

/// Section 1.3, hint 5.
#[test_kit::test]
fn elections_initial_state() {
    let node = member(1);
    assert_eq!(
        node.state(),
        RaftState::Follower,
        "a new member should be a follower"
    );
    assert_eq!(node.current_term(), 0, "a new member should be in term 0");
    assert_eq!(node.leader_id(), None, "a new member should know no leader");
    assert_eq!(
        node.commit_index(),
        0,
        "a new member should have committed nothing"
    );
    let log = node.log();
    assert!(
        log.is_empty(),
        "a new member should have an empty log; got {log:?}"
    );
}

/// Section 1.4, hint 5.
#[test_kit::test]
fn elections_timeout_starts_election() {
    let mut node = member(1);
    let outputs = node.on_election_timeout();
    assert_eq!(
        node.state(),
        RaftState::Candidate,
        "an election timeout should make a follower a candidate"
    );
    assert_eq!(
        node.current_term(),
        1,
        "an election should raise the term by one"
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
    let mut node = member(1);
    node.on_election_timeout();
    let vote = RequestVoteResponse {
        term: 1,
        vote_granted: true,
    };
    let mut outputs = node.handle_request_vote_response(2, vote);
    assert_eq!(
        node.state(),
        RaftState::Leader,
        "the candidate should lead: with its own vote, it has two of three"
    );
    assert_eq!(
        node.leader_id(),
        Some(1),
        "a leader should name itself as the leader of its term"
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
        node.state(),
        RaftState::Follower,
        "an AppendEntries of a newer term should make a candidate a follower"
    );
    assert_eq!(
        node.current_term(),
        5,
        "the member should adopt the newer term of the request"
    );
    assert_eq!(
        node.leader_id(),
        Some(2),
        "the sender of an AppendEntries of the current term should be known as the leader"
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
    let mut node = leader();
    assert_eq!(
        node.propose("cmd1".to_string()),
        Some(1),
        "the leader should accept the command, as entry 1 of its log"
    );
    node.on_heartbeat_timeout(); // sends the entry
    let outputs = node.handle_append_entries_response(
        2,
        AppendEntriesResponse {
            term: 1,
            success: true,
            conflict_index: Some(1), // member 2 holds the leader's log up to 1
            conflict_term: None,
        },
    );
    assert!(
        node.is_committed(1),
        "entry 1 should be committed: it is of the current term, and two of three members hold it"
    );
    let applied: Vec<_> = outputs
        .iter()
        .filter_map(|output| match output {
            RaftOutput::ApplyCommands(entries) => Some(entries.clone()),
            _ => None,
        })
        .flatten()
        .collect();
    assert_eq!(
        applied,
        [LogEntry {
            term: 1,
            index: 1,
            command: "cmd1".to_string()
        }],
        "the call that commits the entry should return it once, in `ApplyCommands`"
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
    assert!(
        !response.success,
        "the follower should refuse: it has no entry at `prev_log_index` 5; got {response:?}"
    );
    let log = node.log();
    assert!(
        log.is_empty(),
        "a refused request should add nothing to the log; got {log:?}"
    );
}
