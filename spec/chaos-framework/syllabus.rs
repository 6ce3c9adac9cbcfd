//! A framework for chaos testing. `README.md` describes the task.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};
// starter: #[allow(unused_imports)]
use tokio::sync::{RwLock, mpsc, broadcast};
// starter: #[allow(unused_imports)]
use rand::{Rng, SeedableRng};
// starter: #[allow(unused_imports)]
use rand::rngs::StdRng;

#[derive(Debug, Clone)]
pub struct ChaosConfig {
    pub seed: Option<u64>,
    pub mode: SimulationMode,
    pub enable_tracing: bool,
    pub check_invariants: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SimulationMode {
    RealTime,
    Simulated,
}

#[derive(Debug, Clone)]
pub struct Failpoint {
    pub name: String,
    pub action: FailpointAction,
    pub condition: Option<FailpointCondition>,
    pub count: Option<u32>,
}

#[derive(Clone)]
pub enum FailpointAction {
    Off,
    Return(String),
    Panic(String),
    Sleep(Duration),
    Probability { percent: u8, action: Box<FailpointAction> },
    CountedAction { remaining: u32, action: Box<FailpointAction> },
    Sequence(Vec<FailpointAction>),
    Callback(Arc<dyn Fn() -> Result<(), String> + Send + Sync>),
}

impl std::fmt::Debug for FailpointAction {
    /// Formats the action. A closure cannot be printed, so this cannot be derived.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result;
}

#[derive(Debug, Clone)]
pub enum FailpointCondition {
    Always,
    OnThread(String),
    WithProbability(f64),
    AfterCount(u32),
    BeforeCount(u32),
    TimeWindow { start: Instant, end: Instant },
}

pub struct FailpointRegistry {/* private fields of your choice */}

impl Send for FailpointRegistry {}
impl Sync for FailpointRegistry {}

impl FailpointRegistry {
    /// Creates a registry without failpoints.
    pub fn new() -> Self;

    /// Adds a failpoint under its name.
    pub async fn register(&self, failpoint: Failpoint);

    /// Changes a failpoint's action.
    pub async fn set(&self, name: &str, action: FailpointAction);

    /// Switches a failpoint off, so that its hits do nothing.
    pub async fn disable(&self, name: &str);

    /// Hits a failpoint, as `maybe_fail` does.
    pub async fn check(&self, name: &str) -> Result<(), FailpointError>;

    /// Hits a failpoint, and returns an error if its action fails.
    pub async fn maybe_fail(&self, name: &str) -> Result<(), FailpointError>;

    /// Returns how often a failpoint has been hit since `reset_counts`.
    pub async fn hit_count(&self, name: &str) -> u64;

    /// Sets the hit count of every failpoint to 0.
    pub async fn reset_counts(&self);
}

#[derive(Debug, thiserror::Error)]
pub enum FailpointError {
    #[error("Failpoint triggered: {0}")]
    Triggered(String),
    #[error("Failpoint panic: {0}")]
    Panic(String),
}

pub struct NetworkSimulator {/* private fields of your choice */}

impl Send for NetworkSimulator {}
impl Sync for NetworkSimulator {}

#[derive(Debug, Clone)]
pub struct NetworkConfig {
    pub base_latency: Duration,
    pub jitter: Duration,
    pub base_drop_rate: f64,
    /// In bytes per second.
    pub bandwidth: Option<u64>,
}

// given
impl Default for NetworkConfig {
    /// Returns the settings that the syllabus gives.
    fn default() -> Self {
        Self {
            base_latency: Duration::from_millis(1),
            jitter: Duration::from_micros(100),
            base_drop_rate: 0.0,
            bandwidth: None,
        }
    }
}

#[derive(Debug, Clone)]
pub struct NetworkPartition {
    pub group_a: HashSet<NodeId>,
    pub group_b: HashSet<NodeId>,
    pub partition_type: PartitionType,
    /// `None` makes the partition permanent.
    pub duration: Option<Duration>,
    pub created_at: Instant,
}

pub type NodeId = String;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PartitionType {
    Bidirectional,
    AsymmetricAtoB,
    AsymmetricBtoA,
}

#[derive(Debug, Clone)]
pub struct LatencyRule {
    pub from: Option<NodeId>,
    pub to: Option<NodeId>,
    pub latency: LatencyConfig,
    pub probability: f64,
}

#[derive(Debug, Clone)]
pub enum LatencyConfig {
    Fixed(Duration),
    Uniform { min: Duration, max: Duration },
    Normal { mean: Duration, std_dev: Duration },
    Exponential { mean: Duration },
}

#[derive(Debug, Clone)]
pub struct DropRule {
    pub from: Option<NodeId>,
    pub to: Option<NodeId>,
    pub drop_rate: f64,
    pub corrupt_rate: f64,
}

impl NetworkSimulator {
    /// Creates a network without partitions or rules, whose random choices come from `seed`.
    pub fn new(config: NetworkConfig, seed: Option<u64>) -> Self;

    /// Cuts the links between two groups of nodes, in addition to those that are already cut.
    pub async fn partition(&self, partition: NetworkPartition);

    /// Removes all partitions.
    pub async fn heal_all(&self);

    /// Removes the partitions whose duration has passed.
    pub async fn heal_expired(&self);

    /// Adds a rule that delays messages.
    pub async fn add_latency(&self, rule: LatencyRule);

    /// Adds a rule that loses or corrupts messages.
    pub async fn add_drop_rule(&self, rule: DropRule);

    /// Returns the message if it arrives, and otherwise the reason why it does not.
    pub async fn send<M: Clone>(
        &self,
        from: &NodeId,
        to: &NodeId,
        message: M,
    ) -> Result<M, NetworkError>;

    /// Returns false if a partition cuts the link in this direction.
    pub async fn can_communicate(&self, from: &NodeId, to: &NodeId) -> bool;

    /// Returns the latency of a message on this link, with jitter and rules applied.
    pub async fn get_latency(&self, from: &NodeId, to: &NodeId) -> Duration;
}

#[derive(Debug, thiserror::Error)]
pub enum NetworkError {
    #[error("Network partition: {from} cannot reach {to}")]
    Partitioned { from: NodeId, to: NodeId },
    #[error("Packet dropped")]
    Dropped,
    #[error("Packet corrupted")]
    Corrupted,
    #[error("Timeout")]
    Timeout,
}

pub struct ClockSimulator {/* private fields of your choice */}

impl Send for ClockSimulator {}
impl Sync for ClockSimulator {}

impl ClockSimulator {
    /// Creates a clock without skews. `time_scale` says how much faster than real time it may run.
    pub fn new(time_scale: f64) -> Self;

    /// Returns the simulated time.
    pub async fn now(&self) -> Duration;

    /// Returns the simulated time plus the node's skew.
    pub async fn now_for_node(&self, node: &NodeId) -> Duration;

    /// Moves the simulated time forwards.
    pub async fn advance(&self, duration: Duration);

    /// Replaces a node's skew. A negative one puts its clock behind.
    pub async fn set_clock_skew(&self, node: &NodeId, skew_ms: i64);

    /// Returns once `duration` has passed on this clock.
    pub async fn sleep(&self, duration: Duration);
}

#[derive(Debug, Clone)]
pub struct ChaosScenario {
    pub name: String,
    pub steps: Vec<ChaosStep>,
}

#[derive(Debug, Clone)]
pub enum ChaosStep {
    Wait(Duration),
    InjectFault(FaultSpec),
    RemoveFault(String),
    CheckInvariant(String),
    Action(String),
    If { condition: String, then: Vec<ChaosStep>, else_: Vec<ChaosStep> },
    Loop { count: u32, steps: Vec<ChaosStep> },
    Parallel(Vec<ChaosStep>),
}

#[derive(Debug, Clone)]
pub struct FaultSpec {
    pub id: String,
    pub fault_type: FaultType,
    pub target: FaultTarget,
    pub duration: Option<Duration>,
    pub probability: f64,
}

#[derive(Debug, Clone)]
pub enum FaultType {
    NetworkPartition(PartitionType),
    NetworkLatency(LatencyConfig),
    NetworkDrop(f64),
    ProcessCrash,
    ProcessPause,
    DiskFull,
    DiskSlow(Duration),
    MemoryPressure(u64),
    CpuThrottle(f64),
    ClockSkew(i64),
}

#[derive(Debug, Clone)]
pub enum FaultTarget {
    Node(NodeId),
    Nodes(Vec<NodeId>),
    Random { count: usize },
    All,
}

pub struct ChaosRunner {/* private fields of your choice */}

impl Send for ChaosRunner {}
impl Sync for ChaosRunner {}

impl ChaosRunner {
    /// Creates a runner whose faults act on this network and this clock.
    pub fn new(
        config: ChaosConfig,
        network: Arc<NetworkSimulator>,
        clock: Arc<ClockSimulator>,
        failpoints: Arc<FailpointRegistry>,
    ) -> Self;

    /// Adds an invariant, which a `CheckInvariant` step can then name.
    pub async fn register_invariant(&self, name: &str, invariant: impl Invariant + 'static);

    /// Executes the scenario's steps, and reports its events and violations.
    pub async fn run(&self, scenario: ChaosScenario) -> Result<ChaosReport, ChaosError>;

    /// Returns a violation if any registered invariant is broken.
    pub async fn check_all_invariants(&self) -> Result<(), InvariantViolation>;

    /// Returns the events that the runner has logged.
    pub async fn event_log(&self) -> Vec<ChaosEvent>;
}

pub trait Invariant: Send + Sync {
    /// Returns a violation if the property does not hold now. It may block.
    fn check(&self) -> Result<(), InvariantViolation>;
    /// Returns the invariant's name.
    fn name(&self) -> &str;
}

#[derive(Debug)]
pub struct InvariantViolation {
    pub invariant: String,
    pub message: String,
    pub context: HashMap<String, String>,
}

#[derive(Debug, Clone)]
pub struct ChaosEvent {
    pub timestamp: Duration,
    pub event_type: ChaosEventType,
    pub details: String,
}

#[derive(Debug, Clone)]
pub enum ChaosEventType {
    FaultInjected,
    FaultRemoved,
    InvariantChecked,
    InvariantViolated,
    ScenarioStarted,
    ScenarioCompleted,
    StepExecuted,
}

#[derive(Debug)]
pub struct ChaosReport {
    pub scenario_name: String,
    pub duration: Duration,
    pub seed: u64,
    pub events: Vec<ChaosEvent>,
    pub invariant_violations: Vec<InvariantViolation>,
    pub success: bool,
}

#[derive(Debug, thiserror::Error)]
pub enum ChaosError {
    #[error("Scenario failed: {0}")]
    ScenarioFailed(String),
    #[error("Invariant violated: {0}")]
    InvariantViolated(String),
    #[error("Timeout during scenario")]
    Timeout,
    #[error("Internal error: {0}")]
    Internal(String),
}

pub struct ScenarioBuilder {/* private fields of your choice */}

impl ScenarioBuilder {
    /// Starts a scenario without steps.
    pub fn new(name: impl Into<String>) -> Self;

    /// Adds a step that lets time pass.
    pub fn wait(self, duration: Duration) -> Self;
    /// Adds a step that injects a fault.
    pub fn inject(self, fault: FaultSpec) -> Self;
    /// Adds a step that ends the fault with this id.
    pub fn remove_fault(self, id: impl Into<String>) -> Self;
    /// Adds a step that checks the invariant with this name.
    pub fn check_invariant(self, name: impl Into<String>) -> Self;
    /// Adds an `Action` step with this name.
    pub fn action(self, name: impl Into<String>) -> Self;
    /// Adds a loop of `count` rounds over the steps that the closure builds.
    pub fn repeat(self, count: u32, steps: impl FnOnce(Self) -> Self) -> Self;
    /// Adds branches that run side by side, each with its steps in order.
    pub fn parallel(self, branches: Vec<Vec<ChaosStep>>) -> Self;
    /// Returns the scenario, with its steps in the order in which they were added.
    pub fn build(self) -> ChaosScenario;
}
