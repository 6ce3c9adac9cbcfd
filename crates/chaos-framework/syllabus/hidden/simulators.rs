use std::time::Duration;

use testbed::{check, check_eq};

use super::public::{id, losses, network, partition};
use crate::LatencyConfig::{Exponential, Fixed, Normal, Uniform};
use crate::{ClockSimulator, DropRule, LatencyRule, PartitionType};

#[test_kit::test]
async fn only_expired_partitions_are_healed() {
    let network = network();
    for (to, seconds) in [("b", Some(3600)), ("c", None), ("d", Some(1))] {
        let mut cut = partition(&["a"], &[to], PartitionType::Bidirectional);
        cut.created_at -= Duration::from_secs(2);
        cut.duration = seconds.map(Duration::from_secs);
        network.partition(cut).await;
    }
    network.heal_expired().await;
    for (to, length) in [("b", "an hour"), ("c", "good"), ("d", "1 s")] {
        let actual = network.can_communicate(&id("a"), &id(to)).await;
        let action = format!("can_communicate after heal_expired, 2 s after a cut for {length}");
        let rule = "`heal_expired` ends only the partitions whose duration has passed. (1.2)";
        check_eq(&action, actual, to == "d", rule);
    }
}

#[test_kit::test(start_paused = true)]
async fn messages_are_lost_or_corrupted() {
    let count = losses(1, 1000).await.len();
    let action = "how many of 1,000 messages are lost at a base_drop_rate of 0.1";
    let is_right = (50..=150).contains(&count);
    check(is_right, action, &count, "50 to 150 (1.3)");

    for (from, to, drop_rate, corrupt_rate, expected) in [
        (Some(id("a")), None, 1.0, 0.0, "Err(Dropped)"),
        (None, Some(id("b")), 0.0, 1.0, "Err(Corrupted)"),
        (Some(id("a")), Some(id("c")), 1.0, 0.0, "Ok(7)"),
        (Some(id("c")), Some(id("b")), 1.0, 0.0, "Ok(7)"),
    ] {
        let rule = DropRule {
            from,
            to,
            drop_rate,
            corrupt_rate,
        };
        let action = format!("sending 7 from a to b under {rule:?}");
        let network = network();
        network.add_drop_rule(rule).await;
        let actual = format!("{:?}", network.send(&id("a"), &id("b"), 7).await);
        let rule = "A rule acts on the messages that match both its `from` and its `to`. (1.3)";
        check_eq(&action, actual.as_str(), expected, rule);
    }
}

#[test_kit::test(start_paused = true)]
async fn latencies_follow_their_distribution() {
    let [min, mean, max, std_dev] = [100, 200, 300, 50].map(Duration::from_millis);
    for (to, latency, probability, means, deviations) in [
        ("c", Fixed(mean), 1.0, 0.8..1.2, 0.001..0.2),
        ("b", Fixed(mean), 0.25, 35.0..65.0, 70.0..100.0),
        ("b", Uniform { min, max }, 1.0, 185.0..215.0, 50.0..65.0),
        ("b", Normal { mean, std_dev }, 1.0, 185.0..215.0, 40.0..60.0),
        ("b", Exponential { mean }, 1.0, 160.0..240.0, 150.0..260.0),
    ] {
        let rule = LatencyRule {
            from: None,
            to: Some(id(to)),
            latency,
            probability,
        };
        let action = format!("1,000 latencies from a to b, in ms, under {rule:?}");
        let network = network();
        network.add_latency(rule).await;
        let mut samples = Vec::new();
        for _ in 0..1000 {
            samples.push(network.get_latency(&id("a"), &id("b")).await.as_secs_f64() * 1e3);
            // A network may draw a new latency only for a new message.
            let _ = network.send(&id("a"), &id("b"), 0).await;
        }
        let mean = samples.iter().sum::<f64>() / 1000.0;
        let squares: f64 = samples.iter().map(|it| (it - mean).powi(2)).sum();
        let deviation = (squares / 1000.0).sqrt();
        let is_right = means.contains(&mean) && deviations.contains(&deviation);
        let actual = format!("a mean of {mean:.3} and a deviation of {deviation:.3}");
        let expected = format!("a mean in {means:?} and a deviation in {deviations:?} (1.3)");
        check(is_right, &action, &actual, &expected);
    }
}

#[test_kit::test]
async fn a_node_has_the_skew_that_was_set_last() {
    let clock = ClockSimulator::new(1.0);
    clock.advance(Duration::from_secs(3600)).await;
    for skew in [5000, -1500, 0] {
        clock.set_clock_skew(&id("a"), skew).await;
        // The clock may run by itself, so it is read before and after the node's.
        let earliest = clock.now().await.as_millis() as i64 + skew - 1;
        let actual = clock.now_for_node(&id("a")).await.as_millis() as i64;
        let range = earliest..=clock.now().await.as_millis() as i64 + skew + 1;
        let action = format!("now_for_node in ms, after the node's skew was set to {skew}");
        let expected = format!("now() plus the skew, which is in {range:?} (1.4)");
        check(range.contains(&actual), &action, &actual, &expected);
    }
}

#[test_kit::test]
async fn time_passes_during_a_sleep() {
    let clock = ClockSimulator::new(1.0);
    let time = Duration::from_millis(20);
    let start = clock.now().await;
    let mut sleep = std::pin::pin!(clock.sleep(time));
    // A sleep may wait for another task to advance the clock.
    while tokio::time::timeout(10 * time, &mut sleep).await.is_err() {
        clock.advance(time).await;
    }
    let passed = clock.now().await.saturating_sub(start);
    let action = "the time that passes on the clock during a sleep of 20 ms";
    let is_right = passed.as_millis() >= 19;
    check(is_right, action, &passed, "at least 20 ms (1.4)");
}
