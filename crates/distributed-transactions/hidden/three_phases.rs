//! Criterion "three phases": the survivors agree without the coordinator, as long as no message is
//! late.

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use testbed::{Recording, Steps, check};

use super::diagram::{self, COORDINATOR, participant};
use super::reference;
use crate::ThreePCState::{Aborted, Committed, PreCommitted, Ready, Working};
use crate::{ThreePCState, ThreePhaseParticipant};

/// The coordinator's phase: each begins once all participants have answered in the one before.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Phase {
    CanCommit,
    PreCommit,
    DoCommit,
    Abort,
}

/// One transaction, and which participants the current phase has reached.
#[derive(Clone, Copy, Hash)]
struct Transaction {
    phase: Phase,
    reached: [bool; 3],
    goes_on: bool,
    states: [ThreePCState; 3],
}

/// What leads from one state of the transaction to the next.
enum Input {
    PhaseBegins,
    /// The message of the current phase arrives.
    Message {
        at: usize,
        able: bool,
    },
}

/// The participant that crashes with the coordinator (3 for none), and the final states: first the
/// survivors', and then the crashed participant's.
type Crash = (usize, Vec<ThreePCState>);

impl Transaction {
    /// Adds all possible next steps. Within a phase, messages may arrive in any order.
    fn next(&self, steps: &mut Steps<Self, (Input, Self)>) {
        if self.reached == [true; 3] {
            let phase = match self.phase {
                _ if !self.goes_on => Phase::Abort,
                Phase::CanCommit => Phase::PreCommit,
                _ => Phase::DoCommit,
            };
            if phase != self.phase {
                let reached = [false; 3];
                let next = Self {
                    phase,
                    reached,
                    ..*self
                };
                steps.add(next, || (Input::PhaseBegins, next));
            }
            return;
        }
        for at in (0..3).filter(|&at| !self.reached[at]) {
            for able in [true, false] {
                let mut next = *self;
                next.reached[at] = true;
                let mut participant = ThreePhaseParticipant::restore(self.states[at]);
                next.goes_on &= match self.phase {
                    Phase::CanCommit => participant.can_commit(able),
                    _ if !able => continue,
                    Phase::PreCommit => participant.pre_commit(),
                    Phase::DoCommit => {
                        participant.do_commit();
                        true
                    }
                    Phase::Abort => {
                        participant.abort();
                        false
                    }
                };
                next.states[at] = participant.state();
                steps.add(next, || (Input::Message { at, able }, next));
            }
        }
    }

    /// Looks for a crash in this state that makes the participants disagree. The coordinator
    /// crashes with at most one participant, which restarts and asks the survivors once they have
    /// decided.
    fn disagreement(&self) -> Option<Crash> {
        for dead in 0..=3 {
            let alive = || (0..3).filter(|&at| at != dead);
            let end = |at: usize| {
                let others = alive().filter(|&other| other != at);
                let others: Vec<_> = others.map(|other| self.states[other]).collect();
                let mut participant = ThreePhaseParticipant::restore(self.states[at]);
                participant.on_timeout(&others);
                participant.state()
            };
            let mut ends: Vec<_> = alive().map(end).collect();
            if let Some(&state) = self.states.get(dead) {
                let mut restarted = ThreePhaseParticipant::restore(state);
                restarted.on_timeout(&ends);
                ends.push(restarted.state());
            }
            let is_final = |state: &&ThreePCState| matches!(state, Committed | Aborted);
            let outcome = self.states.iter().find(is_final).unwrap_or(&ends[0]);
            if !is_final(&outcome) || ends.iter().any(|end| end != outcome) {
                return Some((dead, ends));
            }
        }
        None
    }

    fn check(&self) -> Result<(), String> {
        let Some((dead, ends)) = self.disagreement() else {
            return Ok(());
        };
        let restarted = match ends.get(2).filter(|_| dead < 3) {
            Some(end) => format!("; participant {dead} restarts, asks them, and ends as {end:?}"),
            None => String::new(),
        };
        let ends = &ends[..if dead < 3 { 2 } else { 3 }];
        Err(format!(
            "{} when the participants are {:?}, and the survivors end as {ends:?}{restarted}. All participants \
             must reach the same outcome. If one of them had already committed or aborted, the others must do \
             the same. (1.5)",
            crash_text(dead),
            self.states
        ))
    }
}

fn crash_text(dead: usize) -> String {
    match dead {
        3 => "the coordinator crashes".to_owned(),
        _ => format!("the coordinator and participant {dead} crash"),
    }
}

/// Draws the inputs, each with the state that it leads to, then the crash. The outcomes are marked.
fn picture(start: Transaction, steps: &[(Input, Transaction)]) -> Recording {
    const UNABLE: &str = "CanCommit (not able)";
    let mut run = diagram::recording(3);
    diagram::broadcast(&mut run, "a transaction begins", "CanCommit");
    run.send(COORDINATOR, UNABLE);
    for (input, after) in steps {
        let phase = format!("{:?}", after.phase);
        match *input {
            Input::PhaseBegins => diagram::broadcast(&mut run, "all have answered", &phase),
            Input::Message { at, able } => {
                run.receive(
                    participant(at),
                    COORDINATOR,
                    if able { &phase } else { UNABLE },
                );
                run.set_state(participant(at), format!("{:?}", after.states[at]));
            }
        }
    }
    let last = steps.last().map_or(start, |(_, after)| *after);
    let Some((dead, ends)) = last.disagreement() else {
        return run;
    };
    if matches!(last.states.get(dead), Some(Committed | Aborted)) {
        run.mark(participant(dead));
    }
    run.fault(crash_text(dead));
    for (at, end) in (0..3).filter(|&at| at != dead).chain([dead]).zip(ends) {
        run.step(participant(at), "on_timeout");
        run.set_state(participant(at), format!("{end:?}"));
        run.mark(participant(at));
    }
    run
}

#[test]
fn the_survivors_agree_whenever_the_coordinator_dies() {
    let start = Transaction {
        phase: Phase::CanCommit,
        reached: [false; 3],
        goes_on: true,
        states: [Working; 3],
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
            picture(start, &way.steps)
        ),
    }
}

#[test]
fn one_late_message_splits_them() {
    // All can commit, and the first two have received `pre_commit`. The third message is late, and
    // so is every reply.
    let mut participants = [PreCommitted, PreCommitted, Ready].map(ThreePhaseParticipant::restore);
    participants
        .iter_mut()
        .for_each(|participant| participant.on_timeout(&[]));
    let states: Vec<_> = participants
        .iter()
        .map(|participant| participant.state())
        .collect();
    let right = [Committed, Committed, Aborted];
    let done =
        "on_timeout(&[]) of three participants, of which the third has not received pre_commit";
    check(
        states == right,
        done,
        &states,
        "[Committed, Committed, Aborted]. A participant that cannot reach any other participant decides from its \
         own state. It commits only if it has received `pre_commit`. (1.5)",
    );
}

#[derive(Debug, Clone)]
enum Call {
    CanCommit {
        able: bool,
    },
    PreCommit,
    DoCommit,
    Abort,
    OnTimeout {
        others: Vec<reference::ThreePCState>,
    },
    Restart,
}

testbed::sides!("three_phases_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    use reference::ThreePCState::{Aborted, Committed, PreCommitted, Ready, Working};
    let others = vec![Working, Ready, PreCommitted, Committed, Aborted];
    let call = prop_oneof![
        3 => any::<bool>().prop_map(|able| Call::CanCommit { able }),
        3 => Just(Call::PreCommit),
        2 => Just(Call::DoCommit),
        1 => Just(Call::Abort),
        2 => vec(select(others), 0..5).prop_map(|others| Call::OnTimeout { others }),
        1 => Just(Call::Restart),
    ];
    vec(call, 1..12)
}

#[test]
fn participants_agree_with_the_reference() {
    testbed::compare_sides!("three phases", 450, calls, Member::default());
}
