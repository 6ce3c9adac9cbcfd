//! Criterion "acceptors": an acceptor keeps its promise.

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, vec};
use testbed::{lockstep, lockstep_bounds};

use super::numbers;
use super::sides::{Number, reference_side, submission_side};

#[derive(Debug, Clone)]
pub(crate) enum Call {
    Prepare(Number),
    /// Each number has a value of its own.
    Accept(Number),
    /// The acceptor restarts with what `promised` and `accepted` return.
    Restart,
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![
        3 => numbers().prop_map(Call::Prepare),
        3 => numbers().prop_map(Call::Accept),
        1 => Just(Call::Restart),
    ];
    vec(call, 1..12)
}

#[test]
fn acceptors_agree_with_the_reference() {
    testbed::compare("acceptors", 300, calls, |calls| {
        let mut reference = reference_side::OneAcceptor::default();
        let mut submission = submission_side::OneAcceptor::default();
        lockstep(calls, &mut reference, &mut submission)
    });
}

#[test]
fn an_acceptor_keeps_its_promise() {
    testbed::compare("promise", 300, calls, |calls| {
        let mut reference = reference_side::OneAcceptor::default();
        let mut submission = submission_side::OneAcceptor::default();
        lockstep_bounds(calls, &mut reference, &mut submission)
    });
}
