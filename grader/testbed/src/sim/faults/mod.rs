//! Chooses the faults of a run, without knowing anything about the protocol.

mod aimed;
mod recipes;

use std::time::Duration;

pub(super) use aimed::AimedFaults;

use super::Sim;
use super::environment::Environment;
use super::hosted::Hosted;
use super::seed::Generation;
use super::service::Service;
use crate::faults::category::Fault;
use crate::faults::instance::FaultKind;
use crate::faults::mix::FaultMix;
use crate::world::World;

/// The smallest step of the simulator's clock.
pub(super) const INSTANT: Duration = Duration::from_micros(1);

impl<S: Service> Sim<S> {
    /// Returns the faults that the settings allow.
    pub(super) fn fault_mix(&self) -> FaultMix {
        let mut mix = self.faults.clone();
        if self.is_in_order {
            mix.kinds.retain(|kind| *kind != Fault::Duplication);
        }
        mix
    }

    /// Returns how long faults strike in a run that is repeated for every step, and so must be
    /// short.
    pub(super) fn every_step_window(&self) -> Duration {
        self.faults.window / 2
    }

    /// Schedules the faults of a random run, and returns those that have to wait for their cue.
    pub(super) fn plan_random_faults(
        &self,
        world: &mut World<Hosted<S>>,
        request_times: &[Duration],
        environment: &Environment<S>,
    ) -> AimedFaults {
        if let Some((network, chaos)) = &self.independent_faults {
            world.network(network.in_order(self.is_in_order));
            world.chaos(chaos);
            return AimedFaults::default();
        }
        let mix = self.fault_mix().around(request_times.iter().copied());
        if environment.generation == Generation::First {
            world.random_faults(&mix);
            return AimedFaults::default();
        }

        let (faults, aimed_faults) = recipes::draw(&mix, self.nodes, world.seed());
        for index in world.plan_faults(faults) {
            let fault = &world.engine.plan[index as usize].fault;
            if matches!(
                fault.kind,
                FaultKind::SlowDisk(..) | FaultKind::LateTimers(_)
            ) {
                environment.slowdowns.borrow_mut().push(fault.clone());
            }
        }
        AimedFaults::new(aimed_faults, mix.window, &mut world.engine)
    }
}
