//! Criterion "redelivery": when a message is delivered again, and the `ManualClock` with which
//! users test their timeouts.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::Call::{Acknowledge, Nack, Poll, Publish};
use super::progress::{self, Scene, Weighted};
use super::random_calls::{self, MaxPartitions};
use super::{Bench, WEEKS, config};
use crate::{BrokerConfig, Clock, ManualClock};

/// How far the tests stay from a deadline, whose exact millisecond is not graded.
const MARGIN_MS: u64 = 10;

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
        // A redelivery that is merely late breaks no essential rule.
        bench.pass(1_010);
        let again = bench.drain("c", 10);
        bench.check(
            &testbed::no_progress("offsets delivered after 1,010 ms"),
            again,
            "t:0 [0, 1]",
            "The broker must redeliver messages that are not acknowledged within `ack_timeout_ms`, \
             here 100. (1.9)",
        );
    }
}

/// Checks when the timer of a delivery starts, and how long it runs.
#[test]
fn the_time_counts_from_the_latest_delivery() {
    a_redelivery_restarts_the_timer();
    // The timeout must be neither rounded to seconds nor truncated to 32 bits.
    the_timer_runs_for(1_500);
    the_timer_runs_for(WEEKS);
    a_timer_of_zero_expires_at_once();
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

    let rule = "`ack_timeout_ms`, here 100, counts from the latest delivery of the oldest \
                unacknowledged message, which is offset 1. (1.9)";
    bench.pass(60);
    bench.expect(Poll("c", 10), "nothing", rule);
    bench.pass(60);
    bench.expect(Poll("c", 10), "t:0 [1, 2, 3]", rule);
}

fn with_one_in_flight(ack_timeout_ms: u64) -> Bench {
    let settings = BrokerConfig {
        ack_timeout_ms,
        ..config()
    };
    let mut bench = Bench::with(settings, 1, &["c"]);
    bench.run(Publish("t", 1));
    bench.run(Poll("c", 10));
    bench
}

fn the_timer_runs_for(ack_timeout_ms: u64) {
    let mut bench = with_one_in_flight(ack_timeout_ms);
    let rule = format!(
        "An unacknowledged message must be redelivered once `ack_timeout_ms`, here \
         {ack_timeout_ms}, has passed, and not before. (1.9)"
    );
    bench.pass(ack_timeout_ms - MARGIN_MS);
    bench.expect(Poll("c", 10), "nothing", &rule);
    bench.pass(2 * MARGIN_MS);
    bench.expect(Poll("c", 10), "t:0 [0]", &rule);
}

fn a_timer_of_zero_expires_at_once() {
    let mut bench = with_one_in_flight(0);
    bench.pass(MARGIN_MS);
    let rule = "An `ack_timeout_ms` of 0 does not turn redelivery off. (1.9)";
    bench.expect(Poll("c", 10), "t:0 [0]", rule);
}

/// A manual clock moves by exactly the sum of its advances.
#[test]
fn a_manual_clock_moves_only_when_it_is_told_to() {
    real_time_does_not_move_a_manual_clock();
    concurrent_advances_add_up();
}

fn real_time_does_not_move_a_manual_clock() {
    let clock = ManualClock::new();
    let start = clock.now();
    // The system clock moves on; the manual one must not.
    let system_start = Instant::now();
    while Instant::now() == system_start {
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
}

fn concurrent_advances_add_up() {
    const ROUNDS: usize = 2_000;

    let clock = Arc::new(ManualClock::new());
    let start = clock.now();
    // The extra nanosecond reveals a clock that rounds its steps.
    let step = Duration::new(600, 1);
    let shared = Arc::clone(&clock);
    let rule = "Threads may share a `ManualClock`, and every call of `advance` must move it, even \
                when two calls run at the same time. (1.2)";

    let calls_per_thread =
        testbed::race("advance()", ROUNDS, rule, move |_, _| shared.advance(step));
    let calls: usize = calls_per_thread.iter().sum();
    testbed::check_eq(
        &format!("the time that two threads added with {calls} calls of advance({step:?})"),
        clock.now() - start,
        step * calls as u32,
        rule,
    );
}

/// Both brokers redeliver the same messages after random nacks and timeouts.
#[test]
fn what_comes_back_is_what_the_reference_delivers_again() {
    let scene = Scene {
        compares_answers: true,
        ..Scene::solo(settings())
    };
    let name = "redelivery::what_comes_back_is_what_the_reference_delivers_again";
    let runs = 130;
    progress::compare(name, runs, scene, nacks_and_timeouts);
}

/// A new generation ends the timers and deliveries of all members.
#[test]
fn nothing_times_out_or_is_settled_after_a_rebalance() {
    let scene = Scene {
        compares_answers: true,
        ..Scene::new(settings())
    };
    let name = "redelivery::nothing_times_out_or_is_settled_after_a_rebalance";
    let runs = 70;
    progress::compare(name, runs, scene, || {
        let mut kinds = nacks_and_timeouts();
        kinds.extend([(2, random_calls::rebalances()), (2, random_calls::joins())]);
        kinds
    });
}

fn nacks_and_timeouts() -> Vec<Weighted> {
    vec![
        (3, random_calls::publishes()),
        (4, random_calls::polls()),
        (3, random_calls::acks(MaxPartitions(2))),
        (3, random_calls::nacks(MaxPartitions(3))),
        (2, random_calls::pauses_then_polls()),
        (5, random_calls::rounds_of_work()),
        (1, random_calls::commits(MaxPartitions(2))),
    ]
}
