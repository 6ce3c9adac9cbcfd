//! Criterion "retention": old messages, and the groups that have not read them.

use testbed::MANY;

use super::Call::{Acknowledge, Cleanup, Create, Join, Nack, Poll, Publish};
use super::progress::{self, Scene};
use super::random_calls::{self, MaxPartitions};
use super::{Bench, NEVER_MS, WEEKS, config, message, topic};
use crate::{BrokerConfig, TopicConfig};

const DROPS_EXPIRED: &str = "A cleanup must drop exactly the messages that are older than the \
    topic's `retention_ms`. (1.12)";

fn with_retention(retention_ms: u64) -> BrokerConfig {
    BrokerConfig {
        retention_ms,
        ack_timeout_ms: NEVER_MS,
        ..config()
    }
}

#[test]
fn a_dead_letter_is_as_old_as_its_arrival_in_its_own_topic() {
    let settings = BrokerConfig {
        max_delivery_attempts: 1,
        ..with_retention(1_000)
    };
    let mut bench = Bench::with(settings, 1, &["c"]);
    bench.run(Publish("t", 1));
    bench.run(Poll("c", 10));
    bench.pass(1_100);
    bench.run(Nack("c", &[("t:0", 0)]));
    bench.run(Cleanup);

    let kept = bench.dead_letters().len();
    bench.check(
        "the number of messages kept in t.dlq",
        kept,
        1,
        "The age of a dead letter counts from its arrival in the dead letter topic. (1.11)",
    );

    bench.pass(1_100);
    bench.expect(
        Cleanup,
        "1 dropped",
        "`cleanup_expired` must drop dead letters too, once they are older than the retention \
         time. (1.12)",
    );
}

#[test]
fn every_group_goes_on_at_the_first_message_that_is_kept() {
    let settings = BrokerConfig {
        ack_timeout_ms: 100,
        max_delivery_attempts: 1,
        ..with_retention(1_000)
    };
    let mut bench = Bench::new(settings);
    bench.run(Create("t", 2));
    for group in ["g", "h", "i"] {
        bench.group = group;
        bench.run(Join("c", &["t"]));
    }
    bench.run(Publish("t", 4));

    // Group g reads nothing, h has everything in flight, and i has acknowledged one message. The
    // timers of dropped messages must not make later ones time out.
    bench.group = "h";
    bench.run(Poll("c", 10));
    bench.group = "i";
    bench.run(Poll("c", 1));
    bench.attempt(Acknowledge("c", &[("t:1", 0)]));
    bench.attempt(Acknowledge("c", &[("t:0", 0)]));

    bench.pass(600);
    bench.run(Publish("t", 1));
    bench.pass(600);
    bench.expect(
        Cleanup,
        "4 dropped",
        "A cleanup drops only messages that are older than the retention time. Here, these are the \
         first two messages of each partition. (1.12)",
    );

    bench.run(Publish("t", 1));
    for group in ["g", "h", "i"] {
        bench.group = group;
        bench.expect(
            Poll("c", 10),
            "t:0 [2], t:1 [2]",
            "After a cleanup has dropped offsets 0 and 1, every group must continue at the first \
             message that is kept. Offsets are never reused. (1.12)",
        );
    }
}

#[test]
fn what_is_dropped_and_what_comes_next_is_as_for_the_reference() {
    let scene = Scene {
        compares_stored: true,
        ..Scene::new(with_retention(500))
    };
    let name = "retention::what_is_dropped_and_what_comes_next_is_as_for_the_reference";
    let runs = 150;
    progress::compare(name, runs, scene, || {
        vec![
            (3, random_calls::publishes()),
            (2, random_calls::publishes_with_few_ids()),
            (4, random_calls::pauses()),
            (4, random_calls::cleanups()),
            (5, random_calls::polls()),
            (5, random_calls::acks(MaxPartitions(1))),
            (1, random_calls::joins()),
        ]
    });
}

#[test]
fn one_cleanup_drops_all_that_is_too_old_with_its_ids() {
    a_retention_of_zero_keeps_nothing();
    a_backlog_is_kept_for_weeks_and_dropped_at_once();
}

fn a_retention_of_zero_keeps_nothing() {
    let mut bench = with_topic_retention(0);
    bench.run(Publish("t", 3));
    bench.pass(20);
    check_cleanup_drops_everything(bench);
}

fn a_backlog_is_kept_for_weeks_and_dropped_at_once() {
    let mut bench = with_topic_retention(WEEKS);
    bench.run(Publish("t", MANY));
    bench.pass(WEEKS - 10);
    bench.expect(Cleanup, "0 dropped", DROPS_EXPIRED);
    bench.pass(20);
    check_cleanup_drops_everything(bench);
}

/// Creates topic t, which overrides the broker's retention.
fn with_topic_retention(retention_ms: u64) -> Bench {
    let mut bench = Bench::new(with_retention(1_000));
    let created = bench.broker.create_topic(TopicConfig {
        retention_ms: Some(retention_ms),
        ..topic("t", 1)
    });
    let call = format!("create_topic(t, retention_ms: {retention_ms})");
    bench.record(&call, &format!("{created:?}"));
    bench
}

/// Checks a broker whose messages have all expired, before and after a cleanup.
fn check_cleanup_drops_everything(mut bench: Bench) {
    let count = bench.published;
    bench.run(Join("c", &["t"]));
    bench.expect(
        Poll("c", 2),
        "t:0 [0, 1]",
        "Old messages are still delivered until `cleanup_expired` is called, since nothing else \
         drops messages. (1.12)",
    );
    bench.expect(Cleanup, &format!("{count} dropped"), DROPS_EXPIRED);

    let again = bench.publish("t", message(&format!("m{}", count - 1)));
    bench.check(
        "the offset of the last publish",
        again.offset,
        count,
        "After a message is dropped, publishing its id again stores a new message at a new offset. \
         (1.12)",
    );
}
