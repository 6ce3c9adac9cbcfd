//! A member's inputs, outputs and state, in types that the reference and the submission share.

use std::collections::BTreeMap;
use std::fmt::{self, Debug, Display, Formatter};
use std::time::Duration;

/// A `RequestVoteRequest`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Ask {
    pub(super) term: u64,
    pub(super) candidate: u64,
    /// Index and term of the last entry.
    pub(super) last: (u64, u64),
}

/// A `RequestVoteResponse`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Vote {
    pub(super) term: u64,
    pub(super) granted: bool,
}

/// An `AppendEntriesRequest`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Append {
    pub(super) term: u64,
    pub(super) leader: u64,
    /// Index and term of the entry before the new ones.
    pub(super) prev: (u64, u64),
    /// The term and command of each entry.
    pub(super) entries: Vec<(u64, u32)>,
    pub(super) commit: u64,
}

/// An `AppendEntriesResponse`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Appended {
    pub(super) term: u64,
    pub(super) success: bool,
    pub(super) index: Option<u64>,
    pub(super) conflict_term: Option<u64>,
}

#[derive(Debug, Clone)]
pub(super) enum Input {
    ElectionTimeout,
    HeartbeatTimeout,
    Propose(u32),
    RequestVote(Ask),
    VoteOf(u64, Vote),
    AppendEntries(Append),
    AnswerOf(u64, Appended),
}

/// What a member returns.
#[derive(Debug, Default)]
pub(super) struct Outputs {
    pub(super) proposed: Option<u64>,
    pub(super) vote: Option<Vote>,
    pub(super) appended: Option<Appended>,
    pub(super) asks: Vec<(u64, Ask)>,
    pub(super) appends: Vec<(u64, Append)>,
    /// The index and command of each applied entry.
    pub(super) applied: Vec<(u64, u32)>,
    pub(super) election_timer: Option<Duration>,
    pub(super) heartbeat_timer: Option<Duration>,
}

/// The state of a member, as its getters report it.
#[derive(Debug, PartialEq)]
pub(super) struct State {
    pub(super) role: String,
    pub(super) term: u64,
    pub(super) leader: Option<u64>,
    /// Index, term and command of each entry.
    pub(super) log: Vec<(u64, u64, u32)>,
    pub(super) commit: u64,
    pub(super) committed: Vec<u64>,
}

/// The position of a log's last entry. The log with the greater one is more up to date (§5.4.1).
#[derive(PartialEq, PartialOrd)]
pub(super) struct LogEnd {
    pub(super) term: u64,
    pub(super) index: u64,
}

pub(super) trait Member {
    fn new(id: u64, cluster: &[u64]) -> Self
    where
        Self: Sized;
    fn take(&mut self, input: &Input) -> Outputs;
    /// Returns the state without `leader` and `committed`.
    fn shows(&self) -> State;
    /// Returns the state, with `leader` or `committed` if the topic grades that getter.
    fn shows_for(&self, topic: Topic) -> State;
}

/// The criterion that a comparison tests. Each corresponds to a section of the handout.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Topic {
    Roles,
    Elections,
    Voting,
    Timers,
    Following,
    Leading,
    Commitment,
    /// This topic and the next two flag only unsafe steps, so a member may do less than the
    /// reference.
    ElectionSafety,
    LeaderCompleteness,
    StateMachineSafety,
}

/// What a leader has been told about the log of another member, and what it has sent to it.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Known {
    /// The last entry that the member has confirmed in this term.
    pub(super) matched: u64,
    /// The greatest *next* that the handout allows.
    pub(super) next: u64,
    /// The lowest index at which any of the submission's messages to this member started.
    pub(super) first_sent: Option<u64>,
}

/// How one side handled an input, and the topic on which it is being compared.
pub(super) struct Step<'a> {
    pub(super) topic: Topic,
    pub(super) id: u64,
    pub(super) input: &'a Input,
    /// The member's state before the input. `state` is its state afterwards.
    pub(super) before: &'a State,
    pub(super) state: &'a State,
    pub(super) outputs: &'a Outputs,
    /// If the member leads, what it knew about each other member before the input.
    pub(super) known: &'a BTreeMap<u64, Known>,
}

impl Topic {
    pub(super) fn is_safety(self) -> bool {
        matches!(
            self,
            Self::ElectionSafety | Self::LeaderCompleteness | Self::StateMachineSafety
        )
    }
}

impl State {
    pub(super) fn is_follower(&self) -> bool {
        self.role == "Follower"
    }

    pub(super) fn is_candidate(&self) -> bool {
        self.role == "Candidate"
    }

    pub(super) fn is_leader(&self) -> bool {
        self.role == "Leader"
    }

    /// Whether the states differ in anything that the member's next steps depend on.
    pub(super) fn has_diverged_from(&self, other: &Self) -> bool {
        (&self.role, self.term, &self.log, self.commit)
            != (&other.role, other.term, &other.log, other.commit)
    }

    /// The term of each entry.
    pub(super) fn terms(&self) -> Vec<u64> {
        self.log.iter().map(|&(_, term, _)| term).collect()
    }

    pub(super) fn log_end(&self) -> LogEnd {
        let (index, term, _) = self.log.last().copied().unwrap_or_default();
        LogEnd { term, index }
    }
}

impl Ask {
    pub(super) fn log_end(&self) -> LogEnd {
        let (index, term) = self.last;
        LogEnd { term, index }
    }
}

impl Append {
    pub(super) fn prev_index(&self) -> u64 {
        self.prev.0
    }

    /// The index of the message's last entry.
    pub(super) fn end(&self) -> u64 {
        self.prev_index().saturating_add(self.entries.len() as u64)
    }
}

impl Outputs {
    pub(super) fn appends_to(&self, to: u64) -> impl Iterator<Item = &Append> {
        let sent = self.appends.iter();
        sent.filter_map(move |(target, append)| (*target == to).then_some(append))
    }

    pub(super) fn asks_to(&self, to: u64) -> impl Iterator<Item = &Ask> {
        let sent = self.asks.iter();
        sent.filter_map(move |(target, ask)| (*target == to).then_some(ask))
    }

    pub(super) fn grants_vote(&self) -> bool {
        self.vote.as_ref().is_some_and(|vote| vote.granted)
    }
}

/// Writes a struct literal, abbreviating fields that are 0, `None` or empty to `..`. Ids and
/// `conflict_index` are always shown, since those values are meaningful there.
fn write_struct(f: &mut Formatter<'_>, name: &str, fields: &[(&str, &dyn Debug)]) -> fmt::Result {
    let mut shown = Vec::new();
    for (field, value) in fields {
        let value = format!("{value:?}");
        let is_default = ["0", "None", "[]"].contains(&value.as_str());
        if !is_default || ["candidate_id", "leader_id", "conflict_index"].contains(field) {
            shown.push(format!("{field}: {value}"));
        }
    }
    if shown.len() < fields.len() {
        shown.push("..".to_owned());
    }
    write!(f, "{name} {{ {} }}", shown.join(", "))
}

/// The index and term of an entry, for printing.
struct Entry(u64, u64);

impl Debug for Entry {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{{ index: {}, term: {} }}", self.0, self.1)
    }
}

impl Display for Ask {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let fields: [(&str, &dyn Debug); 4] = [
            ("term", &self.term),
            ("candidate_id", &self.candidate),
            ("last_log_index", &self.last.0),
            ("last_log_term", &self.last.1),
        ];
        write_struct(f, "RequestVoteRequest", &fields)
    }
}

impl Display for Append {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let mut entries = Vec::new();
        for (offset, (term, _)) in (1..).zip(&self.entries) {
            entries.push(Entry(self.prev_index().saturating_add(offset), *term));
        }
        let fields: [(&str, &dyn Debug); 6] = [
            ("term", &self.term),
            ("leader_id", &self.leader),
            ("prev_log_index", &self.prev_index()),
            ("prev_log_term", &self.prev.1),
            ("entries", &entries),
            ("leader_commit", &self.commit),
        ];
        write_struct(f, "AppendEntriesRequest", &fields)
    }
}

impl Display for Appended {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let fields: [(&str, &dyn Debug); 4] = [
            ("term", &self.term),
            ("success", &self.success),
            ("conflict_index", &self.index),
            ("conflict_term", &self.conflict_term),
        ];
        write_struct(f, "AppendEntriesResponse", &fields)
    }
}

/// The call as a student would write it.
impl Display for Input {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::ElectionTimeout => f.write_str("raft.on_election_timeout()"),
            Self::HeartbeatTimeout => f.write_str("raft.on_heartbeat_timeout()"),
            Self::Propose(command) => write!(f, "raft.propose({command})"),
            Self::RequestVote(ask) => write!(f, "raft.handle_request_vote({ask})"),
            Self::VoteOf(from, Vote { term, granted }) => write!(
                f,
                "raft.handle_request_vote_response({from}, RequestVoteResponse {{ term: {term}, \
                 vote_granted: {granted} }})"
            ),
            Self::AppendEntries(append) => write!(f, "raft.handle_append_entries({append})"),
            Self::AnswerOf(from, answer) => {
                write!(f, "raft.handle_append_entries_response({from}, {answer})")
            }
        }
    }
}

impl Display for State {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let terms = self.terms();
        write!(f, "a {} in term {}", self.role, self.term)?;
        if !terms.is_empty() {
            write!(f, " with entries of the terms {terms:?}")?;
        }
        Ok(())
    }
}
