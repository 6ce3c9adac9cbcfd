//! Criterion "one seed, one run".

use testbed::MANY;

use super::driver::links::Rule;
use super::hits::{chance, hits, hits_of, point};
use super::lab::Lab;
use super::{
    PausedTime, check, check_eq, driver, drop_rule, fault, give_turns, id, if_implemented, lasting,
    latency_rule, ms, quiet_network, random_sources, scenario, untraced,
};
use crate::{
    ChaosConfig, ClockSimulator, FailpointCondition, FailpointRegistry, FaultSpec, FaultTarget,
    FaultType, LatencyConfig, LatencyRule, NetworkConfig, NetworkSimulator, ScenarioBuilder,
};

/// A seed that differs from 0 only in its upper 32 bits.
const HIGH_SEED: u64 = 1 << 40;
const SAME_RESULTS: &str = "the same results both times, because one seed gives one run (1.4)";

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

/// Returns `.` for each message that arrived, and `x` for each that was lost.
fn letters(arrivals: &[bool]) -> String {
    let letter = |&arrived: &bool| if arrived { '.' } else { 'x' };
    arrivals.iter().map(letter).collect()
}

/// Whether a pattern shows both outcomes. If it does not, the submission has ignored a probability,
/// which breaks no essential rule.
fn is_mixed(pattern: &str) -> bool {
    pattern.contains('x') && pattern.contains('.')
}

async fn loss_pattern(network: &NetworkSimulator, to: &str, count: u32) -> String {
    letters(&arrivals(network, to, count).await)
}

#[test]
fn one_seed_gives_one_network() {
    PausedTime::new().run(async {
        losses_follow_the_seed().await;
        random_rules_repeat_their_choices().await;
    });
    driver::links::check(Rule::Seeds, 0..39);
}

async fn losses_follow_the_seed() {
    let seeded = |seed| NetworkSimulator::new(lossy(), Some(seed));
    let first = loss_pattern(&seeded(0), "b", 100).await;
    let same = loss_pattern(&seeded(0), "b", 100).await;
    let other = loss_pattern(&seeded(HIGH_SEED), "b", 100).await;
    let action = "100 messages, twice with seed 0";
    check(
        first == same,
        action,
        &(&first, &same),
        "the same messages to be lost (x marks a loss), because one seed gives one run (1.4)",
    );

    let action = "100 messages with seeds 0 and 2^40";
    check(
        first != other || !is_mixed(&first),
        action,
        &(&first, &other),
        "different messages to be lost (x marks a loss), because the losses depend on the whole \
         seed (1.4)",
    );
}

async fn random_rules_repeat_their_choices() {
    let run = async || {
        let network = network_with_every_random_rule().await;
        let start = tokio::time::Instant::now();
        (loss_pattern(&network, "b", 60).await, start.elapsed())
    };
    let runs = [if_implemented(run()).await, if_implemented(run()).await];
    check(
        runs[0] == runs[1],
        "the losses and total time of 60 messages under jitter and every kind of random rule, in \
         two runs with seed 7",
        &runs,
        SAME_RESULTS,
    );
}

async fn network_with_every_random_rule() -> NetworkSimulator {
    let config = NetworkConfig {
        base_latency: ms(100),
        jitter: ms(50),
        ..quiet_network()
    };
    let network = NetworkSimulator::new(config, Some(7));
    for latency in [
        LatencyConfig::Uniform {
            min: ms(0),
            max: ms(99),
        },
        LatencyConfig::Normal {
            mean: ms(200),
            std_dev: ms(50),
        },
        LatencyConfig::Exponential { mean: ms(200) },
    ] {
        let rule = LatencyRule {
            probability: 0.5,
            ..latency_rule(None, None, latency)
        };
        network.add_latency(rule).await;
    }
    network.add_drop_rule(drop_rule(None, 0.2, 0.2)).await;
    network
}

#[tokio::test(start_paused = true)]
async fn traffic_on_other_links_shifts_nothing() {
    let alone = arrivals(&NetworkSimulator::new(lossy(), Some(7)), "b", 60).await;
    let network = NetworkSimulator::new(lossy(), Some(7));
    let mut mixed = Vec::new();
    let mut others = Vec::new();
    for round in 0..60 {
        others.extend(arrivals(&network, "c", 1 + round % 3).await);
        // The last link collides with the one from a to b if the names are just concatenated.
        for (from, to) in [("b", "a"), ("c", "b"), ("ab", "")] {
            let _ = network.send(&id(from), &id(to), 1).await;
        }
        if_implemented(network.get_latency(&id("a"), &id("b"))).await;
        mixed.extend(arrivals(&network, "b", 1).await);
    }
    check(
        alone == mixed,
        "the losses of 60 messages from a to b, without and with calls of `get_latency` and \
         traffic on four other links",
        &(letters(&alone), letters(&mixed)),
        "the same messages to be lost (x marks a loss), because a loss depends only on the seed, \
         the link and the message's number on that link (1.4)",
    );

    let action = "the losses of 60 messages from a to b, and of those from a to c";
    check(
        !others.starts_with(&alone),
        action,
        &(letters(&alone), letters(&others)),
        "different messages to be lost (x marks a loss), because each link has its own random \
         numbers (1.4)",
    );

    later_losses_do_not_repeat(&network, &alone).await;
}

async fn later_losses_do_not_repeat(network: &NetworkSimulator, first: &[bool]) {
    let long = arrivals(network, "b", MANY as u32).await;
    let repeats = long.windows(first.len()).any(|window| window == first);
    let last = &long[long.len() - first.len()..];
    check(
        !repeats && last.windows(2).any(|pair| pair == [true, false]),
        "the last of 4,200 more messages",
        &letters(last),
        "random losses that never repeat those of the first 60 (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_failpoints_choices_are_its_own() {
    let registry = FailpointRegistry::with_seed(7);
    registry.register(point("p", chance(50), None)).await;
    registry.register(point("other", chance(50), None)).await;
    let mut mixed = String::new();
    let mut others = String::new();
    for _ in 0..60 {
        others += &hits(&registry, "other", 2).await;
        mixed += &hits(&registry, "p", 1).await;
    }
    let alone = hits_of(point("p", chance(50), None), 60).await;
    check(
        mixed == alone && !others.starts_with(&alone),
        "60 hits of failpoint p at 50 % on its own, 60 hits of p between hits of another \
         failpoint, and the hits of that other failpoint",
        &(&alone, &mixed, &others),
        "the same pattern for p both times, and a different pattern for the other failpoint (x \
         marks a hit that acts). Each failpoint has its own random numbers. (1.4)",
    );
}

const ROUNDS: u32 = 20;

/// A fault of 5 ms that hits two random nodes in half of its injections.
fn random_fault(name: &str, kind: FaultType) -> FaultSpec {
    FaultSpec {
        probability: 0.5,
        ..lasting(fault(name, kind, FaultTarget::Random { count: 2 }), 5)
    }
}

fn crashes_alone() -> ScenarioBuilder {
    scenario().repeat(ROUNDS, |round| {
        round
            .inject(random_fault("mine", FaultType::ProcessCrash))
            .action("look")
            .wait(ms(10))
    })
}

fn crashes_among_other_faults() -> ScenarioBuilder {
    scenario().repeat(ROUNDS, |round| {
        round
            .inject(random_fault("before", FaultType::DiskFull))
            .inject(random_fault("mine", FaultType::ProcessCrash))
            .action("look")
            .inject(random_fault("behind", FaultType::DiskFull))
            .wait(ms(10))
    })
}

/// Creates six nodes, and the action `look`, which notes which of them have crashed.
async fn six_nodes(seed: u64) -> Lab {
    let names = ["a", "b", "c", "d", "e", "f"];
    let lab = Lab::with(untraced(seed), quiet_network(), 0.0, &names).await;
    lab.probe_crashed("look", &names).await;
    lab
}

/// Runs a scenario, and returns the crashed nodes of each round.
async fn crashed_nodes(lab: &Lab, steps: ScenarioBuilder) -> Vec<String> {
    let earlier = lab.probe_results().len();
    lab.run(steps).await;
    lab.probe_results().split_off(earlier)
}

#[tokio::test(start_paused = true)]
async fn a_scenario_run_again_is_the_same_again() {
    let lab = six_nodes(0).await;
    let first = crashed_nodes(&lab, crashes_among_other_faults()).await;
    let second = crashed_nodes(&lab, crashes_among_other_faults()).await;

    let lab = six_nodes(0).await;
    lab.register_failure().await;
    let _ = lab.try_run(crashes_alone().action("fail")).await;
    let after_failure = crashed_nodes(&lab, crashes_among_other_faults()).await;
    check(
        first == second && first == after_failure,
        "the nodes that random crashes hit in two runs of one runner, and in another runner with \
         the same seed after a failed run",
        &[&first, &second, &after_failure],
        "the same nodes each time, because every run starts counting its injections from scratch \
         (1.4)",
    );

    lab.run_and_cancel(crashes_alone()).await;
    give_turns().await;
    check_eq(
        "the nodes that random crashes hit after a run whose future was dropped",
        &crashed_nodes(&lab, crashes_among_other_faults()).await,
        &first,
        "A scenario that runs again has the same faults. (1.4)",
    );

    // A submission that draws only once for each id may get the same result by chance.
    let mut other = first.clone();
    for multiple in 1..=20 {
        let lab = six_nodes(multiple * HIGH_SEED).await;
        other = crashed_nodes(&lab, crashes_among_other_faults()).await;
        if other != first {
            break;
        }
    }
    check(
        first != other,
        "the nodes that random crashes hit, with seed 0 and with multiples of 2^40",
        &(&first, &other),
        "different nodes, because the targets depend on the whole seed (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn one_more_fault_shifts_no_other() {
    let lab = six_nodes(5).await;
    let alone = crashed_nodes(&lab, crashes_alone()).await;
    let mixed = crashed_nodes(&lab, crashes_among_other_faults()).await;
    check(
        alone == mixed && alone.iter().any(|crashed| !crashed.is_empty()),
        "the nodes that 20 random crashes hit, alone and with two other faults in the scenario",
        &(&alone, &mixed),
        "the same nodes, with a crash in about every other round. A fault's choices depend on the \
         seed, its id and how often it has been injected, and on nothing else. (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn the_runners_seed_is_for_network_and_failpoints() {
    random_sources::each_source_follows_the_seed().await;
    a_registry_follows_its_own_seed().await;
    real_time_does_not_change_a_simulated_run().await;
}

async fn a_registry_follows_its_own_seed() {
    let hits_with_seed = async |seed| {
        let registry = FailpointRegistry::with_seed(seed);
        registry.register(point("p", chance(50), None)).await;
        hits(&registry, "p", 60).await
    };
    let Some(first) = if_implemented(hits_with_seed(0)).await else {
        return;
    };
    let same = hits_with_seed(0).await;
    check(
        first == same,
        "60 hits at 50 % in two registries with seed 0",
        &(&first, &same),
        SAME_RESULTS,
    );

    let other = hits_with_seed(1).await;
    check(
        first != other || !is_mixed(&first),
        "60 hits at 50 % in registries with seeds 0 and 1",
        &(&first, &other),
        "different hits to act (marked x), because the choices depend on the seed (1.4)",
    );
}

async fn real_time_does_not_change_a_simulated_run() {
    let mut runs = Vec::new();
    for delay in [ms(0), ms(5_000)] {
        let lab = Lab::with(untraced(42), quiet_network(), 1.0, &["a"]).await;
        lab.action_with("compute", delay, tokio::time::advance)
            .await;
        lab.run(scenario().action("compute").wait(ms(1))).await;
        runs.push(lab.clock.now().await);
    }
    check(
        runs[0] > ClockSimulator::START,
        &testbed::in_setup("the clock's time after a run that waits for 1 ms"),
        &runs[0],
        "a time after `START`, because `Wait` lets simulated time pass (1.8)",
    );
    check(
        runs[0] == runs[1],
        "the clock's time after two simulated runs, whose action takes 0 s and 5 s of real time",
        &runs,
        SAME_RESULTS,
    );
}

#[tokio::test(start_paused = true)]
async fn the_reported_seed_repeats_an_unseeded_run() {
    let mut seed = None;
    let mut runs = Vec::new();
    for _ in 0..2 {
        let config = ChaosConfig {
            seed,
            ..untraced(0)
        };
        let lab = Lab::with(config, lossy(), 0.0, &["a", "b"]).await;
        lab.probe_link("send", "a", "b").await;

        let loss = random_fault("loss", FaultType::NetworkDrop(1.0));
        let steps = scenario().repeat(30, |round| round.inject(loss).action("send"));
        let reported = lab.run(steps).await.seed;
        if let Some(seed) = seed {
            let rule = "The report shows the runner's seed. (1.4)";
            check_eq("report.seed", reported, seed, rule);
        }
        seed = Some(reported);
        runs.push(lab.notes());
    }
    check(
        runs[0] == runs[1] && !runs[0].is_empty(),
        "30 messages under a runner without a seed, and under one with its `report.seed`",
        &runs,
        SAME_RESULTS,
    );
}

/// The patterns of 60 messages and of 60 hits of a failpoint, about half of which fail.
#[derive(Debug, PartialEq)]
struct Choices {
    losses: String,
    hits: String,
}

/// Returns the choices of a network and a registry that were created with `own_seed`.
async fn choices(runner_seed: u64, own_seed: u64) -> Choices {
    let network = NetworkSimulator::new(lossy(), Some(own_seed));
    let failpoints = FailpointRegistry::with_seed(own_seed);
    let lab = Lab::from_parts(untraced(runner_seed), network, 0.0, failpoints);
    lab.probe_with("send", lab.network.clone(), |network| async move {
        loss_pattern(&network, "b", 60).await
    })
    .await;
    lab.probe_with("hit", lab.failpoints.clone(), |failpoints| async move {
        let condition = Some(FailpointCondition::WithProbability(0.7));
        failpoints.register(point("p", chance(70), condition)).await;
        hits(&failpoints, "p", 60).await
    })
    .await;

    lab.run(scenario().action("send").action("hit")).await;
    let [losses, hits] = lab
        .probe_results()
        .try_into()
        .expect("each of the two actions should run once");
    Choices { losses, hits }
}

#[tokio::test(start_paused = true)]
async fn a_seed_of_ones_own_is_kept() {
    let one = choices(42, 7).await;
    let other = choices(43, 7).await;
    check(
        one == other,
        "messages and hits of a network and a registry with seed 7, under runners with seeds 42 \
         and 43",
        &(&one, &other),
        "the same results, because a network or registry that has its own seed keeps it, whatever \
         the runner's seed is (1.4)",
    );
}
