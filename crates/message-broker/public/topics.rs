//! Topics, publishing and retention.

use std::time::Duration;

use super::{broker, broker_with_clock, id, join, make_message, offsets, publish, topic};
use crate::{BrokerConfig, BrokerError, TopicConfig};

/// Section 1.3.
#[test_kit::test]
fn there_is_nothing_to_publish_to_without_a_topic() {
    let mut broker = broker(BrokerConfig::default(), "test", 0, &[]);
    assert_eq!(
        broker.list_topics(),
        ["test"],
        "the broker should list the one topic that was created"
    );
    assert_eq!(
        broker.stats().total_partitions,
        4,
        "a topic that asks for 0 partitions should get `default_partitions`"
    );
    let refused = broker.publish(&id("other"), make_message("hello"));
    assert!(
        matches!(&refused, Err(BrokerError::TopicNotFound(name)) if name == "other"),
        "expected `TopicNotFound` with the name of the unknown topic, \"other\"; got {refused:?}"
    );
}

/// Section 1.12.
#[test_kit::test]
fn old_messages_are_dropped() {
    let (mut broker, clock) = broker_with_clock(BrokerConfig::default(), 1);
    let short = TopicConfig {
        retention_ms: Some(0),
        ..topic("short", 1)
    };
    broker
        .create_topic(short)
        .expect("creating a topic with a new name should succeed");
    publish(&mut broker, "short", 3);
    clock.advance(Duration::from_millis(2));
    assert_eq!(
        broker.cleanup_expired(),
        3,
        "all three messages should be dropped: they are older than the topic's retention of 0 ms"
    );
    publish(&mut broker, "short", 1);
    join(&mut broker, "ann", "short");
    assert_eq!(
        offsets(&mut broker, "ann"),
        [3],
        "the next message should have offset 3, although offsets 0 to 2 are gone"
    );
}

/// Section 1.4, hint 3. The producer got no response, and publishes the same message again.
#[test_kit::test]
fn a_retried_order_is_stored_once() {
    let mut broker = broker(BrokerConfig::default(), "t", 1, &[]);
    let order = make_message("green tea");
    let places = [order.clone(), make_message("green tea"), order].map(|message| {
        let stored = broker.publish(&id("t"), message);
        stored
            .expect("publishing should succeed, even for a known id")
            .offset
    });
    assert_eq!(
        places,
        [0, 1, 0],
        "a new id should get the next offset, and a repeated id the offset of its first publish"
    );
}

/// Section 1.4, hint 2.
#[test_kit::test]
fn a_batch_whose_third_order_is_too_large_stores_nothing() {
    let config = BrokerConfig {
        max_message_size: 10,
        ..Default::default()
    };
    let mut broker = broker(config, "t", 1, &[]);
    let batch = ["green", "black", "a whole chest of tea"].map(make_message);
    let refused = broker.publish_batch(&id("t"), batch.to_vec());
    assert!(
        matches!(refused, Err(BrokerError::MessageTooLarge { .. })),
        "expected `MessageTooLarge` for a batch with 20 bytes in one message; got {refused:?}"
    );
    assert_eq!(
        broker.stats().total_messages,
        0,
        "the two messages before the large one should not be stored either"
    );
}

/// Section 1.4.
#[test_kit::test]
fn messages_without_a_key_take_turns() {
    let mut broker = broker(BrokerConfig::default(), "t", 3, &[]);
    let mut partitions = ["a", "b", "c"].map(|payload| {
        let stored = broker.publish(&id("t"), make_message(payload));
        stored.expect("publishing should succeed").partition
    });
    partitions.sort_unstable();
    assert_eq!(
        partitions,
        [0, 1, 2],
        "three messages without a key should go to the three partitions, one to each"
    );
}

/// Section 1.4, hint 1.
#[test_kit::test]
fn the_hash_of_a_key_picks_its_partition() {
    let mut broker = broker(BrokerConfig::default(), "keyed", 4, &[]);
    let mut message = make_message("hello");
    message.key = Some(b"user123".to_vec());
    assert_eq!(
        broker
            .publish(&id("keyed"), message)
            .ok()
            .map(|it| it.partition),
        Some(2),
        "the partition should be the FNV-1a hash of user123, 0x40becaa4c4442a06, modulo 4"
    );
}
