//! The scenarios of the syllabus.

use std::sync::Arc;
use std::time::Duration;

use super::{at, broker, id, join, make_message, poll, publish, topic};
use crate::{BrokerConfig, DeliverySemantics, ManualClock, MessageBroker};

/// Section 1.5, hint 2.
#[test_kit::test]
fn a_message_that_is_published_is_consumed() {
    let mut broker = broker(BrokerConfig::default(), "test", 1, &[]);
    let group = id("group1");
    let consumer = id("consumer1");
    let semantics = DeliverySemantics::AtLeastOnce;
    broker
        .join_group(group.clone(), consumer.clone(), vec![id("test")], semantics)
        .expect("joining a group for an existing topic should succeed");
    broker
        .publish(&id("test"), make_message("hello"))
        .expect("publishing to an existing topic should succeed");

    let messages = broker
        .poll(&group, &consumer, 10, Duration::from_millis(100))
        .expect("the poll of a member should succeed");
    assert_eq!(
        messages.len(),
        1,
        "the poll should deliver the one message that was published"
    );
    assert_eq!(
        messages[0].message.payload, b"hello",
        "the payload should arrive as it was published"
    );
}

/// Section 1.4, hint 1.
#[test_kit::test]
fn messages_with_one_key_go_to_one_partition() {
    let mut broker = broker(BrokerConfig::default(), "keyed", 4, &[]);
    for i in 0..10 {
        let mut message = make_message(&format!("msg{i}"));
        message.key = Some(b"user123".to_vec());
        let result = broker
            .publish(&id("keyed"), message)
            .expect("publishing to an existing topic should succeed");
        assert_eq!(
            result.offset, i,
            "each message should get the next offset of its partition"
        );
        assert_eq!(
            result.partition, 2,
            "the partition should be the FNV-1a hash of user123, 0x40becaa4c4442a06, modulo 4"
        );
    }
}

/// Section 1.6, hint 1.
#[test_kit::test]
fn the_members_of_a_group_share_the_messages() {
    let config = BrokerConfig::default();
    let mut broker = broker(config, "distributed", 2, &["consumer1", "consumer2"]);
    for i in 0..100 {
        let mut message = make_message(&format!("msg{i}"));
        message.key = Some(format!("key{i}").into_bytes());
        broker
            .publish(&id("distributed"), message)
            .expect("publishing to an existing topic should succeed");
    }

    let first = poll(&mut broker, "consumer1", 100);
    let second = poll(&mut broker, "consumer2", 100);
    assert_eq!(
        first.len() + second.len(),
        100,
        "the two members together should get each of the 100 messages once: each partition has one \
         owner"
    );
}

/// Section 1.9, hint 1.
#[test_kit::test]
fn what_is_not_acknowledged_in_time_is_delivered_again() {
    let clock = Arc::new(ManualClock::new());
    let config = BrokerConfig {
        ack_timeout_ms: 50,
        ..Default::default()
    };
    let mut broker = MessageBroker::with_clock(config, clock.clone());
    broker
        .create_topic(topic("alo", 1))
        .expect("creating a topic with a new name should succeed");
    join(&mut broker, "consumer", "alo");
    publish(&mut broker, "alo", 1);

    let first = poll(&mut broker, "consumer", 10);
    assert_eq!(
        first.len(),
        1,
        "the first poll should deliver the one message that was published"
    );
    assert_eq!(
        poll(&mut broker, "consumer", 10).len(),
        0,
        "the message should not be delivered again yet: it is in flight"
    );

    clock.advance(Duration::from_millis(60));
    let second = poll(&mut broker, "consumer", 10);
    assert_eq!(
        second.len(),
        1,
        "the message should be delivered again: `ack_timeout_ms` has passed without an \
         acknowledgement"
    );
    assert_eq!(
        second[0].message.id, first[0].message.id,
        "a redelivered message should keep its id, so that a consumer can recognise it"
    );
}

/// Section 1.13.
#[test_kit::test]
fn everything_comes_again_after_a_seek_to_the_beginning() {
    let mut broker = broker(BrokerConfig::default(), "seekable", 1, &["consumer"]);
    publish(&mut broker, "seekable", 5);
    assert_eq!(
        poll(&mut broker, "consumer", 10).len(),
        5,
        "the first poll should deliver all five messages"
    );
    broker
        .acknowledge(&id("group"), &id("consumer"), at("seekable", 4))
        .expect("the owner should be able to acknowledge a delivered message");

    let sought = broker.seek_to_beginning(&id("group"), &id("consumer"), &id("seekable"), 0);
    sought.expect("the owner should be able to seek in its partition");
    assert_eq!(
        poll(&mut broker, "consumer", 10).len(),
        5,
        "all five messages should come again after the seek, although they were acknowledged"
    );
}
