//! Stage 3: the shards stay where they are, and transactions name any keys.

use testbed::ms;

use super::simulation::layout::Layout;
use super::simulation::plan::Plan;
use super::simulation::scenarios::{Stage, script, workload};
use super::simulation::search::{echoes, sweep};
use super::{
    check, check_every_step, check_outages, check_storms, draw, seed, standard, unusual_layouts,
};

#[test]
fn a_transaction_across_two_groups_survives_a_fault_at_any_step() {
    check_every_step(&script(Stage::AcrossGroups, seed("two groups, any step")));
}

/// The later two start while the first is under way.
#[test]
fn overlapping_transactions_across_three_groups_survive_a_fault_at_any_step() {
    let mut plan = standard("three groups, any step");
    plan.write(0, 1, &[0, 1, 2]);
    plan.read(8, 2, &[1, 2]);
    plan.write(10, 3, &[2, 4]);
    check(&sweep(&plan, ms(0)));
}

#[test]
fn a_late_message_of_an_earlier_transaction_does_not_count_for_the_next() {
    let mut plan = standard("earlier transactions");
    for _ in 0..4 {
        plan.write(0, 1, &[0, 1]);
    }
    plan.read(200, 2, &[0, 1]);
    check(&echoes(&plan));
}

#[test]
fn a_transaction_across_two_groups_survives_a_long_outage_at_any_step() {
    check_outages("two groups, outages", Stage::AcrossGroups);
}

#[test]
fn transactions_across_groups_survive_random_faults() {
    check_storms("across groups, random faults", 40, Stage::AcrossGroups);
}

/// Four clients, whose keys overlap in a circle, and random workloads in which all requests start at once.
#[test]
fn transactions_that_compete_for_keys_all_finish() {
    let circle = |seed| {
        let mut plan = Plan::new(Layout::standard(), seed);
        plan.has_jitter = seed % 2 == 0;
        for _ in 0..5 {
            for (client, keys) in (1..).zip([&[0, 1][..], &[1, 2], &[2, 0], &[0, 1, 2]]) {
                plan.write(0, client, keys);
            }
        }
        plan
    };
    let mut plans = draw("contention", 6, circle);
    for layout in unusual_layouts() {
        let crowd = |seed| workload(Stage::AcrossGroups, layout.clone(), seed, 1);
        plans.extend(draw("crowds", 3, crowd));
    }
    check(&plans);
}
