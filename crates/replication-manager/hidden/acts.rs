//! The concrete steps of a comparison of nodes that are not started, and their text in a report.

use std::fmt::{self, Display};

use tokio::time::Duration;

use super::calls::PEERS;
use super::reference::{AppendRequest, BallotRequest, HeartbeatRequest, LogEntry};

/// A step that both sides of the comparison perform.
#[derive(Clone)]
pub(super) enum Act {
    /// The peers learn of this epoch.
    Announce(u64),
    /// The listed nodes receive an append.
    Append(Vec<u64>, AppendRequest),
    /// The listed nodes receive a heartbeat.
    Heartbeat(Vec<u64>, Box<HeartbeatRequest>),
    Ballot(BallotRequest),
    /// A call of `vote`, with the candidate and its LSN.
    Vote(u64, u64),
    StartElection,
    AutoFailover,
    Promote,
    Demote,
    Replicate(LogEntry),
    /// The listed peers become unreachable, and all others reachable.
    Cut(Vec<u64>),
    Wait(Duration),
}

impl Act {
    /// Whether the node may stand for election in this step.
    pub(super) fn is_election(&self) -> bool {
        matches!(self, Act::StartElection | Act::AutoFailover | Act::Promote)
    }

    /// Whether the node calls its peers in this step.
    pub(super) fn calls_peers(&self) -> bool {
        self.is_election() || matches!(self, Act::Demote)
    }

    /// The rule for the role and the epoch of the node afterwards.
    pub(super) fn rule(&self) -> &'static str {
        match self {
            Act::Append(..) | Act::Heartbeat(..) => {
                "A node that sees a newer epoch adopts it and stops leading. A node follows the \
                 primary of its current epoch. A message from an older epoch changes nothing. \
                 (1.4)"
            }
            Act::Ballot(_) | Act::Vote(..) => {
                "A voter adopts a ballot's epoch if that epoch is newer than the voter's. A voter \
                 that knows a living primary keeps its epoch. (1.4, 1.7)"
            }
            Act::StartElection | Act::AutoFailover => {
                "A node adopts the highest epoch in the answers to its heartbeats. It stands for \
                 election in the next epoch only if both of these hold: a majority answers, and no \
                 node knows a living primary. (1.4, 1.7)"
            }
            Act::Promote => {
                "`promote()` holds an election unless a living primary is known. If too few nodes \
                 answer, the node becomes `Primary` without a new epoch, and `is_confirmed()` is \
                 false. (1.4, 1.7)"
            }
            Act::Demote => {
                "`demote()` makes a primary a replica and sends heartbeats. If an answer carries \
                 a newer epoch, the node adopts it. (1.4, 1.14)"
            }
            Act::Announce(_) | Act::Replicate(_) | Act::Cut(_) | Act::Wait(_) => {
                "This step sends no message to the node, so its role and epoch must stay the \
                 same. The node with the highest priority starts as an unconfirmed `Primary` in \
                 epoch 0. (1.3, 1.4, 1.13)"
            }
        }
    }
}

impl Display for Act {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Act::Announce(epoch) => write!(f, "the nodes {PEERS:?} learn of epoch {epoch}"),
            Act::Append(to, request) => {
                let position = |entry: &LogEntry| (entry.epoch.0, entry.record.lsn.0);
                let entries: Vec<_> = request.entries.iter().map(position).collect();
                let epoch = request.epoch.0;
                let primary = request.primary.0;
                let prev = (request.prev_epoch.0, request.prev_lsn.0);
                write!(
                    f,
                    "on_append() at {to:?} from node {primary} in epoch {epoch}: after (epoch, \
                     LSN) {prev:?}, the entries {entries:?}"
                )
            }
            Act::Heartbeat(to, request) => write!(
                f,
                "on_heartbeat() at {to:?} from node {}, {:?} in epoch {} with applied_lsn {}",
                request.node_id.0, request.role, request.epoch.0, request.applied_lsn.0
            ),
            Act::Ballot(request) => write!(
                f,
                "on_ballot() from node {} in epoch {}, whose log ends at (epoch, LSN) {:?}",
                request.candidate.0,
                request.epoch.0,
                (request.last_epoch.0, request.last_lsn.0)
            ),
            Act::Vote(candidate, lsn) => write!(f, "vote(NodeId({candidate}), Lsn({lsn}))"),
            Act::StartElection => f.write_str("start_election()"),
            Act::AutoFailover => f.write_str("auto_failover()"),
            Act::Promote => f.write_str("promote()"),
            Act::Demote => f.write_str("demote()"),
            Act::Replicate(entry) => write!(f, "replicate() of LSN {}", entry.record.lsn.0),
            Act::Cut(cut) => write!(f, "from now on, calls to {cut:?} of {PEERS:?} fail"),
            Act::Wait(time) => write!(f, "{time:?} pass"),
        }
    }
}
