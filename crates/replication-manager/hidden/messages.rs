//! A node that is not started: what it does with the messages of others, and with calls by hand.

use std::fmt::{self, Debug};

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, subsequence, vec};
use testbed::{Difference, Step, View};
use tokio::time::Duration;

use super::nodes::{
    ReferenceNode, Settings, Shown, Subject, SubmittedNode, Way, World, entry, heartbeat,
};
use super::reference::{AppendRequest, BallotRequest, Epoch, LogEntry, Lsn, NodeId, NodeRole};
use super::{ELECTION, HEARTBEAT, SYNC};

/// The node that is compared.
const NODE: u64 = 5;
/// Voters that are elected in turn. The node hears them, but they never answer.
const PRIMARIES: [u64; 2] = [0, u64::MAX];
/// Voters that answer the node.
const PEERS: [u64; 4] = [1, 64, 7, 9];
const OBSERVER: u64 = 3;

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
    /// records.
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
            let text = format!("{lsn} of epoch {}", self.epoch);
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
    Heartbeat(Vec<u64>, Box<super::reference::HeartbeatRequest>),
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

impl Debug for Act {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Act::Append(_, request) => {
                let lsns = request.entries.iter().map(|entry| {
                    let (epoch, lsn) = (entry.epoch.0, entry.record.lsn.0);
                    format!("({epoch}, {lsn})")
                });
                let (epoch, primary) = (request.epoch.0, request.primary.0);
                let prev = (request.prev_epoch.0, request.prev_lsn.0);
                let entries: Vec<_> = lsns.collect();
                let entries = entries.join(", ");
                write!(
                    f,
                    "on_append() from node {primary} in epoch {epoch}, after (epoch, LSN) {prev:?}, with [{entries}]"
                )
            }
            Act::Heartbeat(_, request) => write!(
                f,
                "on_heartbeat() from node {}, {:?} in epoch {}",
                request.node_id.0, request.role, request.epoch.0
            ),
            Act::Ballot(request) => write!(
                f,
                "on_ballot() of node {} in epoch {}, whose log ends at (epoch, LSN) {:?}",
                request.candidate.0,
                request.epoch.0,
                (request.last_epoch.0, request.last_lsn.0)
            ),
            Act::Vote(candidate, lsn) => write!(f, "vote({candidate}, LSN {lsn})"),
            Act::StartElection => f.write_str("start_election()"),
            Act::AutoFailover => f.write_str("auto_failover()"),
            Act::Promote => f.write_str("promote()"),
            Act::Demote => f.write_str("demote()"),
            Act::Announce(_) | Act::Replicate(_) | Act::Cut(_) | Act::Wait(_) => {
                f.write_str("that")
            }
        }
    }
}

/// The other nodes' histories, and what the reference showed last.
struct Script {
    leads: Vec<Lead>,
    highest_epoch: u64,
    node: Shown,
    now: Duration,
    /// Epoch of the primary that the node heard last, and when.
    heard: Option<(u64, Duration)>,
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
            Act::StartElection | Act::AutoFailover | Act::Promote | Act::Demote => {
                self.highest_epoch
            }
            Act::Heartbeat(_, request) if request.role != NodeRole::Primary => request.epoch.0,
            _ => 0,
        };
        self.heard.is_some_and(|(epoch, at)| {
            epoch < newest.max(self.node.epoch) && self.now.saturating_sub(at) < ELECTION
        })
    }

    fn plan(&mut self, call: &Call, topic: Topic) -> Vec<Act> {
        let mut acts = Vec::new();
        let epoch = self.node.epoch;
        match call {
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
                    epoch: self.highest_epoch.max(epoch) + 1,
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
                    entries.remove(1);
                }
                let (prev_epoch, prev_lsn) = lead.end(lead.log.len() - start);
                let request = AppendRequest {
                    primary: NodeId(lead.id),
                    epoch: Epoch(lead.epoch),
                    prev_lsn: Lsn(prev_lsn),
                    prev_epoch: Epoch(prev_epoch),
                    entries,
                };
                self.hear(lead.epoch, to);
                acts.push(Act::Append(to.clone(), request));
            }
            Call::Heartbeat { primary, to } => {
                let lead = &self.leads[self.lead(*primary)];
                let beat = heartbeat(lead.id, NodeRole::Primary, lead.epoch, lead.end(0));
                self.hear(lead.epoch, to);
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
                let (last_epoch, last_lsn) = self.leads[self.lead(*log_of)].end(*without);
                let epoch = (epoch + ahead).saturating_sub(1);
                self.highest_epoch = self.highest_epoch.max(epoch);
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
        if acts.iter().any(|act| depends(act) && self.is_unclear(act)) {
            acts.insert(0, Act::Wait(ELECTION));
        }
        for act in &acts {
            if let Act::Wait(time) = act {
                self.now += *time;
            }
        }
        acts
    }

    /// Takes note that the node hears the primary of this epoch.
    fn hear(&mut self, epoch: u64, to: &[u64]) {
        if to.contains(&NODE) && epoch >= self.node.epoch {
            self.heard = Some((epoch, self.now));
        }
    }
}

/// Makes the call, and adds what `topic` is about.
fn make<N: Subject>(world: &World<N>, act: &Act, topic: Topic, is_clear: bool, view: &mut View) {
    let name = |what: &str| format!("{what} after {act:?}");
    world.run(async |World { node, peers, .. }| match act {
        Act::Announce(epoch) => {
            for peer in PEERS.into_iter().filter_map(|id| peers.get(id)) {
                let news = heartbeat(OBSERVER, NodeRole::Observer, *epoch, (0, 0));
                peer.on_heartbeat(news).await;
            }
        }
        Act::Append(to, request) => {
            for peer in to.iter().filter_map(|&id| peers.get(id)) {
                peer.on_append(request.clone()).await;
            }
            if !to.contains(&NODE) {
                return;
            }
            let is_old = node.shows().await.epoch > request.epoch.0;
            let reply = node.append(request.clone()).await;
            if topic == Topic::Log {
                let rule = "older epochs and what does not fit the log are refused (1.4, 1.6)";
                view.equal(name("accepted"), reply.accepted, rule);
                let rule = "a log is truncated only where epochs differ (1.4)";
                view.equal(name("the log"), node.shows().await.log, rule);
            } else if topic == Topic::Answers && reply.accepted {
                let rule = "`prev_lsn` plus the number of entries (1.5)";
                view.equal(name("lsn of the answer"), reply.lsn.0, rule);
            } else if topic == Topic::Answers && !is_old && request.entries.is_empty() {
                let rule = "a refusal names a lower `prev_lsn` to try (1.3)";
                let is_lower = reply.lsn < request.prev_lsn;
                view.holds(name("lsn of the answer is below prev_lsn"), is_lower, rule);
            } else if topic == Topic::Primaries {
                let rule = "an answer names the newer epoch (1.4)";
                view.equal(name("epoch of the answer"), reply.epoch.0, rule);
            }
        }
        Act::Heartbeat(to, request) => {
            for peer in to.iter().filter_map(|&id| peers.get(id)) {
                peer.on_heartbeat((**request).clone()).await;
            }
            if !to.contains(&NODE) {
                return;
            }
            let is_old = node.shows().await.epoch > request.epoch.0;
            let reply = node.heartbeat((**request).clone()).await;
            let shown = node.shows().await;
            if topic == Topic::Primaries && is_clear {
                let rule = "a primary is alive if it was heard less than election_timeout ago (1.4)";
                let primary = reply.primary.map(|id| id.0);
                view.equal(name("primary of the answer"), primary, rule);
            }
            if topic == Topic::Heartbeats {
                let rule = "the answer has the state of the node, after it processed the request (1.3)";
                let end = (reply.last_epoch.0, reply.response.applied_lsn.0);
                view.equal(name("(last_epoch, applied_lsn) of the answer"), end, rule);
                view.equal(name("epoch of the answer"), reply.epoch.0, rule);
                let id = reply.response.node_id.0;
                view.equal(name("node_id of the answer"), id, rule);
                if shown.role != "Primary" {
                    let role = reply.response.role;
                    view.equal(name("role of the answer"), role, rule);
                }
            }
            if topic == Topic::Heartbeats && !is_old {
                let known = node.knows().await;
                let known = known.iter().find(|known| known.id == request.node_id.0);
                let known = known.map(|known| {
                    let role = known.role.clone();
                    (role, known.applied, known.is_healthy, known.silence)
                });
                let rule = "the receiver records role, applied_lsn and time, and marks the sender Healthy (1.12)";
                let what = "(role, applied_lsn, is healthy, silence) of the sender";
                view.equal(name(what), known, rule);
            }
        }
        Act::Ballot(request) => {
            let reply = node.ballot(request.clone()).await;
            if topic == Topic::ForbiddenVotes {
                let rule = "one vote per epoch, and none for a candidate that is behind (1.7)";
                view.at_most(name("votes given"), f64::from(u8::from(reply.granted)), rule);
            }
            if topic == Topic::Votes {
                let rule = "what a voter refuses, and why (1.7)";
                view.equal(name("granted"), reply.granted, rule);
                let rule = "a ballot of a newer epoch is adopted, unless a primary is alive (1.4, 1.7)";
                view.equal(name("epoch of the answer"), reply.epoch.0, rule);
            }
        }
        Act::Vote(candidate, lsn) => {
            let granted = node.vote_for(*candidate, *lsn).await;
            if topic == Topic::Votes {
                let rule = "a ballot in the next epoch, with the voter's own last epoch (1.7)";
                view.equal(name("the vote"), granted, rule);
            }
        }
        Act::StartElection => {
            let before = node.shows().await.elections;
            let outcome = node.elect().await.map(or_living);
            if topic == Topic::Elections {
                let rule = "the table in 1.7";
                view.equal(name("the result"), outcome, rule);
                let shown = node.shows().await;
                view.equal(name("the role"), shown.role, rule);
                view.equal(name("the epoch"), shown.epoch, rule);
                let stood = shown.elections - before;
                let rule = "`elections` counts the epochs in which the node stood (1.15)";
                view.equal(name("new elections"), stood, rule);
            }
        }
        Act::AutoFailover => {
            let outcome = node.fail_over().await.map(or_living);
            let nominated = peers.take_nominated();
            if topic == Topic::Failover {
                let rule = "the best voter that answered stands: by (epoch, LSN), then priority (1.8)";
                view.equal(name("the nominated nodes"), nominated, rule);
                view.equal(name("the result"), outcome, rule);
                view.equal(name("the role"), node.shows().await.role, rule);
            }
        }
        Act::Promote => {
            let outcome = node.make_primary().await;
            if topic == Topic::Primaries {
                let rule = "SplitBrain beside a living primary; else an election, if a majority answers (1.4)";
                view.equal(name("the result"), outcome, rule);
            }
        }
        Act::Demote => {
            let outcome = node.make_replica().await;
            if topic == Topic::Primaries {
                view.equal(name("the result"), outcome, "a primary becomes a replica (1.4)");
            }
        }
        Act::Replicate(entry) => drop(node.write(entry.clone(), false).await),
        Act::Cut(cut) => {
            for peer in PEERS {
                let is_cut = cut.contains(&peer);
                peers.set(peer, if is_cut { Way::Cut } else { Way::Open });
            }
        }
        Act::Wait(time) => tokio::time::sleep(*time).await,
    });
    if topic == Topic::Primaries {
        let (shown, reply) = world.run(async |World { node, .. }| {
            let question = heartbeat(OBSERVER, NodeRole::Observer, 0, (0, 0));
            (node.shows().await, node.heartbeat(question).await)
        });
        let rule =
            "a newer epoch ends a lead; what leads without an election is not confirmed (1.4)";
        let state = (shown.role, shown.is_elected, shown.epoch);
        view.equal(name("(role, is_confirmed, epoch)"), state, rule);
        let rule = "records from before an election belong to the epoch of the election, and count \
                    from then on (1.4)";
        let end = (reply.last_epoch.0, reply.response.applied_lsn.0);
        view.equal(name("(last_epoch, applied_lsn) in heartbeats"), end, rule);
    }
}

/// Several nodes may know different living primaries.
fn or_living(id: u64) -> String {
    match PRIMARIES.contains(&id) {
        true => "a living primary".to_owned(),
        false => format!("node {id}"),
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
    let mut script = Script {
        leads: vec![Lead {
            id: PRIMARIES[0],
            epoch: 1,
            log: Vec::new(),
        }],
        highest_epoch: 1,
        node: reference.run(async |world| world.node.shows().await),
        now: Duration::ZERO,
        heard: None,
    };
    let news = Act::Announce(1);
    make(&reference, &news, topic, true, &mut View::default());
    make(&submission, &news, topic, true, &mut View::default());
    let mut has_diverged = false;
    testbed::lockstep_with(calls, |call, right, found| {
        if has_diverged {
            return Step::Open;
        }
        for act in script.plan(call, topic) {
            let is_clear = !script.is_unclear(&act);
            make(&reference, &act, topic, is_clear, right);
            make(&submission, &act, topic, is_clear, found);
        }
        script.node = reference.run(async |world| world.node.shows().await);
        // What follows from another criterion's mistake is not this one's.
        let mut shown = submission.run(async |world| world.node.shows().await);
        shown.elections = script.node.elections;
        has_diverged = script.node != shown;
        Step::Compare
    })
}

fn calls(topic: Topic) -> BoxedStrategy<Vec<Call>> {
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
    let ballot = (select(&PEERS[..]), 0..4_u64, primary(), 0..4_usize).prop_map(
        |(candidate, ahead, log_of, without)| Call::Ballot {
            candidate,
            ahead,
            log_of,
            without,
        },
    );
    let vote = (select(&PEERS[..]), 0..3_u64)
        .prop_map(|(candidate, ahead)| Call::Vote { candidate, ahead });
    let wait = select(&[20, 460, 500, 700, 3_600_000][..])
        .prop_map(|ms| Call::Wait(Duration::from_millis(ms)));
    let silence = Just(Call::Wait(ELECTION));
    let cut = some(&PEERS).prop_map(Call::Cut);
    let call = match topic {
        Topic::Log | Topic::Answers => prop_oneof![1 => new_primary, 4 => append].boxed(),
        Topic::Votes | Topic::ForbiddenVotes => prop_oneof![
            1 => new_primary, 2 => append, 1 => beat, 1 => replica, 5 => ballot,
            u32::from(topic == Topic::Votes) => vote, 2 => wait,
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
            3 => Just(Call::Promote), 1 => Just(Call::StartElection), 1 => Just(Call::Demote), 2 => Just(Call::Replicate),
        ]
        .boxed(),
        Topic::Heartbeats => {
            prop_oneof![1 => new_primary, 1 => append, 3 => beat, 3 => replica, 2 => wait].boxed()
        }
    };
    vec(call, 1..12).boxed()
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
                .try_for_each(|&priority| differs(calls, priority, topic))
        },
    );
}
