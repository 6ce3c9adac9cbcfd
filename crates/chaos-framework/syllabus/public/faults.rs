//! Checks that a scenario's faults really act.

use std::time::Duration;

pub(crate) use super::driver::faults::MINUTE;
use super::driver::faults::check_findings;
use super::probe::observe_and_report;
use super::{id, setup};
use crate::FaultType::{ClockSkew, NetworkLatency, NetworkPartition};
use crate::SimulationMode::{RealTime, Simulated};
use crate::{ChaosReport, FaultSpec, FaultTarget, FaultType};
use crate::{LatencyConfig::Fixed, PartitionType::Bidirectional, ScenarioBuilder, SimulationMode};

const NODES: [&str; 6] = ["a", "b", "c", "d", "x", "y"];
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

/// Runs the scenario, whose checks of the invariant `probe` must find the `expected` nodes
/// affected, in that order. Each group of nodes is written in a row, such as `ab`.
pub async fn expect_effects(
    mode: SimulationMode,
    scenario: ScenarioBuilder,
    expected: &[&str],
) -> ChaosReport {
    let scenario = scenario.build();
    let case = format!("in {mode:?} mode, {}", scenario.name);
    let is_in = |row: &str| NODES.into_iter().filter(|it| row.contains(it)).collect();
    let expected: Vec<Vec<&str>> = expected.iter().copied().map(is_in).collect();

    let (runner, network, clock) = setup(mode, 1.0);
    let observed = observe_and_report(&runner, network, clock, &NODES, scenario).await;
    let result =
        observed.and_then(|(report, found)| check_findings(&expected, found).map(|()| report));
    result.unwrap_or_else(|problem| panic!("{case}. {problem}"))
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
