//! Runs a scenario on a cluster: with random seeds, in every order, or under the caller's control.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::rc::Rc;

use crate::engine::Settings;
use crate::engine::queue::Tag;
use crate::faults::injector::Injector;
use crate::faults::source::FaultSource;
use crate::process::{Boot, Process};
use crate::random::draws::{Draws, Purpose};
use crate::random::seed::seed_for;
use crate::report::event::Event;
use crate::report::failure::{Broken, Check, Failure};
use crate::rerun::{self, Search, Task};
use crate::search::description::{decode_run, encode_run};
use crate::search::exhaust::{self, Bounds, Coverage};
use crate::search::shrink::{RunOutcome, diagnose, recorded_failure, unshrunk_failure};
use crate::world::{Factory, World};

/// A fixed number of nodes, each made by the same factory. Every run starts from a new [`World`]. A
/// [`Sim`](crate::sim::Sim) is easier to use. Choose a `Cluster` to write your own scenario, or to
/// try every order of events.
pub struct Cluster<P: Process> {
    nodes: u64,
    factory: Factory<P>,
}

impl<P: Process> Clone for Cluster<P> {
    fn clone(&self) -> Self {
        Self {
            nodes: self.nodes,
            factory: self.factory.clone(),
        }
    }
}

/// What a random exploration covered.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct Explored {
    /// The number of runs, each with its own seed.
    pub runs: u32,
    /// The total number of steps.
    pub steps: u64,
    /// The total number of messages delivered.
    pub delivered: u64,
    /// The runs of a [`Sim`](crate::sim::Sim) whose history was too hard to check for
    /// linearizability to its end.
    pub undecided: u32,
}

/// A failing run, stopped before its last step.
#[non_exhaustive]
pub struct BeforeFailure<P: Process> {
    /// The world, ready to be steered. Its invariants keep their history, but its network is now
    /// reliable.
    pub world: World<P>,
    /// The event with which the last step began.
    pub next: Option<Event>,
    /// How the run failed.
    pub broken: Broken,
}

impl<P: Process> Cluster<P> {
    /// Creates a cluster of the nodes `1..=nodes`. `factory` is called whenever a node boots.
    ///
    /// # Panics
    ///
    /// If there are no nodes, or more than 65,535.
    #[must_use]
    #[track_caller]
    pub fn new(nodes: u64, factory: impl Fn(Boot<P::Durable>) -> P + 'static) -> Self {
        assert!(
            (1..=Tag::MAX_NODES).contains(&nodes),
            "a cluster has 1 to 65,535 nodes"
        );
        Self {
            nodes,
            factory: Rc::new(factory),
        }
    }

    /// Runs `scenario` from `runs` seeds that derive from the test `name` and the base seed.
    ///
    /// # Panics
    ///
    /// If a run fails. The message shows the shrunk [`Failure`].
    #[track_caller]
    pub fn explore(
        &self,
        name: &str,
        runs: u32,
        scenario: impl Fn(&mut World<P>) -> Check,
    ) -> Explored {
        // A panic inside a closure would not be attributed to the caller.
        match self.try_explore(name, runs, scenario) {
            Ok(explored) => explored,
            Err(failure) => panic!("{failure}"),
        }
    }

    /// Like [`Cluster::explore`], but returns a failure instead of panicking.
    ///
    /// # Errors
    ///
    /// The first failing run, shrunk.
    pub fn try_explore(
        &self,
        name: &str,
        runs: u32,
        scenario: impl Fn(&mut World<P>) -> Check,
    ) -> Result<Explored, Box<Failure>> {
        let draws = Draws::new(seed_for(name).as_u64());
        let mut seeds = (0..runs).map(|run| draws.at(Purpose::Run, 0, u64::from(run)));
        self.search(&mut seeds, &scenario)
    }

    /// Runs `scenario` once, from the seed that a failure printed.
    ///
    /// # Errors
    ///
    /// The failure, shrunk.
    pub fn replay(
        &self,
        seed: u64,
        scenario: impl Fn(&mut World<P>) -> Check,
    ) -> Result<(), Box<Failure>> {
        self.search(&mut [seed].into_iter(), &scenario).map(|_| ())
    }

    /// Tries every order of events within `bounds`, and returns what it covered.
    ///
    /// `prepare` sets up the initial state. It can add rules, submit inputs, cut links and let time
    /// pass without faults. After that, any pending message or any node's earliest timer may come
    /// next, regardless of the clock. Invariants are checked after every step, so the search also
    /// covers messages that never arrive.
    ///
    /// # Panics
    ///
    /// If a rule is broken. The message shows the shrunk [`Failure`].
    ///
    /// ```
    /// use testbed::{Boot, Bounds, Cluster, Effects, NodeId, Process};
    ///
    /// struct Last(NodeId);
    ///
    /// impl Process for Last {
    ///     type Message = ();
    ///     type Timer = ();
    ///     type Input = ();
    ///     type Durable = ();
    ///
    ///     fn on_start(&mut self, fx: &mut Effects<Self>) {
    ///         fx.broadcast(());
    ///     }
    ///     fn on_message(&mut self, from: NodeId, (): (), _: &mut Effects<Self>) {
    ///         self.0 = from;
    ///     }
    /// }
    ///
    /// let cluster = Cluster::new(3, |_: Boot<()>| Last(0));
    /// let coverage = cluster.exhaust(&Bounds::new(), |world| {
    ///     world.finally("every node receives a message", |world| {
    ///         match world.nodes().find(|(_, node)| node.0 == 0) {
    ///             Some((id, _)) => Err(format!("node {id} has received nothing")),
    ///             None => Ok(()),
    ///         }
    ///     });
    ///     Ok(())
    /// });
    /// // Two messages for each of three nodes: two orders at each.
    /// assert_eq!((coverage.schedules, coverage.complete), (8, true));
    /// ```
    #[track_caller]
    pub fn exhaust(&self, bounds: &Bounds, prepare: impl Fn(&mut World<P>) -> Check) -> Coverage {
        match self.try_exhaust(bounds, prepare) {
            Ok(coverage) => coverage,
            Err(failure) => panic!("{failure}"),
        }
    }

    /// Like [`Cluster::exhaust`], but returns a failure instead of panicking.
    ///
    /// # Errors
    ///
    /// The first schedule that breaks a rule, shrunk.
    pub fn try_exhaust(
        &self,
        bounds: &Bounds,
        prepare: impl Fn(&mut World<P>) -> Check,
    ) -> Result<Coverage, Box<Failure>> {
        let make_world = |recorded| {
            let settings = Settings {
                seed: 0,
                fault_source: FaultSource::Listed(Default::default()),
                recorded,
            };
            self.world(settings)
        };
        exhaust::run(bounds, &make_world, &prepare)
    }

    /// Makes one run of a [campaign](crate::campaign). The scenario calls [`World::inject`] to
    /// start the faults, and [`World::calm`] to end them.
    ///
    /// # Errors
    ///
    /// The rule that was broken, with the steps that led to it.
    pub fn run_with_faults(
        &self,
        injector: &Injector,
        scenario: impl Fn(&mut World<P>) -> Check,
    ) -> Result<(), String> {
        let settings = Settings::drawn(injector.seed(), injector.is_reported());
        let outcome = self.run(settings, &scenario);
        let Some(broken) = outcome.broken else {
            return Ok(());
        };
        let failure = recorded_failure(broken, injector.seed(), outcome.trace.unwrap_or_default());
        Err(failure.without_faults().to_string())
    }

    /// Creates a world in which the caller chooses each event. See [`World::take_messages`] and
    /// [`World::timers`].
    #[must_use]
    pub fn steer(&self, seed: u64) -> World<P> {
        self.world(Settings::drawn(seed, false))
    }

    pub(crate) fn world(&self, settings: Settings) -> World<P> {
        World::new(self.nodes, self.factory.clone(), settings)
    }

    /// Runs `scenario` from `seed` up to the step that breaks a rule. Returns `None` if the run
    /// passes.
    pub fn steer_before_failure(
        &self,
        seed: u64,
        scenario: &dyn Fn(&mut World<P>) -> Check,
    ) -> Option<BeforeFailure<P>> {
        let outcome = self.run(Settings::drawn(seed, true), scenario);
        let broken = outcome.broken?;
        let events = outcome.trace?.events;
        let next = events.into_iter().find(|event| event.step == outcome.steps);
        let mut world = self.steer(seed);
        world.run_up_to_step(outcome.steps, scenario);
        Some(BeforeFailure {
            world,
            next,
            broken,
        })
    }

    pub(crate) fn search(
        &self,
        seeds: &mut dyn Iterator<Item = u64>,
        scenario: &dyn Fn(&mut World<P>) -> Check,
    ) -> Result<Explored, Box<Failure>> {
        let search = Search::begin();
        let mut explored = Explored::default();
        let result = match search.task() {
            Task::Search => (1..).zip(seeds).try_for_each(|(number, seed)| {
                let outcome = self.run_and_shrink(seed, scenario)?;
                explored.runs = number;
                explored.steps += outcome.steps;
                explored.delivered += outcome.delivered;
                Ok(())
            }),
            Task::Skip => Ok(()),
            Task::Only(run) => {
                let settings = decode_run(run);
                let seed = settings.seed;
                match self.run(settings, scenario).broken {
                    Some(broken) => Err(Box::new(unshrunk_failure(broken, seed))),
                    None => Ok(()),
                }
            }
        };
        search.end(result.is_err());
        result.map(|()| explored)
    }

    fn run_and_shrink(
        &self,
        seed: u64,
        scenario: &dyn Fn(&mut World<P>) -> Check,
    ) -> Result<RunOutcome, Box<Failure>> {
        let outcome = self.run(Settings::drawn(seed, false), scenario);
        let Some(broken) = outcome.broken else {
            return Ok(outcome);
        };
        // Without its delays and losses, an exchange can take a hundred times as many steps.
        let limited = |world: &mut World<P>| {
            if !world.engine.is_recorded() {
                world.limit_exchanges(2 * outcome.steps);
            }
            scenario(world)
        };
        let mut rerun = |fault_source, recorded| {
            let settings = Settings {
                seed,
                fault_source,
                recorded,
            };
            self.run(settings, &limited)
        };
        Err(Box::new(diagnose(seed, broken, outcome.steps, &mut rerun)))
    }

    fn run(&self, settings: Settings, scenario: &dyn Fn(&mut World<P>) -> Check) -> RunOutcome {
        rerun::start_run(&|| encode_run(&settings));
        let guard = PrintSeedOnPanic(settings.seed);
        let mut world = self.world(settings);
        let result = catch_unwind(AssertUnwindSafe(|| scenario(&mut world)))
            .unwrap_or_else(|panic| world.fail_by_panic(panic));
        let broken = match result {
            Ok(()) => world.end().err(),
            Err(broken) => world.fail::<()>(broken).err(),
        };
        std::mem::forget(guard);
        let delivered = world.total_traffic().delivered;
        RunOutcome {
            broken,
            steps: world.steps(),
            delivered,
            trace: world.engine.trace.take(),
        }
    }
}

/// Prints the run's seed while a panic unwinds. A run that ends normally forgets this guard.
struct PrintSeedOnPanic(u64);

impl Drop for PrintSeedOnPanic {
    fn drop(&mut self) {
        eprintln!("(the panic happened in the run with seed {:#018x})", self.0);
    }
}
