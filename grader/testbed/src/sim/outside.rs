//! What the package `real-cluster` needs in order to run a [`Sim`]'s nodes outside the simulator.

use std::sync::atomic::AtomicBool;
use std::time::Duration;

use super::Sim;
use super::history::History;
use super::hosted::Numbered;
use super::linearizability::Verdict;
use super::service::{Command, Io, RequestId, Service};
use super::timeline::Timeline;
use super::watchdog::Activity;
use crate::faults::category::Fault;
use crate::process::{Boot, NodeContext, NodeId};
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

    /// Whether the protocol is meant to cope with a restart of this node.
    #[must_use]
    pub fn may_restart(&self, node: NodeId) -> bool {
        self.faults.kinds.contains(&Fault::Crash)
            && !self.is_crash_stop()
            && !self.spared.contains(&node)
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

    #[must_use]
    pub fn has_model(&self) -> bool {
        self.models().next().is_some()
    }

    /// Checks that these events, in this order, are linearizable. Otherwise it explains why not.
    pub fn check_events(&self, events: &[ClientEvent<S>]) -> Result<(), String> {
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

        let activity = Activity::default();
        match self.check_history(&history, u64::MAX, None, &activity) {
            Verdict::Linearizable => Ok(()),
            Verdict::Undecided => Err("undecided: the history is too hard for the checker".into()),
            Verdict::Violation => {
                let timeline = self
                    .first_violation(&history, &activity)
                    .map(|violation| Timeline::new(&history.operations, &violation).to_string());
                let timeline = timeline.unwrap_or_default();
                Err(format!("broken: linearizable\n{}", timeline.trim_end()))
            }
        }
    }
}
