//! Criterion "acceptors": an acceptor keeps its promise.

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, vec};

use super::calls::{AcceptorCall as Call, Number};
use super::{check, numbers, numbers_from};
use crate::Acceptor;

testbed::sides!(pub(crate) "acceptor_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    calls_with(numbers)
}

pub(super) fn calls_with(numbers: fn() -> BoxedStrategy<Number>) -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![
        3 => numbers().prop_map(Call::Prepare),
        3 => numbers().prop_map(Call::Accept),
        1 => Just(Call::Restart),
    ];
    vec(call, 1..12)
}

#[test]
fn acceptors_agree_with_the_reference() {
    testbed::compare_sides!("acceptors", 300, calls, OneAcceptor::default());
    compare_with_greatest_numbers();
}

#[test]
fn an_acceptor_knows_its_id() {
    let ids = [Acceptor::new(7), Acceptor::restore(8, None, None)].map(|acceptor| acceptor.id());
    let action = "id() after new(7), and after restore(8, None, None)";
    check(ids == [7, 8], action, &ids, "the given ids, [7, 8] (1.2)");
}

#[test]
fn an_acceptor_keeps_its_promise() {
    testbed::compare_bounds!("promise", 300, calls, OneAcceptor::default());
}

/// Compares acceptors on numbers that contain `u64::MAX`.
pub(super) fn compare_with_greatest_numbers() {
    let calls = || calls_with(|| numbers_from(vec![1, u64::MAX], vec![0, u64::MAX]));
    testbed::compare_sides!("greatest numbers", 40, calls, OneAcceptor::default());
}
