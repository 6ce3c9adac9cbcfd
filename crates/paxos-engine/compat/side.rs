// The released version, for overlays that include this file.

// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::collections::{BTreeMap, BTreeSet};

use testbed::{Side, View, block_on, in_setup, no_progress};

use super::super::calls::{Accepted, AcceptorCall, InstanceCall, LogCall, Number, ProposerCall};
use api::{
    Acceptor, ConsensusResult, Learner, PaxosInstance, PaxosLog, Phase1Message, Phase2Message,
    ProposalNumber, Proposer, Value,
};

fn number(Number(round, proposer_id): Number) -> ProposalNumber {
    ProposalNumber { round, proposer_id }
}

fn pair(number: ProposalNumber) -> Number {
    Number(number.round, number.proposer_id)
}

fn value(text: &str) -> Value {
    Value(text.into())
}

fn text(value: &Value) -> String {
    value.0.escape_ascii().to_string()
}

/// The value that was proposed under a number.
fn value_of(number: Number) -> Value {
    match number {
        Number(_, 0) => value(""),
        Number(_, 2) => Value([format!("the value of {number:?}").as_bytes(), b"\xff\0"].concat()),
        _ => value(&format!("the value of {number:?}")),
    }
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
    fn show(&mut self, proposal: Number, is_granted: bool, view: &mut View) {
        let rule = "An acceptor must refuse a request whose number is smaller than a number that the acceptor \
                    has promised or accepted, even after a restart. (1.3)";
        if self.granted.is_none() {
            let name = no_progress("a new acceptor grants the first request");
            view.holds(name, is_granted, "A new acceptor has promised nothing, so it must grant the first request that it receives. (1.3)");
        }
        let kept = !is_granted || Some(proposal) >= self.granted;
        view.holds("it refuses all numbers below its promise", kept, rule);
        if is_granted {
            self.granted = self.granted.max(Some(proposal));
        }
    }
}

impl Side<AcceptorCall> for OneAcceptor {
    fn apply(&mut self, call: &AcceptorCall, view: &mut View) {
        let granted = "An acceptor answers `Accepted` unless it has already promised or accepted a greater number. Both \
             `Accepted` and `Rejected` carry the request's number. (1.3)";
        match *call {
            AcceptorCall::Prepare(proposal) => {
                let answer = self.acceptor.receive_prepare(number(proposal));
                let (is_granted, answer) = match answer {
                    Phase1Message::Promise { proposal, accepted } => {
                        let accepted = accepted.map(|(of, value)| (pair(of), text(&value)));
                        let answer = format!("Promise for {:?}", pair(proposal));
                        (true, format!("{answer}, accepted: {accepted:?}"))
                    }
                    Phase1Message::Nack {
                        proposal,
                        highest_seen,
                    } => {
                        let highest_seen = pair(highest_seen);
                        let answer = format!("Nack for {:?}", pair(proposal));
                        (false, format!("{answer}, highest_seen: {highest_seen:?}"))
                    }
                    Phase1Message::Prepare { .. } => (false, "Prepare".to_owned()),
                };
                self.show(proposal, is_granted, view);
                let rule = match is_granted {
                    true => {
                        "An acceptor answers `Promise` unless it has promised or accepted a greater number. The \
                         promise reports the last proposal that the acceptor accepted. (1.3)"
                    }
                    false => {
                        "An acceptor that has promised or accepted a greater number answers `Nack`, with the \
                         greatest such number as `highest_seen`. (1.3)"
                    }
                };
                view.text("the answer", answer, rule);
            }
            AcceptorCall::Accept(proposal) => {
                let answer = self
                    .acceptor
                    .receive_accept(number(proposal), value_of(proposal));
                let (is_granted, answer) = match answer {
                    Phase2Message::Accepted { proposal } => (true, ("Accepted", pair(proposal))),
                    Phase2Message::Rejected { proposal } => (false, ("Rejected", pair(proposal))),
                    Phase2Message::Accept { proposal, .. } => (false, ("Accept", pair(proposal))),
                };
                self.show(proposal, is_granted, view);
                view.text(
                    "the answer",
                    format!("{} for {:?}", answer.0, answer.1),
                    granted,
                );
            }
            AcceptorCall::Restart => {
                let old = &self.acceptor;
                self.acceptor = Acceptor::restore(old.id(), old.promised(), old.accepted());
            }
        }
        let promised = self.acceptor.promised().map(pair);
        let rule = "`promised()` returns the greatest number that the acceptor has promised or accepted. (1.3)";
        view.equal("promised()", promised, rule);
        let accepted = self.acceptor.accepted();
        let accepted = accepted.map(|(of, value)| (pair(of), text(&value)));
        let rule = "`accepted()` returns the value that the acceptor accepted last, together with its number. (1.3)";
        view.equal("accepted()", accepted, rule);
        view.equal(
            "id()",
            self.acceptor.id(),
            "`id()` returns the id that the acceptor was created with. (1.2)",
        );
    }
}

/// A proposer, and a model of what it has sent and been told.
pub(crate) struct OneProposer {
    proposer: Proposer,
    /// The number of each proposal so far, with the round that it has if none is skipped
    /// needlessly.
    sent: Vec<(ProposalNumber, u64)>,
    /// The round that the next proposal has if none is skipped needlessly.
    least: u64,
    /// The greatest number that a `Nack` has named since the last restart.
    named: Option<ProposalNumber>,
    /// What each acceptor reported for each proposal, so that a repeated promise reports the same.
    reports: BTreeMap<(usize, u64), Option<Number>>,
    has_proposed: bool,
    /// Whether to check the essential rule about values, rather than the one about numbers.
    checks_values: bool,
}

impl Default for OneProposer {
    fn default() -> Self {
        Self {
            proposer: Proposer::new(1),
            sent: Vec::new(),
            least: 1,
            named: None,
            reports: BTreeMap::new(),
            has_proposed: false,
            checks_values: false,
        }
    }
}

impl OneProposer {
    pub(crate) fn checking_values() -> Self {
        Self {
            checks_values: true,
            ..Self::default()
        }
    }

    /// Returns the index, number and minimal round of a recent proposal, where 0 is the latest.
    fn proposal(&self, back: usize) -> Option<(usize, ProposalNumber, u64)> {
        let index = self.sent.len().checked_sub(back + 1)?;
        let (proposal, least) = self.sent[index];
        Some((index, proposal, least))
    }

    fn make(&mut self, call: &ProposerCall, view: &mut View) {
        match *call {
            ProposerCall::Prepare => {
                let message = self.proposer.prepare();
                let Phase1Message::Prepare { proposal } = message else {
                    view.holds(
                        in_setup("prepare() returns a Prepare"),
                        false,
                        "`prepare()` starts a new proposal, so it must return a `Prepare` message. (1.4)",
                    );
                    return;
                };
                let last = self.sent.last().map(|(last, _)| *last);
                let rule = "Each `prepare()` must use a greater number than any that this proposer has used \
                            before, even after a restart. (1.4)";
                view.holds(
                    "the new proposal's number is greater than the previous one",
                    self.checks_values || Some(proposal) > last,
                    rule,
                );
                let id = proposal.proposer_id;
                view.equal(
                    "the proposer in its number",
                    id,
                    "The `proposer_id` in a proposal number is the id of the proposer that made the proposal. (1.2)",
                );
                let rule = "After a `Nack`, the proposer's next number must be greater than the `highest_seen` in that `Nack`. (1.4)";
                let is_above = Some(proposal) > self.named;
                let name = "whether the new proposal's number is greater than every `highest_seen` in a Nack so far";
                view.equal(name, is_above, rule);
                self.sent.push((proposal, self.least));
                self.least += 1;
                self.has_proposed = true;
            }
            ProposerCall::Promise { to, from, reports } => {
                let Some((index, proposal, least)) = self.proposal(to) else {
                    return;
                };
                let reports = reports.filter(|&of| of.0 > 0 && of < Number(least, 1));
                let reports = *self.reports.entry((index, from)).or_insert(reports);
                // A submission may count rounds from 0, so shift the reported number to keep it
                // below the proposal's.
                let lower = least.saturating_sub(proposal.round);
                let lowered = |Number(round, id)| Number(round.saturating_sub(lower), id);
                let accepted = reports.map(|of| (number(lowered(of)), value_of(of)));
                let answer = Phase1Message::Promise { proposal, accepted };
                self.proposer.receive_promise(from, answer);
            }
            ProposerCall::Nack { to, from, above } => {
                let Some((_, proposal, least)) = self.proposal(to) else {
                    return;
                };
                let highest_seen = number(Number(proposal.round + above, 2));
                let answer = Phase1Message::Nack {
                    proposal,
                    highest_seen,
                };
                self.proposer.receive_promise(from, answer);
                self.named = self.named.max(Some(highest_seen));
                self.least = self.least.max(least + above + 1);
            }
            ProposerCall::Restart => {
                let last = self.sent.last().copied();
                let last_round = last.map_or(0, |(last, _)| last.round);
                self.proposer = Proposer::restore(1, last_round);
                self.least = last.map_or(1, |(_, least)| least + 1);
                self.named = None;
                self.has_proposed = false;
            }
        }
    }
}

impl Side<ProposerCall> for OneProposer {
    fn apply(&mut self, call: &ProposerCall, view: &mut View) {
        self.make(call, view);
        let last = self.sent.last().map(|(last, _)| *last);
        let last = last.filter(|_| self.has_proposed);
        let is_last = |(index, _): &&(usize, u64)| index + 1 == self.sent.len();
        let promised = self.reports.keys().filter(is_last).count();
        // Try each cluster size that is large enough for the acceptors that have promised.
        for total in promised.max(2)..=6 {
            let name = format!("has_promise_quorum({total})");
            let rule = "A proposer has a quorum when more than half of all acceptors have promised its current \
                        proposal. Each acceptor counts once. (1.4)";
            view.equal(name, self.proposer.has_promise_quorum(total), rule);
            let message = self.proposer.accept(value("its own value"), total);
            let name = format!("the value of accept(.., {total})");
            let has_reports = self
                .reports
                .iter()
                .any(|(key, of)| is_last(&key) && of.is_some());
            let rule = match message {
                None => {
                    "`accept` returns `None` until more than half of all acceptors have promised the current proposal. (1.4)"
                }
                Some(_) if has_reports => {
                    "If the promises for the current proposal report accepted values, `accept` must send the value \
                     that was accepted under the greatest number. (1.4)"
                }
                Some(_) => {
                    "If a majority has promised the current proposal, and none of those promises reports a value, \
                     `accept` sends the proposer's own value. (1.4)"
                }
            };
            let (sent, shown) = match message {
                Some(Phase2Message::Accept { proposal, value }) => (Some(proposal), text(&value)),
                _ => (None, "None".to_owned()),
            };
            if self.checks_values {
                let reports = self.reports.iter().filter(|(key, _)| is_last(key));
                let latest = reports.filter_map(|(_, of)| *of).max();
                let name = format!(
                    "accept(.., {total}) is None, or has a quorum and the value of the greatest reported number"
                );
                // A proposer that keeps only the first quorum of promises is safe too.
                let has_value = promised > total / 2 + 1
                    || latest.is_none_or(|of| shown == text(&value_of(of)));
                view.holds(
                    name,
                    sent.is_none() || (2 * promised > total && has_value),
                    "A proposer may send an `Accept` only after a majority has promised. If the promises report \
                     accepted values, the `Accept` must carry the value with the greatest proposal number. (1.4, \
                     1.6)",
                );
                continue;
            }
            view.text(name, shown, rule);
            let name = format!("accept(.., {total}) has the number of the last prepare(), if any");
            let rule = "An `Accept` must carry the number of the latest `prepare()`. After a restart, the \
                        proposer must prepare a new number before it sends an `Accept`. (1.4)";
            view.holds(name, sent.is_none() || sent == last, rule);
        }
    }
}

/// Learners in clusters of two to five acceptors, with what each cluster has accepted.
pub(crate) struct Learners([OneLearner; 4]);

struct OneLearner {
    learner: Learner,
    total: usize,
    accepted: BTreeMap<Number, BTreeSet<u64>>,
}

impl Default for Learners {
    fn default() -> Self {
        Self([2, 3, 4, 5].map(|total| OneLearner {
            learner: Learner::new(total as u64),
            total,
            accepted: BTreeMap::new(),
        }))
    }
}

impl Side<Accepted> for Learners {
    fn apply(&mut self, call: &Accepted, view: &mut View) {
        let Accepted { of, by } = *call;
        for one in &mut self.0 {
            let total = one.total;
            view.equal(
                "id()",
                one.learner.id(),
                "`id()` returns the id that was passed to `Learner::new`. (1.2)",
            );
            if by >= total as u64 {
                continue;
            }
            // In the largest cluster, use ids that collide if they are truncated or used as bit
            // positions.
            let id = if total == 5 {
                [0, 64, 256, 1 << 32, 1 << 48][by as usize]
            } else {
                by
            };
            one.learner
                .learn(number(of), value(Accepted::value_of(of)), id);
            one.accepted.entry(of).or_default().insert(id);
            let chosen = one.accepted.iter().filter(|(_, by)| 2 * by.len() > total);
            let chosen: BTreeSet<_> = chosen.map(|(of, _)| Accepted::value_of(*of)).collect();
            let learned = one.learner.learned_value(total);
            let learned = learned.as_ref().map(text);
            let call = match total {
                5 => "learned_value(5), where the acceptors 0 to 4 have the ids 0, 64, 256, 2^32 \
                      and 2^48,"
                    .to_owned(),
                _ => format!("learned_value({total})"),
            };
            let name = format!("{call} is a chosen value");
            let rule = "A learner may report a value only if a majority of the acceptors has accepted it under \
                        one and the same number. (1.5)";
            let is_chosen = learned
                .as_ref()
                .is_none_or(|value| chosen.contains(&**value));
            view.holds(name, is_chosen, rule);
            if one.accepted.len() == 1 && one.accepted[&of].len() == total {
                let name = format!("{call} is a value after all have accepted one proposal");
                view.holds(
                    no_progress(name),
                    learned.is_some(),
                    "When all acceptors have accepted the same proposal, its value is chosen, and the learner \
                     must report it. (1.5)",
                );
            }
            if chosen.len() > 1 {
                // Correct acceptors never choose two values, so the result is unspecified.
                view.open(call);
            } else {
                let rule = "`learned_value` returns the value that more than half of the acceptors have accepted \
                            under the same proposal number. If there is no such value, it returns `None`. (1.5)";
                view.equal(call, learned, rule);
            }
        }
    }
}

/// An instance, with the facts about its proposal numbers that hold however it picks its rounds.
pub(crate) struct Instance {
    instance: PaxosInstance,
    up: BTreeSet<u64>,
    /// For each acceptor, the proposers whose next number is certain to exceed its promise.
    above: Vec<BTreeSet<u64>>,
    learners: usize,
    proposals: usize,
}

impl Default for Instance {
    fn default() -> Self {
        Self::new(3, 1)
    }
}

impl Instance {
    fn new(acceptors: u64, learners: usize) -> Self {
        Self {
            instance: PaxosInstance::new(1, acceptors as usize, learners),
            up: (0..acceptors).collect(),
            above: vec![(0..4).collect(); acceptors as usize],
            learners,
            proposals: 0,
        }
    }

    fn fail(&mut self, id: u64) {
        self.instance.fail_acceptor(id);
        self.up.remove(&id);
    }

    fn recover(&mut self, id: u64) {
        self.instance.recover_acceptor(id);
        self.up.insert(id);
    }

    fn propose(&mut self, by: Option<u64>) -> ConsensusResult {
        let value = match (self.learners, self.proposals) {
            (1, 1) => value(""),
            (_, n) => value(&format!("proposal {n}")),
        };
        let result = match by {
            Some(id) => block_on(self.instance.propose_as(id, value)),
            None => block_on(self.instance.propose(value)),
        };
        let id = by.unwrap_or(1);
        // A proposer may stop at a majority, so it has certainly asked every live acceptor only if
        // none is spare.
        let is_smallest_majority = self.up.len() == self.above.len() / 2 + 1;
        for acceptor in &self.up {
            let above = &mut self.above[*acceptor as usize];
            let is_above = is_smallest_majority || above.contains(&id);
            *above = is_above.then_some(id).into_iter().collect();
        }
        result
    }
}

impl Side<InstanceCall> for Instance {
    fn apply(&mut self, call: &InstanceCall, view: &mut View) {
        match *call {
            InstanceCall::New {
                acceptors,
                learners,
            } => *self = Self::new(acceptors, learners),
            InstanceCall::Fail(id) => self.fail(id),
            InstanceCall::Recover(id) => self.recover(id),
            InstanceCall::RecoverOnly(id) => {
                (0..self.above.len() as u64).for_each(|id| self.fail(id));
                self.recover(id);
            }
            InstanceCall::RecoverAll => {
                (0..self.above.len() as u64).for_each(|id| self.recover(id));
            }
            InstanceCall::Propose(by) => {
                self.proposals += 1;
                let id = by.unwrap_or(1);
                let above = self.up.iter();
                let above = above.filter(|&&at| self.above[at as usize].contains(&id));
                let must_promise = 2 * above.count() > self.above.len();
                let has_majority = 2 * self.up.len() > self.above.len();
                let mut result = self.propose(by);
                let is_open = has_majority && !must_promise;
                // Whether an attempt conflicts depends on the submission's rounds, and on whether
                // it gives up at the first refusals. So retry as long as each conflict names a
                // greater number than the last.
                let mut named = None;
                for _ in 0..self.above.len() {
                    match result {
                        ConsensusResult::Conflict(number) if is_open && Some(number) > named => {
                            named = Some(number);
                            result = self.propose(by);
                        }
                        _ => break,
                    }
                }
                let result = match result {
                    ConsensusResult::Chosen(value) => format!("Chosen({:?})", text(&value)),
                    ConsensusResult::NoQuorum => "NoQuorum".to_owned(),
                    ConsensusResult::Conflict(number) => format!("Conflict({:?})", pair(number)),
                };
                let name = match is_open {
                    true => {
                        "the result, with another attempt after each Conflict that names a greater number,"
                    }
                    false => "the result",
                };
                let rule = match (has_majority, is_open) {
                    (false, _) => {
                        "A proposal returns `NoQuorum` unless more than half of the acceptors answer. (1.7)"
                    }
                    (true, true) => {
                        "After a `Conflict`, a proposer must retry with a greater number, so the retries end in \
                         `Chosen` while a majority answers. If a value was accepted earlier, the proposer must \
                         propose that value instead of its own. (1.4, 1.7)"
                    }
                    (true, false) => {
                        "The result is `Chosen` if a majority of the acceptors grants the proposal, even if \
                         other acceptors refuse. If a value was accepted earlier, the proposer must propose that \
                         value instead of its own. (1.4, 1.7)"
                    }
                };
                view.text(name, result, rule);
            }
        }
        for learner in 0..self.learners {
            let learned = self.instance.learned(learner);
            let learned = learned.as_ref().map(text);
            let rule = "`learned` returns the chosen value once a proposal has succeeded, and `None` before that. (1.7)";
            view.equal(format!("learned({learner})"), learned, rule);
        }
    }
}

/// A log, with enough of its history to tell which results the handout specifies.
pub(crate) struct Log {
    log: PaxosLog,
    acceptors: u64,
    up: BTreeSet<u64>,
    /// Whether the last `lead` succeeded, or `None` if there has never been a leader.
    leads: Option<bool>,
    /// The slots whose `append` failed, with the acceptors that got the value.
    begun: BTreeMap<u64, BTreeSet<u64>>,
    next_slot: u64,
    /// Whether correct logs may have diverged, so that nothing more can be compared.
    is_over: bool,
    appended: usize,
}

impl Default for Log {
    fn default() -> Self {
        Self::new(3)
    }
}

impl Log {
    fn new(acceptors: u64) -> Self {
        Self {
            log: PaxosLog::new(acceptors as usize),
            acceptors,
            up: (0..acceptors).collect(),
            leads: None,
            begun: BTreeMap::new(),
            next_slot: 0,
            is_over: false,
            appended: 0,
        }
    }

    fn has_majority(&self) -> bool {
        2 * self.up.len() as u64 > self.acceptors
    }

    fn lead(&mut self, id: u64, view: &mut View) {
        let before = self.log.round_trips();
        let leads = self.log.lead(id);
        view.equal(
            "lead()",
            leads,
            "`lead` returns true if a majority of the acceptors answers, and false otherwise. (1.8)",
        );
        if !self.has_majority() {
            self.leads = self.leads.map(|_| false);
        } else {
            self.leads = Some(true);
            // If the leader could have asked a majority that lacks a slot's value, it may fill that
            // slot with a no-op or reuse it.
            let lack =
                |by: &BTreeSet<u64>| 2 * self.up.difference(by).count() as u64 > self.acceptors;
            self.is_over = self.begun.values().any(lack);
            let must_propose =
                !self.is_over && self.begun.keys().any(|slot| slot + 1 == self.next_slot);
            let least = 1 + u64::from(must_propose);
            let name = format!("whether round_trips() has grown by at least {least}");
            view.equal(
                name,
                self.log.round_trips() >= before + least,
                "`lead` takes one round trip to collect promises. If the promises report a value that is not yet \
                 chosen, `lead` takes another round trip to propose that value again. (1.8)",
            );
            self.begun.clear();
        }
    }

    fn append(&mut self, view: &mut View) {
        let before = self.log.round_trips();
        let value = match self.appended {
            1 => value(""),
            3 => value("value 2"),
            n => value(&format!("value {n}")),
        };
        self.appended += 1;
        let slot = self.log.append(value);
        let rule = match slot {
            None if self.leads.is_none() => {
                "`append` returns `None` until a call of `lead` has succeeded. (1.8)"
            }
            None => "`append` returns `None` unless more than half of the acceptors answer. (1.8)",
            Some(_) if self.begun.is_empty() => {
                "`append` returns the first slot after all that are in use. Slots are numbered from 0. (1.8)"
            }
            Some(_) => {
                "`append` returns the next unused slot. An earlier `append` that found no majority has still used its \
                 slot, because its value may yet be chosen there. (1.8)"
            }
        };
        view.equal("append()", slot, rule);
        if self.leads.is_none() {
            return;
        }
        let trips = self.log.round_trips() - before;
        view.equal(
            "the number of round trips that append() took",
            trips,
            "`lead` has already collected promises for all slots, so each `append` takes exactly one round trip. (1.8)",
        );
        if !self.has_majority() {
            self.begun.insert(self.next_slot, self.up.clone());
        }
        self.next_slot += 1;
    }
}

impl Side<LogCall> for Log {
    fn apply(&mut self, call: &LogCall, view: &mut View) {
        match *call {
            LogCall::New(acceptors) => *self = Self::new(acceptors),
            LogCall::Fail(id) => {
                self.log.fail_acceptor(id);
                self.up.remove(&id);
            }
            LogCall::Recover(id) => {
                self.log.recover_acceptor(id);
                self.up.insert(id);
            }
            _ if self.is_over => {}
            LogCall::Lead(id) => self.lead(id, view),
            // The handout does not say whether the old leader can continue after a failed `lead`.
            LogCall::Append if self.leads == Some(false) => {}
            LogCall::Append => self.append(view),
        }
        if self.is_over {
            return;
        }
        for slot in 0..=self.next_slot {
            let name = format!("chosen({slot})");
            if self.begun.contains_key(&slot) {
                view.open(name);
                continue;
            }
            let chosen = self.log.chosen(slot);
            let rule = match call {
                _ if chosen.is_none() => {
                    "`chosen` returns `None` for a slot in which no majority has accepted a value. (1.8)"
                }
                LogCall::Lead(_) => {
                    "If the acceptors report a value for a slot, a new leader must get that same value chosen there. A \
                     value that was already chosen never changes. (1.8)"
                }
                _ => {
                    "`chosen` returns the value that a majority of the acceptors has accepted in the slot. (1.8)"
                }
            };
            view.equal(name, chosen.as_ref().map(text), rule);
        }
    }
}
