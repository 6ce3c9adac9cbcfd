//! A whole cluster on a simulated clock. Each member is driven only by its own ticks and timers.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::ops::RangeInclusive;

use super::actions::gossips;
use super::events::Event;
use super::names::{address, claim, id, list_of, show};
use crate::MemberState::Alive;
use crate::{GossipAction, GossipConfig, GossipMessage, GossipProtocol};

/// The time in milliseconds that a message takes.
const DELAY: u64 = 50;
/// The network drops messages beyond this number, so that a flood cannot make a test hang.
const MAX_IN_FLIGHT: usize = 2_000;

/// Decides whether a message is lost, given the numbers of its sender and its receiver.
type Loss = Box<dyn Fn(u16, u16, &GossipMessage) -> bool>;

pub struct Node {
    pub protocol: GossipProtocol,
    pub address: SocketAddr,
    /// When each pending timer fires.
    timers: BTreeMap<String, u64>,
}

struct Packet {
    from: SocketAddr,
    to: SocketAddr,
    message: GossipMessage,
}

pub struct Cluster {
    pub nodes: BTreeMap<u16, Node>,
    config: GossipConfig,
    /// The simulated time, in milliseconds.
    now: u64,
    in_flight: Vec<Packet>,
    loss: Option<Loss>,
}

impl Cluster {
    /// Creates the members 1 to `size`, of which each knows only itself.
    pub fn of_strangers(size: u16, config: GossipConfig) -> Self {
        let mut cluster = Self {
            nodes: BTreeMap::new(),
            config,
            now: 0,
            in_flight: Vec::new(),
            loss: None,
        };
        (1..=size).for_each(|n| cluster.start(n, address(n)));
        cluster
    }

    /// Creates the members 1 to `size`, which all know each other.
    pub fn of(size: u16, config: GossipConfig) -> Self {
        let mut cluster = Self::of_strangers(size, config);
        let list = list_of((1..=size).map(|n| claim(n, Alive, 0)));
        for n in 1..=size {
            cluster.perform(n, Event::message(n % size + 1, list.clone()));
        }
        cluster
    }

    /// Starts or restarts member `n` with an empty memory. The port of its `address` must be `n`.
    pub fn start(&mut self, n: u16, address: SocketAddr) {
        let node = Node {
            protocol: GossipProtocol::new(id(n), address, self.config.clone()),
            address,
            timers: BTreeMap::new(),
        };
        self.nodes.insert(n, node);
    }

    /// Makes a call on member `n`, and carries out its actions. Returns the updates that it sent.
    pub fn perform(&mut self, n: u16, event: Event) -> Vec<String> {
        let node = self.nodes.get_mut(&n).expect("the member was started");
        let actions = event.apply_to(&mut node.protocol);
        let updates = gossips(&actions).into_iter().flat_map(|(_, sent)| sent);
        let updates = updates.map(show).collect();

        for action in actions {
            match action {
                GossipAction::Send { to, message } if self.in_flight.len() < MAX_IN_FLIGHT => {
                    let from = node.address;
                    self.in_flight.push(Packet { from, to, message });
                }
                GossipAction::ScheduleTimer { name, delay } => {
                    let due = self.now.saturating_add(delay.as_millis() as u64);
                    node.timers.insert(name, due);
                }
                _ => {}
            }
        }
        updates
    }

    /// Lets every member tick, and one `probe_interval` pass. Returns the updates that the ticks
    /// sent.
    pub fn run_round(&mut self) -> Vec<String> {
        let ticks = self.numbers().flat_map(|n| self.perform(n, Event::Tick));
        let updates = ticks.collect();
        for _ in 0..self.config.probe_interval / DELAY {
            self.now += DELAY;
            self.deliver_messages();
            self.fire_timers();
        }
        updates
    }

    /// Runs this many rounds, in which the network loses the messages that `loss` selects.
    pub fn run_with_loss(
        &mut self,
        rounds: usize,
        loss: impl Fn(u16, u16, &GossipMessage) -> bool + 'static,
    ) {
        self.loss = Some(Box::new(loss));
        for _ in 0..rounds {
            self.run_round();
        }
        self.loss = None;
    }

    fn numbers(&self) -> RangeInclusive<u16> {
        1..=self.nodes.len() as u16
    }

    fn deliver_messages(&mut self) {
        for Packet { from, to, message } in std::mem::take(&mut self.in_flight) {
            let receiver = self.nodes.get(&to.port());
            let is_listening = receiver.is_some_and(|node| node.address == to);
            let loss = self.loss.as_ref();
            let is_lost = loss.is_some_and(|loses| loses(from.port(), to.port(), &message));
            if is_listening && !is_lost {
                self.perform(to.port(), Event::Message(from, message));
            }
        }
    }

    fn fire_timers(&mut self) {
        let mut due = Vec::new();
        for (&n, node) in &mut self.nodes {
            let expired = node.timers.iter().filter(|(_, time)| **time <= self.now);
            due.extend(expired.map(|(name, _)| (n, name.clone())));
            node.timers.retain(|_, time| *time > self.now);
        }
        for (n, name) in due {
            self.perform(n, Event::Timer(name));
        }
    }
}
