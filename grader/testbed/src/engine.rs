//! The part of a world that is independent of the process type, and so is compiled only once.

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
use crate::faults::source::FaultSource;
use crate::network::Network;
use crate::network::links::Links;
use crate::network::traffic::Ledger;
use crate::process::{NO_NODE, NodeId};
use crate::random::draws::{Draws, Purpose, below};
use crate::report::event::{Event, What};
use crate::report::failure::Broken;
use crate::report::trace::Trace;
use crate::rerun;
use crate::time::Time;

pub(crate) use send::Sent;

/// A run counts as endless if it makes this many steps at one instant, or has this many events
/// pending. Larger clusters get an extra allowance for each link.
const RUNAWAY_LIMIT: u64 = 200_000;

/// Counts the steps since virtual time last advanced.
#[derive(Debug, Default)]
pub(crate) struct StepsAtInstant {
    at: Time,
    steps: u64,
}

/// Everything that distinguishes one run of a scenario from another.
#[derive(Debug, Clone)]
pub(crate) struct Settings {
    pub(crate) seed: u64,
    pub(crate) fault_source: FaultSource,
    pub(crate) recorded: bool,
}

impl Settings {
    /// A run whose faults are drawn from its seed.
    pub(crate) fn drawn(seed: u64, recorded: bool) -> Self {
        Self {
            seed,
            fault_source: FaultSource::Drawn,
            recorded,
        }
    }
}

/// The time, network, clocks, counters and trace of one run.
#[derive(Debug)]
pub(crate) struct Engine {
    pub(crate) now: Time,
    pub(crate) steps: u64,
    pub(crate) last_stepped: Option<NodeId>,
    pub(crate) instant: StepsAtInstant,
    pub(crate) queue: Queue,
    pub(crate) links: Links,
    pub(crate) ledger: Ledger,
    pub(crate) draws: Draws,
    pub(crate) trace: Option<Trace>,
    pub(crate) plan: Vec<PlanEntry>,
    pub(crate) network: Network,
    pub(crate) fault_source: FaultSource,
    nodes: u64,
    clocks: Vec<Clock>,
    paused: Vec<bool>,
    link_overrides: Vec<((NodeId, NodeId), Network)>,
    /// The number of messages sent, indexed by sender and receiver. Rows are allocated on demand.
    message_counts: Vec<Vec<u32>>,
    /// The latest arrival time on each ordered link, indexed by sender and receiver.
    arrivals: Vec<Vec<Time>>,
    /// How often each message has been sent, keyed by its link and the hash of its text.
    occurrences: BTreeMap<(NodeId, NodeId, u64), u32>,
    /// The number of tags that [`Engine::next_local_tag`] has allocated, indexed by node.
    local_counts: Vec<u32>,
    /// When a message was last offered to the message faults.
    last_sent_at: Time,
    /// How many other messages were offered before it at that instant.
    earlier_sends: u64,
    /// The late messages that have already passed the place where their link may be cut.
    pub(crate) past_cuts: BTreeSet<Tag>,
    /// How many times faults have been planned.
    pub(crate) fault_batches: u64,
    choices: u32,
    pub(crate) has_message_faults: bool,
    scenario_draws: u64,
}

/// A fault in the plan of a run.
#[derive(Debug)]
pub(crate) struct PlanEntry {
    pub(crate) fault: PlannedFault,
    pub(crate) phase: Phase,
}

impl PlanEntry {
    pub(crate) fn new(fault: PlannedFault) -> Self {
        Self {
            fault,
            phase: Phase::Waiting,
        }
    }
}

/// Whether a planned fault has begun or ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Phase {
    Waiting,
    Active,
    Over,
}

impl Engine {
    pub(crate) fn new(nodes: u64, settings: Settings) -> Self {
        let slots = nodes as usize + 1;
        Self {
            now: Time::ZERO,
            steps: 0,
            last_stepped: None,
            instant: StepsAtInstant::default(),
            queue: Queue::default(),
            links: Links::default(),
            ledger: Ledger::new(nodes as usize),
            draws: Draws::new(settings.seed),
            trace: (settings.recorded || rerun::is_announcing()).then(Trace::default),
            plan: Vec::new(),
            network: Network::new(),
            fault_source: settings.fault_source,
            nodes,
            clocks: vec![Clock::new(); slots],
            paused: vec![false; slots],
            link_overrides: Vec::new(),
            message_counts: vec![Vec::new(); slots],
            arrivals: vec![Vec::new(); slots],
            occurrences: BTreeMap::new(),
            local_counts: vec![0; slots],
            last_sent_at: Time::ZERO,
            earlier_sends: 0,
            past_cuts: BTreeSet::new(),
            fault_batches: 0,
            choices: 0,
            has_message_faults: false,
            scenario_draws: 0,
        }
    }

    pub(crate) fn nodes(&self) -> u64 {
        self.nodes
    }

    pub(crate) fn exists(&self, node: NodeId) -> bool {
        (1..=self.nodes).contains(&node)
    }

    /// Allocates a tag for a timer, an input or another event that has no sender.
    pub(crate) fn next_local_tag(&mut self, node: NodeId) -> Tag {
        let count = &mut self.local_counts[node as usize];
        *count += 1;
        Tag::local(node, *count)
    }

    pub(crate) fn is_paused(&self, node: NodeId) -> bool {
        self.paused[node as usize]
    }

    pub(crate) fn set_paused(&mut self, node: NodeId, paused: bool) {
        self.paused[node as usize] = paused;
    }

    /// Whether an event must wait, because its node is paused or its link is held.
    pub(crate) fn is_held_back(&self, ticket: &Ticket) -> bool {
        let from = ticket.tag.from();
        let node = ticket.tag.node();
        self.is_paused(node) || (ticket.tag.is_message() && self.links.is_held(from, node))
    }

    /// Makes the parked events due now, unless they are still held back.
    pub(crate) fn release_parked(&mut self) {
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
        self.record(node, What::Skewed { by_ms });
    }

    /// Sets a clock ahead before the run begins. Unlike a jump, this is not an event.
    pub(crate) fn set_clock_ahead(&mut self, id: NodeId, by: Duration) {
        let by_us = i64::try_from(by.as_micros()).unwrap_or(i64::MAX);
        self.clocks[id as usize].shift(self.now, by_us);
    }

    pub(crate) fn drift(&mut self, node: NodeId, ppm: i64) {
        let now = self.now;
        self.clocks[node as usize].drift(now, ppm);
        self.record(node, What::Drifts { ppm });
    }

    pub(crate) fn cut(
        &mut self,
        from: &[NodeId],
        to: &[NodeId],
        both_ways: bool,
        planned: Option<u32>,
    ) {
        self.links.cut(from, to, both_ways, planned);
        let what = What::Cut {
            from: from.to_vec(),
            to: to.to_vec(),
            both_ways,
        };
        self.record(NO_NODE, what);
    }

    /// Numbers the scenario's next shrinkable choice, and returns whether this run keeps it.
    pub(crate) fn register_choice(&mut self, describe: impl FnOnce() -> String) -> bool {
        // Choices share the numbers of planned faults, and count down from the highest.
        let index = u32::MAX - self.choices;
        self.choices += 1;
        let is_kept = self.fault_source.happens(index);
        if is_kept && let Some(trace) = &mut self.trace {
            trace.choices.push((index, describe()));
        }
        is_kept
    }

    /// Adds these faults to the plan, and returns the indices of those that are to happen.
    pub(crate) fn plan_faults(&mut self, mut drawn: Vec<PlannedFault>) -> Vec<u32> {
        for (index, fault) in (self.plan.len() as u32..).zip(&mut drawn) {
            fault.index = index;
            if let Some(placement) = self.fault_source.placement(index) {
                fault.begins = placement.begins;
                fault.ends = placement.ends;
            }
        }
        self.fault_batches += 1;

        // Removed faults stay in the plan, so that the others keep their indices.
        let mut happening = Vec::new();
        for fault in &drawn {
            if !self.fault_source.happens(fault.index) {
                continue;
            }
            happening.push(fault.index);
            self.has_message_faults |= matches!(fault.kind, FaultKind::Messages(_));
            if let Some(trace) = &mut self.trace {
                trace.record_fault(Fault::Planned(fault.clone()));
            }
        }
        self.plan.extend(drawn.into_iter().map(PlanEntry::new));
        happening
    }

    /// Takes the next index of the plan for a fault whose time and place are not known yet.
    /// Returns `None` if the shrinker has removed that fault.
    pub(crate) fn reserve_fault(&mut self) -> Option<u32> {
        let index = self.plan.len() as u32;
        let nothing = FaultKind::Partition(Vec::new());
        let placeholder = PlannedFault::new(Duration::ZERO, Duration::ZERO, nothing);
        self.plan.push(PlanEntry::new(placeholder));
        self.fault_source.happens(index).then_some(index)
    }

    /// If the planned fault `index` is in phase `old`, moves it to `new` and returns its kind.
    pub(crate) fn advance_planned(
        &mut self,
        index: u32,
        old: Phase,
        new: Phase,
    ) -> Option<FaultKind> {
        let PlanEntry { fault, phase } = self.plan.get_mut(index as usize)?;
        if *phase != old {
            return None;
        }
        *phase = new;
        Some(fault.kind.clone())
    }

    /// Draws a number in `0..bound` from the scenario's own stream.
    pub(crate) fn draw_for_scenario(&mut self, bound: u64) -> u64 {
        self.scenario_draws += 1;
        below(
            self.draws.at(Purpose::Script, 0, self.scenario_draws),
            bound,
        )
    }

    pub(crate) fn is_recorded(&self) -> bool {
        self.trace.is_some()
    }

    fn is_recorded_sim(&self) -> bool {
        self.trace.as_ref().is_some_and(|trace| trace.is_sim)
    }

    /// Advances the time to `at`, and counts a step of `node`. Fails if the run appears endless.
    pub(crate) fn begin_step(
        &mut self,
        node: Option<NodeId>,
        at: Time,
        pending: usize,
    ) -> Result<(), Broken> {
        if self.instant.at != at {
            self.instant = StepsAtInstant { at, steps: 0 };
        }
        self.instant.steps += 1;
        self.now = at;
        self.steps += 1;
        rerun::heartbeat();
        self.last_stepped = node;

        let bound = RUNAWAY_LIMIT + 2 * self.nodes * self.nodes;
        if self.instant.steps > bound {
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
    pub(crate) fn record(&mut self, node: NodeId, what: What) {
        self.record_with_cause(node, what, None);
    }

    /// Records an event together with the earlier step that caused it.
    pub(crate) fn record_with_cause(&mut self, node: NodeId, what: What, caused_by: Option<u64>) {
        let step = self.steps;
        let at = self.now.since_start();
        if let Some(trace) = &mut self.trace {
            if rerun::is_announcing() && !matches!(what, What::Broken { .. }) {
                rerun::before_call(rerun::node_name(node), format_args!("{what} [step {step}]"));
            }
            trace.record(Event {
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
