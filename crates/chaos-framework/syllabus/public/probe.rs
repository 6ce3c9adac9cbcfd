//! Finds out which nodes the faults of a scenario affect. An invariant serves as a probe, which
//! looks at the network and the clock in the middle of a run.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::timeout;

use super::{Holds, drop_everything, id, paused_runtime, setup};
use crate::FaultType::NetworkDrop;
use crate::{ChaosReport, ChaosRunner, ChaosScenario, ChaosStep};
use crate::{ClockSimulator, NetworkSimulator, ScenarioBuilder, SimulationMode};

/// A fault delays a message, or skews a clock, by at least this much.
const MINUTE: Duration = Duration::from_secs(60);

/// Returns whether a message arrives, or `None` if `send` waits for the runner's clock. It may also
/// wait in real time, so this has a thread and a paused clock of its own.
pub fn arrives(network: &NetworkSimulator, from: &str, to: &str) -> Option<bool> {
    let send = async || timeout(10 * MINUTE, network.send(&id(from), &id(to), 7)).await;
    let result =
        std::thread::scope(|scope| scope.spawn(|| paused_runtime().block_on(send())).join());
    Some(result.ok()?.ok()?.is_ok())
}

/// Returns whether an invariant can tell a lost message from one that arrives.
pub async fn can_see_losses(mode: SimulationMode) -> bool {
    let (runner, network, _) = setup(mode, 1.0);
    network.add_drop_rule(drop_everything("a", "b")).await;
    let probe = Holds("probe", move || {
        [arrives(&network, "a", "b"), arrives(&network, "x", "y")] == [Some(false), Some(true)]
    });
    runner.register_invariant("probe", probe).await;
    let scenario = ScenarioBuilder::new("losses").check_invariant("probe");
    let result = runner.run(scenario.build()).await;
    result.is_ok_and(|report| report.success)
}

/// Looks at the network and the clock.
struct Probe {
    network: Arc<NetworkSimulator>,
    clock: Arc<ClockSimulator>,
    /// The nodes in pairs, each of which may be the target of a fault.
    nodes: &'static [&'static str],
    sends_messages: bool,
}

impl Probe {
    /// Whether the link between two nodes is cut, slow or lossy, in either direction.
    async fn is_disturbed(&self, one: &str, other: &str) -> bool {
        let mut found = false;
        for (from, to) in [(id(one), id(other)), (id(other), id(one))] {
            found |= !self.network.can_communicate(&from, &to).await;
            found |= self.network.get_latency(&from, &to).await > MINUTE / 2;
            found |= self.sends_messages && arrives(&self.network, &from, &to) == Some(false);
        }
        found
    }

    /// Names the nodes that a fault affects. A node is affected if its clock is
    /// ahead, or its link to the bystander z is disturbed. A fault may instead disturb only the
    /// link between its two targets.
    async fn affected(&self) -> Vec<&'static str> {
        let mut names = Vec::new();
        for pair in self.nodes.chunks(2) {
            let mut found = Vec::new();
            for &node in pair {
                let skewed = self.clock.now_for_node(&id(node)).await;
                let is_ahead = skewed > self.clock.now().await + MINUTE / 2;
                if self.is_disturbed(node, "z").await || is_ahead {
                    found.push(node);
                }
            }
            if self.is_disturbed(pair[0], pair[1]).await && found.is_empty() {
                found.extend(pair);
            }
            names.extend(found);
        }
        names
    }
}

/// Adds a step that looks for affected nodes.
pub fn look(scenario: ScenarioBuilder) -> ScenarioBuilder {
    scenario.check_invariant("probe")
}

/// Runs the `scenario`, and returns which of the `nodes` each look has found affected.
pub async fn observe(
    runner: &ChaosRunner,
    network: Arc<NetworkSimulator>,
    clock: Arc<ClockSimulator>,
    nodes: &'static [&'static str],
    scenario: ChaosScenario,
) -> Result<Vec<Vec<&'static str>>, String> {
    let (_, found) = observe_and_report(runner, network, clock, nodes, scenario).await?;
    Ok(found)
}

/// Works like [`observe`], and also returns the run's report.
pub async fn observe_and_report(
    runner: &ChaosRunner,
    network: Arc<NetworkSimulator>,
    clock: Arc<ClockSimulator>,
    nodes: &'static [&'static str],
    scenario: ChaosScenario,
) -> Result<(ChaosReport, Vec<Vec<&'static str>>), String> {
    let is_loss = |step: &ChaosStep| match step {
        ChaosStep::InjectFault(spec) => matches!(spec.fault_type, NetworkDrop(_)),
        _ => false,
    };
    let probe = Probe {
        network,
        clock,
        nodes,
        sends_messages: scenario.steps.iter().any(is_loss),
    };
    // A runner may learn the other nodes from the calls of its network.
    probe.affected().await;
    let (sender, receiver) = std::sync::mpsc::channel();
    let runtime = tokio::runtime::Handle::current();
    // The probe has its own thread, so that it works wherever the runner calls it.
    let invariant = Holds("probe", move || {
        let look = || sender.send(runtime.block_on(probe.affected()));
        std::thread::scope(|scope| scope.spawn(look).join().is_ok())
    });
    runner.register_invariant("probe", invariant).await;

    let result = runner.run(scenario).await;
    let report =
        result.map_err(|error| format!("`run` gave {error:?}, expected a report (1.6)"))?;
    Ok((report, receiver.try_iter().collect()))
}
