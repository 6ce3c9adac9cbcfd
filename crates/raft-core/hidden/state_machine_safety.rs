//! Criterion "state machine safety" (Figure 3): no two members apply different commands at one
//! index.

use super::cluster::random_runs;
use super::driver::{self, Rule};
use super::members::agree;
use super::observed::Topic;
use super::simulation::properties::STATE_MACHINE_SAFETY;

#[test]
fn four_members_apply_one_sequence() {
    random_runs(
        "four_members_apply_one_sequence",
        4,
        150,
        &STATE_MACHINE_SAFETY,
    );
}

#[test]
fn five_members_apply_one_sequence() {
    random_runs(
        "five_members_apply_one_sequence",
        5,
        150,
        &STATE_MACHINE_SAFETY,
    );
}

#[test]
fn no_step_commits_or_applies_too_much() {
    agree("state_machine_safety", Topic::StateMachineSafety);
    driver::check(Rule::NodesAgree, 200);
}
