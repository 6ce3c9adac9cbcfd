//! Drives m1 on a simulated clock, and plays all other members at random.
//!
//! A run mixes every call but `leave` with lost, late and duplicated answers. It checks nothing by
//! itself, so each essential rule can be tested without regard to the others.

use std::cell::RefCell;
use std::collections::{BTreeMap, HashSet};
use std::rc::Rc;

use testbed::Random;

use super::one_member::{alone, claim, introduce};
use super::run_events::{Event, List, Transition, number_of, read_list};
use super::simulation::names::{address, id, record};
use crate::MemberState::{Alive, Dead, Left, Suspect};
use crate::{
    GossipAction, GossipConfig, GossipMessage, GossipProtocol, Member, MemberId, MemberSelector,
    MemberUpdate,
};

pub(super) const SMALL_CLUSTERS: &[u16] = &[2, 3, 3, 4, 10];
/// The number of random events in a run.
pub(super) const RUN_LEN: usize = 150;
const MAX_SHOWN_EVENTS: usize = 12;

/// Creates `count` runs, whose seeds are derived from `name`. They take the cluster `sizes` in
/// turn, and every seventh uses a selector.
pub(super) fn runs(name: &str, count: usize, sizes: &[u16]) -> Vec<Run> {
    let mut seeds = Random::of(name);
    (0..count)
        .map(|index| Run::new(seeds.next(), sizes[index % sizes.len()], index % 7 == 1))
        .collect()
}

pub(super) struct Run {
    pub(super) node: GossipProtocol,
    pub(super) config: GossipConfig,
    pub(super) has_selector: bool,
    pub(super) list: Rc<List>,
    size: u16,
    seed: u64,
    random: Random,
    /// The simulated time, in milliseconds.
    now: u64,
    next_tick: u64,
    /// When each pending timer fires.
    timers: BTreeMap<String, u64>,
    /// The `Ack`s that are on their way to m1.
    answers: Vec<Event>,
    /// The last `seq` that each other member has used.
    seqs: BTreeMap<u16, u64>,
    log: Vec<Rc<Transition>>,
}

impl Run {
    fn new(seed: u64, size: u16, has_selector: bool) -> Self {
        let mut random = Random::from_seed(seed);
        let config = GossipConfig {
            probe_interval: 1_000,
            probe_timeout: random.pick(&[300, 800, 1_000]),
            indirect_probes: random.pick(&[1, 3]),
            suspicion_multiplier: random.pick(&[2, 3]),
            fanout: random.pick(&[1, 2, 3]),
            // With room for only one update, telling suspects could crowd out all other news.
            max_piggyback: random.pick(&[4, 6, 10]),
            dead_retention: random.pick(&[4_000, 30_000]),
        };
        let mut node = if has_selector {
            let random = RefCell::new(random.clone());
            let selector = Box::new(RandomSelector { size, random });
            GossipProtocol::with_selector(id(1), address(1), config.clone(), selector)
        } else {
            alone(config.clone())
        };
        introduce(&mut node, size);

        Self {
            list: Rc::new(read_list(&node)),
            node,
            config,
            has_selector,
            size,
            seed,
            random,
            now: 0,
            next_tick: 0,
            timers: BTreeMap::new(),
            answers: Vec::new(),
            seqs: BTreeMap::new(),
            log: Vec::new(),
        }
    }

    /// Describes the run for a failure message, with the last events that mention member `n`. For
    /// m1 itself, all events count.
    pub(super) fn history(&self, n: u16) -> String {
        let name = id(n).0;
        let mut lines: Vec<String> = self.log.iter().map(ToString::to_string).collect();
        lines.retain(|line| {
            n == 1
                || line
                    .split(|c: char| !c.is_alphanumeric())
                    .any(|it| it == name)
        });
        let last = lines[lines.len().saturating_sub(MAX_SHOWN_EVENTS)..].join("\n");
        let selector = if self.has_selector { "a" } else { "no" };
        format!(
            "\nm1 started among {} members, with {selector} selector and {:?}. The last events \
             about {name} (run {:#x}):\n{last}",
            self.size, self.config, self.seed
        )
    }

    /// When the timer of this `kind` for member `n` fires, if it is pending.
    pub(super) fn deadline(&self, kind: &str, n: u16) -> Option<u64> {
        self.timers.get(&format!("{kind}_m{n}")).copied()
    }

    /// Moves the clock to the next timer or tick, and makes that call. A tick goes first if both
    /// are due, so it can find the previous probe still open.
    pub(super) fn advance(&mut self) -> Rc<Transition> {
        if let Some((name, &due)) = self.timers.iter().min_by_key(|(_, due)| **due)
            && due < self.next_tick
        {
            let name = name.clone();
            self.timers.remove(&name);
            self.now = due;
            return self.perform(Event::Timer(name));
        }
        self.now = self.next_tick;
        self.next_tick += self.config.probe_interval;
        self.perform(Event::Tick)
    }

    pub(super) fn random_step(&mut self) -> Rc<Transition> {
        let sender = self.random_peer();
        let event = match self.random.below(50) {
            0 => Event::SetRole(format!("shard {}", self.log.len())),
            1 => Event::Bootstrap(sender),
            2 => Event::Message(sender, GossipMessage::SyncRequest { from: id(sender) }),
            3..10 => Event::Message(sender, self.random_request(sender)),
            10..16 => Event::Message(sender, self.random_gossip()),
            16..19 => Event::Message(sender, self.random_list()),
            19..33 if !self.answers.is_empty() => {
                self.answers.remove(self.random.below(self.answers.len()))
            }
            _ => return self.advance(),
        };
        self.perform(event)
    }

    pub(super) fn perform(&mut self, event: Event) -> Rc<Transition> {
        let actions = event.clone().apply_to(&mut self.node);
        for action in &actions {
            match action {
                GossipAction::Send { to, message } => self.plan_answer(to.port(), message),
                GossipAction::ScheduleTimer { name, delay } => {
                    let due = self.now.saturating_add(delay.as_millis() as u64);
                    self.timers.insert(name.clone(), due);
                }
                GossipAction::MembershipChange { .. } => {}
            }
        }

        let after = Rc::new(read_list(&self.node));
        let before = std::mem::replace(&mut self.list, Rc::clone(&after));
        let step = Rc::new(Transition {
            time: self.now,
            event,
            actions,
            before,
            after,
        });
        self.log.push(Rc::clone(&step));
        step
    }

    fn plan_answer(&mut self, receiver: u16, message: &GossipMessage) {
        let (seq, from) = match message {
            // Now and then, another member has taken over the address.
            GossipMessage::Ping { seq, .. } if self.random.below(4) == 0 => {
                (*seq, id(self.random_peer()))
            }
            GossipMessage::Ping { seq, .. } => (*seq, id(receiver)),
            GossipMessage::PingReq { seq, target, .. } => (*seq, target.clone()),
            _ => return,
        };
        let ack = Event::Message(receiver, GossipMessage::Ack { seq, from });
        let copies = self.random.pick(&[0, 0, 1, 1, 1, 2]);
        self.answers.extend(vec![ack; copies]);
    }

    /// Picks a member other than m1. It may be the newcomer `size` + 1.
    fn random_peer(&mut self) -> u16 {
        2 + self.random.below(self.size.into()) as u16
    }

    fn random_request(&mut self, sender: u16) -> GossipMessage {
        let seq = self.seqs.get(&sender).map_or(0, |last| last + 1);
        self.seqs.insert(sender, seq);
        let from = id(sender);
        let target = id(self.random_peer());
        if target.0 == from.0 || self.random.below(4) == 0 {
            GossipMessage::Ping { seq, from }
        } else {
            GossipMessage::PingReq { seq, from, target }
        }
    }

    fn random_gossip(&mut self) -> GossipMessage {
        let mut updates = vec![self.random_claim()];
        for _ in 0..self.random.below(4) {
            let update = self.random_claim();
            // A later `Alive` about m1 could be identical to its refutation of an earlier claim.
            if update.id.0 != "m1" || update.state != Alive {
                updates.push(update);
            }
        }
        GossipMessage::Gossip { updates }
    }

    fn random_list(&mut self) -> GossipMessage {
        let mut members: Vec<Member> = Vec::new();
        for _ in 0..=self.random.below(4) {
            let update = self.random_claim();
            let mut entry = record(number_of(&update.id), update.state, update.incarnation);
            entry.address = update.address.unwrap_or(entry.address);
            entry.metadata = update.metadata.unwrap_or_default();
            members.retain(|other| other.id.0 != entry.id.0);
            members.push(entry);
        }
        GossipMessage::Sync { members }
    }

    /// Draws a claim whose incarnation is usually close to the one in m1's list.
    fn random_claim(&mut self) -> MemberUpdate {
        let n = if self.random.below(5) == 0 {
            1
        } else {
            self.random_peer()
        };
        let Some(known) = self.list.get(&n) else {
            return claim(n, Alive, self.random.pick(&[0, 3]));
        };

        let offset = match self.random.below(50) {
            0 => u32::MAX.into(),
            _ => self.random.pick(&[-3, -1, 0, 0, 0, 1, 1, 1, 7]),
        };
        let state = self
            .random
            .pick(&[Alive, Alive, Alive, Alive, Suspect, Suspect, Dead, Left]);
        let mut update = claim(n, state, known.incarnation.saturating_add_signed(offset));
        match self.random.below(6) {
            0 => update.address = Some(([127, 0, 0, 2], n).into()),
            1 => update.metadata = Some([("role".to_owned(), "db".to_owned())].into()),
            2 => update.address = None,
            _ => {}
        }
        update
    }
}

/// Proposes the members 2 to `size`, from a random one onwards.
struct RandomSelector {
    size: u16,
    random: RefCell<Random>,
}

impl MemberSelector for RandomSelector {
    fn select_random(&self, exclude: &HashSet<MemberId>, count: usize) -> Vec<MemberId> {
        let first = 2 + self.random.borrow_mut().below(self.size.into()) as u16;
        let peers = (first..=self.size).chain(2..first).map(id);
        peers
            .filter(|peer| !exclude.contains(peer))
            .take(count)
            .collect()
    }
}
