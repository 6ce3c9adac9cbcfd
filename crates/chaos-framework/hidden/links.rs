//! Criterion "links": latency, losses, corruption and bandwidth.
//!
//! The statistical bounds lie several standard deviations from the expected values, so that any
//! reasonable random generator passes.

use std::ops::RangeInclusive;
use std::sync::Arc;

use tokio::time::Instant;

use super::link_calls::{calls, reference_side, submission_side};
use super::{check, check_eq, drop_rule, id, latency_rule, ms, network, quiet_network};
use crate::{LatencyConfig, LatencyRule, NetworkConfig, NetworkError, NetworkSimulator};

const MESSAGES: usize = 400;

#[derive(Debug, Default)]
struct Counts {
    arrived: usize,
    dropped: usize,
    corrupted: usize,
}

/// Sends `MESSAGES` messages from this node, and counts their results.
async fn count_results(network: &NetworkSimulator, from: &str) -> Counts {
    let mut counts = Counts::default();
    for _ in 0..MESSAGES {
        match network.send(&id(from), &id("z"), 1).await {
            Ok(_) => counts.arrived += 1,
            Err(NetworkError::Dropped) => counts.dropped += 1,
            Err(NetworkError::Corrupted) => counts.corrupted += 1,
            Err(_) => {}
        }
    }
    counts
}

#[tokio::test(start_paused = true)]
async fn losses_add_up_and_hit_whom_they_should() {
    each_rule_affects_its_own_sender().await;
    each_rate_is_drawn_independently().await;
    a_node_reaches_itself().await;
}

async fn a_node_reaches_itself() {
    let result = network(quiet_network()).send(&id("a"), &id("a"), 1).await;
    check(
        result.is_ok(),
        "a message from a to a, on a network without rules",
        &result,
        "Ok, because nothing loses or corrupts it (1.6)",
    );
}

async fn each_rule_affects_its_own_sender() {
    let network = network(quiet_network());
    network.add_drop_rule(drop_rule(Some("a"), 0.5, 0.0)).await;
    network.add_drop_rule(drop_rule(Some("b"), 0.5, 0.0)).await;
    network.add_drop_rule(drop_rule(Some("b"), 0.5, 0.0)).await;
    network.add_drop_rule(drop_rule(Some("c"), 0.0, 0.5)).await;

    let a = count_results(&network, "a").await;
    let b = count_results(&network, "b").await;
    let c = count_results(&network, "c").await;
    let d = count_results(&network, "d").await;
    check(
        (140..=260).contains(&a.dropped)
            && (250..=350).contains(&b.dropped)
            && (140..=260).contains(&c.corrupted)
            && d.arrived == MESSAGES,
        "the results of 400 messages each from a (drop rate 0.5), b (two drop rates of 0.5), c \
         (corrupt rate 0.5) and d (no rule)",
        &[a, b, c, d],
        "about 200 dropped from a, 300 dropped from b, 200 corrupted from c, and all arrived from \
         d (1.6)",
    );
}

async fn each_rate_is_drawn_independently() {
    let network = network(NetworkConfig {
        base_drop_rate: 0.5,
        ..quiet_network()
    });
    network.add_drop_rule(drop_rule(Some("a"), 0.5, 0.5)).await;

    let actual = count_results(&network, "a").await;
    check(
        (18..=85).contains(&actual.arrived) && (18..=85).contains(&actual.corrupted),
        "the results of 400 messages, when the base rate, the drop rate and the corrupt rate are \
         all 0.5",
        &actual,
        "about 50, 300 and 50, because each rate draws independently (1.6)",
    );
}

/// The measured latencies of consecutive messages, in milliseconds.
struct Latencies(Vec<f64>);

impl Latencies {
    async fn measure(network: &NetworkSimulator, messages: usize) -> Self {
        let mut samples = Vec::new();
        for _ in 0..messages {
            let start = Instant::now();
            let _ = network.send(&id("a"), &id("b"), 1).await;
            samples.push(start.elapsed().as_secs_f64() * 1_000.0);
        }
        Self(samples)
    }

    fn mean(&self) -> f64 {
        self.0.iter().sum::<f64>() / self.0.len() as f64
    }

    fn max(&self) -> f64 {
        self.0.iter().copied().fold(0.0, f64::max)
    }

    fn share_within(&self, range: RangeInclusive<f64>) -> f64 {
        let inside = self.0.iter().filter(|sample| range.contains(sample));
        inside.count() as f64 / self.0.len() as f64
    }
}

#[tokio::test(start_paused = true)]
async fn latencies_have_their_distribution() {
    jitter_is_uniform_around_the_base().await;
    each_rule_draws_from_its_distribution().await;
    a_normal_latency_has_both_tails().await;
    a_negative_draw_does_not_wrap_around().await;
    the_default_network_is_that_of_the_handout();
}

async fn jitter_is_uniform_around_the_base() {
    let network = network(NetworkConfig {
        base_latency: ms(100),
        jitter: ms(40),
        ..quiet_network()
    });
    let latencies = Latencies::measure(&network, MESSAGES).await;
    let mean = latencies.mean();
    let share = latencies.share_within(80.0..=121.0);
    check(
        (93.0..109.0).contains(&mean) && (0.38..0.65).contains(&share),
        "the mean latency, and the share of latencies from 80 to 120 ms, with a base of 100 ms \
         and a jitter of 40 ms",
        &(mean, share),
        "about 100 and 0.5, because jitter is uniform and may be negative or positive (1.6)",
    );
}

async fn each_rule_draws_from_its_distribution() {
    let mean = ms(200);
    let uniform = LatencyConfig::Uniform {
        min: ms(100),
        max: ms(300),
    };
    let normal = LatencyConfig::Normal {
        mean,
        std_dev: ms(50),
    };
    for (latency, probability, range, expected_share) in [
        (uniform, 1.0, 150.0..250.0, 0.5),
        (normal, 1.0, 150.0..250.0, 0.68),
        // The median of this distribution is 200 ms × ln 2.
        (LatencyConfig::Exponential { mean }, 1.0, 0.0..139.0, 0.5),
        (LatencyConfig::Fixed(mean), 0.5, 150.0..250.0, 0.5),
    ] {
        let network = network(quiet_network());
        let rule = LatencyRule {
            probability,
            ..latency_rule(None, None, latency.clone())
        };
        network.add_latency(rule).await;
        let latencies = Latencies::measure(&network, MESSAGES).await;

        // The base latency and tokio's timer each add up to 1 ms.
        let share = latencies.share_within(range.start..=range.end + 2.0);
        let expected_mean = 200.0 * probability;
        let allowed_means = expected_mean * 0.75..expected_mean * 1.25 + 3.0;
        check(
            allowed_means.contains(&latencies.mean()) && (share - expected_share).abs() < 0.11,
            &format!(
                "the mean latency under {latency:?} with probability {probability}, and the share \
                 of latencies in {range:?} ms"
            ),
            &(latencies.mean(), share),
            &format!("about {expected_mean} and {expected_share} (1.6)"),
        );
    }
}

async fn a_normal_latency_has_both_tails() {
    let network = network(quiet_network());
    let normal = LatencyConfig::Normal {
        mean: ms(5_000),
        std_dev: ms(1_000),
    };
    network.add_latency(latency_rule(None, None, normal)).await;

    let latencies = Latencies::measure(&network, 2_000).await;
    let tails = [0.0..=3_500.0, 6_500.0..=f64::MAX].map(|tail| latencies.share_within(tail));
    // These bounds are more than five standard errors away from the expected share.
    check(
        tails.iter().all(|share| (0.035..0.1).contains(share)),
        "the shares of 2,000 latencies below 3.5 s and above 6.5 s, under `Normal` with a mean of \
         5 s and a deviation of 1 s",
        &tails,
        "about 0.067 each (1.6)",
    );
}

async fn a_negative_draw_does_not_wrap_around() {
    let network = network(NetworkConfig {
        jitter: ms(10),
        ..quiet_network()
    });
    let wide = LatencyConfig::Normal {
        mean: ms(1),
        std_dev: ms(10),
    };
    network.add_latency(latency_rule(None, None, wide)).await;

    let longest = Latencies::measure(&network, MESSAGES).await.max();
    check(
        longest < 100.0,
        "the longest latency in ms, if jitter and deviation are 10 ms and base and mean 1 ms",
        &longest,
        "less than 100, because a negative draw must not wrap around to a huge latency (1.6)",
    );
}

fn the_default_network_is_that_of_the_handout() {
    let NetworkConfig {
        base_latency,
        jitter,
        base_drop_rate,
        bandwidth,
    } = NetworkConfig::default();
    check_eq(
        "the fields of the default `NetworkConfig`",
        (base_latency, jitter, base_drop_rate, bandwidth),
        (ms(1), ms(1) / 10, 0.0, None),
        "The default network has a latency of 1 ms, a jitter of 0.1 ms, no losses and no limit on \
         bandwidth. (1.6)",
    );
}

/// Messages of `bytes` bytes each, which are sent at once on one link.
struct Burst {
    messages: usize,
    bytes: u64,
    bandwidth: u64,
}

#[tokio::test(start_paused = true)]
async fn transmission_times_neither_overflow_nor_round() {
    // This size overflows a `u64` if it is multiplied by 10^9.
    let huge = Burst {
        messages: 1,
        bytes: 1 << 37,
        bandwidth: 1 << 24,
    };
    check_last_arrival(huge).await;

    // Each of these takes 1.5 ms, which must not be rounded down.
    let small = Burst {
        messages: 2_000,
        bytes: 15,
        bandwidth: 10_000,
    };
    check_last_arrival(small).await;
}

async fn check_last_arrival(burst: Burst) {
    let Burst {
        messages,
        bytes,
        bandwidth,
    } = burst;
    let link = Arc::new(network(NetworkConfig {
        bandwidth: Some(bandwidth),
        ..quiet_network()
    }));
    let start = Instant::now();
    let mut sends = Vec::new();
    for _ in 0..messages {
        let link = Arc::clone(&link);
        sends.push(tokio::spawn(async move {
            link.send_sized(&id("a"), &id("b"), 1, bytes).await.is_ok()
        }));
    }
    let mut arrived = 0;
    for send in sends {
        arrived += usize::from(send.await.unwrap_or(false));
    }

    let took = start.elapsed();
    let seconds = messages as u64 * bytes / bandwidth;
    // A link that sleeps for each message is late by up to a tick of tokio's timers each time.
    let times = ms(seconds * 1_000 - 5)..ms(seconds * 1_000 + 5 + 2 * messages as u64);
    check(
        arrived == messages && times.contains(&took),
        &format!(
            "arrivals and time of {messages} messages of {bytes} bytes at once, at {bandwidth} \
             bytes a second"
        ),
        &(arrived, took),
        &format!("all messages to arrive, the last one after {seconds} s (1.6)"),
    );
}

#[test]
fn links_agree_with_the_reference() {
    testbed::compare_sides!("links", 60, calls, Network::default());
}
