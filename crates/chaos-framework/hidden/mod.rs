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
//!   large it is, so that a lesser mistake does not fail the exercise. They share `model` with the
//!   public tests.
//! - `driver` plays the syllabus version's random histories for the essential rules that both
//!   versions have. `version` holds its settings, and `probe` shows it the effects of faults.
//! - `script` parses a short notation for histories, and `orders` checks histories by brute force.
//! - `failpoint_calls`, `fault_steps`, `link_calls`, `machines`, `played` and `recorded` generate
//!   the inputs of comparisons. The files that end in `_side.rs` apply them to one implementation.
//!
//! At least four in five tests of a criterion need no later step of the lesson than its own. A
//! *plain* scenario has no nodes, faults or invariants, so that the runner of step 5 can run it.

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
mod probe;
mod processes;
mod random_sources;
mod recorded;
mod resources;
mod scenarios;
mod script;
mod symptoms;
mod version;
// end generated

#[allow(
    clippy::duplicate_mod,
    dead_code,
    unused_imports,
    reason = "the syllabus version uses this driver too, and more of it"
)]
#[path = "../syllabus/public/driver/mod.rs"]
mod driver;
#[allow(
    clippy::duplicate_mod,
    reason = "each suite must also compile without the other"
)]
#[path = "../public/model/mod.rs"]
mod model;

use std::pin::Pin;

use ::chaos_framework as reference;
use testbed::{check, check_eq, ms};
use tokio::runtime::Runtime;
use tokio::task::JoinHandle;

use crate::{
    ChaosConfig, ChaosStep, ClockSimulator, NetworkConfig, NetworkSimulator, ScenarioBuilder,
    SimulationMode,
};
use model::{drop_rule, fault, id, if_implemented, lasting, latency_rule, on, quiet_network};

const DAY_MS: u64 = 86_400_000;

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

fn network(config: NetworkConfig) -> NetworkSimulator {
    NetworkSimulator::new(config, Some(42))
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

/// Returns `ok`, or the error's text.
fn describe<T, E: std::fmt::Display>(result: Result<T, E>) -> String {
    match result {
        Ok(_) => "ok".to_string(),
        Err(error) => error.to_string(),
    }
}

fn scenario() -> ScenarioBuilder {
    ScenarioBuilder::new("test")
}

fn act(name: &str) -> ChaosStep {
    ChaosStep::Action(name.to_string())
}
