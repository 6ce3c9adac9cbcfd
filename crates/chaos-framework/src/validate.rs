//! Validates a scenario before its first step.

use crate::sync::lock;
use crate::world::World;
use crate::{ChaosError, ChaosStep, FaultSpec, FaultTarget, FaultType, NodeId};

/// # Errors
///
/// The first unknown name or invalid value, in the order of the steps.
pub(crate) fn validate(world: &World, steps: &[ChaosStep]) -> Result<(), ChaosError> {
    Validator { world }
        .steps(steps)
        .map_err(ChaosError::ScenarioFailed)
}

struct Validator<'a> {
    world: &'a World,
}

impl Validator<'_> {
    fn steps(&self, steps: &[ChaosStep]) -> Result<(), String> {
        steps.iter().try_for_each(|step| self.step(step))
    }

    fn step(&self, step: &ChaosStep) -> Result<(), String> {
        let world = self.world;
        match step {
            ChaosStep::Wait(_) | ChaosStep::RemoveFault(_) => Ok(()),
            ChaosStep::InjectFault(spec) => self.fault(spec),
            ChaosStep::CheckInvariant(name) => require_known(
                lock(&world.invariants).contains_key(name),
                "invariant",
                name,
            ),
            ChaosStep::Action(name) => {
                require_known(lock(&world.actions).contains_key(name), "action", name)
            }
            ChaosStep::If {
                condition,
                then,
                else_,
            } => {
                let is_known = lock(&world.conditions).contains_key(condition);
                require_known(is_known, "condition", condition)?;
                self.steps(then)?;
                self.steps(else_)
            }
            ChaosStep::Loop { steps, .. } | ChaosStep::Parallel(steps) => self.steps(steps),
        }
    }

    fn fault(&self, spec: &FaultSpec) -> Result<(), String> {
        require_share(spec.probability, "probability", &spec.id)?;
        match spec.fault_type {
            FaultType::NetworkDrop(rate) => require_share(rate, "drop rate", &spec.id)?,
            FaultType::CpuThrottle(left) => require_share(left, "processor share", &spec.id)?,
            _ => {}
        }
        let nodes = lock(&self.world.nodes);
        // A scenario without machines can still disturb links and clocks, which need only names.
        let accepts_any_name = nodes.is_empty() && !needs_machine(&spec.fault_type);
        let require_node =
            |id: &NodeId| require_known(accepts_any_name || nodes.contains_key(id), "node", id);
        let hits = match &spec.target {
            FaultTarget::Node(id) => {
                require_node(id)?;
                1
            }
            FaultTarget::Nodes(ids) => {
                ids.iter().try_for_each(require_node)?;
                ids.len()
            }
            FaultTarget::Random { count } => nodes.len().min(*count),
            FaultTarget::All => nodes.len(),
        };
        if hits == 0 {
            return Err(format!("fault {} hits no node", spec.id));
        }
        Ok(())
    }
}

fn needs_machine(kind: &FaultType) -> bool {
    !matches!(
        kind,
        FaultType::NetworkPartition(_)
            | FaultType::NetworkLatency(_)
            | FaultType::NetworkDrop(_)
            | FaultType::ClockSkew(_)
    )
}

fn require_known(is_known: bool, kind: &str, name: &str) -> Result<(), String> {
    if is_known {
        Ok(())
    } else {
        Err(format!("unknown {kind}: {name}"))
    }
}

fn require_share(value: f64, what: &str, fault: &str) -> Result<(), String> {
    if (0.0..=1.0).contains(&value) {
        return Ok(());
    }
    Err(format!(
        "fault {fault}: a {what} of {value} is not between 0 and 1"
    ))
}
