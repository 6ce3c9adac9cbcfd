//! Criterion "acceptors": an acceptor keeps its promise.

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, vec};

use super::calls::{AcceptorCall as Call, Number};
use super::{check, numbers, numbers_from, value};
use crate::{Acceptor, ProposalNumber};

testbed::sides!(pub(crate) "acceptor_side.rs");

fn request(numbers: fn() -> BoxedStrategy<Number>) -> BoxedStrategy<Call> {
    prop_oneof![
        numbers().prop_map(Call::Prepare),
        numbers().prop_map(Call::Accept),
    ]
}

/// Generates calls without restarts.
fn requests() -> BoxedStrategy<Vec<Call>> {
    vec(request(numbers), 1..12)
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    calls_with(numbers)
}

pub(super) fn calls_with(numbers: fn() -> BoxedStrategy<Number>) -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![6 => request(numbers), 1 => Just(Call::Restart)];
    vec(call, 1..12)
}

#[test]
fn acceptors_agree_with_the_reference() {
    testbed::compare_sides!("requests", 150, requests, OneAcceptor::default());
}

#[test]
fn restarted_acceptors_agree_with_the_reference() {
    let id = Acceptor::restore(8, None, None).id();
    let action = "id() after restore(8, None, None)";
    check(id == 8, action, &id, "the given id, 8 (1.2)");
    testbed::compare_sides!("acceptors", 300, calls, OneAcceptor::default());
    compare_with_greatest_numbers();
}

#[test]
fn an_acceptor_knows_its_id() {
    let id = Acceptor::new(u64::MAX).id();
    let action = "id() after new(u64::MAX)";
    check(id == u64::MAX, action, &id, "the given id (1.2)");
}

#[test]
fn an_acceptor_keeps_its_promise() {
    send_each_request(Acceptor::new(7));
    testbed::compare_bounds!("kept promise", 150, requests, OneAcceptor::default());
}

#[test]
fn a_restarted_acceptor_keeps_its_promise() {
    send_each_request(Acceptor::restore(7, None, None));
    testbed::compare_bounds!("promise", 300, calls, OneAcceptor::default());
}

/// Fails on a function that is not written, whose panics `compare_bounds!` would tolerate.
fn send_each_request(mut acceptor: Acceptor) {
    let proposal = ProposalNumber {
        round: 1,
        proposer_id: 1,
    };
    acceptor.receive_prepare(proposal);
    acceptor.receive_accept(proposal, value("x"));
}

/// Compares acceptors on numbers that contain `u64::MAX`.
pub(super) fn compare_with_greatest_numbers() {
    let calls = || calls_with(|| numbers_from(vec![1, u64::MAX], vec![0, u64::MAX]));
    testbed::compare_sides!("greatest numbers", 40, calls, OneAcceptor::default());
}
