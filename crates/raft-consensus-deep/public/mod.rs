//! The tests that come with the exercise: enough to start with, not enough to be sure.

// generated: modules
mod answers;
mod members;
mod rules;
mod syllabus;
// end generated

use crate::{AppendEntries, LogEntry, RequestVote};

/// The request of a candidate whose log ends at (index, term).
fn vote_request(term: u64, candidate_id: u64, last: (u64, u64)) -> RequestVote {
    let (last_log_index, last_log_term) = last;
    RequestVote {
        term,
        candidate_id,
        last_log_index,
        last_log_term,
    }
}

/// A message of member 1 with `count` empty entries of its term, after the entry at (index, term).
fn append_request(term: u64, previous: (u64, u64), count: u64) -> AppendEntries {
    let (prev_log_index, prev_log_term) = previous;
    let entries = (1..=count).map(|offset| LogEntry {
        term,
        index: prev_log_index + offset,
        command: Vec::new(),
    });
    AppendEntries {
        term,
        leader_id: 1,
        prev_log_index,
        prev_log_term,
        entries: entries.collect(),
        leader_commit: 0,
    }
}
