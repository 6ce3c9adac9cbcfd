//! The tests of the syllabus.

use std::collections::HashSet;

use crate::{
    AppendEntries, ConfigChange, LogEntry, MembershipManager, RaftElection, RaftLog, RaftState,
    RaftVsPaxos, RequestVote, RequestVoteResponse, SnapshotManager,
};

/// Section 1.4, hint 2.
#[test_kit::test]
fn test_leader_election() {
    let mut node = RaftElection::new(1, 3);
    let request = node.start_election();
    assert_eq!(
        (request.term, request.candidate_id),
        (1, 1),
        "the first election should ask for votes in term 1, with the member's own id"
    );
    assert_eq!(
        node.state,
        RaftState::Candidate,
        "the member should be a candidate: its own vote is no majority of three"
    );
}

fn request(term: u64) -> RequestVote {
    RequestVote {
        term,
        candidate_id: 1,
        last_log_index: 0,
        last_log_term: 0,
    }
}

/// Section 1.4, hint 2.
#[test_kit::test]
fn test_request_vote_rpc() {
    let mut voter = RaftElection::new(2, 3);
    assert!(
        voter.handle_request_vote(&request(1)).vote_granted,
        "a member that has not voted should grant its vote to a candidate with an equal log"
    );
}

/// Section 1.4.
#[test_kit::test]
fn test_vote_rules() {
    let mut voter = RaftElection::new(2, 3);
    voter.current_term = 5;
    assert!(
        !voter.handle_request_vote(&request(3)).vote_granted,
        "a member in term 5 should refuse a request of the older term 3"
    );
}

/// Section 1.4, no hint.
#[test_kit::test]
fn test_majority_wins() {
    let mut candidate = RaftElection::new(1, 5);
    candidate.start_election();
    let grant = RequestVoteResponse {
        term: 1,
        vote_granted: true,
    };
    assert!(
        !candidate.handle_vote_response(2, &grant),
        "this vote should not win the election: with the candidate's own, it makes two of five"
    );
    assert!(
        candidate.handle_vote_response(3, &grant),
        "this vote should win the election: it makes three of five"
    );
    assert_eq!(
        candidate.state,
        RaftState::Leader,
        "a candidate with the votes of a majority should lead"
    );
}

/// Section 1.5.
#[test_kit::test]
fn test_append_entries_rpc() {
    let mut log = RaftLog::new();
    let entry = LogEntry {
        term: 1,
        index: 1,
        command: vec![1, 2, 3],
    };
    let request = AppendEntries {
        term: 1,
        leader_id: 1,
        prev_log_index: 0,
        prev_log_term: 0,
        entries: vec![entry],
        leader_commit: 1,
    };
    assert!(
        log.handle_append_entries(&request, 1).success,
        "an entry after index 0 should be accepted: all logs share that index"
    );
    assert_eq!(
        log.entries.len(),
        1,
        "the log should have the one entry of the request"
    );
}

/// Section 1.5, no hint.
#[test_kit::test]
fn test_log_entry() {
    let mut log = RaftLog::new();
    assert_eq!(
        log.append(1, vec![1, 2, 3]),
        1,
        "the first entry of a log should get index 1"
    );
    assert_eq!(
        log.entries[0].term, 1,
        "the entry should have the term that it was appended with"
    );
}

/// Section 1.5, hint 1.
#[test_kit::test]
fn test_log_repair() {
    let mut log = RaftLog::new();
    log.append(1, vec![1]);
    let request = AppendEntries {
        term: 2,
        leader_id: 1,
        prev_log_index: 1,
        prev_log_term: 2,
        entries: vec![],
        leader_commit: 0,
    };
    let response = log.handle_append_entries(&request, 2);
    assert!(
        !response.success && response.match_index.is_some(),
        "expected a refusal that names the next `prev_log_index` to try, because entry 1 has term \
         1, not 2; got {response:?}"
    );
}

/// Section 1.9.
#[test_kit::test]
fn test_membership_changes() {
    let mut members = MembershipManager::new(HashSet::from([1, 2, 3]));
    assert!(
        members.start_change(ConfigChange::AddServer(4)),
        "adding server 4 should be accepted: it is no member, and no other change is in progress"
    );
    assert!(
        members.joint_consensus,
        "the configuration should be joint until the change is committed"
    );
    members.commit_change();
    assert!(
        members.current_config.contains(&4),
        "server 4 should be in `current_config` once the change is committed; got {members:?}"
    );
}

/// Section 1.7, hint 1.
#[test_kit::test]
fn test_log_compaction() {
    let mut log = RaftLog::new();
    for command in 0..100 {
        log.append(1, vec![command]);
    }
    // Only what is applied can be in a snapshot.
    (log.commit_index, log.last_applied) = (100, 100);
    let mut snapshots = SnapshotManager::new(50);
    snapshots.create_snapshot(&mut log, vec![42]);
    assert!(
        snapshots.snapshot.is_some(),
        "a snapshot should be made: 100 applied entries are more than the threshold of 50"
    );
    assert!(
        log.entries.is_empty(),
        "the snapshot should replace all 100 applied entries, but {} are left",
        log.entries.len()
    );
}

/// Section 1.1. It checks only given code, which earns no points.
#[test_kit::test]
fn test_raft_vs_paxos() {
    let differences = RaftVsPaxos::differences();
    assert!(
        differences
            .iter()
            .any(|(topic, ..)| topic.contains("Understandability")),
        "the given comparison should have a row on understandability"
    );
    assert!(
        RaftVsPaxos::recommendations()
            .iter()
            .any(|text| text.contains("Raft")),
        "the given recommendations should mention Raft"
    );
}
