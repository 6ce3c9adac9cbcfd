//! The extra runs that measure latency and messages when nothing goes wrong.

use std::cell::Cell;
use std::rc::Rc;

use super::run::Run;
use super::warning::Warning;
use super::watchdog::Activity;
use super::{Search, Service, Sim, Summary};
use crate::network::LATENCY;
use crate::world::Delivery;

/// A search gets one extra run for this many of its own, so that a short search stays short.
const RUNS_PER_EXTRA_RUN: u32 = 300;
const MAX_EXTRA_RUNS: u32 = 10;

impl<S: Service> Sim<S> {
    /// Makes a few runs without faults, and adds their cost to the summary of a passing search.
    pub(super) fn measure_cost(&self, summary: &mut Summary, activity: &Activity) {
        if self.generators.is_empty() {
            return;
        }
        let runs = summary.explored.runs.div_ceil(RUNS_PER_EXTRA_RUN);
        for mut plan in self.plans(Search::Runs(runs.min(MAX_EXTRA_RUNS)), activity) {
            // This is the fault-free run of `Search::EveryStep`, so its seed can be replayed.
            plan.seed.fault_number = Some(0);
            let messages = Rc::new(Cell::new(0));
            let mut run = Run::new(self, plan, activity);
            let outcome = run.execute_with(&|world| {
                // `cargo xtask replay` would print the steps of a run that has a trace.
                world.engine.trace = None;
                let messages = messages.clone();
                world.route(move |_, (from, to), _| {
                    messages.set(messages.get() + usize::from(from != to));
                    Delivery::After(LATENCY)
                });
            });
            if let Some(broken) = outcome.broken {
                summary.warn(
                    Warning::FailsWithoutFaults(broken.rule),
                    Some(run.plan.seed),
                );
                return;
            }
            summary.add_cost(&run, messages.get());
        }
    }
}
