//! The moments of a run at which an invariant may break briefly.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use super::{fault, lasting, ms, on};
use crate::{FaultType, Invariant, InvariantViolation, ProcessState, ScenarioBuilder, SimNode};

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum When {
    BeforeFirstStep,
    WithoutAnyStep,
    AfterLastStep,
    BetweenActions,
    AfterInjection,
    AfterRemoval,
    DuringAction,
    DuringWait,
    DuringWaitAfterFaultExpires,
}

impl When {
    /// Whether the invariant's flag must be set before the run.
    pub fn is_before_the_run(self) -> bool {
        matches!(self, When::BeforeFirstStep | When::WithoutAnyStep)
    }
}

pub const AROUND_STEPS: [When; 6] = [
    When::BeforeFirstStep,
    When::WithoutAnyStep,
    When::AfterLastStep,
    When::BetweenActions,
    When::AfterInjection,
    When::AfterRemoval,
];
pub const DURING_STEPS: [When; 3] = [
    When::DuringAction,
    When::DuringWait,
    When::DuringWaitAfterFaultExpires,
];

/// An invariant that is violated while its flag is set, and while its node is `Paused`.
#[derive(Clone)]
pub struct Healthy {
    pub name: &'static str,
    pub node: SimNode,
    pub is_broken: Arc<AtomicBool>,
}

impl Invariant for Healthy {
    fn check(&self) -> Result<(), InvariantViolation> {
        if self.node.state() != ProcessState::Paused && !self.is_broken.load(Ordering::SeqCst) {
            return Ok(());
        }
        Err(InvariantViolation {
            invariant: self.name.to_string(),
            message: "the node is not healthy".to_string(),
            context: HashMap::new(),
        })
    }

    fn name(&self) -> &str {
        self.name
    }
}

/// Returns the steps that violate the `Healthy` invariant of `node` at this moment. The actions
/// "break" and "restore" must set and clear its flag, and "glitch" must set it for a while, after
/// 13 ms. "spawn glitch" does the same in another task.
pub fn steps(when: When, node: &str) -> ScenarioBuilder {
    let scenario = ScenarioBuilder::new("brief violation");
    // The node counts as `Paused` only once the crash has ended.
    let crash = fault("crash", FaultType::ProcessCrash, on(node));
    let pause = fault("pause", FaultType::ProcessPause, on(node));
    match when {
        When::BeforeFirstStep => scenario.action("restore"),
        When::WithoutAnyStep => scenario,
        When::AfterLastStep => scenario.action("break"),
        When::BetweenActions => scenario.action("break").action("restore"),
        When::AfterInjection => scenario.inject(pause).remove_fault("pause"),
        When::AfterRemoval => scenario
            .inject(crash)
            .inject(pause)
            .remove_fault("crash")
            .remove_fault("pause"),
        When::DuringAction => scenario.action("glitch"),
        When::DuringWait => scenario.action("spawn glitch").wait(ms(45)),
        When::DuringWaitAfterFaultExpires => scenario
            .inject(lasting(crash, 5))
            .inject(lasting(pause, 30))
            .wait(ms(35)),
    }
}
