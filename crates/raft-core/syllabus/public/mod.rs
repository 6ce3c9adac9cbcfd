//! The syllabus's scenarios, the tests of the essential rules, and their helpers.

use crate::{AppendEntriesRequest, LogEntry, NodeId, RaftConfig, RaftCore, RaftOutput, Term};
use crate::{AppendEntriesResponse, RequestVoteRequest, RequestVoteResponse};

pub(super) mod cluster;
pub(super) mod progress;
pub(super) mod safety;
#[path = "../../public/syllabus.rs"]
pub(super) mod scenarios;

pub(super) type Node = RaftCore<String>;
pub(super) type Output = RaftOutput<String>;

/// Returns a new node of a cluster with the ids 1 to `size`.
pub(super) fn node(node_id: NodeId, size: u64) -> Node {
    RaftCore::new(RaftConfig {
        node_id,
        cluster: (1..=size).collect(),
        election_timeout_min: 150,
        election_timeout_max: 300,
        heartbeat_interval: 50,
    })
}

/// Returns a new node of the cluster in the syllabus's scenarios.
fn member(node_id: NodeId) -> Node {
    node(node_id, 3)
}

/// Returns the request in which leader 2, whose entries have the terms in `log`, sends all that
/// follow the index `prev`.
pub(super) fn append(term: Term, log: &[Term], prev: usize) -> AppendEntriesRequest<String> {
    let entries = (1..).zip(log).map(|(index, &term)| LogEntry {
        term,
        index,
        command: format!("cmd{index}"),
    });
    AppendEntriesRequest {
        term,
        leader_id: 2,
        prev_log_index: prev as u64,
        prev_log_term: log[..prev].last().copied().unwrap_or(0),
        entries: entries.skip(prev).collect(),
        leader_commit: 0,
    }
}

/// Returns the request of a candidate whose entries have the terms in `log`.
pub(super) fn ask(term: Term, candidate_id: NodeId, log: &[Term]) -> RequestVoteRequest {
    RequestVoteRequest {
        term,
        candidate_id,
        last_log_index: log.len() as u64,
        last_log_term: log.last().copied().unwrap_or(0),
    }
}

pub(super) fn vote(term: Term, vote_granted: bool) -> RequestVoteResponse {
    RequestVoteResponse { term, vote_granted }
}

pub(super) fn success(term: Term, conflict_index: Option<u64>) -> AppendEntriesResponse {
    AppendEntriesResponse {
        term,
        success: true,
        conflict_index,
        conflict_term: None,
    }
}
