//! Runs the orchestrators of one side against simulated services, and reports what they did.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::runtime::Runtime;
use tokio::time::timeout;

use super::BrokenRule;
use super::reference::SagaError;
use super::saga_calls::{Call, Kind, SAGAS};
use super::services::{Entry, Event, Services};

/// How long a call may take. It is huge because a submission may double its pause after each retry.
const TIME_LIMIT: Duration = Duration::from_secs(1_000_000_000);

const ALL_OR_NONE: &str = "Either every step of a saga takes effect exactly once, or all the \
    steps that took effect are compensated in reverse order. The saga returns `Ok` only in the \
    first case. (1.6)";

/// A common interface to both sides' orchestrators, which uses the reference's types.
pub(super) trait Orchestrator {
    fn new(saga: &'static str, steps: usize, services: &Arc<Services>) -> Self;
    async fn execute(&mut self) -> Result<(), SagaError>;
    async fn resume(&mut self) -> Result<(), SagaError>;
}

/// The observable outcome of one call of `execute` or `resume`.
pub(super) struct Outcome {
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

impl Outcome {
    /// Whether this call has gone forward, and not only continued the compensation of an earlier
    /// call.
    pub(super) fn has_started_a_step(&self) -> bool {
        self.entries
            .iter()
            .any(|entry| matches!(entry, Entry::Logged(event) if event.kind == Kind::StepStarted))
    }

    fn has_met_a_fault(&self) -> bool {
        let has_failed = |entry: &Entry| matches!(entry, Entry::Action(_, Some(_)));
        self.log_failed.is_some() || self.entries.iter().any(has_failed)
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
pub(super) fn join_lines(lines: &[String]) -> String {
    match lines {
        [] => "nothing".to_owned(),
        _ => lines.join(", "),
    }
}

/// The sagas of one side.
pub(super) struct Sagas<O> {
    runtime: Runtime,
    /// Whether the next run is dropped at its first pause.
    is_interrupted: bool,
    steps: usize,
    services: Arc<Services>,
    orchestrators: BTreeMap<&'static str, O>,
}

impl<O: Orchestrator> Sagas<O> {
    pub(super) fn new() -> Self {
        Self {
            runtime: testbed::paused_runtime!(),
            steps: 0,
            is_interrupted: false,
            services: Arc::default(),
            orchestrators: BTreeMap::new(),
        }
    }

    pub(super) fn events(&self) -> Vec<Event> {
        self.services.events()
    }

    /// Makes the call. Returns `None` if it has only set up the test, or was interrupted.
    pub(super) fn apply(&mut self, call: &Call) -> Option<Outcome> {
        match call {
            Call::New { steps } => {
                self.steps = *steps;
                None
            }
            Call::Interrupt => {
                self.is_interrupted = true;
                None
            }
            Call::Run {
                saga,
                after_restart,
                fault,
                trouble,
                log_fails,
            } => {
                self.services.begin_call(*fault, trouble, *log_fails);
                self.run(SAGAS[*saga], *after_restart)
            }
        }
    }

    fn run(&mut self, saga: &'static str, after_restart: bool) -> Option<Outcome> {
        let is_new = !self.orchestrators.contains_key(saga);
        if is_new || after_restart {
            let orchestrator = O::new(saga, self.steps, &self.services);
            self.orchestrators.insert(saga, orchestrator);
        }
        let orchestrator = self.orchestrators.get_mut(saga)?;

        let is_interrupted = std::mem::take(&mut self.is_interrupted);
        let limit = if is_interrupted {
            Duration::ZERO
        } else {
            TIME_LIMIT
        };
        let result = self.runtime.block_on(async {
            if is_new {
                timeout(limit, orchestrator.execute()).await.ok()
            } else {
                timeout(limit, orchestrator.resume()).await.ok()
            }
        });
        if is_interrupted && result.is_none() {
            // Replace the runtime to stop any tasks that the call has spawned.
            self.runtime = testbed::paused_runtime!();
            return None;
        }

        let state = self.services.state();
        Some(Outcome {
            saga,
            made: if is_new { "execute()" } else { "resume()" },
            result,
            entries: state.call.diary.clone(),
            diary: state.call.diary.iter().map(Entry::to_string).collect(),
            log_failed: state.call.log_failed,
            retries_without_pause: state.call.retries_without_pause,
        })
    }

    /// Checks that a saga that has ended has all its steps in effect, or none. Which error it returns
    /// is an ordinary rule.
    pub(super) fn all_or_none(&self, outcome: &Outcome) -> Result<(), BrokenRule> {
        let mut state = self.services.state();
        let effects = state.effects.entry(outcome.saga).or_default();
        let mut what = format!("the history of the saga {:?}", outcome.saga);
        let history = format!("\"{}\"", effects.history.join(", "));
        if let Some(violation) = &effects.first_violation {
            return Err(BrokenRule {
                what,
                found: format!("{history}, where {}", violation.actual),
                expected: violation.expected.to_owned(),
                rule: ALL_OR_NONE,
            });
        }

        let is_complete = effects.in_effect.len() == self.steps;
        effects.has_returned_ok |= is_complete && outcome.result == Some(Ok(()));
        let expected = match &outcome.result {
            None => "a call that returns",
            Some(_) if is_complete => return Ok(()),
            // The saga has stopped halfway, as it must, and `resume` will finish it.
            Some(Err(_)) if outcome.log_failed.is_some() => return Ok(()),
            Some(_) if effects.has_returned_ok => {
                "all steps in effect, since the saga returned Ok earlier"
            }
            Some(Ok(())) => "all steps in effect, since the saga has returned Ok",
            Some(_) if outcome.made == "execute()" && !outcome.has_met_a_fault() => {
                what = testbed::no_progress(what);
                "all steps in effect, since nothing has failed"
            }
            Some(_) if effects.in_effect.is_empty() => return Ok(()),
            Some(_) => "all steps in effect or none, since the saga has ended",
        };

        if outcome.result.is_none() {
            what = testbed::no_progress(format!(
                "{} has not returned after years of simulated time, and {what}",
                outcome.made
            ));
        }
        Err(BrokenRule {
            what,
            found: history,
            expected: expected.to_owned(),
            rule: ALL_OR_NONE,
        })
    }
}
