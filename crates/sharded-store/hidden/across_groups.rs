//! Stage 3: the shards stay where they are, and transactions name any keys.

use testbed::Random;

use super::simulation::layout::Layout;
use super::simulation::plan::{FaultKind, Mix, Plan};
use super::simulation::random::add_client_crashes;
use super::simulation::scenarios::{Stage, script};
use super::simulation::workload::workload;
use super::{
    check, check_busy_outages, check_every_step, check_outages, check_random, draw, has_overlap,
    seed, unusual_layouts,
};

#[test]
fn a_transaction_across_two_groups_survives_a_fault_at_any_step() {
    check_every_step(&script(Stage::AcrossGroups, seed("two groups, any step")));
}

#[test]
fn overlapping_transactions_across_three_groups_survive_a_fault_at_any_step() {
    check_random("three groups", 300, Stage::AcrossGroups, |plan| {
        plan.layout.setup.owners.contains(&3) && has_overlap(plan, |_, _| true)
    });
}

#[test]
fn a_late_message_of_an_earlier_transaction_does_not_count_for_the_next() {
    check_random("earlier transactions", 350, Stage::AcrossGroups, |plan| {
        let mut faults = plan.faults.iter();
        faults.any(|fault| matches!(fault.kind, FaultKind::Random(Mix::Copies)))
    });
}

#[test]
fn a_transaction_across_two_groups_survives_a_long_outage_at_any_step() {
    check_outages("two groups, outages", Stage::AcrossGroups);
}

/// Each outage lasts for 30 to 40 seconds. A pause between retries that keeps doubling then ends
/// too late.
#[test]
fn a_transaction_ends_soon_after_an_outage_of_forty_seconds() {
    check_busy_outages("forty seconds", Stage::AcrossGroups, 30);
}

#[test]
fn transactions_across_groups_survive_random_faults() {
    check_random(
        "across groups, random faults",
        1_000,
        Stage::AcrossGroups,
        |_| true,
    );
}

/// All requests of a run start at once. In most runs, some of their clients crash.
#[test]
fn transactions_that_compete_for_keys_all_finish() {
    check(&draw(
        "contention and crashes",
        500,
        contention_with_crashes,
    ));

    let mut plans = draw("contention", 100, |seed| contention(three_shards(), seed));
    for layout in unusual_layouts() {
        plans.extend(draw("crowds", 8, |seed| contention(layout.clone(), seed)));
    }
    check(&plans);
}

fn three_shards() -> Layout {
    Layout::new(&[1, 2, 3], &[1, 2, 3])
}

/// Draws transactions that all start at time 0.
fn contention(layout: Layout, seed: u64) -> Plan {
    workload(Stage::AcrossGroups, layout, seed, 0)
}

/// Crashes the clients of a few competing transactions. Another client then writes to every shard,
/// and so runs into any lock that they left behind.
fn contention_with_crashes(seed: u64) -> Plan {
    const MAX_CRASHES: usize = 3;
    const WINDOW_MS: u64 = 200;

    let mut plan = contention(three_shards(), seed);
    plan.calls.truncate(MAX_CRASHES + 1);
    let mut random = Random::from_seed(!seed);
    add_client_crashes(&mut plan, MAX_CRASHES, WINDOW_MS, &mut random);
    plan.write(WINDOW_MS, plan.layout.clients, &[0, 1, 2]);
    plan
}
