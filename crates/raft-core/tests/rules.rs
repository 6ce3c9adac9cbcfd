//! Rules that the hidden tests check by comparing a solution with the reference. Such a comparison
//! cannot find a bug in the reference itself, so these tests state the expected values.

use raft_core::{AppendEntriesRequest, RaftConfig, RaftCore, RaftState, RequestVoteRequest};

/// Member 1 of the cluster of 0, 1 and 2.
fn member() -> RaftCore<u32> {
    RaftCore::new(RaftConfig {
        node_id: 1,
        cluster: vec![0, 1, 2],
        election_timeout_min: 150,
        election_timeout_max: 300,
        heartbeat_interval: 50,
    })
}

fn vote_request(term: u64, candidate_id: u64) -> RequestVoteRequest {
    RequestVoteRequest {
        term,
        candidate_id,
        last_log_index: 0,
        last_log_term: 0,
    }
}

fn heartbeat(term: u64, leader_id: u64) -> AppendEntriesRequest<u32> {
    AppendEntriesRequest {
        term,
        leader_id,
        prev_log_index: 0,
        prev_log_term: 0,
        entries: Vec::new(),
        leader_commit: 0,
    }
}

#[test]
fn a_candidate_follows_the_leader_of_its_term() {
    for leader in [0, 2] {
        let mut node = member();
        node.on_election_timeout();
        node.handle_append_entries(heartbeat(1, leader));
        assert_eq!(node.state(), RaftState::Follower);
        assert_eq!(node.leader_id(), Some(leader));
    }
}

#[test]
fn the_leader_of_an_older_term_is_not_recorded() {
    let mut node = member();
    node.handle_request_vote(vote_request(2, 0));
    node.handle_append_entries(heartbeat(1, 2));
    assert_eq!(node.leader_id(), None);
}

#[test]
fn a_refused_vote_does_not_restart_the_election_timer() {
    let mut node = member();
    node.handle_request_vote(vote_request(2, 2));
    for term in [1, 2] {
        let (response, outputs) = node.handle_request_vote(vote_request(term, 0));
        assert!(!response.vote_granted);
        assert!(outputs.is_empty(), "expected no timer, got {outputs:?}");
    }
}
