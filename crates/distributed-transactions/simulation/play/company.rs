//! A company that sells one part of the journey: a `TwoPhaseParticipant`.

use distributed_transactions::{ParticipantState, ParticipantVote, TwoPhaseParticipant};

use super::message::Body;

pub(crate) struct Company {
    pub(crate) participant: TwoPhaseParticipant,
    pub(crate) is_able: bool,
    /// Its first vote since it started, for the picture.
    pub(crate) vote: Option<ParticipantVote>,
}

impl Company {
    pub(crate) fn new(state: ParticipantState, is_able: bool) -> Self {
        Self {
            participant: TwoPhaseParticipant::restore(state),
            is_able,
            vote: None,
        }
    }

    pub(crate) fn answer(&mut self, request: Body) -> Body {
        if let Body::Prepare = request {
            let vote = self.participant.prepare(self.is_able);
            self.vote.get_or_insert(vote);
            return Body::Vote(vote);
        }
        self.participant.decide(matches!(request, Body::Commit));
        Body::Confirmed
    }

    pub(crate) fn facts(&self) -> Vec<(&'static str, String)> {
        vec![("state", format!("{:?}", self.participant.state()))]
    }
}
