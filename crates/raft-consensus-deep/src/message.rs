//! What members send each other, and what it consists of.

use crate::MembershipManager;

/// One entry of the log.
#[derive(Debug, Clone)]
pub struct LogEntry {
    /// The term of the leader that took the command.
    pub term: u64,
    /// The entry's position in the log, counting from 1.
    pub index: u64,
    /// The command for the state machine.
    pub command: Vec<u8>,
}

/// The state after a committed entry. It replaces all entries up to and including that one.
#[derive(Debug, Clone)]
pub struct Snapshot {
    /// The last entry that it holds.
    pub last_included_index: u64,
    /// The term of that entry.
    pub last_included_term: u64,
    /// The state of the state machine.
    pub data: Vec<u8>,
}

/// A candidate's request for a vote.
#[derive(Debug, Clone)]
pub struct RequestVote {
    /// The candidate's term.
    pub term: u64,
    /// The candidate.
    pub candidate_id: u64,
    /// The index of its last entry.
    pub last_log_index: u64,
    /// The term of its last entry.
    pub last_log_term: u64,
}

/// The answer to a [`RequestVote`].
#[derive(Debug, Clone)]
pub struct RequestVoteResponse {
    /// The voter's term after the request.
    pub term: u64,
    /// Whether the candidate has the vote.
    pub vote_granted: bool,
}

/// A leader's request to append entries. A request without entries is a heartbeat.
#[derive(Debug, Clone)]
pub struct AppendEntries {
    /// The leader's term.
    pub term: u64,
    /// The leader.
    pub leader_id: u64,
    /// The index of the entry before `entries`.
    pub prev_log_index: u64,
    /// The term of that entry.
    pub prev_log_term: u64,
    /// The new entries, without gaps.
    pub entries: Vec<LogEntry>,
    /// The leader's commit index.
    pub leader_commit: u64,
}

/// The answer to [`AppendEntries`] and to [`InstallSnapshot`].
#[derive(Debug, Clone)]
pub struct AppendEntriesResponse {
    /// The follower's term after the request.
    pub term: u64,
    /// Whether the follower has all that the message holds.
    pub success: bool,
    /// After a success, this is the last index that the request covers. After a refusal, it is the
    /// index that the leader should try next as `prev_log_index`.
    pub match_index: Option<u64>,
}

/// A snapshot, sent by a leader that no longer has the entries that a follower lacks.
#[derive(Debug, Clone)]
pub struct InstallSnapshot {
    /// The leader's term.
    pub term: u64,
    /// The leader.
    pub leader_id: u64,
    /// Its last snapshot.
    pub snapshot: Snapshot,
    /// The configuration at the end of the snapshot.
    pub members: MembershipManager,
}

/// Any message between members.
#[derive(Debug, Clone)]
pub enum Message {
    /// Asks for a vote.
    RequestVote(RequestVote),
    /// Answers `RequestVote`.
    RequestVoteResponse(RequestVoteResponse),
    /// Replicates entries.
    AppendEntries(AppendEntries),
    /// Answers `AppendEntries` and `InstallSnapshot`.
    AppendEntriesResponse(AppendEntriesResponse),
    /// Replaces the follower's log.
    InstallSnapshot(InstallSnapshot),
}

impl Message {
    /// The term of the sender.
    pub(crate) fn term(&self) -> u64 {
        match self {
            Self::RequestVote(message) => message.term,
            Self::RequestVoteResponse(message) => message.term,
            Self::AppendEntries(message) => message.term,
            Self::AppendEntriesResponse(message) => message.term,
            Self::InstallSnapshot(message) => message.term,
        }
    }
}
