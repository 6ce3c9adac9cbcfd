//! Criterion "acceptors": an acceptor keeps its promise.

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, vec};

use super::calls::{AcceptorCall as Call, Number};
use super::numbers;
use super::sides::{reference_side, submission_side};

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
