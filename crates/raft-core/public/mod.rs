//! The tests that come with the exercise: enough to start with, not enough to be sure.

// generated: modules
mod cluster;
mod commitment;
mod elections;
mod replication;
mod syllabus;
// end generated

mod model;

use crate::{
    AppendEntriesRequest, AppendEntriesResponse, LogEntry, RaftConfig, RaftCore,
    RequestVoteRequest, RequestVoteResponse,
};

/// Member `id` of a cluster of 1, 2 and 3.
fn member(id: u64) -> RaftCore<String> {
    member_of(3, id)
}

fn member_of(size: u64, id: u64) -> RaftCore<String> {
    member_in((1..=size).collect(), id)
}

fn member_in(cluster: Vec<u64>, id: u64) -> RaftCore<String> {
    RaftCore::new(RaftConfig {
        node_id: id,
        cluster,
        election_timeout_min: 150,
        election_timeout_max: 300,
        heartbeat_interval: 50,
    })
}

/// Member 1 as the leader of term 1.
fn leader() -> RaftCore<String> {
    let mut node = member(1);
    elect(&mut node, &[2]);
    node
}

/// The member starts an election, and gets the votes of `voters`.
fn elect(node: &mut RaftCore<String>, voters: &[u64]) {
    node.on_election_timeout();
    for &voter in voters {
        node.handle_request_vote_response(voter, vote(node.current_term()));
    }
}

/// The RequestVote of a candidate whose log is empty.
fn ask(term: u64, candidate_id: u64) -> RequestVoteRequest {
    RequestVoteRequest {
        term,
        candidate_id,
        last_log_index: 0,
        last_log_term: 0,
    }
}

fn answer(term: u64, success: bool, conflict_index: Option<u64>) -> AppendEntriesResponse {
    AppendEntriesResponse {
        term,
        success,
        conflict_index,
        conflict_term: None,
    }
}

fn vote(term: u64) -> RequestVoteResponse {
    RequestVoteResponse {
        term,
        vote_granted: true,
    }
}

/// An AppendEntries of member 3, which leads `term`. Its log has entries of the terms in `log`, and it sends those after
/// the index `after`.
fn append(term: u64, log: &[u64], after: usize) -> AppendEntriesRequest<String> {
    let entries = (1..).zip(log).map(|(index, &term)| LogEntry {
        term,
        index,
        command: format!("cmd{index} of term {term}"),
    });
    AppendEntriesRequest {
        term,
        leader_id: 3,
        prev_log_index: after as u64,
        prev_log_term: log[..after].last().copied().unwrap_or(0),
        entries: entries.skip(after).collect(),
        leader_commit: 0,
    }
}

/// A log as the terms of its entries.
fn terms(node: &RaftCore<String>) -> Vec<u64> {
    node.log().iter().map(|entry| entry.term).collect()
}
