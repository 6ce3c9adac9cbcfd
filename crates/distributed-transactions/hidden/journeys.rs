//! Simulated services and an event log for sagas. Steps can fail or time out, compensations can
//! need several tries, and writes to the log can fail.
//!
//! The simulation tracks which steps are really in effect, independently of the orchestrator.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use tokio::runtime::Runtime;
use tokio::time::{Instant, timeout};

use super::BrokenRule;
use super::reference::SagaError;

/// The sagas that share a log. Their steps have the same names.
pub(super) const SAGAS: [&str; 3] = ["trip", "trip-1", ""];

/// A common interface to both sides' orchestrators, which uses the reference's types.
pub(super) trait Orchestrator {
    fn new(saga: &'static str, steps: usize, world: &Arc<World>) -> Self;
    async fn execute(&mut self) -> Result<(), SagaError>;
    async fn resume(&mut self) -> Result<(), SagaError>;
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    StepStarted,
    StepCompleted,
    StepFailed,
    CompensationStarted,
    CompensationCompleted,
}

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

/// The ways in which a step's action can go wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fault {
    Fails,
    /// The action takes effect, but returns `Timeout`.
    AnswerIsLost,
    /// The action has no effect, and returns `Timeout`.
    IsLost,
}

/// The error that a failing compensation returns.
#[derive(Debug, Clone, Copy)]
pub(super) enum Refusal {
    Failed,
    Timeout,
    Log,
}

/// Makes the compensation of `step` fail `failures` times during one call.
#[derive(Debug, Clone, Copy)]
pub(super) struct Trouble {
    pub(super) step: usize,
    pub(super) failures: usize,
    pub(super) error: Refusal,
}

/// Makes the log return an error for one event. If `is_written` is set, the event is stored anyway.
#[derive(Debug, Clone, Copy)]
pub(super) struct LogFails {
    pub(super) at: Kind,
    pub(super) step: usize,
    pub(super) is_written: bool,
}

#[derive(Clone)]
pub(super) enum Call {
    /// Sets the number of steps in each saga. Every sequence starts with this call.
    New { steps: usize },
    /// Calls `execute` the first time that a saga runs, and `resume` after that.
    Run {
        saga: usize,
        after_restart: bool,
        fault: Option<(usize, Fault)>,
        trouble: Vec<Trouble>,
        log_fails: Option<LogFails>,
    },
    /// The next run is dropped at its first pause.
    Interrupt,
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (saga, after_restart, fault, trouble, log_fails) = match self {
            Self::Interrupt => return f.write_str("the next call is dropped at its first pause"),
            Self::New { steps } => {
                let names: Vec<_> = (0..*steps).map(name).collect();
                return write!(f, "sagas with the steps {}", names.join(", "));
            }
            Self::Run {
                saga,
                after_restart,
                fault,
                trouble,
                log_fails,
            } => (saga, after_restart, fault, trouble, log_fails),
        };
        let restart = if *after_restart {
            " by a new orchestrator"
        } else {
            ""
        };
        write!(
            f,
            "the saga {:?} is executed, or resumed{restart} if it has run before",
            SAGAS[*saga]
        )?;
        if let Some((step, fault)) = fault {
            let returns = match fault {
                Fault::Fails => "returns Failed",
                Fault::AnswerIsLost => "takes effect, but returns Timeout",
                Fault::IsLost => "has no effect, and returns Timeout",
            };
            write!(f, "; {} {returns}", name(*step))?;
        }
        for Trouble {
            step,
            failures,
            error,
        } in trouble
        {
            let step = name(*step);
            write!(
                f,
                "; the compensation of {step} returns {error:?} {failures} times"
            )?;
        }
        if let Some(LogFails {
            at,
            step,
            is_written,
        }) = log_fails
        {
            let written = if *is_written {
                "but writes it"
            } else {
                "and does not write it"
            };
            write!(f, "; the log fails at {at:?} of {}, {written}", name(*step))?;
        }
        Ok(())
    }
}

pub(super) fn calls() -> BoxedStrategy<Vec<Call>> {
    let step = || 0..4_usize;
    let fault = select(vec![Fault::Fails, Fault::AnswerIsLost, Fault::IsLost]);
    let error = select(vec![Refusal::Failed, Refusal::Timeout, Refusal::Log]);
    let trouble =
        (step(), select(vec![1, 2, 20]), error).prop_map(|(step, failures, error)| Trouble {
            step,
            failures,
            error,
        });
    let kinds = vec![
        Kind::StepStarted,
        Kind::StepCompleted,
        Kind::StepFailed,
        Kind::CompensationStarted,
        Kind::CompensationCompleted,
    ];
    let log_fails = (select(kinds), step(), any::<bool>());
    let log_fails = log_fails.prop_map(|(at, step, is_written)| LogFails {
        at,
        step,
        is_written,
    });
    let run = (
        0..SAGAS.len(),
        any::<bool>(),
        prop_oneof![1 => Just(None), 2 => (step(), fault).prop_map(Some)],
        vec(trouble, 0..2),
        prop_oneof![1 => Just(None), 2 => log_fails.prop_map(Some)],
    );
    let run = run.prop_map(
        |(saga, after_restart, fault, trouble, log_fails)| Call::Run {
            saga,
            after_restart,
            fault,
            trouble,
            log_fails,
        },
    );
    let steps = prop_oneof![1 => 0..4_usize, 3 => Just(4), 1 => Just(70)];
    (steps, vec(run, 1..8)).prop_map(|(steps, mut calls)| {
        calls.insert(0, Call::New { steps });
        calls
    })
}

pub(super) fn name(step: usize) -> String {
    let names = ["flight", "hotel", "Hotel", "hotel: spa"];
    let name = names.get(step).map(ToString::to_string);
    name.unwrap_or_else(|| format!("meal {step}"))
}

/// Something that happened during a call of `execute` or `resume`.
#[derive(Clone)]
enum Entry {
    Action(usize, Option<Fault>),
    Compensation(usize),
    Logged(Event),
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Action(step, None) => write!(f, "[{}]", name(*step)),
            Self::Action(step, Some(Fault::Fails)) => write!(f, "[{} fails]", name(*step)),
            Self::Action(step, Some(Fault::AnswerIsLost | Fault::IsLost)) => {
                write!(f, "[{} times out]", name(*step))
            }
            Self::Compensation(step) => write!(f, "[undo {}]", name(*step)),
            Self::Logged(event) => write!(f, "{event}"),
        }
    }
}

/// What has really happened to one saga, whatever its log says.
#[derive(Debug, Default)]
struct Truth {
    /// The steps that are in effect.
    in_effect: BTreeSet<usize>,
    /// The steps that have taken effect, even if they were undone later.
    ever_in_effect: BTreeSet<usize>,
    /// The actions and compensations that have taken effect, in order.
    effects: Vec<String>,
    has_returned_ok: bool,
    broken: Option<(String, &'static str)>,
}

#[derive(Default)]
struct State {
    events: Vec<Event>,
    written: BTreeSet<Event>,
    truth: BTreeMap<&'static str, Truth>,
    // The remaining fields are reset for each call.
    fault: Option<(usize, Fault)>,
    trouble: Vec<Trouble>,
    log_fails: Option<LogFails>,
    log_failed: Option<Kind>,
    /// The step whose compensation has failed, and when.
    refused: Option<(usize, Instant)>,
    retries_without_pause: usize,
    /// The actions, compensations and logged events, in the order in which they happened.
    diary: Vec<Entry>,
}

#[derive(Default)]
pub(super) struct World {
    state: Mutex<State>,
}

impl World {
    fn state(&self) -> MutexGuard<'_, State> {
        testbed::lock(&self.state)
    }

    pub(super) fn act(&self, saga: &'static str, step: usize) -> Result<(), SagaError> {
        let mut state = self.state();
        let fault = state
            .fault
            .filter(|(at, _)| *at == step)
            .map(|(_, fault)| fault);
        state.diary.push(Entry::Action(step, fault));
        if matches!(fault, None | Some(Fault::AnswerIsLost)) {
            let truth = state.truth.entry(saga).or_default();
            if !truth.ever_in_effect.insert(step) {
                truth.broken.get_or_insert((
                    format!("{} took effect twice", name(step)),
                    "that each step takes effect at most once",
                ));
            }
            truth.effects.push(name(step));
            truth.in_effect.insert(step);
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
            step: name(step),
        };
        if state.written.contains(&completed) {
            // `resume` may run a compensation again, and that changes nothing.
            return Ok(());
        }
        if state.refused.is_some_and(|refused| refused == (step, now)) {
            state.retries_without_pause += 1;
        }
        let mut trouble = state.trouble.iter_mut();
        let trouble = trouble.find(|trouble| trouble.step == step && trouble.failures > 0);
        if let Some(trouble) = trouble {
            trouble.failures -= 1;
            let error = trouble.error;
            state.refused = Some((step, now));
            return Err(match error {
                Refusal::Failed => SagaError::Failed("no such booking".to_owned()),
                Refusal::Timeout => SagaError::Timeout,
                Refusal::Log => SagaError::Log,
            });
        }
        state.diary.push(Entry::Compensation(step));
        let truth = state.truth.entry(saga).or_default();
        truth.effects.push(format!("undo {}", name(step)));
        let is_last = truth.in_effect.last().is_none_or(|last| *last <= step);
        if !is_last {
            truth.broken.get_or_insert((
                format!("{} was undone before the steps after it", name(step)),
                "that the steps are compensated in reverse order",
            ));
        }
        truth.in_effect.remove(&step);
        Ok(())
    }

    pub(super) fn append(&self, event: Event) -> Result<(), SagaError> {
        let mut state = self.state();
        // A saga may or may not log an event again, so a repeat never fails and stays out of the
        // diary.
        let is_new = !state.written.contains(&event);
        let failure = state.log_fails.filter(|failure| {
            is_new && failure.at == event.kind && name(failure.step) == event.step
        });
        if is_new {
            state.diary.push(Entry::Logged(event.clone()));
        }
        if failure.is_none_or(|failure| failure.is_written) {
            state.written.insert(event.clone());
            state.events.push(event);
        }
        state.log_failed = state.log_failed.or(failure.map(|failure| failure.at));
        failure.map_or(Ok(()), |_| Err(SagaError::Log))
    }

    pub(super) fn events(&self) -> Vec<Event> {
        self.state().events.clone()
    }
}

impl Ran {
    /// Whether this call has gone forward, and not only continued the compensation of an earlier
    /// call.
    pub(super) fn has_started_a_step(&self) -> bool {
        self.entries
            .iter()
            .any(|entry| matches!(entry, Entry::Logged(event) if event.kind == Kind::StepStarted))
    }

    /// Returns the actions and compensations in the diary, without the logged events.
    pub(super) fn actions(&self) -> Vec<String> {
        self.entries
            .iter()
            .filter(|entry| !matches!(entry, Entry::Logged(_)))
            .map(Entry::to_string)
            .collect()
    }
}

/// Joins diary lines for a failure message.
pub(super) fn text(lines: &[String]) -> String {
    match lines {
        [] => "nothing".to_owned(),
        _ => lines.join(", "),
    }
}

/// The sagas of one side.
pub(super) struct Sagas<O> {
    runtime: Runtime,
    is_interrupted: bool,
    steps: usize,
    world: Arc<World>,
    orchestrators: BTreeMap<&'static str, O>,
}

/// The observable outcome of one call of `execute` or `resume`.
pub(super) struct Ran {
    pub(super) saga: &'static str,
    /// The name of the method that was called.
    pub(super) made: &'static str,
    /// The result, or `None` if the call did not return.
    pub(super) result: Option<Result<(), SagaError>>,
    /// The actions, compensations and logged events, in order.
    entries: Vec<Entry>,
    /// The entries as text. Actions and compensations are in brackets, as in `[hotel]`.
    pub(super) diary: Vec<String>,
    /// The event at which the log failed, if it did.
    pub(super) log_failed: Option<Kind>,
    pub(super) retries_without_pause: usize,
}

impl<O: Orchestrator> Sagas<O> {
    pub(super) fn new() -> Self {
        Self {
            runtime: testbed::paused_runtime!(),
            steps: 0,
            is_interrupted: false,
            world: Arc::default(),
            orchestrators: BTreeMap::new(),
        }
    }

    pub(super) fn events(&self) -> Vec<Event> {
        self.world.events()
    }

    pub(super) fn apply(&mut self, call: &Call) -> Option<Ran> {
        let (saga, after_restart) = match call {
            Call::Interrupt => {
                self.is_interrupted = true;
                return None;
            }
            Call::New { steps } => {
                self.steps = *steps;
                return None;
            }
            Call::Run {
                saga,
                after_restart,
                fault,
                trouble,
                log_fails,
            } => {
                let mut state = self.world.state();
                (state.fault, state.log_fails) = (*fault, *log_fails);
                state.trouble.clone_from(trouble);
                (state.refused, state.retries_without_pause) = (None, 0);
                state.log_failed = None;
                state.diary.clear();
                (SAGAS[*saga], *after_restart)
            }
        };
        let is_new = !self.orchestrators.contains_key(saga);
        if is_new || after_restart {
            let orchestrator = O::new(saga, self.steps, &self.world);
            self.orchestrators.insert(saga, orchestrator);
        }
        let orchestrator = self.orchestrators.get_mut(saga)?;
        let is_interrupted = std::mem::take(&mut self.is_interrupted);
        let result = self.runtime.block_on(async {
            let run = async {
                match is_new {
                    true => orchestrator.execute().await,
                    false => orchestrator.resume().await,
                }
            };
            // The timeout is huge because a submission may double its pause after each retry.
            timeout(
                Duration::from_secs(if is_interrupted { 0 } else { 1_000_000_000 }),
                run,
            )
            .await
            .ok()
        });
        if is_interrupted && result.is_none() {
            // Replace the runtime to stop any tasks that the call has spawned.
            self.runtime = testbed::paused_runtime!();
            return None;
        }
        let state = self.world.state();
        Some(Ran {
            saga,
            made: if is_new { "execute()" } else { "resume()" },
            result,
            entries: state.diary.clone(),
            diary: state.diary.iter().map(Entry::to_string).collect(),
            log_failed: state.log_failed,
            retries_without_pause: state.retries_without_pause,
        })
    }

    /// Checks that all steps are in effect if the saga returned `Ok`, and none if it failed.
    pub(super) fn all_or_none(&self, ran: &Ran) -> Result<(), BrokenRule> {
        let mut state = self.world.state();
        let truth = state.truth.entry(ran.saga).or_default();
        let expected = match &ran.result {
            _ if truth.broken.is_some() => None,
            None => Some("a call that returns"),
            Some(Err(SagaError::Log)) if ran.log_failed.is_some() => return Ok(()),
            Some(Ok(())) => {
                truth.has_returned_ok = true;
                (truth.in_effect.len() != self.steps)
                    .then_some("all steps in effect, since the saga returned Ok")
            }
            Some(Err(_)) if truth.has_returned_ok => {
                Some("all steps in effect, since the saga returned Ok earlier")
            }
            Some(Err(_)) => (!truth.in_effect.is_empty())
                .then_some("no step in effect, since the saga returned an error"),
        };
        let effects = truth.effects.join(", ");
        let (found, expected) = match (&truth.broken, expected) {
            (Some((found, expected)), _) => (format!("\"{effects}\", where {found}"), *expected),
            (None, Some(expected)) => (format!("\"{effects}\""), expected),
            (None, None) => return Ok(()),
        };
        let mut what = format!("the history of the saga {:?}", ran.saga);
        if ran.result.is_none() && truth.broken.is_none() {
            what = testbed::no_progress(format!(
                "{} has not returned after years of simulated time, and {what}",
                ran.made
            ));
        }
        Err(BrokenRule {
            what,
            found,
            expected: expected.to_owned(),
            rule: "Either every step of a saga takes effect exactly once, or all the steps that took effect are \
                   compensated in reverse order. (1.6)",
        })
    }
}
