//! The invariants of two-phase commit, which are checked after every step.

use distributed_transactions::{ParticipantState, TwoPCError};
use testbed::World;

use super::agency::{AGENCY, Agency};
use super::node::Node;

pub(crate) fn add(world: &mut World<Node>, names: &[String]) {
    world.invariant("a transaction has one outcome", one_outcome(names.to_vec()));
    world.invariant("a commit needs every vote", every_vote(names.to_vec()));
    world.invariant(
        "recovery leaves no participant waiting",
        complete_recovery(names.to_vec()),
    );
}

/// Remembers the first evidence of each outcome, which still counts if that node later crashes or
/// changes its state.
fn one_outcome(names: Vec<String>) -> impl FnMut(&World<Node>) -> Result<(), String> {
    let mut committed = None;
    let mut aborted = None;
    move |world| {
        if let Some(name) = company_in(ParticipantState::Committed, world, &names) {
            committed.get_or_insert_with(|| format!("the {name} has committed"));
        }
        if let Some(name) = company_in(ParticipantState::Aborted, world, &names) {
            aborted.get_or_insert_with(|| format!("the {name} has aborted"));
        }
        if let Some(result) = agency(world).and_then(|agency| agency.record.result.as_ref()) {
            let evidence = || format!("`execute` has returned `{result:?}`");
            if result.is_ok() {
                committed.get_or_insert_with(evidence);
            } else if *result == Err(TwoPCError::Aborted) {
                aborted.get_or_insert_with(evidence);
            }
        }

        match (&committed, &aborted) {
            (Some(committed), Some(aborted)) => Err(format!("{committed}, but {aborted}")),
            _ => Ok(()),
        }
    }
}

fn every_vote(names: Vec<String>) -> impl FnMut(&World<Node>) -> Result<(), String> {
    move |world| match (
        company_in(ParticipantState::Committed, world, &names),
        company_in(ParticipantState::Working, world, &names),
    ) {
        (Some(committed), Some(silent)) => Err(format!(
            "the {committed} has committed, but the {silent} has not voted"
        )),
        _ => Ok(()),
    }
}

fn complete_recovery(names: Vec<String>) -> impl FnMut(&World<Node>) -> Result<(), String> {
    move |world| {
        let has_recovered = agency(world).is_some_and(|agency| agency.all_confirmed == Some(true));
        match company_in(ParticipantState::Ready, world, &names) {
            Some(name) if has_recovered => Err(format!(
                "`resume` has returned `true`, but the {name} still waits for the decision"
            )),
            _ => Ok(()),
        }
    }
}

/// Returns the agency, unless it is down.
fn agency(world: &World<Node>) -> Option<&Agency> {
    match world.get(AGENCY)? {
        Node::Agency(agency) => Some(agency.as_ref()),
        Node::Company(_) => None,
    }
}

/// Returns the name of the first running company that is in `state`.
fn company_in<'a>(
    state: ParticipantState,
    world: &World<Node>,
    names: &'a [String],
) -> Option<&'a String> {
    let is_in_state =
        |node: &Node| matches!(node, Node::Company(it) if it.participant.state() == state);
    let (id, _) = world.nodes().find(|(_, node)| is_in_state(node))?;
    names.get(id as usize - 1)
}
