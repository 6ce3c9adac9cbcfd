//! The searches of a [`Sim`], and the seeds that name their runs.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::rc::Rc;
use std::sync::Once;
use std::time::{Duration, Instant};

use super::Sim;
use super::run::Faults;
use super::service::{Hosted, Service};
use crate::cluster::{BeforeFailure, Explored};
use crate::failure::{Failure, Origin};
use crate::fault::{FaultKind, PlannedFault};
use crate::injection::Fault;
use crate::message_fault::{Effect, MessageFault, Route, Share};
use crate::network::LATENCY;
use crate::random::Random;
use crate::seed::seed_for;
use crate::world::Delivery;

/// The low bits of a seed. They are 0 for a run with random faults, and otherwise select one fault of [`Search::EveryStep`].
const FAULT_BITS: u64 = (1 << 24) - 1;

/// How [`Sim::search`] looks for a failing run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Search {
    /// Makes this many runs with random faults.
    Runs(u32),
    /// Makes runs with random faults until this much real time has passed.
    For(Duration),
    /// Makes one run without faults, and then repeats it with each kind of fault at each of its steps. Only the
    /// first half of the [duration](Sim::duration) is covered, and clock faults are left out.
    EveryStep,
    /// Repeats the run whose seed a report has printed.
    Seed(u64),
}

impl<S: Service> Sim<S> {
    /// Makes 1,000 runs with random faults. This is all that a `#[test]` has to call.
    ///
    /// # Panics
    ///
    /// With the report of the first run that breaks a guarantee.
    #[track_caller]
    pub fn check(&self) {
        if let Err(failure) = self.search(Search::Runs(1_000)) {
            panic!("{failure}");
        }
    }

    /// Looks for a run that breaks a guarantee, or in which a node panics.
    ///
    /// # Errors
    ///
    /// The first such run, shrunk to the faults and requests that it needs.
    ///
    /// # Panics
    ///
    /// If more than a tenth of the runs have a history that is too hard to check for linearizability.
    pub fn search(&self, search: Search) -> Result<Explored, Box<Failure>> {
        let mut random = Random::from_seed(self.seed.unwrap_or_else(|| seed_for("sim").as_u64()));
        let seeds = std::iter::repeat_with(|| (random.next() & !FAULT_BITS, Faults::Random));
        let began = Instant::now();
        match search {
            Search::Runs(count) => self.try_runs(&mut seeds.take(count as usize)),
            Search::For(time) => self.try_runs(&mut seeds.take_while(|_| began.elapsed() < time)),
            Search::Seed(seed) => self.try_runs(&mut std::iter::once((seed, self.faults_of(seed)))),
            Search::EveryStep => {
                let base = random.next() & !FAULT_BITS;
                let faults = self.single_faults(base).into_iter().map(Faults::Listed);
                self.try_runs(&mut (base + 1..=base + FAULT_BITS).zip(faults))
            }
        }
    }

    /// Stops the run of this seed before the step that fails, for the package `stories`.
    #[doc(hidden)]
    #[must_use]
    pub fn steer_before_failure(&self, seed: u64) -> Option<BeforeFailure<Hosted<S>>> {
        let faults = self.faults_of(seed);
        self.cluster
            .steer_before_failure(seed & !FAULT_BITS, &|world| self.run(world, &faults))
    }

    fn try_runs(
        &self,
        runs: &mut dyn Iterator<Item = (u64, Faults)>,
    ) -> Result<Explored, Box<Failure>> {
        let _quiet = FirstPanicOnly::begin();
        let mut total = Explored::default();
        self.undecided_runs.set(0);
        for (seed, faults) in runs {
            total.runs += 1;
            let run = self
                .cluster
                .search(&mut std::iter::once(seed & !FAULT_BITS), &|world| {
                    self.run(world, &faults)
                });
            let run = run.map_err(|mut failure| {
                (failure.origin, failure.runs) = (Origin::Seed(seed), Some(total.runs));
                failure.message =
                    failure
                        .message
                        .replacen("the submission panics", "the node panics", 1);
                failure
            })?;
            total.steps += run.steps;
            total.delivered += run.delivered;
        }
        total.undecided = self.undecided_runs.get();
        assert!(
            total.undecided <= total.runs.div_ceil(10),
            "in {} of {} runs, the history was too hard to check for linearizability; lower `max_requests`, or use a \
             model in which the order of the requests leads to fewer states",
            total.undecided,
            total.runs
        );
        Ok(total)
    }

    fn faults_of(&self, seed: u64) -> Faults {
        let Some(place) = (seed & FAULT_BITS).checked_sub(1) else {
            return Faults::Random;
        };
        let faults = self
            .single_faults(seed & !FAULT_BITS)
            .into_iter()
            .nth(place as usize);
        Faults::Listed(faults.unwrap_or_default())
    }

    /// Lists the faults of each run of [`Search::EveryStep`]. The first run has none, and every other run has one.
    fn single_faults(&self, seed: u64) -> Vec<Vec<PlannedFault>> {
        let mix = self.fault_mix();
        let (window, instant) = (mix.window / 2, Duration::from_micros(1));
        let sent = Rc::new(RefCell::new(BTreeSet::new()));
        let (mut world, own) = (self.cluster.steer(seed), sent.clone());
        world.route(move |at, link, _| {
            own.borrow_mut()
                .extend(Some((at, link)).filter(|_| at < window));
            Delivery::After(LATENCY)
        });
        let steps = Rc::new(RefCell::new(BTreeSet::new()));
        let own = steps.clone();
        world.invariant("the steps are listed", move |world| {
            let step = world
                .last_stepped()
                .map(|node| (world.now() + instant, node));
            own.borrow_mut().extend(step.filter(|(at, _)| *at < window));
            Ok(())
        });
        // If this run fails, the search reports that when it makes its own first run.
        let _ = catch_unwind(AssertUnwindSafe(|| {
            self.run(&mut world, &Faults::Listed(Vec::new()))
        }));
        let mut runs = vec![Vec::new()];
        let mut add = |fault, begins, ends, kind| {
            if mix.kinds.contains(&fault) {
                runs.push(vec![PlannedFault {
                    index: 0,
                    begins,
                    ends,
                    kind,
                }]);
            }
        };
        for (at, (from, to)) in sent.take() {
            let burst = |is_copy| Effect::Burst {
                at: window.min(at + window / 2),
                is_copy,
                is_shuffled: false,
            };
            for (fault, effect) in [
                (Fault::Loss, Effect::Lose),
                (Fault::Delay, burst(false)),
                (Fault::Duplication, burst(true)),
            ] {
                let kind = MessageFault::new(Route::FromTo(from, to), Share::All, effect);
                add(fault, at, at + instant, FaultKind::Messages(kind));
            }
        }
        for (at, node) in steps.take() {
            let ends = window.min(at + window / 2);
            match mix.max_stopped {
                None => add(
                    Fault::Crash,
                    at,
                    window.min(at + window / 50),
                    FaultKind::Crash(node),
                ),
                Some(0) => {}
                Some(_) => add(Fault::Crash, at, window, FaultKind::Stop(node)),
            }
            add(Fault::Partition, at, ends, FaultKind::Partition(vec![node]));
            add(Fault::Pause, at, ends, FaultKind::Pause(node));
        }
        runs
    }
}

thread_local! {
    /// The number of panics in the search that this thread is making, if it is making one.
    static PANICS: Cell<Option<u32>> = const { Cell::new(None) };
}

/// While this exists, only the thread's first panic is printed. Shrinking repeats that panic hundreds of times.
struct FirstPanicOnly;

impl FirstPanicOnly {
    fn begin() -> Self {
        static HOOK: Once = Once::new();
        HOOK.call_once(|| {
            let print = std::panic::take_hook();
            std::panic::set_hook(Box::new(move |panic| {
                if PANICS
                    .replace(PANICS.get().map(|count| count + 1))
                    .unwrap_or(0)
                    == 0
                {
                    print(panic);
                }
            }));
        });
        PANICS.set(Some(0));
        Self
    }
}

impl Drop for FirstPanicOnly {
    fn drop(&mut self) {
        PANICS.set(None);
    }
}
