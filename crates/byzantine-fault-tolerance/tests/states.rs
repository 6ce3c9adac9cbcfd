//! Runs the hidden tests' searches on the reference, with bounds that are too large for grading.

use byzantine_fault_tolerance::{
    PbftMessage, PbftReplica, TendermintPhase, TendermintReplica, TendermintVote, digest,
};
use testbed::{Covered, every_state, try_every_state_with_labels};

#[path = "../hidden/cast.rs"]
mod cast;
#[path = "../hidden/diagram.rs"]
mod diagram;
#[path = "../hidden/faulty.rs"]
mod faulty;
#[path = "../hidden/pbft_new_views.rs"]
mod pbft_new_views;
#[path = "../hidden/pbft_states.rs"]
mod pbft_states;
#[path = "../hidden/pbft_steps.rs"]
mod pbft_steps;
#[path = "../hidden/pbft_tally.rs"]
mod pbft_tally;
#[path = "../hidden/tendermint_states.rs"]
mod tendermint_states;

use pbft_states::{Move, Pbft, State};
use tendermint_states::Tendermint;

/// More than any of these searches finds.
const MAX_STATES: usize = 20_000_000;

fn at_most_one(done: &[usize]) -> Result<Option<usize>, String> {
    match done {
        [_, _, ..] => Err(format!("got {done:?}, expected one of them at the most")),
        _ => Ok(done.first().copied()),
    }
}

fn pbft(views: usize, is_symmetric: bool) -> Covered {
    let (pbft, start) = Pbft::new(views, is_symmetric);
    pbft_from(pbft, start, &[])
}

fn pbft_from(mut pbft: Pbft, start: State, first: &[Move]) -> Covered {
    let covered = try_every_state_with_labels(start, MAX_STATES, |state, steps| {
        let executed = at_most_one(&pbft.executed_requests(state))?;
        pbft.next(state, executed, steps);
        Ok(())
    });
    covered.unwrap_or_else(|way| {
        let moves = [first, &way.steps].concat();
        panic!("{}\n{}", way.message, diagram::picture(&mut pbft, &moves))
    })
}

fn tendermint(rounds: usize, is_symmetric: bool) -> Covered {
    let (mut tendermint, start) = Tendermint::new(rounds, is_symmetric);
    every_state(start, MAX_STATES, |state, steps| {
        let decided = at_most_one(&tendermint.decided(state))?;
        tendermint.next(state, decided, steps);
        Ok(())
    })
}

#[test]
fn no_two_views_decide_twice() {
    assert_eq!(pbft(2, false).states, 29_804);
    assert_eq!(tendermint(2, false).states, 16_104);
}

#[test]
fn no_third_view_replaces_an_executed_request() {
    let (mut pbft, start) = Pbft::new(3, true);
    let (start, moves) = pbft.after_execution(start);
    assert_eq!(pbft.executed_requests(&start), [0], "x is executed");
    assert!(pbft_from(pbft, start, &moves).complete);
}
