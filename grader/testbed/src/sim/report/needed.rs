//! Finds out by experiment which steps of a run its failure depends on.
//!
//! A node's facts cannot tell, since a step may change state that they leave out. So the run is
//! repeated while the nodes ignore some of their messages, timers and requests, and also any that
//! the run did not have. If it still fails with the same words, those steps were not needed.
//!
//! Such a run may be outside the fault model. It only selects rows, and is never reported.

use std::collections::BTreeSet;

use crate::sim::Sim;
use crate::sim::environment::Trigger;
use crate::sim::run::{Plan, Run};
use crate::sim::service::Service;
use crate::sim::watchdog::Activity;

/// The experiments stop after this many steps in total. Whatever is left counts as needed.
const MAX_STEPS: u64 = 1_000_000;

impl<S: Service> Sim<S> {
    /// Returns the triggers of the steps that the plan's run does not need in order to fail.
    pub(super) fn unneeded_steps(&self, plan: &Plan, activity: &Activity) -> BTreeSet<Trigger> {
        let original = Run::new(self, plan.clone(), activity).execute();
        let trace = original.trace.unwrap_or_default();
        let (Some(last), 0) = (trace.events.back(), trace.forgotten) else {
            return BTreeSet::new();
        };
        let end = last.at;
        let triggers: Vec<Trigger> = trace.events.iter().filter_map(Trigger::of_event).collect();
        let plan = Plan {
            is_recorded: false,
            // The steps get other numbers when some are left out.
            check_from: plan.check_from.and(Some(0)),
            ..plan.clone()
        };

        let mut steps = 0;
        let mut fails = |kept: &[Trigger]| {
            if steps > MAX_STEPS {
                return None;
            }
            let mut run = Run::new(self, plan.clone(), activity);
            run.environment
                .only_triggers
                .replace(Some(kept.iter().copied().collect()));
            let outcome = run.execute_with(&|world| {
                world.invariant("the experiment ends with the original run", move |world| {
                    (world.now() <= end).then_some(()).ok_or_else(String::new)
                });
            });
            steps += outcome.steps + kept.len() as u64;
            Some(outcome.broken == original.broken)
        };

        // The second pass removes steps that only undid what the first has removed.
        let mut needed = triggers.clone();
        for _ in 0..2 {
            remove_backwards(&mut needed, &mut fails);
        }
        let needed: BTreeSet<Trigger> = needed.into_iter().collect();
        triggers
            .into_iter()
            .filter(|trigger| !needed.contains(trigger))
            .collect()
    }
}

/// Removes steps as long as the run still `fails`, and stops if that returns `None`. It goes
/// backwards, so that a step is tried after those that depend on it or could stand in for it.
fn remove_backwards(steps: &mut Vec<Trigger>, fails: &mut dyn FnMut(&[Trigger]) -> Option<bool>) {
    let mut end = steps.len();
    let mut stride = 1;
    while end > 0 {
        let start = end.saturating_sub(stride);
        let rest = [&steps[..start], &steps[end..]].concat();
        match fails(&rest) {
            Some(true) => {
                *steps = rest;
                end = start;
                stride *= 2;
            }
            Some(false) if stride == 1 => end = start,
            Some(false) => stride = 1,
            None => return,
        }
    }
}
