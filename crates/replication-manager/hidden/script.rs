//! Turns random calls into messages that a real cluster could have sent, and tracks the situations
//! in which the handout allows several outcomes.

use tokio::time::Duration;

use super::ELECTION;
pub(super) use super::acts::Act;
use super::calls::{Call, NODE, PRIMARIES, Topic};
use super::nodes::{Shown, entry, heartbeat};
use super::reference::{AppendRequest, BallotRequest, Epoch, LogEntry, Lsn, NodeId, NodeRole};

/// Every primary writes the same empty record here, so that only the epochs tell them apart.
const LSN_WITH_EQUAL_DATA: u64 = 2;
/// A step between epochs that exposes a solution which compares only their lower 32 bits.
const LARGE_EPOCH_JUMP: u64 = u32::MAX as u64;
/// The new primaries that start with this many writes, one in four, make the large jump.
const WRITES_WITH_LARGE_JUMP: usize = 3;

/// A simulated primary of one epoch.
#[derive(Debug, Clone)]
struct Primary {
    id: u64,
    epoch: u64,
    log: Vec<LogEntry>,
}

impl Primary {
    fn write(&mut self, count: usize) {
        for _ in 0..count {
            let lsn = self.log.len() as u64 + 1;
            let text = if lsn == LSN_WITH_EQUAL_DATA {
                String::new()
            } else {
                format!("{lsn} of epoch {}", self.epoch)
            };
            self.log.push(entry(self.epoch, lsn, &text));
        }
    }

    /// The epoch and LSN at which the log ends, ignoring its last `without` entries.
    fn end(&self, without: usize) -> (u64, u64) {
        let left = self.log.len().saturating_sub(without);
        let last = self.log[..left].last();
        last.map_or((0, 0), |entry| (entry.epoch.0, entry.record.lsn.0))
    }

    /// An append of up to `count` entries, which starts `last` entries before the end of the log.
    fn append(&self, last: usize, count: usize) -> AppendRequest {
        let start = self.log.len().saturating_sub(last);
        let (prev_epoch, prev_lsn) = self.end(last);
        AppendRequest {
            primary: NodeId(self.id),
            epoch: Epoch(self.epoch),
            prev_lsn: Lsn(prev_lsn),
            prev_epoch: Epoch(prev_epoch),
            entries: self.log[start..].iter().take(count).cloned().collect(),
        }
    }
}

/// A message that the node has received from a current primary.
#[derive(Clone, Copy)]
struct Contact {
    primary: u64,
    epoch: u64,
    at: Duration,
}

/// The simulated history of the cluster around the node.
pub(super) struct Script {
    primaries: Vec<Primary>,
    highest_epoch: u64,
    /// The highest epoch of a ballot that the node has received.
    highest_ballot: u64,
    /// The reference's state after the previous step.
    pub(super) node: Shown,
    pub(super) now: Duration,
    last_contact: Option<Contact>,
    /// The times at which a primary has sent a message to any node.
    signs_of_life: Vec<Duration>,
    /// When the node last made way for another candidate, by a vote, a nomination or `demote`.
    pub(super) yielded: Option<Duration>,
}

impl Script {
    /// Creates a script, given the reference's initial state.
    pub(super) fn new(node: Shown) -> Self {
        Self {
            primaries: vec![Primary {
                id: PRIMARIES[0],
                epoch: 1,
                log: Vec::new(),
            }],
            highest_epoch: 1,
            highest_ballot: 0,
            node,
            now: Duration::ZERO,
            last_contact: None,
            signs_of_life: Vec::new(),
            yielded: None,
        }
    }

    /// The index of the primary that is `back` places before the latest, wrapping around.
    fn primary_index(&self, back: usize) -> usize {
        self.primaries.len() - 1 - back % self.primaries.len()
    }

    /// Whether the node may know a living primary of an epoch that is over: the handout does not
    /// say whether that one still counts.
    pub(super) fn is_unclear(&self, act: &Act) -> bool {
        let newest = match act {
            // The node learns the epochs of its peers.
            _ if act.calls_peers() => self.highest_epoch,
            Act::Heartbeat(_, request) if request.role != NodeRole::Primary => request.epoch.0,
            _ => 0,
        };
        self.last_contact.is_some_and(|contact| {
            contact.epoch < newest.max(self.node.epoch)
                && self.now.saturating_sub(contact.at) < ELECTION
        })
    }

    /// Whether the handout allows more than one role, epoch or log after the act.
    pub(super) fn leaves_state_open(&self, act: &Act) -> bool {
        // A newer epoch ends a lead, but it may or may not end the role of a primary that is not
        // elected.
        let is_unelected = self.node.is_primary() && !self.node.is_elected;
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

    /// Whether a living primary may time out at some node within `time`.
    pub(super) fn primary_expires_within(&self, time: Duration) -> bool {
        let mut ends = self.signs_of_life.iter().map(|&at| at + ELECTION);
        ends.any(|end| self.now < end && end <= self.now + time)
    }

    /// Whether `call` is a stale message from the node that is also the current primary. The
    /// handout does not say whether that counts as a sign of life.
    fn is_stale_sign_of_life(&self, call: &Call) -> bool {
        let (Call::Append { primary, .. } | Call::Heartbeat { primary, .. }) = call else {
            return false;
        };
        let sender = &self.primaries[self.primary_index(*primary)];
        let followed = self.last_contact.map(|contact| contact.primary);
        sender.epoch < self.node.epoch && followed == Some(sender.id)
    }

    /// Returns the steps for `call`, with any waits that are needed to make its outcome definite.
    pub(super) fn plan(&mut self, call: &Call, topic: Topic) -> Vec<Act> {
        let mut acts = Vec::new();
        if matches!(topic, Topic::Log | Topic::Answers) || !self.is_stale_sign_of_life(call) {
            acts.extend(self.translate(call));
        }
        // A living primary, or one that the node has followed in the ballot's epoch, is an ordinary
        // reason for a refusal. Keep both out of the comparison of forbidden votes.
        if topic == Topic::ForbiddenVotes {
            let own = self.node.epoch;
            if self.primaries.iter().any(|primary| primary.epoch == own) {
                acts.retain(|act| !matches!(act, Act::Ballot(request) if request.epoch.0 == own));
            }
            acts.extend(self.last_contact.take().map(|_| Act::Wait(ELECTION)));
        }
        if acts.iter().any(|act| self.is_too_early(act)) {
            acts.insert(0, Act::Wait(ELECTION));
        }
        acts
    }

    /// Whether the outcome of `act` is unspecified until an election timeout has passed.
    fn is_too_early(&self, act: &Act) -> bool {
        let depends_on_primary = !matches!(act, Act::Append(..) | Act::Heartbeat(..));
        // The wait after a vote or a demotion may also apply to an operator's calls.
        let is_waiting = self.yielded.is_some_and(|at| self.now < at + ELECTION);
        (depends_on_primary && self.is_unclear(act)) || (is_waiting && act.is_election())
    }

    /// Turns a call into a step, unless it does not suit the node's role.
    fn translate(&mut self, call: &Call) -> Option<Act> {
        let last_lsn = self.node.log.len() as u64;
        let act = match call.clone() {
            Call::NewPrimary {
                id,
                log_of,
                without,
                writes,
            } => self.elect(id, log_of, without, writes),
            Call::Append {
                primary,
                writes,
                last,
                count,
                gap,
                to,
            } => {
                let sender = self.record_message(primary, &to);
                sender.write(writes);
                let mut request = sender.append(last, count);
                if gap && request.entries.len() > 2 {
                    request.entries.remove(writes % (request.entries.len() - 1));
                }
                Act::Append(to, request)
            }
            Call::Heartbeat { primary, to } => {
                let sender = self.record_message(primary, &to);
                let request = heartbeat(sender.id, NodeRole::Primary, sender.epoch, sender.end(0));
                Act::Heartbeat(to, Box::new(request))
            }
            Call::ReplicaHeartbeat { id, ahead, applied } => {
                let epoch = self.node.epoch + ahead;
                self.highest_epoch = self.highest_epoch.max(epoch);
                let request = heartbeat(id, NodeRole::Replica, epoch, (0, applied));
                Act::Heartbeat(vec![NODE], Box::new(request))
            }
            Call::Ballot {
                candidate,
                ahead,
                log_of,
                without,
            } => self.ballot(candidate, ahead, log_of, without),
            Call::Vote { candidate, ahead } => {
                Act::Vote(candidate, (last_lsn + ahead).saturating_sub(1))
            }
            Call::StartElection => Act::StartElection,
            Call::AutoFailover => Act::AutoFailover,
            // The handout specifies neither `promote` on a primary nor `demote` on a replica.
            Call::Promote if !self.node.is_primary() => Act::Promote,
            Call::Demote if self.node.is_primary() => Act::Demote,
            Call::Replicate if self.node.is_primary() => {
                let lsn = last_lsn + 1;
                Act::Replicate(entry(0, lsn, &format!("{lsn} of node {NODE}")))
            }
            Call::Promote | Call::Demote | Call::Replicate => return None,
            Call::Cut(peers) => Act::Cut(peers),
            Call::Wait(time) => Act::Wait(time),
        };
        Some(act)
    }

    /// Adds a primary. The peers learn its epoch, since a majority must have voted in it.
    fn elect(&mut self, id: u64, log_of: usize, without: usize, writes: usize) -> Act {
        let epoch_jump = match writes {
            WRITES_WITH_LARGE_JUMP => LARGE_EPOCH_JUMP,
            _ => 1,
        };
        let epoch = self.highest_epoch.max(self.node.epoch) + epoch_jump;
        self.highest_epoch = epoch;

        let mut log = self.primaries[self.primary_index(log_of)].log.clone();
        log.truncate(log.len().saturating_sub(without));
        let mut primary = Primary { id, epoch, log };
        primary.write(writes);
        self.primaries.push(primary);
        Act::Announce(epoch)
    }

    fn ballot(&mut self, candidate: u64, ahead: u64, log_of: usize, without: usize) -> Act {
        // There are no ballots for epoch 0.
        let epoch = (self.node.epoch + ahead).saturating_sub(1).max(1);
        self.highest_epoch = self.highest_epoch.max(epoch);
        self.highest_ballot = self.highest_ballot.max(epoch);

        let source = &self.primaries[self.primary_index(log_of)];
        let too_new = source.log.iter().filter(|entry| entry.epoch.0 >= epoch);
        let (last_epoch, last_lsn) = source.end(too_new.count().max(without));
        Act::Ballot(BallotRequest {
            candidate: NodeId(candidate),
            epoch: Epoch(epoch),
            last_epoch: Epoch(last_epoch),
            last_lsn: Lsn(last_lsn),
        })
    }

    /// Records that a primary sends a message to the nodes `to`, and returns that primary.
    fn record_message(&mut self, primary: usize, to: &[u64]) -> &mut Primary {
        let index = self.primary_index(primary);
        let sender = &mut self.primaries[index];
        self.signs_of_life.push(self.now);
        if to.contains(&NODE) && sender.epoch >= self.node.epoch {
            self.last_contact = Some(Contact {
                primary: sender.id,
                epoch: sender.epoch,
                at: self.now,
            });
        }
        sender
    }
}
