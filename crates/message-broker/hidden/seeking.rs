//! Criterion "seeking": moving to another offset of a partition.

use super::Call::{Acknowledge, Cleanup, Join, Poll, Publish, Seek};
use super::progress::{self, Scene};
use super::random_calls::{self, MaxPartitions};
use super::{Bench, config};
use crate::BrokerConfig;

const LONG_AFTER_ACK_TIMEOUT_MS: u64 = 1_000_000;

/// Sets up two partitions in which offsets 0 to 2 have been dropped, and 3 to 6 are kept.
fn after_cleanup() -> Bench {
    let settings = BrokerConfig {
        retention_ms: 1_000,
        ..config()
    };
    let mut bench = Bench::with(settings, 2, &["c"]);
    bench.run(Publish("t", 6));
    bench.pass(1_100);
    bench.run(Publish("t", 8));
    bench.run(Cleanup);
    bench.run(Join("c", &["t"]));
    bench
}

#[test]
fn a_seek_out_of_range_is_refused() {
    seeks_outside_the_log_change_nothing();
    both_ends_of_the_log_are_in_range();
}

fn seeks_outside_the_log_change_nothing() {
    let mut bench = after_cleanup();
    for to in [2, 8, u64::MAX] {
        bench.expect(
            Seek("c", "t:0", to),
            "InvalidOffset",
            "A seek may go either to a message that is kept (here offsets 3 to 6) or to the end of \
             the partition (here offset 7). The broker must refuse any other offset. (1.13)",
        );
    }

    // A broker may return any error that applies.
    let errors = [
        "TopicNotFound",
        "PartitionNotFound",
        "ConsumerNotRegistered",
        "InvalidOffset",
    ];
    let rule = "The broker must refuse a seek in a partition that does not exist. (1.15)";
    bench.expect_one_of(Seek("c", "x:0", 0), &errors, rule);
    bench.expect_one_of(Seek("c", "t:2", 0), &errors[1..], rule);

    let delivered = bench.drain("c", 100);
    bench.check(
        "offsets delivered after the refused seeks",
        delivered,
        "t:0 [3, 4, 5, 6], t:1 [3, 4, 5, 6]",
        "A refused seek must leave the position unchanged. (1.13)",
    );
}

fn both_ends_of_the_log_are_in_range() {
    let mut bench = after_cleanup();
    bench.drain("c", 100);

    let [group, consumer, topic] = ["g", "c", "t"].map(super::id);
    let first = bench.broker.seek_to_beginning(&group, &consumer, &topic, 0);
    let end = bench.broker.seek_to_end(&group, &consumer, &topic, 1);
    bench.record(
        "c: seek_to_beginning(t:0), seek_to_end(t:1)",
        &format!("{first:?}, {end:?}"),
    );

    bench.run(Publish("t", 2));
    bench.expect(
        Poll("c", 100),
        "t:0 [3, 4, 5, 6, 7], t:1 [7]",
        "`seek_to_beginning` moves to the first message that is kept, and `seek_to_end` moves to \
         the end of the partition. (1.13)",
    );
    bench.expect(
        Seek("c", "t:0", 8),
        "Ok",
        "A seek may name the end of the partition, which is now offset 8. (1.13)",
    );
}

#[test]
fn a_seek_concerns_one_partition_and_starts_afresh_there() {
    let mut bench = Bench::with(config(), 2, &["c"]);
    bench.run(Publish("t", 14));
    bench.drain("c", 100);
    bench.run(Seek("c", "t:0", 6));
    bench.run(Acknowledge("c", &[("t:1", 5)]));
    bench.check(
        "the committed offset of t:1",
        bench.committed(1),
        6,
        "A seek affects only one partition. The seek was in t:0, so the messages of t:1 are still \
         in flight and can be acknowledged. (1.13)",
    );

    bench.pass(LONG_AFTER_ACK_TIMEOUT_MS);
    let delivered = bench.drain("c", 100);
    bench.check(
        "offsets delivered after ack_timeout_ms",
        delivered,
        "t:0 [6], t:1 [6]",
        "After a seek, no message of that partition is in flight, so offsets 0 to 5 of t:0 must \
         not time out. (1.13)",
    );
}

#[test]
fn what_is_read_again_after_a_seek_back_is_acknowledged_like_anything_else() {
    let mut bench = Bench::with(config(), 1, &["c"]);
    bench.run(Publish("t", 7));
    bench.drain("c", 100);
    bench.run(Acknowledge("c", &[("t:0", 6)]));
    bench.run(Seek("c", "t:0", 3));
    bench.run(Poll("c", 2));
    bench.run(Acknowledge("c", &[("t:0", 4)]));

    bench.pass(LONG_AFTER_ACK_TIMEOUT_MS);
    let delivered = bench.drain("c", 100);
    bench.check(
        "offsets delivered after ack_timeout_ms",
        delivered,
        "t:0 [5, 6]",
        "After a seek back, the consumer can acknowledge the messages that it reads again. Offsets \
         3 and 4 were acknowledged, so they must not time out. (1.13)",
    );
}

#[test]
fn every_seek_ends_where_that_of_the_reference_ends() {
    let settings = BrokerConfig {
        ack_timeout_ms: 100,
        ..config()
    };
    let scene = Scene {
        compares_answers: true,
        compares_committed: true,
        ..Scene::new(settings)
    };
    let name = "seeking::every_seek_ends_where_that_of_the_reference_ends";
    let runs = 150;
    progress::compare(name, runs, scene, || {
        vec![
            (3, random_calls::publishes()),
            (4, random_calls::polls()),
            (5, random_calls::seeks()),
            (2, random_calls::acks(MaxPartitions(2))),
            (2, random_calls::commits(MaxPartitions(2))),
            (1, random_calls::nacks(MaxPartitions(1))),
            (4, random_calls::rounds_of_work()),
            (1, random_calls::joins()),
        ]
    });
}
