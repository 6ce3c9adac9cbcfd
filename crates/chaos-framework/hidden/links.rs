//! Criterion "links": latency, losses, damage and bandwidth.

use std::sync::Arc;

use testbed::strategy::{BoxedStrategy, Strategy, option, prop_oneof, select, vec};
use tokio::time::Instant;

use super::{check, id, ms, network, quiet_network, said, slower};
use crate::{DropRule, LatencyConfig, LatencyRule, NetworkConfig, NetworkSimulator};

fn lossy(from: &str, drop_rate: f64, corrupt_rate: f64) -> DropRule {
    DropRule {
        from: Some(id(from)),
        to: None,
        drop_rate,
        corrupt_rate,
    }
}

/// How many of 400 messages came, were dropped, were corrupted.
async fn fates(network: &NetworkSimulator, from: &str) -> [usize; 3] {
    let mut texts = Vec::new();
    for _ in 0..400 {
        texts.push(said(network.send(&id(from), &id("z"), 1).await));
    }
    ["ok", "Packet dropped", "Packet corrupted"]
        .map(|text| texts.iter().filter(|said| *said == text).count())
}

#[tokio::test(start_paused = true)]
async fn losses_add_up_and_hit_whom_they_should() {
    let network = network(quiet_network());
    network.add_drop_rule(lossy("a", 0.5, 0.0)).await;
    network.add_drop_rule(lossy("b", 0.5, 0.0)).await;
    network.add_drop_rule(lossy("b", 0.5, 0.0)).await;
    network.add_drop_rule(lossy("c", 0.0, 0.5)).await;
    let came = [
        fates(&network, "a").await,
        fates(&network, "b").await,
        fates(&network, "c").await,
        fates(&network, "d").await,
    ];
    let right = (140..=260).contains(&came[0][1])
        && (250..=350).contains(&came[1][1])
        && (140..=260).contains(&came[2][2])
        && came[3] == [400, 0, 0];
    check(
        right,
        "how many of 400 messages arrive, are dropped and are corrupted, when sent from a (drop rate 0.5), b \
         (two drop rates of 0.5), c (corrupt rate 0.5) and d (no rule)",
        &came,
        "about 200 dropped from a, 300 dropped from b, 200 corrupted from c, and all arrived from d (1.6)",
    );
    let network = super::network(NetworkConfig {
        base_drop_rate: 0.5,
        ..quiet_network()
    });
    network.add_drop_rule(lossy("a", 0.5, 0.5)).await;
    let came = fates(&network, "a").await;
    check(
        (18..=85).contains(&came[0]) && (18..=85).contains(&came[2]),
        "how many of 400 messages arrive, are dropped and are corrupted, when the base rate, the drop rate and \
         the corrupt rate are all 0.5",
        &came,
        "about 50, 300 and 50, because each rate draws independently (1.6)",
    );
}

/// The latencies of 400 messages in ms.
async fn samples(network: &NetworkSimulator) -> Vec<f64> {
    let mut samples = Vec::new();
    for _ in 0..400 {
        let start = Instant::now();
        let _ = network.send(&id("a"), &id("b"), 1).await;
        samples.push(start.elapsed().as_secs_f64() * 1_000.0);
    }
    samples
}

/// Their mean, and the share of those between two bounds.
fn shape(samples: &[f64], from: f64, to: f64) -> (f64, f64) {
    let inside = samples.iter().filter(|sample| (from..=to).contains(sample));
    let count = samples.len() as f64;
    (
        samples.iter().sum::<f64>() / count,
        inside.count() as f64 / count,
    )
}

#[tokio::test(start_paused = true)]
async fn latencies_have_their_distribution() {
    let jitter = NetworkConfig {
        base_latency: ms(100),
        jitter: ms(40),
        ..quiet_network()
    };
    let (mean, inside) = shape(&samples(&network(jitter)).await, 80.0, 121.0);
    check(
        (93.0..109.0).contains(&mean) && (0.38..0.65).contains(&inside),
        "the mean latency, and the share of latencies from 80 to 120 ms, with a base of 100 ms and a jitter of 40 ms",
        &(mean, inside),
        "about 100 and 0.5, because jitter is uniform and may be negative or positive (1.6)",
    );
    let (min, max, mean, std_dev) = (ms(100), ms(300), ms(200), ms(50));
    let cases = [
        (LatencyConfig::Uniform { min, max }, 1.0, (150, 250), 0.5),
        (
            LatencyConfig::Normal { mean, std_dev },
            1.0,
            (150, 250),
            0.68,
        ),
        (LatencyConfig::Exponential { mean }, 1.0, (0, 139), 0.5),
        (LatencyConfig::Fixed(mean), 0.5, (150, 250), 0.5),
    ];
    for (latency, probability, (from, to), share) in cases {
        let network = network(quiet_network());
        let done = format!(
            "the mean latency under {latency:?} with probability {probability}, and the share of latencies from \
             {from} to {to} ms"
        );
        let rule = LatencyRule {
            probability,
            ..slower(None, None, latency)
        };
        network.add_latency(rule).await;
        let came = shape(
            &samples(&network).await,
            f64::from(from),
            f64::from(to) + 2.0,
        );
        let mean = 200.0 * probability;
        check(
            (mean * 0.75..mean * 1.25 + 3.0).contains(&came.0) && (came.1 - share).abs() < 0.11,
            &done,
            &came,
            &format!("about {mean} and {share}"),
        );
    }
    let wide = network(NetworkConfig {
        jitter: ms(10),
        ..quiet_network()
    });
    wide.add_latency(slower(
        None,
        None,
        LatencyConfig::Normal {
            mean: ms(1),
            std_dev: ms(10),
        },
    ))
    .await;
    let longest = samples(&wide).await.into_iter().fold(0.0, f64::max);
    check(
        longest < 100.0,
        "the longest latency in ms, if jitter and deviation are 10 ms and base and mean 1 ms",
        &longest,
        "less than 100, because a negative draw must not wrap around to a huge latency (1.6)",
    );
    let NetworkConfig {
        base_latency,
        jitter,
        base_drop_rate,
        bandwidth,
    } = NetworkConfig::default();
    testbed::check_eq(
        "the fields of the default `NetworkConfig`",
        (base_latency, jitter, base_drop_rate, bandwidth),
        (ms(1), ms(1) / 10, 0.0, None),
        "The default network has a latency of 1 ms, a jitter of 0.1 ms, no losses and no limit on bandwidth. (1.6)",
    );
    for (bandwidth, bytes, messages, seconds) in
        [(1 << 24, 1 << 37, 1, 8_192), (10_000, 15, 2_000, 3)]
    {
        let link = Arc::new(network(NetworkConfig {
            bandwidth: Some(bandwidth),
            ..quiet_network()
        }));
        let (start, mut sends) = (Instant::now(), Vec::new());
        for link in vec![link; messages] {
            sends.push(tokio::spawn(async move {
                link.send_sized(&id("a"), &id("b"), 1, bytes).await.is_ok()
            }));
        }
        let mut arrived = 0;
        for send in sends {
            arrived += usize::from(send.await.unwrap_or(false));
        }
        let came = (arrived, start.elapsed());
        // A link that sleeps for each message is late by up to a tick of tokio's timers each time.
        let times = ms(seconds * 1_000 - 5)..ms(seconds * 1_000 + 5 + 2 * messages as u64);
        check(
            arrived == messages && times.contains(&came.1),
            &format!(
                "arrivals and time of {messages} messages of {bytes} bytes at once, at {bandwidth} bytes a second"
            ),
            &came,
            &format!("all messages to arrive, the last one after {seconds} s (1.6)"),
        );
    }
}

const NODES: [&str; 3] = ["a", "b", "c"];

#[derive(Debug, Clone)]
enum Call {
    Configure {
        base_latency_ms: u64,
        bandwidth: Option<u64>,
    },
    AddLatency {
        from: Option<&'static str>,
        to: Option<&'static str>,
        latency: Latency,
        probability: f64,
    },
    AddDropRule {
        from: Option<&'static str>,
        to: Option<&'static str>,
        drop_rate: f64,
        corrupt_rate: f64,
    },
    /// So many messages at once on each of these links.
    Send {
        links: Vec<(&'static str, &'static str)>,
        messages: usize,
        bytes: u64,
    },
}

/// Distributions that have one value.
#[derive(Debug, Clone, Copy)]
enum Latency {
    Fixed { ms: u64 },
    UniformFromTo { ms: u64 },
    NormalWithoutDeviation { ms: u64 },
}

testbed::sides!("links_side.rs");

/// A network, then rules and messages. Rates are 0 or 1: which messages others hit is up to the network.
fn calls() -> BoxedStrategy<Vec<Call>> {
    let time = || select(vec![0_u64, 20, 100, 700]);
    let bandwidth = option::of(select(vec![1_000_u64, 10_000]));
    let network = (time(), bandwidth).prop_map(|(base_latency_ms, bandwidth)| Call::Configure {
        base_latency_ms,
        bandwidth,
    });
    let latency = prop_oneof![
        time().prop_map(|ms| Latency::Fixed { ms }),
        time().prop_map(|ms| Latency::UniformFromTo { ms }),
        time().prop_map(|ms| Latency::NormalWithoutDeviation { ms }),
    ];
    let end = || option::weighted(0.6, select(NODES.to_vec()));
    let rate = |of_ten: usize| {
        select(
            (0..10)
                .map(|n| f64::from(u8::from(n < of_ten)))
                .collect::<Vec<_>>(),
        )
    };
    let slower = (end(), end(), latency, rate(8));
    let slower = slower.prop_map(|(from, to, latency, probability)| Call::AddLatency {
        from,
        to,
        latency,
        probability,
    });
    let lossy = (end(), end(), rate(3), rate(3));
    let lossy = lossy.prop_map(|(from, to, drop_rate, corrupt_rate)| Call::AddDropRule {
        from,
        to,
        drop_rate,
        corrupt_rate,
    });
    let link = select(vec![("a", "b"), ("b", "a"), ("a", "c"), ("c", "b")]);
    let sent = (vec(link, 1..4), 1..5_usize, select(vec![0_u64, 100, 500]));
    let sent = sent.prop_map(|(mut links, messages, bytes)| {
        links.sort_unstable();
        links.dedup();
        Call::Send {
            links,
            messages,
            bytes,
        }
    });
    let calls = vec(prop_oneof![3 => slower, 1 => lossy, 5 => sent], 1..12);
    (network, calls).prop_map(|(network, calls)| [vec![network], calls].concat())
}

#[test]
fn links_agree_with_the_reference() {
    testbed::compare_sides!("links", 60, calls, Network::default());
}
