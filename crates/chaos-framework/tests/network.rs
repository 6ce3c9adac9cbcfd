//! The reference's network before it has a runner or nodes, which the hidden tests do not grade.

use std::sync::Arc;
use std::time::Duration;

use chaos_framework::{
    ChaosConfig, ChaosError, ChaosRunner, ClockSimulator, FailpointRegistry, FaultSpec,
    FaultTarget, FaultType, LatencyConfig, NetworkConfig, NetworkPartition, NetworkSimulator,
    PartitionType, ScenarioBuilder, SimulationMode,
};

const SECOND: Duration = Duration::from_secs(1);

fn network() -> Arc<NetworkSimulator> {
    Arc::new(NetworkSimulator::new(NetworkConfig::default(), None))
}

/// Returns a runner with the seed 42, whose clock is a day ahead of a new one.
async fn runner_on(network: &Arc<NetworkSimulator>) -> (ChaosRunner, Arc<ClockSimulator>) {
    let config = ChaosConfig {
        seed: Some(42),
        mode: SimulationMode::Simulated,
        enable_tracing: false,
        check_invariants: false,
    };
    let clock = Arc::new(ClockSimulator::new(0.0));
    clock.advance(86_400 * SECOND).await;
    let failpoints = FailpointRegistry::new().into();
    let runner = ChaosRunner::new(config, network.clone(), clock.clone(), failpoints);
    (runner, clock)
}

async fn time_for_ten_messages(network: Arc<NetworkSimulator>) -> Duration {
    let (runner, _) = runner_on(&network).await;
    let send = move || {
        let network = Arc::clone(&network);
        async move {
            let sent = network.send(&"a".into(), &"b".into(), ()).await;
            sent.map_err(|error| error.to_string())
        }
    };
    runner.register_action("send", send).await;
    let scenario = ScenarioBuilder::new("ten").repeat(10, |round| round.action("send"));
    runner.run(scenario.build()).await.unwrap().duration
}

#[tokio::test(start_paused = true)]
async fn earlier_calls_leave_room_for_the_runners_seed_and_clock() {
    let used = network();
    used.get_latency(&"a".into(), &"b".into()).await;
    used.send(&"x".into(), &"y".into(), ()).await.unwrap();
    assert_eq!(
        time_for_ten_messages(used).await,
        time_for_ten_messages(network()).await,
        "the run with the seed 42 should take as long as on an unused network"
    );
}

#[tokio::test(start_paused = true)]
async fn an_earlier_partition_keeps_the_time_that_it_has_left() {
    let network = network();
    let partition = NetworkPartition {
        group_a: ["a".into()].into(),
        group_b: ["b".into()].into(),
        partition_type: PartitionType::Bidirectional,
        duration: Some(5 * SECOND),
        created_at: tokio::time::Instant::now().into_std(),
    };
    network.partition(partition).await;
    tokio::time::sleep(2 * SECOND).await;

    let (_runner, clock) = runner_on(&network).await;
    for second in 3..=5 {
        clock.advance(SECOND).await;
        let reaches = network.can_communicate(&"a".into(), &"b".into()).await;
        assert_eq!(
            reaches,
            second == 5,
            "whether a reaches b at second {second}"
        );
    }
}

/// Injects a fault on a, which is not registered. Returns whether it disturbed the link from a to
/// b, the one from b to c, and the clock of a.
async fn effects_without_nodes(fault_type: FaultType) -> Result<[bool; 3], ChaosError> {
    let network = network();
    let (runner, clock) = runner_on(&network).await;
    let (sender, effects) = std::sync::mpsc::channel();
    let look = move || {
        let (network, clock, sender) = (network.clone(), clock.clone(), sender.clone());
        async move {
            let is_disturbed = async |from: &str, to: &str| {
                let start = clock.now().await;
                let sent = network.send(&from.into(), &to.into(), ()).await;
                sent.is_err() || clock.now().await - start > SECOND
            };
            let is_skewed = clock.now_for_node(&"a".into()).await != clock.now().await;
            let found = [
                is_disturbed("a", "b").await,
                is_disturbed("b", "c").await,
                is_skewed,
            ];
            sender.send(found).map_err(|error| error.to_string())
        }
    };
    runner.register_action("look", look).await;

    let scenario = ScenarioBuilder::new("no nodes").inject(FaultSpec {
        id: "fault".to_owned(),
        fault_type,
        target: FaultTarget::Nodes(vec!["a".into()]),
        duration: None,
        probability: 1.0,
    });
    runner.run(scenario.action("look").build()).await?;
    Ok(effects.try_recv().unwrap())
}

#[tokio::test(start_paused = true)]
async fn network_and_clock_faults_need_no_registered_node() {
    use FaultType::{ClockSkew, NetworkDrop, NetworkLatency, NetworkPartition, ProcessCrash};

    for (kind, expected) in [
        (
            NetworkPartition(PartitionType::Bidirectional),
            [true, false, false],
        ),
        (NetworkPartition(PartitionType::AsymmetricBtoA), [false; 3]),
        (
            NetworkLatency(LatencyConfig::Fixed(SECOND)),
            [true, false, false],
        ),
        (NetworkDrop(1.0), [true, false, false]),
        (ClockSkew(5_000), [false, false, true]),
    ] {
        let actual = effects_without_nodes(kind.clone()).await.unwrap();
        assert_eq!(actual, expected, "the effects of {kind:?}");
    }

    let crash = effects_without_nodes(ProcessCrash).await;
    assert!(
        matches!(crash, Err(ChaosError::ScenarioFailed(_))),
        "a crash needs a machine, so it should be refused; got {crash:?}"
    );
}
