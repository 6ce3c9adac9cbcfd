//! Criterion "participants": a yes is binding, and an outcome is final.

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use testbed::{Recording, Steps, check_eq, no_progress};

use super::diagram::{self, COORDINATOR, participant};
use super::{BrokenRule, until_broken};
use crate::ParticipantState::{Aborted, Committed, Ready, Working};
use crate::{ParticipantState, ParticipantVote, TwoPhaseParticipant};

const YES_IS_BINDING: &str = "A participant that has voted yes must stay `Ready` until it is told \
    the decision, even after timeouts and restarts. (1.3)";
const FOLLOW_THE_DECISION: &str = "A participant must follow the coordinator's decision, even if \
    a decision to abort arrives before `prepare`. (1.3)";

/// The size of the transaction whose states are searched.
const PARTICIPANTS: usize = 3;
const MAX_STATES: usize = 20_000;

#[derive(Debug, Clone, Copy)]
enum Call {
    Prepare { able: bool },
    Decide { commit: bool },
    OnTimeout { times: u32 },
    Restart,
}

testbed::sides!("participants_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![
        any::<bool>().prop_map(|able| Call::Prepare { able }),
        any::<bool>().prop_map(|commit| Call::Decide { commit }),
        select(vec![1, 2, 100, 5_000]).prop_map(|times| Call::OnTimeout { times }),
        Just(Call::Restart),
    ];
    vec(call, 1..12)
}

#[test]
fn participants_agree_with_the_reference() {
    testbed::compare_sides!("participants", 220, calls, Member::default());
}

/// Makes the call, and checks only the essential rule.
fn apply_and_check(participant: &mut TwoPhaseParticipant, call: Call) -> Result<(), BrokenRule> {
    let before = participant.state();
    match call {
        Call::Prepare { able } => {
            let vote = participant.prepare(able);
            check_vote(before, able, vote, participant.state())?;
        }
        // No coordinator commits without the vote of each participant.
        Call::Decide { commit: true } if before == Working => return Ok(()),
        Call::Decide { commit } => participant.decide(commit),
        Call::OnTimeout { times } => (0..times).for_each(|_| participant.on_timeout()),
        Call::Restart => *participant = TwoPhaseParticipant::restore(before),
    }
    check_transition(before, call, participant.state())
}

fn check_vote(
    before: ParticipantState,
    able: bool,
    vote: ParticipantVote,
    after: ParticipantState,
) -> Result<(), BrokenRule> {
    if vote == ParticipantVote::VoteCommit && after == Working {
        return Err(BrokenRule {
            what: "the state after voting yes".to_owned(),
            found: "Working".to_owned(),
            expected: "Ready".to_owned(),
            rule: YES_IS_BINDING,
        });
    }
    if before == Working && !able && vote == ParticipantVote::VoteCommit {
        return Err(BrokenRule {
            what: "the vote of a participant that is not able to commit".to_owned(),
            found: format!("{vote:?}"),
            expected: "VoteAbort".to_owned(),
            rule: "A participant may vote yes only if it is able to commit. (1.3)",
        });
    }
    Ok(())
}

fn check_transition(
    before: ParticipantState,
    call: Call,
    after: ParticipantState,
) -> Result<(), BrokenRule> {
    let (expected, rule) = match (before, call) {
        (Ready, Call::Decide { commit: true }) => (Committed, FOLLOW_THE_DECISION),
        (Working | Ready, Call::Decide { commit: false }) => (Aborted, FOLLOW_THE_DECISION),
        (Working, _) => return Ok(()),
        (Ready, _) => (Ready, YES_IS_BINDING),
        (Committed | Aborted, _) => (before, submission_side::OUTCOME_IS_FINAL),
    };
    if after == expected {
        return Ok(());
    }
    Err(BrokenRule {
        what: format!("the state after {call:?} in {before:?}"),
        found: format!("{after:?}"),
        expected: format!("{expected:?}"),
        rule,
    })
}

#[test]
fn who_has_said_yes_waits_however_long() {
    // A participant that always votes no, or always panics, would pass the random calls below.
    check_eq(
        &no_progress("prepare(true) of a new participant"),
        TwoPhaseParticipant::restore(Working).prepare(true),
        ParticipantVote::VoteCommit,
        "A participant that is able to commit must vote yes, or nothing ever commits. (1.3)",
    );

    testbed::compare("binding votes", 220, calls, |calls| {
        let mut participant = None;
        until_broken(calls, |call| {
            let participant =
                participant.get_or_insert_with(|| TwoPhaseParticipant::restore(Working));
            apply_and_check(participant, *call)
        })
    });
}

/// One transaction: its participants, and every message sent so far, since any of them may arrive
/// late or twice.
#[derive(Clone, Copy, Hash)]
struct Transaction {
    participants: [ParticipantState; PARTICIPANTS],
    said_yes: [bool; PARTICIPANTS],
    /// Whether the coordinator commits, or `None` until it has decided.
    decision: Option<bool>,
    /// Which participants have received the decision.
    told: [bool; PARTICIPANTS],
}

/// What leads from one state of the transaction to the next.
#[derive(Clone, Copy)]
enum Input {
    Prepare { at: usize, able: bool, is_yes: bool },
    Timeout { at: usize },
    Decision { at: usize, commit: bool },
    CoordinatorCommits,
    CoordinatorTimesOut,
}

impl Transaction {
    /// Restarts participant `at` and applies `input` to it. Returns the new state and the answer.
    fn apply<T>(
        mut self,
        at: usize,
        input: impl FnOnce(&mut TwoPhaseParticipant) -> T,
    ) -> (Self, T) {
        let mut participant = TwoPhaseParticipant::restore(self.participants[at]);
        let answer = input(&mut participant);
        self.participants[at] = participant.state();
        (self, answer)
    }

    /// Adds every step that a participant or the coordinator can take next.
    fn add_steps(&self, steps: &mut Steps<Self, (Input, Self)>) {
        let mut add = |next, input| steps.add(next, || (input, next));
        for at in 0..PARTICIPANTS {
            for able in [true, false] {
                let (mut next, vote) = self.apply(at, |participant| participant.prepare(able));
                let is_yes = vote == ParticipantVote::VoteCommit;
                next.said_yes[at] |= is_yes;
                add(next, Input::Prepare { at, able, is_yes });
            }
            let (next, ()) = self.apply(at, TwoPhaseParticipant::on_timeout);
            add(next, Input::Timeout { at });
            if let Some(commit) = self.decision {
                let (mut next, ()) = self.apply(at, |participant| participant.decide(commit));
                next.told[at] = true;
                add(next, Input::Decision { at, commit });
            }
        }

        if self.decision.is_none() {
            let decide = |commit| Self {
                decision: Some(commit),
                ..*self
            };
            if self.said_yes == [true; PARTICIPANTS] {
                add(decide(true), Input::CoordinatorCommits);
            }
            add(decide(false), Input::CoordinatorTimesOut);
        }
    }

    fn check(&self) -> Result<(), String> {
        let states = self.participants;
        if states.contains(&Committed) && states.contains(&Aborted) {
            return Err(format!(
                "the participants are {states:?}, expected the same outcome for all. A \
                 participant that has voted yes must wait for the decision and follow it. (1.3)"
            ));
        }

        let outcome = match self.decision {
            Some(true) => Committed,
            _ => Aborted,
        };
        match (0..PARTICIPANTS).find(|&at| self.told[at] && states[at] != outcome) {
            Some(at) => Err(format!(
                "the participants are {states:?}, expected {outcome:?} for participant {at}. A \
                 participant must follow the coordinator's decision. (1.3)"
            )),
            None => Ok(()),
        }
    }
}

/// Draws each input with the state that it leads to. Highlights the steps in which a participant
/// receives the decision or reaches an outcome.
fn picture(steps: &[(Input, Transaction)]) -> Recording {
    const UNABLE: &str = "Prepare (not able)";
    let mut run = diagram::recording(PARTICIPANTS);
    diagram::broadcast(&mut run, "a transaction begins", "Prepare");
    run.send(COORDINATOR, UNABLE);

    let decision = |commit| if commit { "Commit" } else { "Abort" };
    let mut before = [Working; PARTICIPANTS];
    for &(input, after) in steps {
        let state = |at: usize| format!("{:?}", after.participants[at]);
        match input {
            Input::Prepare { at, able, is_yes } => {
                let message = if able { "Prepare" } else { UNABLE };
                let vote = if is_yes { "yes" } else { "no" };
                run.receive(participant(at), COORDINATOR, message);
                run.set_state(participant(at), format!("votes {vote}; {}", state(at)));
                run.send(participant(at), vote);
            }
            Input::Timeout { at } => {
                run.step(participant(at), "on_timeout");
                run.set_state(participant(at), state(at));
            }
            Input::Decision { at, commit } => {
                run.receive(participant(at), COORDINATOR, decision(commit));
                run.set_state(participant(at), state(at));
                run.mark(participant(at));
            }
            Input::CoordinatorCommits => {
                for at in 0..PARTICIPANTS {
                    run.receive(COORDINATOR, participant(at), "yes");
                }
                run.set_state(COORDINATOR, "sends Commit");
                run.send(COORDINATOR, decision(true));
            }
            Input::CoordinatorTimesOut => {
                diagram::broadcast(&mut run, "a timeout", decision(false))
            }
        }

        for (at, state) in after.participants.into_iter().enumerate() {
            if state != before[at] && matches!(state, Committed | Aborted) {
                run.mark(participant(at));
            }
        }
        before = after.participants;
    }
    run
}

#[test]
fn whatever_comes_in_whatever_order_they_have_one_outcome() {
    let start = Transaction {
        participants: [Working; PARTICIPANTS],
        said_yes: [false; PARTICIPANTS],
        decision: None,
        told: [false; PARTICIPANTS],
    };
    let covered = testbed::try_every_state_with_labels(start, MAX_STATES, |transaction, steps| {
        transaction.check()?;
        transaction.add_steps(steps);
        Ok(())
    });
    match covered {
        Ok(covered) => println!("{covered}"),
        Err(failure) => panic!(
            "{}\nNo shorter run leads to this failure.\n{}",
            failure.message,
            picture(&failure.steps)
        ),
    }
}
