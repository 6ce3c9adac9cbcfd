//! Names the mistake in a submission that fails exactly as one or more mutants do.
//!
//! A mutant is a candidate if the submission fails the tests that its header names. Candidates are
//! run with the submission's seed, and `matching` decides by the messages of the failed tests. The
//! submission does not run again. If no mutant fits, the comparison is repeated without the tests
//! that simulate a cluster.

mod matching;
mod runs;
mod wording;

use std::collections::BTreeMap;
use std::error::Error;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Instant;

use course::Course;
use matching::{Scope, Symptoms};
use runs::{MutantRuns, TIME_LIMIT};
use verdict::grade::Options;
use verdict::report::sanitize;
use verdict::score::{Finding, Verdict};

pub use wording::story_figure;

/// Looks for known mistakes in any number of verdicts. It holds syntax trees, so it must stay on
/// one thread, which needs a [deep stack](source::deep_stack).
pub struct Diagnoser<'a> {
    course: &'a Course,
    options: Options,
    /// The mutants of each exercise, or `None` after an error, which is not worth retrying.
    runs: BTreeMap<String, Option<MutantRuns>>,
}

impl<'a> Diagnoser<'a> {
    /// Creates a diagnoser. `options` must be those that the submissions were graded with.
    pub fn new(course: &'a Course, options: Options) -> Self {
        Self {
            course,
            options,
            runs: BTreeMap::new(),
        }
    }

    /// Returns findings to add to `verdict` if known mistakes explain every failed test. On an
    /// internal error, it prints a note to standard error and returns nothing.
    pub fn diagnose(&mut self, verdict: &Verdict) -> Vec<Finding> {
        if !verdict.is_diagnosable_in(self.course) {
            return Vec::new();
        }
        let found = catch_unwind(AssertUnwindSafe(|| self.compare(verdict)));
        let found = found.unwrap_or_else(|_| Err("the grader has a bug".into()));
        found.unwrap_or_else(|error| {
            let name = &verdict.exercise;
            let error = sanitize::line(&error.to_string());
            self.runs.insert(name.clone(), None);
            eprintln!(
                "note: the grader cannot look for known mistakes in `{name}`: {error}. This does \
                 not affect any grade"
            );
            Vec::new()
        })
    }

    fn compare(&mut self, verdict: &Verdict) -> Result<Vec<Finding>, Box<dyn Error>> {
        let name = &verdict.exercise;
        self.options
            .report_step(name, "comparing with known mistakes");
        if !self.runs.contains_key(name) {
            let runs = MutantRuns::open(self.course, name, &self.options)?;
            self.runs.insert(name.clone(), Some(runs));
        }
        let Some(Some(runs)) = self.runs.get_mut(name) else {
            return Ok(Vec::new());
        };
        let tests = verdict.criteria.iter().flat_map(|row| &row.tests);
        let symptoms = tests.filter_map(|test| Some((test.name.clone(), matching::symptom(test)?)));
        let mut symptoms: Symptoms = symptoms.collect();
        let folder = self.course.folder_of(name);
        let end = Instant::now() + TIME_LIMIT;

        for scope in [Scope::AllTests, Scope::WithoutSimulations] {
            symptoms.retain(|_, symptom| scope.covers(symptom));
            let alike = runs.failing_alike(&symptoms, scope, end)?;
            let chosen = matching::choose(&symptoms, &alike);
            if !chosen.is_empty() {
                let finding = |mutant| wording::finding(mutant, verdict, &folder);
                return Ok(chosen.into_iter().map(finding).collect());
            }
        }
        Ok(Vec::new())
    }
}
