//! Two sagas that share a faulty log, and call services over a faulty network.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use distributed_transactions::{EventLog, SagaError, SagaEvent, SagaOrchestrator};
use testbed::campaign::{Fault, Injector};
use testbed::{Random, lock, ms};
use tokio::time::timeout;

const SAGAS: [&str; 2] = ["rome", "oslo"];

/// Each saga is called once in each round. The rounds after the faulty ones are fault-free.
const ROUNDS: usize = 6;
const FAULTY_ROUNDS: usize = 4;

/// A call that takes this long, which is about 50 days, counts as hanging.
const TIME_LIMIT: Duration = Duration::from_millis(1 << 32);

const REQUEST_FAULTS: [Fault; 3] = [Fault::Refusal, Fault::Loss, Fault::Delay];

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Step {
    saga: usize,
    index: usize,
}

impl fmt::Debug for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "({}, {})", self.saga, self.index)
    }
}

struct World {
    faults: Injector,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// What the orchestrator still does after a crash has no effect.
    has_crashed: bool,
    events: Vec<SagaEvent>,
    requested: BTreeSet<Step>,
    in_effect: BTreeSet<Step>,
    /// A service refuses an action that arrives after its compensation.
    compensated: BTreeSet<Step>,
    /// A service repeats its first answer when an action arrives again.
    answered: BTreeSet<Step>,
    late_actions: Vec<Step>,
    late_compensations: Vec<Step>,
    /// The sagas that have a reason to fail: one of their actions has returned an error, or their
    /// orchestrator has stopped.
    may_fail: BTreeSet<usize>,
}

impl State {
    fn take_effect(&mut self, step: Step) {
        let is_first_copy = self.answered.insert(step);
        if is_first_copy && !self.compensated.contains(&step) {
            self.in_effect.insert(step);
        }
    }

    fn undo(&mut self, step: Step) {
        self.in_effect.remove(&step);
        self.compensated.insert(step);
    }
}

impl World {
    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    /// May crash the orchestrator before `step`. Returns whether it has crashed, now or earlier.
    fn maybe_crash(&self, step: &str) -> bool {
        let mut state = self.state();
        let step = format!("the orchestrator, before {step}");
        if !state.has_crashed {
            state.has_crashed = self.faults.at(&step, &[Fault::Crash]).is_some();
        }
        self.faults.note(step);
        state.has_crashed
    }

    fn is_duplicated(&self, request: &str) -> bool {
        let step = format!("the request for {request}");
        self.faults.at(step, &[Fault::Duplication]).is_some()
    }

    fn act(&self, step: Step) -> Result<(), SagaError> {
        let name = format!("the action {step:?}");
        if self.maybe_crash(&name) {
            return Ok(());
        }
        let mut state = self.state();
        let is_first_request = state.requested.insert(step);
        assert!(
            is_first_request,
            "{name} runs a second time, expected each step once (1.6)"
        );
        if self.is_duplicated(&name) {
            state.late_actions.push(step);
        }

        let Some(mut injection) = self.faults.at(name, &REQUEST_FAULTS) else {
            state.take_effect(step);
            return Ok(());
        };
        state.may_fail.insert(step.saga);
        let is_only_response_lost = injection.below(2) == 0;
        match injection.fault {
            Fault::Refusal => {
                state.answered.insert(step);
                return Err(SagaError::Failed("sold out".to_owned()));
            }
            Fault::Delay => state.late_actions.push(step),
            _ if is_only_response_lost => state.take_effect(step),
            _ => {}
        }
        Err(SagaError::Timeout)
    }

    fn compensate(&self, step: Step) -> Result<(), SagaError> {
        let name = format!("the compensation {step:?}");
        if self.maybe_crash(&name) {
            return Ok(());
        }
        let mut state = self.state();
        let is_later = |other: &&Step| other.saga == step.saga && other.index > step.index;
        let later = state.in_effect.iter().find(is_later);
        assert!(
            later.is_none(),
            "{name} runs while {later:?} is in effect, expected the last step first (1.6)"
        );
        if self.is_duplicated(&name) {
            state.late_compensations.push(step);
        }

        let (takes_effect, result) = match self.faults.at(name, &REQUEST_FAULTS) {
            None => (true, Ok(())),
            Some(late) if late.fault == Fault::Delay => {
                state.late_compensations.push(step);
                (false, Err(SagaError::Timeout))
            }
            Some(mut lost) if lost.fault == Fault::Loss => {
                (lost.below(2) == 0, Err(SagaError::Timeout))
            }
            Some(_) => (false, Err(SagaError::Failed("try again".to_owned()))),
        };
        if takes_effect {
            state.undo(step);
        }
        result
    }

    fn deliver_late_requests(&self) {
        let mut state = self.state();
        for step in std::mem::take(&mut state.late_actions) {
            state.take_effect(step);
        }
        for step in std::mem::take(&mut state.late_compensations) {
            state.undo(step);
        }
    }
}

impl EventLog for World {
    fn append(&self, event: SagaEvent) -> Result<(), SagaError> {
        let name = format!("{event:?}");
        if self.maybe_crash(&name) {
            return Err(SagaError::Log);
        }
        let Some(mut error) = self.faults.at(name, &[Fault::DiskError]) else {
            self.state().events.push(event);
            return Ok(());
        };
        let is_written_anyway = error.below(2) == 0;
        if is_written_anyway {
            self.state().events.push(event);
        }
        Err(SagaError::Log)
    }

    fn events(&self) -> Vec<SagaEvent> {
        self.state().events.clone()
    }
}

fn start_orchestrator(world: &Arc<World>, saga: usize, steps: usize) -> SagaOrchestrator {
    let mut orchestrator = SagaOrchestrator::new(SAGAS[saga], world.clone());
    for index in 0..steps {
        let step = Step { saga, index };
        let for_action = world.clone();
        let for_compensation = world.clone();
        orchestrator.add_step(
            &format!("step {index}"),
            move || for_action.act(step),
            move || for_compensation.compensate(step),
        );
    }
    orchestrator
}

/// The program that runs one saga, and restarts its orchestrator after a crash.
struct Caller {
    world: Arc<World>,
    saga: usize,
    steps: usize,
    orchestrator: SagaOrchestrator,
    /// Whether the saga succeeded when it first ended.
    has_succeeded: Option<bool>,
}

impl Caller {
    fn new(world: &Arc<World>, saga: usize, steps: usize) -> Self {
        Self {
            world: world.clone(),
            saga,
            steps,
            orchestrator: start_orchestrator(world, saga, steps),
            has_succeeded: None,
        }
    }

    /// Calls `execute` in the first round and `resume` in the others, and checks the result.
    async fn call(&mut self, round: usize) -> Result<(), String> {
        let name = SAGAS[self.saga];
        let limit = match self.world.faults.at(name, &[Fault::Cancellation]) {
            Some(mut cancellation) => cancellation.duration(ms(1), ms(300)),
            None => TIME_LIMIT,
        };
        let result = match round {
            0 => timeout(limit, self.orchestrator.execute()).await,
            _ => timeout(limit, self.orchestrator.resume()).await,
        };
        self.world.faults.note(format_args!("{name}: {result:?}"));

        let has_crashed = std::mem::take(&mut self.world.state().has_crashed);
        if has_crashed {
            self.orchestrator = start_orchestrator(&self.world, self.saga, self.steps);
        }

        match result {
            Ok(result) if !has_crashed && result != Err(SagaError::Log) => self.check_end(result),
            _ if round < FAULTY_ROUNDS => {
                self.world.state().may_fail.insert(self.saga);
                Ok(())
            }
            _ => Err(format!(
                "{name} does not end after the faults: {result:?} (1.6)"
            )),
        }
    }

    /// Checks a saga that has run to its end, and remembers its outcome.
    fn check_end(&mut self, result: Result<(), SagaError>) -> Result<(), String> {
        let name = SAGAS[self.saga];
        let state = self.world.state();
        if result.is_err() && !state.may_fail.contains(&self.saga) {
            return Err(format!(
                "{name} returns {result:?} although all its actions have succeeded, expected Ok \
                 (1.6)"
            ));
        }

        if self
            .has_succeeded
            .is_some_and(|earlier| earlier != result.is_ok())
        {
            return Err(format!(
                "{name} returns {result:?}, expected the same outcome as before (1.6)"
            ));
        }
        self.has_succeeded = Some(result.is_ok());

        let in_effect = state
            .in_effect
            .iter()
            .filter(|step| step.saga == self.saga)
            .count();
        let expected = if result.is_ok() { self.steps } else { 0 };
        if in_effect != expected {
            return Err(format!(
                "{name} returns {result:?} with {in_effect} steps in effect, expected {expected} \
                 (1.6)"
            ));
        }
        Ok(())
    }
}

async fn run(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let steps = [0, 1, 2, 2, 3, 3, 4, 7][random.below(8)];
    let world = Arc::new(World {
        faults: faults.clone(),
        state: Mutex::default(),
    });
    let mut callers = [0, 1].map(|saga| Caller::new(&world, saga, steps));

    for round in 0..ROUNDS {
        if round == FAULTY_ROUNDS {
            faults.stop();
        }
        if round == ROUNDS - 1 || random.below(3) == 0 {
            world.deliver_late_requests();
        }
        for caller in &mut callers {
            caller.call(round).await?;
        }
    }
    Ok(())
}

pub fn scenario(faults: &Injector) -> Result<(), String> {
    testbed::paused_runtime!().block_on(run(faults))
}
