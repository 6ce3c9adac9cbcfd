//! Records the traffic between a coordinator, its log and its participants, for the diagram of a
//! failed run.

use testbed::Recording;

use super::diagram::{self, COORDINATOR, participant};
use super::fate::{Fate, Request};
use crate::{TwoPCError, TwoPCPhase};

pub(super) struct Traffic {
    run: Recording,
    /// The message that the coordinator's last step sent, so that a broadcast is drawn as one step.
    sending: Option<String>,
}

/// Returns the label of a request, such as `Commit trip-1`.
fn message(txn: &str, request: Request) -> String {
    format!("{request:?} {txn}")
}

fn reply(txn: &str, request: Request, is_yes: bool) -> String {
    match (request, is_yes) {
        (Request::Prepare, true) => format!("yes to {txn}"),
        (Request::Prepare, false) => format!("no to {txn}"),
        _ => format!("confirms {txn}"),
    }
}

impl Traffic {
    pub(super) fn new(participants: usize) -> Self {
        Self {
            run: diagram::recording(participants),
            sending: None,
        }
    }

    pub(super) fn into_recording(self) -> Recording {
        self.run
    }

    pub(super) fn fault(&mut self, fault: impl Into<String>) {
        self.sending = None;
        self.run.fault(fault);
    }

    /// Records a step of the coordinator that was not triggered by a reply.
    pub(super) fn step(&mut self, cause: impl Into<String>, state: impl Into<String>) {
        self.sending = None;
        self.run.step(COORDINATOR, cause);
        self.run.set_state(COORDINATOR, state);
    }

    pub(super) fn return_from_execute(&mut self, txn: &str, result: &Result<(), TwoPCError>) {
        let state = match result {
            Ok(()) => "returns Ok".to_owned(),
            Err(error) => format!("returns {error:?}"),
        };
        self.step(format!("execute {txn}"), state);
    }

    pub(super) fn log(&mut self, txn: &str, phase: TwoPCPhase, is_written: bool, succeeds: bool) {
        let state = match (succeeds, is_written) {
            (true, _) => format!("logs {phase:?}"),
            (false, true) => "log_phase fails, but writes".to_owned(),
            (false, false) => "log_phase fails".to_owned(),
        };
        self.step(format!("{phase:?} of {txn}"), state);
    }

    pub(super) fn send(&mut self, to: usize, txn: &str, request: Request, fate: Fate) {
        let message = message(txn, request);
        if self.sending.as_ref() != Some(&message) {
            self.step(txn, format!("sends {request:?}"));
            self.run.send(COORDINATOR, &message);
        }
        if !matches!(fate, Fate::AnsweredAfter { .. }) {
            let fate = match fate {
                Fate::IsLost => "is lost",
                Fate::Unreachable => "fails with None",
                Fate::ConnectionBreaks => "arrives; reply None",
                Fate::AnsweredTooLate => "arrives; reply late",
                _ => "arrives; reply lost",
            };
            self.run
                .fault(format!("{request:?} to participant {to} {fate}"));
        }
        self.sending = Some(message);
    }

    pub(super) fn arrive(&mut self, to: usize, txn: &str, request: Request, is_yes: bool) {
        let lane = participant(to);
        self.run.receive(lane, COORDINATOR, message(txn, request));
        let state = match (request, is_yes) {
            (Request::Prepare, true) => "votes yes",
            (Request::Prepare, false) => "votes no",
            (Request::Commit, _) => "commits",
            (Request::Abort, _) => "aborts",
        };
        self.run.set_state(lane, state);
        self.run.send(lane, reply(txn, request, is_yes));
    }

    pub(super) fn answer(&mut self, from: usize, txn: &str, request: Request, is_yes: bool) {
        self.run
            .receive(COORDINATOR, participant(from), reply(txn, request, is_yes));
    }

    /// Highlights the transaction's no votes, and its outcome at each participant and for the
    /// caller.
    pub(super) fn mark_outcomes(&mut self, txn: &str) {
        let outcomes = [
            (message(txn, Request::Prepare), "votes no"),
            (message(txn, Request::Commit), "commits"),
            (message(txn, Request::Abort), "aborts"),
            (format!("execute {txn}"), "returns Ok"),
            (format!("execute {txn}"), "returns Aborted"),
        ];
        self.run.mark_where(|row| {
            let mut outcomes = outcomes.iter();
            outcomes
                .any(|(cause, state)| row.cause == *cause && row.state.as_deref() == Some(state))
        });
    }

    /// Highlights the coordinator's last step, and each participant that is still waiting.
    pub(super) fn mark_waiting(&mut self, txn: &str, waiting: &[usize]) {
        self.run.mark(COORDINATOR);
        for lane in waiting.iter().map(|&at| participant(at)) {
            self.run.step(lane, format!("no decision on {txn}"));
            self.run.set_state(lane, "waits");
            self.run.mark(lane);
        }
    }
}
