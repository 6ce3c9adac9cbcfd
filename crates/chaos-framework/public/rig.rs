//! A runner with three nodes, for the other tests.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use crate::{
    ChaosConfig, ChaosReport, ChaosRunner, ClockSimulator, FailpointRegistry, FaultSpec,
    FaultTarget, FaultType, NetworkConfig, NetworkSimulator, NodeSpec, ScenarioBuilder, SimNode,
    SimulationMode,
};

pub(super) const SECOND: Duration = Duration::from_secs(1);
pub(super) const NAMES: [&str; 3] = ["a", "b", "c"];
pub(super) const CONFIG: ChaosConfig = ChaosConfig {
    seed: Some(42),
    mode: SimulationMode::Simulated,
    enable_tracing: false,
    check_invariants: true,
};

pub(super) struct Rig {
    pub(super) runner: ChaosRunner,
    pub(super) network: Arc<NetworkSimulator>,
    pub(super) clock: Arc<ClockSimulator>,
    pub(super) failpoints: Arc<FailpointRegistry>,
    /// Their names are a, b and c.
    pub(super) nodes: [SimNode; 3],
}

impl Rig {
    pub(super) async fn new() -> Self {
        Self::with(CONFIG, NetworkConfig::default()).await
    }

    pub(super) async fn with(config: ChaosConfig, network: NetworkConfig) -> Self {
        let network = Arc::new(NetworkSimulator::new(network, None));
        let clock = Arc::new(ClockSimulator::new(1.0));
        let failpoints = Arc::new(FailpointRegistry::new());
        let runner = ChaosRunner::new(
            config,
            Arc::clone(&network),
            Arc::clone(&clock),
            Arc::clone(&failpoints),
        );
        let node = |id| runner.register_node(id, NodeSpec::default());
        let nodes = [node("a").await, node("b").await, node("c").await];
        Self {
            runner,
            network,
            clock,
            failpoints,
            nodes,
        }
    }

    pub(super) async fn run(&self, scenario: ScenarioBuilder) -> ChaosReport {
        let result = in_time(self.runner.run(scenario.build())).await;
        result.expect(
            "the run should return a report, because the scenario is valid and none of its \
             actions fails",
        )
    }

    /// Registers `probe` as the action "probe". Its results go into the returned list.
    pub(super) async fn probe<T, Fut>(
        &self,
        probe: impl Fn([SimNode; 3], Arc<NetworkSimulator>) -> Fut + Send + Sync + 'static,
    ) -> Results<T>
    where
        T: Send + 'static,
        Fut: Future<Output = T> + Send + 'static,
    {
        self.named_probe("probe", probe).await
    }

    /// Registers `probe` as the action `name`. Its results go into the returned list.
    pub(super) async fn named_probe<T, Fut>(
        &self,
        name: &str,
        probe: impl Fn([SimNode; 3], Arc<NetworkSimulator>) -> Fut + Send + Sync + 'static,
    ) -> Results<T>
    where
        T: Send + 'static,
        Fut: Future<Output = T> + Send + 'static,
    {
        let list = Arc::new(Mutex::new(Vec::new()));
        let results = Results(Arc::clone(&list));
        let nodes = self.nodes.clone();
        let network = Arc::clone(&self.network);
        let action = move || {
            let list = Arc::clone(&list);
            let result = probe(nodes.clone(), Arc::clone(&network));
            async move {
                let result = result.await;
                list.lock().expect("the lock is not poisoned").push(result);
                Ok(())
            }
        };
        self.runner.register_action(name, action).await;
        results
    }
}

pub(super) struct Results<T>(Arc<Mutex<Vec<T>>>);

impl<T> Results<T> {
    pub(super) fn take(&self) -> Vec<T> {
        std::mem::take(&mut self.0.lock().expect("the lock is not poisoned"))
    }
}

/// A fault with the id "fault", which always happens.
pub(super) fn one_second_fault(fault_type: FaultType, targets: &[&str]) -> FaultSpec {
    FaultSpec {
        id: "fault".to_owned(),
        fault_type,
        target: FaultTarget::Nodes(targets.iter().map(ToString::to_string).collect()),
        duration: Some(SECOND),
        probability: 1.0,
    }
}

/// Fails where a test would hang. The minute passes at once, since tokio's clock is paused.
pub(super) async fn in_time<T>(future: impl Future<Output = T>) -> T {
    let result = tokio::time::timeout(60 * SECOND, future).await;
    result.expect("the call should end; is a sleep waiting for a clock that nothing moves?")
}
