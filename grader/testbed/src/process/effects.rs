//! What a process may do to the world.

use std::time::Duration;

use super::{NodeId, Process};
use crate::random::draws::{Draws, Purpose};
use crate::time::Time;

/// An action that a process has requested during a step.
pub(crate) enum Effect<P: Process> {
    Send(NodeId, P::Message),
    SetTimer(P::Timer, Duration),
    CancelTimer(P::Timer),
    Note(String),
}

/// Lets a process send messages, set timers and read its clock during a step.
///
/// The simulator applies the effects in order, at the end of the step.
///
/// ```
/// use testbed::{Effects, NodeId, Process, ms};
///
/// struct Pinger;
///
/// impl Process for Pinger {
///     type Message = &'static str;
///     type Timer = &'static str;
///     type Input = ();
///     type Durable = ();
///
///     fn on_start(&mut self, fx: &mut Effects<Self>) {
///         fx.set_timer("probe", ms(100));
///     }
///
///     fn on_timer(&mut self, timer: &'static str, fx: &mut Effects<Self>) {
///         fx.broadcast("ping");
///         fx.set_timer(timer, ms(100));
///     }
///
///     fn on_message(&mut self, from: NodeId, message: &'static str, fx: &mut Effects<Self>) {
///         if message == "ping" {
///             fx.send(from, "ack");
///         }
///     }
/// }
/// ```
pub struct Effects<P: Process> {
    pub(crate) list: Vec<Effect<P>>,
    pub(crate) context: NodeContext,
}

/// What a node can read during a step: its id, its clock and its random stream.
pub(crate) struct NodeContext {
    pub(crate) id: NodeId,
    pub(crate) nodes: u64,
    pub(crate) clock: Duration,
    pub(crate) time: Time,
    pub(crate) draws: Draws,
    pub(crate) drawn: u64,
    pub(crate) is_recorded: bool,
}

impl NodeContext {
    /// Draws the next 64 bits from the node's own stream.
    pub(crate) fn random(&mut self) -> u64 {
        self.drawn += 1;
        self.draws.at(Purpose::Node, self.id, self.drawn)
    }
}

impl<P: Process> Effects<P> {
    pub(crate) fn new(context: NodeContext, buffer: Vec<Effect<P>>) -> Self {
        Self {
            list: buffer,
            context,
        }
    }

    /// Sends `message` to the node `to`. A message to the sender itself is reliable, and one to an
    /// unknown node is lost.
    pub fn send(&mut self, to: NodeId, message: P::Message) {
        self.list.push(Effect::Send(to, message));
    }

    /// Sends `message` to every node but this one, in ascending order.
    pub fn broadcast(&mut self, message: P::Message) {
        for to in (1..=self.context.nodes).filter(|to| *to != self.context.id) {
            self.list.push(Effect::Send(to, message.clone()));
        }
    }

    /// Sets `timer` to fire once `after` has passed on this node's clock. It replaces an equal
    /// timer that is pending.
    pub fn set_timer(&mut self, timer: P::Timer, after: Duration) {
        self.list.push(Effect::SetTimer(timer, after));
    }

    /// Cancels `timer`, if it is pending.
    pub fn cancel_timer(&mut self, timer: &P::Timer) {
        self.list.push(Effect::CancelTimer(timer.clone()));
    }

    /// This node's number.
    #[must_use]
    pub fn id(&self) -> NodeId {
        self.context.id
    }

    /// How many nodes the cluster has.
    #[must_use]
    pub fn nodes(&self) -> u64 {
        self.context.nodes
    }

    /// Reads this node's clock, which starts at 1,000 s and is subject to skew and drift.
    #[must_use]
    pub fn now(&self) -> Duration {
        self.context.clock
    }

    /// Draws 64 random bits from this node's own stream.
    pub fn random(&mut self) -> u64 {
        self.context.random()
    }

    /// Returns the true time since the start of the run, whatever the node's clock says.
    pub(crate) fn elapsed(&self) -> Duration {
        self.context.time.since_start()
    }

    pub(crate) fn is_recorded(&self) -> bool {
        self.context.is_recorded
    }

    /// Adds a line to the printed schedule. `text` is called only where a schedule is recorded.
    pub fn note(&mut self, text: impl FnOnce() -> String) {
        if self.context.is_recorded {
            self.list.push(Effect::Note(text()));
        }
    }
}
