//! Criterion "proposers": a proposer adopts the value that may already be chosen.

use testbed::strategy::{BoxedStrategy, Just, Strategy, option, prop_oneof, select, vec};

use super::calls::ProposerCall as Call;
use super::{check, numbers, prepared, value};
use crate::{Phase1Message, Phase2Message, ProposalNumber, Proposer};

testbed::sides!(pub(crate) "proposer_side.rs");

/// Generates the proposal that an acceptor answers, which is mostly the latest, and its id.
fn answer() -> (BoxedStrategy<usize>, BoxedStrategy<u64>) {
    let to = select(vec![0, 0, 0, 0, 0, 1, 2]);
    // These ids collide if they are truncated or used as bit positions.
    let from = select(vec![0, 1, 2, 64, 257, 1 << 32]);
    (to, from)
}

fn prepare_or_promise() -> BoxedStrategy<Call> {
    let promise = (answer(), option::of(numbers()))
        .prop_map(|((to, from), reports)| Call::Promise { to, from, reports });
    prop_oneof![1 => Just(Call::Prepare), 3 => promise]
}

/// Generates calls without refusals and restarts.
fn promises() -> BoxedStrategy<Vec<Call>> {
    vec(prepare_or_promise(), 1..20)
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let nack = (answer(), select(vec![0, 1, 5, 1 << 33]))
        .prop_map(|((to, from), above)| Call::Nack { to, from, above });
    let call = prop_oneof![12 => prepare_or_promise(), 3 => nack, 1 => Just(Call::Restart)];
    vec(call, 1..20)
}

/// Starts with four proposals, so that there are smaller numbers for the promises to report.
fn after_proposals(calls: Vec<Call>) -> Vec<Call> {
    [vec![Call::Prepare; 4], calls].concat()
}

/// Fails on a function that is not written, whose panics `compare_bounds!` would tolerate.
fn receive_one_promise(mut proposer: Proposer) {
    let proposal = prepared(&proposer.prepare());
    let accepted = None;
    proposer.receive_promise(0, Phase1Message::Promise { proposal, accepted });
}

#[test]
fn proposers_agree_with_the_reference() {
    testbed::compare_sides!("promises", 120, promises, OneProposer::default());
}

#[test]
fn proposers_agree_with_the_reference_after_refusals_and_restarts() {
    testbed::compare_sides!("proposers", 220, calls, OneProposer::default());
}

#[test]
fn each_proposal_has_a_greater_number_restarts_included() {
    receive_one_promise(Proposer::restore(1, 1));
    let calls = || calls().prop_map(|rest| [vec![Call::Prepare], rest].concat());
    testbed::compare_bounds!("proposals", 220, calls, OneProposer::checking_numbers());
}

#[test]
fn an_accept_has_a_quorum_and_the_latest_reported_value() {
    receive_one_promise(Proposer::new(1));
    let calls = || promises().prop_map(after_proposals);
    testbed::compare_bounds!("reports", 120, calls, OneProposer::checking_values());
}

#[test]
fn an_accept_is_safe_after_refusals_and_restarts() {
    receive_one_promise(Proposer::restore(1, 1));
    let calls = || calls().prop_map(after_proposals);
    testbed::compare_bounds!("values", 220, calls, OneProposer::checking_values());
}

#[test]
fn the_greatest_of_300_reports_wins() {
    // Raise the proposer's round above those that will be reported.
    let mut proposer = Proposer::new(1);
    for _ in 0..300 {
        proposer.prepare();
    }
    let proposal = prepared(&proposer.prepare());
    for from in 0..300 {
        // The greatest number arrives late, but not last.
        let number = ProposalNumber {
            round: (from + 20) % 300,
            proposer_id: 2,
        };
        let accepted = Some((number, value(&format!("round {}", number.round))));
        proposer.receive_promise(from, Phase1Message::Promise { proposal, accepted });
    }

    let sent = [600, 599].map(|total| proposer.accept(value("own"), total));
    let expected = [
        None,
        Some(Phase2Message::Accept {
            proposal,
            value: value("round 299"),
        }),
    ];
    let action = testbed::no_progress_if(
        sent == [None, None],
        "accept for 600 and 599 acceptors, after 300 promises that report the rounds 0 to 299",
    );
    check(
        sent == expected,
        &action,
        &sent,
        "None for 600 acceptors, and an `Accept` with the value of round 299 for 599. A proposer \
         needs promises from more than half of the acceptors, and sends the reported value with \
         the greatest number. (1.4)",
    );
}
