//! What the customer and the companies rely on.

use distributed_transactions::{ParticipantState, TwoPCError};
use testbed::World;

use super::agency::AGENCY;
use super::node::Node;

pub(crate) fn add(world: &mut World<Node>, names: &[String]) {
    world.invariant("a transaction has one outcome", one_outcome(names.to_vec()));
    world.invariant("a commit needs every vote", every_vote(names.to_vec()));
    let names = names.to_vec();
    world.invariant(
        "recovery leaves no participant waiting",
        move |world| match (
            world.get(AGENCY),
            company_in(ParticipantState::Ready, world, &names),
        ) {
            (Some(Node::Agency(agency)), Some(name)) if agency.all_confirmed == Some(true) => {
                Err(format!(
                    "`resume` has returned `true`, but the {name} still waits for the decision"
                ))
            }
            _ => Ok(()),
        },
    );
}

/// Remembers the first sign of each outcome, which still counts if that node crashes or changes its state.
fn one_outcome(names: Vec<String>) -> impl FnMut(&World<Node>) -> Result<(), String> {
    let (mut committed, mut aborted) = (None, None);
    move |world| {
        for (sign, state, result, verb) in [
            (
                &mut committed,
                ParticipantState::Committed,
                Ok(()),
                "committed",
            ),
            (
                &mut aborted,
                ParticipantState::Aborted,
                Err(TwoPCError::Aborted),
                "aborted",
            ),
        ] {
            if let Some(name) = company_in(state, world, &names) {
                sign.get_or_insert_with(|| format!("the {name} has {verb}"));
            }
            if matches!(world.get(AGENCY), Some(Node::Agency(agency)) if agency.record.result.as_ref() == Some(&result))
            {
                sign.get_or_insert_with(|| format!("`execute` has returned `{result:?}`"));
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
