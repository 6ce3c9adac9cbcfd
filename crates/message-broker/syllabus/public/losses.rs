//! Checks that joins, other groups and the broker's own housekeeping lose no message.

use std::collections::BTreeSet;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::{Duration, Instant};

use super::{Bench, id, number, sleep_ms, topic};

/// Lets the `members` poll and acknowledge until they have got the `expected` messages.
#[track_caller]
fn expect_delivery(bench: &mut Bench, members: &[&str], expected: Range<usize>, situation: &str) {
    let mut lost: BTreeSet<usize> = expected.collect();
    let mut last_news = Instant::now();
    while !lost.is_empty() && last_news.elapsed() < Duration::from_secs(2) {
        for member in members {
            let polled = bench.poll(member, 500);
            bench.acknowledge(member, &polled);
            for message in &polled {
                if lost.remove(&number(message)) {
                    last_news = Instant::now();
                }
            }
        }
        sleep_ms(1);
    }
    let first = lost.first();
    assert_eq!(
        first, None,
        "the first message that {members:?} never got, after {situation}"
    );
}

/// Makes a call that a solution need not have written in order to pass.
fn if_written<T>(call: impl FnOnce() -> T) {
    let _ = catch_unwind(AssertUnwindSafe(call));
}

/// Section 1.5.
#[test_kit::test]
fn a_join_loses_no_unacknowledged_message() {
    for newcomer in ["abe", "bob"] {
        let mut bench = Bench::new(topic("orders", 4), |it| it.ack_timeout_ms = 50);
        bench.join("ann");
        bench.publish(20);
        bench.poll("ann", 20);
        bench.join(newcomer);
        sleep_ms(60);
        let situation =
            format!("ann polled 20 messages and acknowledged none, and {newcomer} joined (1.5)");
        expect_delivery(&mut bench, &["ann", newcomer], 0..20, &situation);
    }
}

/// Section 1.3.
#[test_kit::test]
fn every_group_gets_every_message() {
    let mut bench = Bench::new(topic("orders", 3), |_| {});
    let created = bench.broker.create_topic(topic("returns", 1));
    created.expect("creating a second topic should succeed (1.1)");
    let groups = ["billing", "shipping"];
    for group in groups {
        bench.group = id(group);
        bench.join("ann");
        let _ = bench
            .broker
            .join_group(id(group), id("abe"), vec![id("returns")], bench.semantics);
    }
    bench.publish(20);
    for group in groups {
        bench.group = id(group);
        let situation = format!(
            "she joined {groups:?}, in which abe reads another topic, and polled in {group} (1.3)"
        );
        expect_delivery(&mut bench, &["ann"], 0..20, &situation);
    }
}

/// Section 1.8.
#[test_kit::test]
fn only_retention_removes_a_message() {
    let mut config = topic("orders", 1);
    config.retention_ms = Some(3_600_000);
    let mut bench = Bench::new(config.clone(), |it| {
        it.retention_ms = 1;
        it.max_unacked_messages = 10_000;
    });
    bench.join("ann");
    bench.publish(5_000);
    sleep_ms(5);
    let _ = bench.broker.create_topic(config);
    if_written(|| bench.broker.cleanup_expired());
    if_written(|| {
        bench
            .broker
            .seek(&bench.group, &id("ann"), &bench.topic, 0, 9_999)
    });
    let situation = "5,000 messages with an hour's retention, a second create_topic, a clean-up and a seek beyond the end (1.8)";
    expect_delivery(&mut bench, &["ann"], 0..5_000, situation);

    let mut bench = Bench::new(topic("orders", 1), |it| it.retention_ms = 400);
    bench.join("ann");
    bench.publish(3);
    let polled = bench.poll("ann", 1);
    bench.acknowledge("ann", &polled);
    sleep_ms(410);
    if_written(|| bench.broker.cleanup_expired());
    bench.publish(1);
    expect_delivery(
        &mut bench,
        &["ann"],
        3..4,
        "a clean-up of 0 to 2, of which she had read one (1.8)",
    );
}
