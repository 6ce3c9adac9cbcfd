//! Drives node1 on a simulated clock, and plays all other members at random.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use super::calls::{
    Call, List, Probe, Status, Step, address_of, id_of, list_of, member_at, number_of,
};
use super::random::Random;
use super::watchdog::{Trace, watch};
use crate::GossipMessage::{Ack, Gossip, Ping, PingReq, SyncRequest};
use crate::MemberState::Alive;
use crate::{GossipAction, GossipConfig, GossipMessage, GossipProtocol};

pub const SMALL_CLUSTERS: &[u16] = &[2, 3, 4, 6, 11];

/// Runs `test` with this many seeds, which take the cluster sizes in turn.
pub fn for_seeds(count: u64, sizes: &[u16], test: fn(&mut Driver)) {
    for (seed, &size) in (0..count).zip(sizes.iter().cycle()) {
        watch(format!("seed {seed}"), move |trace| {
            test(&mut Driver::new(seed, size, trace))
        });
    }
}

pub struct Driver {
    pub node: GossipProtocol,
    pub list: List,
    pub has_selector: bool,
    /// The simulated time, in milliseconds.
    pub now: u64,
    next_tick: u64,
    /// When each pending timer fires.
    timers: BTreeMap<String, u64>,
    /// The `Ack`s that are on their way to node1.
    answers: Vec<Call>,
    /// The last `seq` that each other member has used.
    seqs: BTreeMap<u16, u64>,
    pub config: GossipConfig,
    random: Random,
    seed: u64,
    trace: Trace,
}

impl Driver {
    fn new(seed: u64, size: u16, trace: Trace) -> Self {
        let random = Random::new(seed, size);
        let config = random.config();
        let has_selector = seed % 4 == 3;
        let node = if has_selector {
            let selector = Box::new(random.clone());
            GossipProtocol::with_selector(id_of(1), address_of(1), config.clone(), selector)
        } else {
            super::node1(config.clone())
        };
        let mut driver = Self {
            node,
            list: List::new(),
            has_selector,
            now: 0,
            next_tick: 0,
            timers: BTreeMap::new(),
            answers: Vec::new(),
            seqs: BTreeMap::new(),
            config,
            random,
            seed,
            trace,
        };
        let members = (1..=size).map(|member| Status::new(Alive, 0).claim_about(member));
        driver.receive(2, list_of(members));
        driver
    }

    /// Describes the run for a failure message about `member`.
    pub fn history(&self, member: u16) -> String {
        let name = id_of(member).0;
        let events = self.trace.tail(|line| {
            member == 1
                || line
                    .split(|c: char| !c.is_alphanumeric())
                    .any(|word| word == name)
        });
        format!(
            "\nThe last events about {name}, up to {} ms:\n  {events}\nSeed {}, selector: {}, {:?}",
            self.now, self.seed, self.has_selector, self.config
        )
    }

    /// When the timer of this `kind` for `member` fires, if it is pending.
    pub fn deadline(&self, kind: &str, member: u16) -> Option<u64> {
        self.timers.get(&format!("{kind}_node{member}")).copied()
    }

    pub fn receive(&mut self, sender: u16, message: GossipMessage) -> Step {
        self.call(Call::Message(address_of(sender), message))
    }

    pub fn hear(&mut self, member: u16, status: Status) -> Step {
        let updates = vec![status.claim_about(member)];
        self.receive(self.random.peer(), Gossip { updates })
    }

    /// Ticks without firing any timer. Every member but `silent` answers its `Ping` at once.
    pub fn quick_tick(&mut self, silent: Option<u16>) -> Step {
        let mut step = self.call(Call::Tick);
        for (to, message) in step.sent.clone() {
            if let Ping { seq, .. } = message
                && Some(member_at(to)) != silent
            {
                let from = id_of(member_at(to));
                step.sent
                    .extend(self.call(Call::Message(to, Ack { seq, from })).sent);
            }
        }
        step
    }

    /// Moves the clock to the next timer or tick, and makes that call.
    pub fn advance(&mut self) -> Step {
        let first = self.timers.iter().min_by_key(|(_, due)| **due);
        if let Some((name, &due)) = first
            && due < self.next_tick
        {
            let name = name.clone();
            self.timers.remove(&name);
            self.now = due;
            return self.call(Call::Timer(name));
        }
        self.now = self.next_tick;
        self.next_tick += self.config.probe_interval;
        self.call(Call::Tick)
    }

    pub fn random_step(&mut self) -> Step {
        let sender = self.random.peer();
        let target = self.random.peer();
        let from = id_of(sender);
        let step = match self.random.below(50) {
            0 => self.call(Call::SetRole(format!("shard{target}"))),
            1 => self.call(Call::Bootstrap(address_of(sender))),
            2 => self.receive(sender, SyncRequest { from }),
            3..10 => {
                let seq = self.seqs.get(&sender).map_or(1, |last| last + 1);
                self.seqs.insert(sender, seq);
                let message = if sender == target {
                    Ping { seq, from }
                } else {
                    PingReq {
                        seq,
                        from,
                        target: id_of(target),
                    }
                };
                self.receive(sender, message)
            }
            10..20 => self.receive(sender, self.random.rumours(&self.list)),
            20..36 if !self.answers.is_empty() => {
                let answer = self.answers.remove(self.random.below(self.answers.len()));
                self.call(answer)
            }
            _ => self.advance(),
        };
        for (to, message) in &step.sent {
            self.plan_answer(*to, message);
        }
        step
    }

    fn plan_answer(&mut self, receiver: SocketAddr, message: &GossipMessage) {
        let (seq, from) = match message {
            // Now and then, another member has taken over the address.
            Ping { seq, .. } if self.random.below(4) == 0 => (*seq, id_of(self.random.peer())),
            Ping { seq, .. } => (*seq, id_of(member_at(receiver))),
            PingReq { seq, target, .. } => (*seq, target.clone()),
            _ => return,
        };
        let copies = [0, 0, 1, 1, 1, 2][self.random.below(6)];
        self.answers
            .extend(vec![Call::Message(receiver, Ack { seq, from }); copies]);
    }

    fn call(&mut self, call: Call) -> Step {
        self.trace.push(format!("{} ms: {call}", self.now));
        let actions = match call.clone() {
            Call::Tick => self.node.tick(),
            Call::Timer(name) => self.node.handle_timer(&name),
            Call::Message(from, message) => self.node.handle_message(from, message),
            Call::SetRole(role) => self.node.update_metadata("role".to_string(), role),
            Call::Bootstrap(seed) => self.node.bootstrap(vec![seed]),
        };
        let mut sent = Vec::new();
        let mut reported = Vec::new();
        for action in actions {
            match action {
                GossipAction::Send { to, message } => sent.push((to, message)),
                GossipAction::ScheduleTimer { name, delay } => {
                    self.timers
                        .insert(name, self.now + delay.as_millis() as u64);
                }
                GossipAction::MembershipChange {
                    member, new_state, ..
                } => reported.push((number_of(&member), new_state)),
            }
        }

        let after = self.read_list();
        let before = std::mem::replace(&mut self.list, after.clone());
        let step = Step {
            call,
            before,
            after,
            sent,
            reported,
        };
        if let Some(Probe { target, seq }) = step.ping() {
            self.trace.push(format!(
                "{} ms: node1 sends Ping {seq} to node{target}",
                self.now
            ));
        }
        step
    }

    fn read_list(&self) -> List {
        let entries = self.node.all_members().into_iter();
        let list: List = entries
            .map(|entry| {
                (
                    number_of(&entry.id),
                    Status::new(entry.state, entry.incarnation),
                )
            })
            .collect();
        assert!(
            list.contains_key(&1),
            "`all_members` should include node1 itself{}",
            self.history(1)
        );
        list
    }
}
