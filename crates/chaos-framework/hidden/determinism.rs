//! Criterion "one seed, one run".

use std::sync::Arc;

use super::hits::{chance, hits, hits_of, point};
use super::{Lab, check, fault, id, lasting, ms, quiet_network, scenario, simulated, slower};
use crate::{
    ChaosConfig, DropRule, FailpointCondition, FailpointRegistry, FaultSpec, FaultTarget,
    FaultType, LatencyConfig, LatencyRule, NetworkConfig, NetworkSimulator, ProcessState,
    ScenarioBuilder,
};

fn lossy() -> NetworkConfig {
    NetworkConfig {
        base_drop_rate: 0.5,
        ..quiet_network()
    }
}

/// Sends `count` messages from a, and returns whether each one arrived.
async fn arrivals(network: &NetworkSimulator, to: &str, count: u32) -> Vec<bool> {
    let mut arrivals = Vec::new();
    for _ in 0..count {
        arrivals.push(network.send(&id("a"), &id(to), 1).await.is_ok());
    }
    arrivals
}

/// One letter per message: `.` if it arrived, `x` if not.
fn letters(arrivals: &[bool]) -> String {
    let letter = |&arrived: &bool| if arrived { '.' } else { 'x' };
    arrivals.iter().map(letter).collect()
}

async fn fates(network: &NetworkSimulator, to: &str, count: u32) -> String {
    letters(&arrivals(network, to, count).await)
}

#[tokio::test(start_paused = true)]
async fn one_seed_gives_one_network() {
    let network = |seed| NetworkSimulator::new(lossy(), Some(seed));
    let first = fates(&network(0), "b", 100).await;
    let same = fates(&network(0), "b", 100).await;
    let other = fates(&network(1 << 40), "b", 100).await;
    let done = "100 messages, twice with seed 0";
    check(
        first == same,
        done,
        &(&first, &same),
        "the same messages to be lost (x marks a loss), because one seed gives one run (1.4)",
    );
    let done = "100 messages with seeds 0 and 2^40";
    check(
        first != other,
        done,
        &(&first, &other),
        "different messages to be lost (x marks a loss), because the losses depend on the whole seed (1.4)",
    );
    let mut runs = Vec::new();
    for _ in 0..2 {
        let network = NetworkSimulator::new(
            NetworkConfig {
                base_latency: ms(100),
                jitter: ms(50),
                ..quiet_network()
            },
            Some(7),
        );
        let (min, max, mean, std_dev) = (ms(0), ms(99), ms(200), ms(50));
        for latency in [
            LatencyConfig::Uniform { min, max },
            LatencyConfig::Normal { mean, std_dev },
            LatencyConfig::Exponential { mean },
        ] {
            network
                .add_latency(LatencyRule {
                    probability: 0.5,
                    ..slower(None, None, latency)
                })
                .await;
        }
        network
            .add_drop_rule(DropRule {
                from: None,
                to: None,
                drop_rate: 0.2,
                corrupt_rate: 0.2,
            })
            .await;
        let start = tokio::time::Instant::now();
        runs.push((fates(&network, "b", 60).await, start.elapsed()));
    }
    check(
        runs[0] == runs[1],
        "the losses and total time of 60 messages under jitter and every kind of random rule, in two runs with seed 7",
        &runs,
        "the same results both times, because one seed gives one run (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn traffic_on_other_links_shifts_nothing() {
    let alone = arrivals(&NetworkSimulator::new(lossy(), Some(7)), "b", 60).await;
    let network = NetworkSimulator::new(lossy(), Some(7));
    let mut mixed = Vec::new();
    let mut others = Vec::new();
    for round in 0..60 {
        others.extend(arrivals(&network, "c", 1 + round % 3).await);
        for (from, to) in [("b", "a"), ("c", "b"), ("ab", "")] {
            let _ = network.send(&id(from), &id(to), 1).await;
        }
        mixed.extend(arrivals(&network, "b", 1).await);
    }
    check(
        alone == mixed,
        "the losses of 60 messages from a to b, without and with traffic on four other links",
        &(letters(&alone), letters(&mixed)),
        "the same messages to be lost (x marks a loss), because a loss depends only on the seed, the link and \
         the message's number on that link (1.4)",
    );
    let done = "the losses of 60 messages from a to b, and of those from a to c";
    check(
        !others.starts_with(&alone),
        done,
        &(letters(&alone), letters(&others)),
        "different messages to be lost (x marks a loss), because each link has its own random numbers (1.4)",
    );
    let long = arrivals(&network, "b", testbed::MANY as u32).await;
    let repeats = long.windows(alone.len()).any(|window| window == alone);
    let last = &long[long.len() - 60..];
    check(
        !repeats && last.windows(2).any(|pair| pair == [true, false]),
        "the last of 4,200 more messages",
        &letters(last),
        "random losses that never repeat those of the first 60 (1.4)",
    );
}

#[tokio::test]
async fn a_failpoints_choices_are_its_own() {
    let registry = FailpointRegistry::with_seed(7);
    registry.register(point("p", chance(50), None)).await;
    registry.register(point("other", chance(50), None)).await;
    let (mut mixed, mut others) = (String::new(), String::new());
    for _ in 0..60 {
        others += &hits(&registry, "other", 2).await;
        mixed += &hits(&registry, "p", 1).await;
    }
    let alone = hits_of(point("p", chance(50), None), 60).await;
    check(
        mixed == alone && !others.starts_with(&alone),
        "60 hits of failpoint p at 50 % on its own, 60 hits of p between hits of another failpoint, and the hits \
         of that other failpoint",
        &(&alone, &mixed, &others),
        "the same pattern for p both times, and a different pattern for the other failpoint (x marks a hit that \
         acts). Each failpoint has its own random numbers. (1.4)",
    );
}

/// A random fault, 20 times; with others before and behind it, or without.
fn rounds(with_others: bool) -> ScenarioBuilder {
    let crash = |name: &str, kind| FaultSpec {
        probability: 0.5,
        ..lasting(fault(name, kind, FaultTarget::Random { count: 2 }), 5)
    };
    scenario().repeat(20, |mut round| {
        if with_others {
            round = round.inject(crash("before", FaultType::DiskFull));
        }
        round = round
            .inject(crash("mine", FaultType::ProcessCrash))
            .action("look");
        if with_others {
            round = round.inject(crash("behind", FaultType::DiskFull));
        }
        round.wait(ms(10))
    })
}

/// Six nodes, and an action that notes which of them are down.
async fn lab(seed: u64) -> Lab {
    let names = ["a", "b", "c", "d", "e", "f"];
    let lab = Lab::with(simulated(seed), quiet_network(), 0.0, &names).await;
    let mut nodes = Vec::new();
    for name in names {
        nodes.push(lab.node(name).await);
    }
    lab.probe("look", move || {
        let down = nodes
            .iter()
            .filter(|node| node.state() == ProcessState::Crashed);
        let down: Vec<&str> = down.map(|node| node.id().as_str()).collect();
        let down = down.concat();
        Box::pin(async move { down })
    })
    .await;
    lab
}

/// Which nodes were down in each round of the last run.
fn last_run(lab: &Lab) -> Vec<String> {
    let results = lab.probe_results();
    results[results.len().saturating_sub(20)..].to_vec()
}

#[tokio::test]
async fn a_scenario_run_again_is_the_same_again() {
    let (one, other, third) = (lab(0).await, lab(0).await, lab(1 << 40).await);
    // A run that has failed leaves no counts behind either.
    other
        .runner
        .register_action("fail", || async { Err(String::new()) })
        .await;
    let _ = other.runner.run(rounds(false).action("fail").build()).await;
    let mut runs = Vec::new();
    for lab in [&one, &one, &other, &third] {
        lab.run(rounds(true)).await;
        runs.push(last_run(lab));
    }
    check(
        runs[0] == runs[1] && runs[0] == runs[2],
        "the nodes that random crashes hit in two runs of one runner, and in another runner with the same seed \
         after a failed run",
        &&runs[..3],
        "the same nodes each time, because every run starts counting its injections from scratch (1.4)",
    );
    let done = "nodes that random crashes hit, with seeds 0 and 2^40";
    check(
        runs[0] != runs[3],
        done,
        &(&runs[0], &runs[3]),
        "different nodes",
    );
}

#[tokio::test]
async fn one_more_fault_shifts_no_other() {
    let lab = lab(5).await;
    lab.run(rounds(false)).await;
    let alone = last_run(&lab);
    lab.run(rounds(true)).await;
    let beside = last_run(&lab);
    check(
        alone == beside && alone.iter().any(|down| !down.is_empty()),
        "nodes that 20 random crashes hit, alone and with two other faults in the scenario",
        &(&alone, &beside),
        "the same nodes, because a fault's choices depend only on the seed, its id and how often it has been injected (1.4)",
    );
}

/// What messages and failpoints do under a runner with this seed.
async fn choices(seed: u64, own: Option<u64>) -> [String; 2] {
    let config = ChaosConfig {
        seed: Some(seed),
        ..simulated(0)
    };
    let network = Arc::new(NetworkSimulator::new(lossy(), own));
    let failpoints =
        Arc::new(own.map_or_else(FailpointRegistry::new, FailpointRegistry::with_seed));
    let clock = Arc::new(crate::ClockSimulator::new(0.0));
    let runner =
        crate::ChaosRunner::new(config, Arc::clone(&network), clock, Arc::clone(&failpoints));
    let seen = Arc::new(std::sync::Mutex::new([String::new(), String::new()]));
    let notes = Arc::clone(&seen);
    let action = move || {
        let (network, failpoints, notes) = (
            Arc::clone(&network),
            Arc::clone(&failpoints),
            Arc::clone(&notes),
        );
        async move {
            failpoints
                .register(point(
                    "p",
                    chance(70),
                    Some(FailpointCondition::WithProbability(0.7)),
                ))
                .await;
            let came = [
                fates(&network, "b", 60).await,
                hits(&failpoints, "p", 60).await,
            ];
            notes
                .lock()
                .map(|mut notes| *notes = came)
                .map_err(|error| error.to_string())
        }
    };
    runner.register_action("look", action).await;
    let report = runner.run(scenario().action("look").build()).await;
    let told = report.map(|report| report.seed).ok();
    check(
        told == Some(seed),
        "report.seed",
        &told,
        &format!("Some({seed}), the seed of the runner"),
    );
    seen.lock().map(|seen| seen.clone()).unwrap_or_default()
}

#[tokio::test]
async fn the_runners_seed_is_for_network_and_failpoints() {
    let (first, same, other) = (
        choices(42, None).await,
        choices(42, None).await,
        choices(43, None).await,
    );
    let done = "60 messages and 60 hits at 50 %, twice with seed 42";
    check(
        first == same,
        done,
        &(&first, &same),
        "the same lost messages and the same triggered failpoint hits (both marked x), because the runner passes \
         its seed to the network and the failpoint registry (1.4)",
    );
    let right = first[0] != other[0] && first[1] != other[1];
    check(
        right,
        "60 messages and 60 hits at 50 %, with seeds 42 and 43",
        &(&first, &other),
        "different lost messages and different triggered failpoint hits (both marked x), because the runner \
         passes its seed to the network and the failpoint registry (1.4)",
    );
    let (mut seed, mut runs) = (None, Vec::new());
    for _ in 0..2 {
        let lab = Lab::with(
            ChaosConfig {
                seed,
                ..simulated(0)
            },
            lossy(),
            0.0,
            &["a", "b"],
        )
        .await;
        lab.probe_way("send", "a", "b").await;
        lab.failpoints.register(point("p", chance(50), None)).await;
        seed = Some(
            lab.run(scenario().repeat(30, |round| round.action("send")))
                .await
                .seed,
        );
        runs.push((lab.notes(), hits(&lab.failpoints, "p", 30).await));
    }
    check(
        runs[0] == runs[1],
        "messages and hits under a runner without a seed, and under one with its `report.seed`",
        &runs,
        "the same results both times, because one seed gives one run (1.4)",
    );
}

#[tokio::test]
async fn a_seed_of_ones_own_is_kept() {
    let (one, other) = (choices(42, Some(7)).await, choices(43, Some(7)).await);
    check(
        one == other,
        "messages and hits of a network and a registry with seed 7, under runners with seeds 42 and 43",
        &(&one, &other),
        "the same results, because a network or registry that has its own seed keeps it, whatever the runner's seed is (1.4)",
    );
}
