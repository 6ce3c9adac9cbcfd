//! The interface between the simulator and the code of a node.

use std::fmt::Debug;

mod effects;

pub use effects::Effects;
pub(crate) use effects::{Effect, NodeContext};

/// A node's number. The nodes of a cluster of `n` are `1..=n`.
pub type NodeId = u64;

/// Takes the place of a node where there is none: for the sender of a timer, for a client, and for
/// an event of the whole cluster.
pub(crate) const NO_NODE: NodeId = 0;

/// A sans-io process: inputs come in through its methods, effects go out through [`Effects`].
///
/// The simulator never clones or compares a process, so it can wrap any type. To be repeatable, a
/// process must depend only on its inputs, and not on the wall clock, global randomness or the
/// iteration order of a `HashMap`. (The order of sends to *different* peers does not matter.) If a
/// failure does not recur with the same seed, its report says so.
///
/// ```
/// use testbed::{Effects, NodeId, Process};
///
/// /// Answers every number with the next one.
/// struct Counter {
///     last: u32,
/// }
///
/// impl Process for Counter {
///     type Message = u32;
///     type Timer = ();
///     type Input = ();
///     type Durable = ();
///
///     fn on_message(&mut self, from: NodeId, number: u32, fx: &mut Effects<Self>) {
///         self.last = number;
///         fx.send(from, number + 1);
///     }
/// }
/// ```
pub trait Process: Sized {
    /// What processes send each other.
    type Message: Clone + Debug;
    /// Identifies a timer. Setting a pending timer again replaces it.
    type Timer: Clone + Ord + Debug;
    /// A request from a client, or `()` if there are no clients.
    type Input: Clone + Debug;
    /// What survives a crash; `()` if nothing does. The default is an empty disk.
    type Durable: Default;

    /// Called when the node boots, both at first and after each crash.
    fn on_start(&mut self, fx: &mut Effects<Self>) {
        let _ = fx;
    }

    /// Called when a message arrives from the node `from`.
    fn on_message(&mut self, from: NodeId, message: Self::Message, fx: &mut Effects<Self>);

    /// Called when a timer fires. The timer is no longer pending.
    fn on_timer(&mut self, timer: Self::Timer, fx: &mut Effects<Self>) {
        let _ = (timer, fx);
    }

    /// Called when a client submits an input.
    fn on_input(&mut self, input: Self::Input, fx: &mut Effects<Self>) {
        let _ = (input, fx);
    }

    /// Called when the node crashes. Returns the contents of its disk; everything else is lost.
    fn persist(self) -> Self::Durable {
        Self::Durable::default()
    }
}

/// The information from which a cluster's factory creates a process.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Boot<D> {
    /// The node's number.
    pub id: NodeId,
    /// How many nodes the cluster has; they are `1..=nodes`.
    pub nodes: u64,
    /// A seed for the process's own generator. It differs for every run, node and boot.
    pub seed: u64,
    /// How many times the node has been restarted; 0 at its first boot.
    pub restarts: u64,
    /// What the crash left on the disk; the default at the first boot and after a wipe.
    pub durable: D,
}
