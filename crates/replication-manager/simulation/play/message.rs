//! The calls between managers that the player can deliver, delay or drop.

use std::fmt;

use replication_manager::{AppendReply, AppendRequest, BallotReply, BallotRequest, NodeId};
use stories::{CallId, list};

use super::status::value_of;

#[derive(Clone)]
pub(crate) enum Message {
    Request(CallId, Request),
    Response(CallId, Response),
}

#[derive(Clone)]
pub(crate) enum Request {
    Append(AppendRequest),
    Ballot(BallotRequest),
    Nominate,
}

#[derive(Clone)]
pub(crate) enum Response {
    Append(AppendReply),
    Ballot(BallotReply),
    Nominate(Option<NodeId>),
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Request(_, request) => write!(f, "{request}"),
            Self::Response(_, response) => write!(f, "{response}"),
        }
    }
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Append(probe) if probe.entries.is_empty() => {
                write!(f, "probe LSN {}, epoch {}", probe.prev_lsn.0, probe.epoch.0)
            }
            Self::Append(append) => {
                let values = list(append.entries.iter().map(|entry| value_of(&entry.record)));
                let lsn = append.prev_lsn.0 + 1;
                write!(f, "append {values} at LSN {lsn}, epoch {}", append.epoch.0)
            }
            Self::Ballot(ballot) => {
                write!(
                    f,
                    "ballot for epoch {}, last LSN {}",
                    ballot.epoch.0, ballot.last_lsn.0
                )
            }
            Self::Nominate => f.write_str("nominate"),
        }
    }
}

impl fmt::Display for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Append(reply) if reply.accepted => write!(f, "acknowledge LSN {}", reply.lsn.0),
            Self::Append(reply) => write!(f, "append refused, epoch {}", reply.epoch.0),
            Self::Ballot(reply) if reply.granted => f.write_str("vote granted"),
            Self::Ballot(_) => f.write_str("vote refused"),
            Self::Nominate(Some(primary)) => write!(f, "node {} leads", primary.0),
            Self::Nominate(None) => f.write_str("not elected"),
        }
    }
}
