//! Checks that a scenario's faults really act. An invariant serves as a probe, which looks at the
//! network and the clock in the middle of a run.

use std::time::Duration;

use super::{Holds, id, setup};
use crate::FaultType::{ClockSkew, NetworkLatency, NetworkPartition};
use crate::SimulationMode::{RealTime, Simulated};
use crate::{ChaosReport, ClockSimulator, FaultSpec, FaultTarget, FaultType, NetworkSimulator};
use crate::{LatencyConfig::Fixed, PartitionType::Bidirectional, ScenarioBuilder, SimulationMode};

pub const MINUTE: Duration = Duration::from_secs(60);
pub const KINDS: [FaultType; 3] = [
    NetworkPartition(Bidirectional),
    NetworkLatency(Fixed(MINUTE)),
    ClockSkew(60_000),
];

/// A certain fault on the two `nodes`. Its id is their names in a row, such as `ab`.
pub fn fault(kind: &FaultType, nodes: [&str; 2], duration: Option<Duration>) -> FaultSpec {
    FaultSpec {
        id: nodes.concat(),
        fault_type: kind.clone(),
        target: FaultTarget::Nodes(nodes.map(id).to_vec()),
        duration,
        probability: 1.0,
    }
}

/// Whether the link between two nodes is cut or slow, in either direction.
async fn is_disturbed(network: &NetworkSimulator, one: &str, other: &str) -> bool {
    let mut found = false;
    for (from, to) in [(id(one), id(other)), (id(other), id(one))] {
        found |= !network.can_communicate(&from, &to).await;
        found |= network.get_latency(&from, &to).await > MINUTE / 2;
    }
    found
}

/// Names the nodes that a fault affects, of the pairs a and b, c and d, and x and y. A node is
/// affected if its clock is ahead, or its link to the bystander z is disturbed. A fault may instead
/// disturb only the link between its two targets.
async fn affected(network: &NetworkSimulator, clock: &ClockSimulator) -> String {
    let mut names = String::new();
    for pair in [["a", "b"], ["c", "d"], ["x", "y"]] {
        let mut found = Vec::new();
        for node in pair {
            let is_ahead = clock.now_for_node(&id(node)).await > clock.now().await + MINUTE / 2;
            if is_disturbed(network, node, "z").await || is_ahead {
                found.push(node);
            }
        }
        if is_disturbed(network, pair[0], pair[1]).await && found.is_empty() {
            found.extend(pair);
        }
        names.extend(found);
    }
    names
}

/// Runs the scenario, whose checks of the invariant `probe` must find the `expected` nodes
/// affected, in that order. A runner may check more often, so other findings may come between them.
pub async fn expect_effects(
    mode: SimulationMode,
    scenario: ScenarioBuilder,
    expected: &[&str],
) -> ChaosReport {
    let (runner, network, clock) = setup(mode, 1.0);
    // A runner may learn the other nodes from the calls of its network.
    affected(&network, &clock).await;
    let (sender, receiver) = std::sync::mpsc::channel();
    let runtime = tokio::runtime::Handle::current();
    // The probe has its own thread, so that it works wherever the runner calls it.
    let probe = Holds("probe", move || {
        let look = || sender.send(runtime.block_on(affected(&network, &clock)));
        std::thread::scope(|scope| scope.spawn(look).join().is_ok())
    });
    runner.register_invariant("probe", probe).await;

    let scenario = scenario.build();
    let case = format!("in {mode:?} mode, {}", scenario.name);
    let result = runner.run(scenario).await;
    let report = result.unwrap_or_else(|error| panic!("{case}, but `run` gave {error:?} (1.6)"));

    let mut seen: Vec<String> = receiver.try_iter().collect();
    seen.dedup();
    let mut rest = seen.iter();
    assert!(
        expected.iter().all(|nodes| rest.any(|it| it == nodes)),
        "{case}. The checks must find the nodes {expected:?} affected, in that order, but found \
         {seen:?}, where an empty string stands for no node (1.6)"
    );
    report
}

/// Section 1.6.
#[test_kit::test(start_paused = true)]
async fn a_fault_affects_its_targets_until_it_is_removed() {
    for mode in [Simulated, RealTime] {
        for kind in &KINDS {
            let name = format!("{kind:?} hits a and b, is removed, and then hits c and d");
            let scenario = ScenarioBuilder::new(name)
                .inject(fault(kind, ["a", "b"], None))
                .check_invariant("probe")
                .remove_fault("ab")
                .inject(fault(kind, ["c", "d"], None))
                .check_invariant("probe");
            expect_effects(mode, scenario, &["ab", "cd"]).await;
        }
    }
}

/// Section 1.6.
#[test_kit::test(start_paused = true)]
async fn a_fault_affects_a_single_node() {
    // A partition may separate its targets from each other, which does nothing to a single one.
    for kind in [NetworkLatency(Fixed(MINUTE)), ClockSkew(60_000)] {
        let mut spec = fault(&kind, ["a", "b"], None);
        spec.target = FaultTarget::Node(id("a"));
        let scenario = ScenarioBuilder::new(format!("{kind:?} hits a")).inject(spec);
        expect_effects(Simulated, scenario.check_invariant("probe"), &["a"]).await;
    }
}

/// Hits a and b for the `duration`, waits well beyond it, and then hits c and d.
fn outlast(kind: &FaultType, duration: Duration) -> ScenarioBuilder {
    let name = format!("{kind:?} hits a and b for {duration:?}, and much later c and d");
    ScenarioBuilder::new(name)
        .inject(fault(kind, ["a", "b"], Some(duration)))
        .check_invariant("probe")
        .wait(2 * duration)
        .wait(2 * duration)
        .inject(fault(kind, ["c", "d"], None))
        .check_invariant("probe")
}

/// Section 1.6.
#[test_kit::test(start_paused = true)]
async fn a_fault_ends_after_its_duration() {
    for kind in &KINDS {
        expect_effects(Simulated, outlast(kind, MINUTE), &["ab", "cd"]).await;
    }
}

/// Section 1.6.
#[test_kit::test]
async fn a_fault_also_ends_in_real_time() {
    for kind in &KINDS {
        // On a busy machine, the first fault may be over before the first check.
        let scenario = outlast(kind, Duration::from_millis(20));
        expect_effects(RealTime, scenario, &["cd"]).await;
    }
}
