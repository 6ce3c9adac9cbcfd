//! The hidden tests, one file per subject, and the fixture that they share.

// generated: modules
mod checker;
mod clock;
mod determinism;
mod events;
mod failpoints;
mod failures;
mod faults;
mod hits;
mod invariants;
mod jepsen;
mod linearizability;
mod links;
mod machines;
mod orders;
mod partitions;
mod played;
mod processes;
mod recorded;
mod resources;
mod scenarios;
mod script;
// end generated

use std::collections::HashMap;
use std::future::Future;
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use ::chaos_framework as reference;
use testbed::{check, ms};
use tokio::runtime::Runtime;
use tokio::task::JoinHandle;

use crate::{
    ChaosConfig, ChaosReport, ChaosRunner, ChaosStep, ClockSimulator, FailpointRegistry, FaultSpec,
    FaultTarget, FaultType, Invariant, InvariantViolation, LatencyConfig, LatencyRule,
    NetworkConfig, NetworkSimulator, NodeSpec, ScenarioBuilder, SimNode, SimulationMode,
};

/// Fails unless the notes are those in `want`.
#[track_caller]
fn check_notes(done: &str, came: &[String], want: &[&str], rule: &str) {
    let same = came.iter().map(String::as_str).eq(want.iter().copied());
    assert!(same, "{done}: got {came:?}, expected {want:?}. {rule}");
}

fn id(node: &str) -> String {
    node.to_string()
}

/// A runtime whose time is paused, for one side of a comparison. Futures are boxed: the compiler would
/// generate the runtime's code for each of them.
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

type Boxed = Pin<Box<dyn Future<Output = String> + Send>>;
type Probe = Box<dyn Fn() -> Boxed + Send + Sync>;
type Notes = Arc<Mutex<Vec<String>>>;

fn add(notes: &Notes, note: String) {
    if let Ok(mut notes) = notes.lock() {
        notes.push(note);
    }
}

fn taken(notes: &Notes) -> Vec<String> {
    notes.lock().map(|notes| notes.clone()).unwrap_or_default()
}

/// The result behind a note, without its time.
#[derive(Clone)]
enum Noted {
    /// The result of an action in the scenario.
    Probe(String),
    /// The result of work outside the scenario.
    Aside(String),
}

/// The fixture: a runner with its network, clock and failpoints. The latency is 1 ms without jitter.
struct Lab {
    runner: ChaosRunner,
    network: Arc<NetworkSimulator>,
    clock: Arc<ClockSimulator>,
    failpoints: Arc<FailpointRegistry>,
    notes: Notes,
    results: Arc<Mutex<Vec<Noted>>>,
    arrivals: Arc<Mutex<Vec<bool>>>,
}

fn simulated(seed: u64) -> ChaosConfig {
    ChaosConfig {
        seed: Some(seed),
        mode: SimulationMode::Simulated,
        enable_tracing: true,
        check_invariants: true,
    }
}

/// Without events and automatic checks, for long runs.
fn unobserved() -> ChaosConfig {
    ChaosConfig {
        enable_tracing: false,
        check_invariants: false,
        ..simulated(42)
    }
}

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

fn slower(from: Option<&str>, to: Option<&str>, latency: LatencyConfig) -> LatencyRule {
    LatencyRule {
        from: from.map(id),
        to: to.map(id),
        latency,
        probability: 1.0,
    }
}

impl Lab {
    /// Simulated, seed 42, with these nodes. The clock does not flow, so that all of them begin at 0.
    async fn new(nodes: &[&str]) -> Lab {
        Lab::with(simulated(42), quiet_network(), 0.0, nodes).await
    }

    async fn with(config: ChaosConfig, network: NetworkConfig, scale: f64, nodes: &[&str]) -> Lab {
        let network = Arc::new(NetworkSimulator::new(network, None));
        let clock = Arc::new(ClockSimulator::new(scale));
        let failpoints = Arc::new(FailpointRegistry::new());
        let runner = ChaosRunner::new(
            config,
            Arc::clone(&network),
            Arc::clone(&clock),
            Arc::clone(&failpoints),
        );
        for node in nodes {
            runner.register_node(node, NodeSpec::default()).await;
        }
        let notes = Notes::default();
        Lab {
            runner,
            network,
            clock,
            failpoints,
            notes,
            results: Arc::default(),
            arrivals: Arc::default(),
        }
    }

    async fn node(&self, id: &str) -> SimNode {
        self.runner.register_node(id, NodeSpec::default()).await
    }

    /// One node, and actions that note their names.
    async fn with_actions() -> Lab {
        let lab = Lab::new(&["a"]).await;
        for name in ["one", "two", "three"] {
            lab.probe(name, move || Box::pin(async move { name.to_string() }))
                .await;
        }
        lab
    }

    /// An action of that name that notes when it was done and what came out.
    async fn probe(&self, name: &str, probe: impl Fn() -> Boxed + Send + Sync + 'static) {
        self.add_probe(name, Box::new(probe)).await;
    }

    /// Not generic: it is compiled once.
    async fn add_probe(&self, name: &str, probe: Probe) {
        let (notes, clock) = (Arc::clone(&self.notes), Arc::clone(&self.clock));
        let results = Arc::clone(&self.results);
        let action = move || {
            let results = Arc::clone(&results);
            let (notes, clock, result) = (Arc::clone(&notes), Arc::clone(&clock), probe());
            async move {
                let result = result.await;
                add(
                    &notes,
                    format!("{} ms: {result}", since_start(&clock).await),
                );
                testbed::lock(&results).push(Noted::Probe(result));
                Ok(())
            }
        };
        self.runner.register_action(name, action).await;
    }

    /// An action that notes whether messages get from one node to the other.
    async fn probe_way(&self, name: &str, from: &str, to: &str) {
        let (network, from, to) = (Arc::clone(&self.network), id(from), id(to));
        let arrivals = Arc::clone(&self.arrivals);
        self.probe(name, move || {
            let (network, from, to) = (Arc::clone(&network), from.clone(), to.clone());
            let arrivals = Arc::clone(&arrivals);
            Box::pin(async move {
                let sent = network.send(&from, &to, 1_u8).await;
                testbed::lock(&arrivals).push(sent.is_ok());
                said(sent)
            })
        })
        .await;
    }

    /// Runs work outside the scenario, and notes its result.
    fn aside(&self, work: Boxed) {
        let (notes, clock) = (Arc::clone(&self.notes), Arc::clone(&self.clock));
        let results = Arc::clone(&self.results);
        tokio::spawn(async move {
            let result = work.await;
            add(
                &notes,
                format!("{} ms: {result}", since_start(&clock).await),
            );
            testbed::lock(&results).push(Noted::Aside(result));
        });
    }

    async fn run(&self, builder: ScenarioBuilder) -> ChaosReport {
        match self.runner.run(builder.build()).await {
            Ok(report) => report,
            Err(error) => {
                panic!("run(): got {error:?}, expected a report, because the scenario is valid")
            }
        }
    }

    fn notes(&self) -> Vec<String> {
        taken(&self.notes)
    }

    /// Returns the results of all probes so far, in order.
    fn probe_results(&self) -> Vec<String> {
        let results = testbed::lock(&self.results);
        results
            .iter()
            .filter_map(|noted| match noted {
                Noted::Probe(result) => Some(result.clone()),
                Noted::Aside(_) => None,
            })
            .collect()
    }

    /// Returns whether each message that a `probe_way` action sent has arrived.
    fn arrivals(&self) -> Vec<bool> {
        testbed::lock(&self.arrivals).clone()
    }
}

/// Rounded to the nearest millisecond.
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

/// `ok`, or the error's text.
fn said<T, E: std::fmt::Display>(result: Result<T, E>) -> String {
    match result {
        Ok(_) => "ok".to_string(),
        Err(error) => error.to_string(),
    }
}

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

/// Holds as long as the number is not negative.
struct NotNegative {
    name: &'static str,
    number: Arc<Mutex<i64>>,
}

impl Invariant for NotNegative {
    fn check(&self) -> Result<(), InvariantViolation> {
        let number = self.number.lock().map_or(-1, |number| *number);
        if number >= 0 {
            return Ok(());
        }
        Err(InvariantViolation {
            invariant: self.name.to_string(),
            message: format!("the number is {number}"),
            context: HashMap::new(),
        })
    }

    fn name(&self) -> &str {
        self.name
    }
}
