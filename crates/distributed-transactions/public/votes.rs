//! How a participant of two-phase commit votes, and when it may change its state.

use crate::{ParticipantState, ParticipantVote, TwoPhaseParticipant};

/// Section 1.3.
#[test_kit::test]
fn a_participant_votes_and_then_follows() {
    for (commit, outcome) in [
        (true, ParticipantState::Committed),
        (false, ParticipantState::Aborted),
    ] {
        let mut participant = TwoPhaseParticipant::restore(ParticipantState::Working);
        assert_eq!(
            participant.prepare(true),
            ParticipantVote::VoteCommit,
            "a working participant that is able to commit should vote yes"
        );
        participant.decide(commit);
        assert_eq!(
            participant.state(),
            outcome,
            "a participant that has voted yes should follow `decide({commit})`"
        );
    }
}

/// Section 1.3.
#[test_kit::test]
fn a_yes_cannot_be_taken_back() {
    let mut hotel = TwoPhaseParticipant::restore(ParticipantState::Working);
    hotel.prepare(true);
    hotel.on_timeout();
    assert_eq!(
        hotel.state(),
        ParticipantState::Ready,
        "a participant that has voted yes should keep waiting after a timeout"
    );
    assert_eq!(
        hotel.prepare(false),
        ParticipantVote::VoteCommit,
        "a repeated `prepare` should get the same yes, whatever `able` says now"
    );
}

/// Section 1.3.
#[test_kit::test]
fn a_participant_that_has_aborted_votes_no() {
    let [mut timed_out, mut told, mut full] =
        [ParticipantState::Working; 3].map(TwoPhaseParticipant::restore);
    timed_out.on_timeout();
    told.decide(false);
    assert_eq!(
        full.prepare(false),
        ParticipantVote::VoteAbort,
        "a participant that is not able to commit should vote no"
    );

    for (mut hotel, cause) in [
        (timed_out, "a timeout"),
        (told, "a decision to abort"),
        (full, "its own no"),
    ] {
        assert_eq!(
            (hotel.prepare(true), hotel.state()),
            (ParticipantVote::VoteAbort, ParticipantState::Aborted),
            "after {cause}, a late `prepare` should get a no, and the participant should stay \
             aborted"
        );
    }
}

/// Section 1.3.
#[test_kit::test]
fn an_outcome_is_final() {
    for (outcome, opposite) in [
        (ParticipantState::Committed, false),
        (ParticipantState::Aborted, true),
    ] {
        let mut hotel = TwoPhaseParticipant::restore(outcome);
        hotel.prepare(opposite);
        hotel.on_timeout();
        hotel.decide(opposite);
        assert_eq!(
            hotel.state(),
            outcome,
            "a participant should keep its outcome through `prepare({opposite})`, a timeout and \
             `decide({opposite})`"
        );
    }
}
