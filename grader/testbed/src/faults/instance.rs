//! What can go wrong in a run, as data.

use std::fmt;
use std::time::Duration;

use crate::faults::messages::MessageFault;
use crate::process::NodeId;
use crate::time::Millis;

/// Something that went wrong in a run because the dice said so. A failing run is shrunk to the
/// few faults without which it does not fail.
#[derive(Debug, Clone, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[non_exhaustive]
pub enum Fault {
    /// A message was lost.
    Lost {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
        /// The message, in its debug form.
        message: String,
        /// Its number among the equal messages of the link, from 1.
        nth: u32,
    },
    /// A message took longer than the shortest delay.
    Delayed {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
        /// The message, in its debug form.
        message: String,
        /// Its number among the equal messages of the link, from 1.
        nth: u32,
        /// How much longer.
        by: Duration,
    },
    /// A message arrived twice.
    Duplicated {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
        /// The message, in its debug form.
        message: String,
        /// Its number among the equal messages of the link, from 1.
        nth: u32,
        /// How much longer than the shortest delay the copy took.
        late: Duration,
    },
    /// A fault of the plan that a [`FaultMix`](crate::FaultMix) or a [`Chaos`](crate::Chaos) drew.
    Planned(PlannedFault),
}

/// A fault that begins and ends at drawn times.
#[derive(Debug, Clone, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[non_exhaustive]
pub struct PlannedFault {
    /// Its number in the run's plan, from 0.
    pub index: u32,
    /// When it begins, in true time since the start.
    pub begins: Duration,
    /// When it ends.
    pub ends: Duration,
    /// What it is.
    pub kind: FaultKind,
}

impl PlannedFault {
    /// Makes a fault whose index is left for the engine to fill in.
    pub(crate) fn new(begins: Duration, ends: Duration, kind: FaultKind) -> Self {
        Self {
            index: 0,
            begins,
            ends,
            kind,
        }
    }

    /// Whether both faults stop the same node at the same time. The first to end would end both.
    pub(crate) fn collides_with(&self, other: &Self) -> bool {
        use FaultKind::{Crash, Pause, PowerFailure};
        let is_same_outage = match (&self.kind, &other.kind) {
            (Crash(one), Crash(other)) | (Pause(one), Pause(other)) => one == other,
            (PowerFailure, Crash(_) | PowerFailure) | (Crash(_), PowerFailure) => true,
            _ => false,
        };
        is_same_outage && other.begins <= self.ends && self.begins <= other.ends
    }
}

/// What kind of fault it is.
#[derive(Debug, Clone, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[non_exhaustive]
pub enum FaultKind {
    /// The node crashes, and restarts at the end.
    Crash(NodeId),
    /// These nodes and the others cannot reach each other.
    Partition(Vec<NodeId>),
    /// Nothing gets from the first to the second; the way back is open.
    Cut(NodeId, NodeId),
    /// The node stands still, as in a long garbage collection, then goes on.
    Pause(NodeId),
    /// The node's clock is set by so many milliseconds (ahead where positive), and set back.
    Skew(NodeId, i64),
    /// The node's clock runs so many millionths too fast.
    Drift(NodeId, i64),
    /// The node crashes, and never restarts.
    Stop(NodeId),
    /// All nodes crash at once, and restart at the end.
    PowerFailure,
    /// Messages are lost, delayed or repeated.
    Messages(MessageFault),
    /// The two groups cannot reach each other, but both can reach the remaining nodes.
    PartialPartition(Vec<NodeId>, Vec<NodeId>),
    /// Each sync of the node's disk takes up to this much longer.
    SlowDisk(NodeId, Duration),
    /// Each timer fires up to this much too late.
    LateTimers(Duration),
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Fault::Lost {
                from,
                to,
                message,
                nth,
            } => {
                write!(
                    f,
                    "{message} from {from} to {to} is lost ({})",
                    NthMessage(*nth)
                )
            }
            Fault::Delayed {
                from,
                to,
                message,
                nth,
                by,
            } => {
                let which = NthMessage(*nth);
                let by = Millis(*by);
                write!(f, "{message} from {from} to {to} is late by {by} ({which})")
            }
            Fault::Duplicated {
                from,
                to,
                message,
                nth,
                late,
            } => {
                let which = NthMessage(*nth);
                let late = Millis(*late);
                write!(f, "{message} from {from} to {to} arrives twice, ")?;
                write!(f, "the copy late by {late} ({which})")
            }
            Fault::Planned(planned) => planned.fmt(f),
        }
    }
}

pub(crate) fn is_or_are(nodes: &[NodeId]) -> &'static str {
    if nodes.len() == 1 { "is" } else { "are" }
}

/// Which of several equal messages.
struct NthMessage(u32);

impl fmt::Display for NthMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            1 => f.write_str("the first such message"),
            nth => write!(f, "such message no. {nth}"),
        }
    }
}

impl fmt::Display for PlannedFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.kind {
            FaultKind::Crash(node) => write!(f, "node {node} is down")?,
            FaultKind::Partition(side) => {
                write!(f, "{side:?} {} cut off from the others", is_or_are(side))?
            }
            FaultKind::PartialPartition(one, other) => {
                write!(f, "{one:?} and {other:?} cannot reach each other")?
            }
            FaultKind::Cut(from, to) => write!(f, "{from} cannot reach {to}")?,
            FaultKind::Pause(node) => write!(f, "node {node} is paused")?,
            FaultKind::Skew(node, ms) => write!(f, "the clock of node {node} is off by {ms:+} ms")?,
            FaultKind::Drift(node, ppm) => {
                write!(f, "the clock of node {node} drifts by {ppm:+} ppm")?;
            }
            FaultKind::SlowDisk(node, max) => {
                write!(f, "node {node}'s syncs take up to {} longer", Millis(*max))?;
            }
            FaultKind::LateTimers(max) => write!(f, "timers are late by up to {}", Millis(*max))?,
            FaultKind::PowerFailure => f.write_str("all nodes are down")?,
            FaultKind::Stop(node) => {
                return write!(f, "node {node} crashes for good at {}", Millis(self.begins));
            }
            FaultKind::Messages(fault) => {
                return f.write_str(&fault.describe(self.begins, self.ends));
            }
        }
        write!(f, " from {} to {}", Millis(self.begins), Millis(self.ends))?;
        // Only a cut needs a number, by which the diagram says which cut ends.
        match self.kind {
            FaultKind::Partition(_) | FaultKind::PartialPartition(..) | FaultKind::Cut(..) => {
                write!(f, " (cut {})", self.index)
            }
            _ => Ok(()),
        }
    }
}
