//! The settings for running an exercise's reference, mutants and variants.

use verdict::grade;

/// Settings for verifying an exercise, or for grading a student's tests.
#[derive(Debug, Clone)]
pub struct Options {
    /// The grading options. Their `jobs` are shared among all exercises and mutants.
    pub grading: grade::Options,
    /// How many times each hidden test runs. Every run after the first uses a new seed.
    pub repeat: u32,
    /// The maximum number of correct variants to run for each exercise.
    pub variants: usize,
    /// Whether `verify` also repeats the slow measurements.
    pub is_thorough: bool,
}

impl Options {
    /// Returns the options for grading students' tests, with a single run and all correct variants.
    pub fn once(grading: grade::Options) -> Self {
        Self {
            grading,
            repeat: 1,
            variants: usize::MAX,
            is_thorough: false,
        }
    }

    /// Returns the grading options for a task that runs in parallel with others.
    pub fn single_job(&self) -> grade::Options {
        grade::Options {
            jobs: 1,
            ..self.grading.clone()
        }
    }

    /// Returns the grading options for a run in which it only matters whether a test fails.
    pub fn without_shrinking(&self) -> grade::Options {
        grade::Options {
            shrink: false,
            ..self.grading.clone()
        }
    }

    /// Combines [`Self::single_job`] and [`Self::without_shrinking`].
    pub fn for_mutants(&self) -> grade::Options {
        grade::Options {
            shrink: false,
            ..self.single_job()
        }
    }
}
