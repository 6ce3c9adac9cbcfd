//! The seed that names a run.
//!
//! Users keep failing seeds as regression tests, so a seed must always replay the same run. Any
//! change to how runs are drawn therefore needs a new [`Generation`].

use std::fmt;

/// The low bits of a seed are not random. They hold its generation and its `fault_number`.
const TAG_BITS: u64 = (1 << 24) - 1;
const SECOND_GENERATION: u64 = 1 << 23;

/// The version of the rules by which a seed becomes a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Generation {
    /// A random run has only long faults, and all pending syncs of a disk finish together. No
    /// search draws such seeds, but stored seeds and saved games depend on these rules.
    First,
    Second,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct RunSeed {
    /// The source of all random choices.
    pub(super) random_bits: u64,
    pub(super) generation: Generation,
    /// Selects a run of [`Search::EveryStep`](super::Search::EveryStep). Without it, the faults are
    /// random.
    pub(super) fault_number: Option<usize>,
}

impl RunSeed {
    /// Makes the seed of a new run with random faults.
    pub(super) fn new(bits: u64) -> Self {
        Self::from_u64(bits & !TAG_BITS | SECOND_GENERATION)
    }

    pub(super) fn from_u64(seed: u64) -> Self {
        let (generation, number) = match seed & TAG_BITS {
            tag @ ..SECOND_GENERATION => (Generation::First, tag),
            tag => (Generation::Second, tag - SECOND_GENERATION),
        };
        Self {
            random_bits: seed & !TAG_BITS,
            generation,
            fault_number: (number as usize).checked_sub(1),
        }
    }

    pub(super) fn to_u64(self) -> u64 {
        let generation = match self.generation {
            Generation::First => 0,
            Generation::Second => SECOND_GENERATION,
        };
        self.random_bits | generation | self.fault_number.map_or(0, |number| number as u64 + 1)
    }
}

impl fmt::Display for RunSeed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:#018x}", self.to_u64())
    }
}
