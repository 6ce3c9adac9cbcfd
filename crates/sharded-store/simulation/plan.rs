//! One run as data: who asks what, and what goes wrong.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use testbed::{NodeId, ms};

use super::layout::Layout;
use crate::{ClientId, GroupId, Key, Request, Shard};

/// Without faults, no message or proposal takes longer than this.
pub(crate) const MAX_DELAY: Duration = ms(20);

/// A sender and a receiver. A group's link to itself also carries its proposals.
pub(crate) type Link = (NodeId, NodeId);

/// Everything that is needed to repeat a run.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Plan {
    pub(crate) layout: Layout,
    /// Determines the seeds of the nodes, the delays of messages, and the random faults.
    pub(crate) seed: u64,
    /// Each client makes its calls in this order.
    pub(crate) calls: Vec<Call>,
    pub(crate) faults: Vec<Fault>,
    /// Whether a message takes 1 to 10 ms. Otherwise it takes 2 ms. A proposal takes twice as long.
    pub(crate) has_jitter: bool,
    /// Whether the groups without a shard are switched off once the last move has been answered.
    pub(crate) retires_groups: bool,
    pub(crate) outage: Outage,
}

/// What a test of availability does after the calls of a plan have finished and the store has
/// rested. Its times count from the end of that rest.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Outage {
    /// The groups that stop and the links that break, in the order of their times. They never
    /// recover.
    pub(crate) faults: Vec<Fault>,
    /// Requests that start as the outage begins, and that it may hold up.
    pub(crate) blockers: Vec<Call>,
    /// Transactions that start later. Each is made only if the handout promises that it finishes
    /// during this outage.
    pub(crate) probes: Vec<Call>,
}

/// A request that a client is scheduled to make.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Call {
    /// The earliest start. The call also waits for its client's previous answer.
    pub(crate) at: Duration,
    pub(crate) client: ClientId,
    /// The request, whose expected versions are relative: a run adds the versions that the client
    /// has seen last.
    pub(crate) request: Request,
    /// Whether it is one of many calls that keep the store busy during the faults. Those that have
    /// not started when the faults end are dropped, because the handout lets requests starve under
    /// endless load.
    pub(crate) is_load: bool,
}

impl Call {
    pub(crate) fn is_move(&self) -> bool {
        matches!(self.request, Request::Move(_))
    }
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Fault {
    pub(crate) at: Duration,
    pub(crate) lasting: Duration,
    pub(crate) kind: FaultKind,
}

impl Fault {
    pub(crate) fn is_random(&self) -> bool {
        matches!(self.kind, FaultKind::Random(_))
    }

    /// Returns whether this fault leaves the group of this node with a deposed leader.
    pub(crate) fn deposes(&self, node: NodeId) -> bool {
        match self.kind {
            FaultKind::Depose(group, _) | FaultKind::TwoLeaders(group) => group == node,
            _ => false,
        }
    }
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) enum FaultKind {
    /// A window of time in which testbed injects a few random faults.
    Random(Mix),
    /// Strikes one message that is sent on the link at the time `at` or later.
    Message(Link, Target, Fate),
    /// Every message and proposal arrives a second time, this long after the first.
    Echo(Duration),
    /// All messages on the link are lost.
    Cut(Link),
    /// All messages between these nodes and the others are lost.
    Partition(Vec<NodeId>),
    Pause(NodeId),
    /// The group restarts from its encoded state when the fault ends.
    Crash(NodeId),
    /// The node never returns.
    Stop(NodeId),
    /// The group gets a new leader, and these nodes talk to the old one until the fault ends.
    Depose(NodeId, Vec<NodeId>),
    /// The group gets a new leader, and both leaders get every message until the fault ends.
    TwoLeaders(NodeId),
}

/// The kinds of fault among which testbed chooses.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(crate) enum Mix {
    All,
    /// Loss, delay and duplication.
    Messages,
    /// Loss and delay, which begin with one of the next messages.
    Obstacles,
    /// Duplication, which begins with one of the next messages.
    Copies,
}

/// Which message of a link a fault strikes.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) enum Target {
    /// The message that follows this many others.
    After(u32),
    /// The first message with this `Debug` text.
    Text(String),
}

/// What a fault does to a message. A late message, or the copy of a repeated one, arrives when its
/// fault ends.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub(crate) enum Fate {
    Lost,
    Late,
    Repeated,
}

/// Returns a transaction that writes `value` to all its `writes`. It expects version 0 of the keys
/// in `expects`, which in a [`Call`] means the version that the client has seen last.
pub(crate) fn transaction(reads: &[Key], expects: &[Key], writes: &[Key], value: &str) -> Request {
    Request::Transact {
        reads: reads.iter().copied().collect(),
        expects: expects.iter().map(|key| (*key, 0)).collect(),
        writes: writes.iter().map(|key| (*key, value.to_owned())).collect(),
    }
}

/// All times of these methods are in ms.
impl Plan {
    pub(crate) fn new(layout: Layout, seed: u64) -> Self {
        Self {
            layout,
            seed,
            calls: Vec::new(),
            faults: Vec::new(),
            has_jitter: false,
            retires_groups: false,
            outage: Outage::default(),
        }
    }

    pub(crate) fn ask(&mut self, at: u64, client: ClientId, request: Request) {
        self.calls.push(Call {
            at: ms(at),
            client,
            request,
            is_load: false,
        });
    }

    /// A value that no earlier call writes: `a` to `z`, then `a1` and so on.
    pub(crate) fn next_value(&self) -> String {
        let letter = char::from(b'a' + (self.calls.len() % 26) as u8);
        match self.calls.len() / 26 {
            0 => letter.to_string(),
            round => format!("{letter}{round}"),
        }
    }

    pub(crate) fn read(&mut self, at: u64, client: ClientId, keys: &[Key]) {
        self.ask(at, client, transaction(keys, &[], &[], ""));
    }

    pub(crate) fn write(&mut self, at: u64, client: ClientId, keys: &[Key]) {
        self.ask(at, client, transaction(&[], &[], keys, &self.next_value()));
    }

    /// Writes the keys, if they still have the versions that this client has seen last.
    pub(crate) fn update(&mut self, at: u64, client: ClientId, keys: &[Key]) {
        self.ask(at, client, transaction(&[], keys, keys, &self.next_value()));
    }

    pub(crate) fn move_shards(&mut self, at: u64, client: ClientId, targets: &[(Shard, GroupId)]) {
        self.ask(at, client, Request::Move(targets.iter().copied().collect()));
    }

    pub(crate) fn add_fault(&mut self, at: u64, lasting: u64, kind: FaultKind) {
        self.faults.push(Fault {
            at: ms(at),
            lasting: ms(lasting),
            kind,
        });
    }
}
