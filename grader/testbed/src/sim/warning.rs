//! Signs that a search has tested less than its author thinks, although no guarantee broke.

use std::any::TypeId;
use std::fmt;
use std::mem::discriminant;
use std::sync::Arc;

use super::Sim;
use super::service::{RequestId, Service};
use crate::faults::category::Fault;
use crate::faults::mix::FaultMix;
use crate::process::NodeId;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Warning {
    // These come from the settings.
    NoGuarantee,
    CrashStopWithoutCrashes,
    DuplicationInOrder,
    NoRequests,
    KeysWithoutModel,
    UnknownSeed,

    // These come from a single run.
    UnknownNode { from: NodeId, to: NodeId },
    UnknownRequest { node: NodeId, id: RequestId },
    TwoResponses { node: NodeId, id: RequestId },
    Relapse(Arc<str>),
    Unrepeatable,
    Undecided,

    // These come from all runs together.
    NoFault,
    NeverAnswered(String),
    RarelyAnswered(String),
    NeverFired(String),
}

impl Warning {
    /// Whether one of the two warnings about single runs is enough to show the problem.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        match self {
            Self::Relapse(_) => self == other,
            _ => discriminant(self) == discriminant(other),
        }
    }
}

impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoGuarantee => f.write_str(
                "There is no guarantee to check. Add one with `invariant`, `eventually` or \
                 `linearizable`.",
            ),
            Self::CrashStopWithoutCrashes => f.write_str(
                "No node ever crashes, although you called `crash_stop`. Add `Fault::Crash` to \
                 `faults`.",
            ),
            Self::DuplicationInOrder => {
                f.write_str("`in_order` rules out `Fault::Duplication`. Remove one of the two.")
            }
            Self::NoRequests => f.write_str("There are no clients. Add some with `request`."),
            Self::KeysWithoutModel => {
                f.write_str("`keyed_by` has no effect without `linearizable`.")
            }
            Self::UnknownSeed => f.write_str(
                "No search of this `Sim` has a run with this seed, so no fault was injected. \
                 Check that you copied all 16 digits.",
            ),
            Self::UnknownNode { from, to } => write!(
                f,
                "Node {from} sent a message to node {to}, which does not exist. The ids are \
                 `1..=io.nodes()`."
            ),
            Self::UnknownRequest { node, id } => write!(
                f,
                "Node {node} answered request #{id}, which no client had made. Respond with the \
                 id that `on_request` got."
            ),
            Self::TwoResponses { node, id } => write!(
                f,
                "Node {node} gave request #{id} two different responses in one step. Only the \
                 first was checked."
            ),
            Self::Relapse(goal) => write!(
                f,
                "The goal \"{goal}\" came true, but then became false again. If it has to last, \
                 use `eventually_always`."
            ),
            Self::Unrepeatable => f.write_str(
                "A run went differently when it was repeated. Look for a `HashMap`, a `HashSet`, \
                 the real clock or global state.",
            ),
            Self::Undecided => f.write_str(
                "A history was too hard to check for linearizability, and may hide a violation. \
                 Lower `max_requests`, or use `keyed_by` if each request touches only one key.",
            ),
            Self::NoFault => f.write_str("No fault struck. Make more runs with random faults."),
            Self::NeverAnswered(kind) => write!(
                f,
                "No {kind} request was ever answered. With `retry_after`, you get a report of a \
                 run in which one is stuck."
            ),
            Self::RarelyAnswered(kind) => write!(
                f,
                "Hardly any {kind} request was answered. With `retry_after`, you get a report of \
                 a run in which one is stuck."
            ),
            Self::NeverFired(timer) => write!(
                f,
                "The timer {timer} was set but never fired, so its code is untested. Shorten it, \
                 raise `duration`, or allow more faults."
            ),
        }
    }
}

/// Whether `T` is `()`, which a service chooses for a type that it does not need.
pub(super) fn is_unused<T: 'static>() -> bool {
    TypeId::of::<T>() == TypeId::of::<()>()
}

impl<S: Service> Sim<S> {
    /// Returns a warning for each setting that cannot have the effect that it asks for.
    pub(super) fn check_settings(&self) -> Vec<Warning> {
        let kinds = &self.faults.kinds;
        let mut warnings = Vec::new();
        if self.safety.is_empty() && self.goals.is_empty() {
            warnings.push(Warning::NoGuarantee);
        }
        if self.faults.max_stopped.is_some_and(|max| max > 0) && !kinds.contains(&Fault::Crash) {
            warnings.push(Warning::CrashStopWithoutCrashes);
        }
        if self.is_in_order
            && kinds.contains(&Fault::Duplication)
            && *kinds != FaultMix::DEFAULT_KINDS
        {
            warnings.push(Warning::DuplicationInOrder);
        }
        if self.generators.is_empty() && (self.retry_after.is_some() || !is_unused::<S::Request>())
        {
            warnings.push(Warning::NoRequests);
        }
        if self.keys.is_some() && self.models().next().is_none() {
            warnings.push(Warning::KeysWithoutModel);
        }
        warnings
    }
}
