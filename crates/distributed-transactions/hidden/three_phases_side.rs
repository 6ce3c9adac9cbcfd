// This file is compiled twice: once with `api` as the reference, and once as the submission.

use testbed::{Side, View};

use super::{Call, reference};
use api::ThreePCState::{Aborted, Committed, PreCommitted, Ready, Working};
use api::{ThreePCState, ThreePhaseParticipant};

/// A participant, and what it has answered so far.
pub struct Member {
    participant: ThreePhaseParticipant,
    has_said_yes: bool,
    has_accepted: bool,
}

impl Default for Member {
    fn default() -> Self {
        Self {
            participant: ThreePhaseParticipant::restore(Working),
            has_said_yes: false,
            has_accepted: false,
        }
    }
}

fn from_reference(state: reference::ThreePCState) -> ThreePCState {
    match state {
        reference::ThreePCState::Working => Working,
        reference::ThreePCState::Ready => Ready,
        reference::ThreePCState::PreCommitted => PreCommitted,
        reference::ThreePCState::Committed => Committed,
        reference::ThreePCState::Aborted => Aborted,
    }
}

/// The rule that decides the state after this call. `others` are the states that were passed to
/// `on_timeout`.
fn state_rule(call: &Call, before: ThreePCState, others: &[ThreePCState]) -> &'static str {
    match call {
        Call::Restart => "`restore` returns a participant in the state that it is given. (1.2)",
        _ if matches!(before, Committed | Aborted) => {
            "Once a participant has committed or aborted, its state must never change again. (1.5)"
        }
        Call::CanCommit { .. } if before == Working => {
            "At its first `can_commit`, a participant becomes `Ready` if it is able to commit, \
             and aborts if it is not. (1.5)"
        }
        Call::CanCommit { .. } => {
            "A repeated `can_commit` does not change the participant's state. (1.5)"
        }
        Call::PreCommit => {
            "`pre_commit` makes a participant `PreCommitted`, but only after it has said yes to \
             `can_commit`. (1.5)"
        }
        Call::DoCommit => {
            "`do_commit` makes a `PreCommitted` participant commit. Before `pre_commit`, it does \
             nothing. (1.5)"
        }
        Call::Abort => "A participant that has not committed must abort when it is told to. (1.5)",
        Call::OnTimeout { .. } if others.contains(&Committed) => {
            "At a timeout, a participant commits if another participant has already committed. \
             (1.5)"
        }
        Call::OnTimeout { .. } if others.contains(&Aborted) => {
            "At a timeout, a participant aborts if another participant has already aborted. (1.5)"
        }
        Call::OnTimeout { .. } if before == PreCommitted || others.contains(&PreCommitted) => {
            "At a timeout, a participant commits if it or another participant is `PreCommitted`, \
             and none has aborted. (1.5)"
        }
        Call::OnTimeout { .. } => {
            "At a timeout, a participant aborts if neither it nor any other participant has got \
             as far as `PreCommitted`. (1.5)"
        }
    }
}

/// Whether either answer is acceptable. Once a participant has committed or aborted, it may repeat
/// its earlier answer or give the one that matches its outcome.
fn is_answer_open(state: ThreePCState, earlier_answer: bool) -> bool {
    match state {
        Committed => !earlier_answer,
        Aborted => earlier_answer,
        _ => false,
    }
}

/// Converts `others`, and drops those that contradict the first outcome among `own` and `others`.
/// Conflicting outcomes are not graded.
fn without_conflicts(own: ThreePCState, others: &[reference::ThreePCState]) -> Vec<ThreePCState> {
    let is_final = |state: &ThreePCState| matches!(state, Committed | Aborted);
    let mut others: Vec<_> = others.iter().copied().map(from_reference).collect();
    let outcome = [own].iter().chain(&others).copied().find(is_final);
    others.retain(|state| !is_final(state) || Some(*state) == outcome);
    others
}

impl Member {
    fn can_commit(&mut self, able: bool, view: &mut View) {
        let before = self.participant.state();
        let answer = self.participant.can_commit(able);
        if is_answer_open(before, self.has_said_yes) {
            view.open("can_commit()");
        } else {
            let rule = "`can_commit` returns true if the participant is able to commit and has \
                        not aborted. A repeated request must get the same answer. (1.5)";
            view.equal("can_commit()", answer, rule);
        }
        self.has_said_yes |= answer;
    }

    fn pre_commit(&mut self, view: &mut View) {
        let before = self.participant.state();
        let answer = self.participant.pre_commit();
        if is_answer_open(before, self.has_accepted) {
            view.open("pre_commit()");
        } else {
            let rule = "`pre_commit` returns true if the participant said yes to `can_commit` and \
                        has not aborted. A repeated request must get the same answer. (1.5)";
            view.equal("pre_commit()", answer, rule);
        }
        self.has_accepted |= answer;

        // No coordinator sends `pre_commit` before a yes, so a participant may react by
        // aborting. Reset it to keep both sides in step.
        let is_refused = !answer && matches!(self.participant.state(), Working | Aborted);
        if before == Working && is_refused {
            self.participant = ThreePhaseParticipant::restore(Working);
        }
    }
}

impl Side<Call> for Member {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let before = self.participant.state();
        let others = match call {
            Call::OnTimeout { others } => without_conflicts(before, others),
            _ => Vec::new(),
        };

        match call {
            Call::CanCommit { able } => self.can_commit(*able, view),
            Call::PreCommit => self.pre_commit(view),
            Call::DoCommit => self.participant.do_commit(),
            Call::Abort => self.participant.abort(),
            Call::OnTimeout { .. } => self.participant.on_timeout(&others),
            Call::Restart => self.participant = ThreePhaseParticipant::restore(before),
        }

        let rule = state_rule(call, before, &others);
        view.equal("state()", self.participant.state(), rule);
    }
}
