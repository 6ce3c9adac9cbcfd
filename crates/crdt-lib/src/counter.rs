//! Counters whose increments a map can remove.

use std::collections::{BTreeMap, BTreeSet};

use crate::{ActorId, Causal, StateCrdt, VectorClock};

/// A counter that only grows, until a map removes it.
#[derive(Clone, Debug, Default)]
pub struct GCounter {
    // solution
    // starter: // What must a counter know, so that a map can take away a part of it?
    /// For each actor, the numbers of the increments that have not been removed, as sorted `(first,
    /// last)` ranges.
    ///
    /// A single total would do for a counter of its own. In a map, another replica may remove the
    /// oldest increments, and does not remember how many they were (Baquero, Almeida, Lerche, "The
    /// problem with embedded CRDT counters and a
    /// solution", 2016).
    counted: BTreeMap<ActorId, Vec<(u64, u64)>>,
    clock: VectorClock,
    // end solution
}

impl GCounter {
    /// A counter at 0.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds 1 as `actor`.
    pub fn inc(&mut self, actor: ActorId) {
        let (_, number) = self.clock.next(actor);
        let runs = self.counted.entry(actor).or_default();
        match runs.last_mut() {
            Some((_, last)) if *last + 1 == number => *last = number,
            _ => runs.push((number, number)),
        }
    }

    /// The number of increments.
    pub fn read(&self) -> u64 {
        let runs = self.counted.values().flatten();
        runs.map(|(first, last)| last - first + 1).sum()
    }
}

impl StateCrdt for GCounter {
    fn merge(&mut self, other: &Self) {
        let actors = self.counted.keys().chain(other.counted.keys());
        for actor in BTreeSet::from_iter(actors.copied()) {
            let (behind, ahead) = if self.clock.get(&actor) <= other.clock.get(&actor) {
                (&*self, other)
            } else {
                (other, &*self)
            };
            // A removal takes all increments that it has seen, so the removed ones are always the
            // oldest. The side that is behind has removed those before its first run, and the side
            // that is ahead knows all the later ones.
            let removed = match behind.counted.get(&actor).and_then(|runs| runs.first()) {
                Some((first, _)) => first - 1,
                None => behind.clock.get(&actor),
            };
            let mut runs = ahead.counted.get(&actor).cloned().unwrap_or_default();
            runs.retain(|(_, last)| *last > removed);
            if let Some((first, _)) = runs.first_mut() {
                *first = (removed + 1).max(*first);
                self.counted.insert(actor, runs);
            } else {
                self.counted.remove(&actor);
            }
        }
        self.clock.merge(&other.clock);
    }
}

impl Causal for GCounter {
    fn is_empty(&self) -> bool {
        self.counted.is_empty()
    }

    fn seen(&self) -> VectorClock {
        self.clock.clone()
    }

    fn see(&mut self, changes: &VectorClock) {
        self.clock.merge(changes);
    }

    fn renumber(&mut self, changes: &VectorClock) {
        for (actor, runs) in &mut self.counted {
            for (first, last) in runs {
                *first += changes.get(actor);
                *last += changes.get(actor);
            }
        }
        self.clock.renumber(changes);
    }
}

/// A counter that goes up and down.
// given
#[derive(Clone, Debug, Default)]
pub struct PNCounter {
    ups: GCounter,
    downs: GCounter,
}

// given
impl PNCounter {
    /// A counter at 0.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds 1 as `actor`.
    pub fn inc(&mut self, actor: ActorId) {
        self.ups.inc(actor);
    }

    /// Subtracts 1 as `actor`.
    pub fn dec(&mut self, actor: ActorId) {
        self.downs.inc(actor);
    }

    /// The increments less the decrements.
    pub fn read(&self) -> i64 {
        self.ups.read() as i64 - self.downs.read() as i64
    }
}

// given
impl StateCrdt for PNCounter {
    fn merge(&mut self, other: &Self) {
        self.ups.merge(&other.ups);
        self.downs.merge(&other.downs);
    }
}
