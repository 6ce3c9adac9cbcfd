//! Criterion "proposers": a proposer adopts the value that may already be chosen.

use testbed::strategy::{BoxedStrategy, Just, Strategy, option, prop_oneof, select, vec};

use super::calls::ProposerCall as Call;
use super::sides::{reference_side, submission_side};
use super::{check, numbers, prepared, value};
use crate::{Phase1Message, Phase2Message, ProposalNumber, Proposer};

fn calls() -> BoxedStrategy<Vec<Call>> {
    let to = || select(vec![0, 0, 0, 0, 0, 1, 2]);
    let from = || select(vec![0, 1, 2, 64, 257, 1 << 32]);
    let promise = (to(), from(), option::of(numbers()));
    let call = prop_oneof![
        3 => Just(Call::Prepare),
        9 => promise.prop_map(|(to, from, reports)| Call::Promise { to, from, reports }),
        3 => (to(), from(), select(vec![0, 1, 5, 1 << 33]))
            .prop_map(|(to, from, above)| Call::Nack { to, from, above }),
        1 => Just(Call::Restart),
    ];
    vec(call, 1..20)
}

#[test]
fn proposers_agree_with_the_reference() {
    testbed::compare_sides!("proposers", 220, calls, OneProposer::default());
}

#[test]
fn each_proposal_has_a_greater_number_restarts_included() {
    // Always start with `prepare`. Without it, a sequence would pass even if `prepare` panics.
    let calls = || calls().prop_map(|rest| [vec![Call::Prepare], rest].concat());
    testbed::compare_bounds!("proposals", 220, calls, OneProposer::default());
}

#[test]
fn an_accept_has_a_quorum_and_the_latest_reported_value() {
    let mut proposer = Proposer::restore(1, 1 << 40);
    let proposal = prepared(&proposer.prepare());
    for from in 0..300 {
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
    let mut done =
        "accept for 600 and 599 acceptors, after 300 promises that report the rounds 0 to 299"
            .to_owned();
    if sent == [None, None] {
        done = testbed::no_progress(done);
    }
    check(
        sent == expected,
        &done,
        &sent,
        "None for 600 acceptors, and an `Accept` with the value of round 299 for 599. A proposer needs promises \
         from more than half of the acceptors, and sends the reported value with the greatest number. (1.4)",
    );
    let calls = || calls().prop_map(|rest| [vec![Call::Prepare; 4], rest].concat());
    testbed::compare_bounds!("values", 220, calls, OneProposer::checking_values());
}
