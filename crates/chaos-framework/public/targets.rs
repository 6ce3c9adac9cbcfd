//! Faults of every kind disturb their targets until they end. These tests do not ask by how much.

use std::sync::Arc;
use std::time::Duration;

use rand::RngExt;
use rand::rngs::StdRng;

use super::cases::{pick, simulate};
use super::rig::{CONFIG, NAMES, Results, Rig, SECOND, in_time, one_second_fault};
use super::symptoms::{Call, Finding, examine};
use crate::PartitionType::{AsymmetricAtoB, AsymmetricBtoA, Bidirectional};
use crate::{
    ChaosConfig, FaultSpec, FaultTarget, FaultType, LatencyConfig, NetworkConfig, NetworkPartition,
    ScenarioBuilder, SimulationMode,
};

const RULE: &str =
    "A fault affects each of its targets, and no other node, as long as it lasts (1.9).";
const MAX_STEPS: u32 = 100_000;
const IDS: [&str; 3] = ["f", "f1", "f2"];
/// Every kind of fault, each strong enough to be noticed. Overlapping skews cannot cancel out.
const KINDS: [FaultType; 13] = [
    FaultType::NetworkPartition(Bidirectional),
    FaultType::NetworkPartition(AsymmetricAtoB),
    FaultType::NetworkPartition(AsymmetricBtoA),
    FaultType::NetworkLatency(LatencyConfig::Fixed(SECOND)),
    FaultType::NetworkDrop(1.0),
    FaultType::ProcessCrash,
    FaultType::ProcessPause,
    FaultType::DiskFull,
    FaultType::DiskSlow(SECOND),
    FaultType::MemoryPressure(1 << 30),
    FaultType::CpuThrottle(0.1),
    FaultType::ClockSkew(5_000),
    FaultType::ClockSkew(-70_000),
];

fn disturbs(fault: &FaultSpec, node: &str, call: Call) -> bool {
    use Call::{Allocate, CanCommunicateWith, Now, Overwrite, Read, Run, SendTo, Work, Write};
    use FaultType::{
        ClockSkew, CpuThrottle, DiskFull, DiskSlow, MemoryPressure, NetworkDrop, NetworkLatency,
        NetworkPartition, ProcessCrash, ProcessPause,
    };

    let hits = |name: &str| match &fault.target {
        FaultTarget::Node(target) => target == name,
        FaultTarget::Nodes(targets) => targets.iter().any(|target| target == name),
        // These tests use `Random` only to draw all three nodes.
        FaultTarget::All | FaultTarget::Random { .. } => true,
    };
    match (&fault.fault_type, call) {
        (NetworkPartition(kind), SendTo(peer) | CanCommunicateWith(peer)) => match kind {
            Bidirectional => hits(node) != hits(peer),
            AsymmetricAtoB => hits(node) && !hits(peer),
            AsymmetricBtoA => !hits(node) && hits(peer),
        },
        (NetworkLatency(_) | NetworkDrop(_) | ProcessCrash | ProcessPause, SendTo(peer)) => {
            hits(node) || hits(peer)
        }
        (ProcessCrash | ProcessPause, Work | Run | Read | Write | Overwrite)
        | (ProcessCrash | MemoryPressure(_), Allocate)
        | (DiskFull, Write | Overwrite)
        | (DiskSlow(_), Read | Write | Overwrite)
        | (CpuThrottle(_), Work)
        | (ClockSkew(_), Now) => hits(node),
        _ => false,
    }
}

/// A point at which the nodes are examined.
#[derive(Clone)]
struct Checkpoint {
    /// The steps that led here.
    trace: String,
    active: Vec<FaultSpec>,
}

impl Checkpoint {
    fn check(&self, findings: Vec<Finding>) {
        for Finding {
            node,
            call,
            symptom,
        } in findings
        {
            let cause = self.active.iter().find(|fault| disturbs(fault, node, call));
            assert!(
                symptom.is_some() == cause.is_some(),
                "{call:?} on node {node} {}, but {} should affect it. {RULE}\n{}",
                symptom.as_deref().unwrap_or("worked normally"),
                cause.map_or("no fault".to_owned(), |it| format!("{:?}", it.fault_type)),
                self.trace
            );
        }
    }
}

async fn probe_all_calls(rig: &Rig) -> Results<Vec<Finding>> {
    let clock = Arc::clone(&rig.clock);
    rig.probe(move |nodes, network| examine(nodes, network, Arc::clone(&clock)))
        .await
}

fn random_fault(rng: &mut StdRng, id: &str, fault_type: FaultType) -> FaultSpec {
    let mut name = || pick(rng, &NAMES).to_owned();
    let mut targets = vec![
        FaultTarget::Node(name()),
        FaultTarget::Nodes(vec![name(), name()]),
    ];
    // The handout does not say what a partition with all nodes on one side does.
    if !matches!(fault_type, FaultType::NetworkPartition(_)) {
        targets.push(pick(
            rng,
            &[FaultTarget::All, FaultTarget::Random { count: 3 }],
        ));
    }
    // Probes come shortly after each full second, so no fault ends during one.
    let millis = pick(
        rng,
        &[None, None, Some(0), Some(1_500), Some(2_500), Some(4_500)],
    );
    FaultSpec {
        id: id.to_owned(),
        fault_type,
        target: pick(rng, &targets),
        duration: millis.map(Duration::from_millis),
        probability: if rng.random_ratio(1, 6) { 0.0 } else { 1.0 },
    }
}

/// Injects or removes a fault every second. Most faults are of one kind, so that they overlap.
fn random_scenario(
    mode: SimulationMode,
    usual: &FaultType,
    rng: &mut StdRng,
) -> (ScenarioBuilder, Vec<Checkpoint>) {
    let mut scenario = ScenarioBuilder::new("random faults");
    let mut checkpoints = Vec::new();
    let mut injected = Vec::new();
    let mut now = Checkpoint {
        trace: format!("In {mode:?} mode, with a wait of 1 s after each step:"),
        active: Vec::new(),
    };
    for round in 0..8 {
        let id = pick(rng, &IDS);
        // Both a removal and an injection end the active fault with this id.
        now.active.retain(|fault| fault.id != id);
        if round % 3 == 2 && injected.contains(&id) {
            now.trace += &format!("\n  remove {id:?}");
            scenario = scenario.remove_fault(id);
        } else {
            let kind = if rng.random_ratio(3, 4) {
                usual.clone()
            } else {
                pick(rng, &KINDS)
            };
            let fault = random_fault(rng, id, kind);
            now.trace += &format!("\n  inject {fault:?}");
            if fault.probability > 0.0 {
                now.active.push(fault.clone());
            }
            injected.push(id);
            scenario = scenario.inject(fault);
        }

        scenario = scenario.wait(SECOND).action("probe");
        now.active.retain_mut(|fault| {
            fault.duration = fault.duration.map(|left| left.saturating_sub(SECOND));
            fault.duration != Some(Duration::ZERO)
        });
        checkpoints.push(now.clone());
    }
    (scenario, checkpoints)
}

/// Section 1.9, hints 1 and 2.
#[test_kit::test]
fn random_faults_disturb_their_targets_while_they_last() {
    let simulated = KINDS.map(|kind| (SimulationMode::Simulated, kind));
    let real_time = KINDS.map(|kind| (SimulationMode::RealTime, kind));
    // Each simulated case runs with two seeds.
    let cases = [simulated.clone(), simulated, real_time].concat();
    simulate(cases, async |(mode, usual), rng| {
        let rig = Rig::with(ChaosConfig { mode, ..CONFIG }, NetworkConfig::default()).await;
        let probes = probe_all_calls(&rig).await;
        let (scenario, checkpoints) = random_scenario(mode, &usual, rng);
        rig.run(scenario).await;

        let probes = probes.take();
        assert_eq!(
            probes.len(),
            checkpoints.len(),
            "each action should run once"
        );
        for (checkpoint, findings) in checkpoints.iter().zip(probes) {
            checkpoint.check(findings);
        }
    });
}

/// Section 1.9, hint 2.
#[test_kit::test]
fn a_second_fault_neither_hides_nor_ends_the_first() {
    simulate(KINDS, async |kind, _| {
        let rig = Rig::new().await;
        let probes = probe_all_calls(&rig).await;

        let first = one_second_fault(kind.clone(), &["a"]);
        let same_kind_elsewhere = one_second_fault(kind.clone(), &["b"]);
        let on_same_node = KINDS.map(|kind| one_second_fault(kind, &["a"]));
        for mut second in on_same_node.into_iter().chain([same_kind_elsewhere]) {
            second.id = "second".to_owned();
            let scenario = ScenarioBuilder::new("two faults")
                .inject(first.clone())
                .inject(second.clone())
                .action("probe")
                .remove_fault("second")
                .action("probe");
            rig.run(scenario).await;

            let both = Checkpoint {
                trace: format!("  inject {first:?}\n  inject {second:?}"),
                active: vec![first.clone(), second],
            };
            let afterwards = Checkpoint {
                trace: format!("{}\n  remove the second fault", both.trace),
                active: vec![first.clone()],
            };
            for (checkpoint, findings) in [both, afterwards].iter().zip(probes.take()) {
                checkpoint.check(findings);
            }
        }
    });
}

#[derive(Debug, Clone, Copy)]
enum Ending {
    Success,
    FailedAction,
    TooManySteps,
    DroppedFuture,
}

/// Runs a scenario that injects every kind of fault on a and c, and then ends in the given way.
async fn run_all_faults(rig: &Rig, ending: Ending) {
    let fail = || async { Err("on purpose".to_owned()) };
    rig.runner.register_action("fail", fail).await;
    let mut scenario = ScenarioBuilder::new("all faults");
    for kind in KINDS {
        for duration in [None, Some(100 * SECOND)] {
            let id = format!("{kind:?} for {duration:?}");
            scenario = scenario.inject(FaultSpec {
                id,
                duration,
                ..one_second_fault(kind.clone(), &["a", "c"])
            });
        }
    }
    let scenario = match ending {
        Ending::Success => scenario,
        Ending::FailedAction => scenario.action("fail"),
        Ending::TooManySteps => scenario.repeat(MAX_STEPS + 1, |round| round),
        Ending::DroppedFuture => scenario.action("probe"),
    };

    // The probe never returns, so the `select!` drops a run that reaches it.
    let (stuck, mut is_stuck) = tokio::sync::mpsc::unbounded_channel();
    rig.probe(move |_, _| {
        let _ = stuck.send(());
        std::future::pending::<()>()
    })
    .await;
    tokio::select! {
        _ = in_time(rig.runner.run(scenario.build())) => {}
        _ = is_stuck.recv() => {}
    }
    // The cleanup may happen in another task.
    tokio::time::sleep(SECOND).await;
}

/// Section 1.9, hints 2 and 3.
#[test_kit::test]
fn the_end_of_a_run_undoes_its_faults_and_nothing_else() {
    let endings = [
        Ending::Success,
        Ending::FailedAction,
        Ending::TooManySteps,
        Ending::DroppedFuture,
    ];
    simulate(endings, async |ending, _| {
        let rig = Rig::new().await;
        rig.clock.set_clock_skew(&"c".to_owned(), 5_000).await;
        let partition = NetworkPartition {
            group_a: ["c".to_owned()].into(),
            group_b: ["a", "b"].map(String::from).into(),
            partition_type: AsymmetricAtoB,
            duration: None,
            created_at: tokio::time::Instant::now().into_std(),
        };
        rig.network.partition(partition).await;

        run_all_faults(&rig, ending).await;

        // Without a run, the test has to move the clock once the calls have begun.
        let findings = tokio::spawn(examine(
            rig.nodes.clone(),
            Arc::clone(&rig.network),
            Arc::clone(&rig.clock),
        ));
        tokio::time::sleep(SECOND).await;
        in_time(rig.clock.advance(SECOND)).await;
        let afterwards = Checkpoint {
            trace: format!(
                "The test called `set_clock_skew` for c, and `partition` from c to a and b. Then \
                 a run injected every kind of fault on a and c, and ended with {ending:?}."
            ),
            active: vec![
                one_second_fault(FaultType::ClockSkew(5_000), &["c"]),
                one_second_fault(FaultType::NetworkPartition(AsymmetricAtoB), &["c"]),
            ],
        };
        afterwards.check(in_time(findings).await.expect("no call should panic"));
    });
}
