//! The hidden tests of the sharded store.
//!
//! Students design their own protocol, so no test compares with the reference or looks inside a
//! message. A test builds a list of plans, each with requests and faults. The code in `simulation/`
//! runs them and checks what the clients are told.
//!
//! Each criterion has one file. In the order of the handout's stages, they are `one_group`,
//! `moving_shards`, `across_groups`, `both_together`, `availability_and_budgets` and `real_raft`.
//! The helper `member` runs the store on Raft for the last stage.
//!
//! The helpers below derive their seeds from the `test` argument, so changing it changes the runs.

// generated: modules
mod across_groups;
mod availability_and_budgets;
mod both_together;
mod member;
mod moving_shards;
mod one_group;
mod real_raft;
// end generated

#[allow(dead_code, reason = "`replay` and `play` use more of the simulation")]
#[path = "../simulation/mod.rs"]
mod simulation;

use spacetime::phrase::seed_line;
use testbed::{Random, ms, seed_for};

use crate::Request;
use simulation::layout::Layout;
use simulation::node::{Host, Node};
use simulation::plan::{Call, Plan};
use simulation::random::{is_long, random_plan};
use simulation::scenarios::{self, Stage};
use simulation::search::{Judge, search};
use simulation::sweep::{echoes, long_outages, outages, sweep};

/// This many random runs usually fit into the steps that one search may take.
const RUNS_OF_A_SEARCH: usize = 300;
/// How many random runs with long faults [`check_outages`] tries.
const LONG_RUNS: usize = 40;
/// How many random runs [`check_replicas`] tries.
const REPLICATED_RUNS: usize = 25;
/// Calls that start less than this far apart are likely to run concurrently.
const OVERLAP_MS: u64 = 60;

/// Runs the plans, and panics with the report of the first one that `judge` rejects.
#[track_caller]
fn check_with<P: Host>(plans: &[Plan], judge: Judge<'_, P>) {
    if let Err((report, _)) = search(plans, judge) {
        panic!("{report}");
    }
}

/// Runs the plans, and checks that every request gets a correct answer in time.
#[track_caller]
fn check(plans: &[Plan]) {
    check_with::<Node>(plans, &|run| run.finish());
}

/// Tries a fault at each step, and all messages twice.
#[track_caller]
fn check_every_step(plan: &Plan) {
    check(&sweep(plan, ms(0)));
    check(&echoes(plan));
}

/// Tries an outage of ten seconds at each step of a request, and then random runs with long faults.
#[track_caller]
fn check_outages(test: &str, stage: Stage) {
    for plan in scenarios::interruptions(stage, seed(test)) {
        check(&outages(&plan, scenarios::INTERRUPTED));
    }

    let mut random = Random::of(test);
    let plans: Vec<Plan> = std::iter::repeat_with(|| random.next())
        .filter(|seed| is_long(*seed))
        .take(LONG_RUNS)
        .map(|seed| random_plan(stage, seed))
        .collect();
    check_seeded(&plans, &|run| run.finish_transactions());
}

/// Tries an outage of at least this many seconds at each step of a request, while another client
/// keeps the store busy.
#[track_caller]
fn check_busy_outages(test: &str, stage: Stage, seconds: u64) {
    for plan in scenarios::busy_periods(stage, seed(test)) {
        check(&long_outages(
            &plan,
            scenarios::INTERRUPTED,
            ms(1_000 * seconds),
        ));
    }
}

fn seed(test: &str) -> u64 {
    seed_for(test).as_u64()
}

/// Returns an empty plan for [`Layout::standard`].
fn standard(test: &str) -> Plan {
    Plan::new(Layout::standard(), seed(test))
}

/// Returns this many plans, each from a seed of its own.
fn draw(test: &str, count: usize, plan: impl Fn(u64) -> Plan) -> Vec<Plan> {
    let mut random = Random::of(test);
    (0..count).map(|_| plan(random.next())).collect()
}

/// Returns this many of the plans that `replay` draws from a seed, and skips the plans that are not
/// `wanted`.
fn random_plans(test: &str, count: usize, stage: Stage, wanted: fn(&Plan) -> bool) -> Vec<Plan> {
    let mut random = Random::of(test);
    let plans = std::iter::repeat_with(|| random_plan(stage, random.next()));
    plans.filter(wanted).take(count).collect()
}

/// Like [`check_with`], for plans that `replay` can draw again from their seed.
#[track_caller]
fn check_seeded(plans: &[Plan], judge: Judge<'_, Node>) {
    for plans in plans.chunks(RUNS_OF_A_SEARCH) {
        if let Err((report, seed)) = search(plans, judge) {
            panic!("{report}\n{}", seed_line(format_args!("{seed:#018x}")));
        }
    }
}

/// Checks the essential rules in this many random runs, all of which are `wanted`.
#[track_caller]
fn check_random(test: &str, count: usize, stage: Stage, wanted: fn(&Plan) -> bool) {
    let plans = random_plans(test, count, stage, wanted);
    check_seeded(&plans, &|run| run.finish_transactions());
}

/// Returns whether two calls that form a wanted `pair` come from different clients, and start at
/// about the same time.
fn has_overlap(plan: &Plan, pair: impl Fn(&Call, &Call) -> bool) -> bool {
    plan.calls.iter().any(|one| {
        let mut others = plan.calls.iter().filter(|other| other.client != one.client);
        others.any(|other| one.at.abs_diff(other.at) < ms(OVERLAP_MS) && pair(one, other))
    })
}

/// Returns whether a transaction starts at about the same time as a move.
fn has_transaction_in_move(plan: &Plan) -> bool {
    has_overlap(plan, |one, other| {
        one.is_move() && matches!(other.request, Request::Transact { .. })
    })
}

/// Runs these plans and some random ones with a second replica of each group. Other tests check the
/// answers.
#[track_caller]
fn check_replicas(test: &str, stage: Stage, mut plans: Vec<Plan>) {
    plans.extend(random_plans(test, REPLICATED_RUNS, stage, |_| true));
    for plan in &mut plans {
        plan.layout.encodes = true;
    }
    check_with::<Node>(&plans, &|run| run.complete());
}

/// Returns three stores: one with a single shard, one in which a group begins without shards, and
/// one with large group ids.
fn unusual_layouts() -> [Layout; 3] {
    [
        Layout::new(&[5], &[5]),
        Layout::new(&[3, 2, 1], &[2, 2, 2, 2, 3, 2, 2]),
        Layout::new(&[u64::MAX, 7, 1_000, 8], &[1_000, u64::MAX, 7, 1_000]),
    ]
}
