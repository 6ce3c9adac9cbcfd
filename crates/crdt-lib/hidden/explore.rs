//! All states that three replicas of a set can reach that add and remove one element, and merge.

use std::collections::HashMap;

use testbed::{Interner, Steps};

use crate::{Orswot, StateCrdt};

const ELEMENT: u8 = 7;

/// The definition of an observed-remove set, with nothing forgotten. Each addition is a bit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
struct Model {
    seen: u8,
    removed: u8,
}

/// The number of each replica's state.
pub(super) type State = [usize; 3];

/// Each state of a replica is computed once.
pub(super) struct Sets {
    /// How often each replica may add the element.
    adds: u32,
    looks_inside: bool,
    models: Interner<(Model, Vec<u8>)>,
    sets: Vec<Orswot<u8>>,
    merged: HashMap<(usize, usize), usize>,
}

impl Sets {
    /// With `looks_inside`, sets that look different inside are different states: they may behave differently later.
    pub(super) fn new(adds: u32, looks_inside: bool) -> (Self, State) {
        let mut sets = Self {
            adds,
            looks_inside,
            models: Interner::default(),
            sets: Vec::new(),
            merged: HashMap::new(),
        };
        let empty = sets.id(Model::default(), Orswot::new());
        (sets, [empty; 3])
    }

    fn id(&mut self, model: Model, set: Orswot<u8>) -> usize {
        let mut inside = Vec::new();
        if self.looks_inside {
            // The order of a hash map differs from run to run.
            inside = format!("{set:?}").into_bytes();
            inside.sort_unstable();
        }
        let id = self.models.id((model, inside));
        if id == self.sets.len() {
            self.sets.push(set);
        }
        id
    }

    pub(super) fn check(&self, state: &State) -> Result<(), String> {
        for (replica, &id) in state.iter().enumerate() {
            let model = self.models.get(id).0;
            let (found, expected) = (
                self.sets[id].contains(&ELEMENT),
                model.seen != model.removed,
            );
            if found != expected {
                let rule = "An element is in the set if the replica has seen an addition of it, and has not seen that \
                     addition removed. (1.6)";
                return Err(format!(
                    "`contains` at replica {replica}: got {found}, expected {expected}. {rule}"
                ));
            }
        }
        Ok(())
    }

    /// Adds all possible next steps.
    pub(super) fn next(&mut self, state: &State, steps: &mut Steps<State>) {
        for at in 0..3 {
            let mut go = |id, what: &dyn Fn() -> String| {
                let mut next = *state;
                next[at] = id;
                steps.add(next, what);
            };
            let model = self.models.get(state[at]).0;
            let own = model.seen >> (2 * at) & 3;
            if own.count_ones() < self.adds {
                let mut set = self.sets[state[at]].clone();
                set.add(ELEMENT, at as u64 + 1);
                let seen = model.seen | (own + 1) << (2 * at);
                go(self.id(Model { seen, ..model }, set), &|| {
                    format!("replica {at} adds it")
                });
            }
            if model.seen != model.removed {
                let mut set = self.sets[state[at]].clone();
                set.remove(&ELEMENT);
                let removed = model.seen;
                go(self.id(Model { removed, ..model }, set), &|| {
                    format!("replica {at} removes it")
                });
            }
            for from in (0..3).filter(|from| *from != at) {
                let id = self.merge(state[at], state[from]);
                go(id, &|| {
                    format!("replica {at} merges the state of replica {from}")
                });
            }
        }
    }

    fn merge(&mut self, into: usize, from: usize) -> usize {
        if let Some(&id) = self.merged.get(&(into, from)) {
            return id;
        }
        let (ours, theirs) = (self.models.get(into).0, self.models.get(from).0);
        let model = Model {
            seen: ours.seen | theirs.seen,
            removed: ours.removed | theirs.removed,
        };
        let mut set = self.sets[into].clone();
        set.merge(&self.sets[from]);
        let id = self.id(model, set);
        self.merged.insert((into, from), id);
        id
    }
}
