//! Simulated services and an event log for sagas. Steps can fail or time out, compensations can
//! need several tries, and writes to the log can fail.
//!
//! The simulation tracks which steps are really in effect, independently of the orchestrator.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::{Mutex, MutexGuard};

use tokio::time::Instant;

use super::reference::SagaError;
use super::saga_calls::{Fault, Kind, LogFails, Refusal, Trouble, step_name};

/// An event of a saga, without the text of its error.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Event {
    pub(super) kind: Kind,
    pub(super) saga: String,
    pub(super) step: String,
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} {}", self.kind, self.step)
    }
}

/// Something that happened during a call of `execute` or `resume`.
#[derive(Clone)]
pub(super) enum Entry {
    Action(usize, Option<Fault>),
    Compensation(usize),
    Logged(Event),
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Action(step, None) => write!(f, "[{}]", step_name(*step)),
            Self::Action(step, Some(Fault::Fails)) => write!(f, "[{} fails]", step_name(*step)),
            Self::Action(step, Some(Fault::AnswerIsLost | Fault::IsLost)) => {
                write!(f, "[{} times out]", step_name(*step))
            }
            Self::Compensation(step) => write!(f, "[undo {}]", step_name(*step)),
            Self::Logged(event) => write!(f, "{event}"),
        }
    }
}

/// What has really happened to one saga, whatever its log says.
#[derive(Default)]
pub(super) struct Effects {
    pub(super) in_effect: BTreeSet<usize>,
    /// The steps that have taken effect, even if they were undone later.
    ever_in_effect: BTreeSet<usize>,
    /// The actions and compensations that have taken effect, in order.
    pub(super) history: Vec<String>,
    pub(super) has_returned_ok: bool,
    pub(super) first_violation: Option<Violation>,
}

/// An action or a compensation that should not have run.
pub(super) struct Violation {
    pub(super) actual: String,
    pub(super) expected: &'static str,
}

impl Effects {
    fn apply(&mut self, step: usize) {
        if self.ever_in_effect.contains(&step) {
            self.first_violation.get_or_insert(Violation {
                actual: format!("{} took effect twice", step_name(step)),
                expected: "that each step takes effect at most once",
            });
        }
        self.history.push(step_name(step));
        self.in_effect.insert(step);
        self.ever_in_effect.insert(step);
    }

    fn undo(&mut self, step: usize) {
        if self.in_effect.last().is_some_and(|&last| last > step) {
            self.first_violation.get_or_insert(Violation {
                actual: format!("{} was undone before the steps after it", step_name(step)),
                expected: "that the steps are compensated in reverse order",
            });
        }
        self.history.push(format!("undo {}", step_name(step)));
        self.in_effect.remove(&step);
    }
}

/// The faults that are planned for one call of `execute` or `resume`, and what it has done so far.
#[derive(Default)]
pub(super) struct CurrentCall {
    fault: Option<(usize, Fault)>,
    trouble: Vec<Trouble>,
    log_fails: Option<LogFails>,
    /// The step whose compensation has failed most recently, and when.
    last_refusal: Option<(usize, Instant)>,
    pub(super) log_failed: Option<Kind>,
    pub(super) retries_without_pause: usize,
    pub(super) diary: Vec<Entry>,
}

impl CurrentCall {
    /// Uses up one planned failure of the compensation of `step`, if any is left.
    fn take_refusal(&mut self, step: usize) -> Option<Refusal> {
        let trouble = self
            .trouble
            .iter_mut()
            .find(|trouble| trouble.step == step && trouble.failures > 0)?;
        trouble.failures -= 1;
        Some(trouble.error)
    }
}

#[derive(Default)]
pub(super) struct State {
    events: Vec<Event>,
    /// The contents of `events` as a set, for fast lookups in long sagas.
    written: BTreeSet<Event>,
    pub(super) effects: BTreeMap<&'static str, Effects>,
    pub(super) call: CurrentCall,
}

/// The services and the log that all sagas of one side share.
#[derive(Default)]
pub(super) struct Services {
    state: Mutex<State>,
}

impl Services {
    pub(super) fn state(&self) -> MutexGuard<'_, State> {
        testbed::lock(&self.state)
    }

    /// Sets the faults for the next call of `execute` or `resume`.
    pub(super) fn begin_call(
        &self,
        fault: Option<(usize, Fault)>,
        trouble: &[Trouble],
        log_fails: Option<LogFails>,
    ) {
        self.state().call = CurrentCall {
            fault,
            trouble: trouble.to_vec(),
            log_fails,
            ..CurrentCall::default()
        };
    }

    pub(super) fn act(&self, saga: &'static str, step: usize) -> Result<(), SagaError> {
        let mut state = self.state();
        let fault = match state.call.fault {
            Some((faulty_step, fault)) if faulty_step == step => Some(fault),
            _ => None,
        };
        state.call.diary.push(Entry::Action(step, fault));

        if matches!(fault, None | Some(Fault::AnswerIsLost)) {
            state.effects.entry(saga).or_default().apply(step);
        }
        match fault {
            None => Ok(()),
            Some(Fault::Fails) => Err(SagaError::Failed("sold out".to_owned())),
            Some(Fault::AnswerIsLost | Fault::IsLost) => Err(SagaError::Timeout),
        }
    }

    pub(super) fn compensate(&self, saga: &'static str, step: usize) -> Result<(), SagaError> {
        let now = Instant::now();
        let mut state = self.state();
        let completed = Event {
            kind: Kind::CompensationCompleted,
            saga: saga.to_owned(),
            step: step_name(step),
        };
        if state.written.contains(&completed) {
            // `resume` may run a compensation again, and that changes nothing.
            return Ok(());
        }

        if state.call.last_refusal == Some((step, now)) {
            state.call.retries_without_pause += 1;
        }
        if let Some(error) = state.call.take_refusal(step) {
            state.call.last_refusal = Some((step, now));
            return Err(match error {
                Refusal::Failed => SagaError::Failed("no such booking".to_owned()),
                Refusal::Timeout => SagaError::Timeout,
                Refusal::Log => SagaError::Log,
            });
        }

        state.call.diary.push(Entry::Compensation(step));
        state.effects.entry(saga).or_default().undo(step);
        Ok(())
    }

    pub(super) fn append(&self, event: Event) -> Result<(), SagaError> {
        let mut state = self.state();
        // A saga may or may not log an event again, so a repeat never fails and stays out of the
        // diary.
        if state.written.contains(&event) {
            state.events.push(event);
            return Ok(());
        }
        state.call.diary.push(Entry::Logged(event.clone()));

        let failure = state
            .call
            .log_fails
            .filter(|failure| failure.at == event.kind && step_name(failure.step) == event.step);
        if failure.is_none_or(|failure| failure.is_written) {
            state.written.insert(event.clone());
            state.events.push(event);
        }
        if let Some(failure) = failure {
            state.call.log_failed = Some(failure.at);
            return Err(SagaError::Log);
        }
        Ok(())
    }

    pub(super) fn events(&self) -> Vec<Event> {
        self.state().events.clone()
    }
}
