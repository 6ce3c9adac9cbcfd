//! One run of one scenario: the interpreter of its steps, and the checks of the invariants.

use std::collections::BTreeSet;
use std::future::{Future, poll_fn};
use std::pin::Pin;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::Poll;
use std::time::Duration;

use tokio::sync::Notify;

use crate::clock::give_turns;
use crate::drive::drive;
use crate::faults::Faults;
use crate::invariant::check_on_blocking_thread;
use crate::journal::Journal;
use crate::sync::{InProgress, lock};
use crate::validate::validate;
use crate::world::World;
use crate::{
    ChaosError, ChaosEventType, ChaosReport, ChaosScenario, ChaosStep, FaultSpec,
    InvariantViolation, SimulationMode,
};

/// How many steps a run may take, each round of a loop counting as one more.
const MAX_STEPS: u64 = 100_000;
/// How often invariants are checked in real time while nothing else happens.
const CHECK_INTERVAL: Duration = Duration::from_millis(10);

type Steps<'a> = Pin<Box<dyn Future<Output = Result<(), ChaosError>> + Send + 'a>>;

/// How far a branch is behind its schedule, because real timers round up. Its next wait is shorter
/// by this much, so that the errors do not add up.
type Lag = Duration;

pub(crate) struct Run<'a> {
    world: &'a World,
    journal: Journal<'a>,
    /// The calls that hold `step_lock` or wait for it. The driver does not move the time while
    /// there is one.
    busy: InProgress,
    /// Whether invariants are checked throughout.
    monitored: bool,
    /// Held for the effect of a step and the checks after it, so that no other branch comes between
    /// them.
    step_lock: tokio::sync::Mutex<()>,
    steps: AtomicU64,
    faults: Mutex<Faults>,
    faults_changed: Notify,
    /// The names of the invariants whose last check failed.
    violated: Mutex<BTreeSet<String>>,
    violations: Mutex<Vec<InvariantViolation>>,
}

impl<'a> Run<'a> {
    pub(crate) fn new(world: &'a World) -> Self {
        let monitored = world.config.check_invariants && !lock(&world.invariants).is_empty();
        if monitored && world.config.mode == SimulationMode::Simulated {
            world.clock.barrier.begin();
        }
        Run {
            world,
            journal: Journal::new(world),
            busy: InProgress::default(),
            monitored,
            step_lock: tokio::sync::Mutex::default(),
            steps: AtomicU64::new(0),
            faults: Mutex::default(),
            faults_changed: Notify::new(),
            violated: Mutex::default(),
            violations: Mutex::default(),
        }
    }

    pub(crate) async fn report(&self, scenario: &ChaosScenario) -> Result<ChaosReport, ChaosError> {
        validate(self.world, &scenario.steps)?;
        self.journal
            .log(ChaosEventType::ScenarioStarted, &scenario.name);
        let result = match self.world.config.mode {
            SimulationMode::RealTime => self.interpret(scenario).await,
            SimulationMode::Simulated => {
                drive(&self.busy, &self.world.clock, self.interpret(scenario)).await
            }
        };
        self.end_faults();
        self.journal
            .log(ChaosEventType::ScenarioCompleted, &scenario.name);
        result?;
        let invariant_violations = std::mem::take(&mut *lock(&self.violations));
        Ok(ChaosReport {
            scenario_name: scenario.name.clone(),
            duration: self.journal.elapsed(),
            seed: self.world.seed,
            events: self.journal.take_events(),
            success: invariant_violations.is_empty(),
            invariant_violations,
        })
    }

    /// Runs the steps, while faults expire and invariants are monitored. The order of the branches
    /// matters: a fault that expires at an instant ends before the steps of that instant.
    async fn interpret(&self, scenario: &ChaosScenario) -> Result<(), ChaosError> {
        self.apply_and_check(|| ()).await;
        let mut lag = Lag::ZERO;
        tokio::select! {
            biased;
            () = self.expire_faults() => Ok(()),
            result = self.steps(&scenario.steps, &mut lag) => result,
            () = self.monitor() => Ok(()),
        }
    }

    fn steps<'s>(&'s self, steps: &'s [ChaosStep], lag: &'s mut Lag) -> Steps<'s> {
        Box::pin(async move {
            for step in steps {
                self.step(step, lag).await?;
            }
            Ok(())
        })
    }

    async fn step(&self, step: &ChaosStep, lag: &mut Lag) -> Result<(), ChaosError> {
        self.count_step()?;
        match step {
            ChaosStep::Wait(time) => {
                self.wait(*time, lag).await;
                self.complete_step(format!("wait {time:?}"), || ()).await;
            }
            ChaosStep::InjectFault(spec) => {
                let details = format!("inject {}", spec.id);
                self.complete_step(details, || self.inject(spec)).await;
            }
            ChaosStep::RemoveFault(id) => {
                self.complete_step(format!("remove {id}"), || self.remove(id))
                    .await;
            }
            ChaosStep::CheckInvariant(name) => self.check_step(name).await,
            ChaosStep::Action(name) => {
                self.run_action(name).await?;
                self.complete_step(format!("action {name}"), || ()).await;
            }
            ChaosStep::If {
                condition,
                then,
                else_,
            } => {
                let branch = if self.holds(condition) { then } else { else_ };
                self.steps(branch, lag).await?;
            }
            ChaosStep::Loop { count, steps } => self.repeat(*count, steps, lag).await?,
            ChaosStep::Parallel(branches) => self.parallel(branches, lag).await?,
        }
        Ok(())
    }

    async fn wait(&self, time: Duration, lag: &mut Lag) {
        let clock = &self.world.clock;
        let planned = clock.current().saturating_add(time).saturating_sub(*lag);
        clock.sleep_until(planned).await;
        if self.world.config.mode == SimulationMode::RealTime {
            *lag = clock.current().saturating_sub(planned);
        }
    }

    fn count_step(&self) -> Result<(), ChaosError> {
        if self.steps.fetch_add(1, Ordering::AcqRel) >= MAX_STEPS {
            return Err(ChaosError::Timeout);
        }
        Ok(())
    }

    async fn repeat(
        &self,
        count: u32,
        steps: &[ChaosStep],
        lag: &mut Lag,
    ) -> Result<(), ChaosError> {
        for _ in 0..count {
            self.count_step()?;
            self.steps(steps, lag).await?;
        }
        Ok(())
    }

    /// Polls the branches in a fixed order, so that every run is the same. The first error drops
    /// the others.
    async fn parallel(&self, branches: &[ChaosStep], lag: &mut Lag) -> Result<(), ChaosError> {
        let mut lags = vec![*lag; branches.len()];
        let mut last = 0;
        let mut running: Vec<Option<Steps<'_>>> = branches
            .iter()
            .zip(&mut lags)
            .map(|(step, lag)| Some(self.steps(std::slice::from_ref(step), lag)))
            .collect();
        let result = poll_fn(|cx| {
            for (at, branch) in running.iter_mut().enumerate() {
                let Some(steps) = branch else { continue };
                match steps.as_mut().poll(cx) {
                    Poll::Pending => {}
                    Poll::Ready(Ok(())) => (*branch, last) = (None, at),
                    Poll::Ready(Err(error)) => return Poll::Ready(Err(error)),
                }
            }
            if running.iter().all(Option::is_none) {
                Poll::Ready(Ok(()))
            } else {
                Poll::Pending
            }
        })
        .await;
        drop(running);
        // The next step inherits the lag of the branch that ended last.
        *lag = lags.get(last).copied().unwrap_or(*lag);
        result
    }

    fn holds(&self, condition: &str) -> bool {
        let condition = lock(&self.world.conditions).get(condition).cloned();
        condition.is_some_and(|holds| holds())
    }

    async fn run_action(&self, name: &str) -> Result<(), ChaosError> {
        let action = lock(&self.world.actions).get(name).cloned();
        let Some(action) = action else {
            return Err(ChaosError::Internal(format!("action {name} is gone")));
        };
        action()
            .await
            .map_err(|error| ChaosError::ScenarioFailed(format!("action {name}: {error}")))
    }

    /// Applies a step's effect, records its event, and checks the invariants.
    async fn complete_step(&self, details: String, effect: impl FnOnce()) {
        self.apply_and_check(|| {
            effect();
            self.journal.log(ChaosEventType::StepExecuted, &details);
        })
        .await;
    }

    async fn apply_and_check(&self, effect: impl FnOnce()) {
        let (_busy, _lock) = (self.busy.enter(), self.step_lock.lock().await);
        effect();
        self.check_all().await;
    }

    async fn check_step(&self, name: &str) {
        let (_busy, _lock) = (self.busy.enter(), self.step_lock.lock().await);
        self.check_one(name).await;
        self.journal.log(ChaosEventType::InvariantChecked, name);
        self.journal
            .log(ChaosEventType::StepExecuted, &format!("check {name}"));
        self.check_all().await;
    }

    fn inject(&self, spec: &FaultSpec) {
        self.remove(&spec.id);
        let nodes = lock(&self.faults).inject(self.world, spec);
        if let Some(nodes) = nodes {
            let details = format!("{}: {}", spec.id, nodes.join(", "));
            self.journal.log(ChaosEventType::FaultInjected, &details);
            self.faults_changed.notify_one();
        }
    }

    fn remove(&self, id: &str) {
        let removed = lock(&self.faults).remove(self.world, id);
        if removed {
            self.journal.log(ChaosEventType::FaultRemoved, id);
            self.faults_changed.notify_one();
        }
    }

    fn end_faults(&self) {
        let active = lock(&self.faults).ids();
        active.iter().for_each(|id| self.remove(id));
    }

    async fn expire_faults(&self) {
        loop {
            let next = lock(&self.faults).next_expiry();
            let Some(next) = next else {
                self.faults_changed.notified().await;
                continue;
            };
            tokio::select! {
                biased;
                () = self.world.clock.sleep_until(next) => {
                    self.apply_and_check(|| self.remove_expired()).await;
                }
                () = self.faults_changed.notified() => {}
            }
        }
    }

    fn remove_expired(&self) {
        let over = lock(&self.faults).expired(self.world.clock.current());
        over.iter().for_each(|id| self.remove(id));
    }

    /// Checks the invariants whenever the time has moved; in real time, every few milliseconds.
    async fn monitor(&self) {
        if !self.monitored {
            return std::future::pending().await;
        }
        let barrier = &self.world.clock.barrier;
        loop {
            match self.world.config.mode {
                SimulationMode::RealTime => tokio::time::sleep(CHECK_INTERVAL).await,
                SimulationMode::Simulated => barrier.wait_for_move().await,
            }
            let moves = barrier.moves();
            self.apply_and_check(|| ()).await;
            barrier.record_check(moves);
        }
    }

    async fn check_all(&self) {
        let names: Vec<String> = lock(&self.world.invariants).keys().cloned().collect();
        if !self.world.config.check_invariants || names.is_empty() {
            return;
        }
        if self.world.config.mode == SimulationMode::Simulated {
            // Let the other tasks finish their work of this instant first.
            give_turns().await;
        }
        for name in names {
            self.check_one(&name).await;
        }
    }

    /// Checks one invariant. A failure is a new violation only if the previous check did not fail.
    async fn check_one(&self, name: &str) {
        let invariant = lock(&self.world.invariants).get(name).cloned();
        let Some(invariant) = invariant else { return };
        match check_on_blocking_thread(name, invariant).await {
            Ok(()) => {
                lock(&self.violated).remove(name);
            }
            Err(violation) => {
                let is_new = lock(&self.violated).insert(name.to_string());
                if is_new {
                    lock(&self.violations).push(violation);
                    self.journal.log(ChaosEventType::InvariantViolated, name);
                }
            }
        }
    }
}

impl Drop for Run<'_> {
    /// A cancelled run never reaches the end of `report`, so its faults end here.
    fn drop(&mut self) {
        self.end_faults();
        self.world.clock.barrier.end();
    }
}
