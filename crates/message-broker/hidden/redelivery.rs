//! Criterion "redelivery": when a message is delivered again.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::Call::{Acknowledge, Nack, Poll, Publish};
use super::brokers::Report;
use super::progress::{self, Scene};
use super::random_calls;
use super::{Bench, WEEKS, config};
use crate::{BrokerConfig, Clock, ManualClock};

fn settings() -> BrokerConfig {
    BrokerConfig {
        ack_timeout_ms: 100,
        ..config()
    }
}

#[test]
fn what_is_not_acknowledged_in_time_is_delivered_again() {
    let mut bench = Bench::with(settings(), 1, &["c"]);
    bench.run(Publish("t", 2));
    bench.run(Poll("c", 10));
    for _ in 0..2 {
        bench.pass(110);
        let again = bench.drain("c", 10);
        bench.check(
            &testbed::no_progress("offsets delivered after 110 ms"),
            again,
            "t:0 [0, 1]",
            "The broker must redeliver messages that are not acknowledged within `ack_timeout_ms`, \
             here 100. (1.9)",
        );
    }
}

#[test]
fn the_time_counts_from_the_latest_delivery() {
    a_redelivery_restarts_the_timer();
    the_timeout_may_be_zero_or_weeks();
}

fn a_redelivery_restarts_the_timer() {
    let mut bench = Bench::with(settings(), 1, &["c"]);
    bench.run(Publish("t", 4));
    for _ in 0..4 {
        bench.run(Poll("c", 1));
    }

    bench.pass(60);
    bench.run(Nack("c", &[("t:0", 1)]));
    bench.run(Poll("c", 10));
    bench.run(Acknowledge("c", &[("t:0", 0)]));

    for (expected, age) in [("nothing", 60), ("t:0 [1, 2, 3]", 120)] {
        bench.pass(60);
        bench.expect(
            Poll("c", 10),
            expected,
            &format!(
                "`ack_timeout_ms`, here 100, counts from the latest delivery of the oldest \
                 unacknowledged message. Offset 1 was last delivered {age} ms ago. (1.9)"
            ),
        );
    }
}

fn the_timeout_may_be_zero_or_weeks() {
    // The message is still in flight after `early` ms, and overdue another `late` ms later.
    for (ack_timeout_ms, early, late) in [(1_500, 1_490, 20), (WEEKS, WEEKS - 50, 100), (0, 0, 10)]
    {
        let settings = BrokerConfig {
            ack_timeout_ms,
            ..config()
        };
        let mut bench = Bench::with(settings, 1, &["c"]);
        let rule = format!(
            "An unacknowledged message must be redelivered once `ack_timeout_ms`, here \
             {ack_timeout_ms}, has passed, and not before. (1.9)"
        );
        bench.run(Publish("t", 1));
        bench.run(Poll("c", 10));
        if early > 0 {
            bench.pass(early);
            bench.expect(Poll("c", 10), "nothing", &rule);
        }
        bench.pass(late);
        bench.expect(Poll("c", 10), "t:0 [0]", &rule);
    }
}

#[test]
fn a_manual_clock_moves_only_when_it_is_told_to() {
    let clock = ManualClock::new();
    let start = clock.now();
    // The system clock moves on; the manual one must not.
    while Instant::now() <= start {
        std::hint::spin_loop();
    }

    let hour = Duration::from_secs(3_600);
    clock.advance(hour);
    clock.advance(hour);
    let moved = clock.now() - start;
    assert!(
        moved == 2 * hour,
        "a ManualClock moved by {moved:?} after two calls of advance(1 h), expected 2 h. Only \
         `advance` may move a manual clock. (1.2)"
    );

    concurrent_advances_add_up(Arc::new(clock));
}

fn concurrent_advances_add_up(clock: Arc<ManualClock>) {
    let start = clock.now();
    let step = Duration::new(600, 1);
    let shared = Arc::clone(&clock);
    let rule = "Threads may share a `ManualClock`, and every call of `advance` must move it, even \
                when two calls run at the same time. (1.2)";
    let [first, second] = testbed::race("advance()", 2_000, rule, move |_, _| shared.advance(step));
    testbed::check_eq(
        &format!(
            "the time that two threads added with {} calls of advance({step:?})",
            first + second
        ),
        clock.now() - start,
        step * (first + second) as u32,
        rule,
    );
}

#[test]
fn what_comes_back_is_what_the_reference_delivers_again() {
    let scene = Scene {
        compares_answers: true,
        ..Scene::new(settings())
    };
    let name = "redelivery::what_comes_back_is_what_the_reference_delivers_again";
    progress::compare(name, 200, scene, || {
        vec![
            random_calls::publish(3),
            random_calls::poll(4),
            random_calls::report(3, Report::Acknowledge, 2),
            random_calls::report(3, Report::Nack, 3),
            random_calls::pass_and_poll(2),
            random_calls::work(5),
            random_calls::report(1, Report::Commit, 2),
            random_calls::rebalance(1),
        ]
    });
}
