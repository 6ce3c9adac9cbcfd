//! The data needed to build and run an exercise's code. Unlike `Prepared`, it holds no syntax
//! trees, so threads can share it.

use std::path::PathBuf;
use std::time::Duration;

use course::Exercise;
use formats::spec::Spec;
use source_checks::contract::Probes;

use crate::compile::Recipe;
use crate::run::Case;
use crate::stage::{StagedTest, Suite};
use crate::workplace::Workplace;

/// The data needed to build and run code for one exercise. Threads can share it.
#[derive(Debug)]
pub struct BuildContext {
    /// The exercise that is being graded.
    pub exercise: Exercise,
    /// The recorded `rustc` command that compiles the exercise.
    pub recipe: Recipe,
    /// The exercise's hidden tests.
    pub hidden: Suite,
    /// Generated code that compiles only if the submission matches the contract.
    pub probes: Probes,
    /// The folder in which the grader keeps its caches between runs.
    pub work_folder: PathBuf,
    /// A temporary folder for this exercise, which is removed when the context is dropped.
    pub workplace: Workplace,
    /// Whether the code is a learner's own, which is compiled incrementally.
    pub(super) is_for_own_code: bool,
}

impl BuildContext {
    /// Returns the exercise's spec.
    pub fn spec(&self) -> &Spec {
        &self.exercise.spec
    }

    /// Describes one run of `test`, with the deadline from the spec. `mutant` selects the mutant
    /// that the binary acts as, and 0 selects none.
    pub fn case(&self, test: &StagedTest, mutant: u32) -> Case {
        Case {
            test: test.clone(),
            mutant,
            deadline: Duration::from_millis(self.spec().timeout_ms(&test.name)),
        }
    }
}
