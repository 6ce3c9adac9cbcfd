//! The runs of one scenario: a sweep and random faults, in turns.
//!
//! A third of the runs belong to sweeps. A fault that has a duration is tried twice at each step:
//! once for a random time, and once until the run ends. After the last step, a new sweep starts
//! from another fault-free run.
//!
//! Each of the other runs uses only some kinds of faults, and in half of them the faults happen
//! close together. With a `Cluster`, half of the random runs take a few long, overlapping faults
//! from a `FaultMix`.

use std::collections::BTreeMap;
use std::fmt;

use super::run::{Run, Scenario};
use crate::faults::category::Fault;
use crate::faults::injector::{Plan, RandomFaults, StepName, Strike, UNTIL_THE_END};
use crate::random::Random;

/// Random runs get the larger share, because most bugs need several faults.
const RANDOM_RUNS_PER_SWEEP_RUN: u64 = 2;

pub(super) struct Search<'a> {
    scenario: &'a Scenario<'a>,
    random: Random,
    /// The seed and the steps of the fault-free run that is being swept.
    baseline_seed: u64,
    baseline_steps: Vec<(StepName, Vec<Fault>)>,
    /// The single faults that the sweep has yet to try.
    untried: Vec<Strike>,
    baseline_runs: u64,
    sweep_runs: u64,
    random_runs: u64,
    pub(super) injected: BTreeMap<Fault, u64>,
    pub(super) failure: Option<String>,
}

impl<'a> Search<'a> {
    pub(super) fn new(scenario: &'a Scenario<'a>) -> Self {
        Self {
            scenario,
            random: Random::of(scenario.name),
            baseline_seed: 0,
            baseline_steps: Vec::new(),
            untried: Vec::new(),
            baseline_runs: 0,
            sweep_runs: 0,
            random_runs: 0,
            injected: BTreeMap::new(),
            failure: None,
        }
    }

    pub(super) fn runs(&self) -> u64 {
        self.baseline_runs + self.sweep_runs + self.random_runs
    }

    pub(super) fn make_next_run(&mut self) {
        let run = if self.random_runs < RANDOM_RUNS_PER_SWEEP_RUN * self.sweep_runs {
            self.random_runs += 1;
            let faults = RandomFaults::new(self.random.next(), &self.baseline_steps);
            self.scenario.run(self.random.next(), Plan::Random(faults))
        } else if let Some(strike) = self.untried.pop() {
            self.sweep_runs += 1;
            let plan = Plan::Listed(vec![strike]);
            self.scenario.run(self.baseline_seed, plan)
        } else {
            self.begin_sweep()
        };
        for strike in &run.history.strikes {
            *self.injected.entry(strike.fault).or_default() += 1;
        }
        if run.result.is_err() {
            self.failure = Some(self.scenario.shrink_and_report(run));
        }
    }

    /// Makes a fault-free run, and queues every possible fault at each of its steps.
    fn begin_sweep(&mut self) -> Run {
        self.baseline_runs += 1;
        self.baseline_seed = self.random.next();
        let run = self
            .scenario
            .run(self.baseline_seed, Plan::Listed(Vec::new()));
        self.baseline_steps.clone_from(&run.history.steps);
        for &(step, ref possible) in &self.baseline_steps {
            for &fault in possible {
                let seeds = [UNTIL_THE_END, self.random.next() >> 32];
                // A loss has no duration.
                let variants = if fault == Fault::Loss { 1 } else { 2 };
                let strikes = seeds.map(|seed| Strike { step, fault, seed });
                self.untried.extend(&strikes[..variants]);
            }
        }
        // Shuffled, so that a sweep that is cut short has still sampled the whole run.
        for last in (1..self.untried.len()).rev() {
            self.untried.swap(last, self.random.below(last + 1));
        }
        run
    }
}

impl fmt::Display for Search<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let complete = self.baseline_runs - u64::from(!self.untried.is_empty());
        write!(
            f,
            "{}: {} runs, {} with random faults and {} with one ({complete} complete sweeps, {} \
             runs left of the next); injected:",
            self.scenario.name,
            self.runs(),
            self.random_runs,
            self.sweep_runs,
            self.untried.len(),
        )?;
        let counts: Vec<_> = self
            .injected
            .iter()
            .map(|(fault, count)| format!(" {fault} {count}"))
            .collect();
        f.write_str(&counts.join(","))
    }
}
