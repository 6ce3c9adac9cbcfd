//! Criterion "statistics": how keys are distributed.

use testbed::check_eq;
use testbed::strategy::{BoxedStrategy, Just, prop_oneof};

use super::ring;
use super::rings::{
    Call, Shown, add, agree_at_size, agree_with_the_reference, remove_if_written, with_new_ids,
};

fn calls() -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![4 => add(vec![0, 1, 2, 3]), 1 => remove_if_written()];
    with_new_ids(1..9_usize, Just(2), call)
}

#[test]
fn each_key_counts_for_its_primary() {
    agree_with_the_reference("counts", 15, calls, &[Shown::Counts]);
}

#[test]
fn a_key_that_is_listed_twice_counts_twice() {
    let stats = ring(1, 1, &["a"]).distribution_stats(&["k", "l", "k", "k"].map(String::from));
    check_eq(
        "the count of the only node in distribution_stats() for the keys k, l, k and k",
        stats.keys_per_node.get("a"),
        Some(&4),
        "A key counts as often as it is listed. (1.14)",
    );
}

#[test]
fn statistics_agree_with_the_reference() {
    agree_with_the_reference("statistics", 40, calls, &[Shown::Statistics]);
}

#[test]
fn statistics_cover_any_number_of_keys_and_members() {
    let samples = [testbed::MANY, 70, 1].map(|count| Call::Sample { count });
    agree_at_size(3, 70, 2, samples.to_vec(), &[Shown::Statistics]);
}
