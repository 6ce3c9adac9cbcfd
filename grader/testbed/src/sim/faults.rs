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
use crate::faults::instance::{FaultKind, PlannedFault};
use crate::faults::mix::FaultMix;
use crate::process::NodeId;
use crate::time::micros;
use crate::world::World;

/// The smallest step of the simulator's clock.
pub(super) const INSTANT: Duration = Duration::from_micros(1);

/// Whether this is the crash of a single node that is one of the `spared`.
pub(super) fn is_spared(kind: &FaultKind, spared: &[NodeId]) -> bool {
    matches!(kind, FaultKind::Crash(node) | FaultKind::Stop(node) if spared.contains(node))
}

impl<S: Service> Sim<S> {
    /// Returns the faults that the settings allow.
    pub(super) fn fault_mix(&self) -> FaultMix {
        let mut mix = self.faults.clone();
        if self.is_in_order {
            mix.kinds.retain(|kind| *kind != Fault::Duplication);
        }
        if mix.max_drift_ppm.is_some() && !mix.kinds.contains(&Fault::ClockDrift) {
            mix.kinds.push(Fault::ClockDrift);
        }
        if !self.spared.is_empty() {
            mix = mix.crash_only((1..=self.nodes).filter(|node| !self.spared.contains(node)));
        }
        mix
    }

    /// Sets some clocks ahead, and returns the largest difference between two clocks. Each offset
    /// is a fault of its own, so that a report lists only those that its failure needs.
    pub(super) fn skew_clocks(&self, world: &mut World<Hosted<S>>) -> Duration {
        let max_us = micros(self.clock_skew);
        if max_us == 0 {
            return Duration::ZERO;
        }
        let mut earliest = Duration::MAX;
        let mut latest = Duration::ZERO;
        for node in world.ids() {
            // A margin that is slightly too small fails only at the extremes.
            let offset = Duration::from_micros(match world.random_below(3) {
                0 => 0,
                1 => max_us,
                _ => world.random_below(max_us),
            });
            let kind = FaultKind::ClockAhead(node, offset);
            let fault = PlannedFault::new(Duration::ZERO, Duration::ZERO, kind);
            if !offset.is_zero() && !world.engine.plan_faults(vec![fault]).is_empty() {
                world.engine.set_clock_ahead(node, offset);
            }
            let reading = world.engine.clock(node).read(world.engine.now);
            earliest = earliest.min(reading);
            latest = latest.max(reading);
        }
        latest - earliest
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
        let mut aimed_faults =
            AimedFaults::new(aimed_faults, mix.window, &self.spared, &mut world.engine);
        for (index, fault) in aimed_faults.take_pinned(&world.engine) {
            world.plan_reserved_fault(index, fault);
        }
        aimed_faults
    }
}
