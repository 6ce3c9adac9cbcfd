// This file is compiled twice: once with `api` as the reference, and once as the submission.

use testbed::{Side, View, no_progress};

use super::super::calls::{AcceptorCall, Number, escaped};
use api::{Acceptor, Phase1Message, Phase2Message, ProposalNumber, Value};

const GRANTS_FIRST: &str = "A new acceptor has promised nothing, so it must grant the first \
    `Prepare` that it receives. (1.3)";
const KEEPS_PROMISE: &str = "An acceptor must refuse a request whose number is smaller than a \
    number that the acceptor has promised or accepted, even after a restart. (1.3)";
const PROMISE: &str = "An acceptor answers `Promise` unless it has promised or accepted a greater \
    number. The promise reports the last proposal that the acceptor accepted. (1.3)";
const NACK: &str = "An acceptor that has promised or accepted a greater number answers `Nack`, \
    with the greatest such number as `highest_seen`. (1.3)";
const ACCEPT: &str = "An acceptor answers `Accepted` unless it has already promised or accepted a \
    greater number. Both `Accepted` and `Rejected` carry the request's number. (1.3)";

fn number(Number(round, proposer_id): Number) -> ProposalNumber {
    ProposalNumber { round, proposer_id }
}

fn pair(number: ProposalNumber) -> Number {
    Number(number.round, number.proposer_id)
}

/// An acceptor, and the greatest number that it has granted.
pub(crate) struct OneAcceptor {
    acceptor: Acceptor,
    granted: Option<Number>,
}

impl Default for OneAcceptor {
    fn default() -> Self {
        Self {
            acceptor: Acceptor::new(7),
            granted: None,
        }
    }
}

impl OneAcceptor {
    fn prepare(&mut self, proposal: Number, view: &mut View) {
        let answer = self.acceptor.receive_prepare(number(proposal));
        let is_granted = matches!(answer, Phase1Message::Promise { .. });
        if self.granted.is_none() {
            let name = no_progress("a new acceptor grants the first Prepare");
            view.holds(name, is_granted, GRANTS_FIRST);
        }
        self.record_answer(proposal, is_granted, view);

        let text = match answer {
            Phase1Message::Promise { proposal, accepted } => {
                let accepted = accepted.map(|(of, value)| (pair(of), escaped(&value.0)));
                format!("Promise for {:?}, accepted: {accepted:?}", pair(proposal))
            }
            Phase1Message::Nack {
                proposal,
                highest_seen,
            } => format!(
                "Nack for {:?}, highest_seen: {:?}",
                pair(proposal),
                pair(highest_seen)
            ),
            Phase1Message::Prepare { .. } => "Prepare".to_owned(),
        };
        view.text("the answer", text, if is_granted { PROMISE } else { NACK });
    }

    fn accept(&mut self, proposal: Number, view: &mut View) {
        let value = Value(proposal.value());
        let answer = self.acceptor.receive_accept(number(proposal), value);
        let is_granted = matches!(answer, Phase2Message::Accepted { .. });
        self.record_answer(proposal, is_granted, view);

        let text = match answer {
            Phase2Message::Accepted { proposal } => format!("Accepted for {:?}", pair(proposal)),
            Phase2Message::Rejected { proposal } => format!("Rejected for {:?}", pair(proposal)),
            Phase2Message::Accept { proposal, .. } => format!("Accept for {:?}", pair(proposal)),
        };
        view.text("the answer", text, ACCEPT);
    }

    /// Updates `granted`, after checking that the answer keeps the acceptor's promise.
    fn record_answer(&mut self, proposal: Number, is_granted: bool, view: &mut View) {
        let is_kept = !is_granted || Some(proposal) >= self.granted;
        view.holds(
            "it refuses all numbers below its promise",
            is_kept,
            KEEPS_PROMISE,
        );
        if is_granted {
            self.granted = self.granted.max(Some(proposal));
        }
    }
}

impl Side<AcceptorCall> for OneAcceptor {
    fn apply(&mut self, call: &AcceptorCall, view: &mut View) {
        match *call {
            AcceptorCall::Prepare(proposal) => self.prepare(proposal, view),
            AcceptorCall::Accept(proposal) => self.accept(proposal, view),
            AcceptorCall::Restart => {
                let old = &self.acceptor;
                self.acceptor = Acceptor::restore(7, old.promised(), old.accepted());
            }
        }

        let promised = self.acceptor.promised().map(pair);
        let rule = "`promised()` returns the greatest number that the acceptor has promised or \
            accepted. (1.3)";
        view.equal("promised()", promised, rule);

        let accepted = self.acceptor.accepted();
        let accepted = accepted.map(|(of, value)| (pair(of), escaped(&value.0)));
        let rule = "`accepted()` returns the value that the acceptor accepted last, together with \
            its number. (1.3)";
        view.equal("accepted()", accepted, rule);
    }
}
