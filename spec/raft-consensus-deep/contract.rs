use std::collections::{HashMap, HashSet};

#[derive(Debug, Clone)]
pub struct RaftElection {
    pub current_term: u64,
    pub voted_for: Option<u64>,
    pub state: RaftState,
    /* private */
}

impl RaftElection {
    /// A follower in term 0, in a cluster of fixed size.
    pub fn new(node_id: u64, cluster_size: usize) -> Self;

    pub fn set_last_log(&mut self, index: u64, term: u64);

    pub fn set_members(&mut self, members: &MembershipManager);

    pub fn start_election(&mut self) -> RequestVote;

    pub fn handle_request_vote(&mut self, request: &RequestVote) -> RequestVoteResponse;

    /// Handles the answer of `from`. Returns whether this vote wins the election.
    pub fn handle_vote_response(&mut self, from: u64, response: &RequestVoteResponse) -> bool;
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RaftState {
    Follower,
    Candidate,
    Leader,
}

#[derive(Debug, Clone)]
pub struct LogEntry {
    pub term: u64,
    pub index: u64,
    pub command: Vec<u8>,
}

#[derive(Debug, Clone, Default)]
pub struct RaftLog {
    pub entries: Vec<LogEntry>,
    /// The last entry that is known to be committed.
    pub commit_index: u64,
    /// The last entry that has been applied to the state machine.
    pub last_applied: u64,
    /* private */
}

impl RaftLog {
    pub fn new() -> Self;

    /// The index of the first entry after the snapshot, whether it exists yet or not.
    pub fn first_index(&self) -> u64;

    /// The index of the last entry, which may be in the snapshot, or 0 if there has never been one.
    pub fn last_index(&self) -> u64;

    /// The term of the entry at `index`. This also works for the snapshot's last entry, and for
    /// index 0, whose term is 0.
    pub fn term_at(&self, index: u64) -> Option<u64>;

    /// Appends a command of this term, and returns its index.
    pub fn append(&mut self, term: u64, command: Vec<u8>) -> u64;

    /// Handles entries from a leader. `current_term` is the follower's term, after it has adopted
    /// the request's term if that was newer.
    pub fn handle_append_entries(
        &mut self,
        request: &AppendEntries,
        current_term: u64,
    ) -> AppendEntriesResponse;
}

/// The state after a committed entry. It replaces all entries up to and including that one.
#[derive(Debug, Clone)]
pub struct Snapshot {
    pub last_included_index: u64,
    pub last_included_term: u64,
    pub data: Vec<u8>,
}

#[derive(Debug, Clone)]
pub struct SnapshotManager {
    pub snapshot: Option<Snapshot>,
    /* private */
}

impl SnapshotManager {
    pub fn new(threshold: usize) -> Self;

    pub fn create_snapshot(&mut self, log: &mut RaftLog, state_data: Vec<u8>);

    pub fn install_snapshot(&mut self, snapshot: Snapshot);

    /// Returns whether the snapshot was new.
    pub fn install(&mut self, snapshot: Snapshot, log: &mut RaftLog) -> bool;
}

/// A configuration: one set of members, or two while one replaces the other.
#[derive(Debug, Clone)]
pub struct MembershipManager {
    /// The members. During a change, these are the old members.
    pub current_config: HashSet<u64>,
    /// The new members during a change.
    pub pending_config: Option<HashSet<u64>>,
    /// Whether a change is in progress, so that decisions need a majority of both sets.
    pub joint_consensus: bool,
}

impl MembershipManager {
    pub fn new(initial: HashSet<u64>) -> Self;

    pub fn start_change(&mut self, change: ConfigChange) -> bool;

    pub fn change_to(&mut self, members: HashSet<u64>) -> bool;

    pub fn commit_change(&mut self);

    pub fn has_quorum(&self, votes: &HashSet<u64>) -> bool;

    /// Returns the last index that a quorum holds. `matched` maps each server to its last index.
    pub fn committed_index(&self, matched: &HashMap<u64, u64>) -> u64;
}

#[derive(Debug, Clone)]
pub enum ConfigChange {
    AddServer(u64),
    RemoveServer(u64),
}

#[derive(Debug, Clone)]
pub struct RaftMember { /* private */ }

impl RaftMember {
    /// Starts a member from its disk, either for the first time or after a crash.
    pub fn start(id: u64, disk: Disk) -> Self;

    /// Tells the member that 10 ms have passed.
    pub fn tick(&mut self) -> Vec<Effect>;

    pub fn receive(&mut self, from: u64, message: Message) -> Vec<Effect>;

    pub fn propose(&mut self, command: Vec<u8>) -> Vec<Effect>;

    pub fn change_members(&mut self, members: HashSet<u64>) -> Vec<Effect>;

    /// `data` is the state after the last applied entry.
    pub fn take_snapshot(&mut self, data: Vec<u8>) -> Vec<Effect>;

    pub fn state(&self) -> RaftState;

    pub fn current_term(&self) -> u64;

    pub fn commit_index(&self) -> u64;

    /// The last configuration in its log, committed or not.
    pub fn members(&self) -> &MembershipManager;
}

/// All that a member has after a crash.
#[derive(Debug, Clone)]
pub struct Disk {
    pub current_term: u64,
    pub voted_for: Option<u64>,
    pub snapshot: Option<Snapshot>,
    /// The configuration at the end of the snapshot, or the first configuration if there is no
    /// snapshot.
    pub members: MembershipManager,
    pub entries: Vec<LogEntry>,
}

impl Disk {
    /// The disk of a new member. `members` lists the founding members of a new cluster, and is
    /// empty for a server that joins an existing one.
    pub fn new(members: HashSet<u64>) -> Self;
}

#[derive(Debug, Clone)]
pub enum Effect {
    /// Change the disk, and wait until that is durable.
    Write(Write),
    Send {
        to: u64,
        message: Message,
    },
    /// Apply a committed command to the state machine.
    Apply {
        index: u64,
        command: Vec<u8>,
    },
    /// Replace the state machine's state by the data of a snapshot.
    Load(Vec<u8>),
}

/// One change of the disk: after a crash it is there completely or not at all.
#[derive(Debug, Clone)]
pub enum Write {
    /// Replaces the term and the vote.
    Vote {
        current_term: u64,
        voted_for: Option<u64>,
    },
    /// Removes the stored entries from the index of the first new entry onwards, and then appends
    /// the new entries.
    Entries(Vec<LogEntry>),
    /// Replaces the snapshot, its configuration and the whole log.
    Snapshot {
        snapshot: Snapshot,
        members: MembershipManager,
        entries: Vec<LogEntry>,
    },
}

#[derive(Debug, Clone)]
pub enum Message {
    RequestVote(RequestVote),
    RequestVoteResponse(RequestVoteResponse),
    AppendEntries(AppendEntries),
    AppendEntriesResponse(AppendEntriesResponse),
    InstallSnapshot(InstallSnapshot),
}

#[derive(Debug, Clone)]
pub struct RequestVote {
    pub term: u64,
    pub candidate_id: u64,
    pub last_log_index: u64,
    pub last_log_term: u64,
}

#[derive(Debug, Clone)]
pub struct RequestVoteResponse {
    pub term: u64,
    pub vote_granted: bool,
}

#[derive(Debug, Clone)]
pub struct AppendEntries {
    pub term: u64,
    pub leader_id: u64,
    pub prev_log_index: u64,
    pub prev_log_term: u64,
    pub entries: Vec<LogEntry>,
    pub leader_commit: u64,
}

/// The answer to [`AppendEntries`] and to [`InstallSnapshot`].
#[derive(Debug, Clone)]
pub struct AppendEntriesResponse {
    pub term: u64,
    pub success: bool,
    /// After a success, this is the last index that the request covers. After a refusal, it is the
    /// index that the leader should try next as `prev_log_index`.
    pub match_index: Option<u64>,
}

#[derive(Debug, Clone)]
pub struct InstallSnapshot {
    pub term: u64,
    pub leader_id: u64,
    pub snapshot: Snapshot,
    /// The configuration at the end of the snapshot.
    pub members: MembershipManager,
}
