//! Three-phase commit in a synchronous network, with crashes that leave a survivor.

use distributed_transactions::ThreePCState::{Aborted, Committed, PreCommitted, Working};
use distributed_transactions::{ThreePCState, ThreePhaseParticipant};
use testbed::Random;
use testbed::campaign::{Fault, Injector};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Phase {
    CanCommit,
    PreCommit,
    DoCommit,
    Abort,
}

struct Transaction {
    participants: Vec<ThreePhaseParticipant>,
    is_able: Vec<bool>,
    /// The indices of the participants that have not crashed.
    alive: Vec<usize>,
    /// Whether the coordinator or any participant has crashed.
    has_crashed: bool,
}

impl Transaction {
    fn new(random: &mut Random) -> Self {
        let count = 1 + random.below(6);
        Self {
            participants: vec![ThreePhaseParticipant::restore(Working); count],
            is_able: (0..count).map(|_| random.below(8) > 0).collect(),
            alive: (0..count).collect(),
            has_crashed: false,
        }
    }

    fn states(&self) -> Vec<ThreePCState> {
        self.participants
            .iter()
            .map(ThreePhaseParticipant::state)
            .collect()
    }

    /// Runs the coordinator until it finishes or crashes.
    fn coordinate(&mut self, faults: &Injector, random: &mut Random) {
        let count = self.participants.len();
        let mut phase = Phase::CanCommit;
        loop {
            let mut all_agree = true;
            let first = random.below(count);
            for at in (0..count).map(|offset| (first + offset) % count) {
                let step = format!("the coordinator, before {phase:?} to {at}");
                if faults.at(step, &[Fault::Crash]).is_some() {
                    self.has_crashed = true;
                    return;
                }

                // A missing vote is a no. In later phases the coordinator goes on without a crashed
                // participant.
                if !self.alive.contains(&at) {
                    all_agree &= phase != Phase::CanCommit;
                    continue;
                }
                let participant = &mut self.participants[at];
                match phase {
                    Phase::CanCommit => all_agree &= participant.can_commit(self.is_able[at]),
                    Phase::PreCommit => all_agree &= participant.pre_commit(),
                    Phase::DoCommit => participant.do_commit(),
                    Phase::Abort => participant.abort(),
                }
                self.crash_participants(faults, &format!("after {phase:?} to {at}"));
            }

            phase = match phase {
                Phase::DoCommit | Phase::Abort => return,
                _ if !all_agree => Phase::Abort,
                Phase::CanCommit => Phase::PreCommit,
                Phase::PreCommit => Phase::DoCommit,
            };
        }
    }

    /// Gives each participant a chance to crash at this `moment`, but leaves one survivor.
    fn crash_participants(&mut self, faults: &Injector, moment: &str) {
        for at in self.alive.clone() {
            if self.alive.len() == 1 {
                return;
            }
            let step = format!("participant {at}, {moment}");
            if faults.at(step, &[Fault::Crash]).is_some() {
                self.alive.retain(|&other| other != at);
                self.has_crashed = true;
            }
        }
    }

    /// Returns the states after the termination protocol. The survivors time out at the same moment
    /// or in turn, and then the others restart and ask them.
    fn terminate(&self, is_simultaneous: bool) -> Vec<ThreePCState> {
        let before = self.states();
        let mut states = before.clone();
        let crashed = (0..before.len()).filter(|at| !self.alive.contains(at));
        for at in self.alive.iter().copied().chain(crashed) {
            let seen = if is_simultaneous && self.alive.contains(&at) {
                &before
            } else {
                &states
            };
            let others = self.alive.iter().filter(|&&other| other != at);
            let others: Vec<_> = others.map(|&other| seen[other]).collect();

            let mut participant = ThreePhaseParticipant::restore(before[at]);
            participant.on_timeout(&others);
            states[at] = participant.state();
        }
        states
    }

    fn expected_outcome(&self) -> ThreePCState {
        let states = self.states();
        if self.is_able.contains(&false) || states.contains(&Aborted) {
            return Aborted;
        }
        let has_pre_committed_survivor = self.alive.iter().any(|&at| states[at] == PreCommitted);
        if !self.has_crashed || states.contains(&Committed) || has_pre_committed_survivor {
            Committed
        } else {
            Aborted
        }
    }
}

pub fn scenario(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let mut transaction = Transaction::new(&mut random);
    transaction.coordinate(faults, &mut random);
    faults.stop();

    let is_simultaneous = random.below(2) == 0;
    let states = transaction.terminate(is_simultaneous);
    let expected = transaction.expected_outcome();
    if states.iter().any(|state| *state != expected) {
        let before = transaction.states();
        let alive = transaction.alive;
        return Err(format!(
            "the participants are {before:?}, and {alive:?} survive; they end as {states:?}, \
             expected {expected:?} for all (1.5)"
        ));
    }
    Ok(())
}
