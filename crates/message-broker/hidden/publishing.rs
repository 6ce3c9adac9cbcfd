//! Criterion "publishing": partitions, ids, sizes and batches.

use std::collections::BTreeSet;

use testbed::{MANY, check_eq, check_items};

use super::Call::{Cleanup, Create, Join, Poll};
use super::brokers::compare;
use super::random_publishes::{LIMIT, SETUP, World, actions, publishes};
use super::{Bench, WEEKS, config, id, message, topic};
use crate::{
    BrokerConfig, DeliverySemantics, Message, Offset, PartitionId, PublishResult, TopicConfig,
};

const MIB: usize = 1 << 20;
const HASH_RULE: &str = "A message with a key goes to the partition given by the key's 64-bit \
    FNV-1a hash, modulo the number of partitions. (1.4)";
const HASH_OF_FOOBAR: u64 = 0x8594_4171_f739_67e8;

/// Keys with their partition among 7 and among 64, computed by another implementation.
const KNOWN_PARTITIONS: [(&[u8], u32, u32); 5] = [
    (b"a", 5, 12),
    (b"foobar", 6, 40),
    (b"user123", 3, 6),
    (b"\xff\x00", 0, 42),
    (&[7; 5_000], 5, 13),
];

fn keyed(name: &str, key: &[u8]) -> Message {
    Message {
        key: Some(key.to_vec()),
        ..message(name)
    }
}

#[test]
fn a_key_chooses_its_partition_by_its_hash() {
    for (key, of_7, of_64) in KNOWN_PARTITIONS {
        check_partition(key, 7, of_7);
        check_partition(key, 64, of_64);
    }
    check_partition(b"foobar", 1_000, (HASH_OF_FOOBAR % 1_000) as u32);
}

#[track_caller]
fn check_partition(key: &[u8], partitions: u32, expected: u32) {
    let mut bench = Bench::new(config());
    bench.run(Create("t", partitions));
    let stored = bench.publish("t", keyed("m", key));

    let text = key.escape_ascii().to_string();
    let what = format!("the partition of key {text:.12} ({} bytes)", key.len());
    bench.check(&what, stored.partition, expected, HASH_RULE);
}

fn with_size_limit() -> BrokerConfig {
    BrokerConfig {
        max_message_size: LIMIT,
        ..config()
    }
}

fn sized(name: &str, size: usize) -> Message {
    Message {
        payload: vec![0; size],
        ..message(name)
    }
}

#[test]
fn each_message_is_stored_where_the_reference_stores_it() {
    let name = "publishing::each_message_is_stored_where_the_reference_stores_it";
    let runs = 80;
    compare(name, runs, with_size_limit(), SETUP, publishes, World::new);
}

#[test]
fn each_message_is_delivered_as_it_was_published() {
    let name = "publishing::each_message_is_delivered_as_it_was_published";
    let runs = 40;
    compare(name, runs, with_size_limit(), SETUP, actions, World::new);
}

/// Each topic has its own turns, which batches follow too, and a refused message uses none.
#[test]
fn messages_without_a_key_go_to_each_partition_in_turn() {
    let mut bench = Bench::with(with_size_limit(), 3, &[]);
    bench.run(Create("u", 2));
    let mut in_t = Vec::new();
    let mut in_u = Vec::new();
    // This many rounds overflow an 8-bit counter.
    for round in 0..300 {
        let [a, b, c, d, e] = ["a", "b", "c", "d", "e"].map(|name| format!("{name}{round}"));
        in_t.push(bench.publish("t", message(&a)).partition);
        let oversized = bench.broker.publish(&id("t"), sized(&b, LIMIT + 1));
        in_t.extend(oversized.map(|it| it.partition));
        let batch = bench
            .broker
            .publish_batch(&id("t"), vec![message(&c), message(&d)]);
        in_t.extend(batch.unwrap_or_default().iter().map(|it| it.partition));
        in_u.push(bench.publish("u", message(&e)).partition);
    }
    check_turns("t", &in_t, 3);
    check_turns("u", &in_u, 2);
}

/// A round may visit the partitions in any order.
#[track_caller]
fn check_turns(topic: &str, partitions: &[PartitionId], count: usize) {
    for round in partitions.chunks_exact(count) {
        check_eq(
            &format!(
                "the number of partitions of {topic} reached by {count} consecutive messages \
                 without a key, which went to {round:?} (the test repeats: a message to t, one \
                 that is too large, a batch of two, and a message to u)"
            ),
            round.iter().collect::<BTreeSet<_>>().len(),
            count,
            "Messages without a key must go to each partition of their topic in turn \
             (round-robin). (1.4)",
        );
    }
}

#[test]
fn a_large_batch_is_stored_whole_and_once() {
    let settings = BrokerConfig {
        retention_ms: 2 * WEEKS,
        ..config()
    };
    let mut bench = Bench::with(settings, 1, &[]);

    // The ids differ only after a long prefix, in case the broker truncates them.
    let prefix = "m".repeat(300);
    let batch: Vec<Message> = (0..MANY)
        .map(|number| message(&format!("{prefix}{number}")))
        .collect();

    one_oversized_message_spoils_the_batch(&mut bench, &batch);
    let stored = publish_whole(&mut bench, &batch);
    ids_are_remembered_for_weeks(&mut bench, &batch, &stored);
}

fn one_oversized_message_spoils_the_batch(bench: &mut Bench, batch: &[Message]) {
    let large = Message {
        payload: vec![0; MIB],
        ..keyed("large", b"key")
    };
    let refused = bench
        .broker
        .publish_batch(&id("t"), [batch, &[large]].concat());

    let call = format!("a batch of {MANY} valid messages and one that is too large");
    let rule = "The broker must store a batch either whole or not at all. (1.4)";
    check_eq(
        &format!("the error for {call}"),
        refused.err().map(|error| error.to_string()),
        Some(format!("Message too large: {} > {MIB}", MIB + "key".len())),
        rule,
    );
    let next = bench.publish("t", message("next")).offset;
    check_eq(&format!("the next offset after {call}"), next, 0, rule);
}

fn publish_whole(bench: &mut Bench, batch: &[Message]) -> Vec<PublishResult> {
    let result = bench.broker.publish_batch(&id("t"), batch.to_vec());
    check_eq(
        &format!("the error for a batch of {MANY} small messages with long ids"),
        result.as_ref().err().map(ToString::to_string),
        None,
        "The broker must accept a batch whose messages are all within the size limit. (1.4)",
    );

    let stored = result.unwrap_or_default();
    let offsets: Vec<Offset> = stored.iter().map(|it| it.offset).collect();
    let expected: Vec<Offset> = (1..=MANY as Offset).collect();
    check_items(
        "the offsets of a batch with long ids, in a partition that has one message",
        &offsets,
        &expected,
        "Each message with a new id gets the next offset of its partition. (1.4)",
    );
    bench.record(&format!("publish_batch() of {MANY} messages"), "Ok");
    stored
}

fn ids_are_remembered_for_weeks(bench: &mut Bench, batch: &[Message], stored: &[PublishResult]) {
    bench.semantics = DeliverySemantics::AtMostOnce;
    if bench.attempt_if_implemented(Join("c", &["t"])) {
        bench.attempt_if_implemented(Poll("c", MANY));
    }
    bench.pass(WEEKS);
    bench.attempt_if_implemented(Cleanup);
    for number in [0, MANY / 2, MANY - 1] {
        let first = &stored[number];
        let again = bench.publish("t", batch[number].clone());
        bench.check(
            &format!("the partition and offset returned when message {number} is published again"),
            format!("{}:{} [{}]", again.topic, again.partition, again.offset),
            format!("t:{} [{}]", first.partition, first.offset),
            "As long as a message is kept, publishing its id again must return the partition and \
             offset of the first copy. (1.4)",
        );
    }
}

#[test]
fn a_size_limit_may_be_zero_or_large() {
    for limit in [0, 3 * MIB] {
        let mut bench = Bench::new(config());
        let _ = bench.broker.create_topic(TopicConfig {
            max_message_size: Some(limit),
            ..topic("t", 1)
        });
        let sizes = [("a", limit), ("b", limit + 1), ("c", limit)];
        let offsets = sizes.map(|(name, size)| {
            let stored = bench.broker.publish(&id("t"), sized(name, size));
            stored.ok().map(|it| it.offset)
        });
        check_eq(
            &format!(
                "the offsets of messages with {limit}, {} and {limit} bytes",
                limit + 1
            ),
            offsets,
            [Some(0), None, Some(1)],
            &format!(
                "The broker must accept messages up to the topic's `max_message_size`, here \
                 {limit}, and refuse larger ones. (1.4)"
            ),
        );
    }
}
