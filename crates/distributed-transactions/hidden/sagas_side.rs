// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::sync::Arc;

use super::super::orchestrators::Orchestrator;
use super::super::saga_calls::{Kind, step_name};
use super::super::services::{Event, Services};
use super::reference;
use api::{EventLog, SagaError, SagaEvent, SagaOrchestrator};

#[derive(Default)]
pub struct Log(Arc<Services>);

impl EventLog for Log {
    fn append(&self, event: SagaEvent) -> Result<(), SagaError> {
        self.0.append(neutral(event)).map_err(from_reference_error)
    }

    fn events(&self) -> Vec<SagaEvent> {
        self.0.events().into_iter().map(event).collect()
    }
}

/// Converts an event to the type that both sides share, dropping the text of its error.
pub fn neutral(event: SagaEvent) -> Event {
    let (kind, saga, step) = match event {
        SagaEvent::StepStarted { saga_id, step } => (Kind::StepStarted, saga_id, step),
        SagaEvent::StepCompleted { saga_id, step } => (Kind::StepCompleted, saga_id, step),
        SagaEvent::StepFailed { saga_id, step, .. } => (Kind::StepFailed, saga_id, step),
        SagaEvent::CompensationStarted { saga_id, step } => {
            (Kind::CompensationStarted, saga_id, step)
        }
        SagaEvent::CompensationCompleted { saga_id, step } => {
            (Kind::CompensationCompleted, saga_id, step)
        }
    };
    Event { kind, saga, step }
}

/// Converts a shared event to this side's type.
pub fn event(event: Event) -> SagaEvent {
    let saga_id = event.saga;
    let step = event.step;
    match event.kind {
        Kind::StepStarted => SagaEvent::StepStarted { saga_id, step },
        Kind::StepCompleted => SagaEvent::StepCompleted { saga_id, step },
        Kind::StepFailed => SagaEvent::StepFailed {
            saga_id,
            step,
            error: "sold out".to_owned(),
        },
        Kind::CompensationStarted => SagaEvent::CompensationStarted { saga_id, step },
        Kind::CompensationCompleted => SagaEvent::CompensationCompleted { saga_id, step },
    }
}

fn to_reference_error(error: SagaError) -> reference::SagaError {
    match error {
        SagaError::Failed(text) => reference::SagaError::Failed(text),
        SagaError::Timeout => reference::SagaError::Timeout,
        SagaError::Log => reference::SagaError::Log,
    }
}

fn from_reference_error(error: reference::SagaError) -> SagaError {
    match error {
        reference::SagaError::Failed(text) => SagaError::Failed(text),
        reference::SagaError::Timeout => SagaError::Timeout,
        reference::SagaError::Log => SagaError::Log,
    }
}

/// This side's orchestrator, whose steps and log call the simulated services.
pub struct Tested(SagaOrchestrator);

impl Orchestrator for Tested {
    fn new(saga: &'static str, steps: usize, services: &Arc<Services>) -> Self {
        let mut orchestrator = SagaOrchestrator::new(saga, Arc::new(Log(services.clone())));
        for step in 0..steps {
            let for_action = services.clone();
            let for_compensation = services.clone();
            orchestrator.add_step(
                &step_name(step),
                move || for_action.act(saga, step).map_err(from_reference_error),
                move || {
                    for_compensation
                        .compensate(saga, step)
                        .map_err(from_reference_error)
                },
            );
        }
        Self(orchestrator)
    }

    async fn execute(&mut self) -> Result<(), reference::SagaError> {
        self.0.execute().await.map_err(to_reference_error)
    }

    async fn resume(&mut self) -> Result<(), reference::SagaError> {
        self.0.resume().await.map_err(to_reference_error)
    }
}
