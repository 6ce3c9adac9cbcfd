//! More states than a grading run has time for, with the count of the TLA+ specification for
//! comparison.

use paxos_engine::{Acceptor, Phase1Message, Phase2Message, ProposalNumber, Proposer, Value};

#[expect(dead_code, reason = "only the hidden tests draw the moves")]
#[path = "../hidden/explore.rs"]
mod explore;

use explore::{Paxos, text};

/// Checks all states of `N` proposals that may all want either of two values.
fn explore<const N: usize>(is_symmetric: bool, max_states: usize) -> testbed::Covered {
    let own_values = || [b"x", b"y"].map(|text| Value(text.to_vec())).to_vec();
    let (mut paxos, start) = Paxos::<N>::new(std::array::from_fn(|_| own_values()), is_symmetric);
    let covered = testbed::try_every_state_with_labels(start, max_states, |state, steps| {
        let chosen = paxos.chosen(state);
        if chosen.len() > 1 {
            return Err(chosen.into_iter().map(text).collect());
        }
        paxos.next(state, steps);
        Ok(())
    });
    let covered = covered
        .unwrap_or_else(|path| panic!("chosen values: got {}, expected at most one", path.message));
    println!("{N} proposals: {covered}");
    covered
}

/// The variables are those of `Paxos.tla` in the TLA+ examples, where three acceptors, two values
/// and two ballots have 3,921 states: promise and acceptance of each acceptor, and all messages
/// that were sent.
#[test]
fn there_are_as_many_states_as_in_the_specification() {
    assert_eq!(explore::<2>(false, 1_000_000).states, 3_921);
    assert_eq!(explore::<3>(false, 1_000_000).states, 185_369);
}

#[test]
#[ignore = "takes several seconds"]
fn four_proposals_choose_one_value_in_the_first_250_000_states() {
    assert_eq!(explore::<4>(true, 250_000).states, 250_000);
}
