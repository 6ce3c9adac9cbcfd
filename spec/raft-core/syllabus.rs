//! The core of Raft. `README.md` describes the task.

use std::collections::HashMap;
use std::time::Duration;

pub type NodeId = u64;

pub type Term = u64;

pub type LogIndex = u64;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RaftState {
    Follower,
    Candidate,
    Leader,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogEntry<C: Clone> {
    pub term: Term,
    pub index: LogIndex,
    pub command: C,
}

#[derive(Debug, Clone)]
pub struct RaftConfig {
    pub node_id: NodeId,
    /// The ids of all nodes, including this one.
    pub cluster: Vec<NodeId>,
    /// The shortest election timeout, in milliseconds.
    pub election_timeout_min: u64,
    /// The longest election timeout, in milliseconds.
    pub election_timeout_max: u64,
    /// The time between two heartbeats, in milliseconds.
    pub heartbeat_interval: u64,
}

#[derive(Debug, Clone)]
pub struct RequestVoteRequest {
    pub term: Term,
    pub candidate_id: NodeId,
    pub last_log_index: LogIndex,
    pub last_log_term: Term,
}

#[derive(Debug, Clone)]
pub struct RequestVoteResponse {
    pub term: Term,
    pub vote_granted: bool,
}

#[derive(Debug, Clone)]
pub struct AppendEntriesRequest<C: Clone> {
    pub term: Term,
    pub leader_id: NodeId,
    pub prev_log_index: LogIndex,
    pub prev_log_term: Term,
    pub entries: Vec<LogEntry<C>>,
    pub leader_commit: LogIndex,
}

#[derive(Debug, Clone)]
pub struct AppendEntriesResponse {
    pub term: Term,
    pub success: bool,
    /// A hint that lets the leader go back faster after a refusal.
    pub conflict_index: Option<LogIndex>,
    pub conflict_term: Option<Term>,
}

#[derive(Debug, Clone)]
pub enum RaftOutput<C: Clone> {
    SendRequestVote { target: NodeId, request: RequestVoteRequest },
    SendAppendEntries { target: NodeId, request: AppendEntriesRequest<C> },
    /// Committed entries, which the caller applies to its state machine.
    ApplyCommands(Vec<LogEntry<C>>),
    ScheduleElectionTimeout(Duration),
    ScheduleHeartbeat(Duration),
}

pub struct RaftCore<C: Clone> {
    /* private fields of your choice */
    // starter: log: Vec<LogEntry<C>>,
}

impl<C: Clone + PartialEq> RaftCore<C> {
    /// Creates a follower in term 0, with an empty log.
    pub fn new(config: RaftConfig) -> Self;

    /// Returns the node's role.
    pub fn state(&self) -> RaftState;

    /// Returns the newest term that the node has seen.
    pub fn current_term(&self) -> Term;

    /// Returns the leader of the current term, if the node knows it.
    pub fn leader_id(&self) -> Option<NodeId>;

    /// Returns the index of the last entry that the node knows to be committed, or 0.
    pub fn commit_index(&self) -> LogIndex;

    /// Starts an election in the next term, unless the node is the leader.
    pub fn on_election_timeout(&mut self) -> Vec<RaftOutput<C>>;

    /// Makes a leader send each other node the entries that it may lack.
    pub fn on_heartbeat_timeout(&mut self) -> Vec<RaftOutput<C>>;

    /// Grants or refuses a vote, and returns the answer with any other outputs.
    pub fn handle_request_vote(
        &mut self,
        request: RequestVoteRequest,
    ) -> (RequestVoteResponse, Vec<RaftOutput<C>>);

    /// Counts the vote of the node `from`, which may make this node the leader.
    pub fn handle_request_vote_response(
        &mut self,
        from: NodeId,
        response: RequestVoteResponse,
    ) -> Vec<RaftOutput<C>>;

    /// Adds a leader's entries if they fit the log, and returns the answer with any other outputs.
    pub fn handle_append_entries(
        &mut self,
        request: AppendEntriesRequest<C>,
    ) -> (AppendEntriesResponse, Vec<RaftOutput<C>>);

    /// Records what the follower `from` holds, which may commit entries.
    pub fn handle_append_entries_response(
        &mut self,
        from: NodeId,
        response: AppendEntriesResponse,
    ) -> Vec<RaftOutput<C>>;

    /// Returns the command's index in the log, or `None` if this node is not the leader.
    pub fn propose(&mut self, command: C) -> Option<LogIndex>;

    /// Whether `commit_index` has reached `index`.
    pub fn is_committed(&self, index: LogIndex) -> bool;

    /// Returns all entries, whether or not they are committed. The first has the index 1.
    pub fn log(&self) -> &[LogEntry<C>];
}
