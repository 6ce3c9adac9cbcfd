//! Criterion "averages": all nodes find the aggregate, because no exchange changes the sum.

use std::any::Any;
use std::fmt;
use std::pin::pin;
use std::sync::Arc;

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, vec};
use testbed::{check, check_eq};
use tokio::sync::RwLock;

use super::average_races::{self, sum_of_estimates};
use super::overlaps::Access;
use super::poll::{now, try_to_finish};
use crate::AggregateGossip;

const SEQUENCES: u32 = 120;

type SharedNumber = Arc<RwLock<f64>>;

#[derive(Clone, Copy)]
enum Call {
    Exchange { node: usize, with: usize },
    SetValue { node: usize, value: i8 },
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = |node: usize| ["a", "b", "c", "d"][node];
        match *self {
            Call::Exchange { node, with } => write!(f, "{}.exchange({})", name(node), name(with)),
            Call::SetValue { node, value } => write!(f, "{}.set_value({value})", name(node)),
        }
    }
}

testbed::sides!("averages_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    let exchange = (0..4_usize, 0..4_usize);
    let set = (0..4_usize, -50..50_i8);
    let call = prop_oneof![
        3 => exchange.prop_map(|(node, with)| Call::Exchange { node, with }),
        1 => set.prop_map(|(node, value)| Call::SetValue { node, value }),
    ];
    vec(call, 1..15)
}

fn two_nodes(values: [f64; 2], weights: [f64; 2]) -> [AggregateGossip; 2] {
    [
        AggregateGossip::with_weight("a".into(), values[0], weights[0]),
        AggregateGossip::with_weight("b".into(), values[1], weights[1]),
    ]
}

#[test]
fn averages_agree_with_the_reference_and_allow_tiny_weights() {
    testbed::compare_sides!("averages", SEQUENCES, calls, Nodes::default());
    a_tiny_weight_does_not_count_as_zero();
}

fn a_tiny_weight_does_not_count_as_zero() {
    let tiny = 0.5_f64.powi(100);
    let [a, b] = two_nodes([tiny, 5.0 * tiny], [2.0 * tiny, 0.0]);
    now(a.exchange(&b));
    check_eq(
        "`cluster_average` after an exchange of the values 1 and 5 with the weights 2 and 0, all \
         times 2^-100",
        now(b.cluster_average()),
        3.0,
        "An exchange averages the two estimates and the two weights. `cluster_average` is the \
         estimate divided by the weight, however small the weight is. (1.6)",
    );
}

#[test]
fn the_mean_of_the_largest_numbers_is_finite() {
    let max = f64::MAX;
    for (values, weights, means) in [
        ([max, max / 2.0], [1.0, 1.0], [0.75 * max, 1.0]),
        ([-max, max / 2.0], [1.0, 1.0], [-0.25 * max, 1.0]),
        ([2.0, 4.0], [max, max / 2.0], [3.0, 0.75 * max]),
    ] {
        let [a, b] = two_nodes(values, weights);
        now(a.exchange(&b));

        for node in [a, b] {
            let actual = [*now(node.estimate.read()), *now(node.weight.read())];
            check(
                actual
                    .iter()
                    .zip(means)
                    .all(|(number, mean)| (number / mean - 1.0).abs() < 1e-9),
                &format!(
                    "estimate and weight after an exchange of the estimates {values:?} with the \
                     weights {weights:?}"
                ),
                &actual,
                &format!(
                    "{means:?}, because the mean of two finite numbers is finite, even if their \
                     sum overflows (1.6)"
                ),
            );
        }
    }
}

fn nodes_for_locking() -> [AggregateGossip; 2] {
    two_nodes([10.0, 20.0], [1.0, 0.0])
}

/// Runs `scenario` once for each way to hold an estimate or a weight of two nodes. The scenario
/// gets new nodes, and the guard of the lock that is held.
fn with_each_lock(scenario: impl Fn(&[AggregateGossip; 2], Box<dyn Any>)) {
    let fields: [fn(&AggregateGossip) -> &SharedNumber; 2] =
        [|node| &node.estimate, |node| &node.weight];
    for node in 0..2 {
        for field in fields {
            for access in [Access::Read, Access::Write] {
                let nodes = nodes_for_locking();
                let lock = Arc::clone(field(&nodes[node]));
                match access {
                    Access::Read => scenario(&nodes, Box::new(now(lock.read_owned()))),
                    Access::Write => scenario(&nodes, Box::new(now(lock.write_owned()))),
                }
            }
        }
    }
}

#[test]
fn no_exchange_changes_the_sum() {
    // The values are tiny, far apart, inexact, or almost equal.
    for (values, weights) in [
        ([1e-30, 2e-30], [1.0, 1.0]),
        ([-3.0, 1e12], [0.0, 0.0]),
        ([0.0, 0.1], [0.25, 3.0]),
        ([1.0, 1.0 + 1e-10], [1.0, 1.0]),
    ] {
        an_exchange_keeps_the_sum(values, weights);
    }
    a_dropped_exchange_keeps_the_sum();
    average_races::the_sum_is_kept();
    an_exchange_has_an_effect();
}

fn an_exchange_keeps_the_sum(values: [f64; 2], weights: [f64; 2]) {
    let nodes = two_nodes(values, weights);
    let expected = sum_of_estimates(&nodes);

    now(nodes[0].exchange(&nodes[1]));

    let action = format!(
        "the sum of the estimates {values:?}, with the weights {weights:?}, after an exchange"
    );
    check_sum(&action, &nodes, expected);
}

fn a_dropped_exchange_keeps_the_sum() {
    let expected = sum_of_estimates(&nodes_for_locking());
    with_each_lock(|nodes, guard| {
        let [a, b] = nodes;
        try_to_finish(&mut pin!(a.exchange(b)));
        drop(guard);
        let action = "the sum of the estimates 10 and 20, after an exchange that the caller \
                      dropped while it waited for a lock";
        check_sum(action, nodes, expected);

        now(b.exchange(a));
        check_sum(&format!("{action}, and another exchange"), nodes, expected);
    });
}

#[track_caller]
fn check_sum(action: &str, nodes: &[AggregateGossip], expected: f64) {
    let actual = sum_of_estimates(nodes);
    check(
        (actual - expected).abs() <= 1e-13 * expected.abs(),
        action,
        &actual,
        &format!("{expected:?}, because no exchange may change the sum (1.6)"),
    );
}

/// An `exchange` that does nothing would pass the checks of the sum without being tested.
fn an_exchange_has_an_effect() {
    let nodes = two_nodes([10.0, 20.0], [1.0, 1.0]);
    let estimates = || nodes.each_ref().map(|node| *now(node.estimate.read()));
    let before = estimates();

    now(nodes[0].exchange(&nodes[1]));

    check(
        estimates() != before,
        &testbed::no_progress("the estimates 10 and 20 after an exchange"),
        &estimates(),
        "the mean, 15, at both nodes (1.6)",
    );
}

#[test]
fn an_exchange_that_was_given_up_changes_nothing() {
    with_each_lock(|[one, other], guard| {
        let was_dropped = try_to_finish(&mut pin!(one.exchange(other))).is_none();
        drop(guard);

        let numbers = [&one.estimate, &one.weight, &other.estimate, &other.weight];
        let numbers = numbers.map(|number| *now(number.read()));
        check(
            numbers == [15.0, 0.5, 15.0, 0.5] || was_dropped && numbers == [10.0, 1.0, 20.0, 0.0],
            "the estimates and weights of two nodes, at first [10, 1, 20, 0], after an exchange \
             that was dropped while it waited for a lock",
            &numbers,
            "the original numbers or [15, 0.5, 15, 0.5], because an exchange must change all four \
             numbers or none (1.6)",
        );
    });
}

#[test]
fn a_new_value_does_not_undo_an_exchange() {
    an_exchange_has_an_effect();
    average_races::set_value_keeps_the_sum();
}

#[test]
fn exchanges_that_cross_end() {
    average_races::all_calls_return();
}

#[test]
fn an_average_is_of_one_moment() {
    let node = AggregateGossip::with_weight("a".into(), 20.0, 2.0);
    check_average_during_update(&node, [(&node.estimate, 90.0), (&node.weight, 3.0)]);

    let node = AggregateGossip::with_weight("a".into(), 20.0, 2.0);
    check_average_during_update(&node, [(&node.weight, 3.0), (&node.estimate, 90.0)]);
}

/// Imitates an exchange that writes a new value to each of two locks. It already holds the first
/// lock when `cluster_average` is called.
fn check_average_during_update(node: &AggregateGossip, writes: [(&RwLock<f64>, f64); 2]) {
    let [(first_lock, first_value), (second_lock, second_value)] = writes;
    let mut first = now(first_lock.write());
    let mut average = pin!(node.cluster_average());
    try_to_finish(&mut average);

    // A solution may keep exchanges out with one lock for all nodes, with the lock of
    // `local_value`, or with that of the second number. In those cases, nothing is written.
    let [b, c] = ["b", "c"].map(|id| AggregateGossip::new(id.into(), 1.0));
    let others_can_exchange = try_to_finish(&mut pin!(b.exchange(&c))).is_some();
    if others_can_exchange
        && node.local_value.try_write().is_ok()
        && let Ok(mut second) = second_lock.try_write()
    {
        *first = first_value;
        *second = second_value;
    }
    drop(first);

    let actual = try_to_finish(&mut average);
    check(
        matches!(actual, Some(10.0 | 30.0)),
        "`cluster_average` during an exchange",
        &actual,
        "10 or 30, because the estimate (which changes from 20 to 90) and the weight (from 2 to \
         3) must be read at the same moment (1.6)",
    );
}
