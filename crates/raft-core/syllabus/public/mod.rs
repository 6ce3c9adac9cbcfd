//! The syllabus's scenarios, the tests of the essential rules, and their helpers.

use crate::{AppendEntriesRequest, LogEntry, NodeId, RaftConfig, RaftCore, Term};
use crate::{RequestVoteRequest, RequestVoteResponse};

pub(super) mod driver;
pub(super) mod guarantees;
#[path = "../../public/syllabus.rs"]
pub(super) mod scenarios;
mod version;

pub(super) type Node = RaftCore<String>;

/// Returns the syllabus's settings for a cluster with the ids 1 to `size`.
fn config(node_id: NodeId, size: u64) -> RaftConfig {
    RaftConfig {
        node_id,
        cluster: (1..=size).collect(),
        election_timeout_min: 150,
        election_timeout_max: 300,
        heartbeat_interval: 50,
    }
}

pub(super) fn node(node_id: NodeId, size: u64) -> Node {
    RaftCore::new(config(node_id, size))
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
