//! Draws the space-time diagram of a failed run.

use testbed::Recording;

use super::calls::Number;
use super::explore::{ACCEPTORS, FRESH, Move, Reaction, text};
use crate::{Phase1Message, ProposalNumber, Value};

/// The legend for failure messages whose diagram contains proposal numbers.
pub(super) const KEY: &str = "x(3,1) is the value x under the number with round 3 and proposer 1.";
/// The lane of a learner, or of the caller that reads a log. The lane of a proposer is its id.
pub(super) const READER: u64 = 10;

/// The lane of an acceptor.
fn acceptor(id: u64) -> u64 {
    READER + 1 + id
}

/// Creates an empty recording with named lanes.
pub(super) fn recording() -> Recording {
    let mut run = Recording::default();
    run.name(READER, "caller");
    for id in 0..READER {
        run.name(id, format!("proposer {id}"));
        run.name(acceptor(id), format!("acceptor {id}"));
    }
    run
}

pub(super) fn number(number: ProposalNumber) -> String {
    format!("{:?}", Number(number.round, number.proposer_id))
}

/// A value under a number, as the lesson writes it: `x(3,1)`.
fn proposal_text(proposal: ProposalNumber, value: &Value) -> String {
    text(value) + &number(proposal)
}

pub(super) fn prepare_text(proposal: ProposalNumber) -> String {
    format!("Prepare {}", number(proposal))
}

pub(super) fn accept_text(proposal: ProposalNumber, value: &Value) -> String {
    format!("Accept {}", proposal_text(proposal, value))
}

pub(super) fn answer_text(answer: &Phase1Message) -> String {
    match answer {
        Phase1Message::Prepare { proposal } => prepare_text(*proposal),
        Phase1Message::Promise { proposal, accepted } => match accepted {
            Some((of, value)) => format!(
                "Promise {}, reports {}",
                number(*proposal),
                proposal_text(*of, value)
            ),
            None => format!("Promise {}", number(*proposal)),
        },
        Phase1Message::Nack {
            proposal,
            highest_seen,
        } => {
            format!(
                "Nack {}, has promised {}",
                number(*proposal),
                number(*highest_seen)
            )
        }
    }
}

fn send_prepare(run: &mut Recording, proposer: u64, proposal: ProposalNumber) {
    run.step(proposer, "new proposal");
    run.set_state(proposer, format!("prepares {}", number(proposal)));
    run.send(proposer, prepare_text(proposal));
}

fn answer_prepare(
    run: &mut Recording,
    proposer: u64,
    id: u64,
    proposal: ProposalNumber,
    answer: &Phase1Message,
) {
    let lane = acceptor(id);
    run.receive(lane, proposer, prepare_text(proposal));
    match answer {
        Phase1Message::Promise { .. } => {
            run.set_state(lane, format!("promises {}", number(proposal)))
        }
        _ => run.set_state(lane, "refuses"),
    }
    run.send(lane, answer_text(answer));
}

/// Returns each chosen value, with the proposal under which it was first chosen.
fn first_choices(moves: &[Move]) -> Vec<(ProposalNumber, &Value)> {
    let mut choices = Vec::new();
    for next in moves {
        if let Move::Deliver {
            proposal, reaction, ..
        } = next
            && let Reaction::Accepts {
                value,
                is_majority: true,
            } = reaction
            && choices.iter().all(|(_, chosen)| *chosen != value)
        {
            choices.push((*proposal, value));
        }
    }
    choices
}

/// Draws a path that the search found. The search treats acceptors in the same state as
/// interchangeable, so each move is drawn in the first lane whose acceptor has the right state.
pub(super) fn of_moves(moves: &[Move]) -> Recording {
    let mut drawing = Drawing {
        run: recording(),
        members: [FRESH; ACCEPTORS],
        undecided: first_choices(moves),
    };
    for next in moves {
        drawing.add(next);
    }
    drawing.run
}

struct Drawing<'a> {
    run: Recording,
    /// The state of the acceptor in each lane, as the search numbers them.
    members: [usize; ACCEPTORS],
    /// The acceptances of these proposals are highlighted, up to the one that completes a majority.
    undecided: Vec<(ProposalNumber, &'a Value)>,
}

impl Drawing<'_> {
    fn add(&mut self, next: &Move) {
        match next {
            Move::Prepare { proposer, proposal } => {
                send_prepare(&mut self.run, *proposer, *proposal)
            }
            Move::Accept {
                proposer,
                promises,
                refusal,
                proposal,
                value,
            } => {
                self.receive_promises(*proposer, promises);
                if let Some(refusal) = refusal {
                    self.run
                        .step(*proposer, format!("a late {}", answer_text(refusal)));
                }
                self.run
                    .set_state(*proposer, format!("proposes {}", text(value)));
                self.run.send(*proposer, accept_text(*proposal, value));
            }
            Move::Deliver {
                proposer,
                proposal,
                before,
                after,
                reaction,
            } => {
                let id = index_of(&self.members, before);
                self.members[id] = *after;
                self.react(*proposer, id as u64, *proposal, reaction);
            }
        }
    }

    fn receive_promises(&mut self, proposer: u64, promises: &[(usize, Phase1Message)]) {
        // Two acceptors in the same state must still get different lanes.
        let mut unheard = self.members.map(Some);
        for (member, promise) in promises {
            let id = index_of(&unheard, &Some(*member));
            unheard[id] = None;
            self.run
                .receive(proposer, acceptor(id as u64), answer_text(promise));
        }
    }

    /// Draws how the acceptor `id` reacts to a message from `proposer`.
    fn react(&mut self, proposer: u64, id: u64, proposal: ProposalNumber, reaction: &Reaction) {
        let run = &mut self.run;
        let lane = acceptor(id);
        match reaction {
            Reaction::Promises(promise) => answer_prepare(run, proposer, id, proposal, promise),
            Reaction::Accepts { value, is_majority } => {
                run.receive(lane, proposer, accept_text(proposal, value));
                if self.undecided.contains(&(proposal, value)) {
                    run.mark(lane);
                }
                if *is_majority {
                    run.set_state(lane, format!("{} is chosen", text(value)));
                    self.undecided.retain(|other| *other != (proposal, value));
                } else {
                    run.set_state(lane, format!("accepts {}", text(value)));
                }
            }
            Reaction::ChangesDisk {
                value,
                promised,
                accepted,
            } => {
                let message = match value {
                    Some(value) => accept_text(proposal, value),
                    None => prepare_text(proposal),
                };
                run.receive(lane, proposer, message);
                let promised = promised.map_or("none".to_owned(), number);
                let accepted = match accepted {
                    Some((of, value)) => proposal_text(*of, value),
                    None => "none".to_owned(),
                };
                run.set_state(lane, format!("promise {promised}, value {accepted}"));
                if let Some(value) = value
                    && self.undecided.contains(&(proposal, value))
                {
                    run.mark(lane);
                }
            }
        }
    }
}

fn index_of<T: PartialEq>(members: &[T], member: &T) -> usize {
    let index = members.iter().position(|other| other == member);
    index.expect("a move names the state of one of the acceptors")
}
