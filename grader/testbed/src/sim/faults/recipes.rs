//! Draws the faults of a random run.
//!
//! Different bugs need different conditions, and with every kind of fault at once a protocol gets
//! nothing done. So each run follows one [`Recipe`], and adds a random choice of lighter faults.
//!
//! The times in this file are for the default window of 2 s, and scale with the window. Stored
//! seeds depend on every draw here; see [`Generation`](crate::sim::seed::Generation).

use std::ops::Range;
use std::time::Duration;

use super::INSTANT;
use super::aimed::{AimedFault, Cue};
use crate::faults::category::Fault;
use crate::faults::instance::{FaultKind, PlannedFault};
use crate::faults::messages::{Effect, MessageFault, Route, Share};
use crate::faults::mix::FaultMix;
use crate::process::NodeId;
use crate::random::draws::mix;
use crate::random::{Random, log_uniform};
use crate::time::micros;

const DEFAULT_WINDOW_MS: f64 = 2_000.0;
/// The most messages that an [`Effect::Echo`] copies in one run.
const MAX_COPIES: u32 = 400;

#[derive(Debug, Clone, Copy, PartialEq)]
enum Recipe {
    /// A few long faults that overlap, as [`FaultMix`] draws them.
    LongFaults,
    /// Two halves of the cluster can reach only one node in the middle, which keeps restarting.
    /// Each half has a majority with that node, so safety depends on what it remembers.
    Bridge,
    /// One partition follows another, so that the majority keeps changing.
    ShiftingPartitions,
    /// Nodes are cut off or paused just after they have acted.
    Isolations,
    /// Nodes crash just after they have acted.
    Crashes,
    /// Single messages are very late, and meet those of later rounds.
    Reordering,
}

/// Each recipe, its weight, and the kind of fault without which it makes no sense.
const RECIPES: [(Recipe, usize, Option<Fault>); 6] = [
    (Recipe::LongFaults, 4, None),
    (Recipe::Bridge, 5, Some(Fault::Partition)),
    (Recipe::ShiftingPartitions, 3, Some(Fault::Partition)),
    (Recipe::Isolations, 3, Some(Fault::Partition)),
    (Recipe::Crashes, 4, Some(Fault::Crash)),
    (Recipe::Reordering, 2, Some(Fault::Delay)),
];

/// Returns the faults that have a fixed time, and those that wait for a cue.
pub(super) fn draw(
    allowed: &FaultMix,
    nodes: u64,
    seed: u64,
) -> (Vec<PlannedFault>, Vec<AimedFault>) {
    let mut planner = Planner {
        allowed,
        nodes,
        window: allowed.window,
        random: Random::from_seed(mix(seed)),
        faults: Vec::new(),
        aimed_faults: Vec::new(),
    };
    let recipe = planner.choose_recipe();
    match recipe {
        Recipe::LongFaults => planner.add_long_faults(allowed),
        Recipe::Bridge => planner.add_bridge(),
        Recipe::ShiftingPartitions => planner.add_shifting_partitions(),
        Recipe::Isolations => planner.add_isolations(),
        Recipe::Crashes => planner.add_crashes(),
        Recipe::Reordering => planner.add_reordering(),
    }
    if matches!(recipe, Recipe::ShiftingPartitions | Recipe::Reordering) && planner.one_in(2) {
        planner.add_crashes();
    }
    // Long faults bring their own noise and clock faults.
    if recipe != Recipe::LongFaults {
        planner.add_noise();
        planner.add_clock_faults();
    }
    planner.add_slowdowns();
    (planner.faults, planner.aimed_faults)
}

struct Planner<'a> {
    allowed: &'a FaultMix,
    nodes: u64,
    window: Duration,
    random: Random,
    faults: Vec<PlannedFault>,
    aimed_faults: Vec<AimedFault>,
}

/// The recipes.
impl Planner<'_> {
    fn choose_recipe(&mut self) -> Recipe {
        let mut choices = Vec::new();
        for (recipe, weight, needs) in RECIPES {
            if needs.is_none_or(|kind| self.allows(kind)) {
                choices.extend(std::iter::repeat_n(recipe, weight));
            }
        }
        self.random.pick(&choices)
    }

    fn add_long_faults(&mut self, mix: &FaultMix) {
        self.faults
            .extend(mix.draw(self.random.next(), self.nodes, Duration::ZERO));
    }

    fn add_bridge(&mut self) {
        let restarts_per_window = self.random.pick(&[10, 50, 50]);
        for phase in self.draw_phases(500.0..4_000.0) {
            let (middle, cut) = self.bridged_cut();
            self.add(phase.clone(), cut);

            let restarts =
                restarts_per_window * micros(phase.end - phase.start) / micros(self.window);
            for _ in 0..restarts {
                let restart = AimedFault {
                    from: self.busy_time(phase.clone()),
                    watches: Some(middle),
                    ..self.aim(Cue::Reply, 0.1..10.0, FaultKind::Crash)
                };
                self.add_aimed(restart);
            }
        }
    }

    fn add_shifting_partitions(&mut self) {
        let lengths = self.random.pick(&[30.0..200.0, 200.0..700.0]);
        let are_bridged = self.one_in(2);
        for phase in self.draw_phases(lengths) {
            let cut = if are_bridged {
                self.bridged_cut().1
            } else {
                self.minority_cut()
            };
            self.add(phase, cut);
        }
    }

    fn add_isolations(&mut self) {
        let cue = self.random.pick(&[Cue::Broadcast, Cue::Response]);
        for phase in self.draw_phases(150.0..600.0) {
            let fault = if self.one_in(5) {
                FaultKind::Pause
            } else {
                |node| FaultKind::Partition(vec![node])
            };
            // An isolation outlasts its phase, so that the node cannot catch up before the next.
            let mut isolation = self.aim(cue, 20.0..100.0, fault);
            isolation.from = phase.start;
            isolation.length += phase.end - phase.start;
            self.add_aimed(isolation);
        }
    }

    fn add_crashes(&mut self) {
        let count = match self.allowed.max_stopped {
            Some(max) => max.min(self.nodes as usize),
            None => self.random.pick(&[8, 30, 60]),
        };
        let downtimes = self.random.pick(&[0.1..10.0, 10.0..300.0]);
        for _ in 0..count {
            let fault: fn(NodeId) -> FaultKind = if self.allowed.max_stopped.is_some() {
                FaultKind::Stop
            } else if self.one_in(6) {
                |_| FaultKind::PowerFailure
            } else {
                FaultKind::Crash
            };
            let cue = self
                .random
                .pick(&[Cue::Reply, Cue::Broadcast, Cue::Response, Cue::Unsynced]);
            let crash = AimedFault {
                // A crash of the receiver loses the messages that are on their way to it.
                victim: self.one_in(3).then(|| self.draw_node()),
                ..self.aim(cue, downtimes.clone(), fault)
            };
            self.add_aimed(crash);
        }
    }

    fn add_reordering(&mut self) {
        let max = self.draw_time(60.0..500.0);
        self.strike_messages(&[1, 2, 2, 4], max, Effect::Jitter(max));
    }
}

/// The lighter faults, each of which lasts for the whole window.
impl Planner<'_> {
    fn add_noise(&mut self) {
        if !self.one_in(3) {
            let max = self.draw_time(15.0..300.0);
            self.strike_messages(&[1, 2, 2, 4], max, Effect::Jitter(max));
        }
        if self.one_in(2) {
            let max_delay = self.draw_time(10.0..600.0);
            self.strike_messages(
                &[1, 2],
                max_delay,
                Effect::Echo {
                    max_delay,
                    copies_left: MAX_COPIES,
                },
            );
        }
        if self.one_in(3) {
            self.strike_messages(&[3, 5, 10], Duration::ZERO, Effect::Lose);
        }
    }

    fn add_clock_faults(&mut self) {
        if self.one_in(2) {
            let mut clocks = self.allowed.clone();
            clocks
                .kinds
                .retain(|kind| matches!(kind, Fault::ClockJump | Fault::ClockDrift));
            self.add_long_faults(&clocks);
        }
    }

    fn add_slowdowns(&mut self) {
        if self.one_in(2) {
            let max = self.draw_time(0.5..20.0);
            self.add(
                Duration::ZERO..self.window - max,
                FaultKind::LateTimers(max),
            );
        }
        if self.one_in(4) {
            let node = self.draw_node();
            let max = self.draw_time(20.0..300.0);
            self.add(
                Duration::ZERO..self.window - max,
                FaultKind::SlowDisk(node, max),
            );
        }
    }

    /// Strikes one in `n` messages on all links, where `n` is one of the `odds`. The fault ends
    /// `max_delay` before the window does, so that late messages still arrive within it.
    fn strike_messages(&mut self, odds: &[u64], max_delay: Duration, effect: Effect) {
        let share = match self.random.pick(odds) {
            1 => Share::All,
            count => Share::OneIn(count),
        };
        // Two faults that began at the same instant would choose the same messages.
        let earlier = self
            .faults
            .iter()
            .filter(|fault| matches!(fault.kind, FaultKind::Messages(_)));
        let begins = INSTANT * earlier.count() as u32;
        let fault = MessageFault::new(Route::Any, share, effect);
        self.add(begins..self.window - max_delay, FaultKind::Messages(fault));
    }
}

/// The parts from which faults are made.
impl Planner<'_> {
    fn allows(&self, kind: Fault) -> bool {
        self.allowed.kinds.contains(&kind) && (kind != Fault::Partition || self.nodes > 1)
    }

    /// Adds a fault, unless the settings rule it out.
    fn add(&mut self, time: Range<Duration>, kind: FaultKind) {
        if self.allows(Fault::from_kind(&kind)) {
            self.faults
                .push(PlannedFault::new(time.start, time.end, kind));
        }
    }

    /// Adds an aimed fault, unless the settings rule it out.
    fn add_aimed(&mut self, aimed: AimedFault) {
        let example = (aimed.fault)(1);
        // If some nodes are spared, a power failure crashes all the others at the same cue.
        if let (FaultKind::PowerFailure, Some(nodes)) = (&example, &self.allowed.nodes) {
            for node in nodes {
                self.add_aimed(AimedFault {
                    victim: Some(*node),
                    fault: FaultKind::Crash,
                    ..aimed
                });
            }
            return;
        }
        let is_forbidden_restart =
            self.allowed.max_stopped.is_some() && matches!(example, FaultKind::Crash(_));
        if self.allows(Fault::from_kind(&example)) && !is_forbidden_restart {
            self.aimed_faults.push(aimed);
        }
    }

    /// Draws an aimed fault for whichever node gives the cue.
    fn aim(&mut self, cue: Cue, lengths: Range<f64>, fault: fn(NodeId) -> FaultKind) -> AimedFault {
        AimedFault {
            from: self.busy_time(Duration::ZERO..self.window),
            cue,
            watches: None,
            skips: self.random.below(3),
            victim: None,
            length: self.draw_time(lengths),
            fault,
        }
    }

    /// Draws a node, and a cut between two halves of the others.
    fn bridged_cut(&mut self) -> (NodeId, FaultKind) {
        let mut others: Vec<NodeId> = (1..=self.nodes).collect();
        let middle = self.take_nodes(&mut others, 1)[0];
        // A model without loss assumes that a partition is complete.
        if others.len() < 2 || !self.allows(Fault::Loss) {
            return (middle, self.minority_cut());
        }
        let half = self.take_nodes(&mut others, (self.nodes - 1) / 2);
        (middle, FaultKind::PartialPartition(half, others))
    }

    fn minority_cut(&mut self) -> FaultKind {
        FaultKind::Partition(self.take_nodes(&mut (1..=self.nodes).collect(), self.nodes / 2))
    }

    /// Removes `count` random nodes from a list, and returns them in order.
    fn take_nodes(&mut self, nodes: &mut Vec<NodeId>, count: u64) -> Vec<NodeId> {
        let mut taken: Vec<NodeId> = (0..count)
            .map(|_| nodes.remove(self.random.below(nodes.len())))
            .collect();
        taken.sort_unstable();
        taken
    }

    fn draw_node(&mut self) -> NodeId {
        1 + self.random.next() % self.nodes
    }

    /// Divides the window into phases with these lengths in milliseconds.
    fn draw_phases(&mut self, lengths: Range<f64>) -> Vec<Range<Duration>> {
        let mut phases = Vec::new();
        let mut start = Duration::ZERO;
        while start < self.window {
            let end = self.window.min(start + self.draw_time(lengths.clone()));
            phases.push(start..end);
            start = end;
        }
        phases
    }

    /// Draws a moment within `range`, which is often that of a request.
    fn busy_time(&mut self, range: Range<Duration>) -> Duration {
        if !self.allowed.busy_times.is_empty() && self.one_in(2) {
            let request = self.random.pick(&self.allowed.busy_times);
            if range.contains(&request) {
                return request;
            }
        }
        range.start + Duration::from_micros(self.random.next() % micros(range.end - range.start))
    }

    /// Draws a time from a range of milliseconds. Each order of magnitude is equally likely.
    fn draw_time(&mut self, millis: Range<f64>) -> Duration {
        let share = log_uniform(&mut self.random, millis.start, millis.end) / DEFAULT_WINDOW_MS;
        Duration::from_micros((micros(self.window) as f64 * share) as u64).max(INSTANT)
    }

    fn one_in(&mut self, count: usize) -> bool {
        self.random.below(count) == 0
    }
}
