//! Runs tests on the course's own code: the reference, a mutant or a correct variant.
//!
//! A run returns an error only if the sandbox fails.

use std::sync::Arc;

use source::Files;
use verdict::grade::{self, Case, NegativeControls, TestBinary};
use verdict::score::{Status, TestResult};
use verdict::stage::StagedTest;

use super::build::{BuildError, Suites, build_tests};
use super::{ExerciseUnderTest, PreparedMutant};
use crate::reach::Reach;

/// The number that switches no mutant on. A binary then runs the sources that it was built from:
/// the reference in a shared binary, and the mutant in a binary of its own.
pub const UNSWITCHED: u32 = 0;
/// The factor by which the deadline grows for a second run.
const RETRY_FACTOR: u32 = 4;

/// A test binary that is switched to one version of the exercise's code.
#[derive(Clone)]
pub struct Runnable<'a> {
    pub exercise: &'a ExerciseUnderTest,
    pub binary: Arc<TestBinary>,
    number: u32,
}

impl<'a> Runnable<'a> {
    pub fn new(exercise: &'a ExerciseUnderTest, binary: TestBinary) -> Self {
        Self {
            exercise,
            binary: Arc::new(binary),
            number: UNSWITCHED,
        }
    }

    /// Builds `files` without the contract's conformance probes: a mutant may break the contract.
    pub fn build(
        exercise: &'a ExerciseUnderTest,
        files: &Files,
        suites: Suites<'_>,
    ) -> Result<Self, BuildError> {
        build_tests(exercise, files, suites, None).map(|binary| Self::new(exercise, binary))
    }

    /// Selects the version with this `number` in the same binary.
    pub fn switch(&self, number: u32) -> Self {
        Self {
            number,
            ..self.clone()
        }
    }

    /// Selects `mutant` in this shared binary, or builds it with the `suites` if it is not folded.
    pub fn switch_or_build(
        &self,
        mutant: &PreparedMutant,
        suites: Suites<'_>,
    ) -> Result<Self, BuildError> {
        match mutant.number {
            Some(number) => Ok(self.switch(number)),
            None => Self::build(self.exercise, &mutant.files, suites),
        }
    }

    pub fn case(&self, test: &StagedTest) -> Case {
        self.exercise.kit.case(test, self.number)
    }

    pub fn cases(&self, is_wanted: impl Fn(&StagedTest) -> bool) -> Vec<Case> {
        let wanted = self.binary.tests.iter().filter(|test| is_wanted(test));
        wanted.map(|test| self.case(test)).collect()
    }

    /// Measures which tests reach each probe in the binary.
    pub fn reach(&self) -> Result<Reach, String> {
        let options = self.exercise.options.without_shrinking();
        Reach::measure(&self.exercise.kit, &self.binary, &options)
    }

    /// Runs the cases. The course's own code is trusted, so it needs no negative controls.
    pub fn run_with(
        &self,
        cases: &[Case],
        options: &grade::Options,
    ) -> Result<Vec<TestResult>, String> {
        let kit = &self.exercise.kit;
        grade::run(kit, &self.binary, cases, NegativeControls::None, options)
            .map_err(|error| error.to_string())
    }

    /// Runs the cases one at a time, for a task that runs in parallel with others.
    pub fn run(&self, cases: &[Case]) -> Result<Vec<TestResult>, String> {
        self.run_with(cases, &self.exercise.options.for_mutants())
    }

    /// Runs the cases on all jobs, for a caller that tests one version after another.
    pub fn run_in_parallel(&self, cases: &[Case]) -> Result<Vec<TestResult>, String> {
        self.run_with(cases, &self.exercise.options.without_shrinking())
    }

    pub fn run_case(&self, case: Case) -> Result<TestResult, String> {
        let result = self.run(&[case])?.pop();
        result.ok_or_else(|| "a test did not run".to_owned())
    }

    /// Runs a case that has timed out with a longer deadline, in case the machine was busy.
    pub fn retry(&self, case: &Case) -> Result<TestResult, String> {
        let deadline = case.deadline * RETRY_FACTOR;
        self.run_case(Case {
            deadline,
            ..case.clone()
        })
    }

    /// Like [`Self::run`], but retries the cases that time out.
    pub fn run_with_retry(&self, cases: &[Case]) -> Result<Vec<TestResult>, String> {
        let mut results = self.run(cases)?;
        for (case, result) in cases.iter().zip(&mut results) {
            if result.status == Status::TimedOut {
                *result = self.retry(case)?;
            }
        }
        Ok(results)
    }
}

/// Calls `visit` with each mutant, starting with the folded ones. Returns a message for each binary
/// that does not build, and for each call that fails.
pub fn for_each_mutant(
    exercise: &ExerciseUnderTest,
    suites: Suites<'_>,
    mut visit: impl FnMut(&Runnable<'_>, &PreparedMutant) -> Result<(), String>,
) -> Vec<String> {
    let mutants = exercise.mutants.iter();
    let (folded, apart): (Vec<_>, Vec<_>) = mutants.partition(|mutant| mutant.is_folded());
    let mut visit = |runnable: &Runnable<'_>, mutant: &PreparedMutant| {
        let error = visit(&runnable.switch(mutant.selector()), mutant).err()?;
        Some(format!("{}: {error}", mutant.name))
    };

    let mut troubles = Vec::new();
    if !folded.is_empty() {
        match Runnable::build(exercise, &exercise.folded, suites) {
            Ok(shared) => troubles.extend(folded.iter().filter_map(|it| visit(&shared, it))),
            Err(why) => troubles.push(format!("the folded mutants do not build: {why}")),
        }
    }
    for mutant in apart {
        match Runnable::build(exercise, &mutant.files, suites) {
            Ok(runnable) => troubles.extend(visit(&runnable, mutant)),
            Err(why) => troubles.push(format!("{} does not build: {why}", mutant.name)),
        }
    }
    troubles
}
