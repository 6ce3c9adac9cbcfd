//! A simulated cluster, in which messages arrive at once unless a test sets a `latency`.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use super::super::version::{FORBIDS_FLOODS, LOAD};
use super::members::{Claim, Names, address, number_at};
use super::rules::{Call, Monitor, Received};
use super::trace::Timer;
use crate::GossipAction::{self, MembershipChange, ScheduleTimer, Send};
use crate::{GossipConfig, GossipMessage, GossipProtocol, MemberId, MemberState};

/// A cluster with this `probe_interval` runs in real time, for solutions that read the clock.
pub(crate) const REAL_TIME: u64 = 5;
/// This many messages within one round mean that the members answer each other without end.
const MAX_MESSAGES_PER_ROUND: usize = 100_000;

#[derive(Default)]
pub(crate) struct Cluster {
    /// The running members. Removing one crashes it.
    pub nodes: BTreeMap<u16, GossipProtocol>,
    /// Two members, the lower number first, between which no message arrives.
    pub broken_link: Option<(u16, u16)>,
    /// Whether a timer cancels its owner's earlier timers of the same name.
    pub replaces_timers: bool,
    /// How long each message travels.
    pub latency: Duration,
    /// How much later than asked each timer fires.
    pub timer_delay: Duration,
    pub names: Names,
    /// Checks every call of a random history.
    pub(super) monitor: Option<Monitor>,
    /// The member, the old state and the new state of each `MembershipChange`, unless there is a
    /// `monitor`.
    pub reported_changes: Vec<(MemberId, MemberState, MemberState)>,
    pub rounds: u32,
    /// How many calls have been made on members.
    pub calls: u64,
    /// Whether the members have answered each other without end. No more time passes after that.
    pub is_flooded: bool,
    config: GossipConfig,
    now: Duration,
    /// When the current round ends, if it has been interrupted.
    round_end: Option<Duration>,
    /// Each timer with its owner, by its time and its place in the order of scheduling.
    timers: BTreeMap<(Duration, u64), (u16, Timer)>,
    pub timers_scheduled: u64,
    in_flight: VecDeque<Packet>,
    messages_this_round: usize,
}

struct Packet {
    arrival: Duration,
    from: u16,
    to: u16,
    message: GossipMessage,
}

impl Cluster {
    pub fn empty(config: GossipConfig) -> Self {
        Self {
            config,
            ..Self::default()
        }
    }

    pub fn new(size: u16, config: GossipConfig) -> Self {
        let mut cluster = Self::empty(config);
        cluster.found(size);
        let entry = cluster.entry(1, size);
        entry.expect("node1 must add the members that a Sync lists");
        cluster
    }

    /// Starts the members 1 to `size`, and gives each a `Sync` that lists the others.
    pub fn found(&mut self, size: u16) {
        for n in 1..=size {
            self.start(n, &[]);
            let others = self.names.sync((n + 1..=size).chain(1..n), 0);
            self.deliver(n % size + 1, n, others);
        }
    }

    /// Creates member `n`, and calls its `bootstrap`.
    pub fn start(&mut self, n: u16, seeds: &[u16]) {
        let node = GossipProtocol::new(self.names.id(n), address(n), self.config.clone());
        self.nodes.insert(n, node);
        let seeds = seeds.iter().copied().map(address).collect();
        self.call(n, |node| node.bootstrap(seeds));
    }

    /// Makes a call on member `n`, and carries out all actions that follow from it at once.
    pub fn call(&mut self, n: u16, call: impl FnOnce(&mut GossipProtocol) -> Vec<GossipAction>) {
        self.apply(n, None, call);
        self.deliver_arrived();
    }

    /// Works like `call`, for `handle_message`.
    pub fn deliver(&mut self, from: u16, to: u16, message: GossipMessage) {
        self.receive(from, to, message);
        self.deliver_arrived();
    }

    fn deliver_arrived(&mut self) {
        let now = self.now;
        while self.in_flight.front().is_some_and(|it| it.arrival <= now) {
            let packet = self.in_flight.pop_front().unwrap();
            self.receive(packet.from, packet.to, packet.message);
        }
    }

    fn receive(&mut self, from: u16, to: u16, message: GossipMessage) {
        let is_watched = self.monitor.is_some();
        let received = is_watched.then(|| Received::new(from, &message, self.names));
        self.apply(to, received, |node| {
            node.handle_message(address(from), message)
        });
    }

    fn apply(
        &mut self,
        n: u16,
        received: Option<Received>,
        call: impl FnOnce(&mut GossipProtocol) -> Vec<GossipAction>,
    ) {
        let Some(actions) = self.nodes.get_mut(&n).map(call) else {
            return;
        };
        self.calls += 1;
        if let Some(monitor) = &mut self.monitor {
            let call = Call {
                member: n,
                now: self.now,
                received,
                actions: &actions,
            };
            monitor.check(&call, &mut self.nodes);
        }
        for action in actions {
            self.carry_out(n, action);
        }
    }

    fn carry_out(&mut self, from: u16, action: GossipAction) {
        match action {
            Send { to, message } => self.send(from, number_at(to), message),
            ScheduleTimer { name, delay } => {
                if self.replaces_timers {
                    self.timers
                        .retain(|_, (owner, earlier)| *owner != from || earlier.name != name);
                }
                self.timers_scheduled += 1;
                let due = self.now + delay + self.timer_delay;
                let timer = Timer {
                    name,
                    set_at: self.now,
                };
                self.timers
                    .insert((due, self.timers_scheduled), (from, timer));
            }
            MembershipChange { .. } if self.monitor.is_some() => {}
            MembershipChange {
                member,
                old_state,
                new_state,
            } => self.reported_changes.push((member, old_state, new_state)),
        }
    }

    fn send(&mut self, from: u16, to: u16, message: GossipMessage) {
        if self.broken_link == Some((from.min(to), from.max(to))) {
            if let Some(monitor) = &mut self.monitor {
                monitor.note_loss(from, to, self.now);
            }
        } else if self.nodes.contains_key(&to) {
            self.messages_this_round += 1;
            if self.messages_this_round >= MAX_MESSAGES_PER_ROUND {
                if FORBIDS_FLOODS {
                    panic!(
                        "the members answer each other without end, most recently with \
                         {message:?} ({LOAD})"
                    );
                }
                self.is_flooded = true;
                return;
            }
            self.in_flight.push_back(Packet {
                arrival: self.now + self.latency,
                from,
                to,
                message,
            });
        }
    }

    /// Runs until the `goal` is reached, for at most this many `rounds`. Returns whether it was.
    pub fn run_until(&mut self, rounds: u32, goal: impl Fn(&Self) -> bool) -> bool {
        (0..rounds).any(|_| {
            self.run_round();
            goal(self)
        })
    }

    pub fn run(&mut self, rounds: u32) {
        self.run_until(rounds, |_| false);
    }

    /// Calls `tick` on every member, and lets one `probe_interval` pass. If a round has been
    /// interrupted, this only finishes it.
    pub fn run_round(&mut self) {
        self.run_round_until(None);
    }

    /// Returns the number of the longest timer that member `n` has set, among all timers that were
    /// scheduled after the first `skipped` ones.
    pub fn longest_timer(&self, n: u16, skipped: u64) -> Option<u64> {
        let mut timers = self.timers.iter().rev();
        let found = timers.find(|((_, number), (owner, _))| *owner == n && *number > skipped);
        found.map(|((_, number), _)| *number)
    }

    /// Works like `run_round`, but stops just before the `timer` with this number fires. Returns
    /// whether it has stopped there.
    pub fn run_round_until(&mut self, timer: Option<u64>) -> bool {
        // Stopping at a breach keeps the history short, and its shrinking fast.
        if self.has_ended() {
            return false;
        }
        let end = self.round_end.take().unwrap_or_else(|| self.begin_round());
        loop {
            let next_timer = self.timers.first_key_value().map(|(key, _)| *key);
            let timer_due = next_timer.map_or(Duration::MAX, |(due, _)| due);
            let arrival = self
                .in_flight
                .front()
                .map_or(Duration::MAX, |it| it.arrival);
            let next = timer_due.min(arrival);
            if next > end {
                self.advance_to(end);
                return false;
            }

            self.advance_to(next);
            if arrival == next {
                self.deliver_arrived();
            } else if next_timer.map(|(_, number)| number) == timer {
                self.round_end = Some(end);
                return true;
            } else {
                self.fire_next_timer();
            }
        }
    }

    /// Returns whether a history has broken its rule, or cannot be judged any more.
    pub fn has_ended(&self) -> bool {
        self.is_flooded || self.monitor.as_ref().is_some_and(|it| it.breach.is_some())
    }

    /// Calls `tick` on every member, and returns when this round ends.
    fn begin_round(&mut self) -> Duration {
        self.rounds += 1;
        self.messages_this_round = 0;
        for n in self.running() {
            self.call(n, GossipProtocol::tick);
        }
        self.now + Duration::from_millis(self.config.probe_interval)
    }

    fn fire_next_timer(&mut self) {
        let Some((_, (owner, timer))) = self.timers.pop_first() else {
            return;
        };
        let name = timer.name.clone();
        if let Some(monitor) = &mut self.monitor
            && self.nodes.contains_key(&owner)
        {
            monitor.note_timer(owner, self.now, timer);
        }
        self.call(owner, |node| node.handle_timer(&name));
    }

    fn advance_to(&mut self, time: Duration) {
        if self.config.probe_interval == REAL_TIME {
            std::thread::sleep(time - self.now);
        }
        self.now = time;
    }

    pub fn running(&self) -> Vec<u16> {
        self.nodes.keys().copied().collect()
    }

    /// Returns the state and the incarnation with which the running `observer` lists member `n`.
    pub fn entry(&self, observer: u16, n: u16) -> Option<Claim> {
        let id = self.names.id(n);
        let members = self.nodes.get(&observer)?.all_members();
        let member = members.into_iter().find(|member| member.id == id)?;
        Some((member.state, member.incarnation))
    }

    /// Returns the state in which each of the other running members lists member `n`.
    pub fn views_of(&self, n: u16) -> Vec<Option<MemberState>> {
        let others = self.nodes.keys().filter(|other| **other != n);
        others.map(|other| Some(self.entry(*other, n)?.0)).collect()
    }

    pub fn has_death(&self) -> bool {
        let mut members = self.nodes.values().flat_map(|node| node.all_members());
        members.any(|member| member.state == MemberState::Dead)
    }
}
