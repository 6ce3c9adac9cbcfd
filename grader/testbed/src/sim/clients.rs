//! The clients of a run. Each makes one request, and perhaps retries it.

use std::fmt;
use std::time::Duration;

use super::Sim;
use super::history::History;
use super::hosted::{Hosted, Numbered};
use super::seed::{Generation, RunSeed};
use super::service::{RequestId, Service};
use crate::process::NodeId;
use crate::random::{Random, log_uniform};
use crate::time::{Millis, micros};
use crate::world::World;

#[derive(Clone, Copy)]
pub(super) struct Attempt {
    pub(super) at: Duration,
    node: NodeId,
}

pub(super) struct Client<S: Service> {
    pub(super) request: Numbered<S::Request>,
    /// The index of the generator that made the request.
    pub(super) generator: usize,
    pub(super) first: Attempt,
    latest: Attempt,
}

impl<S: Service> Client<S> {
    pub(super) fn id(&self) -> RequestId {
        self.request.0
    }

    /// Schedules the latest attempt.
    pub(super) fn send(&self, world: &mut World<Hosted<S>>) {
        let Attempt { at, node } = self.latest;
        world.input_after(at - world.now(), node, self.request.clone());
    }

    /// Sends the request to the next node if it has gone unanswered for `timeout`.
    pub(super) fn retry(
        &mut self,
        timeout: Duration,
        history: &History<S>,
        world: &mut World<Hosted<S>>,
    ) {
        if world.now() >= self.latest.at + timeout && history.response(self.id()).is_none() {
            self.latest = Attempt {
                at: world.now(),
                node: self.latest.node % world.engine.nodes() + 1,
            };
            self.send(world);
        }
    }
}

impl<S: Service> fmt::Display for Client<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Attempt { at, node } = self.first;
        write!(f, "{:?} at node {node} at {}", self.request, Millis(at))
    }
}

/// How the clients of one run behave.
struct Workload {
    requests: usize,
    /// How many requests in a hundred closely follow another, and so compete with it.
    burst_percent: usize,
}

impl<S: Service> Sim<S> {
    fn draw_workload(&self, seed: RunSeed, random: &mut Random) -> Workload {
        let divisor = match (seed.fault_number, seed.generation) {
            (Some(_), _) => 1,
            (None, Generation::First) => random.pick(&[1, 1, 2, 4]),
            (None, Generation::Second) => random.pick(&[1, 1, 1, 1, 1, 1, 2, 4]),
        };
        Workload {
            requests: self.max_requests.div_ceil(divisor),
            burst_percent: match seed.generation {
                Generation::First => random.pick(&[30, 60, 85]),
                Generation::Second => random.pick(&[0, 30, 60, 85]),
            },
        }
    }

    /// Draws the clients of a run, in the order of their requests.
    pub(super) fn draw_clients(&self, seed: RunSeed, window: Duration) -> Vec<Client<S>> {
        if self.generators.is_empty() {
            return Vec::new();
        }
        let random = &mut Random::from_seed(!seed.random_bits);
        let workload = self.draw_workload(seed, random);
        let mut clients = Vec::new();
        for (id, at) in (1..).zip(draw_times(random, &workload, window)) {
            let node = 1 + random.next() % self.nodes;
            let generator = random.below(self.generators.len());
            clients.push(Client {
                request: Numbered(id, self.generators[generator](random, id)),
                generator,
                first: Attempt { at, node },
                latest: Attempt { at, node },
            });
        }
        clients
    }
}

fn draw_times(random: &mut Random, workload: &Workload, window: Duration) -> Vec<Duration> {
    let window = micros(window);
    let mut times: Vec<u64> = Vec::new();
    for _ in 0..workload.requests {
        let time = if !times.is_empty() && random.below(100) < workload.burst_percent {
            let earlier = random.pick(&times);
            earlier + log_uniform(random, window as f64 / 5_000.0, window as f64 / 20.0) as u64
        } else {
            // Some requests come after the faults, to show what the faults have left behind.
            random.next() % (window * 9 / 8)
        };
        times.push(time);
    }
    times.sort_unstable();
    times.into_iter().map(Duration::from_micros).collect()
}
