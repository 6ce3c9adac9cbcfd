//! The public driver, on more histories than the public tests play.

use super::public::driver::links::Rule;
use super::public::driver::{failpoints, links, runs};

#[test]
fn failpoints_keep_failing() {
    failpoints::check(200);
}

#[test]
fn partitions_cut_exactly_their_links() {
    links::check(Rule::Partitions, 60);
}

#[test]
fn each_fault_affects_its_targets_until_it_ends() {
    runs::check_faults(50);
}

#[test]
fn a_failed_check_counts_wherever_it_is() {
    runs::check_invariants(100);
}
