// Included once for each side of the comparison, which is `api` there.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::{Side, View, lock};

use super::super::PausedTime;
use super::{Kind, NODES, Step};
use api::{
    ClockSimulator, FaultSpec, FaultTarget, FaultType, LatencyConfig, NetworkSimulator, NodeSpec,
    PartitionType, ProcessState, ScenarioBuilder, SimNode,
};

include!("simulation_side.rs");

/// Three nodes, on which each list of steps runs as a scenario of its own.
pub struct Machines;

impl Side<Vec<Step>> for Machines {
    fn apply(&mut self, steps: &Vec<Step>, view: &mut View) {
        let runtime = PausedTime::new();
        let (notes, duration) = runtime.run(run(steps));
        let rule = "The effects of all active faults add up. A fault is active until it is removed, its duration \
                    is over, its id is injected again, or the run ends. (1.9)";
        for (number, found) in (1..).zip(&notes) {
            let when = match number {
                last if last == notes.len() => "after the run".to_owned(),
                look => format!("at `Look` number {look}"),
            };
            for (call, result) in found {
                view.text(format!("{when}, {call}"), result.clone(), rule);
            }
        }
        view.text("report.duration", duration, "In simulated mode the time is exact, so this run must last as long as all its waits together. (1.8)");
    }
}

/// Calls, each with its result.
type Abilities = Vec<(String, String)>;

async fn run(steps: &[Step]) -> (Vec<Abilities>, String) {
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
            let (nodes, notes) = (nodes.clone(), Arc::clone(&notes));
            let (network, clock) = (Arc::clone(&network), Arc::clone(&clock));
            async move {
                let found = abilities(&nodes, &network, &clock).await;
                let mut notes = lock(&notes);
                notes.push(found);
                Ok(())
            }
        }
    };
    runner.register_action("look", look.clone()).await;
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
            // Whether a scenario may remove what it never injects is open.
            Step::RemoveFault(id) if !injected.contains(id) => scenario,
            Step::RemoveFault(id) => scenario.remove_fault(*id),
            Step::Wait(time) => scenario.wait(*time),
            Step::Look => scenario.action("look"),
        };
    }
    let report = runner.run(scenario.build()).await;
    let _: Result<(), String> = look().await;
    let notes = lock(&notes).clone();
    match report {
        Ok(report) => (notes, format!("{:?}", report.duration)),
        Err(error) => (notes, format!("the error {error:?}")),
    }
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

/// What each node can do at this instant.
async fn abilities(
    nodes: &[SimNode],
    network: &NetworkSimulator,
    clock: &ClockSimulator,
) -> Abilities {
    let (now, mut found) = (clock.now().await, Vec::new());
    for node in nodes {
        let id = node.id();
        found.push((format!("{id}.state()"), format!("{:?}", node.state())));
        let ahead = node.now().await.as_millis() as i128 - now.as_millis() as i128;
        found.push((
            format!("{id}.now(), after set_clock_skew(a, 3),"),
            format!("{ahead} ms ahead"),
        ));
    }
    // Calls on other nodes fail, or wait.
    let mut running = nodes.to_vec();
    running.retain(|node| node.state() == ProcessState::Running);
    for node in &running {
        let (id, file) = (node.id(), format!("file {}", node.disk_used()));
        let written = node.write(&file, b"x").await;
        found.push((format!("{id}.write of a new file"), format!("{written:?}")));
        for mib in [200, 500, 1_000] {
            let allocated = node.allocate(mib << 20);
            if allocated.is_ok() {
                node.free(mib << 20);
            }
            found.push((
                format!("{id}.allocate({mib} of 1024 MiB)"),
                format!("{allocated:?}"),
            ));
        }
        for other in &running {
            let to = other.id();
            if to == id {
                continue;
            }
            let reaches = network.can_communicate(id, to).await;
            found.push((format!("can_communicate({id}, {to})"), reaches.to_string()));
            if reaches {
                let latency = network.get_latency(id, to).await;
                let call = format!("get_latency({id}, {to}) with a base of 1 ms");
                found.push((call, format!("{:.0} ms", latency.as_secs_f64() * 1_000.0)));
            }
        }
    }
    found
}
