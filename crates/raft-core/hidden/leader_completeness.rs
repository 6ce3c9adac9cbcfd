//! Criterion "leader completeness" (Figure 3): an entry that was committed in a term is in the logs
//! of the leaders of all later terms.

use testbed::Bounds;

use super::cluster::{every_order, first_leads_with_an_entry, random_runs};
use super::members::agree;
use super::observed::Topic;
use super::simulation::properties::LEADER_COMPLETENESS;

/// Member 1 leads and replicates an entry while member 2 times out. Messages may be reordered.
#[test]
fn no_order_of_events_elects_a_leader_without_what_was_committed() {
    let bounds = Bounds::new().timers_per_node(1);
    every_order(2, &bounds, 20, |world| {
        world.invariant(LEADER_COMPLETENESS.name, (LEADER_COMPLETENESS.rule)());
        first_leads_with_an_entry(world)
    });
}

#[test]
fn the_leaders_of_four_members_have_all_that_was_committed() {
    let test = "the_leaders_of_four_members_have_all_that_was_committed";
    random_runs(test, 4, 150, &LEADER_COMPLETENESS);
}

#[test]
fn the_leaders_of_five_members_have_all_that_was_committed() {
    let test = "the_leaders_of_five_members_have_all_that_was_committed";
    random_runs(test, 5, 150, &LEADER_COMPLETENESS);
}

#[test]
fn no_step_endangers_a_committed_entry() {
    agree("leader_completeness", Topic::LeaderCompleteness);
}
