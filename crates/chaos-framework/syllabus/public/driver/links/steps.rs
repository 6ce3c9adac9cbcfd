//! The settings and the steps of a network's history, and how they are drawn.

use std::time::Duration;

use test_kit::Run;

use super::super::super::version::NEEDS_WHOLE_NETWORK;
use super::super::setup::{draw_config, draw_names};
use crate::LatencyConfig::{Exponential, Fixed, Normal, Uniform};
use crate::PartitionType::{self, AsymmetricAtoB, AsymmetricBtoA, Bidirectional};
use crate::{DropRule, LatencyRule, NetworkConfig};

/// The latency of a rule, which is far above the network's own.
pub(super) const DELAY: Duration = Duration::from_millis(200);

/// The essential rule that a history checks.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Rule {
    /// A partition cuts the directions that it names, and no others.
    Partitions,
    /// Rules delay and drop the messages of their link.
    Effects,
    /// The same seed gives the same results.
    Seeds,
}

#[derive(Clone, Debug)]
pub(super) struct Settings {
    pub nodes: &'static [&'static str],
    pub seed: u64,
    pub config: NetworkConfig,
}

pub(super) type Link = (&'static str, &'static str);

#[derive(Clone, Debug)]
pub(super) enum Step {
    Partition {
        a: Vec<&'static str>,
        b: Vec<&'static str>,
        kind: PartitionType,
        lifetime: Lifetime,
    },
    HealAll,
    HealExpired,
    AddLatency(LatencyRule),
    AddDropRule(DropRule),
    Send(Link),
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Lifetime {
    Permanent,
    OneMonth,
    Expired,
}

pub(super) fn draw(run: &Run, rule: Rule) -> (Settings, Vec<Step>) {
    let settings = draw_settings(run, rule);
    let steps = run.history(12, || draw_step(run, rule, settings.nodes));
    (settings, steps)
}

pub(super) fn draw_settings(run: &Run, rule: Rule) -> Settings {
    let names = draw_names(run);
    let nodes = &names[..run.number(2..=names.len())];
    let seed = run.pick(&[1, 0, 42, u64::MAX]);
    let mut config = draw_config(run);
    if rule == Rule::Seeds && !run.has_defaults() {
        config.base_drop_rate = run.pick(&[0.0, 0.1, 0.5]);
    }
    Settings {
        nodes,
        seed,
        config,
    }
}

fn draw_step(run: &Run, rule: Rule, nodes: &[&'static str]) -> Step {
    let mut others = nodes.to_vec();
    let [from, to] = [(); 2].map(|()| others.remove(run.number(0..=others.len() - 1)));
    // Mistakes in rates, distributions and wildcards only cost points, but must still repeat.
    let is_certain = rule != Rule::Seeds;
    let end = |node| (is_certain || run.chance(50)).then(|| String::from(node));
    let chance = if is_certain { 1.0 } else { 0.3 };

    let choice = match rule {
        // These numbers stand for partitions and messages.
        Rule::Partitions if !NEEDS_WHOLE_NETWORK => run.pick(&[1, 1, 12]),
        Rule::Partitions => run.number(1..=12),
        // Cut links make no random choices.
        Rule::Seeds if run.chance(50) => run.number(12..=16),
        Rule::Effects | Rule::Seeds => run.number(1..=16),
    };
    match choice {
        1..=4 => {
            let mut groups = [vec![from], vec![to], Vec::new(), Vec::new()];
            for node in others {
                groups[run.number(0..=3)].push(node);
            }
            let [a, b, ..] = groups;
            let timed = run.pick(&[Lifetime::OneMonth, Lifetime::Expired]);
            Step::Partition {
                a,
                b,
                kind: run.pick(&[Bidirectional, AsymmetricAtoB, AsymmetricBtoA]),
                lifetime: run.pick(&[Lifetime::Permanent, timed]),
            }
        }
        5 | 6 => Step::HealAll,
        7 | 8 => Step::HealExpired,
        9 | 13 => {
            let [min, mean, max, std_dev] = [DELAY, 2 * DELAY, 3 * DELAY, DELAY / 10];
            let latencies = [
                Fixed(DELAY),
                Uniform { min, max },
                Normal { mean, std_dev },
                Exponential { mean },
            ];
            Step::AddLatency(LatencyRule {
                from: end(from),
                to: end(to),
                latency: run.pick(&latencies[..if is_certain { 1 } else { 4 }]),
                probability: run.pick(&[chance, 1.0]),
            })
        }
        14 | 15 => Step::AddDropRule(DropRule {
            from: end(from),
            to: end(to),
            drop_rate: chance,
            corrupt_rate: if is_certain { 0.0 } else { chance },
        }),
        _ => Step::Send((from, to)),
    }
}
