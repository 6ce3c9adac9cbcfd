//! Describe your nodes, clients and guarantees, and search for a run that breaks a guarantee.
//!
//! Implement [`Service`] for your node, describe the cluster with [`Sim`], and call
//! [`Sim::check`] in a test.
//!
//! # Reading the source
//!
//! Start with `search.rs`, which makes many runs, and `run.rs`, which makes one. A run has these
//! parts:
//!
//! | Part | Files |
//! |---|---|
//! | the nodes | `service.rs`, `hosted.rs`, `disk.rs`, `environment.rs` |
//! | the clients | `clients.rs`, `history.rs`, `request_counts.rs` |
//! | the faults | `seed.rs`, `faults/`, `every_step.rs` |
//! | the guarantees | `safety.rs`, `liveness.rs`, `linearizability/` |
//!
//! A failing run goes to `report.rs`, and the passing runs add up to `summary.rs`, for which
//! `cost.rs` measures a few more. The network and the virtual clock belong to
//! [`World`](crate::World), which the exercises use too.

mod clients;
mod cost;
mod disk;
mod environment;
mod every_step;
mod faults;
mod history;
mod hosted;
mod linearizability;
mod liveness;
mod outside;
mod panics;
mod parallel;
mod play;
mod report;
mod request_counts;
mod run;
mod safety;
mod search;
mod seed;
mod service;
mod summary;
mod timeline;
mod warning;
mod watchdog;

use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

pub use history::{Operation, View};
pub use hosted::{Hosted, Numbered, Timer};
pub use outside::{ClientEvent, EventsVerdict, Settings, Standalone};
pub use parallel::{check_in_parallel, search_in_parallel};
pub use request_counts::RequestCounts;
pub use search::Search;
pub use service::{Command, Io, RequestId, Service};
pub use summary::Summary;

pub use crate::faults::category::Fault;
pub use crate::process::{Boot, NodeId};
pub use crate::random::Random;
pub use crate::report::failure::Failure;
pub use crate::time::ms;

use crate::engine::queue::Tag;
use crate::faults::mix::FaultMix;
use linearizability::{Apply, Model};
use liveness::Goal;
use safety::{Keys, Safety};

type BootFn<S> = Rc<dyn Fn(Boot<Vec<<S as Service>::Record>>) -> S>;
type Generator<S> = Box<dyn Fn(&mut Random, RequestId) -> <S as Service>::Request>;
type Situation<S> = Box<dyn Fn(&View<'_, S>) -> bool>;

/// A simulated cluster with its clients and its guarantees. The [crate's documentation](crate) has
/// an example.
///
/// In each run, clients send random requests to random nodes while random faults strike. Then the
/// faults end, and the cluster gets time to recover. A client can reach any node that is up, even
/// during a partition.
#[must_use]
pub struct Sim<S: Service> {
    nodes: u64,
    boot: BootFn<S>,
    faults: FaultMix,
    is_in_order: bool,
    /// The nodes that never crash.
    spared: Vec<NodeId>,
    clock_skew: Duration,
    generators: Vec<Generator<S>>,
    max_requests: usize,
    retry_after: Option<Duration>,
    safety: Vec<Safety<S>>,
    keys: Option<Keys<S>>,
    goals: Vec<Goal<S>>,
    situations: Vec<(Arc<str>, Situation<S>)>,
    seed: Option<u64>,
}

impl<S: Service> Sim<S> {
    /// Makes a cluster of the nodes `1..=nodes`. `boot` creates a node at the start of a run, and
    /// again after each crash.
    ///
    /// # Panics
    ///
    /// If there are no nodes, or more than 65,535.
    #[track_caller]
    pub fn new(nodes: u64, boot: impl Fn(Boot<Vec<S::Record>>) -> S + 'static) -> Self {
        assert!(
            (1..=Tag::MAX_NODES).contains(&nodes),
            "a cluster has 1 to 65,535 nodes"
        );
        Self {
            nodes,
            boot: Rc::new(boot),
            faults: FaultMix::new(ms(2_000)),
            is_in_order: false,
            spared: Vec::new(),
            clock_skew: Duration::ZERO,
            generators: Vec::new(),
            max_requests: 40,
            retry_after: None,
            safety: Vec::new(),
            keys: None,
            goals: Vec::new(),
            situations: Vec::new(),
            seed: None,
        }
    }

    /// Adds a kind of request that clients make. `generate` also gets the request's number, which
    /// makes a good unique value to write. Call this once for each kind. All kinds are equally
    /// likely.
    pub fn request(
        mut self,
        generate: impl Fn(&mut Random, RequestId) -> S::Request + 'static,
    ) -> Self {
        self.generators.push(Box::new(generate));
        self
    }

    /// Limits the number of requests in a run. The default is 40.
    ///
    /// # Panics
    ///
    /// If the limit is 0.
    #[track_caller]
    pub fn max_requests(mut self, count: usize) -> Self {
        assert!(count > 0, "`max_requests` is 0, but it must be at least 1");
        self.max_requests = count;
        self
    }

    /// Makes a client send its request again, to the next node, until it has a response. Responses
    /// can then be lost too, and the run fails if a request is still unanswered long after the
    /// faults have ended.
    pub fn retry_after(mut self, timeout: Duration) -> Self {
        self.retry_after = Some(timeout.max(ms(1)));
        self
    }

    /// Adds a safety guarantee, which is checked after every step. The error says how the guarantee
    /// is broken. Each run gets a fresh clone of `check`, so the closure can remember earlier steps
    /// in the variables that it owns.
    pub fn invariant(
        mut self,
        name: &str,
        check: impl FnMut(&View<'_, S>) -> Result<(), String> + Clone + 'static,
    ) -> Self {
        self.safety.push(Safety::Invariant {
            name: name.into(),
            new_check: Box::new(move || Box::new(check.clone())),
        });
        self
    }

    /// Adds a liveness guarantee. After the last fault and the last request, it must come true
    /// within five times the [duration](Self::duration). One step is enough; to demand more, use
    /// [`eventually_always`](Self::eventually_always).
    pub fn eventually(
        mut self,
        name: &str,
        check: impl Fn(&View<'_, S>) -> Result<(), String> + 'static,
    ) -> Self {
        self.goals.push(Goal {
            name: name.into(),
            check: Box::new(check),
            must_stay: false,
        });
        self
    }

    /// Adds a liveness guarantee that must come true and then stay true, such as agreement on a
    /// leader. It has as long to settle as with [`eventually`](Self::eventually). It must then hold
    /// for a whole [duration](Self::duration), and in some runs for five.
    pub fn eventually_always(
        mut self,
        name: &str,
        check: impl Fn(&View<'_, S>) -> Result<(), String> + 'static,
    ) -> Self {
        self.goals.push(Goal {
            name: name.into(),
            check: Box::new(check),
            must_stay: true,
        });
        self
    }

    /// Names a situation that the search must reach, such as a second leader being elected. The
    /// search fails unless `is_reached` returns `true` after some step of some run.
    pub fn sometimes(
        mut self,
        name: &str,
        is_reached: impl Fn(&View<'_, S>) -> bool + 'static,
    ) -> Self {
        self.situations.push((name.into(), Box::new(is_reached)));
        self
    }

    /// Adds the guarantee that the cluster behaves like a single server. That server starts in the
    /// state `initial`, and handles each request with `apply`. If a node cannot serve a request, it
    /// should leave the request unanswered. To let it refuse, use
    /// [`linearizable_with`](Self::linearizable_with). A search fails if some kind of request is
    /// never answered, because only responses can be checked.
    pub fn linearizable<M: Clone + Ord + 'static>(
        mut self,
        initial: M,
        apply: fn(&mut M, &S::Request) -> S::Response,
    ) -> Self {
        let apply = Apply::Computes(apply);
        self.safety
            .push(Safety::Linearizable(Rc::new(Model { initial, apply })));
        self
    }

    /// Adds the guarantee of [`linearizable`](Self::linearizable) for a server that has a choice of
    /// responses, such as one that may abort a transaction or that picks its own ids. `accepts`
    /// updates the state, and returns whether the server could have given this response.
    ///
    /// The response is `None` if the client has not received one yet, which can happen even with
    /// [`retry_after`](Self::retry_after). Apply such a request as if it had succeeded; the checker
    /// also tries leaving it out. If its effect depends on the server's choice, record that choice
    /// as unknown, and accept whichever one a later response reveals.
    ///
    /// ```
    /// # use testbed::sim::{Service, Sim};
    /// # #[derive(Clone, Debug)]
    /// # enum Request { Read, Write(u64) }
    /// # #[derive(Clone, Debug, PartialEq)]
    /// # enum Response { Aborted, Value(u64) }
    /// # fn add<S: Service<Request = Request, Response = Response>>(sim: Sim<S>) -> Sim<S> {
    /// sim.linearizable_with(0, |value, request, response| {
    ///     if response == Some(&Response::Aborted) {
    ///         return true; // An abort is always allowed, and has no effect.
    ///     }
    ///     if let Request::Write(new) = request {
    ///         *value = *new;
    ///     }
    ///     response.is_none_or(|response| *response == Response::Value(*value))
    /// })
    /// # }
    /// ```
    ///
    /// A server that aborts everything satisfies this model, so also demand a success with
    /// [`sometimes`](Self::sometimes).
    pub fn linearizable_with<M: Clone + Ord + 'static>(
        mut self,
        initial: M,
        accepts: fn(&mut M, &S::Request, Option<&S::Response>) -> bool,
    ) -> Self {
        let apply = Apply::Accepts(accepts);
        self.safety
            .push(Safety::Linearizable(Rc::new(Model { initial, apply })));
        self
    }

    /// Says which key a request touches, so that [linearizability](Self::linearizable) can be
    /// checked for each key separately, which is much faster. Each key gets its own copy of the
    /// initial state. Use this only if a request never affects the responses for another key.
    /// A report says so if its history would be linearizable without the keys.
    pub fn keyed_by<K: Ord>(mut self, key: impl Fn(&S::Request) -> K + 'static) -> Self {
        self.keys = Some(Rc::new(move |requests| safety::number_keys(requests, &key)));
        self
    }

    /// Chooses the kinds of fault. The default is loss, delay, duplication, partitions, crashes and
    /// pauses. If you add clock faults, a clock jumps by up to the [duration](Self::duration), and
    /// drifts by up to 10% unless you set [`clock_drift`](Self::clock_drift).
    ///
    /// # Panics
    ///
    /// If a kind is not one of the default kinds, a clock jump or a clock drift.
    #[track_caller]
    pub fn faults(mut self, kinds: impl IntoIterator<Item = Fault>) -> Self {
        self.faults = self.faults.kinds(kinds);
        self
    }

    /// Makes the messages on each link arrive in the order in which they were sent, and never
    /// twice.
    pub fn in_order(mut self) -> Self {
        self.is_in_order = true;
        self
    }

    /// Makes crashes permanent, and lets at most this many nodes crash in a run.
    pub fn crash_stop(mut self, max_nodes: usize) -> Self {
        self.faults.max_stopped = Some(max_nodes);
        self
    }

    /// Spares a node from crashes, as papers often assume for a master. Other faults still strike
    /// it. Call this once for each such node.
    ///
    /// # Panics
    ///
    /// If the node does not exist.
    #[track_caller]
    pub fn never_crash(mut self, node: NodeId) -> Self {
        let nodes = self.nodes;
        assert!(
            (1..=nodes).contains(&node),
            "`never_crash` names node {node}, but the ids are 1 to {nodes}"
        );
        self.spared.push(node);
        self
    }

    /// Lets any two clocks differ by up to `max`. By default, all clocks agree exactly.
    ///
    /// In each random run, each clock is ahead by its own constant amount, whichever
    /// [`faults`](Self::faults) you choose. That affects neither timers nor the intervals that a
    /// node measures. If you also allow jumps or drift, they add to the difference.
    /// [`Search::EveryStep`] leaves the clocks alone.
    pub fn clock_skew(mut self, max: Duration) -> Self {
        self.clock_skew = max;
        self
    }

    /// Adds [`Fault::ClockDrift`] to the faults, and lets a clock and its timers run fast or slow
    /// by up to `max_ppm` parts per million. Leases depend on such a bound.
    ///
    /// # Panics
    ///
    /// Unless the bound is between 1 and 999,999.
    #[track_caller]
    pub fn clock_drift(mut self, max_ppm: u32) -> Self {
        assert!(
            (1..1_000_000).contains(&max_ppm),
            "`clock_drift` is {max_ppm}, but it must be 1 to 999,999 parts per million"
        );
        self.faults.max_drift_ppm = Some(max_ppm);
        self
    }

    /// Sets how long faults strike in each run. The default is 2 s, which suits timeouts of about
    /// 30 to 300 ms.
    pub fn duration(mut self, duration: Duration) -> Self {
        self.faults.window = duration.max(ms(1));
        self
    }

    /// Selects another series of random runs. Without this, the environment variable
    /// `SPLITBRAIN_SEED` selects the series.
    pub fn seed(mut self, seed: u64) -> Self {
        self.seed = Some(seed);
        self
    }
}
