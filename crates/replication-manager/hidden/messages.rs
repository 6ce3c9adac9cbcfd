//! A node that is not started: what it does with the messages of others, and with calls by hand.

use std::fmt::{self, Debug, Display};

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, subsequence, vec};
use testbed::{Difference, Step, View};
use tokio::time::{Duration, Instant, sleep, timeout};

use super::nodes::{
    ReferenceNode, Settings, Shown, Subject, SubmittedNode, Way, World, entry, heartbeat,
    result_text,
};
use super::reference::{
    AppendRequest, BallotRequest, Epoch, HeartbeatRequest, LogEntry, Lsn, NodeId, NodeRole,
};
use super::{ELECTION, HEARTBEAT, LATENCY, SYNC};

/// The node that is compared.
const NODE: u64 = 5;
/// Voters that are elected in turn. The node hears them, but they never answer.
const PRIMARIES: [u64; 2] = [0, u64::MAX];
/// Voters that answer the node.
const PEERS: [u64; 4] = [1, 64, 7, 9];
const OBSERVER: u64 = 3;
const LONGEST_WAIT: Duration = Duration::from_secs(3600);

/// What a comparison is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Topic {
    /// Which appends are accepted, and the log after them (1.4, 1.6).
    Log,
    /// The LSN in the answers to appends (1.5).
    Answers,
    /// Ballots (1.7).
    Votes,
    /// Ballots that a voter refuses although no primary is alive (1.7).
    ForbiddenVotes,
    /// `start_election` (1.7).
    Elections,
    /// `auto_failover` (1.8).
    Failover,
    /// Epochs, the living primary, `promote` and `demote` (1.4).
    Primaries,
    /// What both ends of a heartbeat learn (1.12).
    Heartbeats,
}

/// Primaries are counted from the latest.
#[derive(Debug, Clone)]
pub(super) enum Call {
    /// A node is elected. Its log is that of an earlier primary without the last records, and new ones.
    NewPrimary {
        id: u64,
        log_of: usize,
        without: usize,
        writes: usize,
    },
    /// A primary writes, and sends so many of its last entries to these nodes. `gap` leaves one out.
    Append {
        primary: usize,
        writes: usize,
        last: usize,
        count: usize,
        gap: bool,
        to: Vec<u64>,
    },
    /// A heartbeat of a primary.
    Heartbeat {
        primary: usize,
        to: Vec<u64>,
    },
    /// A heartbeat of a replica that is so many epochs ahead of the node.
    ReplicaHeartbeat {
        id: u64,
        ahead: u64,
        applied: u64,
    },
    /// A ballot in the epoch of the node plus `ahead` minus 1. The candidate has the log of a primary without the last
    /// records, and without those of the ballot's epoch or later.
    Ballot {
        candidate: u64,
        ahead: u64,
        log_of: usize,
        without: usize,
    },
    /// `vote` for a candidate whose log has as many records as the node's, plus `ahead` minus 1.
    Vote {
        candidate: u64,
        ahead: u64,
    },
    StartElection,
    AutoFailover,
    Promote,
    Demote,
    Replicate,
    /// These voters cannot be reached from now on, and all others can.
    Cut(Vec<u64>),
    Wait(Duration),
}

/// The calls of one run. What a call comes to depends on the calls before it, so a failure lists them itself.
#[derive(Clone)]
struct Calls(Vec<Call>);

impl Debug for Calls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "messages and calls to node {NODE}")
    }
}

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
enum Act {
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
    fn calls_peers(&self) -> bool {
        self.is_election() || matches!(self, Act::Demote)
    }

    /// The rule for the role and the epoch of the node afterwards.
    fn rule(&self) -> &'static str {
        match self {
            Act::Append(..) | Act::Heartbeat(..) => {
                "a node adopts a newer epoch and stops leading, follows the primary of its epoch, and ignores an \
                 older epoch (1.4)"
            }
            Act::Ballot(_) | Act::Vote(..) => {
                "a voter adopts the newer epoch of a ballot, unless it knows a living primary (1.4, 1.7)"
            }
            Act::StartElection | Act::AutoFailover => {
                "a node adopts the epochs of the answers, and stands in the next one only if a majority answers \
                 and no node knows a living primary (1.4, 1.7)"
            }
            Act::Promote => {
                "promote() holds an election; if too few nodes answer, it makes a primary that is not confirmed, \
                 and starts no epoch (1.4, 1.7)"
            }
            Act::Demote => {
                "demote() makes a primary a replica and sends heartbeats, whose answers may have a newer epoch \
                 (1.4, 1.14)"
            }
            Act::Announce(_) | Act::Replicate(_) | Act::Cut(_) | Act::Wait(_) => {
                "the highest priority starts as Primary, not confirmed and in epoch 0, and no message has changed \
                 the node in this step (1.3, 1.4, 1.13)"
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
struct Script {
    leads: Vec<Lead>,
    highest_epoch: u64,
    /// The highest epoch of a ballot that the node has received.
    highest_ballot: u64,
    node: Shown,
    now: Duration,
    /// Id and epoch of the primary that the node heard last, and when.
    heard: Option<(u64, u64, Duration)>,
    /// When any node heard a primary.
    signs_of_life: Vec<Duration>,
    /// When the node last left the election to another one: by a vote, a nomination or `demote`.
    yielded: Option<Duration>,
}

impl Script {
    fn lead(&self, back: usize) -> usize {
        self.leads.len() - 1 - back % self.leads.len()
    }

    /// Whether the node may know a living primary of an epoch that is over: the handout does not say whether that one
    /// still counts.
    fn is_unclear(&self, act: &Act) -> bool {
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
    fn leaves_state_open(&self, act: &Act) -> bool {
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
    fn primary_expires_within(&self, time: Duration) -> bool {
        let mut ends = self.signs_of_life.iter().map(|&at| at + ELECTION);
        ends.any(|end| self.now < end && end <= self.now + time)
    }

    /// Whether the message of this primary is a late one of the node that is followed now. It may count as a sign of life.
    fn is_late(&self, lead: &Lead) -> bool {
        lead.epoch < self.node.epoch && self.heard.is_some_and(|(id, ..)| id == lead.id)
    }

    fn plan(&mut self, call: &Call, topic: Topic) -> Vec<Act> {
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

/// What to look at in one act.
#[derive(Clone, Copy)]
struct Focus {
    topic: Topic,
    /// Whether the handout says which primary the node takes for alive.
    is_clear: bool,
    is_reference: bool,
}

/// Makes the call, adds what the topic is about, and returns how long the call took.
fn make<N: Subject>(world: &World<N>, act: &Act, focus: Focus, view: &mut View) -> Duration {
    world.run(async |world| {
        let start = Instant::now();
        let ended = timeout(LONGEST_WAIT * 2, call(world, act, focus, view)).await;
        let rule = "a node answers at once, and gives each of its own calls a deadline (1.9)";
        assert!(ended.is_ok(), "the last step never returns: {rule}");
        if act.calls_peers() {
            // Messages that the call has left to other tasks arrive.
            sleep(LATENCY).await;
            inform_peers(world).await;
        }
        if focus.topic == Topic::Primaries {
            let node = &world.node;
            let shown = node.shows().await;
            let state = format!("({}, {}, {})", shown.role, shown.is_elected, shown.epoch);
            view.text("(role(), is_confirmed(), epoch())", state, act.rule());
            let question = heartbeat(OBSERVER, NodeRole::Observer, 0, (0, 0));
            let reply = node.heartbeat(question).await;
            let rule = "the last entry of the log; what a primary wrote before its election counts only once it is \
                        elected, in that epoch (1.3, 1.4)";
            let end = (reply.last_epoch.0, reply.response.applied_lsn.0);
            view.equal("(last_epoch, applied_lsn) in heartbeats", end, rule);
        }
        start.elapsed()
    })
}

/// Tells every peer the role and the epoch of the node, so that no later answer depends on which messages it chose to send.
async fn inform_peers<N: Subject>(World { node, peers, .. }: &World<N>) {
    let shown = node.shows().await;
    let role = match shown.is_elected {
        true => NodeRole::Primary,
        false => NodeRole::Replica,
    };
    for peer in PEERS.into_iter().filter_map(|id| peers.get(id)) {
        peer.on_heartbeat(heartbeat(NODE, role, shown.epoch, (0, 0)))
            .await;
    }
}

async fn call<N: Subject>(world: &World<N>, act: &Act, focus: Focus, view: &mut View) {
    let (World { node, peers, .. }, topic) = (world, focus.topic);
    match act {
        Act::Announce(epoch) => {
            for peer in PEERS.into_iter().filter_map(|id| peers.get(id)) {
                // Whether a node believes a peer that names the node itself as the living primary is open.
                let news = heartbeat(NODE, NodeRole::Replica, *epoch, (0, 0));
                peer.on_heartbeat(news).await;
            }
        }
        Act::Append(to, request) => {
            for peer in to.iter().filter_map(|&id| peers.get(id)) {
                peer.on_append(request.clone()).await;
            }
            if to.contains(&NODE) {
                send_append(node, request, topic, view).await;
            }
        }
        Act::Heartbeat(to, request) => {
            for peer in to.iter().filter_map(|&id| peers.get(id)) {
                peer.on_heartbeat((**request).clone()).await;
            }
            if to.contains(&NODE) {
                send_heartbeat(node, request, focus, view).await;
            }
        }
        Act::Ballot(request) => {
            let reply = node.ballot(request.clone()).await;
            let name = "`granted` of the answer";
            let rule = "a voter refuses if it knows a living primary, if the epoch is older than its own, if it has \
                        voted in that epoch or follows its primary, or if the candidate's log is behind; otherwise \
                        it votes (1.7)";
            match topic {
                // Only a vote that the reference refuses breaks the essential rule.
                Topic::ForbiddenVotes if reply.granted == focus.is_reference => view.open(name),
                Topic::ForbiddenVotes => view.equal(name, reply.granted, rule),
                Topic::Votes => {
                    view.equal(name, reply.granted, rule);
                    view.equal("`epoch` of the answer", reply.epoch.0, act.rule());
                }
                _ => {}
            }
        }
        Act::Vote(candidate, lsn) => {
            let granted = node.vote_for(*candidate, *lsn).await;
            if topic == Topic::Votes {
                let rule =
                    "vote() is a ballot in the next epoch, with the voter's own last epoch (1.7)";
                view.equal("the result of vote()", granted, rule);
            }
        }
        Act::StartElection => {
            let before = node.shows().await.elections;
            let outcome = node.elect().await.map(or_living);
            if topic == Topic::Elections {
                let rule = "the living primary, if this node or one that answers knows one; else this node, if a \
                            majority answers and votes for it; else NoQuorum (1.7)";
                view.text("the result of start_election()", result_text(outcome), rule);
                let shown = node.shows().await;
                view.equal("epoch()", shown.epoch, act.rule());
                let rule = "a node that stands is Primary with a majority of votes, and Replica without; a newer \
                            epoch ends a lead (1.4, 1.7)";
                view.text("role()", shown.role, rule);
                let stood = shown.elections - before;
                let rule = "it counts the epochs in which the node stood (1.15)";
                view.equal("the increase of stats().elections", stood, rule);
            }
        }
        Act::AutoFailover => {
            let outcome = node.fail_over().await.map(or_living);
            let nominated = peers.take_nominated();
            if topic == Topic::Failover {
                let rule = "if a majority answers and no node knows a living primary, the best voter that answered \
                            stands: by (epoch of the last entry, LSN), then priority (1.7, 1.8)";
                view.equal("the list of nodes that got nominate()", nominated, rule);
                view.text("the result of auto_failover()", result_text(outcome), rule);
                view.text("role()", node.shows().await.role, rule);
            }
        }
        Act::Promote => {
            let outcome = node.make_primary().await.map(|()| "()".to_owned());
            if topic == Topic::Primaries {
                let rule = "SplitBrain if this node or one that answers knows a living primary; NoQuorum if it \
                            stands and loses; else Ok (1.4, 1.7)";
                view.text("the result of promote()", result_text(outcome), rule);
            }
        }
        Act::Demote => {
            let outcome = node.make_replica().await.map(|()| "()".to_owned());
            if topic == Topic::Primaries {
                let rule = "demote() makes a primary a replica (1.4)";
                view.text("the result of demote()", result_text(outcome), rule);
            }
        }
        Act::Replicate(entry) => drop(node.write(entry.clone(), false).await),
        Act::Cut(cut) => {
            for peer in PEERS {
                let is_cut = cut.contains(&peer);
                peers.set(peer, if is_cut { Way::Cut } else { Way::Open });
            }
        }
        Act::Wait(time) => sleep(*time).await,
    }
}

async fn send_append(node: &impl Subject, request: &AppendRequest, topic: Topic, view: &mut View) {
    let is_old = node.shows().await.epoch > request.epoch.0;
    let reply = node.append(request.clone()).await;
    if matches!(topic, Topic::Log | Topic::Answers) {
        let rule = "a node accepts if the epoch is not older than its own, its log has the entry (prev_epoch, \
                    prev_lsn), and the entries leave no gap (1.4, 1.6)";
        view.equal("`accepted` of the answer", reply.accepted, rule);
    }
    if topic == Topic::Log {
        let mut log = node.shows().await.log;
        let mut name = "the log";
        if !reply.accepted && !is_old {
            // The node may have dropped an entry of another epoch at `prev_lsn`, or stored the entries before a gap.
            log.truncate(request.prev_lsn.0.saturating_sub(1) as usize);
            name = "the log before prev_lsn";
        }
        let rule = "an entry with the same epoch stays, and so do all after it; at the first one with another epoch \
                    the log is truncated, and the new entries follow (1.4)";
        view.equal(name, log, rule);
    } else if topic == Topic::Answers && reply.accepted {
        let rule = "`prev_lsn` plus the number of entries (1.5)";
        view.equal("`lsn` of the answer", reply.lsn.0, rule);
    } else if topic == Topic::Answers && !is_old && request.entries.is_empty() {
        let rule = "a refusal names a lower `prev_lsn` to try (1.3)";
        let is_lower = reply.lsn < request.prev_lsn;
        view.holds("`lsn` of the answer is below `prev_lsn`", is_lower, rule);
    } else if topic == Topic::Primaries {
        let rule = "an answer names the newer of the two epochs (1.4)";
        view.equal("`epoch` of the answer", reply.epoch.0, rule);
    }
}

async fn send_heartbeat(
    node: &impl Subject,
    request: &HeartbeatRequest,
    focus: Focus,
    view: &mut View,
) {
    let is_old = node.shows().await.epoch > request.epoch.0;
    let reply = node.heartbeat(request.clone()).await;
    if focus.topic == Topic::Primaries && focus.is_clear {
        let rule = "the node itself if it is elected, or a primary that it heard less than election_timeout ago; a \
                    heartbeat of an older epoch makes no node the primary (1.4)";
        view.equal("`primary` of the answer", reply.primary, rule);
    }
    if focus.topic != Topic::Heartbeats {
        return;
    }
    let rule = "the answer has the state of the node, after it processed the request (1.3)";
    let end = (reply.last_epoch.0, reply.response.applied_lsn.0);
    view.equal("(last_epoch, applied_lsn) of the answer", end, rule);
    view.equal("`epoch` of the answer", reply.epoch.0, rule);
    view.equal("`node_id` of the answer", reply.response.node_id.0, rule);
    view.equal("`role` of the answer", reply.response.role, rule);
    if !is_old {
        let known = node.knows().await;
        let sender = known.iter().find(|known| known.id == request.node_id.0);
        let sender = sender.map_or("missing".to_owned(), |known| {
            let health = if known.is_healthy { "" } else { "not " };
            format!(
                "({}, applied_lsn {}, {health}Healthy, last_heartbeat {:?} ago)",
                known.role, known.applied, known.silence
            )
        });
        let rule =
            "the receiver records role, applied_lsn and time, and marks the sender Healthy (1.12)";
        view.text("the sender in replica_states()", sender, rule);
    }
}

/// Several nodes may know different living primaries.
fn or_living(id: u64) -> String {
    match PRIMARIES.contains(&id) {
        true => "a living primary".to_owned(),
        false => format!("NodeId({id})"),
    }
}

fn settings(priority: u32) -> Settings {
    let others = PRIMARIES.into_iter().chain(PEERS);
    let others = others.zip([40, 90, 50, 80, 60, 70]);
    Settings {
        id: NODE,
        nodes: others.chain([(NODE, priority), (OBSERVER, 0)]).collect(),
        voters_to_wait_for: Some(0),
        heartbeat: HEARTBEAT,
        election: ELECTION,
        sync: SYNC,
        max_lag_bytes: 1 << 20,
    }
}

fn differs(calls: &[Call], priority: u32, topic: Topic) -> Result<(), Difference> {
    let settings = settings(priority);
    let answering: &[u64] = match topic {
        Topic::Elections | Topic::Failover | Topic::Primaries => &PEERS,
        // The node asks nothing.
        _ => &[],
    };
    let reference = World::<ReferenceNode>::new(&settings, answering);
    let submission = World::<SubmittedNode>::new(&settings, answering);
    // Whether a node sends records before it is started is open.
    reference.peers.hold_records();
    submission.peers.hold_records();
    let mut script = Script {
        leads: vec![Lead {
            id: PRIMARIES[0],
            epoch: 1,
            log: Vec::new(),
        }],
        highest_epoch: 1,
        highest_ballot: 0,
        node: reference.run(async |world| world.node.shows().await),
        now: Duration::ZERO,
        heard: None,
        signs_of_life: Vec::new(),
        yielded: None,
    };
    let focus = |is_clear, is_reference| Focus {
        topic,
        is_clear,
        is_reference,
    };
    let news = Act::Announce(1);
    make(&reference, &news, focus(true, true), &mut View::default());
    make(&submission, &news, focus(true, false), &mut View::default());
    let mut acts = vec![news];
    let mut has_diverged = false;
    let compared = testbed::lockstep_with(calls, |call, right, found| {
        for act in script.plan(call, topic) {
            if has_diverged {
                return Step::Open;
            }
            acts.push(act.clone());
            let (is_clear, is_open) = (!script.is_unclear(&act), script.leaves_state_open(&act));
            let least = make(&reference, &act, focus(is_clear, true), right);
            let took = make(&submission, &act, focus(is_clear, false), found);
            // The submission may take time, for example to retry a call.
            if took > least {
                if script.primary_expires_within(took) {
                    return Step::Open;
                }
                reference.run(async |_| sleep(took - least).await);
            }
            script.now += took;
            if matches!(act, Act::Ballot(_) | Act::AutoFailover | Act::Demote) {
                script.yielded = Some(script.now);
            }
            script.node = reference.run(async |world| world.node.shows().await);
            // What follows from another criterion's mistake is not this one's.
            let mut shown = submission.run(async |world| world.node.shows().await);
            shown.elections = script.node.elections;
            has_diverged = script.node != shown;
            if has_diverged && is_open {
                return Step::Open;
            }
        }
        Step::Compare
    });
    compared.map_err(|difference| Difference {
        after: 1,
        message: story(&difference.message, &settings, answering, &acts),
    })
}

/// The difference, the cluster, and the steps that led to the difference.
fn story(difference: &str, settings: &Settings, answering: &[u64], acts: &[Act]) -> String {
    let mut lines = vec![
        difference.to_owned(),
        format!("  {settings} Node {NODE} is not started."),
    ];
    if !answering.is_empty() {
        lines.push(format!("  Only the nodes {answering:?} answer it."));
    }
    let is_seen = |act: &&Act| !answering.is_empty() || !matches!(act, Act::Announce(_));
    let steps = (1..).zip(acts.iter().filter(is_seen));
    lines.extend(steps.map(|(number, act)| format!("  {number}. {act}")));
    lines.join("\n")
}

fn calls(topic: Topic) -> BoxedStrategy<Vec<Calls>> {
    let primary = || 0..3_usize;
    let some = |ids: &[u64]| {
        let count = ids.len();
        subsequence(ids.to_vec(), 0..=count)
    };
    let new_primary = (select(&PRIMARIES[..]), primary(), 0..3_usize, 0..4_usize).prop_map(
        |(id, log_of, without, writes)| Call::NewPrimary {
            id,
            log_of,
            without,
            writes,
        },
    );
    let to = match topic {
        Topic::Elections | Topic::Failover => some(&[NODE, 1, 64, 7, 9]).boxed(),
        Topic::Primaries => prop_oneof![3 => Just(vec![NODE]), 1 => some(&PEERS)].boxed(),
        _ => Just(vec![NODE]).boxed(),
    };
    let append = (
        primary(),
        0..4_usize,
        0..9_usize,
        0..6_usize,
        any::<u8>(),
        to.clone(),
    )
        .prop_map(|(primary, writes, last, count, gap, to)| Call::Append {
            primary,
            writes,
            last,
            count,
            gap: gap % 8 == 0,
            to,
        });
    let beat = (primary(), to).prop_map(|(primary, to)| Call::Heartbeat { primary, to });
    let replica = (select(&PEERS[..]), 0..3_u64, 0..9_u64)
        .prop_map(|(id, ahead, applied)| Call::ReplicaHeartbeat { id, ahead, applied });
    let ahead = select(&[0, 0, 1, 1, 1, 2, 2, 3_u64][..]);
    let ballot = (select(&PEERS[..]), ahead, primary(), 0..4_usize).prop_map(
        |(candidate, ahead, log_of, without)| Call::Ballot {
            candidate,
            ahead,
            log_of,
            without,
        },
    );
    let vote = (select(&PEERS[..]), 0..3_u64)
        .prop_map(|(candidate, ahead)| Call::Vote { candidate, ahead });
    // A node that leads may send heartbeats all the while.
    let longest = match topic {
        Topic::Primaries => ELECTION * 4,
        _ => LONGEST_WAIT,
    };
    let wait = select(&[20, 460, 500, 700, u64::MAX][..])
        .prop_map(move |ms| Call::Wait(Duration::from_millis(ms).min(longest)));
    let silence = Just(Call::Wait(ELECTION));
    let cut = some(&PEERS).prop_map(Call::Cut);
    let call = match topic {
        Topic::Log | Topic::Answers => prop_oneof![1 => new_primary, 4 => append].boxed(),
        Topic::Votes | Topic::ForbiddenVotes => prop_oneof![
            1 => new_primary, 2 => append, 2 => beat, 1 => replica, 6 => ballot,
            u32::from(topic == Topic::Votes) => vote, 2 => wait,
            2 * u32::from(topic == Topic::Votes) => silence,
        ]
        .boxed(),
        Topic::Elections => prop_oneof![
            1 => new_primary, 2 => append, 1 => beat, 1 => replica, 1 => ballot, 2 => silence, 2 => cut,
            4 => Just(Call::StartElection), 1 => Just(Call::Demote),
        ]
        .boxed(),
        Topic::Failover => prop_oneof![
            1 => new_primary, 4 => append, 2 => silence, 1 => cut, 2 => Just(Call::AutoFailover),
            1 => Just(Call::Demote),
        ]
        .boxed(),
        Topic::Primaries => prop_oneof![
            2 => new_primary, 1 => append, 3 => beat, 2 => replica, 1 => ballot, 2 => wait, 1 => cut,
            3 => Just(Call::Promote), 1 => Just(Call::StartElection), 1 => Just(Call::Demote),
            2 => Just(Call::Replicate),
        ]
        .boxed(),
        Topic::Heartbeats => {
            prop_oneof![1 => new_primary, 1 => append, 3 => beat, 3 => replica, 2 => wait].boxed()
        }
    };
    vec(call, 1..12).prop_map(|calls| vec![Calls(calls)])
}

/// Compares what `topic` is about, for a node that has the first role of a replica and one that has that of a primary.
#[track_caller]
pub(super) fn agree(name: &str, topic: Topic) {
    let priorities: &[u32] = match topic {
        Topic::Elections | Topic::Primaries => &[65, 100],
        _ => &[65],
    };
    let sequences = match topic {
        Topic::Elections => 40,
        Topic::Primaries => 60,
        Topic::Answers | Topic::Heartbeats => 100,
        Topic::Log | Topic::Votes | Topic::ForbiddenVotes | Topic::Failover => 150,
    };
    testbed::compare(
        name,
        sequences,
        move || calls(topic),
        move |calls| {
            priorities
                .iter()
                .try_for_each(|&priority| differs(&calls[0].0, priority, topic))
        },
    );
}
