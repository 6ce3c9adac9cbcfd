//! The fixture for scripted scenarios: a runner whose actions leave notes such as `250 ms: ok`.

use std::collections::HashMap;
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::lock;
use tokio::sync::Notify;

use super::{
    describe, id, if_implemented, quiet_network, scenario, simulated, since_start, untraced,
};
use crate::{
    ChaosConfig, ChaosError, ChaosReport, ChaosRunner, ClockSimulator, FailpointRegistry,
    Invariant, InvariantViolation, NetworkConfig, NetworkSimulator, NodeSpec, ProcessState,
    ScenarioBuilder, SimNode,
};

/// Longer than any scenario. Tokio's clock is paused, so a run that is stuck fails at once.
const MAX_RUN_TIME: Duration = Duration::from_secs(365 * 86_400);

/// Numbers for which a `NotNegative` invariant holds, and does not hold.
pub(super) const HOLDS: i64 = 0;
pub(super) const BROKEN: i64 = -1;

/// Work whose result becomes a note.
pub(super) type Boxed = Pin<Box<dyn Future<Output = String> + Send>>;
pub(super) type Probe = Box<dyn Fn() -> Boxed + Send + Sync>;
pub(super) type Notes = Arc<Mutex<Vec<String>>>;

pub(super) fn push_note(notes: &Notes, note: String) {
    lock(notes).push(note);
}

pub(super) fn read_notes(notes: &Notes) -> Vec<String> {
    lock(notes).clone()
}

#[track_caller]
pub(super) fn check_notes(action: &str, actual: &[String], expected: &[&str], rule: &str) {
    assert!(
        actual == expected,
        "{action}: got {actual:?}, expected {expected:?}. {rule}"
    );
}

/// The result behind a note, without its time.
#[derive(Clone)]
pub(super) enum Noted {
    /// The result of an action in the scenario.
    Probe(String),
    /// The result of a task outside the scenario.
    Aside(String),
}

/// A runner with its network, clock and failpoints.
pub(super) struct Lab {
    pub(super) runner: ChaosRunner,
    pub(super) network: Arc<NetworkSimulator>,
    pub(super) clock: Arc<ClockSimulator>,
    pub(super) failpoints: Arc<FailpointRegistry>,
    /// The results of probes and spawned tasks, each with its time.
    pub(super) notes: Notes,
    /// The same results without their times.
    pub(super) results: Arc<Mutex<Vec<Noted>>>,
    /// Whether each message of a `probe_link` action has arrived.
    pub(super) arrivals: Arc<Mutex<Vec<bool>>>,
}

impl Lab {
    /// Creates a simulation with these nodes, in which every message takes 1 ms.
    pub(super) async fn new(nodes: &[&str]) -> Lab {
        Lab::with(simulated(42), quiet_network(), 0.0, nodes).await
    }

    /// Like `new`, but records no events.
    pub(super) async fn untraced(nodes: &[&str]) -> Lab {
        Lab::with(untraced(42), quiet_network(), 0.0, nodes).await
    }

    /// Creates a runner whose clock has the time scale `scale`.
    pub(super) async fn with(
        config: ChaosConfig,
        network: NetworkConfig,
        scale: f64,
        nodes: &[&str],
    ) -> Lab {
        let network = NetworkSimulator::new(network, None);
        let lab = Lab::from_parts(config, network, scale, FailpointRegistry::new());
        lab.nodes(nodes).await;
        lab
    }

    pub(super) fn from_parts(
        config: ChaosConfig,
        network: NetworkSimulator,
        scale: f64,
        failpoints: FailpointRegistry,
    ) -> Lab {
        let network = Arc::new(network);
        let clock = Arc::new(ClockSimulator::new(scale));
        let failpoints = Arc::new(failpoints);
        Lab {
            runner: ChaosRunner::new(config, network.clone(), clock.clone(), failpoints.clone()),
            network,
            clock,
            failpoints,
            notes: Arc::default(),
            results: Arc::default(),
            arrivals: Arc::default(),
        }
    }

    /// Like `plain`, but with the node a.
    pub(super) async fn with_actions() -> Lab {
        let lab = Lab::plain().await;
        lab.node("a").await;
        lab
    }

    /// Creates a simulation with the actions `one`, `two` and `three`, which note their names.
    pub(super) async fn plain() -> Lab {
        let lab = Lab::untraced(&[]).await;
        for name in ["one", "two", "three"] {
            lab.probe_with(name, name, async |name| name.to_string())
                .await;
        }
        lab
    }

    /// Returns the node of this name, and registers it if it is new.
    pub(super) async fn node(&self, id: &str) -> SimNode {
        self.runner.register_node(id, NodeSpec::default()).await
    }

    pub(super) async fn nodes(&self, ids: &[&str]) -> Vec<SimNode> {
        let mut nodes = Vec::new();
        for id in ids {
            nodes.push(self.node(id).await);
        }
        nodes
    }

    /// Registers a probe: an action that notes its result, and the time at which it ended.
    pub(super) async fn probe(
        &self,
        name: &str,
        probe: impl Fn() -> Boxed + Send + Sync + 'static,
    ) {
        self.add_probe(name, Box::new(probe)).await;
    }

    /// Registers a probe that gets a clone of `subject` each time it runs.
    pub(super) async fn probe_with<T, Fut>(
        &self,
        name: &str,
        subject: T,
        probe: impl Fn(T) -> Fut + Send + Sync + 'static,
    ) where
        T: Clone + Send + Sync + 'static,
        Fut: Future<Output = String> + Send + 'static,
    {
        self.probe(name, move || Box::pin(probe(subject.clone())))
            .await;
    }

    /// Registers an action that has no result, and so leaves an empty note.
    pub(super) async fn action_with<T, Fut>(
        &self,
        name: &str,
        subject: T,
        action: impl Fn(T) -> Fut + Send + Sync + 'static,
    ) where
        T: Clone + Send + Sync + 'static,
        Fut: Future<Output = ()> + Send + 'static,
    {
        self.probe_with(name, subject, move |subject| {
            let work = action(subject);
            async move {
                work.await;
                String::new()
            }
        })
        .await;
    }

    /// Registers a boxed probe, so that `register_action` is compiled only once for all probes.
    pub(super) async fn add_probe(&self, name: &str, probe: Probe) {
        let record = self.recorder(Noted::Probe);
        let action = move || {
            let work = record(probe());
            async move {
                work.await;
                Ok(())
            }
        };
        self.runner.register_action(name, action).await;
    }

    /// Registers a probe that sends one message.
    pub(super) async fn probe_link(&self, name: &str, from: &str, to: &str) {
        let link = (
            self.network.clone(),
            id(from),
            id(to),
            self.arrivals.clone(),
        );
        self.probe_with(name, link, |(network, from, to, arrivals)| async move {
            let result = network.send(&from, &to, 1_u8).await;
            lock(&arrivals).push(result.is_ok());
            describe(result)
        })
        .await;
    }

    /// Registers a probe that concatenates the names of those of `nodes` that have crashed.
    pub(super) async fn probe_crashed(&self, name: &str, nodes: &[&str]) {
        self.probe_with(name, self.nodes(nodes).await, |mut nodes| async move {
            nodes.retain(|node| node.state() == ProcessState::Crashed);
            nodes.iter().map(|node| node.id().as_str()).collect()
        })
        .await;
    }

    /// Registers a `NotNegative` invariant, and returns its number, which starts at `initial`.
    pub(super) async fn invariant(&self, name: &'static str, initial: i64) -> Arc<Mutex<i64>> {
        let number = Arc::new(Mutex::new(initial));
        let invariant = NotNegative {
            name,
            number: Arc::clone(&number),
        };
        self.runner.register_invariant(name, invariant).await;
        number
    }

    /// Registers the action `fail`, which returns an error.
    pub(super) async fn register_failure(&self) {
        let fail = || async { Err("on purpose".to_string()) };
        self.runner.register_action("fail", fail).await;
    }

    /// Runs `work` in a task outside the scenario, and notes its result.
    pub(super) fn spawn(&self, work: Boxed) {
        let record = self.recorder(Noted::Aside);
        tokio::spawn(record(work));
    }

    /// Returns a function that wraps work, so that it leaves a note when it ends.
    fn recorder(&self, kind: fn(String) -> Noted) -> impl Fn(Boxed) -> Boxed + use<> {
        let shared = (self.clock.clone(), self.notes.clone(), self.results.clone());
        move |work| {
            let (clock, notes, results) = shared.clone();
            Box::pin(async move {
                let result = work.await;
                let time = since_start(&clock).await;
                push_note(&notes, format!("{time} ms: {result}"));
                lock(&results).push(kind(result.clone()));
                result
            })
        }
    }

    pub(super) async fn try_run(
        &self,
        builder: ScenarioBuilder,
    ) -> Result<ChaosReport, ChaosError> {
        let run = self.runner.run(builder.build());
        testbed::within!(MAX_RUN_TIME, "the end of the scenario", run)
    }

    /// Runs a scenario that must return a report.
    pub(super) async fn run(&self, builder: ScenarioBuilder) -> ChaosReport {
        self.try_run(builder).await.unwrap_or_else(|error| {
            panic!("run(): got {error:?}, expected a report, because the scenario is valid")
        })
    }

    /// Runs these steps, and then drops the run's future before it has returned.
    pub(super) async fn run_and_cancel(&self, builder: ScenarioBuilder) {
        let reached = Arc::new(Notify::new());
        self.probe_with("hang", reached.clone(), |reached| {
            reached.notify_one();
            std::future::pending()
        })
        .await;
        tokio::select! {
            _ = self.try_run(builder.action("hang")) => {}
            () = reached.notified() => {}
        }
    }

    pub(super) fn notes(&self) -> Vec<String> {
        read_notes(&self.notes)
    }

    /// Returns the results of all probes so far, in order.
    pub(super) fn probe_results(&self) -> Vec<String> {
        lock(&self.results)
            .iter()
            .filter_map(|noted| match noted {
                Noted::Probe(result) => Some(result.clone()),
                Noted::Aside(_) => None,
            })
            .collect()
    }

    /// Returns whether each message that a `probe_link` action sent has arrived.
    pub(super) fn arrivals(&self) -> Vec<bool> {
        lock(&self.arrivals).clone()
    }
}

/// An invariant that holds as long as its number is not negative.
pub(super) struct NotNegative {
    pub(super) name: &'static str,
    pub(super) number: Arc<Mutex<i64>>,
}

impl Invariant for NotNegative {
    fn check(&self) -> Result<(), InvariantViolation> {
        let number = *lock(&self.number);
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

/// Where in a scenario some steps are placed.
#[derive(Debug, Clone, Copy)]
pub(super) enum Nesting {
    TopLevel,
    Loop,
    Then,
    Else,
    Parallel,
}

impl Nesting {
    pub(super) const ALL: [Self; 5] = [
        Self::TopLevel,
        Self::Loop,
        Self::Then,
        Self::Else,
        Self::Parallel,
    ];

    /// Falls back to `TopLevel` if the submission does not run steps that are nested in this way
    /// exactly once, since that breaks no essential rule.
    pub(super) async fn or_top_level(self) -> Self {
        let lab = Lab::with_actions().await;
        let steps = scenario().action("one");
        let run = async { lab.try_run(self.wrap(&lab, steps).await).await };
        match if_implemented(run).await {
            Some(Ok(_)) if lab.notes().len() == 1 => self,
            _ => Self::TopLevel,
        }
    }

    /// Returns a scenario that runs `steps` once, and registers the conditions that it needs.
    pub(super) async fn wrap(self, lab: &Lab, steps: ScenarioBuilder) -> ScenarioBuilder {
        if matches!(self, Self::Then | Self::Else) {
            lab.runner.register_condition("true", || true).await;
            lab.runner.register_condition("false", || false).await;
        }
        let steps = steps.build();
        match self {
            Self::TopLevel => scenario().include(steps),
            Self::Loop => scenario().repeat(1, |round| round.include(steps)),
            Self::Then => scenario().if_("true", |yes| yes.include(steps), |no| no),
            Self::Else => scenario().if_("false", |yes| yes, |no| no.include(steps)),
            Self::Parallel => scenario().parallel(vec![steps.steps]),
        }
    }
}
