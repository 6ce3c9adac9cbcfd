//! The public driver, on histories that the public tests do not play.

use super::public::driver::links::Rule;
use super::public::driver::{failpoints, faults, invariants, links};

#[test]
fn failpoints_keep_failing() {
    failpoints::check(40..240);
}

#[test]
fn partitions_cut_exactly_their_links() {
    links::check(Rule::Partitions, 20..80);
}

#[test]
fn each_fault_affects_its_targets_until_it_ends() {
    faults::check(20..70);
}

#[test]
fn a_failed_check_counts_wherever_it_is() {
    invariants::check(30..110);
}
