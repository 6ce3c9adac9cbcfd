//! One student's tests, which are compiled against each library when they first need it.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use processes::parallel;
use sandbox::Observation;
use source::deep_stack::on_a_deep_stack;
use source::resolve_path;
use verdict::fair_time::Budget;

use super::crates::TestCrate;
use super::libtest::{Sandbox, explain};
use super::program::{Builder, Program};
use super::versions::{FOLDED, Version, Versions};

/// Bounds on the work that one student can cause.
const MAX_TESTS: usize = 200;
const TIME_LIMIT: Duration = Duration::from_secs(600);

pub(super) struct Test {
    pub(super) crate_index: usize,
    /// The test's name in libtest.
    pub(super) path: String,
    /// The test's name in reports.
    pub(super) name: String,
    /// The reason why the test was disqualified, if it was.
    pub(super) wrong: Option<String>,
    /// How long it takes on the reference.
    pub(super) time: Duration,
}

pub(super) struct Suite<'a> {
    builder: Builder<'a>,
    pub(super) versions: &'a Versions,
    jobs: usize,
    crates: Vec<TestCrate>,
    /// The test programs by crate and library index. `None` means that nothing compiled.
    programs: BTreeMap<(usize, usize), Option<Program>>,
    /// The tests, ordered by file and line.
    pub(super) tests: Vec<Test>,
    pub(super) left_out: Vec<String>,
    /// No build or test starts once this has run out.
    pub(super) budget: Budget,
    /// Whether the time limit caused any build or test to be skipped.
    pub(super) is_cut_short: bool,
}

impl<'a> Suite<'a> {
    /// Builds `crates` against the reference, and lists their tests.
    pub(super) fn new(
        builder: Builder<'a>,
        versions: &'a Versions,
        crates: Vec<TestCrate>,
        jobs: usize,
    ) -> Result<Self, String> {
        let mut suite = Self {
            builder,
            versions,
            jobs,
            crates,
            programs: BTreeMap::new(),
            tests: Vec::new(),
            left_out: Vec::new(),
            budget: Budget::until(Instant::now() + TIME_LIMIT),
            is_cut_short: false,
        };
        suite.build((0..suite.crates.len()).map(|index| (index, FOLDED)))?;
        for index in 0..suite.crates.len() {
            suite.add_tests(index)?;
        }
        let running = suite.tests.iter_mut().filter(|test| test.wrong.is_none());
        for test in running.skip(MAX_TESTS) {
            test.wrong = Some(format!("comes after the first {MAX_TESTS} tests"));
        }
        Ok(suite)
    }

    fn add_tests(&mut self, crate_index: usize) -> Result<(), String> {
        let Some(program) = self.program(crate_index, FOLDED) else {
            return Ok(());
        };
        let ignored = self
            .builder
            .libtest
            .list(&program.binary, true)?
            .unwrap_or_default();
        let sources = &self.crates[crate_index];
        let mut paths = program.tests.clone();
        paths.sort_by_cached_key(|path| sources.place_of(path));
        self.tests.extend(paths.into_iter().map(|path| {
            Test {
                crate_index,
                name: sources.name_of(&path),
                wrong: ignored
                    .contains(&path)
                    .then(|| "has `#[ignore]`, so `cargo test` does not run it".to_owned()),
                path,
                time: Duration::ZERO,
            }
        }));
        Ok(())
    }

    /// Builds the pairs of a crate and a library that are not built yet.
    pub(super) fn build(
        &mut self,
        pairs: impl Iterator<Item = (usize, usize)>,
    ) -> Result<(), String> {
        let mut pairs: Vec<_> = pairs
            .filter(|pair| !self.programs.contains_key(pair))
            .collect();
        pairs.sort_unstable();
        pairs.dedup();
        let built = self.run_until_time_limit(&pairs, |suite, &(index, library)| {
            let mut sources = suite.crates[index].clone();
            let mut left_out = Vec::new();
            let library = &suite.versions.libraries[library];
            let program = on_a_deep_stack(|| {
                suite
                    .builder
                    .build(library, &mut sources, &mut left_out, &suite.budget)
            });
            Ok((
                program.map_err(|error| error.to_string())??,
                sources,
                left_out,
            ))
        })?;
        for (pair, built) in pairs.into_iter().zip(built) {
            let Some((program, sources, left_out)) = built else {
                continue;
            };
            self.programs.insert(pair, program);
            // Report only the errors against the reference. Others could reveal a mutant's code.
            if pair.1 == FOLDED {
                self.crates[pair.0] = sources;
                self.left_out.extend(left_out);
            }
        }
        Ok(())
    }

    fn program(&self, crate_index: usize, library: usize) -> Option<&Program> {
        self.programs.get(&(crate_index, library))?.as_ref()
    }

    /// Whether the test is built, and compiles, with this version.
    pub(super) fn can_run(&self, test: usize, version: Version) -> bool {
        let test = &self.tests[test];
        let program = self.program(test.crate_index, version.library);
        program.is_some_and(|program| program.tests.contains(&test.path))
    }

    /// Runs each test in its own process, with `None` as the result once time is up. All of them
    /// must be [able to run](Self::can_run).
    pub(super) fn run(
        &mut self,
        runs: &[(usize, Version)],
        sandbox: Sandbox,
    ) -> Result<Vec<Option<Observation>>, String> {
        self.run_until_time_limit(runs, |suite, &(test, version)| {
            let test = &suite.tests[test];
            let program = suite
                .program(test.crate_index, version.library)
                .expect("the test can run");
            let libtest = suite.builder.libtest;
            suite
                .budget
                .spend(|| libtest.run_test(&program.binary, version.number, &test.path, sandbox))
        })
    }

    /// Runs `tests` on each of the `versions`, a process for each crate, and returns the pairs that
    /// fail. No process is begun once the budget is down to `reserve`.
    pub(super) fn failing(
        &self,
        tests: &[usize],
        versions: &[Version],
        reserve: Duration,
    ) -> Result<Vec<(usize, Version)>, String> {
        let crates =
            tests.chunk_by(|a, b| self.tests[*a].crate_index == self.tests[*b].crate_index);
        let runs = crates.flat_map(|tests| versions.iter().map(move |version| (tests, *version)));
        let failing = parallel::map(self.jobs, runs, |(tests, version)| {
            let program = self.program(self.tests[tests[0]].crate_index, version.library);
            if self.budget.left() <= reserve {
                return Ok(Vec::new());
            }
            let Some(program) = program else {
                return Ok(Vec::new());
            };
            let paths: Vec<&str> = tests
                .iter()
                .map(|test| self.tests[*test].path.as_str())
                .collect();
            let libtest = self.builder.libtest;
            let failed = self
                .budget
                .spend(|| libtest.failing(&program.binary, version.number, &paths))?;
            let failed = tests
                .iter()
                .filter(|test| failed.contains(&self.tests[**test].path));
            Ok(failed.map(|test| (*test, version)).collect())
        });
        let failing: Result<Vec<Vec<_>>, String> = failing.into_iter().collect();
        Ok(failing?.concat())
    }

    /// Explains why a test failed, and where in the student's files.
    pub(super) fn explain(&self, test: usize, seen: &Observation) -> String {
        let test = &self.tests[test];
        let sources = &self.crates[test.crate_index];
        let (file, line) = sources.place_of(&test.path);
        let is_own = |file: &str| {
            resolve_path("", file).is_some_and(|path| sources.files.contains_key(&path))
        };
        explain(seen, is_own, &format!("{file}:{line}"))
    }

    /// Runs `work` on the `tasks` in parallel. A task that could not start in time yields `None`.
    fn run_until_time_limit<T: Sync, R: Send>(
        &mut self,
        tasks: &[T],
        work: impl Fn(&Self, &T) -> Result<R, String> + Sync,
    ) -> Result<Vec<Option<R>>, String> {
        let suite = &*self;
        let results = parallel::run(
            self.jobs.min(tasks.len()),
            tasks,
            || (),
            |(), task, queue| {
                let result = (!suite.budget.left().is_zero()).then(|| work(suite, task));
                result.transpose().inspect_err(|_| queue.stop())
            },
        );
        let results: Vec<Option<R>> = results.into_iter().collect::<Result<_, _>>()?;
        self.is_cut_short |= results.iter().any(Option::is_none);
        Ok(results)
    }
}

/// Describes the time limit, for use in messages.
pub(super) fn time_limit() -> String {
    format!(
        "the {} minutes allowed for all tests together",
        TIME_LIMIT.as_secs() / 60
    )
}
