//! One run of a [`Sim`]: the clients' requests, the faults, and the recovery.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use super::Sim;
use super::history::{Operation, View, observe};
use super::service::{Hosted, Numbered, RequestId, Service};
use crate::cluster::Cluster;
use crate::event::Millis;
use crate::failure::{Broken, Check};
use crate::fault::PlannedFault;
use crate::fault_mix::FaultMix;
use crate::injection::{Fault, log_uniform};
use crate::network::{LATENCY, Network};
use crate::process::NodeId;
use crate::random::Random;
use crate::time::micros;
use crate::world::World;

const MAX_STEPS: u64 = 1_000_000;
const ANSWERED: &str = "every request is answered once the faults have ended";

type History<S> = Rc<RefCell<Vec<Operation<S>>>>;

/// A request that a client is going to make.
struct Planned<S: Service> {
    /// The time and the node of the latest attempt.
    at: Duration,
    node: NodeId,
    request: Numbered<S::Request>,
    description: String,
}

/// Where the faults of a run come from.
pub(super) enum Faults {
    Random,
    Listed(Vec<PlannedFault>),
}

impl<S: Service> Sim<S> {
    /// The cluster, for the playground in the package `stories`.
    #[doc(hidden)]
    #[must_use]
    pub fn cluster(&self) -> Cluster<Hosted<S>> {
        self.cluster.clone()
    }

    /// Adds the invariants to a world that the package `stories` steers.
    #[doc(hidden)]
    pub fn add_invariants(&self, world: &mut World<Hosted<S>>) {
        self.watch(world);
    }

    /// Whether crashes are permanent, for the package `stories`.
    #[doc(hidden)]
    #[must_use]
    pub fn is_crash_stop(&self) -> bool {
        self.faults.max_stopped.is_some()
    }

    /// Draws one request of each kind, for the package `stories`.
    #[doc(hidden)]
    #[must_use]
    pub fn sample_requests(&self, id: RequestId) -> Vec<S::Request> {
        let mut random = Random::from_seed(id);
        Vec::from_iter(
            self.generators
                .iter()
                .map(|generate| generate(&mut random, id)),
        )
    }

    /// Has the world check the invariants. Returns the history, which the first of them keeps up to date.
    fn watch(&self, world: &mut World<Hosted<S>>) -> History<S> {
        let (history, retries) = (History::default(), self.retry_after.is_some());
        let own = history.clone();
        world.observer(move |world| observe(&mut own.borrow_mut(), world, retries));
        for (name, fresh) in &self.invariants {
            let (mut check, own) = (fresh(), history.clone());
            world.invariant(name, move |world| {
                check(&View {
                    world,
                    history: &own.borrow(),
                })
            });
        }
        history
    }

    /// Draws `count` requests, many of which come in bursts.
    fn draw_requests(
        &self,
        random: &mut Random,
        count: usize,
        nodes: u64,
        window: Duration,
    ) -> Vec<Planned<S>> {
        if self.generators.is_empty() {
            return Vec::new();
        }
        let (burst_percent, span) = (random.pick(&[30, 60, 85]), micros(window) as f64);
        let mut times: Vec<u64> = Vec::new();
        for _ in 0..count {
            let time = match !times.is_empty() && random.below(100) < burst_percent {
                true => {
                    random.pick(&times) + log_uniform(random, span / 5_000.0, span / 20.0) as u64
                }
                // Some requests come after the faults, to show what the faults have left behind.
                false => random.next() % (micros(window) * 9 / 8),
            };
            times.push(time);
        }
        times.sort_unstable();
        let plan = |(id, time)| {
            let (at, node) = (Duration::from_micros(time), 1 + random.next() % nodes);
            let generate = &self.generators[random.below(self.generators.len())];
            let request = Numbered(id, generate(random, id));
            Planned {
                at,
                node,
                request,
                description: String::new(),
            }
        };
        (1..).zip(times).map(plan).collect()
    }

    pub(super) fn run(&self, world: &mut World<Hosted<S>>, faults: &Faults) -> Check {
        let history = self.watch(world);
        if let Some(trace) = &mut world.engine.trace {
            trace.is_sim = true;
        }
        world.network(
            Network::new()
                .delay(LATENCY, LATENCY)
                .in_order(self.is_in_order),
        );
        let mut random = Random::from_seed(!world.seed());
        let mut mix = self.fault_mix();
        let mut count = self.max_requests;
        match faults {
            Faults::Random => count = count.div_ceil(random.pick(&[1, 1, 2, 4])),
            // A sweep repeats its run for every step, so that run is shorter.
            Faults::Listed(_) => mix.window /= 2,
        }
        let mut requests = self.draw_requests(&mut random, count, world.engine.nodes(), mix.window);
        let end = requests
            .last()
            .map_or(mix.window, |last| last.at.max(mix.window));
        match (faults, &self.independent_faults) {
            (Faults::Random, None) => {
                world.random_faults(&mix.around(requests.iter().map(|it| it.at)))
            }
            (Faults::Random, Some((network, chaos))) => {
                world.network(network.in_order(self.is_in_order));
                world.chaos(chaos);
            }
            (Faults::Listed(faults), _) => world.plan_faults(faults.clone()),
        }
        requests.retain_mut(|it| {
            let is_kept = world.keeps(|| {
                it.description =
                    format!("{:?} at node {} at {}", it.request, it.node, Millis(it.at));
                it.description.clone()
            });
            if is_kept {
                world.input_after(it.at, it.node, it.request.clone());
            }
            is_kept
        });
        let outcome = self.finish(world, &mut requests, &history, end);
        if let Some(trace) = &mut world.engine.trace {
            let history = history.borrow();
            // Some services never respond, and then a missing response means nothing.
            let has_response = history.iter().any(|it| it.response.is_some());
            let responds = has_response || self.retry_after.is_some();
            let lines = trace.choices.iter_mut().filter(|_| responds);
            for ((_, line), planned) in lines.zip(&requests) {
                let operation = history.iter().find(|it| it.id == planned.request.0);
                *line = match operation.and_then(|it| it.response.as_ref()) {
                    Some(response) => format!("{} returns {response:?}", planned.description),
                    None => format!("{} gets no response", planned.description),
                };
            }
        }
        outcome
    }

    pub(super) fn fault_mix(&self) -> FaultMix {
        let mut mix = self.faults.clone();
        mix.kinds
            .retain(|kind| !self.is_in_order || *kind != Fault::Duplication);
        mix
    }

    /// Runs until the faults and requests `end`, and then until every liveness guarantee holds.
    fn finish(
        &self,
        world: &mut World<Hosted<S>>,
        requests: &mut [Planned<S>],
        history: &History<S>,
        end: Duration,
    ) -> Check {
        let window = self.faults.window;
        let interval = self.retry_after.map_or(window / 8, |timeout| timeout / 2);
        // A client must have the time to try every node twice.
        let retries = self.retry_after.unwrap_or_default() * (3 * world.engine.nodes() as u32);
        let (recovered, deadline) = (end + window / 8, end + retries.max(5 * window));
        // The goals that have not come true yet, each with the last reason why not.
        let mut goals = Vec::from_iter(
            self.goals
                .iter()
                .map(|(name, fresh)| (name, fresh(), String::new())),
        );
        loop {
            let until = world.now() + interval;
            let mut has_stepped = true;
            while has_stepped {
                has_stepped = world.step_until(until)?;
                if world.steps() > MAX_STEPS {
                    let message = format!(
                        "the run has taken more than {MAX_STEPS} steps; check whether each message triggers further messages"
                    );
                    return Err(Broken::stall(
                        "the nodes do a bounded amount of work",
                        message,
                    ));
                }
                if world.now() >= recovered {
                    let view = View {
                        world,
                        history: &history.borrow(),
                    };
                    goals.retain_mut(|(_, check, reason)| {
                        check(&view).map_err(|error| *reason = error).is_err()
                    });
                }
            }
            if self.independent_faults.is_some() && world.now() >= window {
                world.calm()?;
            }
            let unanswered = self.retry(world, requests, &history.borrow());
            let unanswered = unanswered
                .map(|request| (ANSWERED, format!("request {request:?} has no response")));
            let goal = || {
                goals
                    .first()
                    .map(|(name, _, reason)| (name.as_str(), reason.clone()))
            };
            match unanswered.or_else(goal) {
                None if world.now() >= recovered => return Ok(()),
                Some((name, reason)) if world.now() >= deadline => {
                    let waited = (world.now() - end).as_millis();
                    return Err(Broken::stall(
                        name,
                        format!("{waited} ms after the last fault and request: {reason}"),
                    ));
                }
                _ => {}
            }
        }
    }

    /// If clients retry, sends each overdue request to the next node, and returns the first request without a response.
    fn retry(
        &self,
        world: &mut World<Hosted<S>>,
        requests: &mut [Planned<S>],
        history: &[Operation<S>],
    ) -> Option<Numbered<S::Request>> {
        let (timeout, mut first) = (self.retry_after?, None);
        for it in requests {
            if history
                .iter()
                .any(|done| done.id == it.request.0 && done.response.is_some())
            {
                continue;
            }
            if world.now() >= it.at + timeout {
                (it.at, it.node) = (world.now(), it.node % world.engine.nodes() + 1);
                world.input_after(Duration::ZERO, it.node, it.request.clone());
            }
            first.get_or_insert_with(|| it.request.clone());
        }
        first
    }
}
