//! A search: many runs, until one of them breaks a guarantee.

use std::time::{Duration, Instant};

use spacetime::failure::Kind;

use super::Sim;
use super::report::FailedRun;
use super::run::{Plan, Run};
use super::seed::RunSeed;
use super::service::Service;
use super::summary::Summary;
use super::warning::Warning;
use super::watchdog::{Activity, Watchdog, print_uncaptured, test_name_prefix};
use crate::random::Random;
use crate::random::seed::seed_for;
use crate::report::failure::{Broken, Failure, Origin};
use crate::rerun::{self, Task};
use crate::search::cluster::Explored;
use crate::search::shrink::unshrunk_failure;

const DEFAULT_RUNS: u32 = 3_000;
/// One run in this many is made twice, to check that it depends only on its seed.
const REPEAT_INTERVAL: u32 = 25;

/// How [`Sim::search`] looks for a failing run. The default is the search that [`Sim::check`]
/// makes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Search {
    /// Makes this many runs with random faults.
    Runs(u32),
    /// Makes runs with random faults until this much real time has passed.
    For(Duration),
    /// Makes one run without faults, and then repeats it with each kind of fault at each of its
    /// steps. Only the first half of the [duration](Sim::duration) is covered, and clock faults are
    /// left out.
    EveryStep,
    /// Repeats the run whose seed a report has printed.
    Seed(u64),
}

impl Default for Search {
    fn default() -> Self {
        Self::Runs(DEFAULT_RUNS)
    }
}

impl<S: Service> Sim<S> {
    /// Makes 3,000 runs with random faults, and prints what they tried. This is all that a
    /// `#[test]` has to call. [`check_in_parallel`](super::check_in_parallel) does the same on all
    /// cores.
    ///
    /// # Panics
    ///
    /// With the report, if the [search](Self::search) fails.
    #[track_caller]
    pub fn check(&self) {
        if let Err(failure) = self.search(Search::default()) {
            panic!("{failure}");
        }
    }

    /// Looks for a run that breaks a guarantee, or in which your code panics. If there is none,
    /// prints a [`Summary`] to the standard error stream.
    ///
    /// If one call of your code takes more than 10 s, this prints the run's seed and ends the
    /// process. The environment variable `SPLITBRAIN_STEP_SECONDS` changes that limit.
    ///
    /// # Errors
    ///
    /// A failing run, shrunk to the faults and requests that it needs. A search also fails if it
    /// made no run, if a kind of request had no response to check for linearizability, or if it
    /// never reached a situation that [`sometimes`](Self::sometimes) names. For [`Search::Seed`],
    /// only the run itself can fail.
    ///
    /// # Panics
    ///
    /// If more than a tenth of the runs have a history that is too hard to check for
    /// linearizability.
    pub fn search(&self, search: Search) -> Result<Explored, Box<Failure>> {
        self.search_quietly(search)
            .map(|summary| print_summary(search, &summary))
    }

    /// Makes the same search as [`search`](Self::search), but returns the summary instead of
    /// printing it.
    ///
    /// # Errors
    ///
    /// The failure that [`search`](Self::search) would return.
    pub fn search_quietly(&self, search: Search) -> Result<Summary, Box<Failure>> {
        let activity = Activity::default();
        let _watchdog = Watchdog::start(vec![activity.clone()]);

        // `cargo xtask replay` starts the program a second time, to show only the run that failed.
        let replay = rerun::Search::begin();
        let result = match replay.task() {
            Task::Search => {
                let mut plans = (1..)
                    .zip(self.plans(search, &activity))
                    .take_while(|_| !rerun::is_out_of_time());
                self.make_runs(&mut plans, &activity)
                    .map_err(|failed| self.report(*failed, &mut plans, &activity))
                    .and_then(|summary| self.measure_cost(search, summary, &activity))
            }
            Task::Skip => Ok(Summary::default()),
            Task::Only(description) => self
                .show_run(description, &activity)
                .map(|()| Summary::default()),
        };
        let has_searched = replay.task() == Task::Search;
        replay.end(result.is_err());
        if has_searched {
            self.check_coverage(search, result?)
        } else {
            result
        }
    }

    /// Lists the runs of a search.
    pub(super) fn plans(
        &self,
        search: Search,
        activity: &Activity,
    ) -> Box<dyn Iterator<Item = Plan>> {
        let mut random = Random::from_seed(self.seed.unwrap_or_else(|| seed_for("sim").as_u64()));
        let mut next_plan = move || Plan::new(RunSeed::new(random.next()));
        match search {
            Search::Runs(count) => Box::new((0..count).map(move |_| next_plan())),
            Search::For(time) => {
                let began = Instant::now();
                Box::new(
                    std::iter::repeat_with(next_plan).take_while(move |_| began.elapsed() < time),
                )
            }
            Search::EveryStep => Box::new(
                self.every_step_plans(next_plan().seed, activity)
                    .into_iter(),
            ),
            Search::Seed(seed) => Box::new(std::iter::once(self.plan_of(seed, activity))),
        }
    }

    /// Returns the run that a printed seed stands for.
    pub(super) fn plan_of(&self, seed: u64, activity: &Activity) -> Plan {
        let seed = RunSeed::from_u64(seed);
        if let Some(number) = seed.fault_number
            && let Some(plan) = self
                .every_step_plans(seed, activity)
                .into_iter()
                .nth(number)
        {
            return plan;
        }
        Plan::new(seed)
    }

    /// Makes runs until one fails. Each plan comes with its number in the search, counted from 1.
    pub(super) fn make_runs(
        &self,
        plans: &mut dyn Iterator<Item = (u32, Plan)>,
        activity: &Activity,
    ) -> Result<Summary, Box<FailedRun>> {
        let mut summary = Summary::new(self);
        for (number, plan) in plans {
            if plan.has_unknown_seed() {
                summary.warn(Warning::UnknownSeed, None);
            }

            plan.save_for_replay();
            let mut run = Run::new(self, plan.clone(), activity);
            let mut outcome = run.execute();

            // The repeats begin with run 2, so that a single seed prints its output only once.
            if outcome.broken.is_none() && number % REPEAT_INTERVAL == 2 {
                let mut second = Run::new(self, plan.clone(), activity);
                outcome = second.execute();
                if !second.is_same_as(&run) {
                    run.environment.warn(Warning::Unrepeatable);
                }
            }

            if let Some(broken) = outcome.broken.take().or_else(|| plan.broke_earlier.clone()) {
                return Err(Box::new(FailedRun {
                    number,
                    plan,
                    broken,
                    steps: outcome.steps,
                }));
            }
            summary.add_run(&run, &outcome);
            activity.count_passed_run();
        }
        Ok(summary)
    }

    /// Decides whether a search in which no run failed has tested enough to pass, and completes
    /// its summary.
    pub(super) fn check_coverage(
        &self,
        search: Search,
        mut summary: Summary,
    ) -> Result<Summary, Box<Failure>> {
        // Neither a single run nor an interrupted search is expected to cover everything.
        if matches!(search, Search::Seed(_)) || rerun::is_out_of_time() {
            return Ok(summary);
        }

        let Explored {
            runs, undecided, ..
        } = summary.explored;
        assert!(
            undecided <= runs.div_ceil(10) && (undecided == 0 || undecided < runs),
            "in {undecided} of {runs} runs, the history was too hard to check for \
             linearizability; lower `max_requests`, use `keyed_by` if each request touches only \
             one key, or use a model in which the order of the requests leads to fewer states"
        );

        summary.warn_about_gaps(self);
        let Some((rule, message)) = self.missing_coverage(&summary) else {
            return Ok(summary);
        };
        Err(Box::new(Failure {
            origin: Origin::Search,
            runs: Some(runs),
            explanation: format!("what the search tried:\n{summary}"),
            ..unshrunk_failure(Broken::of_kind(Kind::Unreached, rule, message), 0)
        }))
    }

    /// Returns something that the search should have tested but did not, and advice about it.
    fn missing_coverage<'a>(&self, summary: &'a Summary) -> Option<(&'a str, String)> {
        if summary.explored.runs == 0 {
            return Some((
                "the search makes a run",
                "nothing was tested; allow more runs or more time".to_owned(),
            ));
        }
        if summary.checks_linearizability && !summary.has_response() {
            let advice = if self.generators.is_empty() {
                "there are no clients, so linearizability was not tested; add some with `request`"
            } else {
                "no client ever got a response, so linearizability was not tested; check that \
                 your nodes reach `io.respond`"
            };
            return Some(("some request is answered", advice.to_owned()));
        }
        if summary.checks_linearizability
            && let Some(requests) = summary.never_answered()
        {
            let advice = format!(
                "none of the {requests} got a response, so their linearizability was not tested; \
                 check that your nodes reach `io.respond` for them, or add `retry_after` to get a \
                 report of a run in which one is stuck"
            );
            return Some(("each kind of request is answered", advice));
        }
        let (name, _) = summary.situations.iter().find(|(_, runs)| *runs == 0)?;
        let advice = "no run reached this situation; check that your requests, faults and \
                      timeouts allow it, or make more runs";
        Some((name, advice.to_owned()))
    }
}

/// Prints the summary of a passing search, and returns its figures. A single seed is worth a
/// summary only if it has warnings.
pub(super) fn print_summary(search: Search, summary: &Summary) -> Explored {
    if !matches!(search, Search::Seed(_)) || !summary.warnings().is_empty() {
        print_uncaptured(
            format!("{}no failure was found\n{summary}", test_name_prefix()).trim_end(),
        );
    }
    summary.explored
}
