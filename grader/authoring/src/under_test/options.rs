//! How to verify.

use verdict::grade;

/// How to verify.
#[derive(Debug, Clone)]
pub struct Options {
    /// How the code is graded; its `jobs` are spread over exercises and mutants.
    pub grading: grade::Options,
    /// How often every hidden test runs; from the second time on with fresh seeds.
    pub repeat: u32,
    /// How many correct variants of each exercise run at the most.
    pub variants: usize,
}

impl Options {
    /// For grading students' tests: one run, and all correct variants.
    #[must_use]
    pub fn once(grading: grade::Options) -> Self {
        Self {
            grading,
            repeat: 1,
            variants: usize::MAX,
        }
    }

    /// The same for one task among several that run at once.
    pub(crate) fn alone(&self) -> grade::Options {
        grade::Options {
            jobs: 1,
            ..self.grading.clone()
        }
    }

    /// The same for one task that tries mutants: that they fail is enough.
    pub(crate) fn for_mutants(&self) -> grade::Options {
        grade::Options {
            shrink: false,
            ..self.alone()
        }
    }
}
