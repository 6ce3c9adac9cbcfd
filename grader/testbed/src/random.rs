//! Reproducible random numbers for tests and for the simulator.

pub(crate) mod draws;
pub(crate) mod seed;

use crate::random::draws::{GOLDEN, mix};
use crate::random::seed::seed_for;

/// A seeded random number generator (SplitMix64).
///
/// It is meant for tests that make their own choices. A simulated cluster instead keeps a separate
/// stream for each purpose, so that one choice never shifts another.
#[derive(Debug, Clone)]
pub struct Random(u64);

impl Random {
    /// Creates a generator from the name of a test and the base seed.
    #[must_use]
    pub fn of(test: &str) -> Self {
        Self(seed_for(test).as_u64())
    }

    /// Creates a generator from a seed, such as one that a failed run has printed.
    #[must_use]
    pub fn from_seed(seed: u64) -> Self {
        Self(seed)
    }

    /// Draws 64 random bits.
    #[allow(
        clippy::should_implement_trait,
        reason = "it never ends, and is no iterator"
    )]
    pub fn next(&mut self) -> u64 {
        let state = self.0;
        self.0 = state.wrapping_add(GOLDEN);
        mix(state)
    }

    /// Draws a number in `0..bound`.
    ///
    /// # Panics
    ///
    /// If `bound` is 0.
    pub fn below(&mut self, bound: usize) -> usize {
        (self.next() % bound as u64) as usize
    }

    /// Returns one of the `items`.
    ///
    /// # Panics
    ///
    /// If there are no items.
    pub fn pick<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())].clone()
    }
}

/// Draws a number in `0..1`.
pub(crate) fn fraction(random: &mut Random) -> f64 {
    (random.next() >> 11) as f64 / (1_u64 << 53) as f64
}

/// Draws a number between the bounds, such that each order of magnitude is equally likely.
pub(crate) fn log_uniform(random: &mut Random, min: f64, max: f64) -> f64 {
    min * (max / min).powf(fraction(random))
}

#[cfg(test)]
mod tests {
    use super::Random;

    #[test]
    fn a_test_gets_the_same_numbers_each_time_and_another_test_others() {
        let draw = |test: &str| {
            let mut random = Random::of(test);
            [random.next(), random.next(), random.next()]
        };
        assert_eq!(draw("one"), draw("one"));
        assert_ne!(draw("one"), draw("another"));
    }

    #[test]
    fn the_numbers_are_those_of_splitmix64() {
        // The first outputs of the published generator for the seed 1234567.
        let mut random = Random(1_234_567);
        assert_eq!(
            [random.next(), random.next()],
            [6_457_827_717_110_365_317, 3_203_168_211_198_807_973]
        );
    }

    #[test]
    fn every_number_below_the_bound_comes_up_and_no_other() {
        let mut random = Random::of("bounds");
        let mut seen = [false; 7];
        for _ in 0..1_000 {
            seen[random.below(7)] = true;
        }
        assert_eq!(seen, [true; 7]);
    }
}
