//! Stage 3: the shards stay where they are, and transactions name any keys.

use testbed::Random;

use super::simulation::layout::Layout;
use super::simulation::plan::{FaultKind, Mix};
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

/// Each outage lasts for 30 to 40 seconds. A pause between retries that keeps doubling then ends too late.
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
    let three_shards = Layout::new(&[1, 2, 3], &[1, 2, 3]);
    let crowd = |layout: &Layout, seed| workload(Stage::AcrossGroups, layout.clone(), seed, 0);
    let mut plans = draw("contention", 100, |seed| crowd(&three_shards, seed));
    check(&draw("contention and crashes", 500, |seed| {
        let mut plan = crowd(&three_shards, seed);
        plan.calls.truncate(4);
        add_client_crashes(&mut plan, 3, 200, &mut Random::from_seed(!seed));
        plan.write(200, 5, &[0, 1, 2]);
        plan
    }));
    for layout in unusual_layouts() {
        plans.extend(draw("crowds", 8, |seed| crowd(&layout, seed)));
    }
    check(&plans);
}
