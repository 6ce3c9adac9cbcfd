//! The syllabus's scenarios, and the helpers of all tests.

use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::{ChaosConfig, ChaosRunner, ClockSimulator, Invariant, InvariantViolation};
use crate::{Failpoint, FailpointAction, FailpointRegistry, SimulationMode};
use crate::{NetworkConfig, NetworkPartition, NetworkSimulator, NodeId, PartitionType};

pub(super) mod scenarios;

pub(super) fn id(name: &str) -> NodeId {
    name.to_owned()
}

pub(super) fn failpoint(name: &str, action: FailpointAction) -> Failpoint {
    Failpoint {
        name: name.to_owned(),
        action,
        condition: None,
        count: None,
    }
}

/// Hits the failpoint `hits` times, and returns how many of the hits failed.
pub(super) async fn failures(registry: &FailpointRegistry, name: &str, hits: usize) -> usize {
    let mut failures = 0;
    for _ in 0..hits {
        failures += usize::from(registry.maybe_fail(name).await.is_err());
    }
    failures
}

pub(super) fn network() -> NetworkSimulator {
    NetworkSimulator::new(NetworkConfig::default(), Some(42))
}

pub(super) fn partition(a: &[&str], b: &[&str], kind: PartitionType) -> NetworkPartition {
    NetworkPartition {
        group_a: a.iter().copied().map(id).collect(),
        group_b: b.iter().copied().map(id).collect(),
        partition_type: kind,
        duration: None,
        created_at: Instant::now(),
    }
}

/// Sends `count` messages at a base drop rate of 0.1. Returns the number of each lost one, and the
/// link's latency afterwards.
pub(super) async fn losses(seed: u64, count: u32) -> Vec<(u32, Duration)> {
    let config = NetworkConfig {
        base_drop_rate: 0.1,
        ..NetworkConfig::default()
    };
    let network = NetworkSimulator::new(config, Some(seed));
    let mut lost = Vec::new();
    for number in 0..count {
        if network.send(&id("a"), &id("b"), number).await.is_err() {
            lost.push((number, network.get_latency(&id("a"), &id("b")).await));
        }
    }
    lost
}

/// A runner with the seed 42, and the network and the clock that it acts on.
pub(super) type Setup = (ChaosRunner, Arc<NetworkSimulator>, Arc<ClockSimulator>);

pub(super) fn setup(mode: SimulationMode, time_scale: f64) -> Setup {
    let config = ChaosConfig {
        seed: Some(42),
        mode,
        enable_tracing: true,
        check_invariants: true,
    };
    let network = Arc::new(network());
    let clock = Arc::new(ClockSimulator::new(time_scale));
    let failpoints = Arc::new(FailpointRegistry::new());
    let runner = ChaosRunner::new(config, network.clone(), clock.clone(), failpoints);
    (runner, network, clock)
}

/// An invariant with a name, which holds whenever the closure returns true.
pub(super) struct Holds<F>(pub &'static str, pub F);

impl<F: Fn() -> bool + Send + Sync> Invariant for Holds<F> {
    fn check(&self) -> Result<(), InvariantViolation> {
        if (self.1)() {
            return Ok(());
        }
        Err(InvariantViolation {
            invariant: self.0.to_owned(),
            message: "broken by the test".to_owned(),
            context: Default::default(),
        })
    }

    fn name(&self) -> &str {
        self.0
    }
}
