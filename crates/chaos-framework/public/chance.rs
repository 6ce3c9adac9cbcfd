//! Every source of chance follows the runner's seed.

use std::sync::Arc;
use std::time::Duration;

use rand::RngExt;

use super::cases::simulate;
use super::rig::{CONFIG, Results, Rig, SECOND, one_second_fault};
use crate::{
    ChaosConfig, DropRule, Failpoint, FailpointAction, FailpointCondition, FaultSpec, FaultTarget,
    FaultType, LatencyConfig, LatencyRule, NetworkConfig, ProcessState, ScenarioBuilder,
};

const ROUNDS: u32 = 30;

/// The only thing in a run that is random.
#[derive(Debug, Clone)]
enum Source {
    Jitter,
    Losses(DropRule),
    Delays(LatencyRule),
    FailpointAction,
    FailpointCondition,
    Fault(FaultSpec),
}

fn sources() -> Vec<Source> {
    let losses = |drop_rate, corrupt_rate| {
        Source::Losses(DropRule {
            from: None,
            to: None,
            drop_rate,
            corrupt_rate,
        })
    };
    let delays = |latency, probability| {
        Source::Delays(LatencyRule {
            from: None,
            to: None,
            latency,
            probability,
        })
    };
    let mean = SECOND / 10;
    let std_dev = mean / 4;
    let exponential = LatencyConfig::Exponential { mean };
    let crash = || one_second_fault(FaultType::ProcessCrash, &["c"]);
    vec![
        Source::Jitter,
        losses(0.5, 0.0),
        losses(0.0, 0.5),
        delays(LatencyConfig::Fixed(mean), 0.5),
        delays(
            LatencyConfig::Uniform {
                min: mean,
                max: SECOND,
            },
            1.0,
        ),
        delays(LatencyConfig::Normal { mean, std_dev }, 1.0),
        Source::FailpointAction,
        Source::FailpointCondition,
        Source::Fault(one_second_fault(FaultType::NetworkDrop(0.5), &["a"])),
        Source::Fault(one_second_fault(
            FaultType::NetworkLatency(exponential),
            &["a"],
        )),
        Source::Fault(FaultSpec {
            probability: 0.5,
            ..crash()
        }),
        Source::Fault(FaultSpec {
            target: FaultTarget::Random { count: 2 },
            ..crash()
        }),
    ]
}

async fn rig_with(source: &Source, seed: Option<u64>) -> Rig {
    let mut network = NetworkConfig::default();
    if !matches!(source, Source::Jitter) {
        network.jitter = Duration::ZERO;
    }
    let rig = Rig::with(ChaosConfig { seed, ..CONFIG }, network).await;
    let mut point = Failpoint {
        name: "point".to_owned(),
        action: FailpointAction::Return("error".to_owned()),
        condition: None,
        count: None,
    };
    match source.clone() {
        Source::Losses(rule) => rig.network.add_drop_rule(rule).await,
        Source::Delays(rule) => rig.network.add_latency(rule).await,
        Source::FailpointAction => {
            point.action = FailpointAction::Probability {
                percent: 50,
                action: Box::new(point.action),
            };
        }
        Source::FailpointCondition => {
            point.condition = Some(FailpointCondition::WithProbability(0.5))
        }
        Source::Jitter | Source::Fault(_) => {}
    }
    rig.failpoints.register(point).await;
    rig
}

#[derive(Debug, PartialEq)]
struct Round {
    states: [ProcessState; 3],
    failpoint_acted: bool,
    message_arrived: bool,
    latency: Duration,
}

async fn record_rounds(rig: &Rig) -> Results<Round> {
    let shared = (Arc::clone(&rig.clock), Arc::clone(&rig.failpoints));
    rig.probe(move |[a, b, c], network| {
        let (clock, failpoints) = shared.clone();
        async move {
            let start = clock.now().await;
            Round {
                states: [a.state(), b.state(), c.state()],
                failpoint_acted: failpoints.check("point").await.is_err(),
                message_arrived: network.send(a.id(), b.id(), ()).await.is_ok(),
                latency: clock.now().await - start,
            }
        }
    })
    .await
}

fn scenario(source: &Source) -> ScenarioBuilder {
    ScenarioBuilder::new("chance").repeat(ROUNDS, |round| match source {
        Source::Fault(fault) => round.inject(fault.clone()).action("probe"),
        _ => round.action("probe"),
    })
}

/// Runs the scenario on a new runner, and returns its rounds.
async fn run_with_seed(source: &Source, seed: u64) -> Vec<Round> {
    let rig = rig_with(source, Some(seed)).await;
    let rounds = record_rounds(&rig).await;
    rig.run(scenario(source)).await;
    rounds.take()
}

/// Section 1.4, hints 2 and 3.
#[test_kit::test]
fn each_random_choice_follows_the_seed() {
    simulate(sources(), async |source, rng| {
        let seed = rng.random_range(0..1_000);
        only_the_same_seed_repeats_a_run(&source, seed).await;
        the_reported_seed_repeats_a_run(&source).await;
        if matches!(source, Source::Fault(_)) {
            a_second_run_has_the_same_faults(&source, seed).await;
        }
    });
}

async fn only_the_same_seed_repeats_a_run(source: &Source, seed: u64) {
    let first = run_with_seed(source, seed).await;
    let second = run_with_seed(source, seed).await;
    for (round, expected) in second.iter().zip(&first) {
        assert_eq!(
            round, expected,
            "two runners with seed {seed} should make the same choices for {source:?} (1.4)"
        );
    }

    let other = run_with_seed(source, seed + 1).await;
    assert!(
        other != first,
        "seed {seed} and the next seed should make different choices for {source:?} (1.4)"
    );
}

async fn the_reported_seed_repeats_a_run(source: &Source) {
    let unseeded = rig_with(source, None).await;
    let rounds = record_rounds(&unseeded).await;
    let seed = unseeded.run(scenario(source)).await.seed;

    let repeated = run_with_seed(source, seed).await;
    assert!(
        repeated == rounds.take(),
        "`report.seed`, {seed}, should repeat an unseeded runner's choices for {source:?} (1.4)"
    );
}

async fn a_second_run_has_the_same_faults(source: &Source, seed: u64) {
    let rig = rig_with(source, Some(seed)).await;
    let rounds = record_rounds(&rig).await;
    rig.run(scenario(source)).await;
    let first = rounds.take();
    assert!(
        first.iter().any(|round| *round != first[0]),
        "with seed {seed}, each injection should make its own choices for {source:?} (1.4)"
    );

    rig.run(scenario(source)).await;
    for (round, expected) in rounds.take().iter().zip(&first) {
        assert_eq!(
            round.states, expected.states,
            "with seed {seed}, a second run should make the same choices for {source:?} (1.4)"
        );
    }
}
