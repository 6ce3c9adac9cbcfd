//! The state space of three replicas of a set that add and remove one element, and merge.

use std::collections::HashMap;

use testbed::{Interner, Steps};

use crate::{Orswot, StateCrdt};

const ELEMENT: u8 = 7;

/// How many bits of a [`Model`] each replica has for its additions.
const MAX_ADDS: u32 = 2;

/// An observed-remove set that forgets nothing. Both fields are bit sets of additions.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
struct Model {
    seen: u8,
    removed: u8,
}

impl Model {
    fn contains_element(self) -> bool {
        self.seen != self.removed
    }

    /// Returns the model after the next addition of `replica`, or `None` if it has made `limit`
    /// already.
    fn after_add(self, replica: usize, limit: u32) -> Option<Self> {
        let first_bit = replica as u32 * MAX_ADDS;
        let addition = (0..limit)
            .map(|number| 1_u8 << (first_bit + number))
            .find(|bit| self.seen & bit == 0)?;
        let seen = self.seen | addition;
        Some(Self { seen, ..self })
    }

    fn after_remove(self) -> Self {
        let removed = self.seen;
        Self { removed, ..self }
    }

    fn after_merge(self, other: Self) -> Self {
        Self {
            seen: self.seen | other.seen,
            removed: self.removed | other.removed,
        }
    }
}

/// For each replica, the id of its set in [`Sets`].
pub(super) type State = [usize; 3];

/// Gives each distinct set an id, so that it is stored only once.
pub(super) struct Sets {
    /// How many times each replica may add the element, at most [`MAX_ADDS`].
    adds: u32,
    looks_inside: bool,
    /// What identifies each set: its model, and a fingerprint of its `Debug` text.
    models: Interner<(Model, Vec<u8>)>,
    sets: Vec<Orswot<u8>>,
    /// The cached result of each merge.
    merged: HashMap<(usize, usize), usize>,
}

impl Sets {
    /// With `looks_inside`, sets with the same model but different `Debug` texts are distinct,
    /// because they may behave differently later.
    pub(super) fn new(adds: u32, looks_inside: bool) -> (Self, State) {
        let mut sets = Self {
            adds,
            looks_inside,
            models: Interner::default(),
            sets: Vec::new(),
            merged: HashMap::new(),
        };
        let empty = sets.intern(Model::default(), Orswot::new());
        (sets, [empty; 3])
    }

    fn model(&self, id: usize) -> Model {
        let (model, _) = self.models.get(id);
        *model
    }

    fn intern(&mut self, model: Model, set: Orswot<u8>) -> usize {
        let mut fingerprint = Vec::new();
        if self.looks_inside {
            // Sorting the bytes hides the order of a hash map, which differs from run to run.
            fingerprint = format!("{set:?}").into_bytes();
            fingerprint.sort_unstable();
        }
        let id = self.models.id((model, fingerprint));
        if id == self.sets.len() {
            self.sets.push(set);
        }
        id
    }

    pub(super) fn check(&self, state: &State) -> Result<(), String> {
        for (replica, &id) in state.iter().enumerate() {
            let found = self.sets[id].contains(&ELEMENT);
            let expected = self.model(id).contains_element();
            if found != expected {
                let rule = "An element is in the set if the replica has seen an addition of it, \
                    and has not seen that addition removed. (1.6)";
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
            let state_with = |id| {
                let mut next = *state;
                next[at] = id;
                next
            };
            let model = self.model(state[at]);

            if let Some(model) = model.after_add(at, self.adds) {
                let mut set = self.sets[state[at]].clone();
                set.add(ELEMENT, at as u64 + 1);
                let id = self.intern(model, set);
                steps.add(state_with(id), || format!("replica {at} adds it"));
            }
            if model.contains_element() {
                let mut set = self.sets[state[at]].clone();
                set.remove(&ELEMENT);
                let id = self.intern(model.after_remove(), set);
                steps.add(state_with(id), || format!("replica {at} removes it"));
            }
            for from in (0..3).filter(|from| *from != at) {
                let id = self.merge(state[at], state[from]);
                steps.add(state_with(id), || {
                    format!("replica {at} merges the state of replica {from}")
                });
            }
        }
    }

    fn merge(&mut self, into: usize, from: usize) -> usize {
        if let Some(&id) = self.merged.get(&(into, from)) {
            return id;
        }
        let model = self.model(into).after_merge(self.model(from));
        let mut set = self.sets[into].clone();
        set.merge(&self.sets[from]);
        let id = self.intern(model, set);
        self.merged.insert((into, from), id);
        id
    }
}
