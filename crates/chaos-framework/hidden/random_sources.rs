//! Checks each source of randomness alone, so that one which follows the seed cannot hide one which
//! ignores it.

use super::hits::{chance, failing, hits, point};
use super::lab::Lab;
use super::{
    check_eq, drop_rule, fault, id, if_implemented, latency_rule, ms, on, quiet_network, scenario,
    untraced,
};
use crate::{
    DropRule, FailpointCondition, FaultSpec, FaultTarget, FaultType, LatencyConfig, LatencyRule,
    NetworkConfig, SimNode,
};

const NODES: [&str; 4] = ["a", "b", "c", "d"];
const ROUNDS: u32 = 20;

/// The only thing in a run that is random.
#[derive(Debug, Clone)]
enum Source {
    Network(NetworkConfig),
    Losses(DropRule),
    Delays(LatencyRule),
    FailpointAction,
    FailpointCondition,
    Fault(FaultSpec),
}

fn sources() -> Vec<Source> {
    let losses = |drop_rate, corrupt_rate| Source::Losses(drop_rule(None, drop_rate, corrupt_rate));
    let delays = |latency, probability| {
        Source::Delays(LatencyRule {
            probability,
            ..latency_rule(None, None, latency)
        })
    };
    let mean = ms(100);
    let exponential = || LatencyConfig::Exponential { mean };
    let crash = |target| fault("f", FaultType::ProcessCrash, target);
    vec![
        Source::Network(NetworkConfig {
            base_latency: mean,
            jitter: ms(50),
            ..quiet_network()
        }),
        Source::Network(NetworkConfig {
            base_drop_rate: 0.5,
            ..quiet_network()
        }),
        losses(0.5, 0.0),
        losses(0.0, 0.5),
        delays(LatencyConfig::Fixed(mean), 0.5),
        delays(
            LatencyConfig::Uniform {
                min: ms(0),
                max: mean,
            },
            1.0,
        ),
        delays(
            LatencyConfig::Normal {
                mean,
                std_dev: ms(25),
            },
            1.0,
        ),
        delays(exponential(), 1.0),
        Source::FailpointAction,
        Source::FailpointCondition,
        Source::Fault(fault("f", FaultType::NetworkDrop(0.5), on("a"))),
        Source::Fault(fault(
            "f",
            FaultType::NetworkLatency(exponential()),
            on("a"),
        )),
        Source::Fault(FaultSpec {
            probability: 0.5,
            ..crash(on("c"))
        }),
        Source::Fault(crash(FaultTarget::Random { count: 1 })),
    ]
}

async fn lab_with(source: &Source, seed: u64) -> Lab {
    let config = match source {
        Source::Network(config) => config.clone(),
        _ => quiet_network(),
    };
    let lab = Lab::with(untraced(seed), config, 0.0, &NODES).await;
    if_implemented(add_source(&lab, source)).await;
    lab
}

async fn add_source(lab: &Lab, source: &Source) {
    let mut failpoint = point("p", failing(), None);
    match source.clone() {
        Source::Losses(rule) => lab.network.add_drop_rule(rule).await,
        Source::Delays(rule) => lab.network.add_latency(rule).await,
        Source::FailpointAction => failpoint.action = chance(50),
        Source::FailpointCondition => {
            failpoint.condition = Some(FailpointCondition::WithProbability(0.5));
        }
        Source::Network(_) | Source::Fault(_) => {}
    }
    lab.failpoints.register(failpoint).await;
}

/// Returns everything that a random choice can change, for each round of a run.
async fn observe(source: &Source, seed: u64) -> Vec<String> {
    let lab = lab_with(source, seed).await;
    let shared = (
        lab.nodes(&NODES).await,
        lab.network.clone(),
        lab.clock.clone(),
        lab.failpoints.clone(),
    );
    lab.probe_with(
        "look",
        shared,
        |(nodes, network, clock, failpoints)| async move {
            let states: Vec<_> = nodes.iter().map(SimNode::state).collect();
            let hit = if_implemented(hits(&failpoints, "p", 1)).await;
            let latency = if_implemented(network.get_latency(&id("a"), &id("b"))).await;
            let start = clock.now().await;
            let sent = if_implemented(network.send(&id("a"), &id("b"), 1)).await;
            let took = clock.now().await - start;
            format!("{states:?}, hit {hit:?}, latency {latency:?}, send {sent:?} in {took:?}")
        },
    )
    .await;

    let steps = scenario().repeat(ROUNDS, |round| match source {
        Source::Fault(fault) => round.inject(fault.clone()).action("look"),
        _ => round.action("look"),
    });
    lab.run(steps).await;
    lab.probe_results()
}

pub(super) async fn each_source_follows_the_seed() {
    for source in sources() {
        let first = observe(&source, 0).await;
        for (actual, expected) in observe(&source, 0).await.iter().zip(&first) {
            check_eq(
                &format!("a round under {source:?}, on a second runner with seed 0"),
                actual,
                expected,
                "The same calls with the same seed make the same random choices. (1.4)",
            );
        }

        // A source that makes the same choice in every round has a lesser bug, which other tests
        // find.
        if first.iter().any(|round| *round != first[0]) {
            check_eq(
                &format!("whether seeds 0 and 1 give the same {ROUNDS} rounds under {source:?}"),
                observe(&source, 1).await == first,
                false,
                "A different seed gives different random choices. (1.4)",
            );
        }
    }
}
