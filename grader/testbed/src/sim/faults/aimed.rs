//! Faults that wait until a node does something, and then strike that node.
//!
//! Many bugs need a crash within a few milliseconds of a promise, or a partition right after an
//! election. A fault at a random time would almost always miss.

use std::time::Duration;

use super::{INSTANT, is_spared};
use crate::engine::Engine;
use crate::faults::instance::{FaultKind, PlannedFault};
use crate::process::NodeId;
use crate::sim::environment::Actions;

/// The kind of step that an aimed fault waits for.
#[derive(Debug, Clone, Copy)]
pub(super) enum Cue {
    /// The node sends a single message, as a voter or an acceptor does.
    Reply,
    /// The node sends several messages, as a leader does.
    Broadcast,
    /// The node answers a client.
    Response,
    /// The node sends or answers something while it has records that a crash could lose.
    Unsynced,
}

impl Cue {
    fn matches(self, actions: Actions) -> bool {
        match self {
            Self::Reply => actions.sent == 1,
            Self::Broadcast => actions.sent > 1,
            Self::Response => actions.has_responded,
            Self::Unsynced => {
                actions.has_unsynced_records && (actions.sent > 0 || actions.has_responded)
            }
        }
    }
}

/// A fault that strikes immediately after a step that gives its cue.
pub(super) struct AimedFault {
    /// The time from which the fault watches for its cue.
    pub(super) from: Duration,
    pub(super) cue: Cue,
    /// The node that has to give the cue, unless any will do.
    pub(super) watches: Option<NodeId>,
    /// How many more cues it lets pass.
    pub(super) skips: usize,
    /// The node to strike, unless it is the one that gave the cue.
    pub(super) victim: Option<NodeId>,
    pub(super) length: Duration,
    /// Makes the fault for the node that is struck.
    pub(super) fault: fn(NodeId) -> FaultKind,
}

/// The aimed faults of a run that have not struck yet.
#[derive(Default)]
pub(in crate::sim) struct AimedFaults {
    /// The faults in order of time, each with the index by which the shrinker knows it.
    waiting: Vec<(u32, AimedFault)>,
    /// The time by which every fault must be over.
    end: Duration,
    /// The nodes that never crash. A crash that would strike one of them keeps waiting.
    spared: Vec<NodeId>,
}

impl AimedFaults {
    pub(super) fn new(
        mut aimed_faults: Vec<AimedFault>,
        end: Duration,
        spared: &[NodeId],
        engine: &mut Engine,
    ) -> Self {
        aimed_faults.sort_by_key(|aimed| aimed.from);
        let waiting = aimed_faults
            .into_iter()
            .filter_map(|aimed| Some((engine.reserve_fault()?, aimed)));
        Self {
            waiting: waiting.collect(),
            end,
            spared: spared.to_vec(),
        }
    }

    /// Takes out the faults that the shrinker has given a time and a victim, and that therefore
    /// wait for no cue. Each comes with its index in the engine's plan.
    pub(super) fn take_pinned(&mut self, engine: &Engine) -> Vec<(u32, PlannedFault)> {
        let mut faults = Vec::new();
        self.waiting.retain(|(index, aimed)| {
            let Some(placement) = engine.fault_source.placement(*index) else {
                return true;
            };
            let kind = (aimed.fault)(placement.victim);
            faults.push((
                *index,
                PlannedFault::new(placement.begins, placement.ends, kind),
            ));
            false
        });
        faults
    }

    /// Returns the faults that a step of `node` sets off, each with its index in the engine's plan.
    pub(in crate::sim) fn trigger(
        &mut self,
        node: NodeId,
        actions: Actions,
        engine: &Engine,
    ) -> Vec<(u32, PlannedFault)> {
        let now = engine.elapsed();
        let watching = self.waiting.partition_point(|(_, aimed)| aimed.from <= now);
        let triggered = self.waiting.extract_if(..watching, |(_, aimed)| {
            let is_watched = aimed.watches.is_none_or(|id| id == node);
            if !is_watched || !aimed.cue.matches(actions) || is_isolated(node, engine) {
                return false;
            }
            if is_spared(&(aimed.fault)(aimed.victim.unwrap_or(node)), &self.spared) {
                return false;
            }
            let is_due = aimed.skips == 0;
            aimed.skips = aimed.skips.saturating_sub(1);
            is_due
        });

        let mut faults: Vec<(u32, PlannedFault)> = Vec::new();
        for (index, aimed) in triggered {
            let begins = now + INSTANT;
            let ends = self.end.min(begins + aimed.length);
            let fault =
                PlannedFault::new(begins, ends, (aimed.fault)(aimed.victim.unwrap_or(node)));
            let collides = engine
                .plan
                .iter()
                .any(|entry| entry.fault.collides_with(&fault))
                || faults.iter().any(|(_, other)| other.collides_with(&fault));
            if begins < ends && !collides {
                faults.push((index, fault));
            }
        }
        faults
    }
}

/// Whether a node can reach no other. What such a node does is not worth a fault.
fn is_isolated(node: NodeId, engine: &Engine) -> bool {
    let mut others = (1..=engine.nodes()).filter(|other| *other != node);
    engine.nodes() > 1 && others.all(|other| engine.links.is_cut(node, other))
}
