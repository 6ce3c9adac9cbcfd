//! Finds out which of a student's tests are right, and which mutants these reject.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::confirmation::{Confirmation, Subject, secret_draw};
use super::libtest::{Sandbox, has_passed};
use super::suite::{Suite, time_limit};
use super::versions::{FOLDED, REFERENCE, Version};

/// Some mistakes show only in some runs, for example if they depend on the order of a hash map.
/// Quick tests are therefore repeated on the remaining mutants, within these limits.
const MAX_REPEATS: usize = 15;
const TIME_FOR_REPEATS: Duration = Duration::from_secs(30);
const MAX_QUICK_TEST_TIME: Duration = Duration::from_millis(500);

/// Marks the tests of `suite` that are wrong, and returns the first right test that rejects each
/// mutant.
pub(super) fn search(suite: &mut Suite<'_>) -> Result<BTreeMap<Version, usize>, String> {
    let mut search = Search {
        mutants: suite.versions.mutants.iter().map(|(it, _)| *it).collect(),
        suite,
        found: BTreeMap::new(),
        tried: BTreeSet::new(),
    };
    for version in search.suite.versions.correct() {
        search.run_on_correct(version)?;
    }
    // The mutants that need no further build come first, in case the time runs out.
    for is_folded in [true, false] {
        for test in search.right_tests() {
            search.run_on_mutants(test, is_folded)?;
        }
    }
    search.repeat_quick_tests()?;
    if search.suite.is_cut_short {
        let why = format!(
            "the tests did not run on all wrong solutions within {}",
            time_limit()
        );
        search.suite.left_out.push(why);
    }
    Ok(search.found)
}

struct Search<'s, 'a> {
    suite: &'s mut Suite<'a>,
    mutants: Vec<Version>,
    found: BTreeMap<Version, usize>,
    /// The pairs of a test and a mutant that we have already tried to confirm.
    tried: BTreeSet<(usize, Version)>,
}

impl Search<'_, '_> {
    fn right_tests(&self) -> Vec<usize> {
        let tests = &self.suite.tests;
        (0..tests.len())
            .filter(|test| tests[*test].wrong.is_none())
            .collect()
    }

    fn open_mutants(&self) -> Vec<Version> {
        let mutants = self.mutants.iter().copied();
        mutants
            .filter(|mutant| !self.found.contains_key(mutant))
            .collect()
    }

    fn disqualify(&mut self, test: usize, why: String) {
        self.suite.tests[test].wrong = Some(why);
        self.found.retain(|_, by| *by != test);
    }

    fn run_on_correct(&mut self, version: Version) -> Result<(), String> {
        let is_rebuilt = Some(version) == self.suite.versions.rebuilt_reference;
        let why = match version {
            REFERENCE => "fails on a correct solution",
            _ if is_rebuilt => "gives different results for the same code",
            _ => "requires behaviour that the handout leaves open",
        };

        // Every test must compile with this version.
        let out_of_time = format!("was not run within {}", time_limit());
        let tests = self.right_tests();
        let crates: Vec<usize> = tests
            .iter()
            .map(|test| self.suite.tests[*test].crate_index)
            .collect();
        self.suite
            .build(crates.into_iter().map(|index| (index, version.library)))?;
        let (tests, unbuilt): (Vec<_>, Vec<_>) = tests
            .iter()
            .partition(|test| self.suite.can_run(**test, version));
        for test in unbuilt {
            let why = if self.suite.is_cut_short {
                out_of_time.clone()
            } else {
                "does not compile with another correct solution".to_owned()
            };
            self.disqualify(test, why);
        }

        // It must also pass on it.
        let runs: Vec<(usize, Version)> = tests.into_iter().map(|test| (test, version)).collect();
        for (run, observation) in runs.iter().zip(self.suite.run(&runs, Sandbox::Shared)?) {
            let (test, _) = *run;
            match observation {
                None => self.disqualify(test, out_of_time.clone()),
                Some(observation) if !has_passed(&observation) => {
                    if is_rebuilt {
                        self.check_for_recognition(test, version, observation.elapsed)?;
                    }
                    self.disqualify(
                        test,
                        format!("{why}: {}", self.suite.explain(test, &observation)),
                    );
                }
                Some(observation) if version == REFERENCE => {
                    self.suite.tests[test].time = observation.elapsed
                }
                Some(_) => {}
            }
        }
        Ok(())
    }

    /// Leaves out the mutants that have their own binary if `test` reliably tells two builds of the
    /// reference apart. Such a test recognises binaries, by an address for example, and the
    /// student's other tests may do the same undetected.
    fn check_for_recognition(
        &mut self,
        test: usize,
        rebuilt: Version,
        time: Duration,
    ) -> Result<(), String> {
        let are_some_apart = self.mutants.iter().any(|mutant| mutant.library != FOLDED);
        if are_some_apart
            && !self
                .confirm(test, &[(rebuilt, time)], &[REFERENCE])?
                .is_empty()
        {
            self.mutants.retain(|mutant| mutant.library == FOLDED);
            self.suite.left_out.push(format!(
                "`{}` tells two builds of the same solution apart, so wrong solutions that need a \
                 build of their own are not tried",
                self.suite.tests[test].name
            ));
        }
        Ok(())
    }

    fn run_on_mutants(&mut self, test: usize, is_folded: bool) -> Result<(), String> {
        let mut mutants = self.open_mutants();
        mutants.retain(|mutant| (mutant.library == FOLDED) == is_folded);
        let crate_index = self.suite.tests[test].crate_index;
        self.suite
            .build(mutants.iter().map(|mutant| (crate_index, mutant.library)))?;
        mutants.retain(|mutant| self.suite.can_run(test, *mutant));
        let runs: Vec<_> = mutants.iter().map(|mutant| (test, *mutant)).collect();
        let observations = self.suite.run(&runs, Sandbox::Shared)?;
        let mut suspects = Vec::new();
        for (mutant, observation) in mutants.into_iter().zip(observations) {
            if let Some(observation) = observation
                && !has_passed(&observation)
            {
                suspects.push((mutant, observation.elapsed));
            }
        }
        self.credit(test, &suspects)
    }

    fn repeat_quick_tests(&mut self) -> Result<(), String> {
        let mut time_left = TIME_FOR_REPEATS;
        for _ in 0..MAX_REPEATS {
            let mut tests = self.right_tests();
            tests.retain(|test| self.suite.tests[*test].time <= MAX_QUICK_TEST_TIME);
            let reserve = self.suite.budget.left().saturating_sub(time_left);
            let failing = self.suite.failing(&tests, &self.open_mutants(), reserve)?;
            time_left = self.suite.budget.left().saturating_sub(reserve);
            for (test, mutant) in failing {
                let is_new =
                    !self.found.contains_key(&mutant) && !self.tried.contains(&(test, mutant));
                if is_new && self.suite.tests[test].wrong.is_none() {
                    self.credit(test, &[(mutant, self.suite.tests[test].time)])?;
                }
            }
        }
        Ok(())
    }

    /// Credits a test with the `suspects` whose rejection is confirmed. Either all of them must be
    /// in the folded library, or none.
    fn credit(&mut self, test: usize, suspects: &[(Version, Duration)]) -> Result<(), String> {
        self.tried
            .extend(suspects.iter().map(|(mutant, _)| (test, *mutant)));
        // Where the mutants share a binary with correct solutions, all runs use that one.
        let is_folded = suspects.iter().all(|(it, _)| it.library == FOLDED);
        let correct = self.suite.versions.correct();
        let correct: Vec<Version> = correct
            .filter(|version| !is_folded || version.library == FOLDED)
            .collect();
        for mutant in self.confirm(test, suspects, &correct)? {
            self.found.insert(mutant, test);
        }
        Ok(())
    }

    /// Returns the `suspects` that the test rejects too reliably for luck. If it fails on a
    /// `correct` version meanwhile, it is disqualified.
    fn confirm(
        &mut self,
        test: usize,
        suspects: &[(Version, Duration)],
        correct: &[Version],
    ) -> Result<Vec<Version>, String> {
        let sandbox = if suspects.iter().all(|(it, _)| it.library == FOLDED) {
            Sandbox::Shared
        } else {
            Sandbox::Fresh
        };
        let times = suspects.iter().map(|(_, time)| *time);
        let mut confirmation = Confirmation::new(times, self.suite.tests[test].time);
        while !self.suite.is_cut_short {
            let round = confirmation.next_round(secret_draw);
            if round.is_empty() {
                break;
            }
            let runs = round.iter().map(|subject| match subject {
                Subject::Suspect(at) => (test, suspects[*at].0),
                Subject::Correct => (test, correct[secret_draw(correct.len())]),
            });
            let observations = self.suite.run(&runs.collect::<Vec<_>>(), sandbox)?;
            for (subject, observation) in round.into_iter().zip(observations) {
                match (subject, observation) {
                    (Subject::Suspect(at), Some(observation)) => {
                        confirmation.record(at, !has_passed(&observation))
                    }
                    (Subject::Correct, Some(observation)) if !has_passed(&observation) => {
                        let failure = self.suite.explain(test, &observation);
                        self.disqualify(
                            test,
                            format!("gives different results for the same code: {failure}"),
                        );
                        return Ok(Vec::new());
                    }
                    _ => {}
                }
            }
        }
        let confirmed = (0..suspects.len()).filter(|at| confirmation.is_confirmed(*at));
        Ok(confirmed.map(|at| suspects[at].0).collect())
    }
}
