//! The messages on the network, and how they are shown.

use std::fmt;

use paxos_engine::{Phase1Message, Phase2Message, ProposalNumber, Value};

#[derive(Clone)]
pub(crate) enum Wire {
    Phase1(Phase1Message),
    /// A message of phase 2 also carries the proposal's value, which a learner needs and `Accepted`
    /// lacks.
    Phase2(Phase2Message, Value),
}

pub(super) fn number_text(number: ProposalNumber) -> String {
    format!("({},{})", number.round, number.proposer_id)
}

pub(super) fn value_text(value: &Value) -> String {
    String::from_utf8_lossy(&value.0).into_owned()
}

pub(super) fn proposal_text(number: ProposalNumber, value: &Value) -> String {
    value_text(value) + &number_text(number)
}

impl fmt::Debug for Wire {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Phase1(Phase1Message::Prepare { proposal }) => {
                write!(f, "Prepare {}", number_text(*proposal))
            }
            Self::Phase1(Phase1Message::Promise { proposal, accepted }) => {
                let report = match accepted {
                    Some((number, value)) => proposal_text(*number, value),
                    None => "nothing".to_owned(),
                };
                write!(f, "Promise {}, reports {report}", number_text(*proposal))
            }
            Self::Phase1(Phase1Message::Nack {
                proposal,
                highest_seen,
            }) => {
                write!(
                    f,
                    "Nack {}, has promised {}",
                    number_text(*proposal),
                    number_text(*highest_seen)
                )
            }
            Self::Phase2(message, value) => {
                let (name, proposal) = match message {
                    Phase2Message::Accept { proposal, .. } => ("Accept", proposal),
                    Phase2Message::Accepted { proposal } => ("Accepted", proposal),
                    Phase2Message::Rejected { proposal } => ("Rejected", proposal),
                };
                write!(f, "{name} {}", proposal_text(*proposal, value))
            }
        }
    }
}
