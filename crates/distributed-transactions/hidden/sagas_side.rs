// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::sync::Arc;

use super::super::journeys::{Event, Kind, Orchestrator, World, name};
use super::reference;
use api::{EventLog, SagaError, SagaEvent, SagaOrchestrator};

struct Log(Arc<World>);

impl EventLog for Log {
    fn append(&self, event: SagaEvent) -> Result<(), SagaError> {
        self.0.append(neutral(event)).map_err(error)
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

pub fn event(event: Event) -> SagaEvent {
    let (saga_id, step) = (event.saga, event.step);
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

fn error(error: reference::SagaError) -> SagaError {
    match error {
        reference::SagaError::Failed(text) => SagaError::Failed(text),
        reference::SagaError::Timeout => SagaError::Timeout,
        reference::SagaError::Log => SagaError::Log,
    }
}

pub struct Tested(SagaOrchestrator);

impl Orchestrator for Tested {
    fn new(saga: &'static str, steps: usize, world: &Arc<World>) -> Self {
        let mut orchestrator = SagaOrchestrator::new(saga, Arc::new(Log(world.clone())));
        for step in 0..steps {
            let (acts, undoes) = (world.clone(), world.clone());
            orchestrator.add_step(
                &name(step),
                move || acts.act(saga, step).map_err(error),
                move || undoes.compensate(saga, step).map_err(error),
            );
        }
        Self(orchestrator)
    }

    async fn execute(&mut self) -> Result<(), reference::SagaError> {
        self.0.execute().await.map_err(neutral_error)
    }

    async fn resume(&mut self) -> Result<(), reference::SagaError> {
        self.0.resume().await.map_err(neutral_error)
    }
}

fn neutral_error(error: SagaError) -> reference::SagaError {
    match error {
        SagaError::Failed(text) => reference::SagaError::Failed(text),
        SagaError::Timeout => reference::SagaError::Timeout,
        SagaError::Log => reference::SagaError::Log,
    }
}
