//! Faults of every kind disturb their targets until they end. These tests do not ask by how much.

use std::sync::Arc;
use std::time::Duration;

use rand::RngExt;
use rand::rngs::StdRng;

use super::cases::{pick, simulate};
use super::model::faults::{Checkpoint, EXAMINE, KINDS, Plan, is_partition};
use super::model::symptoms::Cluster;
use super::model::{fault, on};
use super::rig::{CONFIG, NAMES, Rig, SECOND, in_time, one_second_fault};
use crate::PartitionType::AsymmetricAtoB;
use crate::{
    ChaosConfig, ChaosScenario, FaultSpec, FaultTarget, FaultType, NetworkConfig, NetworkPartition,
    ScenarioBuilder, SimulationMode,
};

const MAX_STEPS: u32 = 100_000;
const IDS: [&str; 3] = ["f", "f1", "f2"];

fn cluster(rig: &Rig) -> Arc<Cluster> {
    Arc::new(Cluster {
        names: NAMES,
        nodes: rig.nodes.to_vec(),
        network: Arc::clone(&rig.network),
        clock: Arc::clone(&rig.clock),
    })
}

/// Runs the plan, and checks its examinations.
async fn check(rig: &Rig, plan: &Plan, setting: &str) {
    let cluster = cluster(rig);
    let examine = move |_, _| Arc::clone(&cluster).examine();
    let findings = rig.named_probe(EXAMINE, examine).await;
    let steps = ChaosScenario {
        name: "plan".to_owned(),
        steps: plan.steps.clone(),
    };
    rig.run(ScenarioBuilder::new("faults").include(steps)).await;

    let findings = findings.take();
    assert_eq!(
        findings.len(),
        plan.examinations.len(),
        "each action should run once"
    );
    plan.verify(&findings, setting);
}

fn random_fault(rng: &mut StdRng, id: &str, fault_type: FaultType) -> FaultSpec {
    let mut name = || pick(rng, &NAMES).to_owned();
    let mut targets = vec![
        FaultTarget::Node(name()),
        FaultTarget::Nodes(vec![name(), name()]),
    ];
    // The handout does not say what a partition with all nodes on one side does.
    if !is_partition(&fault_type) {
        targets.push(pick(
            rng,
            &[FaultTarget::All, FaultTarget::Random { count: 3 }],
        ));
    }
    // The calls of an examination come just after a full second, so no fault ends during one.
    let millis = pick(
        rng,
        &[None, None, Some(0), Some(1_500), Some(3_500), Some(7_500)],
    );
    FaultSpec {
        id: id.to_owned(),
        fault_type,
        target: pick(rng, &targets),
        duration: millis.map(Duration::from_millis),
        probability: if rng.random_ratio(1, 6) { 0.0 } else { 1.0 },
    }
}

/// Injects or removes eight faults. Most of them are of one kind, so that they overlap.
fn random_plan(usual: &FaultType, rng: &mut StdRng) -> Plan {
    let mut plan = Plan::default();
    let mut injected = Vec::new();
    for round in 0..8 {
        let id = pick(rng, &IDS);
        if round % 3 == 2 && injected.contains(&id) {
            plan.remove(id);
        } else {
            let kind = if rng.random_ratio(3, 4) {
                usual.clone()
            } else {
                pick(rng, &KINDS)
            };
            plan.inject(random_fault(rng, id, kind));
            injected.push(id);
        }
        plan.wait(SECOND).examine();
    }
    plan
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
        check(
            &rig,
            &random_plan(&usual, rng),
            &format!("in {mode:?} mode"),
        )
        .await;
    });
}

/// Section 1.9, hint 2.
#[test_kit::test]
fn a_second_fault_neither_hides_nor_ends_the_first() {
    simulate(KINDS, async |kind, _| {
        let rig = Rig::new().await;
        let same_kind_elsewhere = fault("second", kind.clone(), on("b"));
        let on_same_node = KINDS.map(|kind| fault("second", kind, on("a")));
        for second in on_same_node.into_iter().chain([same_kind_elsewhere]) {
            let mut plan = Plan::default();
            plan.inject(fault("first", kind.clone(), on("a")));
            plan.inject(second).examine().remove("second").examine();
            check(&rig, &plan, "on a reused runner").await;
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
        let findings = tokio::spawn(cluster(&rig).examine());
        tokio::time::sleep(SECOND).await;
        in_time(rig.clock.advance(SECOND)).await;
        let afterwards = Checkpoint {
            trace: format!(
                "\n  `set_clock_skew` for c, and `partition` from c to a and b\n  a run that \
                 injects every kind of fault on a and c, and ends with {ending:?}"
            ),
            active: vec![
                one_second_fault(FaultType::ClockSkew(5_000), &["c"]),
                one_second_fault(FaultType::NetworkPartition(AsymmetricAtoB), &["c"]),
            ],
        };
        for finding in in_time(findings).await.expect("no call should panic") {
            afterwards.verify(&finding, "on a new runner");
        }
    });
}
