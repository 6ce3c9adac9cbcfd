//! Runs hidden tests on mutants when a diagnosis needs them, and keeps the symptoms on disk.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::error::Error;
use std::time::{Duration, Instant};

use course::Course;
use source::SourceTree;
use verdict::cache::Cache;
use verdict::grade::{
    self, BuildContext, BuildRequest, Built, HIDDEN, NegativeControls, Options, Prepared,
    TestBinary, digest_of,
};
use verdict::score::{Status, TestResult};
use verdict::stage::Names;

use super::matching::{Scope, Symptom, Symptoms, includes, symptom};
use crate::mutant::{self, DiesBy, Fit, Mutant};

/// The time limit of a diagnosis. After it, no build or test starts, and no mistake is reported.
pub(super) const TIME_LIMIT: Duration = Duration::from_secs(60);

pub(super) struct MutantRuns {
    kit: BuildContext,
    options: Options,
    reference: SourceTree,
    mutants: Vec<(Mutant, Fit)>,
    /// A digest of all that symptoms depend on, except the mutant.
    fingerprint: String,
    /// The binaries built so far. The key is a mutant's index, or `None` for the shared binary.
    binaries: BTreeMap<Option<usize>, TestBinary>,
}

impl MutantRuns {
    pub(super) fn open(
        course: &Course,
        name: &str,
        options: &Options,
    ) -> Result<Self, Box<dyn Error>> {
        let kit = Prepared::of(course, &course.exercise(name)?)?.kit;
        let reference = kit.exercise.reference()?;
        let mut mutants = mutant::fit_folder(&kit.exercise.folder.join("mutants"), &reference)?;
        mutants.retain(|(it, _)| it.dies_by != DiesBy::Timeout && !it.kills_by().is_empty());
        Ok(Self {
            mutants,
            fingerprint: format!(
                "{} {} {} {} {}",
                env!("CARGO_PKG_VERSION"),
                kit.recipe.fingerprint(),
                digest_of(&kit.hidden.files),
                options.shrink,
                options.seed
            ),
            kit,
            options: options.clone(),
            reference: reference.without_tests(),
            binaries: BTreeMap::new(),
        })
    }

    /// Returns the mutants whose symptoms are a subset of the submission's, with those symptoms.
    pub(super) fn failing_alike(
        &mut self,
        submission: &Symptoms,
        scope: Scope,
        end: Instant,
    ) -> Result<Vec<(&Mutant, Symptoms)>, Box<dyn Error>> {
        let mut alike = Vec::new();
        for index in 0..self.mutants.len() {
            let mut named = self.mutants[index].0.kills_by().iter();
            let is_candidate = match scope {
                Scope::AllTests => named.all(|test| submission.contains_key(test)),
                Scope::WithoutSimulations => named.any(|test| submission.contains_key(test)),
            };
            if !is_candidate {
                continue;
            }
            let symptoms = self.symptoms_until_different(index, submission, scope, end)?;
            if Instant::now() > end {
                // A candidate that was not tried might fit as well as those that were.
                return Ok(Vec::new());
            }
            if !symptoms.is_empty() && includes(submission, &symptoms) {
                alike.push((index, symptoms));
            }
        }
        let alike = alike.into_iter();
        Ok(alike
            .map(|(index, symptoms)| (&self.mutants[index].0, symptoms))
            .collect())
    }

    /// Collects a mutant's symptoms until one differs from the submission's. The tests in its
    /// header run first, since they rule out most candidates.
    fn symptoms_until_different(
        &mut self,
        index: usize,
        submission: &Symptoms,
        scope: Scope,
        end: Instant,
    ) -> Result<Symptoms, Box<dyn Error>> {
        let (mutant, fit) = &self.mutants[index];
        let mut tests: Vec<String> = self.kit.hidden.names().map(str::to_owned).collect();
        tests.sort_by_key(|test| {
            (
                !mutant.kills_by().contains(test),
                !submission.contains_key(test),
            )
        });
        let cache = Cache::new(&self.kit.work_folder, "symptoms");
        let file = format!("{}.{}", self.kit.exercise.name, mutant.name);
        let fingerprint = digest_of(&mutant::splice(&self.reference, fit)) + &self.fingerprint;
        let mut known: BTreeMap<String, Option<Symptom>> =
            cache.get(&file, &fingerprint).unwrap_or_default();
        let mut symptoms = Symptoms::new();
        for test in tests {
            if !includes(submission, &symptoms) || Instant::now() > end {
                break;
            }
            if !known.contains_key(&test) {
                let result = self.run(index, &test)?;
                known.insert(test.clone(), symptom(&result));
                // Do not cache results that a busy machine could have caused, such as timeouts.
                if matches!(
                    result.status,
                    Status::Passed | Status::Failed | Status::Panicked
                ) {
                    let _ = cache.put(&file, &fingerprint, &known);
                }
            }
            if let Some(symptom) = &known[&test]
                && scope.covers(symptom)
            {
                symptoms.insert(test, symptom.clone());
            }
        }
        Ok(symptoms)
    }

    fn run(&mut self, index: usize, test: &str) -> Result<TestResult, Box<dyn Error>> {
        let fit = &self.mutants[index].1;
        let binary = match self.binaries.entry((!fit.is_body_only()).then_some(index)) {
            Entry::Occupied(built) => built.into_mut(),
            Entry::Vacant(missing) => {
                let names = Names::fresh();
                let files = if fit.is_body_only() {
                    let fits = (1..).zip(self.mutants.iter().map(|(_, fit)| fit));
                    let fits: Vec<_> = fits.filter(|(_, fit)| fit.is_body_only()).collect();
                    mutant::fold(&self.reference, &fits, &names.mutant_selector())
                } else {
                    mutant::splice(&self.reference, fit)
                };
                let request = BuildRequest {
                    files: &files,
                    suites: &[(HIDDEN, &self.kit.hidden)],
                    probes: None,
                    own_name: None,
                    names: &names,
                };
                // The compiler's messages would quote the reference.
                let Built::Ready(binary) = grade::build(&self.kit, &request, self.options.profile)?
                else {
                    return Err("its mutants do not compile; run `verify` to see why".into());
                };
                missing.insert(binary)
            }
        };
        let number = u32::try_from(index + 1)?;
        let staged = binary.tests.iter().filter(|staged| staged.name == test);
        let cases: Vec<_> = staged.map(|it| self.kit.case(it, number)).collect();
        let mut results = grade::run(
            &self.kit,
            binary,
            &cases,
            NegativeControls::None,
            &self.options,
        )?;
        Ok(results.pop().ok_or("a hidden test did not run")?)
    }
}
