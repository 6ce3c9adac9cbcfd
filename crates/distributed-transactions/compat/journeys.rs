//! A former module, which the grader adds for older overlays.

pub(super) use super::orchestrators::{Orchestrator, Outcome as Ran, Sagas, join_lines as text};
pub(super) use super::saga_calls::{
    Call, Fault, Kind, LogFails, Refusal, SAGAS, Trouble, calls, step_name as name,
};
pub(super) use super::services::{Event, Services as World};
