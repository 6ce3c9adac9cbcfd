//! Criterion "proposers": a proposer adopts the value that may already be chosen.

use testbed::strategy::{BoxedStrategy, Just, Strategy, option, prop_oneof, select, vec};

use super::calls::ProposerCall as Call;
use super::{check, numbers, prepared, value};
use crate::{Phase1Message, Phase2Message, ProposalNumber, Proposer};

testbed::sides!(pub(crate) "proposer_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    // Most answers are to the latest proposal.
    let to = || select(vec![0, 0, 0, 0, 0, 1, 2]);
    // These ids collide if they are truncated or used as bit positions.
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
    testbed::compare_bounds!("proposals", 220, calls, OneProposer::checking_numbers());
}

#[test]
fn an_accept_has_a_quorum_and_the_latest_reported_value() {
    the_greatest_of_300_reports_wins();

    // Start with four proposals, so that there are smaller numbers for the promises to report.
    let calls = || calls().prop_map(|rest| [vec![Call::Prepare; 4], rest].concat());
    testbed::compare_bounds!("values", 220, calls, OneProposer::checking_values());
}

fn the_greatest_of_300_reports_wins() {
    let mut proposer = Proposer::restore(1, 1 << 40);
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
