//! Topics, publishing and retention.

use std::sync::Arc;
use std::time::Duration;

use super::{broker, id, make_message, publish, topic};
use crate::{BrokerConfig, BrokerError, ManualClock, MessageBroker, TopicConfig};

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
    let clock = Arc::new(ManualClock::new());
    let mut broker = MessageBroker::with_clock(BrokerConfig::default(), clock.clone());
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
