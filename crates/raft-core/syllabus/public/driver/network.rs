//! The messages between the nodes, the faults that they meet, and a trace of the latest calls.

use std::collections::VecDeque;
use std::fmt::{self, Display};
use std::rc::Rc;
use std::time::Duration;

use super::rules::Command;
use crate::NodeId;
use crate::{AppendEntriesRequest, AppendEntriesResponse, RequestVoteRequest, RequestVoteResponse};

/// The trace remembers this many calls.
const MAX_TRACE_LEN: usize = 100;
/// A failure shows this many of them.
const CALLS_SHOWN: usize = 8;

/// The network during one step.
#[derive(Debug, Clone)]
pub struct Network {
    /// Requests reach only these nodes.
    pub reachable: Vec<NodeId>,
    /// The answers of this node are held back.
    pub slow: Option<NodeId>,
    pub carries_entries: bool,
}

#[derive(Debug, Clone)]
pub enum Message {
    Vote(RequestVoteRequest),
    VoteAnswer(RequestVoteResponse),
    Append(AppendEntriesRequest<Command>),
    AppendAnswer(AppendEntriesResponse),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Topic {
    Votes,
    Entries,
}

impl Message {
    pub fn topic(&self) -> Topic {
        match self {
            Self::Vote(_) | Self::VoteAnswer(_) => Topic::Votes,
            Self::Append(_) | Self::AppendAnswer(_) => Topic::Entries,
        }
    }
}

impl Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Vote(request) => write!(f, "{request:?}"),
            Self::VoteAnswer(answer) => write!(f, "{answer:?}"),
            Self::AppendAnswer(answer) => write!(f, "{answer:?}"),
            Self::Append(request) => write!(
                f,
                "an AppendEntries of term {} with {} entries after index {}, and leader_commit {}",
                request.term,
                request.entries.len(),
                request.prev_log_index,
                request.leader_commit
            ),
        }
    }
}

#[derive(Clone)]
pub struct Envelope {
    pub from: NodeId,
    pub to: NodeId,
    pub message: Message,
    /// Whether this is a late or repeated message, or the answer to one.
    pub is_late: bool,
}

/// A call on a node.
pub enum Call {
    ElectionTimeout,
    HeartbeatTimeout,
    Propose(usize),
    Handle(Rc<Envelope>),
}

/// The latest calls, each with its node and the election timeout that it has scheduled.
#[derive(Default)]
pub struct Trace(VecDeque<(NodeId, Call, Option<Duration>)>);

impl Trace {
    pub fn push(&mut self, id: NodeId, call: Call, timeout: Option<Duration>) {
        if self.0.len() == MAX_TRACE_LEN {
            self.0.pop_front();
        }
        self.0.push_back((id, call, timeout));
    }

    /// Lists the last calls on the nodes `ids`.
    pub fn describe(&self, ids: &[NodeId]) -> String {
        let calls: Vec<_> = self.0.iter().filter(|(id, ..)| ids.contains(id)).collect();
        let mut text = format!("\n  These were the last calls on {ids:?}:");
        for (id, call, timeout) in &calls[calls.len().saturating_sub(CALLS_SHOWN)..] {
            text += &match call {
                Call::ElectionTimeout => format!("\n    {id}: on_election_timeout"),
                Call::HeartbeatTimeout => format!("\n    {id}: on_heartbeat_timeout"),
                Call::Propose(count) => format!("\n    {id}: {count} × propose"),
                Call::Handle(it) => format!("\n    {id}, from {}: {}", it.from, it.message),
            };
            if let Some(timeout) = timeout {
                text += &format!(", which sets its election timer to {timeout:?}");
            }
        }
        text
    }
}
