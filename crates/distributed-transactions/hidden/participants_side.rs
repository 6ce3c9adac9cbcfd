// This file is compiled twice: once with `api` as the reference, and once as the submission.

use testbed::{Side, View};

use super::Call;
use api::{ParticipantState, ParticipantVote, TwoPhaseParticipant};

pub const OUTCOME_IS_FINAL: &str =
    "Once a participant has committed or aborted, its state must never change again. (1.3)";

/// A participant, and what it has answered so far.
pub struct Member {
    participant: TwoPhaseParticipant,
    has_said_yes: bool,
}

impl Default for Member {
    fn default() -> Self {
        Self {
            participant: TwoPhaseParticipant::restore(ParticipantState::Working),
            has_said_yes: false,
        }
    }
}

impl Side<Call> for Member {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let before = self.participant.state();
        match *call {
            Call::Prepare { able } => {
                let vote = self.participant.prepare(able);
                if self.has_said_yes && before == ParticipantState::Aborted {
                    // The coordinator has already decided, so the participant may either repeat its
                    // yes or vote no.
                    view.open("prepare()");
                } else {
                    let rule = "A participant votes yes if it is able to commit and has not \
                                aborted. A repeated `prepare` must get the same answer as the \
                                first. (1.3)";
                    view.equal("prepare()", vote, rule);
                }
                self.has_said_yes |= vote == ParticipantVote::VoteCommit;
            }
            // No coordinator commits without the vote of each participant.
            Call::Decide { commit: true } if before == ParticipantState::Working => {}
            Call::Decide { commit } => self.participant.decide(commit),
            Call::OnTimeout { times } => (0..times).for_each(|_| self.participant.on_timeout()),
            Call::Restart => self.participant = TwoPhaseParticipant::restore(before),
        }

        let rule = match before {
            ParticipantState::Working => {
                "A `Working` participant becomes `Ready` when it votes yes. It becomes `Aborted` \
                 when it votes no, times out or is told to abort. (1.3)"
            }
            ParticipantState::Ready => {
                "A participant that has voted yes stays `Ready` until it is told the \
                 coordinator's decision, and then follows that decision. (1.3)"
            }
            ParticipantState::Committed | ParticipantState::Aborted => OUTCOME_IS_FINAL,
        };
        view.equal("state()", self.participant.state(), rule);
    }
}
