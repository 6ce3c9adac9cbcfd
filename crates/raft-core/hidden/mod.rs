//! The hidden tests check single members with scripted messages, compare them with the reference in
//! random histories, and check Raft's four safety properties on a simulated cluster.
//!
//! `members` runs the comparison, using the types in `observed`: `facts` picks the values to
//! compare, `sent` checks the requests, and `rules` explains a difference. `cluster` runs the
//! simulations, and `model` runs three members on their own timers. `driver` plays the syllabus
//! version's histories, which also draw the cluster's size, ids and timeouts, with the settings in
//! `version`. This file builds members and messages for the scripts. Each of the other modules tests
//! one criterion.
//!
//! "§5.3" and "Figure 8" in the comments are places in D. Ongaro, J. Ousterhout, "In Search of an
//! Understandable Consensus Algorithm (Extended Version)", 2014.
//!
//! In all messages a log is written as the terms of its entries: `[1, 1, 2]` is a log whose entries
//! 1 and 2 are of term 1, and whose entry 3 is of term 2.

// generated: modules
mod cluster;
mod commitment;
mod determinism;
mod election_safety;
mod elections;
mod facts;
mod following;
mod leader_completeness;
mod leading;
mod log_matching;
mod members;
mod observed;
mod roles;
mod rules;
mod sent;
mod state_machine_safety;
mod timers;
mod version;
mod voting;
// end generated

#[path = "../syllabus/public/driver/mod.rs"]
mod driver;
#[allow(
    clippy::duplicate_mod,
    dead_code,
    reason = "the public tests use this driver too, and more of it"
)]
#[path = "../public/model/mod.rs"]
mod model;
#[path = "../simulation/mod.rs"]
mod simulation;

use ::raft_core as reference;
use testbed::{check_eq, in_setup, no_progress, no_progress_if};

use crate::{
    AppendEntriesRequest, AppendEntriesResponse, LogEntry, RaftConfig, RaftCore, RaftOutput,
    RaftState, RequestVoteRequest, RequestVoteResponse,
};

/// A member whose commands are numbers. `command` derives them from an entry's term and index, so
/// that entries can be recognised.
type Core = RaftCore<u32>;
type Outputs = Vec<RaftOutput<u32>>;
type Entries = Vec<LogEntry<u32>>;

/// Creates the member that is listed first in `cluster`.
fn first_of(cluster: &[u64]) -> Core {
    Core::new(config(cluster[0], cluster))
}

fn config(node_id: u64, cluster: &[u64]) -> RaftConfig {
    RaftConfig {
        node_id,
        cluster: cluster.to_vec(),
        election_timeout_min: 150,
        election_timeout_max: 300,
        heartbeat_interval: 50,
    }
}

/// A new member `id` of the cluster 1..=size.
fn member(id: u64, size: u64) -> Core {
    Core::new(config(id, &Vec::from_iter(1..=size)))
}

/// A follower in `term` with this log; another member leads.
fn follower(id: u64, size: u64, log: &[u64], term: u64) -> Core {
    let mut node = member(id, size);
    let leader = if id == size { 1 } else { size };
    node.handle_append_entries(append(term, leader, (0, 0), entries(1, log), 0));
    node
}

/// Creates a candidate in `term`, which must be at least 1 and above all terms in `log`.
fn candidate(id: u64, size: u64, log: &[u64], term: u64) -> Core {
    let mut node = if term == 1 {
        member(id, size)
    } else {
        follower(id, size, log, term - 1)
    };
    node.on_election_timeout();
    node
}

/// Creates a unanimously elected leader of `term`, which must be above all terms in `log`.
fn leader(id: u64, size: u64, log: &[u64], term: u64) -> Core {
    let mut node = candidate(id, size, log, term);
    for voter in (1..=size).filter(|&voter| voter != id) {
        node.handle_request_vote_response(voter, vote(term, true));
    }
    check_eq(
        &in_setup(format!(
            "the role of member {id} after all have voted for it in term {term}"
        )),
        node.state(),
        RaftState::Leader,
        "A candidate becomes leader as soon as a majority has voted for it. (1.4)",
    );
    node
}

/// Creates one entry for each of `terms`, starting at index `first`.
fn entries(first: u64, terms: &[u64]) -> Entries {
    let entry = |(index, &term)| LogEntry {
        term,
        index,
        command: command(term, index),
    };
    (first..).zip(terms).map(entry).collect()
}

fn command(term: u64, index: u64) -> u32 {
    (term % 999_983 * 1_000 + index) as u32
}

/// A RequestVote; the candidate's log ends at `last`, which is (index, term).
fn ask(term: u64, candidate_id: u64, last: (u64, u64)) -> RequestVoteRequest {
    let (last_log_index, last_log_term) = last;
    RequestVoteRequest {
        term,
        candidate_id,
        last_log_index,
        last_log_term,
    }
}

fn vote(term: u64, vote_granted: bool) -> RequestVoteResponse {
    RequestVoteResponse { term, vote_granted }
}

/// An AppendEntries; `prev` is (index, term).
fn append(
    term: u64,
    leader_id: u64,
    prev: (u64, u64),
    entries: Entries,
    leader_commit: u64,
) -> AppendEntriesRequest<u32> {
    let (prev_log_index, prev_log_term) = prev;
    AppendEntriesRequest {
        term,
        leader_id,
        prev_log_index,
        prev_log_term,
        entries,
        leader_commit,
    }
}

/// A successful response, which confirms that the logs match up to `index`.
fn matches_up_to(term: u64, index: u64) -> AppendEntriesResponse {
    AppendEntriesResponse {
        term,
        success: true,
        conflict_index: Some(index),
        conflict_term: None,
    }
}

/// A response from a follower that lacks the request's previous entry.
fn refusal(term: u64, index: u64, conflict_term: Option<u64>) -> AppendEntriesResponse {
    AppendEntriesResponse {
        term,
        success: false,
        conflict_index: Some(index),
        conflict_term,
    }
}

/// Returns the AppendEntries requests in `outputs`, sorted by target and then by log position.
fn appends(outputs: &Outputs) -> Vec<(u64, AppendEntriesRequest<u32>)> {
    let mut sent: Vec<_> = outputs
        .iter()
        .filter_map(|output| match output {
            RaftOutput::SendAppendEntries { target, request } => Some((*target, request.clone())),
            _ => None,
        })
        .collect();
    sent.sort_by_key(|(target, request)| (*target, request.prev_log_index));
    sent
}

/// Carries a leader's messages to the follower `id` and the answers back, until no more follow.
/// Returns the number of round trips that had a refusal.
fn replicate(leader: &mut Core, follower: &mut Core, id: u64, mut outputs: Outputs) -> usize {
    let mut refused = 0;
    for _ in 0..200 {
        let mut sent = appends(&std::mem::take(&mut outputs));
        sent.retain(|(to, _)| *to == id);
        sent.dedup_by_key(|(_, request)| (request.prev_log_index, request.entries.len()));
        let mut has_refusal = false;
        for (_, request) in sent {
            let (response, _) = follower.handle_append_entries(request);
            has_refusal |= !response.success;
            outputs.extend(leader.handle_append_entries_response(id, response));
        }
        refused += usize::from(has_refusal);
    }
    refused
}

/// The commands that are to be applied, in order.
fn applied(outputs: &Outputs) -> Vec<u32> {
    let mut commands = Vec::new();
    for output in outputs {
        if let RaftOutput::ApplyCommands(entries) = output {
            commands.extend(entries.iter().map(|entry| entry.command));
        }
    }
    commands
}

/// The election timers that are armed, in milliseconds.
fn election_timers(outputs: &Outputs) -> Vec<u128> {
    let armed = |output: &RaftOutput<u32>| match output {
        RaftOutput::ScheduleElectionTimeout(after) => Some(after.as_millis()),
        _ => None,
    };
    outputs.iter().filter_map(armed).collect()
}

/// Returns the terms of a member's entries, after checking that their indices and commands are
/// intact.
#[track_caller]
fn log_of(node: &Core) -> Vec<u64> {
    let terms: Vec<u64> = node.log().iter().map(|entry| entry.term).collect();
    for (got, want) in node.log().iter().zip(entries(1, &terms)) {
        check_eq(
            &format!("Entry {} of the log {terms:?}", want.index),
            got,
            &want,
            "An entry must keep the term, index and command that its leader gave it. (1.7, 1.8)",
        );
    }
    terms
}
