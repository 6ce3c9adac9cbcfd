// Included once for each side of the comparison, which is `api` there.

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

impl Side<Call> for Member {
    fn apply(&mut self, call: &Call, view: &mut View) {
        use ThreePCState::{Aborted, Committed, Working};
        let before = self.participant.state();
        // After the end an answer may repeat the earlier one, or tell the outcome.
        let is_open = |has_said_yes: bool| match before {
            Committed => !has_said_yes,
            Aborted => has_said_yes,
            _ => false,
        };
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
                // No coordinator sends this before the yes, so a participant may abort, or refuse it from now on.
                let is_refused = !answer && matches!(self.participant.state(), Working | Aborted);
                if before == Working && is_refused {
                    self.participant = ThreePhaseParticipant::restore(Working);
                }
            }
            Call::DoCommit => self.participant.do_commit(),
            Call::Abort => self.participant.abort(),
            Call::OnTimeout { others } => {
                // Two outcomes: a message was late, and nothing is right any more.
                let mut outcome = Some(before).filter(|state| matches!(state, Committed | Aborted));
                let mut known: Vec<_> = others.iter().map(|other| state(*other)).collect();
                known.retain(|state| {
                    !matches!(state, Committed | Aborted)
                        || *outcome.get_or_insert(*state) == *state
                });
                self.participant.on_timeout(&known);
            }
            Call::Restart => self.participant = ThreePhaseParticipant::restore(before),
        }
        let rule = "`pre_commit` takes effect only after a yes to `can_commit`, `do_commit` only after \
                    `pre_commit`, and `abort` only before a commit. `on_timeout` adopts an outcome that this \
                    participant or one of `others` has reached. If there is no outcome yet, `on_timeout` commits \
                    if one of these participants is `PreCommitted`, and aborts if none is. (1.5)";
        view.equal("state()", self.participant.state(), rule);
    }
}
