// This file is compiled twice: once with `api` as the reference, and once as the submission.

use testbed::{Side, View};

use super::{Call, reference};
use api::{ThreePCState, ThreePhaseParticipant};

pub struct Member {
    participant: ThreePhaseParticipant,
    can_commit: bool,
    has_accepted: bool,
}

impl Default for Member {
    fn default() -> Self {
        Self {
            participant: ThreePhaseParticipant::restore(ThreePCState::Working),
            can_commit: false,
            has_accepted: false,
        }
    }
}

fn state(known: reference::ThreePCState) -> ThreePCState {
    match known {
        reference::ThreePCState::Working => ThreePCState::Working,
        reference::ThreePCState::Ready => ThreePCState::Ready,
        reference::ThreePCState::PreCommitted => ThreePCState::PreCommitted,
        reference::ThreePCState::Committed => ThreePCState::Committed,
        reference::ThreePCState::Aborted => ThreePCState::Aborted,
    }
}

/// The rule that decides the state after this call. `others` are the states that were passed to
/// `on_timeout`.
fn state_rule(call: &Call, before: ThreePCState, others: &[ThreePCState]) -> &'static str {
    use ThreePCState::{Aborted, Committed, PreCommitted, Working};
    match call {
        Call::Restart => "`restore` returns a participant in the state that it is given. (1.2)",
        _ if matches!(before, Committed | Aborted) => {
            "Once a participant has committed or aborted, its state must never change again. (1.5)"
        }
        Call::CanCommit { .. } if before == Working => {
            "At its first `can_commit`, a participant becomes `Ready` if it is able to commit, and aborts if it is not. (1.5)"
        }
        Call::CanCommit { .. } => {
            "A repeated `can_commit` does not change the participant's state. (1.5)"
        }
        Call::PreCommit => {
            "`pre_commit` makes a participant `PreCommitted`, but only after it has said yes to `can_commit`. (1.5)"
        }
        Call::DoCommit => {
            "`do_commit` makes a `PreCommitted` participant commit. Before `pre_commit`, it does nothing. (1.5)"
        }
        Call::Abort => "A participant that has not committed must abort when it is told to. (1.5)",
        Call::OnTimeout { .. } if others.contains(&Committed) => {
            "At a timeout, a participant commits if another participant has already committed. (1.5)"
        }
        Call::OnTimeout { .. } if others.contains(&Aborted) => {
            "At a timeout, a participant aborts if another participant has already aborted. (1.5)"
        }
        Call::OnTimeout { .. } if before == PreCommitted || others.contains(&PreCommitted) => {
            "At a timeout, a participant commits if it or another participant is `PreCommitted`, and none has aborted. (1.5)"
        }
        Call::OnTimeout { .. } => {
            "At a timeout, a participant aborts if neither it nor any other participant has got as far as `PreCommitted`. (1.5)"
        }
    }
}

impl Side<Call> for Member {
    fn apply(&mut self, call: &Call, view: &mut View) {
        use ThreePCState::{Aborted, Committed, Working};
        let before = self.participant.state();
        // Once a participant has committed or aborted, its answer may either repeat the earlier one
        // or reflect the outcome.
        let is_open = |has_said_yes: bool| match before {
            Committed => !has_said_yes,
            Aborted => has_said_yes,
            _ => false,
        };
        let mut known = Vec::new();
        match call {
            Call::CanCommit { able } => {
                let answer = self.participant.can_commit(*able);
                if is_open(self.can_commit) {
                    view.open("can_commit()");
                } else {
                    let rule = "`can_commit` returns true if the participant is able to commit and has not \
                                aborted. A repeated request must get the same answer. (1.5)";
                    view.equal("can_commit()", answer, rule);
                }
                self.can_commit |= answer;
            }
            Call::PreCommit => {
                let answer = self.participant.pre_commit();
                if is_open(self.has_accepted) {
                    view.open("pre_commit()");
                } else {
                    let rule = "`pre_commit` returns true if the participant said yes to `can_commit` and has \
                                not aborted. A repeated request must get the same answer. (1.5)";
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
            Call::DoCommit => self.participant.do_commit(),
            Call::Abort => self.participant.abort(),
            Call::OnTimeout { others } => {
                // Conflicting outcomes are not graded, so drop the states that contradict the first
                // outcome.
                let mut outcome = Some(before).filter(|state| matches!(state, Committed | Aborted));
                known.extend(others.iter().map(|other| state(*other)));
                known.retain(|state| {
                    !matches!(state, Committed | Aborted)
                        || *outcome.get_or_insert(*state) == *state
                });
                self.participant.on_timeout(&known);
            }
            Call::Restart => self.participant = ThreePhaseParticipant::restore(before),
        }
        let rule = state_rule(call, before, &known);
        view.equal("state()", self.participant.state(), rule);
    }
}
