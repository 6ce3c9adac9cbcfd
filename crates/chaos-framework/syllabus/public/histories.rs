//! Each essential rule on random histories. The hidden tests play more of them.

use super::driver::links::Rule;
use super::driver::{failpoints, faults, invariants, links};

/// Section 1.1.
#[test_kit::test]
fn failpoints_keep_failing() {
    failpoints::check(0..40);
}

/// Section 1.2.
#[test_kit::test]
fn partitions_cut_exactly_their_links() {
    links::check(Rule::Partitions, 0..20);
}

/// Section 1.3.
#[test_kit::test]
fn rules_keep_acting() {
    links::check(Rule::Effects, 0..20);
}

/// Section 1.6.
#[test_kit::test]
fn each_fault_affects_its_targets_until_it_ends() {
    faults::check(0..19);
}

/// Section 1.7.
#[test_kit::test]
fn a_failed_check_counts_wherever_it_is() {
    invariants::check(0..30);
}

/// Section 1.8.
#[test_kit::test]
fn the_same_seed_gives_the_same_results() {
    links::check(Rule::Seeds, 0..40);
}
