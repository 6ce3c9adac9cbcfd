//! Criterion "three phases": the survivors agree without the coordinator, as long as no message is
//! late.

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use testbed::{Recording, Steps, check, check_eq, no_progress, no_progress_if};

use super::diagram::{self, COORDINATOR, participant};
use super::reference;
use crate::ThreePCState::{Aborted, Committed, PreCommitted, Ready, Working};
use crate::{ThreePCState, ThreePhaseParticipant};

/// The size of the transaction whose states are searched.
const PARTICIPANTS: usize = 3;
const MAX_STATES: usize = 20_000;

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
    reached: [bool; PARTICIPANTS],
    /// Whether every answer so far was a yes.
    all_agree: bool,
    states: [ThreePCState; PARTICIPANTS],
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

/// A crash of the coordinator and at most one participant, and how the participants end after it.
struct Crash {
    survivors: Vec<Ending>,
    /// The crashed participant, which restarts and asks the survivors once they have decided.
    restarted: Option<Ending>,
}

/// The state of a participant after the termination protocol.
#[derive(Clone, Copy)]
struct Ending {
    participant: usize,
    state: ThreePCState,
}

impl Crash {
    fn endings(&self) -> impl Iterator<Item = &Ending> {
        self.survivors.iter().chain(&self.restarted)
    }

    fn describe(&self) -> String {
        match self.restarted {
            Some(Ending { participant, .. }) => {
                format!("the coordinator and participant {participant} crash")
            }
            None => "the coordinator crashes".to_owned(),
        }
    }
}

fn states_of(endings: &[Ending]) -> Vec<ThreePCState> {
    endings.iter().map(|ending| ending.state).collect()
}

fn is_final(state: ThreePCState) -> bool {
    matches!(state, Committed | Aborted)
}

fn state_after_timeout(own: ThreePCState, others: &[ThreePCState]) -> ThreePCState {
    let mut participant = ThreePhaseParticipant::restore(own);
    participant.on_timeout(others);
    participant.state()
}

impl Transaction {
    /// Adds all possible next steps. Within a phase, messages may arrive in any order.
    fn add_steps(&self, steps: &mut Steps<Self, (Input, Self)>) {
        if self.reached == [true; PARTICIPANTS] {
            let phase = match self.phase {
                _ if !self.all_agree => Phase::Abort,
                Phase::CanCommit => Phase::PreCommit,
                _ => Phase::DoCommit,
            };
            if phase != self.phase {
                let reached = [false; PARTICIPANTS];
                let next = Self {
                    phase,
                    reached,
                    ..*self
                };
                steps.add(next, || (Input::PhaseBegins, next));
            }
            return;
        }

        for at in (0..PARTICIPANTS).filter(|&at| !self.reached[at]) {
            let mut add = |able| {
                let next = self.deliver(at, able);
                steps.add(next, || (Input::Message { at, able }, next));
            };
            add(true);
            // A participant is asked whether it is able to commit only in the first phase.
            if self.phase == Phase::CanCommit {
                add(false);
            }
        }
    }

    /// Returns the state after the message of the current phase has reached participant `at`.
    fn deliver(mut self, at: usize, able: bool) -> Self {
        let mut participant = ThreePhaseParticipant::restore(self.states[at]);
        match self.phase {
            Phase::CanCommit => self.all_agree &= participant.can_commit(able),
            Phase::PreCommit => self.all_agree &= participant.pre_commit(),
            Phase::DoCommit => participant.do_commit(),
            Phase::Abort => participant.abort(),
        }
        self.reached[at] = true;
        self.states[at] = participant.state();
        self
    }

    /// Crashes the coordinator and the participant `crashed`, and runs the termination protocol.
    fn crash(&self, crashed: Option<usize>) -> Crash {
        let alive = || (0..PARTICIPANTS).filter(|&at| Some(at) != crashed);
        let time_out = |participant: usize, others: &[ThreePCState]| Ending {
            participant,
            state: state_after_timeout(self.states[participant], others),
        };

        // The survivors time out at the same moment, so none sees what another has just decided.
        let mut survivors = Vec::new();
        for at in alive() {
            let others: Vec<_> = alive()
                .filter(|&other| other != at)
                .map(|other| self.states[other])
                .collect();
            survivors.push(time_out(at, &others));
        }
        let restarted = crashed.map(|at| time_out(at, &states_of(&survivors)));
        Crash {
            survivors,
            restarted,
        }
    }

    /// Looks for a crash in this state that leaves the participants without one common outcome.
    fn find_disagreement(&self) -> Option<Crash> {
        let earlier_outcome = self.states.into_iter().find(|&state| is_final(state));
        for crashed in (0..PARTICIPANTS).map(Some).chain([None]) {
            let crash = self.crash(crashed);
            let outcome = earlier_outcome.unwrap_or(crash.survivors[0].state);
            if !is_final(outcome) || crash.endings().any(|ending| ending.state != outcome) {
                return Some(crash);
            }
        }
        None
    }

    fn check(&self) -> Result<(), String> {
        let Some(crash) = self.find_disagreement() else {
            return Ok(());
        };
        let ends = states_of(&crash.survivors);
        let restarted = match crash.restarted {
            Some(Ending { participant, state }) => {
                format!("; participant {participant} restarts, asks them, and ends as {state:?}")
            }
            None => String::new(),
        };
        let endings = crash.endings().map(|ending| ending.state);
        let states: Vec<_> = endings.chain(self.states).collect();
        let is_only_undecided = !(states.contains(&Committed) && states.contains(&Aborted));
        Err(format!(
            "{} when the participants are {:?}, and the survivors end as {ends:?}{restarted}. All \
             participants must reach the same outcome. If one of them had already committed or \
             aborted, the others must do the same. (1.5)",
            no_progress_if(is_only_undecided, crash.describe()),
            self.states
        ))
    }
}

/// Draws the inputs, each with the state that it leads to, then the crash. The outcomes are marked.
fn picture(start: Transaction, steps: &[(Input, Transaction)]) -> Recording {
    const UNABLE: &str = "CanCommit (not able)";
    let mut run = diagram::recording(PARTICIPANTS);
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
    let Some(crash) = last.find_disagreement() else {
        return run;
    };
    if let Some(crashed) = crash.restarted
        && is_final(last.states[crashed.participant])
    {
        run.mark(participant(crashed.participant));
    }
    run.fault(crash.describe());
    for ending in crash.endings() {
        let lane = participant(ending.participant);
        run.step(lane, "on_timeout");
        run.set_state(lane, format!("{:?}", ending.state));
        run.mark(lane);
    }
    run
}

#[test]
fn the_survivors_agree_whenever_the_coordinator_dies() {
    let start = Transaction {
        phase: Phase::CanCommit,
        reached: [false; PARTICIPANTS],
        all_agree: true,
        states: [Working; PARTICIPANTS],
    };
    let mut can_commit = false;
    let covered = testbed::try_every_state_with_labels(start, MAX_STATES, |transaction, steps| {
        transaction.check()?;
        can_commit |= transaction.states == [Committed; PARTICIPANTS];
        transaction.add_steps(steps);
        Ok(())
    });
    match covered {
        Ok(covered) => println!("{covered}"),
        Err(failure) => panic!(
            "{}\nNo shorter run leads to this failure.\n{}",
            failure.message,
            picture(start, &failure.steps)
        ),
    }
    check_eq(
        &no_progress("whether all commit after can_commit(true), pre_commit() and do_commit()"),
        can_commit,
        true,
        "Without faults, participants that are able to commit must do so. (1.5)",
    );
}

#[test]
fn one_late_message_splits_them() {
    // All can commit, and the first two have received `pre_commit`. The third message is late, and
    // so is every reply.
    let states = [PreCommitted, PreCommitted, Ready].map(|own| state_after_timeout(own, &[]));
    check(
        states == [Committed, Committed, Aborted],
        "on_timeout(&[]) of three participants, of which the third has not received pre_commit",
        &states,
        "[Committed, Committed, Aborted]. A participant that cannot reach any other participant \
         decides from its own state. It commits only if it has received `pre_commit`. (1.5)",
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
