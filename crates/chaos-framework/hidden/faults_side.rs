// Runs the scenarios of `fault_steps.rs`. This file is included twice, with `api` as the reference
// and as the submission.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::{Side, View, lock};

use super::super::PausedTime;
use super::{Kind, NODES, Step};
use api::{
    ClockSimulator, FaultSpec, FaultTarget, FaultType, LatencyConfig, NetworkSimulator, NodeId,
    NodeSpec, PartitionType, ProcessState, ScenarioBuilder, SimNode,
};

include!("simulation_side.rs");

const AFTER_RUN: &str =
    "Every fault ends with the run, so none may have an effect afterwards. (1.9)";
const EXACT_TIME: &str = "In simulated mode the time is exact, so this run must last as long as \
                          all its waits together. (1.8)";
const UNAFFECTED: &str = "A fault affects only its targets, and only until it ends. It ends when \
                          it is removed, when its duration is over, or when its id is injected \
                          again. (1.9)";
const CRASHED: &str = "A node is `Crashed` as long as at least one `ProcessCrash` fault is active \
                       on it, even if it is paused too. (1.7, 1.9)";
const PAUSED: &str = "A node is `Paused` as long as at least one `ProcessPause` fault is active \
                      on it, and no `ProcessCrash`. (1.7, 1.9)";
const SKEW: &str = "A node's clock is ahead by the sum of the `ClockSkew` faults that are active \
                    on it, plus the skew from `set_clock_skew`. (1.5, 1.9)";
const DISK_FULL: &str = "While a `DiskFull` fault is active on a node, every write that needs \
                         more room must fail. (1.9)";
const MEMORY: &str = "Each `MemoryPressure` fault takes its amount of the node's memory for as \
                      long as it is active. `allocate` succeeds exactly if the request fits in \
                      what is left. (1.7, 1.9)";
const NOT_CUT: &str = "A `NetworkPartition` fault separates its targets (side A) from the other \
                       nodes (side B). It must cut no other link or direction, and none after it \
                       has ended. (1.6, 1.9)";
const CUT: &str = "While a `NetworkPartition` fault is active, it separates its targets (side A) \
                   from the other nodes (side B). Its type says in which directions. (1.6, 1.9)";
const LATENCY: &str = "Each active `NetworkLatency` fault adds its delay to the messages from and \
                       to its targets. (1.9)";

/// Three nodes, on which each list of steps runs as a scenario of its own.
pub struct Machines;

impl Side<Vec<Step>> for Machines {
    fn apply(&mut self, steps: &Vec<Step>, view: &mut View) {
        let runtime = PausedTime::new();
        let (notes, duration) = runtime.run(run(steps));
        for (number, observations) in (1..).zip(&notes) {
            for Observation { call, result, rule } in observations {
                if number == notes.len() {
                    view.text(format!("after the run, {call}"), result.clone(), AFTER_RUN);
                } else {
                    view.text(
                        format!("at `Look` number {number}, {call}"),
                        result.clone(),
                        rule,
                    );
                }
            }
        }
        view.text("report.duration", duration, EXACT_TIME);
    }
}

/// A call with its result, and the rule that decides that result.
#[derive(Clone)]
struct Observation {
    call: String,
    result: String,
    rule: &'static str,
}

/// Runs the steps. Returns what each `Look` observed, followed by one more look after the run, and
/// the run's duration.
async fn run(steps: &[Step]) -> (Vec<Vec<Observation>>, String) {
    let (runner, network, clock) = simulation();
    let mut nodes = Vec::new();
    for node in NODES {
        nodes.push(runner.register_node(node, NodeSpec::default()).await);
    }
    // The skews of faults are added to this one.
    clock.set_clock_skew(nodes[0].id(), 3).await;

    let notes = Arc::new(Mutex::new(Vec::new()));
    let look = {
        let notes = Arc::clone(&notes);
        move || {
            let nodes = nodes.clone();
            let notes = Arc::clone(&notes);
            let network = Arc::clone(&network);
            let clock = Arc::clone(&clock);
            async move {
                let observations = observe(&nodes, &network, &clock).await;
                lock(&notes).push(observations);
                Ok(())
            }
        }
    };
    runner.register_action("look", look.clone()).await;

    let report = runner.run(scenario(steps).build()).await;
    let _: Result<(), String> = look().await;
    let notes = lock(&notes).clone();
    match report {
        Ok(report) => (notes, format!("{:?}", report.duration)),
        Err(error) => (notes, format!("the error {error:?}")),
    }
}

fn scenario(steps: &[Step]) -> ScenarioBuilder {
    let mut scenario = ScenarioBuilder::new("faults");
    let mut injected = Vec::new();
    for step in steps {
        scenario = match step {
            Step::InjectFault {
                id,
                fault_type: kind,
                target,
                duration,
            } => {
                injected.push(*id);
                scenario.inject(FaultSpec {
                    id: (*id).to_owned(),
                    fault_type: fault_type(*kind),
                    target: FaultTarget::Nodes(
                        target.iter().map(|&node| node.to_owned()).collect(),
                    ),
                    duration: *duration,
                    probability: 1.0,
                })
            }
            // Whether a scenario may remove what it never injects is unspecified.
            Step::RemoveFault(id) if !injected.contains(id) => scenario,
            Step::RemoveFault(id) => scenario.remove_fault(*id),
            Step::Wait(time) => scenario.wait(*time),
            Step::Look => scenario.action("look"),
        };
    }
    scenario
}

fn fault_type(kind: Kind) -> FaultType {
    match kind {
        Kind::Bidirectional => FaultType::NetworkPartition(PartitionType::Bidirectional),
        Kind::AsymmetricAtoB => FaultType::NetworkPartition(PartitionType::AsymmetricAtoB),
        Kind::AsymmetricBtoA => FaultType::NetworkPartition(PartitionType::AsymmetricBtoA),
        Kind::NetworkLatency(time) => FaultType::NetworkLatency(LatencyConfig::Fixed(time)),
        Kind::ProcessCrash => FaultType::ProcessCrash,
        Kind::ProcessPause => FaultType::ProcessPause,
        Kind::DiskFull => FaultType::DiskFull,
        Kind::MemoryPressure { mib } => FaultType::MemoryPressure(mib << 20),
        Kind::ClockSkew(ms) => FaultType::ClockSkew(ms),
    }
}

/// Observes every node and link, with calls that take no simulated time.
async fn observe(
    nodes: &[SimNode],
    network: &NetworkSimulator,
    clock: &ClockSimulator,
) -> Vec<Observation> {
    let now = clock.now().await;
    let mut observations = Vec::new();
    for node in nodes {
        observations.push(observe_state(node));
        observations.push(observe_clock(node, now).await);
    }

    // On a crashed or paused node, the remaining calls would fail or wait.
    let mut running = nodes.to_vec();
    running.retain(|node| node.state() == ProcessState::Running);
    for node in &running {
        observations.push(observe_disk(node).await);
        observations.extend([200, 500, 1_000].map(|mib| observe_memory(node, mib)));
        for peer in running.iter().filter(|peer| peer.id() != node.id()) {
            observations.extend(observe_link(network, node.id(), peer.id()).await);
        }
    }
    observations
}

fn observe_state(node: &SimNode) -> Observation {
    Observation {
        call: format!("{}.state()", node.id()),
        result: format!("{:?}", node.state()),
        rule: match node.state() {
            ProcessState::Crashed => CRASHED,
            ProcessState::Paused => PAUSED,
            _ => UNAFFECTED,
        },
    }
}

async fn observe_clock(node: &SimNode, now: Duration) -> Observation {
    let ahead = node.now().await.as_millis() as i128 - now.as_millis() as i128;
    Observation {
        call: format!("{}.now(), after set_clock_skew(a, 3),", node.id()),
        result: format!("{ahead} ms ahead"),
        rule: SKEW,
    }
}

async fn observe_disk(node: &SimNode) -> Observation {
    let new_file = format!("file {}", node.disk_used());
    let result = node.write(&new_file, b"x").await;
    Observation {
        call: format!("{}.write of a new file", node.id()),
        result: format!("{result:?}"),
        rule: if result.is_ok() {
            UNAFFECTED
        } else {
            DISK_FULL
        },
    }
}

fn observe_memory(node: &SimNode, mib: u64) -> Observation {
    let result = node.allocate(mib << 20);
    if result.is_ok() {
        node.free(mib << 20);
    }
    Observation {
        call: format!("{}.allocate({mib} of 1024 MiB)", node.id()),
        result: format!("{result:?}"),
        rule: MEMORY,
    }
}

async fn observe_link(network: &NetworkSimulator, from: &NodeId, to: &NodeId) -> Vec<Observation> {
    let reaches = network.can_communicate(from, to).await;
    let mut observations = vec![Observation {
        call: format!("can_communicate({from}, {to})"),
        result: reaches.to_string(),
        rule: if reaches { NOT_CUT } else { CUT },
    }];
    if reaches {
        let latency = network.get_latency(from, to).await;
        observations.push(Observation {
            call: format!("get_latency({from}, {to}) with a base of 1 ms"),
            result: format!("{:.0} ms", latency.as_secs_f64() * 1_000.0),
            rule: LATENCY,
        });
    }
    observations
}
