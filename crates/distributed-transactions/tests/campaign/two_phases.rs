//! A coordinator and its participants, with a faulty network and a faulty log.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::future::pending;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use distributed_transactions::ParticipantState::{Aborted, Committed, Ready, Working};
use distributed_transactions::{
    Participant, ParticipantState, ParticipantVote, Reply, TransactionLog, TwoPCError, TwoPCPhase,
    TwoPhaseCoordinator, TwoPhaseParticipant,
};
use testbed::campaign::{Fault, Injector};
use testbed::{Random, lock, ms};
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};

const MAX_DELAY: Duration = Duration::from_secs(2);

/// The number of calls that are made under faults. The last one is always `resume`.
const FAULTY_CALLS: usize = 5;

/// One participant's part in a transaction.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Branch {
    txn: String,
    participant: usize,
}

impl Branch {
    fn new(txn: &str, participant: usize) -> Self {
        Self {
            txn: txn.to_owned(),
            participant,
        }
    }
}

impl fmt::Debug for Branch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "({:?}, {})", self.txn, self.participant)
    }
}

struct World {
    faults: Injector,
    participants: usize,
    /// How long the coordinator waits for each answer.
    timeout: Duration,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// Counts the coordinator's crashes. What a crashed coordinator still does has no effect.
    incarnation: usize,
    records: Vec<(String, TwoPCPhase)>,
    is_disk_full: bool,
    /// What the participants have stored.
    disks: BTreeMap<Branch, ParticipantState>,
    voted_yes: BTreeSet<Branch>,
    /// The message for a participant that has not kept its outcome.
    changed_outcome: Option<String>,
    /// The decisions that were sent since the last call of `resume` began.
    sent: BTreeSet<Branch>,
    /// The requests that arrive when the faults end.
    held: Vec<(Branch, TwoPCPhase)>,
}

impl World {
    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    /// The participant handles a request, and stores its state. Returns its vote, which means
    /// nothing unless the request is `Prepare`.
    fn arrive(&self, branch: &Branch, request: TwoPCPhase) -> ParticipantVote {
        let mut state = self.state();
        let stored = *state.disks.get(branch).unwrap_or(&Working);
        let mut participant = TwoPhaseParticipant::restore(stored);
        let step = format!("the participant of {branch:?}, before {request:?}");
        let fault = self.faults.at(step, &[Fault::Crash, Fault::Refusal]);
        let fault = fault.map(|injection| injection.fault);
        if fault == Some(Fault::Crash) {
            // The restart takes so long that its timer fires.
            participant.on_timeout();
        }

        let mut vote = ParticipantVote::VoteAbort;
        match request {
            TwoPCPhase::Prepare => vote = participant.prepare(fault != Some(Fault::Refusal)),
            _ => participant.decide(request == TwoPCPhase::Commit),
        }
        if vote == ParticipantVote::VoteCommit {
            state.voted_yes.insert(branch.clone());
        }

        let now = participant.state();
        self.faults
            .note(format_args!("{request:?} of {branch:?} arrives: {now:?}"));
        if matches!(stored, Committed | Aborted) && now != stored {
            state.changed_outcome = Some(format!(
                "{branch:?} was {stored:?}, and is {now:?} after {request:?}, expected it to keep \
                 its outcome (1.3)"
            ));
        }
        state.disks.insert(branch.clone(), now);
        vote
    }

    /// Sends a request over the faulty network. Returns the task that delivers its first copy, or
    /// `None` if the request is lost or held back until the faults end.
    fn transmit(
        self: &Arc<Self>,
        step: &str,
        branch: Branch,
        request: TwoPCPhase,
    ) -> Option<JoinHandle<ParticipantVote>> {
        // Each copy has its own task, since a request outlives the call that sent it.
        let deliver = |delay| {
            let world = self.clone();
            let branch = branch.clone();
            tokio::spawn(async move {
                sleep(delay).await;
                world.arrive(&branch, request)
            })
        };

        let possible = [Fault::Loss, Fault::Delay, Fault::Duplication];
        let Some(mut injection) = self.faults.at(step, &possible) else {
            return Some(deliver(ms(1)));
        };
        let timely_copy = match injection.fault {
            Fault::Loss => return None,
            Fault::Duplication => Some(deliver(ms(1))),
            _ => None,
        };
        let late_copy = match injection.lasting(ms(2), MAX_DELAY) {
            Some(delay) => Some(deliver(delay)),
            None => {
                self.state().held.push((branch, request));
                None
            }
        };
        timely_copy.or(late_copy)
    }

    fn states_of(&self, txn: &str) -> Vec<ParticipantState> {
        let state = self.state();
        let stored = |at| *state.disks.get(&Branch::new(txn, at)).unwrap_or(&Working);
        (0..self.participants).map(stored).collect()
    }
}

/// Connects one incarnation of the coordinator to the participant `to`, and to the log.
#[derive(Clone)]
struct Link {
    world: Arc<World>,
    incarnation: usize,
    to: usize,
}

impl Link {
    /// May crash the coordinator at `step`. Returns whether it has crashed, now or earlier.
    fn maybe_crash(&self, step: &str) -> bool {
        let mut state = self.world.state();
        let step = format!("the coordinator, {step}");
        if state.incarnation == self.incarnation
            && self.world.faults.at(step, &[Fault::Crash]).is_some()
        {
            state.incarnation += 1;
        }
        state.incarnation != self.incarnation
    }

    async fn send(self, txn: String, request: TwoPCPhase) -> Option<ParticipantVote> {
        let branch = Branch::new(&txn, self.to);
        let step = format!("{request:?} of {branch:?}");
        if self.maybe_crash(&format!("before {step}")) {
            return None;
        }

        let world = self.world;
        if request != TwoPCPhase::Prepare {
            world.state().sent.insert(branch.clone());
        }
        let Some(delivery) = world.transmit(&step, branch, request) else {
            return pending().await;
        };
        let vote = delivery.await.expect("the participant has panicked");

        let step = format!("the reply to {step}");
        match world.faults.at(step, &[Fault::Loss, Fault::Delay]) {
            Some(lost) if lost.fault == Fault::Loss => return None,
            Some(mut late) => sleep(late.duration(ms(1), MAX_DELAY)).await,
            None => {}
        }
        Some(vote)
    }

    fn tell(&self, txn: &str, decision: TwoPCPhase) -> Reply<()> {
        let reply = self.clone().send(txn.to_owned(), decision);
        Box::pin(async { reply.await.map(|_| ()) })
    }
}

impl Participant for Link {
    fn prepare(&self, txn: &str) -> Reply<ParticipantVote> {
        Box::pin(self.clone().send(txn.to_owned(), TwoPCPhase::Prepare))
    }

    fn commit(&self, txn: &str) -> Reply<()> {
        self.tell(txn, TwoPCPhase::Commit)
    }

    fn abort(&self, txn: &str) -> Reply<()> {
        self.tell(txn, TwoPCPhase::Abort)
    }
}

impl TransactionLog for Link {
    fn log_phase(&self, txn: &str, phase: TwoPCPhase) -> bool {
        let step = format!("the record {phase:?} of {txn}");
        if self.maybe_crash(&format!("before {step}")) || self.world.state().is_disk_full {
            return false;
        }

        let mut error = self.world.faults.at(&step, &[Fault::DiskError]);
        let mut state = self.world.state();
        // Half of the failed writes reach the disk anyway.
        let is_written = error.as_mut().is_none_or(|error| error.below(2) == 0);
        if is_written {
            self.world.faults.note(format_args!("{step} is written"));
            state.records.push((txn.to_owned(), phase));
        }

        let Some(mut error) = error else { return true };
        // An error that lasts until the faults end is a full disk.
        state.is_disk_full = error.lasting(MAX_DELAY, MAX_DELAY).is_none();
        false
    }

    fn records(&self) -> Vec<(String, TwoPCPhase)> {
        self.world.state().records.clone()
    }
}

/// The program around the coordinator.
struct Caller {
    world: Arc<World>,
    incarnation: usize,
    coordinator: TwoPhaseCoordinator,
    /// Whether `execute` has reported each transaction as committed, or `None` if it gave no
    /// outcome.
    results: BTreeMap<String, Option<bool>>,
}

fn start_coordinator(world: &Arc<World>, incarnation: usize) -> TwoPhaseCoordinator {
    let link = |to| {
        let world = world.clone();
        Arc::new(Link {
            world,
            incarnation,
            to,
        })
    };
    let participants = (0..world.participants).map(|to| link(to) as Arc<dyn Participant>);
    TwoPhaseCoordinator::new(participants.collect(), world.timeout, link(0))
}

/// The result of a call, unless the caller drops it.
async fn unless_cancelled<T>(
    world: &World,
    name: &str,
    call: impl Future<Output = T>,
) -> Option<T> {
    let Some(mut cancellation) = world.faults.at(name, &[Fault::Cancellation]) else {
        let result = timeout(world.timeout * 1_000, call).await;
        return Some(result.unwrap_or_else(|_| panic!("{name} does not return")));
    };
    timeout(cancellation.duration(ms(1), world.timeout * 2), call)
        .await
        .ok()
}

impl Caller {
    /// Restarts a coordinator that has crashed, and returns whether it had.
    fn restart_if_crashed(&mut self) -> bool {
        let incarnation = self.world.state().incarnation;
        let has_crashed = self.incarnation != incarnation;
        if has_crashed {
            self.incarnation = incarnation;
            self.coordinator = start_coordinator(&self.world, incarnation);
        }
        has_crashed
    }

    async fn execute(&mut self, txn: &str) -> Option<bool> {
        let call = self.coordinator.execute(txn);
        let result = unless_cancelled(&self.world, "execute", call).await;
        let has_crashed = self.restart_if_crashed();
        let committed = match result {
            _ if has_crashed => None,
            Some(Ok(())) => Some(true),
            Some(Err(TwoPCError::Aborted)) => Some(false),
            Some(Err(TwoPCError::InDoubt)) | None => None,
        };
        self.world
            .faults
            .note(format_args!("execute({txn}): {result:?}"));

        let state = self.world.state();
        let mut waiting = state.voted_yes.difference(&state.sent);
        if committed.is_some()
            && let Some(branch) = waiting.find(|it| it.txn == txn)
        {
            panic!(
                "execute has returned {result:?} without sending the decision to {branch:?}, \
                 which has voted yes (1.4)"
            );
        }
        self.results.insert(txn.to_owned(), committed);
        committed
    }

    async fn resume(&mut self) -> Result<bool, String> {
        self.world.state().sent.clear();
        // A transaction whose abort this call fails to log may wait for the next one.
        let earlier_records = self.world.state().records.len();
        let call = self.coordinator.resume();
        let result = unless_cancelled(&self.world, "resume", call).await;
        self.world.faults.note(format_args!("resume: {result:?}"));
        let has_crashed = self.restart_if_crashed();
        let is_confirmed = match result {
            Some(is_confirmed) if !has_crashed => is_confirmed,
            _ => return Ok(false),
        };

        // A participant may still wait only if the call admits it, and has sent any logged
        // decision.
        let state = self.world.state();
        for (branch, _) in state.disks.iter().filter(|(_, stored)| **stored == Ready) {
            let mut records = state.records[..earlier_records].iter();
            let is_decided =
                records.any(|(txn, phase)| *txn == branch.txn && *phase != TwoPCPhase::Prepare);
            if is_confirmed || (is_decided && !state.sent.contains(branch)) {
                return Err(format!(
                    "{branch:?} still waits after resume has returned {is_confirmed}, expected it \
                     to be told the decision (1.4)"
                ));
            }
        }
        Ok(is_confirmed)
    }

    fn check_outcomes(&self) -> Result<(), String> {
        for (txn, result) in &self.results {
            let states = self.world.states_of(txn);
            let state = self.world.state();
            let yes = state.voted_yes.iter().filter(|it| it.txn == *txn).count();
            let commits = states.contains(&Committed) || *result == Some(true);
            let aborts = states.contains(&Aborted) || *result == Some(false);
            if commits && (aborts || yes < states.len()) {
                return Err(format!(
                    "the participants of {txn} are {states:?} after {yes} yes votes, and whether \
                     execute has committed is {result:?}; expected one outcome, and a commit only \
                     if all have voted yes (1.4)"
                ));
            }
        }
        match &self.world.state().changed_outcome {
            Some(message) => Err(message.clone()),
            None => Ok(()),
        }
    }
}

async fn run(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let world = Arc::new(World {
        faults: faults.clone(),
        participants: [1, 2, 2, 3, 3, 5][random.below(6)],
        timeout: ms([3, 37, 100, 1_250][random.below(4)]),
        state: Mutex::default(),
    });
    let mut caller = Caller {
        coordinator: start_coordinator(&world, 0),
        world: world.clone(),
        incarnation: 0,
        results: BTreeMap::new(),
    };

    for number in 0..FAULTY_CALLS {
        if number == FAULTY_CALLS - 1 || random.below(3) == 0 {
            caller.resume().await?;
        } else {
            caller.execute(&format!("trip {number}")).await;
        }
        sleep(world.timeout * random.below(3) as u32).await;
        caller.check_outcomes()?;
    }

    faults.stop();
    check_recovery(&world, &mut caller).await
}

/// Checks that once the faults have ended, all old transactions finish and a new one commits.
async fn check_recovery(world: &World, caller: &mut Caller) -> Result<(), String> {
    world.state().is_disk_full = false;
    caller.restart_if_crashed();
    if !caller.resume().await? {
        return Err(
            "resume returns false after the faults have ended, expected true (1.4)".to_owned(),
        );
    }

    let held = std::mem::take(&mut world.state().held);
    for (branch, request) in held {
        world.arrive(&branch, request);
    }
    sleep(MAX_DELAY).await;
    if world.state().disks.values().any(|stored| *stored == Ready) {
        return Err(
            "a late request leaves a participant waiting, expected it to vote no (1.3)".to_owned(),
        );
    }

    if caller.execute("last trip").await != Some(true) {
        return Err("a transaction without faults has not committed (1.4)".to_owned());
    }
    caller.check_outcomes()
}

pub fn scenario(faults: &Injector) -> Result<(), String> {
    testbed::paused_runtime!().block_on(run(faults))
}
