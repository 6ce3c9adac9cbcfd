//! Turns drawn calls into messages that a real cluster could have sent, and knows where the handout leaves the outcome open.

use std::fmt::{self, Display};

use tokio::time::Duration;

use super::ELECTION;
use super::calls::{Call, NODE, PEERS, PRIMARIES, Topic};
use super::nodes::{Shown, entry, heartbeat};
use super::reference::{
    AppendRequest, BallotRequest, Epoch, HeartbeatRequest, LogEntry, Lsn, NodeId, NodeRole,
};

/// A node that was elected.
#[derive(Debug, Clone)]
struct Lead {
    id: u64,
    epoch: u64,
    log: Vec<LogEntry>,
}

impl Lead {
    fn write(&mut self, count: usize) {
        for _ in 0..count {
            let lsn = self.log.len() as u64 + 1;
            // Equal data do not make equal entries.
            let text = if lsn == 2 {
                String::new()
            } else {
                format!("{lsn} of epoch {}", self.epoch)
            };
            self.log.push(entry(self.epoch, lsn, &text));
        }
    }

    /// Epoch and LSN of the last entry that is left without the last ones.
    fn end(&self, without: usize) -> (u64, u64) {
        let left = self.log.len().saturating_sub(without);
        let last = self.log[..left].last();
        last.map_or((0, 0), |entry| (entry.epoch.0, entry.record.lsn.0))
    }
}

/// What happens to both sides.
#[derive(Clone)]
pub(super) enum Act {
    Announce(u64),
    Append(Vec<u64>, AppendRequest),
    Heartbeat(Vec<u64>, Box<HeartbeatRequest>),
    Ballot(BallotRequest),
    Vote(u64, u64),
    StartElection,
    AutoFailover,
    Promote,
    Demote,
    Replicate(LogEntry),
    Cut(Vec<u64>),
    Wait(Duration),
}

impl Act {
    /// Whether the node may stand for election in it.
    fn is_election(&self) -> bool {
        matches!(self, Act::StartElection | Act::AutoFailover | Act::Promote)
    }

    /// Whether the node calls its peers in it.
    pub(super) fn calls_peers(&self) -> bool {
        self.is_election() || matches!(self, Act::Demote)
    }

    /// The rule for the role and the epoch of the node afterwards.
    pub(super) fn rule(&self) -> &'static str {
        match self {
            Act::Append(..) | Act::Heartbeat(..) => {
                "A node that sees a newer epoch adopts it and stops leading. A node follows the primary of its \
                 current epoch. A message from an older epoch changes nothing. (1.4)"
            }
            Act::Ballot(_) | Act::Vote(..) => {
                "A voter adopts a ballot's epoch if that epoch is newer than the voter's. A voter that knows a \
                 living primary keeps its epoch. (1.4, 1.7)"
            }
            Act::StartElection | Act::AutoFailover => {
                "A node adopts the highest epoch in the answers to its heartbeats. It stands for election in the \
                 next epoch only if both of these hold: a majority answers, and no node knows a living primary. \
                 (1.4, 1.7)"
            }
            Act::Promote => {
                "`promote()` holds an election unless a living primary is known. If too few nodes answer, the \
                 node becomes `Primary` without a new epoch, and `is_confirmed()` is false. (1.4, 1.7)"
            }
            Act::Demote => {
                "`demote()` makes a primary a replica and sends heartbeats. If an answer carries a newer epoch, \
                 the node adopts it. (1.4, 1.14)"
            }
            Act::Announce(_) | Act::Replicate(_) | Act::Cut(_) | Act::Wait(_) => {
                "This step sends no message to the node, so its role and epoch must stay the same. The node with \
                 the highest priority starts as an unconfirmed `Primary` in epoch 0. (1.3, 1.4, 1.13)"
            }
        }
    }
}

impl Display for Act {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Act::Announce(epoch) => write!(f, "the nodes {PEERS:?} learn of epoch {epoch}"),
            Act::Append(to, request) => {
                let place = |entry: &LogEntry| (entry.epoch.0, entry.record.lsn.0);
                let entries: Vec<_> = request.entries.iter().map(place).collect();
                let (epoch, primary) = (request.epoch.0, request.primary.0);
                let prev = (request.prev_epoch.0, request.prev_lsn.0);
                write!(
                    f,
                    "on_append() at {to:?} from node {primary} in epoch {epoch}: after (epoch, LSN) {prev:?}, the \
                     entries {entries:?}"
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

/// The other nodes' histories, and what the reference showed last.
pub(super) struct Script {
    leads: Vec<Lead>,
    highest_epoch: u64,
    /// The highest epoch of a ballot that the node has received.
    highest_ballot: u64,
    pub(super) node: Shown,
    pub(super) now: Duration,
    /// Id and epoch of the primary that the node heard last, and when.
    heard: Option<(u64, u64, Duration)>,
    /// When any node heard a primary.
    signs_of_life: Vec<Duration>,
    /// When the node last left the election to another one: by a vote, a nomination or `demote`.
    pub(super) yielded: Option<Duration>,
}

impl Script {
    /// `node` is what the reference shows at first.
    pub(super) fn new(node: Shown) -> Self {
        Self {
            leads: vec![Lead {
                id: PRIMARIES[0],
                epoch: 1,
                log: Vec::new(),
            }],
            highest_epoch: 1,
            highest_ballot: 0,
            node,
            now: Duration::ZERO,
            heard: None,
            signs_of_life: Vec::new(),
            yielded: None,
        }
    }

    fn lead(&self, back: usize) -> usize {
        self.leads.len() - 1 - back % self.leads.len()
    }

    /// Whether the node may know a living primary of an epoch that is over: the handout does not say whether that one
    /// still counts.
    pub(super) fn is_unclear(&self, act: &Act) -> bool {
        let newest = match act {
            // The node learns the epochs of its peers.
            _ if act.calls_peers() => self.highest_epoch,
            Act::Heartbeat(_, request) if request.role != NodeRole::Primary => request.epoch.0,
            _ => 0,
        };
        self.heard.is_some_and(|(_, epoch, at)| {
            epoch < newest.max(self.node.epoch) && self.now.saturating_sub(at) < ELECTION
        })
    }

    /// Whether the handout allows more than one role, epoch or log after the act.
    pub(super) fn leaves_state_open(&self, act: &Act) -> bool {
        // A newer epoch ends a lead, but it may or may not end the role of a primary that is not elected.
        let is_unelected = self.node.role == "Primary" && !self.node.is_elected;
        match act {
            // A primary may send heartbeats, stand or step down although it is not started.
            Act::Wait(_) | Act::Replicate(_) => true,
            Act::Ballot(_) => is_unelected,
            Act::Heartbeat(_, request) if request.role != NodeRole::Primary => {
                is_unelected && request.epoch.0 > self.node.epoch
            }
            // The epoch of a ballot that the node has not adopted may count as seen.
            _ if act.is_election() && self.highest_ballot > self.node.epoch => true,
            _ => act.is_election() && is_unelected && self.highest_epoch > self.node.epoch,
        }
    }

    /// Whether a node may stop taking a primary for alive within this time.
    pub(super) fn primary_expires_within(&self, time: Duration) -> bool {
        let mut ends = self.signs_of_life.iter().map(|&at| at + ELECTION);
        ends.any(|end| self.now < end && end <= self.now + time)
    }

    /// Whether the message of this primary is a late one of the node that is followed now. It may count as a sign of life.
    fn is_late(&self, lead: &Lead) -> bool {
        lead.epoch < self.node.epoch && self.heard.is_some_and(|(id, ..)| id == lead.id)
    }

    pub(super) fn plan(&mut self, call: &Call, topic: Topic) -> Vec<Act> {
        let mut acts = Vec::new();
        let epoch = self.node.epoch;
        match call {
            Call::Append { primary, .. } | Call::Heartbeat { primary, .. }
                if !matches!(topic, Topic::Log | Topic::Answers)
                    && self.is_late(&self.leads[self.lead(*primary)]) => {}
            Call::NewPrimary {
                id,
                log_of,
                without,
                writes,
            } => {
                let before = &self.leads[self.lead(*log_of)];
                let kept = before.log.len().saturating_sub(*without);
                let mut lead = Lead {
                    id: *id,
                    epoch: self.highest_epoch.max(epoch)
                        + if *writes == 3 { (1 << 32) - 1 } else { 1 },
                    log: before.log[..kept].to_vec(),
                };
                lead.write(*writes);
                self.highest_epoch = lead.epoch;
                // A majority has voted in its epoch.
                acts.push(Act::Announce(lead.epoch));
                self.leads.push(lead);
            }
            Call::Append {
                primary,
                writes,
                last,
                count,
                gap,
                to,
            } => {
                let lead = self.lead(*primary);
                self.leads[lead].write(*writes);
                let lead = &self.leads[lead];
                let start = lead.log.len().saturating_sub(*last);
                let end = lead.log.len().min(start + count);
                let mut entries = lead.log[start..end].to_vec();
                if *gap && entries.len() > 2 {
                    entries.remove(writes % (entries.len() - 1));
                }
                let (prev_epoch, prev_lsn) = lead.end(lead.log.len() - start);
                let request = AppendRequest {
                    primary: NodeId(lead.id),
                    epoch: Epoch(lead.epoch),
                    prev_lsn: Lsn(prev_lsn),
                    prev_epoch: Epoch(prev_epoch),
                    entries,
                };
                self.hear(lead.id, lead.epoch, to);
                acts.push(Act::Append(to.clone(), request));
            }
            Call::Heartbeat { primary, to } => {
                let lead = &self.leads[self.lead(*primary)];
                let beat = heartbeat(lead.id, NodeRole::Primary, lead.epoch, lead.end(0));
                self.hear(lead.id, lead.epoch, to);
                acts.push(Act::Heartbeat(to.clone(), Box::new(beat)));
            }
            Call::ReplicaHeartbeat { id, ahead, applied } => {
                let beat = heartbeat(*id, NodeRole::Replica, epoch + ahead, (0, *applied));
                self.highest_epoch = self.highest_epoch.max(epoch + ahead);
                acts.push(Act::Heartbeat(vec![NODE], Box::new(beat)));
            }
            Call::Ballot {
                candidate,
                ahead,
                log_of,
                without,
            } => {
                // Epoch 0 is before any election: it has no ballots.
                let epoch = (epoch + ahead).saturating_sub(1).max(1);
                let lead = &self.leads[self.lead(*log_of)];
                let too_new = lead.log.iter().filter(|entry| entry.epoch.0 >= epoch);
                let (last_epoch, last_lsn) = lead.end(too_new.count().max(*without));
                self.highest_epoch = self.highest_epoch.max(epoch);
                self.highest_ballot = self.highest_ballot.max(epoch);
                acts.push(Act::Ballot(BallotRequest {
                    candidate: NodeId(*candidate),
                    epoch: Epoch(epoch),
                    last_epoch: Epoch(last_epoch),
                    last_lsn: Lsn(last_lsn),
                }));
            }
            Call::Vote { candidate, ahead } => {
                let lsn = (self.node.log.len() as u64 + ahead).saturating_sub(1);
                acts.push(Act::Vote(*candidate, lsn));
            }
            Call::StartElection => acts.push(Act::StartElection),
            Call::AutoFailover => acts.push(Act::AutoFailover),
            // The handout does not say what `promote` does to a primary, and `demote` to a replica.
            Call::Promote if self.node.role != "Primary" => acts.push(Act::Promote),
            Call::Demote if self.node.role == "Primary" => acts.push(Act::Demote),
            Call::Replicate if self.node.role == "Primary" => {
                let lsn = self.node.log.len() as u64 + 1;
                let text = format!("{lsn} of node {NODE}");
                acts.push(Act::Replicate(entry(0, lsn, &text)));
            }
            Call::Promote | Call::Demote | Call::Replicate => {}
            Call::Cut(peers) => acts.push(Act::Cut(peers.clone())),
            Call::Wait(time) => acts.push(Act::Wait(*time)),
        }
        if topic == Topic::ForbiddenVotes && self.heard.take().is_some() {
            acts.push(Act::Wait(ELECTION));
        }
        let depends = |act: &Act| !matches!(act, Act::Append(..) | Act::Heartbeat(..));
        // Whether a call by hand ends the wait after a vote or a demotion is open.
        let is_waiting = self.yielded.is_some_and(|at| self.now < at + ELECTION);
        let is_early =
            |act: &Act| (depends(act) && self.is_unclear(act)) || (is_waiting && act.is_election());
        if acts.iter().any(is_early) {
            acts.insert(0, Act::Wait(ELECTION));
        }
        acts
    }

    /// Takes note that these nodes hear the primary of this epoch.
    fn hear(&mut self, id: u64, epoch: u64, to: &[u64]) {
        self.signs_of_life.push(self.now);
        if to.contains(&NODE) && epoch >= self.node.epoch {
            self.heard = Some((id, epoch, self.now));
        }
    }
}
