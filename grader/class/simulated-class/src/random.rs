//! Named, reproducible streams of random choices.

use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use sha2::{Digest, Sha256};

/// A stream of random choices.
pub(crate) struct Random(Xoshiro256PlusPlus);

impl Random {
    /// Creates the stream that `seed` and the words in `about` identify.
    pub(crate) fn new(seed: u64, about: &[&str]) -> Self {
        let mut hasher = Sha256::new();
        hasher.update(seed.to_le_bytes());
        for word in about {
            // The length separates the words: ("ab", "c") and ("a", "bc") differ.
            hasher.update((word.len() as u64).to_le_bytes());
            hasher.update(word.as_bytes());
        }
        Self(Xoshiro256PlusPlus::from_seed(hasher.finalize().into()))
    }

    /// Draws a number in `0..end`.
    pub(crate) fn below(&mut self, end: usize) -> usize {
        // Draw a `u64`, so that the result does not depend on the pointer width.
        usize::try_from(self.0.random_range(0..end as u64)).expect("it is below a usize")
    }

    /// Returns `true` with a probability of `percent` per cent.
    pub(crate) fn happens(&mut self, percent: usize) -> bool {
        self.below(100) < percent
    }

    /// Picks one of `choices`, which must not be empty.
    pub(crate) fn one_of<'a, T>(&mut self, choices: &'a [T]) -> &'a T {
        &choices[self.below(choices.len())]
    }

    pub(crate) fn shuffle<T>(&mut self, items: &mut [T]) {
        for last in (1..items.len()).rev() {
            items.swap(last, self.below(last + 1));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Random;

    fn draws(seed: u64, about: &[&str]) -> Vec<usize> {
        let mut random = Random::new(seed, about);
        (0..8).map(|_| random.below(1000)).collect()
    }

    #[test]
    fn a_choice_depends_on_the_seed_and_on_what_it_is_about() {
        assert_eq!(draws(1, &["a", "b"]), draws(1, &["a", "b"]));
        assert_ne!(draws(1, &["a", "b"]), draws(2, &["a", "b"]));
        assert_ne!(draws(1, &["a", "b"]), draws(1, &["ab"]));
    }

    #[test]
    fn the_draws_of_a_seed_never_change() {
        // A seed must produce the same class in every release.
        assert_eq!(draws(7, &["a"]), [733, 374, 20, 89, 60, 342, 48, 931]);
    }
}
