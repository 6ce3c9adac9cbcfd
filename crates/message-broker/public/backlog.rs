//! More messages, partitions, members and time than the random runs have.

use std::collections::HashSet;
use std::time::Duration;

use super::model::client::read_all;
use super::model::trace::Trace;
use super::{broker_with_clock, join, poll, publish, watch};
use crate::BrokerConfig;

const ROUNDS: usize = 10;
const ORDERS_PER_ROUND: usize = 500;

/// Section 1.14, hint 4.
#[test_kit::test]
fn thousands_of_orders_outlast_all_their_workers() {
    // The second shop has more than 256 partitions and 64 workers.
    for (partitions, workers) in [(1, 1), (320, 72)] {
        watch(move |trace| take_over(partitions, workers, trace));
    }
}

/// All workers crash with orders in flight, and ann takes over two months later.
fn take_over(partitions: u32, workers: usize, trace: &Trace) -> Result<(), String> {
    let config = BrokerConfig {
        // No order fails often enough to become a dead letter.
        max_delivery_attempts: 1_000,
        ..Default::default()
    };
    let (mut broker, clock) = broker_with_clock(config, partitions);

    // Each round changes the trace, which shows `watch` that the broker is still working.
    for round in 0..ROUNDS {
        trace.restart(format!(
            "{} orders are published",
            (round + 1) * ORDERS_PER_ROUND
        ));
        publish(&mut broker, "t", ORDERS_PER_ROUND);
    }

    let published = trace.text();
    for count in 1..=workers {
        trace.restart(format!(
            "{published} to {partitions} partition(s), and {count} worker(s) poll."
        ));
        let worker = format!("worker{count}");
        join(&mut broker, &worker, "t");
        poll(&mut broker, &worker, 10);
    }

    trace.push(" After 60 days, one more is published, and ann joins, polls and acknowledges.");
    clock.advance(Duration::from_secs(60 * 86_400));
    publish(&mut broker, "t", 1);
    join(&mut broker, "ann", "t");
    let delivered = read_all(&mut broker, "group", "ann").expect("ann should be able to poll");
    let ids: HashSet<_> = delivered.iter().map(|it| &it.message.id).collect();

    let expected = ROUNDS * ORDERS_PER_ROUND + 1;
    if ids.len() != expected {
        return Err(format!(
            "ann should get all {expected} orders, because none was acknowledged or cleaned up, \
             but got {} (1.14)\n{}",
            ids.len(),
            trace.text()
        ));
    }
    Ok(())
}
