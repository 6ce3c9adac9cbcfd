//! A cluster in which each link delivers election messages in order, and the test chooses what
//! happens next.

use std::collections::BTreeMap;

use super::election_node::{Input, Message, Node, last_lines};
use crate::LeaderElectionAlgorithm;

/// The ids of the nodes. The large ones expose a cast to `u32` or `i64`.
pub(super) const NODES: [u64; 5] = [0, 1, 5, SECOND_GREATEST, GREATEST];
pub(super) const SECOND_GREATEST: u64 = 1 << 32;
pub(super) const GREATEST: u64 = 1 << 63;
/// More messages than this mean that an election does not end.
const MAX_MESSAGES: usize = 2_000;
const MAX_TIMEOUT_ROUNDS: usize = 10;

#[derive(Debug, Clone)]
pub(super) enum Call {
    Start(u64),
    /// Picks the message with this index, and delivers the oldest one on the same link.
    Deliver(usize),
    /// Fires a node's timeout while messages are in flight, if the cluster has [`Timeouts::Early`].
    TimeOutEarly(u64),
    /// The node crashes, and another one notices it and starts an election.
    Crash {
        node: u64,
        noticed_by: usize,
    },
    /// A node starts again without its state, and starts an election.
    Restart(u64),
    /// These nodes and the others cannot reach each other any more. The smallest node of each side
    /// starts an election.
    Partition(Vec<u64>),
    /// All messages and timeouts arrive until no node sends anything.
    Settle,
}

#[derive(PartialEq)]
pub(super) enum Timeouts {
    /// Messages between nodes arrive before any timeout, as the handout promises.
    AfterDelivery,
    /// A timeout may fire at any moment. Single nodes can still be compared, but need not agree on
    /// a leader.
    Early,
}

#[derive(PartialEq)]
pub(super) struct Envelope {
    pub(super) from: u64,
    pub(super) to: u64,
    pub(super) message: Message,
}

/// A line of the history in a failure message.
enum Event {
    Input(u64, Input),
    Fault(String),
}

pub(super) struct Cluster<N> {
    is_ring: bool,
    timeouts: Timeouts,
    /// The nodes that are running.
    pub(super) nodes: BTreeMap<u64, N>,
    /// The messages that have not been delivered yet, oldest first.
    pub(super) in_flight: Vec<Envelope>,
    /// One side of the partition, if there is one.
    one_side: Vec<u64>,
    /// Whether any node has started an election.
    pub(super) has_begun: bool,
    events: Vec<Event>,
    /// Describes the first time that a node made itself a second leader.
    second_leader: Option<String>,
}

/// The call of `with_peers` for node `id`. The peers are scrambled, since callers need not sort
/// them.
fn peers_of(nodes: &[u64], id: u64) -> Input {
    let mut peers: Vec<u64> = nodes.iter().copied().filter(|node| *node != id).collect();
    peers.sort_by_key(|peer| peer.wrapping_add(4) % 5);
    Input::Peers(peers)
}

impl<N: Node> Cluster<N> {
    pub(super) fn new(algorithm: LeaderElectionAlgorithm, timeouts: Timeouts) -> Self {
        let is_ring = algorithm == LeaderElectionAlgorithm::Ring;
        let mut new = Self {
            is_ring,
            nodes: NODES.map(|id| (id, N::new(id, is_ring))).into(),
            in_flight: Vec::new(),
            one_side: Vec::new(),
            has_begun: false,
            timeouts,
            events: Vec::new(),
            second_leader: None,
        };
        new.set_peers(&NODES);
        new
    }

    /// Adds a node that knows no peers yet.
    pub(super) fn add_node(&mut self, id: u64) {
        self.nodes.insert(id, N::new(id, self.is_ring));
    }

    pub(super) fn set_peers(&mut self, peers: &[u64]) {
        for (id, node) in &mut self.nodes {
            node.handle(&peers_of(peers, *id));
        }
    }

    fn is_connected(&self, one: u64, other: u64) -> bool {
        self.one_side.contains(&one) == self.one_side.contains(&other)
    }

    /// Gives a node an input, unless it is down, and sends its messages. Returns whether there were
    /// any.
    pub(super) fn act(&mut self, id: u64, input: &Input) -> bool {
        let Some(node) = self
            .nodes
            .get_mut(&id)
            .filter(|node| !node.is_unspecified(input))
        else {
            return false;
        };
        let messages = node.handle(input).unwrap_or_default();
        let has_sent = !messages.is_empty();
        if has_sent || !matches!(input, Input::Timeout) {
            self.events.push(Event::Input(id, input.clone()));
        }
        for (to, message) in messages {
            // Some bully tests add peers that never run. Messages to those would only count towards
            // `MAX_MESSAGES`.
            if self.is_connected(id, to) && (self.is_ring || NODES.contains(&to)) {
                self.in_flight.push(Envelope {
                    from: id,
                    to,
                    message,
                });
            }
        }
        has_sent
    }

    pub(super) fn start(&mut self, id: u64) {
        self.has_begun |= self.nodes.contains_key(&id);
        self.act(id, &Input::Start);
    }

    fn deliver(&mut self, index: usize) {
        let Envelope { from, to, message } = self.in_flight.remove(index);
        self.act(to, &Input::Message { from, message });
    }

    fn deliver_oldest_on_link_of(&mut self, index: usize) {
        let Envelope { from, to, .. } = self.in_flight[index];
        let oldest = self
            .in_flight
            .iter()
            .position(|other| other.from == from && other.to == to);
        if let Some(oldest) = oldest
            && !self.is_late(&self.in_flight[oldest])
        {
            self.deliver(oldest);
        }
    }

    /// Whether the message is held back until nothing else happens. This makes a node's own
    /// `Coordinator` arrive after that of another node.
    fn is_late(&self, envelope: &Envelope) -> bool {
        envelope.from == envelope.to && !self.is_ring && self.timeouts == Timeouts::AfterDelivery
    }

    /// Delivers all but the late messages, and their answers. Returns whether they came to an end.
    pub(super) fn deliver_all(&mut self) -> bool {
        for _ in 0..=MAX_MESSAGES {
            match self
                .in_flight
                .iter()
                .position(|envelope| !self.is_late(envelope))
            {
                Some(index) => self.deliver(index),
                None => return true,
            }
        }
        false
    }

    fn leads(&self, id: u64) -> bool {
        self.nodes
            .get(&id)
            .is_some_and(|node| matches!(node.leader(), (_, true)))
    }

    /// Like [`Self::act`], but records a violation if the node becomes a leader beside `greater`.
    pub(super) fn act_below(&mut self, greater: u64, id: u64, input: &Input) -> bool {
        let was_leader = self.leads(id);
        let has_sent = self.act(id, input);
        let is_rival = id < greater && self.leads(greater) && self.is_connected(id, greater);
        if is_rival && !was_leader && self.leads(id) && self.second_leader.is_none() {
            self.second_leader = Some(format!(
                "after {input} at node {id}, is_leader() is true at nodes {id} and {greater}, \
                 expected only at node {greater}, which is alive and has answered in time. All \
                 nodes that can reach each other must follow one leader. (1.4)\n{}",
                self.last_events()
            ));
        }
        has_sent
    }

    /// Delivers all messages and timeouts until no node sends anything, or a limit is reached.
    pub(super) fn settle(&mut self) {
        self.run_rounds(true);
    }

    /// Like [`Self::settle`], but leaves the late messages in flight.
    pub(super) fn settle_except_late(&mut self) {
        self.run_rounds(false);
    }

    fn run_rounds(&mut self, delivers_late: bool) {
        if !self.deliver_all() {
            return;
        }
        for _ in 0..MAX_TIMEOUT_ROUNDS {
            let mut has_sent = false;
            for id in NODES {
                if !self.is_ring {
                    has_sent |= self.act_below(GREATEST, id, &Input::Timeout);
                }
                if !self.deliver_all() {
                    return;
                }
            }
            if has_sent {
                continue;
            }

            if !delivers_late || self.in_flight.is_empty() {
                return;
            }
            for _ in 0..self.in_flight.len() {
                self.deliver(0);
            }
        }
    }

    /// In a ring, makes the running nodes each other's peers, and drops the old ring's messages.
    pub(super) fn change_ring(&mut self) {
        if self.is_ring {
            let alive: Vec<u64> = self.nodes.keys().copied().collect();
            self.in_flight.clear();
            self.set_peers(&alive);
            self.events
                .push(Event::Fault(format!("with_peers makes the ring {alive:?}")));
        }
    }

    pub(super) fn apply(&mut self, call: &Call) {
        match call {
            Call::Start(id) => self.start(*id),
            Call::Deliver(index) if !self.in_flight.is_empty() => {
                self.deliver_oldest_on_link_of(index % self.in_flight.len());
            }
            Call::TimeOutEarly(id) if self.timeouts == Timeouts::Early && !self.is_ring => {
                self.act(*id, &Input::Timeout);
            }
            Call::Crash { node, noticed_by } if self.nodes.len() > 1 => {
                self.crash(*node, *noticed_by);
            }
            Call::Restart(id) => self.restart(*id),
            Call::Partition(side) if !self.is_ring => self.partition(side),
            Call::Settle => self.settle(),
            _ => {}
        }
    }

    fn crash(&mut self, node: u64, noticed_by: usize) {
        self.nodes.remove(&node);
        self.events
            .push(Event::Fault(format!("node {node} is down")));
        // Only one node notices the crash, so no node may hear of the crashed one afterwards.
        let announcement = Message::Coordinator { leader: node };
        self.in_flight
            .retain(|sent| sent.from != node && sent.to != node && sent.message != announcement);
        self.change_ring();

        let alive = self.nodes.keys().copied();
        let witnesses: Vec<u64> = alive.filter(|&id| self.is_connected(id, node)).collect();
        if !witnesses.is_empty() {
            self.start(witnesses[noticed_by % witnesses.len()]);
        }
    }

    pub(super) fn restart(&mut self, id: u64) {
        self.settle_except_late();
        let mut node = N::new(id, self.is_ring);
        node.handle(&peers_of(&NODES, id));
        self.events.push(Event::Fault(format!(
            "node {id} restarts with an empty memory"
        )));
        self.nodes.insert(id, node);
        self.change_ring();
        self.start(id);
    }

    fn partition(&mut self, side: &[u64]) {
        self.settle_except_late();
        self.one_side = side.to_vec();
        let fault = format!("the network splits into the nodes {side:?} and all others");
        self.events.push(Event::Fault(fault));

        let alive = self.nodes.keys().copied();
        let (one, other): (Vec<u64>, Vec<u64>) = alive.partition(|id| side.contains(id));
        for side in [one, other] {
            if let Some(&smallest) = side.first() {
                self.start(smallest);
            }
        }
    }

    /// Describes a node that does not follow the greatest one in its reach, if there is such a
    /// node.
    pub(super) fn wrong_leader(&self) -> Option<String> {
        if self.second_leader.is_some() {
            return self.second_leader.clone();
        }
        for (&id, node) in &self.nodes {
            let reached = self.nodes.keys().copied();
            let greatest = reached.filter(|&other| self.is_connected(id, other)).max();
            let (leader, leads) = node.leader();
            if leader != greatest || (leads && greatest != Some(id)) {
                let mut when = "when all messages and timeouts have arrived".to_owned();
                if leader.is_none() || !self.in_flight.is_empty() {
                    when = testbed::no_progress(when);
                }
                return Some(format!(
                    "{when}, leader() of node {id} is {leader:?} and is_leader() is {leads}, \
                     expected the leader {greatest:?}. All nodes that can reach each other must \
                     follow the one with the greatest id. (1.4)\n{}",
                    self.last_events()
                ));
            }
        }
        None
    }

    /// Fires all timeouts once more, and describes a node that still sends `Election`, if any does.
    pub(super) fn endless_election(&mut self) -> Option<String> {
        for id in NODES {
            self.act(id, &Input::Timeout);
        }
        let is_election = |sent: &&Envelope| matches!(sent.message, Message::Election { .. });
        let id = self.in_flight.iter().find(is_election)?.from;
        Some(format!(
            "after ten rounds of timeouts without a fault, node {id} still sends `Election`. An \
             election must end once a leader is known. (1.7)\n{}",
            self.last_events()
        ))
    }

    fn last_events(&self) -> String {
        let algorithm = if self.is_ring { "Ring" } else { "Bully" };
        let lines = last_lines(self.events.iter().map(|event| match event {
            Event::Input(id, input) => format!("node {id}: {input}"),
            Event::Fault(text) => text.clone(),
        }));
        format!(
            "The last events ({algorithm} algorithm), leaving out calls of on_timeout that sent \
             nothing:{lines}"
        )
    }
}
