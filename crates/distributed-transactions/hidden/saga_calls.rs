//! The calls that the tests make on sagas, the faults during them, and random sequences of them.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};

/// The sagas that share a log. Their steps have the same names.
pub(super) const SAGAS: [&str; 3] = ["trip", "trip-1", ""];

/// The names of a saga's first steps, which are deliberately easy to confuse.
const STEPS: [&str; 4] = ["flight", "hotel", "Hotel", "hotel: spa"];

/// A number of steps that does not fit in a 64-bit set.
const MANY_STEPS: usize = 70;

pub(super) fn step_name(step: usize) -> String {
    match STEPS.get(step) {
        Some(&name) => name.to_owned(),
        None => format!("meal {step}"),
    }
}

/// The variant of a `SagaEvent`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    StepStarted,
    StepCompleted,
    StepFailed,
    CompensationStarted,
    CompensationCompleted,
}

/// The ways in which a step's action can go wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fault {
    /// The action has no effect, and returns `Failed`.
    Fails,
    /// The action takes effect, but returns `Timeout`.
    AnswerIsLost,
    /// The action has no effect, and returns `Timeout`.
    IsLost,
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Fails => "returns Failed",
            Self::AnswerIsLost => "takes effect, but returns Timeout",
            Self::IsLost => "has no effect, and returns Timeout",
        })
    }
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

impl fmt::Display for Trouble {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let step = step_name(self.step);
        write!(
            f,
            "the compensation of {step} returns {:?} {} times",
            self.error, self.failures
        )
    }
}

/// Makes the log return an error for one event. If `is_written` is set, the event is stored anyway.
#[derive(Debug, Clone, Copy)]
pub(super) struct LogFails {
    pub(super) at: Kind,
    pub(super) step: usize,
    pub(super) is_written: bool,
}

impl fmt::Display for LogFails {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let step = step_name(self.step);
        let written = if self.is_written {
            "but writes it"
        } else {
            "and does not write it"
        };
        write!(f, "the log fails at {:?} of {step}, {written}", self.at)
    }
}

#[derive(Clone)]
pub(super) enum Call {
    /// Sets the number of steps in each saga. Every sequence starts with this call.
    New { steps: usize },
    /// Calls `execute` the first time that a saga runs, and `resume` after that.
    Run {
        /// An index into `SAGAS`.
        saga: usize,
        after_restart: bool,
        /// The step whose action goes wrong, and how.
        fault: Option<(usize, Fault)>,
        trouble: Vec<Trouble>,
        log_fails: Option<LogFails>,
    },
    /// The next run is dropped at its first pause.
    Interrupt,
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::New { steps } => {
                let names: Vec<_> = (0..*steps).map(step_name).collect();
                write!(f, "sagas with the steps {}", names.join(", "))
            }
            Self::Run {
                saga,
                after_restart,
                fault,
                trouble,
                log_fails,
            } => {
                write!(f, "the saga {:?} is executed, or resumed", SAGAS[*saga])?;
                if *after_restart {
                    f.write_str(" by a new orchestrator")?;
                }
                f.write_str(" if it has run before")?;

                if let Some((step, fault)) = fault {
                    write!(f, "; {} {fault}", step_name(*step))?;
                }
                for trouble in trouble {
                    write!(f, "; {trouble}")?;
                }
                if let Some(log_fails) = log_fails {
                    write!(f, "; {log_fails}")?;
                }
                Ok(())
            }
            Self::Interrupt => f.write_str("the next call is dropped at its first pause"),
        }
    }
}

pub(super) type Calls = fn() -> BoxedStrategy<Vec<Call>>;

pub(super) fn calls() -> BoxedStrategy<Vec<Call>> {
    let runs = vec(run(), 1..8);
    let steps = prop_oneof![1 => 0..STEPS.len(), 3 => Just(STEPS.len()), 1 => Just(MANY_STEPS)];
    (steps, runs).prop_map(|(steps, mut calls)| {
        calls.insert(0, Call::New { steps });
        calls
    })
}

/// Generates calls that run a single saga once, and so never resume it.
pub(super) fn executions() -> BoxedStrategy<Vec<Call>> {
    calls().prop_map(|calls| calls[..2].to_vec())
}

fn run() -> BoxedStrategy<Call> {
    let fault = select(vec![Fault::Fails, Fault::AnswerIsLost, Fault::IsLost]);
    let fields = (
        0..SAGAS.len(),
        any::<bool>(),
        prop_oneof![1 => Just(None), 2 => (0..STEPS.len(), fault).prop_map(Some)],
        vec(trouble(), 0..2),
        prop_oneof![1 => Just(None), 2 => log_fails().prop_map(Some)],
    );
    fields.prop_map(
        |(saga, after_restart, fault, trouble, log_fails)| Call::Run {
            saga,
            after_restart,
            fault,
            trouble,
            log_fails,
        },
    )
}

fn trouble() -> BoxedStrategy<Trouble> {
    let failures = select(vec![1, 2, 20]);
    let error = select(vec![Refusal::Failed, Refusal::Timeout, Refusal::Log]);
    (0..STEPS.len(), failures, error).prop_map(|(step, failures, error)| Trouble {
        step,
        failures,
        error,
    })
}

fn log_fails() -> BoxedStrategy<LogFails> {
    let kinds = vec![
        Kind::StepStarted,
        Kind::StepCompleted,
        Kind::StepFailed,
        Kind::CompensationStarted,
        Kind::CompensationCompleted,
    ];
    (select(kinds), 0..STEPS.len(), any::<bool>()).prop_map(|(at, step, is_written)| LogFails {
        at,
        step,
        is_written,
    })
}
