//! Stage 1: the shards stay where they are, and each transaction is within one group.

use super::simulation::layout::Layout;
use super::simulation::plan::{Plan, transaction};
use super::simulation::scenarios::{Stage, script};
use super::simulation::workload::workload;
use super::{
    check, check_busy_outages, check_every_step, check_outages, check_random, check_replicas, seed,
    unusual_layouts,
};

#[test]
fn transactions_report_what_they_find_and_write_if_their_expectations_hold() {
    let mut plans = Vec::new();
    for layout in unusual_layouts() {
        plans.push(unusual_keys_and_values(layout.clone()));
        plans.push(workload(
            Stage::OneGroup,
            layout,
            seed("unusual setups"),
            500,
        ));
    }
    check(&plans);
}

/// Tries expectations on the two largest keys of a shard. A client always expects the version that
/// it has last seen.
fn unusual_keys_and_values(layout: Layout) -> Plan {
    let last = u64::MAX;
    let other = last - layout.setup.owners.len() as u64;
    let mut plan = Plan::new(layout, seed("unusual values"));

    // Writing the empty value raises the version too.
    plan.read(0, 1, &[last]);
    plan.ask(100, 1, transaction(&[last], &[last], &[last], ""));

    // Client 2 learns the new version from its refusal, so its second attempt commits.
    plan.ask(200, 2, transaction(&[], &[last], &[other], "refused"));
    plan.ask(300, 2, transaction(&[], &[last], &[other], "größer, 大"));

    // Only one of these two expectations holds.
    plan.ask(400, 1, transaction(&[], &[last, other], &[last], "refused"));

    // A transaction without writes is also refused at first, and then commits.
    plan.ask(500, 3, transaction(&[], &[other], &[], ""));
    plan.ask(600, 3, transaction(&[], &[other], &[], ""));
    plan
}

#[test]
fn one_group_survives_a_fault_at_any_step() {
    check_every_step(&script(Stage::OneGroup, seed("one group, any step")));
}

#[test]
fn one_group_survives_random_faults() {
    check_random("one group, random faults", 700, Stage::OneGroup, |_| true);
}

#[test]
fn a_request_finishes_after_an_outage_of_a_minute() {
    check_busy_outages("one group, a minute", Stage::OneGroup, 60);
    check_outages("one group, outages", Stage::OneGroup);
}

#[test]
fn the_replicas_of_one_group_stay_equal() {
    check_replicas("one group, replicas", Stage::OneGroup, Vec::new());
}
