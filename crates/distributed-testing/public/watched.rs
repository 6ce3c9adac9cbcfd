//! A system whose properties are a closure, for the other tests.

use crate::{Action, Step, System};

/// Allows every step, and shows its history to a closure, which returns the error if there is one.
pub(super) struct Watched<'a, F> {
    actions: &'a [(&'static str, &'a [u64])],
    steps: Vec<Step>,
    error: F,
}

pub(super) fn watched<'a, F: Fn(&[Step]) -> Option<String>>(
    actions: &'a [(&'static str, &'a [u64])],
    error: F,
) -> Watched<'a, F> {
    Watched {
        actions,
        steps: Vec::new(),
        error,
    }
}

impl<F: Fn(&[Step]) -> Option<String>> System for Watched<'_, F> {
    fn actions(&self) -> Vec<Action> {
        let actions = self.actions.iter();
        actions
            .map(|(name, limits)| Action::new(name, limits))
            .collect()
    }

    fn apply(&mut self, step: &Step) {
        self.steps.push(step.clone());
    }

    fn check(&self) -> Result<(), String> {
        (self.error)(&self.steps).map_or(Ok(()), Err)
    }
}
