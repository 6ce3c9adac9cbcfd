//! What the package `real-cluster` needs in order to run a [`Sim`]'s nodes outside the simulator.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use super::Sim;
use super::history::History;
use super::hosted::Numbered;
use super::linearizability::Undecided;
use super::safety::Safety;
use super::service::{Command, Io, RequestId, Service};
use super::timeline::Timeline;
use super::watchdog::Activity;
use crate::faults::category::Fault;
use crate::process::{Boot, NodeContext, NodeId};
use crate::random::Random;
use crate::random::draws::Draws;
use crate::time::Time;

/// A node whose commands are carried out by its owner.
#[doc(hidden)]
pub struct Standalone<S> {
    pub service: S,
    context: NodeContext,
}

impl<S: Service> Standalone<S> {
    /// Lets `handler` call the service, and returns what it has asked for. If the time `now` has
    /// been set back, the node's clock stands still until it has caught up.
    pub fn step(
        &mut self,
        now: Duration,
        handler: impl FnOnce(&mut S, &mut Io<'_, S>),
    ) -> Vec<Command<S>> {
        self.context.clock = self.context.clock.max(now);
        let mut commands = Vec::new();
        let mut io = Io {
            node: &mut self.context,
            commands: &mut commands,
            has_read_clock: &AtomicBool::new(false),
        };
        handler(&mut self.service, &mut io);
        commands
    }
}

/// Something that a client did or saw.
#[doc(hidden)]
pub enum ClientEvent<S: Service> {
    Asked(NodeId, RequestId, S::Request),
    Answered(RequestId, S::Response),
}

/// The result of [`Sim::check_events`].
#[doc(hidden)]
pub enum EventsVerdict {
    Linearizable,
    Undecided,
    /// Holds the timeline of the requests that conflict.
    Violation(String),
}

/// The settings of a [`Sim`] that a test of real processes has to follow.
#[doc(hidden)]
pub struct Settings {
    /// The nodes that may crash.
    pub crashable: Vec<NodeId>,
    /// If set, crashes are permanent, and a run has at most this many.
    pub max_stopped: Option<usize>,
    pub allows_partitions: bool,
    /// Whether both messages and nodes may be slow, as they are on a busy machine.
    pub allows_slowness: bool,
    /// How long faults strike in a run. The protocol's timeouts are chosen to suit this.
    pub duration: Duration,
    pub max_requests: usize,
    /// Whether the responses have to be linearizable.
    pub has_model: bool,
    /// The names of the guarantees that need a [`View`](super::View) of the nodes.
    pub view_guarantees: Vec<Arc<str>>,
}

#[doc(hidden)]
impl<S: Service> Sim<S> {
    #[must_use]
    pub fn node_count(&self) -> u64 {
        self.nodes
    }

    /// Returns how long a client waits before it tries the next node, if it may do so at all.
    #[must_use]
    pub fn retry_timeout(&self) -> Option<Duration> {
        self.retry_after
    }

    #[must_use]
    pub fn settings(&self) -> Settings {
        let allows = |kind| self.faults.kinds.contains(&kind);
        let may_crash = |node: &NodeId| allows(Fault::Crash) && !self.spared.contains(node);
        let invariants = self.safety.iter().filter_map(|guarantee| match guarantee {
            Safety::Invariant { name, .. } => Some(name),
            Safety::Linearizable(_) => None,
        });
        let goals = self.goals.iter().map(|goal| &goal.name);
        let situations = self.situations.iter().map(|(name, _)| name);
        Settings {
            crashable: (1..=self.nodes).filter(may_crash).collect(),
            max_stopped: self.faults.max_stopped,
            allows_partitions: allows(Fault::Partition) && self.nodes > 1,
            allows_slowness: allows(Fault::Delay) && allows(Fault::Pause),
            duration: self.faults.window,
            max_requests: self.max_requests,
            has_model: self.models().next().is_some(),
            view_guarantees: invariants.chain(goals).chain(situations).cloned().collect(),
        }
    }

    /// Draws a request of a random kind, if there is any. Returns it with its generator's index.
    pub fn draw_request(&self, random: &mut Random, id: RequestId) -> Option<(S::Request, usize)> {
        if self.generators.is_empty() {
            return None;
        }
        let generator = random.below(self.generators.len());
        Some((self.generators[generator](random, id), generator))
    }

    /// Whether `request` changes a model's state, if it comes before or after any of the `others`.
    pub fn may_write(&self, request: &S::Request, others: &[S::Request]) -> bool {
        let mut requests = vec![request];
        requests.extend(others);
        if let Some(keys) = &self.keys {
            let keys = keys(&requests);
            let mut is_same_key = keys.iter().map(|key| *key == keys[0]);
            requests.retain(|_| is_same_key.next() == Some(true));
        }
        self.models()
            .any(|model| model.may_write(request, &requests[1..]))
    }

    pub fn boot_standalone(
        &self,
        id: NodeId,
        seed: u64,
        restarts: u64,
        durable: Vec<S::Record>,
    ) -> Standalone<S> {
        let nodes = self.nodes;
        Standalone {
            service: (self.boot)(Boot {
                id,
                nodes,
                seed,
                restarts,
                durable,
            }),
            context: NodeContext {
                id,
                nodes,
                clock: Duration::ZERO,
                time: Time::ZERO,
                draws: Draws::new(seed),
                drawn: 0,
                is_recorded: false,
            },
        }
    }

    /// Checks whether these events, in this order, are linearizable.
    #[must_use]
    pub fn check_events(&self, events: &[ClientEvent<S>]) -> EventsVerdict {
        let mut history = History::new(false);
        for (step, event) in (1..).zip(events) {
            match event {
                ClientEvent::Asked(node, id, request) => {
                    history.add_request(*node, Numbered(*id, request.clone()), step);
                }
                ClientEvent::Answered(id, response) => {
                    if let Some(operation) = history.operations.iter_mut().rfind(|it| it.id == *id)
                    {
                        operation.response = Some(response.clone());
                        operation.finished = Some(step);
                    }
                }
            }
        }

        match self.first_violation(&history, &Activity::default()) {
            Ok(None) => EventsVerdict::Linearizable,
            Ok(Some(violation)) => {
                EventsVerdict::Violation(Timeline::new(&history.operations, &violation).to_string())
            }
            Err(Undecided) => EventsVerdict::Undecided,
        }
    }
}
