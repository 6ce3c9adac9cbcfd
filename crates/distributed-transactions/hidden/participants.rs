//! Criterion "participants": a yes is binding, and an outcome is final.

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use testbed::{Recording, Steps};

use super::diagram::{self, COORDINATOR, participant};
use super::{BrokenRule, until_broken};
use crate::ParticipantState::{Aborted, Committed, Ready, Working};
use crate::{ParticipantState, ParticipantVote, TwoPhaseParticipant};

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
fn keeps_its_word(participant: &mut TwoPhaseParticipant, call: Call) -> Result<(), BrokenRule> {
    let before = participant.state();
    let broken = |what: String, found: String, expected: String, rule| BrokenRule {
        what,
        found,
        expected,
        rule,
    };
    match call {
        Call::Prepare { able } => {
            let vote = participant.prepare(able);
            if vote == ParticipantVote::VoteCommit && participant.state() == Working {
                let what = "the state after voting yes".to_owned();
                let rule = "A participant that has voted yes must stay `Ready` until it is told the decision, \
                            even after timeouts and restarts. (1.3)";
                return Err(broken(what, "Working".into(), "Ready".into(), rule));
            }
            if before == Working && !able && vote != ParticipantVote::VoteAbort {
                let what = "the vote of a participant that is not able to commit".to_owned();
                let rule = "A participant may vote yes only if it is able to commit. (1.3)";
                return Err(broken(what, format!("{vote:?}"), "VoteAbort".into(), rule));
            }
        }
        // No coordinator commits without the vote of each participant.
        Call::Decide { commit: true } if before == Working => return Ok(()),
        Call::Decide { commit } => participant.decide(commit),
        Call::OnTimeout { times } => (0..times).for_each(|_| participant.on_timeout()),
        Call::Restart => *participant = TwoPhaseParticipant::restore(before),
    }
    let (expected, rule) = match (before, call) {
        (Ready, Call::Decide { commit: true }) => (
            Committed,
            "A participant must follow the coordinator's decision, even if a decision to abort \
                         arrives before `prepare`. (1.3)",
        ),
        (Working | Ready, Call::Decide { commit: false }) => (
            Aborted,
            "A participant must follow the coordinator's decision, even if a decision to abort arrives \
                       before `prepare`. (1.3)",
        ),
        (Working, _) => return Ok(()),
        (Ready, _) => (
            Ready,
            "A participant that has voted yes must stay `Ready` until it is told the decision, even after \
             timeouts and restarts. (1.3)",
        ),
        (Committed | Aborted, _) => (
            before,
            "Once a participant has committed or aborted, its state must never change again. (1.3)",
        ),
    };
    let state = participant.state();
    if state == expected {
        return Ok(());
    }
    let what = format!("the state after {call:?} in {before:?}");
    Err(broken(
        what,
        format!("{state:?}"),
        format!("{expected:?}"),
        rule,
    ))
}

#[test]
fn who_has_said_yes_waits_however_long() {
    // Vote once outside `until_broken`, so that a `prepare` that always panics fails the test.
    TwoPhaseParticipant::restore(Working).prepare(true);
    testbed::compare("binding votes", 220, calls, |calls| {
        let mut participant = None;
        until_broken(calls, |call| {
            let new = || TwoPhaseParticipant::restore(Working);
            keeps_its_word(participant.get_or_insert_with(new), *call)
        })
    });
}

/// One transaction: its participants, and every message sent so far, since any of them may arrive
/// late or twice.
#[derive(Clone, Copy, Hash)]
struct Transaction {
    participants: [ParticipantState; 3],
    said_yes: [bool; 3],
    decision: Option<bool>,
    told: [bool; 3],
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
    fn then<T>(
        mut self,
        at: usize,
        input: impl FnOnce(&mut TwoPhaseParticipant) -> T,
    ) -> (Self, T) {
        let mut participant = TwoPhaseParticipant::restore(self.participants[at]);
        let answer = input(&mut participant);
        self.participants[at] = participant.state();
        (self, answer)
    }

    fn next(&self, steps: &mut Steps<Self, (Input, Self)>) {
        let mut add = |next, input| steps.add(next, || (input, next));
        for at in 0..3 {
            for able in [true, false] {
                let (mut next, vote) = self.then(at, |participant| participant.prepare(able));
                let is_yes = vote == ParticipantVote::VoteCommit;
                next.said_yes[at] |= is_yes;
                add(next, Input::Prepare { at, able, is_yes });
            }
            let (next, ()) = self.then(at, TwoPhaseParticipant::on_timeout);
            add(next, Input::Timeout { at });
            if let Some(commit) = self.decision {
                let (mut next, ()) = self.then(at, |participant| participant.decide(commit));
                next.told[at] = true;
                add(next, Input::Decision { at, commit });
            }
        }
        if self.decision.is_none() {
            let decide = |commit| Self {
                decision: Some(commit),
                ..*self
            };
            if self.said_yes == [true; 3] {
                add(decide(true), Input::CoordinatorCommits);
            }
            add(decide(false), Input::CoordinatorTimesOut);
        }
    }

    fn check(&self) -> Result<(), String> {
        let states = self.participants;
        if states.contains(&Committed) && states.contains(&Aborted) {
            return Err(format!(
                "the participants are {states:?}, expected the same outcome for all. A participant that has \
                 voted yes must wait for the decision and follow it. (1.3)"
            ));
        }
        let outcome = match self.decision {
            Some(true) => Committed,
            _ => Aborted,
        };
        match (0..3).find(|&at| self.told[at] && states[at] != outcome) {
            Some(at) => Err(format!(
                "the participants are {states:?}, expected {outcome:?} for participant {at}. A participant must \
                 follow the coordinator's decision. (1.3)"
            )),
            None => Ok(()),
        }
    }
}

/// Draws each input with the state that it leads to. Highlights the steps in which a participant
/// receives the decision or reaches an outcome.
fn picture(steps: &[(Input, Transaction)]) -> Recording {
    const UNABLE: &str = "Prepare (not able)";
    let mut run = diagram::recording(3);
    diagram::broadcast(&mut run, "a transaction begins", "Prepare");
    run.send(COORDINATOR, UNABLE);
    let decision = |commit| if commit { "Commit" } else { "Abort" };
    let mut before = [Working; 3];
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
                (0..3).for_each(|at| run.receive(COORDINATOR, participant(at), "yes"));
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
        participants: [Working; 3],
        said_yes: [false; 3],
        decision: None,
        told: [false; 3],
    };
    let covered = testbed::try_every_state_with_labels(start, 20_000, |transaction, steps| {
        transaction.check()?;
        transaction.next(steps);
        Ok(())
    });
    match covered {
        Ok(covered) => println!("{covered}"),
        Err(way) => panic!(
            "{}\nNo shorter run leads to this failure.\n{}",
            way.message,
            picture(&way.steps)
        ),
    }
}
