// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::collections::BTreeMap;

use testbed::{Side, View, in_setup};

use super::super::calls::{Number, ProposerCall, escaped};
use api::{Phase1Message, Phase2Message, ProposalNumber, Proposer, Value};

/// The id of the proposer under test.
const OWN_ID: u64 = 1;
/// The proposer that every `Nack` names. Its id is greater, so it wins within a round.
const RIVAL_ID: u64 = 2;
/// The number of different acceptors in the generated calls.
const MAX_ACCEPTORS: usize = 6;

const RETURNS_PREPARE: &str =
    "`prepare()` starts a new proposal, so it must return a `Prepare` message. (1.4)";
const NUMBERS_GROW: &str = "Each `prepare()` must use a greater number than any that this proposer \
    has used before, even after a restart. (1.4)";
const HAS_OWN_ID: &str = "The `proposer_id` in a proposal number is the id of the proposer that \
    made the proposal. (1.2)";
const ABOVE_NACK: &str = "After a `Nack`, the proposer's next number must be greater than the \
    `highest_seen` in that `Nack`. (1.4)";
const QUORUM: &str = "A proposer has a quorum when more than half of all acceptors have promised \
    its current proposal. Each acceptor counts once. (1.4)";
const NO_ACCEPT: &str = "`accept` returns `None` until more than half of all acceptors have \
    promised the current proposal. (1.4)";
const REPORTED_VALUE: &str = "If the promises for the current proposal report accepted values, \
    `accept` must send the value that was accepted under the greatest number. (1.4)";
const OWN_VALUE: &str = "If a majority has promised the current proposal, and none of those \
    promises reports a value, `accept` sends the proposer's own value. (1.4)";
const SAFE_VALUE: &str = "A proposer may send an `Accept` only after a majority has promised. If \
    the promises report accepted values, the `Accept` must carry the value with the greatest \
    proposal number. (1.4, 1.6)";
const CURRENT_NUMBER: &str = "An `Accept` must carry the number of the latest `prepare()`. After a \
    restart, the proposer must prepare a new number before it sends an `Accept`. (1.4)";

/// A proposal, and the promises that it has received.
struct Proposal {
    number: ProposalNumber,
    /// The round that it would have if the proposer counted from 1 and skipped no round needlessly.
    /// Unlike the actual round, this is the same on both sides.
    nominal_round: u64,
    /// The accepted number that each acceptor has reported. A repeated promise reports the same.
    promises: BTreeMap<u64, Option<Number>>,
}

/// A proposer, and a model of what it has sent and been told.
pub(crate) struct OneProposer {
    proposer: Proposer,
    proposals: Vec<Proposal>,
    next_nominal_round: u64,
    /// The number of the last proposal, unless the proposer has restarted since.
    current: Option<ProposalNumber>,
    /// The greatest number that a `Nack` has named since the last restart.
    highest_seen: Option<ProposalNumber>,
    /// Whether to check the essential rule about values, rather than the one about numbers.
    checks_values: bool,
    /// Whether to call `has_promise_quorum`, which no essential rule needs.
    checks_quorum: bool,
}

impl Default for OneProposer {
    fn default() -> Self {
        Self {
            proposer: Proposer::new(OWN_ID),
            proposals: Vec::new(),
            next_nominal_round: 1,
            current: None,
            highest_seen: None,
            checks_values: false,
            checks_quorum: true,
        }
    }
}

impl OneProposer {
    pub(crate) fn checking_numbers() -> Self {
        Self {
            checks_quorum: false,
            ..Self::default()
        }
    }

    pub(crate) fn checking_values() -> Self {
        Self {
            checks_values: true,
            ..Self::checking_numbers()
        }
    }

    fn prepare(&mut self, view: &mut View) {
        let Phase1Message::Prepare { proposal: number } = self.proposer.prepare() else {
            view.holds(
                in_setup("prepare() returns a Prepare"),
                false,
                RETURNS_PREPARE,
            );
            return;
        };
        let is_greater = self
            .proposals
            .last()
            .is_none_or(|last| number > last.number);
        let name = "the new proposal's number is greater than the previous one";
        view.holds(name, self.checks_values || is_greater, NUMBERS_GROW);
        view.equal("the proposer in its number", number.proposer_id, HAS_OWN_ID);
        let name = "whether the new proposal's number is greater than every `highest_seen` in a \
            Nack so far";
        view.equal(name, Some(number) > self.highest_seen, ABOVE_NACK);

        self.proposals.push(Proposal {
            number,
            nominal_round: self.next_nominal_round,
            promises: BTreeMap::new(),
        });
        self.next_nominal_round += 1;
        self.current = Some(number);
    }

    fn promise(&mut self, to: usize, from: u64, report: Option<Number>) {
        let Some(proposal) = self.proposals.iter_mut().nth_back(to) else {
            return;
        };
        // A correct acceptor reports only numbers below the one that it promises.
        let possible = Number(1, 0)..Number(proposal.nominal_round, OWN_ID);
        let report = report.filter(|number| possible.contains(number));
        let report = *proposal.promises.entry(from).or_insert(report);

        // A submission may count rounds from 0, so shift the reported number to keep it below the
        // proposal's. One that ignores a `Nack` is further behind, but a greater shift could make
        // different rounds equal.
        let shift = u64::from(proposal.number.round < proposal.nominal_round);
        let accepted = report.map(|number| {
            let Number(round, proposer_id) = number;
            let round = round.saturating_sub(shift);
            (ProposalNumber { round, proposer_id }, Value(number.value()))
        });
        let promise = Phase1Message::Promise {
            proposal: proposal.number,
            accepted,
        };
        self.proposer.receive_promise(from, promise);
    }

    fn nack(&mut self, to: usize, from: u64, above: u64) {
        let Some(proposal) = self.proposals.iter().nth_back(to) else {
            return;
        };
        let highest_seen = ProposalNumber {
            round: proposal.number.round + above,
            proposer_id: RIVAL_ID,
        };
        let nack = Phase1Message::Nack {
            proposal: proposal.number,
            highest_seen,
        };
        self.proposer.receive_promise(from, nack);

        self.highest_seen = self.highest_seen.max(Some(highest_seen));
        let rival_round = proposal.nominal_round + above;
        self.next_nominal_round = self.next_nominal_round.max(rival_round + 1);
    }

    fn restart(&mut self) {
        let last = self.proposals.last();
        self.proposer = Proposer::restore(OWN_ID, last.map_or(0, |last| last.number.round));
        self.next_nominal_round = last.map_or(1, |last| last.nominal_round + 1);
        self.highest_seen = None;
        self.current = None;
    }

    /// Counts the acceptors that have promised the last proposal.
    fn promise_count(&self) -> usize {
        self.proposals.last().map_or(0, |last| last.promises.len())
    }

    /// Returns the greatest number that a promise for the last proposal has reported.
    fn greatest_report(&self) -> Option<Number> {
        let last = self.proposals.last()?;
        last.promises.values().flatten().copied().max()
    }

    /// Returns the content of the proposer's `Accept` for `total` acceptors, if it has one.
    fn accept(&self, total: usize) -> Option<(ProposalNumber, Value)> {
        match self.proposer.accept(Value("its own value".into()), total) {
            Some(Phase2Message::Accept { proposal, value }) => Some((proposal, value)),
            _ => None,
        }
    }

    fn check_value_is_safe(&self, total: usize, view: &mut View) {
        let quorum = total / 2 + 1;
        let promises = self.promise_count();
        let is_safe = self.accept(total).is_none_or(|(_, value)| {
            let is_adopted = self
                .greatest_report()
                .is_none_or(|number| value.0 == number.value());
            // A proposer may keep only the first quorum of promises, so later ones prove nothing.
            promises > quorum || (promises == quorum && is_adopted)
        });
        let name = format!(
            "accept(.., {total}) is None, or has a quorum and the value of the greatest reported \
             number"
        );
        view.holds(name, is_safe, SAFE_VALUE);
    }

    fn compare_accept(&self, total: usize, view: &mut View) {
        let accept = self.accept(total);
        let (value, rule) = match (&accept, self.greatest_report()) {
            (None, _) => ("None".to_owned(), NO_ACCEPT),
            (Some((_, value)), Some(_)) => (escaped(&value.0), REPORTED_VALUE),
            (Some((_, value)), None) => (escaped(&value.0), OWN_VALUE),
        };
        view.text(format!("the value of accept(.., {total})"), value, rule);

        let name = format!("accept(.., {total}) has the number of the last prepare(), if any");
        let is_current = accept.is_none_or(|(number, _)| Some(number) == self.current);
        view.holds(name, is_current, CURRENT_NUMBER);
    }
}

impl Side<ProposerCall> for OneProposer {
    fn apply(&mut self, call: &ProposerCall, view: &mut View) {
        match *call {
            ProposerCall::Prepare => self.prepare(view),
            ProposerCall::Promise { to, from, reports } => self.promise(to, from, reports),
            ProposerCall::Nack { to, from, above } => self.nack(to, from, above),
            ProposerCall::Restart => self.restart(),
        }

        // Try each cluster size that is large enough for the acceptors that have promised.
        for total in self.promise_count().max(2)..=MAX_ACCEPTORS {
            if self.checks_quorum {
                let name = format!("has_promise_quorum({total})");
                view.equal(name, self.proposer.has_promise_quorum(total), QUORUM);
            }
            if self.checks_values {
                self.check_value_is_safe(total, view);
            } else {
                self.compare_accept(total, view);
            }
        }
    }
}
