//! Counts how many of ten default searches find each textbook mistake, and prints a table.

use std::process::ExitCode;

use testbed::sim::Search;

const SEEDS: u64 = 10;

fn main() -> ExitCode {
    println!("| Version | Failing searches | Runs per failure |\n|---|--:|--:|");
    let mut has_false_alarm = false;
    for version in real_bugs::textbook::versions() {
        let mut failures = 0;
        let mut runs = 0;
        for seed in 0..SEEDS {
            match (version.search)(seed, Search::default()) {
                Ok(summary) => runs += summary.explored.runs,
                Err(failure) => {
                    failures += 1;
                    runs += failure.runs.expect("a search counts its runs");
                }
            }
        }

        let runs_per_failure = runs
            .checked_div(failures)
            .map(|mean| mean.to_string())
            .unwrap_or_default();
        println!(
            "| {} | {failures}/{SEEDS} | {runs_per_failure} |",
            version.name
        );
        has_false_alarm |= version.is_correct && failures > 0;
    }

    if has_false_alarm {
        ExitCode::FAILURE
    } else {
        ExitCode::SUCCESS
    }
}
