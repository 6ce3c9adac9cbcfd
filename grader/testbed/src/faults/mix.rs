//! Draws the faults of a random run, without knowing anything about the protocol.
//!
//! Independent faults at a steady rate rarely add up to the situations in which real bugs hide. So
//! each run gets only a few faults, which tend to be long, and to begin and end at the same few
//! moments. A duplication repeats old messages in a burst, long after they first arrived. A third
//! of the runs also have a noisy network, for the bugs that need a few neighbouring messages to
//! swap places.

use std::time::Duration;

use crate::faults::category::Fault;
use crate::faults::instance::{FaultKind, PlannedFault};
use crate::faults::messages::{Effect, MessageFault, RECEIVER, Route, SENDER, Share};
use crate::process::NodeId;
use crate::random::{Random, log_uniform};
use crate::time::{micros, ms};

const DEFAULT_MAX_DRIFT_PPM: u32 = 100_000;

/// The faults that a system has to survive. [`World::random_faults`](crate::World::random_faults)
/// draws a different mix of them for each seed. A [`Sim`](crate::sim::Sim) does that by itself.
#[derive(Debug, Clone, PartialEq, Eq)]
#[must_use]
pub struct FaultMix {
    pub(crate) window: Duration,
    pub(crate) kinds: Vec<Fault>,
    /// If set, crashes are permanent, and a run has at most this many.
    pub(crate) max_stopped: Option<usize>,
    /// The nodes that may crash, unless all may.
    pub(crate) nodes: Option<Vec<NodeId>>,
    pub(crate) max_drift_ppm: Option<u32>,
    pub(crate) busy_times: Vec<Duration>,
    is_aimed: bool,
}

impl FaultMix {
    pub(crate) const DEFAULT_KINDS: [Fault; 6] = [
        Fault::Loss,
        Fault::Delay,
        Fault::Duplication,
        Fault::Partition,
        Fault::Crash,
        Fault::Pause,
    ];

    /// Allows loss, delay, duplication, partitions, crashes and pauses. All faults are over by the
    /// end of the `window`.
    pub fn new(window: Duration) -> Self {
        Self {
            window,
            kinds: Self::DEFAULT_KINDS.to_vec(),
            max_stopped: None,
            nodes: None,
            max_drift_ppm: None,
            busy_times: Vec::new(),
            is_aimed: false,
        }
    }

    /// Allows these kinds of fault instead.
    ///
    /// # Panics
    ///
    /// If a kind is not one of the default kinds, a clock jump or a clock drift.
    #[track_caller]
    pub fn kinds(mut self, kinds: impl IntoIterator<Item = Fault>) -> Self {
        self.kinds = kinds.into_iter().collect();
        for kind in &self.kinds {
            assert!(
                Self::DEFAULT_KINDS.contains(kind)
                    || matches!(kind, Fault::ClockJump | Fault::ClockDrift),
                "the simulator cannot inject the fault `{kind}` by itself; choose among Loss, \
                 Delay, Duplication, Partition, Crash, Pause, ClockJump and ClockDrift"
            );
        }
        self
    }

    /// Lets only these nodes crash. Use it to spare nodes that stand for clients.
    pub fn crash_only(mut self, nodes: impl IntoIterator<Item = NodeId>) -> Self {
        self.nodes = Some(nodes.into_iter().collect());
        self
    }

    /// Names the times, counted from the start of the window, at which clients make requests.
    /// Faults gather around them.
    pub fn around(mut self, times: impl IntoIterator<Item = Duration>) -> Self {
        self.busy_times = times.into_iter().collect();
        self
    }

    /// Draws only one or two faults, and starts each at one of the first messages of the window.
    /// Such faults find the nodes that are at work, such as a leader, whereas a fault on a random
    /// link may strike nothing.
    ///
    /// - A loss or a delay strikes that message's link, its sender or its receiver.
    /// - A partition cuts off its sender.
    /// - Duplication strikes all links, or the links to the sender. It often lasts for only the
    ///   first part of the window, but the copies arrive when the window ends.
    ///
    /// ```
    /// use testbed::campaign::Fault;
    /// use testbed::{Boot, Cluster, Effects, FaultMix, NodeId, Process, ms};
    ///
    /// /// Counts the messages that it receives.
    /// struct Node(u32);
    ///
    /// impl Process for Node {
    ///     type Message = ();
    ///     type Timer = ();
    ///     type Input = NodeId;
    ///     type Durable = ();
    ///
    ///     fn on_input(&mut self, to: NodeId, fx: &mut Effects<Self>) {
    ///         fx.send(to, ());
    ///     }
    ///     fn on_message(&mut self, _: NodeId, (): (), _: &mut Effects<Self>) {
    ///         self.0 += 1;
    ///     }
    /// }
    ///
    /// // Only one of the links between 50 nodes is in use, and every run strikes that link.
    /// for seed in 0..20 {
    ///     let mut world = Cluster::new(50, |_: Boot<()>| Node(0)).steer(seed);
    ///     world.random_faults(&FaultMix::new(ms(500)).kinds([Fault::Loss]).aimed());
    ///     world.run_for(ms(1))?;
    ///     (0..20).try_for_each(|_| world.input(17, 42))?;
    ///     world.run_for(ms(1_000))?;
    ///     assert!(world.node(42).0 < 20, "expected a lost message with the seed {seed}");
    /// }
    /// # Ok::<(), testbed::Broken>(())
    /// ```
    pub fn aimed(mut self) -> Self {
        self.is_aimed = true;
        self
    }

    /// Draws the faults of a window that begins `now`. Their indices are left for the engine to
    /// fill in.
    pub(crate) fn draw(&self, seed: u64, nodes: u64, now: Duration) -> Vec<PlannedFault> {
        if self.kinds.is_empty() {
            return Vec::new();
        }
        let mut planner = Planner {
            mix: self,
            nodes,
            moments: Vec::new(),
            random: Random::from_seed(seed),
        };

        // Choose the few moments around which the faults gather.
        for _ in 0..2 + planner.random.below(3) {
            let moment = if self.busy_times.is_empty() || planner.random.below(4) == 0 {
                planner.any_time()
            } else {
                planner.random.pick(&self.busy_times)
            };
            planner.moments.push(moment);
        }

        // Draw the faults, and skip any that would stop a node that is already stopped.
        let mut faults: Vec<PlannedFault> = Vec::new();
        let mut stop_count = 0;
        let counts: &[usize] = if self.is_aimed {
            &[1, 1, 2]
        } else {
            &[1, 2, 3, 3, 4, 4, 5, 6, 8, 12]
        };
        for _ in 0..planner.random.pick(counts) {
            let mut begins = if self.is_aimed {
                ms(0)
            } else {
                planner.start_time()
            };
            let category = planner.random.pick(&self.kinds);
            let mut ends = planner.end_time(begins);
            let Some(mut kind) = planner.fault(category, begins, &mut ends) else {
                continue;
            };
            match (&mut kind, self.max_stopped) {
                (FaultKind::Messages(fault), _) => {
                    if let Effect::Burst { at, is_copy, .. } = &mut fault.effect {
                        // Half of the replays repeat all that their route has carried since the
                        // window began.
                        if *is_copy && !self.is_aimed && planner.random.below(2) == 0 {
                            (begins, ends) = (Duration::ZERO, *at);
                        }
                        *at += now;
                    }
                }
                (FaultKind::Crash(_), Some(max)) if stop_count == max => continue,
                (&mut FaultKind::Crash(node), Some(_)) => {
                    stop_count += 1;
                    kind = FaultKind::Stop(node);
                }
                _ => {}
            }
            let fault = PlannedFault::new(now + begins, now + ends, kind);
            if !faults.iter().any(|other| other.collides_with(&fault)) {
                faults.push(fault);
            }
        }

        if !self.is_aimed && planner.random.below(3) == 0 {
            faults.extend(planner.noise(now));
        }
        faults.sort_by_key(|fault| fault.begins);
        faults
    }
}

/// The state that is shared while the faults of one run are drawn.
struct Planner<'a> {
    mix: &'a FaultMix,
    random: Random,
    nodes: u64,
    /// The times near which most faults begin and end.
    moments: Vec<Duration>,
}

impl Planner<'_> {
    fn any_time(&mut self) -> Duration {
        Duration::from_micros(self.random.next() % micros(self.mix.window).max(1))
    }

    /// Draws a duration between two fractions of the window. Each order of magnitude is equally
    /// likely.
    fn span(&mut self, shortest: f64, longest: f64) -> Duration {
        let share = log_uniform(&mut self.random, shortest, longest);
        Duration::from_micros((micros(self.mix.window) as f64 * share) as u64)
    }

    fn time_near(&mut self, moment: Duration) -> Duration {
        let offset = self.span(0.000_2, 0.02);
        match self.random.below(3) {
            0 => moment.saturating_sub(offset).min(self.mix.window),
            _ => (moment + offset).min(self.mix.window),
        }
    }

    fn start_time(&mut self) -> Duration {
        if self.random.below(4) == 0 {
            return self.any_time();
        }
        let moment = self.random.pick(&self.moments);
        self.time_near(moment)
    }

    fn end_time(&mut self, begins: Duration) -> Duration {
        let mut later = self.moments.clone();
        later.retain(|moment| *moment > begins);
        let ends = match self.random.below(6) {
            0 => self.mix.window,
            1..4 if !later.is_empty() => {
                let moment = self.random.pick(&later);
                self.time_near(moment)
            }
            _ => begins + self.span(0.01, 1.0),
        };
        ends.clamp(begins, self.mix.window)
    }

    /// Draws a node other than `node`, unless the cluster has no other.
    fn other_node(&mut self, node: NodeId) -> NodeId {
        1 + (node + self.random.next() % (self.nodes - 1).max(1)) % self.nodes
    }

    /// Draws a fault of this kind. A fault that makes messages late may stop taking further
    /// messages before `ends`.
    fn fault(&mut self, kind: Fault, begins: Duration, ends: &mut Duration) -> Option<FaultKind> {
        let node = 1 + self.random.next() % self.nodes;
        let sign = self.random.pick(&[1, -1]);

        // Only a fault of messages gets past this match. The others need no route.
        let effect = match kind {
            Fault::Crash => return self.crash(node),
            Fault::Pause => return Some(FaultKind::Pause(node)),
            Fault::Partition if !self.mix.is_aimed => return Some(self.partition(node)),
            Fault::ClockJump => {
                return Some(FaultKind::Skew(
                    node,
                    sign * self.span(0.002, 1.0).as_millis() as i64,
                ));
            }
            Fault::ClockDrift => {
                let max_ppm = self.mix.max_drift_ppm.unwrap_or(DEFAULT_MAX_DRIFT_PPM);
                return Some(FaultKind::Drift(
                    node,
                    sign * self.random.below(max_ppm as usize + 1) as i64,
                ));
            }
            _ if self.mix.is_aimed => return Some(self.aimed_fault(kind, ends)),
            Fault::Loss => Effect::Lose,
            Fault::Delay if self.random.below(3) == 0 => {
                let max = self.span(0.002, 0.2);
                *ends = (*ends).min(self.mix.window - max).max(begins);
                Effect::Jitter(max.min(self.mix.window - *ends))
            }
            _ => {
                let at = *ends;
                let is_copy = kind == Fault::Duplication;
                if self.random.below(2) == 0 {
                    *ends = at.min(begins + self.span(0.001, 0.1));
                }
                Effect::Burst {
                    at,
                    is_copy,
                    is_shuffled: self.random.below(3) == 0,
                }
            }
        };

        // Choose which messages it affects.
        let other = self.other_node(node);
        let route = self.random.pick(&[
            Route::Any,
            Route::From(node),
            Route::To(node),
            Route::To(node),
            Route::FromTo(node, other),
            Route::FromTo(other, node),
            Route::Between(node, other),
        ]);
        let share = match self.random.below(4) {
            0 => Share::OneIn(self.random.pick(&[2, 5])),
            _ => Share::All,
        };
        Some(FaultKind::Messages(MessageFault::new(route, share, effect)))
    }

    /// Draws faults for the whole window that make every message a little late, and some very late
    /// or lost.
    fn noise(&mut self, now: Duration) -> Vec<PlannedFault> {
        let short = self.span(0.002, 0.02);
        let long = self.span(0.02, 0.15);
        let mut noise = vec![
            (Fault::Delay, Share::All, Effect::Jitter(short)),
            (Fault::Delay, Share::OneIn(20), Effect::Jitter(long)),
            (Fault::Loss, Share::OneIn(20), Effect::Lose),
        ];
        noise.retain(|(kind, ..)| self.mix.kinds.contains(kind));
        let plan = |(_, share, effect)| PlannedFault {
            index: 0,
            begins: now,
            ends: now + self.mix.window - long,
            kind: FaultKind::Messages(MessageFault::new(Route::Any, share, effect)),
        };
        noise.into_iter().map(plan).collect()
    }

    /// Draws a fault of the network that takes its route from one of the first messages of the
    /// window.
    fn aimed_fault(&mut self, kind: Fault, ends: &mut Duration) -> FaultKind {
        let is_copy = kind == Fault::Duplication;
        *ends = if is_copy || self.random.below(3) > 0 {
            self.mix.window
        } else {
            self.span(0.1, 1.0)
        };
        let effect = match kind {
            Fault::Loss | Fault::Partition => Effect::Lose,
            _ => Effect::Burst {
                at: *ends,
                is_copy,
                is_shuffled: self.random.below(2) == 0,
            },
        };
        // Copies of the later messages would often repair the harm that the older copies do.
        if is_copy && self.random.below(2) == 0 {
            *ends = self.any_time();
        }

        let link = Route::FromTo(SENDER, RECEIVER);
        let (route, share) = match (kind, self.random.below(10)) {
            (Fault::Partition, _) => (Route::FromOrTo(SENDER), Share::All),
            // Copies hold nothing up, so a run can afford many of them.
            (Fault::Duplication, 0..=3) => (Route::Any, Share::All),
            (Fault::Duplication, 4..=6) => (Route::Any, Share::OneIn(2)),
            // The copy of a question gets a fresh answer, which would hide the effect of an old
            // one.
            (Fault::Duplication, _) => (Route::To(SENDER), Share::All),
            (Fault::Delay, 0 | 1) => (link, Share::First),
            (_, 0..=5) => (link, Share::All),
            (_, 6) => (Route::Between(SENDER, RECEIVER), Share::All),
            (_, 7) => (Route::From(SENDER), Share::All),
            _ => (Route::To(RECEIVER), Share::All),
        };

        // Choose how many messages pass before the one that triggers the fault.
        let max_passing = if is_copy {
            1
        } else {
            self.random.pick(&[8, 12, 16])
        };
        let mut fault = MessageFault::new(route, share, effect);
        fault.waits_for = Some(self.random.below(max_passing) as u32);
        FaultKind::Messages(fault)
    }

    fn crash(&mut self, node: NodeId) -> Option<FaultKind> {
        match &self.mix.nodes {
            Some(nodes) if nodes.is_empty() => None,
            Some(nodes) if !nodes.contains(&node) => {
                Some(FaultKind::Crash(self.random.pick(nodes)))
            }
            None if self.mix.max_stopped.is_none() && self.random.below(5) == 0 => {
                Some(FaultKind::PowerFailure)
            }
            _ => Some(FaultKind::Crash(node)),
        }
    }

    /// Cuts off `node`, alone or with some of the other nodes.
    fn partition(&mut self, node: NodeId) -> FaultKind {
        let apart = self.other_node(node);
        let is_alone = self.random.below(3) > 0;
        let mut side: Vec<_> = (1..=self.nodes).collect();
        side.retain(|id| *id == node || (*id != apart && !is_alone && self.random.below(2) == 0));
        FaultKind::Partition(side)
    }
}
