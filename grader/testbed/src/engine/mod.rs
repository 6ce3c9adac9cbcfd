//! The part of a world that does not know what a process is.

mod clock;
mod message_faults;
pub(crate) mod queue;
mod send;
pub(crate) mod slab;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use crate::engine::clock::Clock;
use crate::engine::queue::{Queue, Tag, Ticket};
use crate::faults::instance::{Fault, FaultKind, PlannedFault};
use crate::faults::source::Fates;
use crate::network::Network;
use crate::network::links::Links;
use crate::network::traffic::Ledger;
use crate::process::NodeId;
use crate::random::draws::{Draws, Purpose, below};
use crate::report::event::{Event, What};
use crate::report::failure::Broken;
use crate::report::trace::Trace;
use crate::rerun;
use crate::time::Time;

pub(crate) use send::Sent;

/// So many steps at one instant, or events pending at once, and twice as many for every pair of
/// nodes, are taken for a run that never ends.
const CROWD_MAX: u64 = 200_000;

/// How many steps there were at the present instant.
#[derive(Debug, Default)]
pub(crate) struct Crowd {
    at: Time,
    steps: u64,
}

/// How a run is made: with what seed, under which fates, recorded or not.
#[derive(Debug, Clone)]
pub(crate) struct Settings {
    pub(crate) seed: u64,
    pub(crate) fates: Fates,
    pub(crate) recorded: bool,
}

impl Settings {
    /// A run whose faults are drawn from its seed.
    pub(crate) fn drawn(seed: u64, recorded: bool) -> Self {
        Self {
            seed,
            fates: Fates::Drawn,
            recorded,
        }
    }
}

/// Time, network, clocks, counts and record of one run.
#[derive(Debug)]
pub(crate) struct Engine {
    pub(crate) now: Time,
    pub(crate) steps: u64,
    pub(crate) last: Option<NodeId>,
    pub(crate) crowd: Crowd,
    pub(crate) queue: Queue,
    pub(crate) links: Links,
    pub(crate) ledger: Ledger,
    pub(crate) draws: Draws,
    pub(crate) trace: Option<Trace>,
    pub(crate) plan: Vec<(PlannedFault, Phase)>,
    pub(crate) network: Network,
    fates: Fates,
    nodes: u64,
    clocks: Vec<Clock>,
    paused: Vec<bool>,
    own_networks: Vec<((NodeId, NodeId), Network)>,
    /// By sender and receiver: how many messages there were; a row is made when it is needed.
    counts: Vec<Vec<u32>>,
    /// By sender and receiver: when the last message of an ordered link arrives.
    arrivals: Vec<Vec<Time>>,
    /// How often which text was sent on which link.
    sayings: BTreeMap<(NodeId, NodeId, u64), u32>,
    locals: Vec<u32>,
    /// When the last message was sent, and how many others were sent before it at that instant.
    last_send: (Time, u64),
    /// The late messages that have already passed the place where their link may be cut.
    pub(crate) past_cuts: BTreeSet<Tag>,
    /// How many times faults have been planned.
    pub(crate) storms: u64,
    choices: u32,
    pub(crate) has_message_faults: bool,
    scripted: u64,
}

/// How far a planned fault is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Phase {
    Waiting,
    Active,
    Over,
}

impl Engine {
    pub(crate) fn new(nodes: u64, settings: Settings) -> Self {
        let places = nodes as usize + 1;
        Self {
            now: Time::ZERO,
            steps: 0,
            last: None,
            crowd: Crowd::default(),
            queue: Queue::default(),
            links: Links::default(),
            ledger: Ledger::new(nodes as usize),
            draws: Draws::new(settings.seed),
            trace: (settings.recorded || rerun::is_announcing()).then(Trace::default),
            plan: Vec::new(),
            network: Network::new(),
            fates: settings.fates,
            nodes,
            clocks: vec![Clock::new(); places],
            paused: vec![false; places],
            own_networks: Vec::new(),
            counts: vec![Vec::new(); places],
            arrivals: vec![Vec::new(); places],
            sayings: BTreeMap::new(),
            locals: vec![0; places],
            last_send: (Time::ZERO, 0),
            past_cuts: BTreeSet::new(),
            storms: 0,
            choices: 0,
            has_message_faults: false,
            scripted: 0,
        }
    }

    pub(crate) fn nodes(&self) -> u64 {
        self.nodes
    }

    pub(crate) fn exists(&self, node: NodeId) -> bool {
        (1..=self.nodes).contains(&node)
    }

    /// The tag of the next event that is `node`'s own.
    pub(crate) fn local_tag(&mut self, node: NodeId) -> Tag {
        let count = &mut self.locals[node as usize];
        *count += 1;
        Tag::local(node, *count)
    }

    pub(crate) fn is_paused(&self, node: NodeId) -> bool {
        self.paused[node as usize]
    }

    pub(crate) fn set_paused(&mut self, node: NodeId, paused: bool) {
        self.paused[node as usize] = paused;
    }

    /// Whether an event has to wait: its node stands still, or its link is held.
    pub(crate) fn is_held_back(&self, ticket: &Ticket) -> bool {
        let (from, node) = (ticket.tag.from(), ticket.tag.node());
        self.is_paused(node) || (from != 0 && self.links.is_held(from, node))
    }

    /// What no longer has to wait happens now.
    pub(crate) fn let_go(&mut self) {
        let mut queue = std::mem::take(&mut self.queue);
        queue.unpark(self.now, |ticket| !self.is_held_back(ticket));
        self.queue = queue;
    }

    pub(crate) fn clock(&self, node: NodeId) -> &Clock {
        &self.clocks[node as usize]
    }

    pub(crate) fn skew(&mut self, node: NodeId, by_ms: i64) {
        let now = self.now;
        self.clocks[node as usize].shift(now, by_ms.saturating_mul(1_000));
        self.tell(node, What::Skewed { by_ms });
    }

    pub(crate) fn drift(&mut self, node: NodeId, ppm: i64) {
        let now = self.now;
        self.clocks[node as usize].drift(now, ppm);
        self.tell(node, What::Drifts { ppm });
    }

    pub(crate) fn cut(&mut self, from: &[NodeId], to: &[NodeId], both: bool, plan: Option<u32>) {
        self.links.cut(from, to, both, plan);
        let what = What::Cut {
            from: from.to_vec(),
            to: to.to_vec(),
            both_ways: both,
        };
        self.tell(0, what);
    }

    /// Whether the scenario's next shrinkable choice takes place in this run.
    pub(crate) fn keeps(&mut self, describe: impl FnOnce() -> String) -> bool {
        // Choices share the numbers of planned faults, and count down from the highest.
        let index = u32::MAX - self.choices;
        self.choices += 1;
        let is_kept = self.fates.happens(index);
        if let (true, Some(trace)) = (is_kept, &mut self.trace) {
            trace.choices.push((index, describe()));
        }
        is_kept
    }

    /// Adds these faults to the plan, and returns the indices of those that are to happen.
    pub(crate) fn plan_faults(&mut self, mut drawn: Vec<PlannedFault>) -> Vec<u32> {
        for (index, fault) in (self.plan.len() as u32..).zip(&mut drawn) {
            fault.index = index;
        }
        self.storms += 1;
        let mut happening = Vec::new();
        for fault in &drawn {
            if !self.fates.happens(fault.index) {
                continue;
            }
            happening.push(fault.index);
            self.has_message_faults |= matches!(fault.kind, FaultKind::Messages(_));
            if let Some(trace) = &mut self.trace {
                trace.blame(Fault::Planned(fault.clone()));
            }
        }
        self.plan
            .extend(drawn.into_iter().map(|fault| (fault, Phase::Waiting)));
        happening
    }

    /// Takes the next index of the plan for a fault whose time and place are not known yet.
    /// Returns `None` if the shrinker has removed that fault.
    pub(crate) fn reserve_fault(&mut self) -> Option<u32> {
        let index = self.plan.len() as u32;
        let nothing = FaultKind::Partition(Vec::new());
        let placeholder = PlannedFault::new(Duration::ZERO, Duration::ZERO, nothing);
        self.plan.push((placeholder, Phase::Waiting));
        self.fates.happens(index).then_some(index)
    }

    /// Moves the planned fault `index` on from `old` to `new`: the fault, if that is where it was.
    pub(crate) fn advance_planned(
        &mut self,
        index: u32,
        old: Phase,
        new: Phase,
    ) -> Option<FaultKind> {
        let (fault, phase) = self.plan.get_mut(index as usize)?;
        if *phase != old {
            return None;
        }
        *phase = new;
        Some(fault.kind.clone())
    }

    /// A number in `0..bound` from the script's own stream.
    pub(crate) fn script_number(&mut self, bound: u64) -> u64 {
        self.scripted += 1;
        below(self.draws.at(Purpose::Script, 0, self.scripted), bound)
    }

    pub(crate) fn is_recorded(&self) -> bool {
        self.trace.is_some()
    }

    /// A new step, at `node`, at `at`. `Err` if the run shows no sign of ever ending.
    pub(crate) fn begin_step(
        &mut self,
        node: Option<NodeId>,
        at: Time,
        pending: usize,
    ) -> Result<(), Broken> {
        if self.crowd.at != at {
            self.crowd = Crowd { at, steps: 0 };
        }
        self.crowd.steps += 1;
        self.now = at;
        self.ledger.advance(at);
        self.steps += 1;
        rerun::heartbeat();
        self.last = node;
        let bound = CROWD_MAX + 2 * self.nodes * self.nodes;
        if self.crowd.steps > bound {
            let who = node.unwrap_or(0);
            let message =
                format!("{bound} steps ran without any time passing, the last at node {who}");
            return Err(Broken::stall("simulated time must keep advancing", message));
        }
        if pending as u64 > bound {
            let message = format!("over {bound} messages and timers are pending at once");
            return Err(Broken::stall(
                "messages must not multiply without bound",
                message,
            ));
        }
        Ok(())
    }

    /// Records that something happened, if the run is recorded.
    pub(crate) fn tell(&mut self, node: NodeId, what: What) {
        self.tell_caused(node, what, None);
    }

    /// The same, for what an earlier step has caused.
    pub(crate) fn tell_caused(&mut self, node: NodeId, what: What, caused_by: Option<u64>) {
        let (step, at) = (self.steps, self.now.since_start());
        if let Some(trace) = &mut self.trace {
            if rerun::is_announcing() && !matches!(what, What::Broken { .. }) {
                rerun::before_call(rerun::node_name(node), &what);
            }
            trace.tell(Event {
                step,
                at,
                node,
                what,
                caused_by,
            });
        }
    }

    pub(crate) fn elapsed(&self) -> Duration {
        self.now.since_start()
    }
}
