//! `cargo xtask replay sharded-store [SEED]`: the scenarios of all stages, up to the first that
//! fails.

use std::cell::RefCell;
use std::process::ExitCode;

use spacetime::measurement::HEADING;
use spacetime::phrase::seed_line;
use testbed::{ms, parse_seed, rerun, seed_for};

use crate::simulation::node::Node;
use crate::simulation::outage::plan_with_outage;
use crate::simulation::plan::Plan;
use crate::simulation::random::random_plan;
use crate::simulation::scenarios::{self, Stage};
use crate::simulation::search::{Judge, search};
use crate::simulation::sweep::{echoes, outages, sweep};
use crate::simulation::{availability, costs};

/// How many runs with random faults are tried in each stage if no seed is given.
const RANDOM_RUNS: u64 = 400;
/// How many of the random runs are repeated with a second replica of each group.
const REPLICATED_RUNS: usize = 20;

/// The arguments are `[SEED] [--all]`. It exits with 1 if a scenario fails.
pub(crate) fn main() -> ExitCode {
    let words: Vec<_> = std::env::args()
        .skip(1)
        .filter(|word| word != "--all")
        .collect();
    let seeds = match words.as_slice() {
        [] => Some(default_seeds()),
        [seed] => parse_seed(seed).map(|seed| vec![seed]),
        _ => None,
    };
    let Some(seeds) = seeds else {
        let typed = words.join(" ");
        println!(
            "error: `{typed}` is not a seed; copy it from your report, such as 0x5f3c9a10d2e4b687"
        );
        return ExitCode::from(2);
    };

    let outcome = run_all(&seeds);
    rerun::end_of_runs();
    let (Ok(text) | Err(text)) = &outcome;
    println!("{}", text.trim_end());
    ExitCode::from(u8::from(outcome.is_err()))
}

fn default_seeds() -> Vec<u64> {
    (0..RANDOM_RUNS)
        .map(|run| seed_for(&format!("replay {run}")).as_u64())
        .collect()
}

fn run(name: &str, plans: &[Plan], judge: Judge<'_, Node>) -> Result<(), String> {
    search(plans, judge).map_err(|(report, _)| format!("── fails in {name} ──\n{report}"))
}

/// Like [`run`], for plans that can be drawn again from their seed.
fn run_seeded(name: &str, plans: &[Plan], judge: Judge<'_, Node>) -> Result<(), String> {
    search(plans, judge).map_err(|(report, seed)| {
        rerun::note(rerun::Fact::Seed(seed));
        let seed = seed_line(format_args!("{seed:#018x}"));
        format!("── fails in {name} ──\n{report}\n{seed}")
    })
}

/// Returns the text to print: the design's costs, or the report of the first failure.
fn run_all(seeds: &[u64]) -> Result<String, String> {
    for (number, stage) in (1..).zip(Stage::ALL) {
        run_stage(number, stage, seeds)?;
    }

    let plans: Vec<Plan> = seeds.iter().map(|seed| plan_with_outage(*seed)).collect();
    run_seeded("stage 5, during an outage", &plans, &availability::check)?;
    let costs = measure_costs(seeds[0])?;
    Ok(format!(
        "All scenarios pass. A grade tries other seeds and more scenarios.\n{HEADING}\n{costs}"
    ))
}

fn run_stage(number: usize, stage: Stage, seeds: &[u64]) -> Result<(), String> {
    let seed = seeds[0];
    let finish: Judge<'_, Node> = &|run| run.finish();
    let name = |kind| format!("stage {number}, {kind}");

    let script = scenarios::script(stage, seed);
    run(&name("with one fault"), &sweep(&script, ms(0)), finish)?;
    run(&name("with repeated messages"), &echoes(&script), finish)?;
    for plan in scenarios::interruptions(stage, seed) {
        let plans = outages(&plan, scenarios::INTERRUPTED);
        run(&name("with a long outage"), &plans, finish)?;
    }

    let mut plans: Vec<_> = seeds.iter().map(|seed| random_plan(stage, *seed)).collect();
    run_seeded(&name("with random faults"), &plans, finish)?;
    plans.truncate(REPLICATED_RUNS);
    for plan in &mut plans {
        plan.layout.encodes = true;
    }
    run(&name("with two replicas of each group"), &plans, finish)?;

    if stage.has_moves() {
        let plans = sweep(&scenarios::departure(stage, seed), ms(0));
        run(&name("with a group that is switched off"), &plans, finish)?;
    }
    Ok(())
}

/// Returns one line for each measured cost, and checks that the store becomes idle afterwards.
fn measure_costs(seed: u64) -> Result<String, String> {
    let lines = RefCell::new(String::new());
    run("stage 5", &[costs::plan(seed)], &|run| {
        let mut text = String::new();
        for groups in 1..=3 {
            let cost = costs::of_transaction(run, groups)?;
            text += &format!("  {}\n", costs::compare_transaction(groups, cost));
        }
        text += &format!("  {}\n", costs::compare_move(costs::of_move(run)?));
        lines.replace(text);
        costs::wait_until_idle(run, costs::LONG_SILENCE)
    })?;
    Ok(lines.into_inner())
}
