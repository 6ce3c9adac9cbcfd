//! The causal context of a list.

use std::collections::BTreeSet;

use crate::clock::Dot;
use crate::{ActorId, VectorClock};

/// The insertions that a list has seen. A clock alone is not enough, because operations may arrive
/// out of order.
#[derive(Clone, Debug, Default)]
pub(super) struct CausalContext {
    clock: VectorClock,
    /// The dot cloud: dots that the clock cannot cover yet, because an earlier dot of their actor
    /// is missing.
    cloud: BTreeSet<Dot>,
}

impl CausalContext {
    pub(super) fn contains(&self, dot: Dot) -> bool {
        self.clock.has_seen(dot) || self.cloud.contains(&dot)
    }

    /// Returns whether the dot is new.
    pub(super) fn insert(&mut self, dot: Dot) -> bool {
        if self.contains(dot) {
            return false;
        }
        self.cloud.insert(dot);
        let (actor, _) = dot;
        while self.cloud.remove(&self.next_dot(actor)) {
            self.clock.inc(actor);
        }
        true
    }

    /// The first dot of `actor` that is missing. At the actor's own replica, this is the dot of its
    /// next insertion.
    pub(super) fn next_dot(&self, actor: ActorId) -> Dot {
        (actor, self.clock.get(&actor) + 1)
    }

    pub(super) fn merge(&mut self, other: &Self) {
        self.clock.merge(&other.clock);
        // The merged clock may have closed gaps in our own cloud too.
        let cloud = std::mem::take(&mut self.cloud);
        for &dot in cloud.union(&other.cloud) {
            self.insert(dot);
        }
    }
}
