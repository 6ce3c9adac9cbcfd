//! Measures how quickly the simulator finds published bugs in real libraries. README.md has the
//! method and the results.

#![allow(
    clippy::duplicate_mod,
    reason = "one adapter serves two versions of its library"
)]

mod bugs;
mod omnipaxos;

#[path = "."]
mod buggy {
    use {foca_buggy as foca_crate, yrs_buggy as yrs_crate};
    pub mod foca;
    pub mod yrs;
}

#[path = "."]
mod fixed {
    use {foca_fixed as foca_crate, yrs_fixed as yrs_crate};
    pub mod foca;
    pub mod yrs;
}

use std::num::NonZeroU32;
use std::process::ExitCode;
use std::time::Duration;

use lexopt::prelude::*;
use real_bugs::search::{BATCH, Plan};
use real_bugs::table::{self, Row};

use bugs::{BUGS, Bug};

const DEFAULT_MAX_RUNS: u32 = 50_000;

const USAGE: &str = "\
usage: cargo run --release -- [BUG...] [OPTION...]

  BUG              searches only for this bug, which is a number from 1 to 7
  --seeds N        searches with N seeds (default: 10)
  --first-seed N   starts with this seed (default: 0)
  --seconds N      ends a search after N seconds
  --runs N         ends a search after N runs (default: 50000, unless --seconds is given)
  --report         prints the report of each bug that is found
  --no-controls    leaves out the fixed versions";

struct Options {
    bugs: Vec<&'static Bug>,
    seeds: u32,
    /// The plan for the first seed. The searches with the other seeds have the same limits.
    first_plan: Plan,
    prints_reports: bool,
    runs_controls: bool,
}

/// Parses the value of the current option as a number above zero.
fn parse_positive(parser: &mut lexopt::Parser) -> Result<u32, lexopt::Error> {
    let number: NonZeroU32 = parser.value()?.parse()?;
    Ok(number.get())
}

fn parse_options() -> Result<Options, lexopt::Error> {
    let mut options = Options {
        bugs: Vec::new(),
        seeds: 10,
        first_plan: Plan {
            seed: 0,
            max_time: Duration::MAX,
            max_runs: u32::MAX,
        },
        prints_reports: false,
        runs_controls: true,
    };

    let mut parser = lexopt::Parser::from_env();
    while let Some(argument) = parser.next()? {
        match argument {
            Value(value) => {
                let number: usize = value.parse()?;
                let bug = BUGS
                    .iter()
                    .find(|bug| bug.number == number)
                    .ok_or(format!("there is no bug {number}"))?;
                options.bugs.push(bug);
            }
            Long("seeds") => options.seeds = parse_positive(&mut parser)?,
            Long("first-seed") => options.first_plan.seed = parser.value()?.parse()?,
            Long("seconds") => {
                let seconds = parse_positive(&mut parser)?;
                options.first_plan.max_time = Duration::from_secs(seconds.into());
            }
            Long("runs") => options.first_plan.max_runs = parse_positive(&mut parser)?,
            Long("report") => options.prints_reports = true,
            Long("no-controls") => options.runs_controls = false,
            Long("help") | Short('h') => {
                println!("{USAGE}");
                std::process::exit(0);
            }
            _ => return Err(argument.unexpected()),
        }
    }

    // The default limit applies only if neither `--seconds` nor `--runs` has set one.
    if options.first_plan.max_time == Duration::MAX && options.first_plan.max_runs == u32::MAX {
        options.first_plan.max_runs = DEFAULT_MAX_RUNS;
    }
    Ok(options)
}

/// Searches for the bug with each seed, and prints the progress to the standard error stream.
fn measure(bug: &Bug, options: &Options) -> Row {
    let Bug { number, title, .. } = *bug;
    let mut searches = Vec::new();
    let mut controls = Vec::new();
    for offset in 0..options.seeds {
        let seed = options.first_plan.seed.wrapping_add(offset);
        let plan = Plan {
            seed,
            ..options.first_plan
        };
        let outcome = (bug.search)(plan);

        let result = if outcome.finding.is_some() {
            "found"
        } else {
            "not found"
        };
        let runs = outcome.runs;
        let seconds = outcome.time.as_secs_f64();
        eprintln!("bug {number}, seed {seed}: {result} after {runs} runs and {seconds:.2} s");
        if options.prints_reports
            && let Some(finding) = &outcome.finding
        {
            println!("{}", finding.report);
        }

        if options.runs_controls {
            // The control completes every batch that the search began, so it includes the run that
            // showed the bug.
            let control = (bug.control)(Plan {
                max_time: Duration::MAX,
                max_runs: outcome.batches * BATCH,
                ..plan
            });
            if let Some(finding) = &control.finding {
                println!("The control of bug {number} failed:\n{}", finding.report);
            }
            controls.push(control);
        }
        searches.push(outcome);
    }

    Row {
        number,
        title,
        searches,
        controls,
    }
}

fn main() -> ExitCode {
    let options = match parse_options() {
        Ok(options) => options,
        Err(error) => {
            eprintln!("error: {error}\n\n{USAGE}");
            return ExitCode::from(2);
        }
    };

    let bugs: Vec<&Bug> = if options.bugs.is_empty() {
        BUGS.iter().collect()
    } else {
        options.bugs.clone()
    };
    let rows: Vec<Row> = bugs.into_iter().map(|bug| measure(bug, &options)).collect();
    println!("{}", table::HEADING);
    for row in &rows {
        println!("{row}");
    }

    // The full benchmark may miss one bug, but every bug named on the command line must be found.
    let max_missed = if options.bugs.is_empty() { 1 } else { 0 };
    let missed = table::missed_targets(&rows, max_missed);
    if missed.is_empty() {
        println!("\nThese results meet the targets.");
        return ExitCode::SUCCESS;
    }
    println!("\n{}", missed.join("\n"));
    ExitCode::FAILURE
}
