//! The extra runs that measure latency and messages when nothing goes wrong.

use std::cell::Cell;
use std::rc::Rc;

use super::report::FailedRun;
use super::run::Run;
use super::watchdog::Activity;
use super::{Search, Service, Sim, Summary};
use crate::network::LATENCY;
use crate::report::failure::Failure;
use crate::rerun;
use crate::world::Delivery;

/// A search gets one extra run for this many of its own, so that a short search stays short.
const RUNS_PER_EXTRA_RUN: u32 = 300;
const MAX_EXTRA_RUNS: u32 = 10;

impl<S: Service> Sim<S> {
    /// Makes a few runs without faults after a search has passed, and adds their cost to its
    /// `summary`. A guarantee that breaks in one of them fails the search.
    pub(super) fn measure_cost(
        &self,
        search: Search,
        mut summary: Summary,
        activity: &Activity,
    ) -> Result<Summary, Box<Failure>> {
        if self.generators.is_empty()
            || matches!(search, Search::Seed(_))
            || rerun::is_out_of_time()
        {
            return Ok(summary);
        }
        let runs = summary.explored.runs;
        let extra_runs = runs.div_ceil(RUNS_PER_EXTRA_RUN).min(MAX_EXTRA_RUNS);
        for (number, mut plan) in (runs + 1..).zip(self.plans(Search::Runs(extra_runs), activity)) {
            // This is the fault-free run of `Search::EveryStep`, so its seed can be replayed.
            plan.seed.fault_number = Some(0);
            plan.save_for_replay();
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
                let failed = FailedRun {
                    number,
                    plan: run.plan,
                    broken,
                    steps: outcome.steps,
                };
                return Err(self.report(failed, &mut std::iter::empty(), activity));
            }
            summary.add_cost(&run, messages.get());
        }
        Ok(summary)
    }
}
