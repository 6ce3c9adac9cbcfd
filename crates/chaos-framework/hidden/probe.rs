//! Shows the driver which nodes the faults of a scenario affect. It looks from an action, and makes
//! only calls that the essential rules need.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::lock;

use super::id;
use crate::{ChaosRunner, ChaosScenario, ClockSimulator, NetworkSimulator};
use crate::{NodeSpec, ScenarioBuilder, SimulationMode};

/// Only a fault makes a message take this long. A look at all links still ends before any fault.
const MAX_LATENCY: Duration = Duration::from_secs(1);
/// Only a fault skews a clock by this much. Its size and its sign may be wrong.
const MAX_SKEW: Duration = Duration::from_secs(1);
const BYSTANDER: &str = "z";

/// An action can always wait for a message.
pub(super) async fn can_see_losses(_: SimulationMode) -> bool {
    true
}

/// Adds a step that looks for affected nodes.
pub(super) fn look(scenario: ScenarioBuilder) -> ScenarioBuilder {
    scenario.action("look")
}

/// Runs the `scenario`, and returns which of the `nodes` each look has found affected.
pub(super) async fn observe(
    runner: &ChaosRunner,
    network: Arc<NetworkSimulator>,
    clock: Arc<ClockSimulator>,
    nodes: &'static [&'static str],
    scenario: ChaosScenario,
) -> Result<Vec<Vec<&'static str>>, String> {
    for node in nodes.iter().chain(&[BYSTANDER]) {
        runner.register_node(node, NodeSpec::default()).await;
    }
    let findings = Arc::new(Mutex::new(Vec::new()));
    let probe = Probe {
        network,
        clock,
        nodes,
        findings: Arc::clone(&findings),
    };
    runner
        .register_action("look", move || probe.clone().record())
        .await;

    let result = runner.run(scenario).await;
    result.map_err(|error| format!("`run` gave {error:?}, expected a report (1.9)"))?;
    Ok(lock(&findings).clone())
}

#[derive(Clone)]
struct Probe {
    network: Arc<NetworkSimulator>,
    clock: Arc<ClockSimulator>,
    nodes: &'static [&'static str],
    findings: Arc<Mutex<Vec<Vec<&'static str>>>>,
}

impl Probe {
    /// A node is affected if its clock is skewed, or its link to the bystander is disturbed.
    async fn record(self) -> Result<(), String> {
        let mut affected = Vec::new();
        for &node in self.nodes {
            if self.is_skewed(node).await
                || !self.arrives(node, BYSTANDER).await
                || !self.arrives(BYSTANDER, node).await
            {
                affected.push(node);
            }
        }
        lock(&self.findings).push(affected);
        Ok(())
    }

    async fn is_skewed(&self, node: &str) -> bool {
        let shown = self.clock.now_for_node(&id(node)).await;
        shown.abs_diff(self.clock.now().await) > MAX_SKEW
    }

    async fn arrives(&self, from: &str, to: &str) -> bool {
        let [from, to] = [from, to].map(id);
        tokio::select! {
            biased;
            result = self.network.send(&from, &to, 1) => result.is_ok(),
            () = self.clock.sleep(MAX_LATENCY) => false,
        }
    }
}
