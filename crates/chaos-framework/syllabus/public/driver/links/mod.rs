//! Cuts, heals, slows and uses the links of a network at random.

mod cluster;
mod rules;
mod steps;

use std::ops::Range;

use test_kit::Run;

use self::cluster::{take, take_and_describe};
use self::rules::Links;
pub(crate) use self::steps::Rule;
use self::steps::{DELAY, Link, Settings, Step};
use super::super::version::{NEEDS_WHOLE_NETWORK, SEEDS};
use super::runtime::{for_histories, if_written, require, unless_it_panics};
use crate::LatencyConfig::Fixed;
use crate::{LatencyRule, NetworkConfig, NetworkSimulator};

/// Each of these seeds differs from another in only one bit or by 1.
const NEIGHBOURS: [u64; 10] = [
    1,
    2,
    3,
    4,
    42,
    43,
    1 + (1 << 32),
    1 + (1 << 63),
    u64::MAX - 1,
    u64::MAX,
];

/// Checks one `rule` on the random histories with these `seeds`.
#[track_caller]
pub(crate) fn check(rule: Rule, seeds: Range<u64>) {
    let asks = NEEDS_WHOLE_NETWORK || has_can_communicate();
    require(async |run| {
        let settings = steps::draw_settings(run, Rule::Partitions);
        let link = (settings.nodes[0], settings.nodes[1]);
        if rule != Rule::Effects {
            return history(Rule::Partitions, asks, &settings, &[Step::Send(link)], run).await;
        }
        let delay = Step::AddLatency(LatencyRule {
            from: Some(link.0.to_owned()),
            to: Some(link.1.to_owned()),
            latency: Fixed(DELAY),
            probability: 1.0,
        });
        history(rule, asks, &settings, &[delay], run).await
    });
    if rule == Rule::Seeds {
        require(async |_| compare_neighbours().await);
    }

    let draw = |run: &Run| steps::draw(run, rule);
    for_histories(seeds, draw, async |settings, steps, run| match rule {
        Rule::Seeds => compare_twins(settings, steps, run).await,
        _ => history(rule, asks, settings, steps, run).await,
    });
}

fn has_can_communicate() -> bool {
    let call = async {
        let network = NetworkSimulator::new(NetworkConfig::default(), Some(1));
        let [from, to] = ["a", "b"].map(str::to_owned);
        network.can_communicate(&from, &to).await;
        Ok(())
    };
    if_written(Box::pin(call)).is_some()
}

/// Takes the `steps`, and checks the links after each. If it `asks`, it also calls
/// `can_communicate`.
async fn history(
    rule: Rule,
    asks: bool,
    settings: &Settings,
    steps: &[Step],
    run: &Run,
) -> Result<(), String> {
    let network = NetworkSimulator::new(settings.config.clone(), Some(settings.seed));
    let nodes = settings.nodes.iter().copied();
    let pairs = nodes.flat_map(|from| settings.nodes.iter().map(move |to| (from, *to)));
    let all_links: Vec<Link> = pairs.filter(|(from, to)| from != to).collect();

    let mut links = Links::default();
    for (number, step) in steps.iter().enumerate() {
        run.step(format!("{step:?}"));
        take(&network, step).await;
        links.record(step);

        // Late in a long history, each step is followed by a check of only one link.
        let sample = [all_links[number % all_links.len()]];
        let is_late = (50..steps.len() - 1).contains(&number);
        for &link in if is_late { &sample } else { &all_links[..] } {
            match rule {
                Rule::Partitions => links.check_cut(&network, link, asks).await?,
                _ => links.check_effects(&network, link).await?,
            }
        }
    }
    Ok(())
}

async fn compare_twins(settings: &Settings, steps: &[Step], run: &Run) -> Result<(), String> {
    let results = async |settings: Settings, steps: Vec<Step>| {
        let network = NetworkSimulator::new(settings.config, Some(settings.seed));
        let mut results = Vec::new();
        for step in &steps {
            results.push(take_and_describe(&network, step).await);
        }
        results
    };
    let first = unless_it_panics(results(settings.clone(), steps.to_vec())).await;
    let second = unless_it_panics(results(settings.clone(), steps.to_vec())).await;

    let pairs = first.iter().flatten().zip(second.iter().flatten());
    for (step, (first, second)) in steps.iter().zip(pairs) {
        run.step(format!("{step:?}"));
        if first != second {
            return Err(format!(
                "two networks with the same seed got the same calls, but the last one gave {first} \
                 on one, and {second} on the other ({SEEDS})"
            ));
        }
    }
    Ok(())
}

/// Checks that similar seeds lose different messages.
async fn compare_neighbours() -> Result<(), String> {
    let config = NetworkConfig {
        base_drop_rate: 0.5,
        ..NetworkConfig::default()
    };
    let [from, to] = ["a", "b"].map(str::to_owned);
    let mut earlier = Vec::new();
    for seed in NEIGHBOURS {
        let network = NetworkSimulator::new(config.clone(), Some(seed));
        let mut arrivals = Vec::new();
        for _ in 0..100 {
            arrivals.push(network.send(&from, &to, 7).await.is_ok());
        }

        // If the rate is wrong, all seeds may lose the same messages, which only costs points.
        let lost = arrivals.iter().filter(|arrived| !**arrived).count();
        let twin = earlier.iter().find(|(_, other)| *other == arrivals);
        if let Some((twin, _)) = twin
            && (10..=90).contains(&lost)
        {
            return Err(format!(
                "networks with the seeds {twin} and {seed} lose the same {lost} of 100 messages, \
                 but another seed must give other results ({SEEDS})"
            ));
        }
        earlier.push((seed, arrivals));
    }
    Ok(())
}
