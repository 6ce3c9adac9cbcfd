//! Elections in a synchronous network. Whenever the cluster is at rest, each node must follow the
//! greatest one in its reach.

use std::collections::BTreeMap;

use cluster_manager::{ElectionMessage, LeaderElection, LeaderElectionAlgorithm, NodeId};
use testbed::campaign::{Fault, Injection, Injector};
use testbed::{Random, ms};

/// All times are in milliseconds.
const MAX_DELAY: u64 = 8;
/// Longer than a question and its answer take. The caller needs at least as long to notice a fault
/// (1.1).
const TIMEOUT: u64 = 2 * MAX_DELAY + 1;
const FAULTS_END: u64 = 40;
/// By then, the cluster must be at rest.
const DEADLINE: u64 = 3_000;

type Messages = Vec<(NodeId, ElectionMessage)>;

enum Event {
    Message(NodeId, NodeId, ElectionMessage),
    Restart(NodeId),
    Heal,
    /// The caller starts an election on each side.
    Elect,
}

struct Cluster<'a> {
    algorithm: LeaderElectionAlgorithm,
    faults: &'a Injector,
    random: Random,
    ids: Vec<NodeId>,
    running: BTreeMap<NodeId, LeaderElection>,
    /// One side of the partition; empty if there is none.
    cut_off: Vec<NodeId>,
    now: u64,
    events: BTreeMap<u64, Vec<Event>>,
    timers: BTreeMap<NodeId, u64>,
    /// When the last message of each link arrives.
    last_arrivals: BTreeMap<(NodeId, NodeId), u64>,
}

pub fn run(algorithm: LeaderElectionAlgorithm, faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let size = [2, 3, 3, 4, 5, 7][random.below(6)];
    let ids: Vec<_> = (1..=size).map(NodeId).collect();
    let new_node = |&id| (id, LeaderElection::new(id, algorithm).with_peers(&ids));
    let mut cluster = Cluster {
        algorithm,
        faults,
        random,
        running: ids.iter().map(new_node).collect(),
        ids,
        cut_off: Vec::new(),
        now: 0,
        events: BTreeMap::from([(0, vec![Event::Elect])]),
        timers: BTreeMap::new(),
        last_arrivals: BTreeMap::new(),
    };

    while cluster.now < DEADLINE {
        cluster.step();
        if cluster.is_at_rest() {
            cluster.check_leaders()?;
            if cluster.now >= FAULTS_END && cluster.events.is_empty() {
                return Ok(());
            }
        }
        if cluster.now < FAULTS_END {
            cluster.inject();
        } else {
            faults.stop();
        }
        cluster.now += 1;
    }
    Err(format!(
        "the faults began before {FAULTS_END} ms, and the nodes are still electing at {DEADLINE} \
         ms; expected one leader (1.4)"
    ))
}

impl Cluster<'_> {
    fn is_ring(&self) -> bool {
        self.algorithm == LeaderElectionAlgorithm::Ring
    }

    fn is_connected(&self, one: NodeId, other: NodeId) -> bool {
        self.cut_off.contains(&one) == self.cut_off.contains(&other)
    }

    /// The running nodes on the side of `id`, in ascending order.
    fn side_of(&self, id: NodeId) -> Vec<NodeId> {
        let running = self.running.keys().copied();
        running
            .filter(|&other| self.is_connected(id, other))
            .collect()
    }

    fn is_at_rest(&self) -> bool {
        let mut events = self.events.values().flatten();
        self.timers.is_empty() && events.all(|it| matches!(it, Event::Restart(_) | Event::Heal))
    }

    fn check_leaders(&self) -> Result<(), String> {
        for (&id, node) in &self.running {
            let found = node.leader();
            let expected = self.side_of(id).last().copied();
            if found != expected || node.is_leader() != (expected == Some(id)) {
                return Err(format!(
                    "at {} ms no message or timer is left, and {id:?} follows {found:?}; expected \
                     {expected:?}, the greatest node in its reach (1.4)",
                    self.now
                ));
            }
        }
        Ok(())
    }

    fn schedule(&mut self, at: u64, event: Event) {
        self.events.entry(at).or_default().push(event);
    }

    /// Schedules the caller's reaction to a change. Half the time, it comes after exactly one
    /// timeout, the earliest that the handout allows.
    fn notice(&mut self) {
        let delay = TIMEOUT.max(self.random.below(2 * TIMEOUT as usize) as u64);
        self.schedule(self.now + delay, Event::Elect);
    }

    /// A fault that lasts until the end is undone only after the others have had time to elect a
    /// leader.
    fn end_of(&self, injection: &mut Injection) -> u64 {
        let lasting = injection.lasting(ms(TIMEOUT / 2), ms(4 * TIMEOUT));
        self.now + lasting.map_or(3 * FAULTS_END, |time| time.as_millis() as u64)
    }

    fn inject(&mut self) {
        let running: Vec<_> = self.running.keys().copied().collect();
        for id in running {
            let possible: &[Fault] = if self.cut_off.is_empty() {
                &[Fault::Crash, Fault::Partition]
            } else {
                &[Fault::Crash]
            };
            let Some(mut injection) = self.faults.at(format_args!("node {}", id.0), possible)
            else {
                continue;
            };

            let end = self.end_of(&mut injection);
            if injection.fault == Fault::Crash {
                self.running.remove(&id);
                self.timers.remove(&id);
                self.schedule(end, Event::Restart(id));
            } else {
                // About a third of the other nodes are cut off with this one.
                for &other in &self.ids {
                    if other == id || injection.below(3) == 0 {
                        self.cut_off.push(other);
                    }
                }
                self.faults.note(format_args!("  {:?}", self.cut_off));
                self.schedule(end, Event::Heal);
            }
            let now = self.now;
            self.faults.note(format_args!("  from {now} to {end} ms"));
            self.notice();
        }
    }

    fn step(&mut self) {
        for event in self.events.remove(&self.now).unwrap_or_default() {
            match event {
                Event::Message(from, to, message) if self.is_connected(from, to) => {
                    self.call(to, &format_args!("gets {message:?}"), |node| {
                        let answers = node.handle_message(from, message.clone());
                        answers.unwrap_or_default()
                    });
                }
                Event::Message(..) => {}
                Event::Restart(id) => {
                    let node = LeaderElection::new(id, self.algorithm).with_peers(&self.ids);
                    self.running.insert(id, node);
                    self.update_rings();
                    self.call(id, &"restarts", LeaderElection::start_election);
                }
                Event::Heal => {
                    self.cut_off.clear();
                    self.notice();
                }
                Event::Elect => self.elect_on_each_side(),
            }
        }

        for id in self.ids.clone() {
            if self.timers.get(&id) == Some(&self.now) {
                self.timers.remove(&id);
                self.call(id, &"times out", LeaderElection::on_timeout);
            }
        }
    }

    fn update_rings(&mut self) {
        if self.is_ring() {
            for (id, node) in self.running.clone() {
                self.running.insert(id, node.with_peers(&self.side_of(id)));
            }
        }
    }

    fn elect_on_each_side(&mut self) {
        self.update_rings();
        let running = self.running.keys().copied();
        let (one, other): (Vec<_>, Vec<_>) = running.partition(|id| self.cut_off.contains(id));
        for side in [one, other].iter().filter(|side| !side.is_empty()) {
            let starters = 1 + self.random.below(2);
            for _ in 0..starters {
                let id = side[self.random.below(side.len())];
                self.call(id, &"starts an election", LeaderElection::start_election);
            }
        }
    }

    /// Makes a call at a node, unless it is down, and sends its messages.
    fn call(
        &mut self,
        id: NodeId,
        what: &dyn std::fmt::Display,
        call: impl FnOnce(&mut LeaderElection) -> Messages,
    ) {
        let Some(node) = self.running.get_mut(&id) else {
            return;
        };
        let messages = call(node);
        let now = self.now;
        let leader = node.leader();
        self.faults
            .note(format_args!("{now} ms: {id:?} {what}; leader {leader:?}"));

        // Each `Election` or token restarts the timer. In a ring, both the token and the result
        // must have time to go round.
        let hops = if self.is_ring() { self.ids.len() } else { 1 };
        let timeout = now + TIMEOUT * hops as u64;
        for (to, message) in messages {
            if let ElectionMessage::Election { .. } | ElectionMessage::Token { .. } = message {
                self.timers.insert(id, timeout);
            }
            self.send(id, to, message);
        }
    }

    fn send(&mut self, from: NodeId, to: NodeId, message: ElectionMessage) {
        let step = format!("node {} sends {message:?} to node {}", from.0, to.0);
        let delay = match self.faults.at(step, &[Fault::Delay]) {
            Some(mut injection) => injection.duration(ms(2), ms(MAX_DELAY)).as_millis() as u64,
            // A third of the links are slow.
            None => {
                let mut link = Random::from_seed(self.faults.seed() ^ (from.0 << 8 | to.0));
                [1, 2, MAX_DELAY][link.below(3)]
            }
        };

        // No message overtakes an earlier one on the same link.
        let last = self.last_arrivals.entry((from, to)).or_default();
        *last = (*last).max(self.now + delay);
        let arrival = *last;
        if self.is_connected(from, to) {
            self.schedule(arrival, Event::Message(from, to, message));
        }
    }
}
