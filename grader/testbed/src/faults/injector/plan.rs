//! Which faults strike in one run of a campaign.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::faults::category::Fault;
use crate::random::{Random, fraction, log_uniform};

/// The name of a step: a hash of its description, and its number among the steps with that
/// description. Unlike its position in the run, the name usually stays the same when an earlier
/// fault is removed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct StepName {
    pub(crate) key: u64,
    pub(crate) nth: u64,
}

/// One fault at one step.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Strike {
    pub(crate) step: StepName,
    pub(crate) fault: Fault,
    /// The seed of the fault's parameters. With [`UNTIL_THE_END`], the fault lasts as long as
    /// faults are injected.
    pub(crate) seed: u64,
}

pub(crate) const UNTIL_THE_END: u64 = 0;

pub(crate) enum Plan {
    Listed(Vec<Strike>),
    Random(RandomFaults),
}

impl Plan {
    /// The fault of the step at `position` in the run, if it has one.
    pub(crate) fn choose_strike(
        &mut self,
        step: StepName,
        position: usize,
        possible: &[Fault],
    ) -> Option<Strike> {
        match self {
            Plan::Listed(strikes) => strikes
                .iter()
                .find(|strike| strike.step == step && possible.contains(&strike.fault))
                .copied(),
            Plan::Random(faults) => faults.choose_strike(step, position, possible),
        }
    }
}

/// The fault rates of one random run. Some kinds are left out, and in half of the runs all faults
/// fall into one short stretch, because a few overlapping faults find more bugs than a steady rate
/// of every kind.
pub(crate) struct RandomFaults {
    random: Random,
    chances: BTreeMap<Fault, f64>,
    stretch: Range<usize>,
    /// Whether a world takes its faults from a [`FaultMix`](crate::FaultMix) in this run.
    pub(super) is_mixed: bool,
}

/// The least expected number of faults in a run, for each kind that the run uses.
const MIN_EXPECTED_FAULTS: f64 = 0.7;
/// The greatest expected number of faults of one kind in a run.
const MAX_EXPECTED_FAULTS: f64 = 40.0;

impl RandomFaults {
    /// Draws the fault rates for one run. `baseline` lists the faults that were possible at each
    /// step of a fault-free run.
    pub(crate) fn new(seed: u64, baseline: &[(StepName, Vec<Fault>)]) -> Self {
        let mut random = Random::from_seed(seed);

        // Choose the part of the run in which faults can happen.
        let steps = baseline.len().max(1);
        let (stretch, share) = if random.below(2) == 0 {
            (0..usize::MAX, 1.0)
        } else {
            let share = log_uniform(&mut random, 0.02, 0.5);
            let first = random.below(steps);
            (first..first + 4 + (steps as f64 * share) as usize, share)
        };

        // Enable two thirds of the kinds on average, each with its own rate.
        let max = log_uniform(&mut random, MIN_EXPECTED_FAULTS, MAX_EXPECTED_FAULTS);
        let mut chances = BTreeMap::new();
        for (fault, _) in Fault::ALL {
            if random.below(3) > 0 {
                let eligible_steps = baseline
                    .iter()
                    .filter(|(_, possible)| possible.contains(&fault))
                    .count();
                let occasions = eligible_steps.max(1) as f64 * share;
                let expected = log_uniform(&mut random, MIN_EXPECTED_FAULTS, max);
                chances.insert(fault, (expected / occasions).min(0.5));
            }
        }
        Self {
            random,
            chances,
            stretch,
            is_mixed: seed.is_multiple_of(2),
        }
    }

    fn choose_strike(
        &mut self,
        step: StepName,
        position: usize,
        possible: &[Fault],
    ) -> Option<Strike> {
        if !self.stretch.contains(&position) {
            return None;
        }
        let fault = *possible.iter().find(|fault| {
            let chance = self.chances.get(fault);
            chance.is_some_and(|chance| fraction(&mut self.random) < *chance)
        })?;
        let seed = match self.random.below(5) {
            0 => UNTIL_THE_END,
            _ => self.random.next() >> 32,
        };
        Some(Strike { step, fault, seed })
    }
}
