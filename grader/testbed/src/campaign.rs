//! Fault campaigns: a reference is tried under every fault that its handout allows.
//!
//! A scenario runs the system once, and checks its guarantees from outside. At each step at which
//! something could go wrong, it asks an [`Injector`] whether something does. The [`Campaign`] runs
//! the scenario many times, in two ways. The *sweep* takes a fault-free run, and repeats it with
//! each possible fault at each step. The other runs have random faults.
//!
//! ```
//! use testbed::campaign::{Campaign, Fault, Injector};
//!
//! /// A client sends 1, 2 and 3 to a register, which keeps the greatest number.
//! fn three_writes(faults: &Injector) -> Result<(), String> {
//!     let mut register = 0;
//!     let mut late = Vec::new();
//!     for number in 1..=3 {
//!         match faults.at(format_args!("write {number}"), &[Fault::Delay]) {
//!             Some(_) => late.push(number),
//!             None => register = number.max(register),
//!         }
//!     }
//!     faults.stop();
//!     register = late.into_iter().fold(register, u32::max);
//!     if register != 3 {
//!         return Err(format!("the register holds {register}, expected 3"));
//!     }
//!     Ok(())
//! }
//!
//! let handout = "**Faults to survive.**\n\n- *Delay*: a write may arrive at any later time.";
//! Campaign::new(handout).scenario("three writes", 50, three_writes).run();
//! ```
//!
//! A [`Cluster`](crate::Cluster) asks the injector by itself: see
//! [`Cluster::run_with_faults`](crate::Cluster::run_with_faults).

mod model;
mod run;
mod search;

use std::sync::Arc;
use std::time::{Duration, Instant};

pub use run::REPLAY_VARIABLE;
use run::{Scenario, parse_run};
use search::Search;

pub use crate::faults::category::Fault;
pub use crate::faults::injector::{Injection, Injector};
use crate::random::seed::BASE_SEED_VARIABLE;
pub use crate::world::FaultLimits;

/// The environment variable that makes a campaign run for that many seconds, instead of its short,
/// fixed number of runs.
pub const SECONDS_VARIABLE: &str = "SPLITBRAIN_CAMPAIGN_SECONDS";

/// The scenarios of one exercise, and the faults that its handout allows.
pub struct Campaign<'a> {
    allowed_faults: Arc<[Fault]>,
    scenarios: Vec<Scenario<'a>>,
}

impl<'a> Campaign<'a> {
    /// Creates a campaign for the faults listed after `**Faults to survive.**` in `handout`. Each
    /// item begins with the names of [faults](Fault) and a colon: `- *Loss*, *delay*: …`.
    ///
    /// # Panics
    ///
    /// If the list is missing, or has an unknown name.
    #[must_use]
    #[track_caller]
    pub fn new(handout: &str) -> Self {
        match model::parse_faults(handout) {
            Ok(allowed_faults) => Self {
                allowed_faults: allowed_faults.into(),
                scenarios: Vec::new(),
            },
            Err(message) => panic!("{message}"),
        }
    }

    /// Adds a scenario, which the short campaign runs `short_runs` times. A run fails if it returns
    /// an error or panics.
    #[must_use]
    pub fn scenario(
        mut self,
        name: &'a str,
        short_runs: u64,
        script: impl Fn(&Injector) -> Result<(), String> + 'a,
    ) -> Self {
        let scenario = Scenario {
            name,
            short_runs,
            allowed_faults: self.allowed_faults.clone(),
            script: Box::new(script),
        };
        self.scenarios.push(scenario);
        self
    }

    /// Runs the campaign, and prints what it has covered. [`SECONDS_VARIABLE`] makes it long, and
    /// [`REPLAY_VARIABLE`] selects one run.
    ///
    /// # Panics
    ///
    /// If a run fails, or one of the handout's faults was never injected. The message shows the
    /// first failure of each scenario, after shrinking.
    #[track_caller]
    pub fn run(&self) {
        let result = match (
            std::env::var(REPLAY_VARIABLE),
            std::env::var(SECONDS_VARIABLE),
        ) {
            (Ok(run), _) => self.replay(&run),
            (_, Ok(seconds)) => parse_seconds(&seconds).and_then(|time| self.search(Some(time))),
            _ => self.search(None),
        };
        if let Err(report) = result {
            panic!("{report}");
        }
    }

    /// Makes each scenario's fixed number of runs with random faults, and replays each of them.
    ///
    /// # Panics
    ///
    /// If a replay differs from its run in a step, a note or the result.
    #[track_caller]
    pub fn assert_repeatable(&self) {
        for scenario in &self.scenarios {
            assert!(
                scenario.is_repeatable(),
                "the scenario `{}` depends on more than its seed and its faults; look for a \
                 `select!` without `biased`, a `watch` channel, the order of a `HashMap`, the real \
                 time or a random id",
                scenario.name
            );
        }
    }

    /// Makes each scenario's fixed number of runs, and continues until `time` is up, if given.
    pub(crate) fn search(&self, time: Option<Duration>) -> Result<(), String> {
        let base = std::env::var(BASE_SEED_VARIABLE).unwrap_or_default();
        println!("campaign with {BASE_SEED_VARIABLE}='{base}'");

        let began = Instant::now();
        let mut searches = Vec::new();
        for (index, scenario) in self.scenarios.iter().enumerate() {
            // The scenarios share the time equally.
            let share = (index + 1) as f64 / self.scenarios.len() as f64;
            let has_time = || time.is_some_and(|time| began.elapsed() < time.mul_f64(share));
            let mut search = Search::new(scenario);
            while search.failure.is_none() && (search.runs() < scenario.short_runs || has_time()) {
                search.make_next_run();
            }
            println!("{search}");
            searches.push(search);
        }

        let failures: Vec<_> = searches
            .iter()
            .filter_map(|search| search.failure.as_deref())
            .collect();
        if !failures.is_empty() {
            return Err(failures.join("\n\n"));
        }

        // A pass says nothing about a fault that never happened.
        let was_injected = |fault| {
            searches
                .iter()
                .any(|search| search.injected.contains_key(fault))
        };
        match self
            .allowed_faults
            .iter()
            .find(|fault| !was_injected(*fault))
        {
            Some(fault) => Err(format!(
                "the handout lists the fault `{fault}`, but no run has injected it; make it \
                 possible at a step of a scenario"
            )),
            None => Ok(()),
        }
    }

    pub(crate) fn replay(&self, text: &str) -> Result<(), String> {
        let unknown = || {
            format!(
                "{REPLAY_VARIABLE} is `{text}`, which is not a run of this campaign; copy the \
                 value from the failure's last line"
            )
        };
        let (name, seed, strikes) = parse_run(text).ok_or_else(unknown)?;
        let scenario = self
            .scenarios
            .iter()
            .find(|scenario| scenario.name == name)
            .ok_or_else(unknown)?;
        let run = scenario.replay(seed, strikes);
        match run.result {
            Ok(()) => Ok(()),
            Err(_) => Err(scenario.report(&run)),
        }
    }
}

fn parse_seconds(text: &str) -> Result<Duration, String> {
    let seconds = text.trim().parse::<u32>().map_err(|_| {
        format!("{SECONDS_VARIABLE} is `{text}`, expected a whole number of seconds, such as 600")
    })?;
    Ok(Duration::from_secs(seconds.into()))
}
