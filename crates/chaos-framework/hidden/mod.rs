//! The hidden tests, and the small constructors that they share.
//!
//! Most criteria have a few scripted scenarios, and a comparison that makes the same random calls
//! on the submission and on the reference. The two draw different random numbers, so a comparison
//! uses only the probabilities 0 and 1. Other probabilities are tested statistically.
//!
//! Each criterion has a file, whose first line names it. The exception is "the heart", for which
//! `spec.json` picks tests from the other criteria's files. The remaining files are helpers:
//!
//! - `lab` is the fixture for scripted scenarios, and `hits` the one for failpoints.
//! - `random_sources`, `fault_model` (with `symptoms`), `interruptions` and `brief_violations`
//!   check essential rules without the reference. They ask whether an effect is there, and not how
//!   large it is, so that a lesser mistake does not fail the exercise.
//! - `script` parses a short notation for histories, and `orders` checks histories by brute force.
//! - `failpoint_calls`, `fault_steps`, `link_calls`, `machines`, `played` and `recorded` generate
//!   the inputs of comparisons. The files that end in `_side.rs` apply them to one implementation.

// generated: modules
mod brief_violations;
mod checker;
mod clock;
mod determinism;
mod events;
mod failpoint_calls;
mod failpoints;
mod failures;
mod fault_model;
mod fault_steps;
mod faults;
mod hits;
mod interruptions;
mod invariants;
mod jepsen;
mod lab;
mod linearizability;
mod link_calls;
mod links;
mod machines;
mod orders;
mod partitions;
mod played;
mod processes;
mod random_sources;
mod recorded;
mod resources;
mod scenarios;
mod script;
mod symptoms;
// end generated

use std::future::poll_fn;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::{Pin, pin};
use std::task::Poll;
use std::time::Duration;

use ::chaos_framework as reference;
use testbed::{check, check_eq, ms};
use tokio::runtime::Runtime;
use tokio::task::JoinHandle;

use crate::{
    ChaosConfig, ChaosStep, ClockSimulator, DropRule, FaultSpec, FaultTarget, FaultType,
    LatencyConfig, LatencyRule, NetworkConfig, NetworkSimulator, ScenarioBuilder, SimulationMode,
};

const DAY_MS: u64 = 86_400_000;

fn id(node: &str) -> String {
    node.to_string()
}

/// A runtime whose time is paused, for one side of a comparison. It boxes futures, so that the
/// runtime's generic code is compiled only once.
struct PausedTime(Runtime);

impl PausedTime {
    fn new() -> Self {
        Self(testbed::paused_runtime!())
    }

    fn run<T>(&self, work: impl Future<Output = T>) -> T {
        testbed::output_of(work, |work| self.0.block_on(work))
    }

    fn spawn<T: Send + 'static>(
        &self,
        work: impl Future<Output = T> + Send + 'static,
    ) -> JoinHandle<T> {
        let work: Pin<Box<dyn Future<Output = T> + Send>> = Box::pin(work);
        self.0.spawn(work)
    }
}

fn simulated(seed: u64) -> ChaosConfig {
    ChaosConfig {
        seed: Some(seed),
        mode: SimulationMode::Simulated,
        enable_tracing: true,
        check_invariants: true,
    }
}

/// A configuration without events, so that a bug in tracing costs only the criterion "events".
fn untraced(seed: u64) -> ChaosConfig {
    ChaosConfig {
        enable_tracing: false,
        ..simulated(seed)
    }
}

fn real_time() -> ChaosConfig {
    ChaosConfig {
        mode: SimulationMode::RealTime,
        ..untraced(1)
    }
}

/// A configuration without events and automatic checks, which keeps long runs fast.
fn unobserved() -> ChaosConfig {
    ChaosConfig {
        check_invariants: false,
        ..untraced(42)
    }
}

/// A network that delivers every message after exactly 1 ms.
fn quiet_network() -> NetworkConfig {
    NetworkConfig {
        base_latency: ms(1),
        jitter: Duration::ZERO,
        base_drop_rate: 0.0,
        bandwidth: None,
    }
}

fn network(config: NetworkConfig) -> NetworkSimulator {
    NetworkSimulator::new(config, Some(42))
}

fn latency_rule(from: Option<&str>, to: Option<&str>, latency: LatencyConfig) -> LatencyRule {
    LatencyRule {
        from: from.map(id),
        to: to.map(id),
        latency,
        probability: 1.0,
    }
}

fn drop_rule(from: Option<&str>, drop_rate: f64, corrupt_rate: f64) -> DropRule {
    DropRule {
        from: from.map(id),
        to: None,
        drop_rate,
        corrupt_rate,
    }
}

/// Returns the time on the clock since `START`, rounded to the nearest millisecond.
async fn since_start(clock: &ClockSimulator) -> u128 {
    let time = clock.now().await.saturating_sub(ClockSimulator::START);
    (time.as_micros() + 500) / 1_000
}

/// Gives other tasks as many turns as the handout does before the time moves on.
async fn give_turns() {
    for _ in 0..16 {
        tokio::task::yield_now().await;
    }
}

/// Returns `None` if the submission panics. Essential tests use this for the functions that may
/// still be `todo!()` in a passing solution. `call` must contain no assertion.
async fn if_implemented<T>(call: impl Future<Output = T>) -> Option<T> {
    let mut call = pin!(call);
    poll_fn(|cx| {
        let polled = catch_unwind(AssertUnwindSafe(|| call.as_mut().poll(cx)));
        polled.map_or(Poll::Ready(None), |poll| poll.map(Some))
    })
    .await
}

/// Returns `ok`, or the error's text.
fn describe<T, E: std::fmt::Display>(result: Result<T, E>) -> String {
    match result {
        Ok(_) => "ok".to_string(),
        Err(error) => error.to_string(),
    }
}

/// A fault that always happens, and lasts until it is removed.
fn fault(name: &str, fault_type: FaultType, target: FaultTarget) -> FaultSpec {
    FaultSpec {
        id: name.to_string(),
        fault_type,
        target,
        duration: None,
        probability: 1.0,
    }
}

fn lasting(fault: FaultSpec, millis: u64) -> FaultSpec {
    FaultSpec {
        duration: Some(ms(millis)),
        ..fault
    }
}

fn on(node: &str) -> FaultTarget {
    FaultTarget::Node(node.to_string())
}

fn scenario() -> ScenarioBuilder {
    ScenarioBuilder::new("test")
}

fn act(name: &str) -> ChaosStep {
    ChaosStep::Action(name.to_string())
}
