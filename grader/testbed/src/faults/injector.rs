//! Chooses the faults in one run of a campaign.

mod plan;

use std::collections::BTreeMap;
use std::fmt::{self, Display};
use std::sync::{Arc, Mutex};
use std::time::Duration;

pub(crate) use plan::{Plan, RandomFaults, StepName, Strike, UNTIL_THE_END};

use crate::faults::category::Fault;
use crate::faults::instance::PlannedFault;
use crate::faults::list::hash;
use crate::panics::lock;
use crate::random::{Random, log_uniform};

/// The key under which planned faults are listed, since they belong to no step.
const PLANNED_FAULT_KEY: u64 = u64::MAX;

/// Chooses the faults of one run. A scenario consults it at every step at which something could go
/// wrong. Clones share their state.
#[derive(Clone)]
pub struct Injector {
    seed: u64,
    allowed_faults: Arc<[Fault]>,
    is_reported: bool,
    state: Arc<Mutex<State>>,
}

struct State {
    plan: Plan,
    is_stopped: bool,
    /// The number of steps so far with each key.
    step_counts: BTreeMap<u64, u64>,
    history: History,
}

/// The steps of a run, and the faults that were injected at them.
#[derive(Default, PartialEq)]
pub(crate) struct History {
    /// Each step, with the faults that were possible there.
    pub(crate) steps: Vec<(StepName, Vec<Fault>)>,
    pub(crate) strikes: Vec<Strike>,
    /// The faults and the notes of a run that is reported.
    pub(crate) lines: Vec<Line>,
}

/// A line in the report of a failed run.
#[derive(PartialEq)]
pub(crate) enum Line {
    /// A fault, with a description of where it happened.
    Fault(Fault, String),
    Note(String),
}

impl Injector {
    pub(crate) fn new(
        seed: u64,
        allowed_faults: Arc<[Fault]>,
        plan: Plan,
        is_reported: bool,
    ) -> Self {
        let state = State {
            plan,
            is_stopped: false,
            step_counts: BTreeMap::new(),
            history: History::default(),
        };
        Self {
            seed,
            allowed_faults,
            is_reported,
            state: Arc::new(Mutex::new(state)),
        }
    }

    /// Returns the seed for the scenario's other choices, such as the cluster's size and the calls.
    #[must_use]
    pub fn seed(&self) -> u64 {
        self.seed
    }

    /// Decides whether one of the `possible` faults happens at this step. It chooses only faults
    /// that the handout lists.
    ///
    /// `step` says what is about to happen, such as `node 2 sends Vote to node 1`. It should
    /// contain no time and no random id, so that the campaign recognises the step in a run with
    /// fewer faults.
    pub fn at(&self, step: impl Display, possible: &[Fault]) -> Option<Injection> {
        let step = step.to_string();
        self.at_key(hash(&step), &step, possible)
    }

    /// Like [`Injector::at`], but identifies the step by `key`, and formats it only for a report.
    pub(crate) fn at_key(
        &self,
        key: u64,
        step: &dyn Display,
        possible: &[Fault],
    ) -> Option<Injection> {
        let mut state = lock(&self.state);
        if state.is_stopped {
            return None;
        }

        let count = state.step_counts.entry(key).or_default();
        *count += 1;
        let name = StepName { key, nth: *count };

        // A sweep needs to know every step, including those without a fault.
        let mut possible = possible.to_vec();
        possible.retain(|fault| self.allows(*fault));
        let position = state.history.steps.len();
        let strike = state.plan.choose_strike(name, position, &possible);
        state.history.steps.push((name, possible));

        let strike = strike?;
        state.history.strikes.push(strike);
        if self.is_reported {
            let line = Line::Fault(strike.fault, step.to_string());
            state.history.lines.push(line);
        }
        Some(Injection {
            fault: strike.fault,
            is_until_the_end: strike.seed == UNTIL_THE_END,
            random: Random::from_seed(strike.seed ^ self.seed),
        })
    }

    /// Whether this run has the faults of a [`FaultMix`](crate::FaultMix), instead of independent
    /// faults at each step.
    pub(crate) fn is_mixed(&self) -> bool {
        matches!(&lock(&self.state).plan, Plan::Random(faults) if faults.is_mixed)
    }

    /// Decides whether to inject the `nth` fault that a [`FaultMix`](crate::FaultMix) has drawn for
    /// this run, and records it if so. A replay injects only the faults that it lists.
    pub(crate) fn offer_planned(&self, nth: u64, planned: &PlannedFault) -> bool {
        let strike = Strike {
            step: StepName {
                key: PLANNED_FAULT_KEY,
                nth,
            },
            fault: Fault::from_kind(&planned.kind),
            seed: UNTIL_THE_END,
        };
        let mut state = lock(&self.state);
        let is_kept = match &state.plan {
            Plan::Listed(strikes) => strikes.contains(&strike),
            Plan::Random(faults) => faults.is_mixed,
        };
        if is_kept {
            state.history.strikes.push(strike);
            if self.is_reported {
                state
                    .history
                    .lines
                    .push(Line::Fault(strike.fault, planned.to_string()));
            }
        }
        is_kept
    }

    /// Whether the handout lists this fault.
    #[must_use]
    pub fn allows(&self, fault: Fault) -> bool {
        self.allowed_faults.contains(&fault)
    }

    /// Stops injecting faults. The scenario should now end any that are still active, and check
    /// that the system makes progress.
    pub fn stop(&self) {
        lock(&self.state).is_stopped = true;
    }

    /// Adds a line to the report of a failed run, such as a client's call and its result. Other
    /// runs do not format it.
    pub fn note(&self, line: impl Display) {
        if self.is_reported {
            let note = Line::Note(line.to_string());
            lock(&self.state).history.lines.push(note);
        }
    }

    pub(crate) fn is_reported(&self) -> bool {
        self.is_reported
    }

    pub(crate) fn take_history(&self) -> History {
        std::mem::take(&mut lock(&self.state).history)
    }
}

impl fmt::Debug for Injector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Injector({:#x})", self.seed)
    }
}

/// A fault that strikes now. Its parameters are drawn from it, so that they stay the same when
/// other faults are removed.
#[derive(Debug, Clone)]
pub struct Injection {
    /// The kind of fault, which is one of those passed to [`Injector::at`].
    pub fault: Fault,
    is_until_the_end: bool,
    random: Random,
}

impl Injection {
    /// How long the fault lasts, or how late the message is. `None` means until [`Injector::stop`].
    pub fn lasting(&mut self, shortest: Duration, longest: Duration) -> Option<Duration> {
        (!self.is_until_the_end).then(|| self.duration(shortest, longest))
    }

    /// Draws a duration between the bounds, for a fault that the handout limits. Each order of
    /// magnitude is equally likely.
    pub fn duration(&mut self, shortest: Duration, longest: Duration) -> Duration {
        if self.is_until_the_end {
            return longest;
        }
        let micros = |time: Duration| time.as_micros().max(1) as f64;
        let drawn = log_uniform(&mut self.random, micros(shortest), micros(longest));
        Duration::from_micros(drawn as u64).clamp(shortest, longest)
    }

    /// Draws a number in `0..bound`, for example to choose the affected node.
    pub fn below(&mut self, bound: usize) -> usize {
        self.random.below(bound)
    }
}
