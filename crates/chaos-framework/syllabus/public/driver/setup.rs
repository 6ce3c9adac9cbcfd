//! Creates the networks and runners of the histories.

use std::sync::Arc;
use std::time::Duration;

use test_kit::Run;

use super::super::version::TRACES;
use crate::{ChaosConfig, ChaosRunner, ClockSimulator, FailpointRegistry};
use crate::{NetworkConfig, NetworkSimulator, SimulationMode};

/// The ids of the nodes in a history. In the second list, some ids begin with others, so that
/// joining two of them is ambiguous.
const NAMES: [[&str; 6]; 2] = [
    ["a", "b", "c", "d", "e", "f"],
    ["n1", "n11", "1", "11", "N1", "10.0.0.1:80"],
];

pub(super) fn draw_names(run: &Run) -> &'static [&'static str] {
    &NAMES[usize::from(run.chance(75))]
}

/// Draws the settings of a network that loses nothing by itself.
pub(super) fn draw_config(run: &Run) -> NetworkConfig {
    let base_latency = Duration::from_micros(run.setting(1000));
    let mut jitter = base_latency.min(Duration::from_micros(run.setting(100)));
    if !run.has_defaults() && run.chance(50) {
        jitter = Duration::ZERO;
    }
    NetworkConfig {
        base_latency,
        jitter,
        ..NetworkConfig::default()
    }
}

/// Returns a runner for the `network`, and its clock.
pub(super) fn new_runner(
    mode: SimulationMode,
    network: Arc<NetworkSimulator>,
) -> (ChaosRunner, Arc<ClockSimulator>) {
    let config = ChaosConfig {
        seed: Some(42),
        mode,
        enable_tracing: TRACES,
        check_invariants: true,
    };
    let clock = Arc::new(ClockSimulator::new(1.0));
    let failpoints = Arc::new(FailpointRegistry::new());
    let runner = ChaosRunner::new(config, network, Arc::clone(&clock), failpoints);
    (runner, clock)
}
