//! One search for one bug, from one seed.

use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use testbed::sim::{Failure, Search, Service, Sim};

/// The number of runs between two checks of a search's limits.
pub const BATCH: u32 = 1_000;

/// The seed and limits of one search.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Plan {
    pub seed: u32,
    pub max_time: Duration,
    pub max_runs: u32,
}

#[derive(Default, Serialize, Deserialize)]
pub struct Outcome {
    /// The number of runs, excluding those needed to shrink a failure.
    pub runs: u32,
    /// The number of batches that the search started.
    pub batches: u32,
    /// The time of the whole search, including all shrinking.
    pub time: Duration,
    /// The number of failures that did not show the bug.
    pub other_failures: u32,
    pub finding: Option<Finding>,
}

#[derive(Serialize, Deserialize)]
pub struct Finding {
    pub faults: usize,
    pub report: String,
}

/// Searches until `shows_bug` accepts a shrunk failure, or until a limit of `plan` is reached.
/// `shows_bug` has no influence on the runs.
pub fn search<S: Service>(mut sim: Sim<S>, plan: Plan, shows_bug: fn(&Failure) -> bool) -> Outcome {
    let start = Instant::now();
    let mut outcome = Outcome::default();
    while outcome.finding.is_none() && outcome.runs < plan.max_runs && outcome.time < plan.max_time
    {
        // Each batch has its own seed, which combines the plan's seed with the batch's number.
        sim = sim.seed(u64::from(plan.seed) << 32 | u64::from(outcome.batches));
        let batch_size = BATCH.min(plan.max_runs - outcome.runs);
        let result = sim.search_quietly(Search::Runs(batch_size));
        outcome.batches += 1;
        outcome.time = start.elapsed();

        match result {
            Ok(summary) => outcome.runs += summary.explored.runs,
            Err(failure) => {
                outcome.runs += failure.runs.expect("a search counts its runs");
                if !failure.repeatable || !shows_bug(&failure) {
                    outcome.other_failures += 1;
                } else if outcome.time <= plan.max_time {
                    outcome.finding = Some(Finding {
                        faults: failure.faults.len(),
                        report: failure.to_string(),
                    });
                }
            }
        }
    }
    outcome
}

/// Returns the number that follows `label` in a line of a report.
pub fn number_after(label: &str, text: &str) -> Option<u64> {
    let (_, rest) = text.split_once(label)?;
    let digits = rest.split(|c: char| !c.is_ascii_digit()).next()?;
    digits.parse().ok()
}
