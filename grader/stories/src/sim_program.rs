//! The command line of a [`Sim`]. It searches and replays by itself, and leaves `play` to
//! [`Program`].

use std::path::PathBuf;
use std::process::ExitCode;

use testbed::Origin;
use testbed::rerun::{self, Fact};
use testbed::sim::{Search, Service, Sim, Summary};

use crate::program::Program;
use crate::{playable_sim, words};

const HELP: &str = "\
This program tests a protocol on a simulated cluster. It takes these arguments:

  (none)                  Search for a run that breaks a guarantee
  SEED                    Repeat the run with this seed, which a report has printed
  [SEED] --all            Also print every event of the failing run
  play                    Control the network yourself, at a prompt
  play --web [--port N]   Watch and control the cluster in the browser
  play --seed SEED [--web [--port N]]
                          Take over a failing run just before its last step
  test [GAME]             Run the games that you have saved in `play`, or one of them
  why [GAME]              List the saved games, or show one step by step

Exit codes: 0 no failure was found; 1 a run failed; 2 the arguments are wrong.";

/// Turns a [`Sim`] into a program that searches for a failing run, replays a seed, and offers
/// `play` in the terminal and in the browser. Start the program with `--help` to see its arguments.
///
/// The whole program can be `fn main() -> ExitCode { stories::run(my_crate::sim) }`.
pub fn run<S: Service>(sim: impl FnOnce() -> Sim<S>) -> ExitCode {
    let arguments: Vec<_> = std::env::args_os()
        .skip(1)
        .map(|argument| argument.to_string_lossy().into_owned())
        .collect();
    let arguments: Vec<_> = arguments.iter().map(String::as_str).collect();
    if let ["play" | "frames" | "test" | "why", ..] = arguments[..]
        && !asks_for_help(&arguments)
    {
        // Cargo sets this variable. Without it, `play --web` cannot rebuild the program when the
        // page is reloaded.
        let package = std::env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
        return Program::standalone(playable_sim::protocol(sim()), package).main();
    }
    let (code, text) = answer(&sim(), &arguments);
    rerun::end_of_runs();
    match code {
        2 => eprintln!("error: {text}"),
        _ => println!("{}", text.trim_end()),
    }
    ExitCode::from(code)
}

fn asks_for_help(arguments: &[&str]) -> bool {
    arguments
        .iter()
        .any(|argument| ["--help", "-h", "help"].contains(argument))
}

/// Returns the exit code and the output for any command other than `play`.
pub(crate) fn answer<S: Service>(sim: &Sim<S>, arguments: &[&str]) -> (u8, String) {
    let words: Vec<_> = arguments
        .iter()
        .filter(|argument| **argument != "--all")
        .collect();
    let search = match words[..] {
        _ if asks_for_help(arguments) => return (0, HELP.to_owned()),
        [] => Search::default(),
        [seed] if !seed.starts_with('-') => match words::seed(seed) {
            Ok(seed) => Search::Seed(seed),
            Err(error) => return (2, error),
        },
        _ => {
            return (
                2,
                format!("cannot understand `{}`\n\n{HELP}", arguments.join(" ")),
            );
        }
    };
    let result = sim.search_quietly(search);
    if let Err(failure) = &result
        && let (Origin::Seed(seed), true) = (failure.origin, failure.repeatable)
    {
        rerun::note(Fact::Seed(seed));
    }
    match result {
        Ok(summary) => (0, format!("{}\n{summary}", headline(search, &summary))),
        Err(failure) if words.len() < arguments.len() => (1, format!("{failure:#}")),
        Err(failure) => (1, failure.to_string()),
    }
}

/// Says what a search without a failure has shown, and no more than that.
fn headline(search: Search, summary: &Summary) -> String {
    let made = summary.explored.runs;
    let runs = match search {
        Search::Runs(planned) if made < planned => {
            return format!(
                "The search ran out of time after {made} of {planned} runs, none of which failed. \
                 `cargo test` makes all of them."
            );
        }
        Search::Seed(_) => "the run with this seed".to_owned(),
        _ => format!("{made} runs with random faults"),
    };
    if summary.warnings().is_empty() {
        format!("Every guarantee holds in {runs}.")
    } else {
        format!("No failure was found in {runs}, but there are warnings.")
    }
}
