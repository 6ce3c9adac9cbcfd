//! Criterion "acceptors": an acceptor keeps its promise.

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, vec};

use super::calls::{AcceptorCall as Call, Number};
use super::{numbers, numbers_from};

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
}

#[test]
fn an_acceptor_keeps_its_promise() {
    testbed::compare_bounds!("promise", 300, calls, OneAcceptor::default());
}

/// Compares acceptors on numbers that contain `u64::MAX`. A test of "instances" calls this, because
/// an overflow should not cost this criterion, which is all or nothing.
pub(super) fn compare_with_greatest_numbers() {
    let calls = || calls_with(|| numbers_from(vec![1, u64::MAX], vec![0, u64::MAX]));
    testbed::compare_sides!("greatest numbers", 40, calls, OneAcceptor::default());
}
