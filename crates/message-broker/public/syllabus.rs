//! The scenarios of the syllabus, and the helpers that other tests share with them.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use super::{id, topic};
use crate::{
    BrokerConfig, ConsumedMessage, DeliverySemantics, Message, MessageBroker, Offset, PartitionId,
    TopicId,
};

pub(crate) fn make_message(payload: &str) -> Message {
    Message {
        id: uuid::Uuid::new_v4().to_string(),
        key: None,
        payload: payload.as_bytes().to_vec(),
        headers: HashMap::new(),
        timestamp: Instant::now(),
    }
}

/// A broker with one topic, and consumers in one group with at-least-once delivery.
pub(crate) fn broker(
    config: BrokerConfig,
    name: &str,
    partitions: u32,
    consumers: &[&str],
) -> MessageBroker {
    let mut broker = MessageBroker::new(config);
    create(&mut broker, name, partitions);
    for consumer in consumers {
        join(&mut broker, consumer, name);
    }
    broker
}

pub(crate) fn create(broker: &mut MessageBroker, name: &str, partitions: u32) {
    let created = broker.create_topic(topic(name, partitions));
    created.expect("creating a topic with a new name should succeed");
}

pub(crate) fn join(broker: &mut MessageBroker, consumer: &str, topic: &str) {
    let semantics = DeliverySemantics::AtLeastOnce;
    let joined = broker.join_group(id("group"), id(consumer), vec![id(topic)], semantics);
    joined.expect("joining a group for an existing topic should succeed");
}

pub(crate) fn publish(broker: &mut MessageBroker, topic: &str, count: usize) {
    for number in 0..count {
        let message = make_message(&format!("msg{number}"));
        broker
            .publish(&id(topic), message)
            .expect("publishing to an existing topic should succeed");
    }
}

pub(crate) fn poll(broker: &mut MessageBroker, consumer: &str, max: usize) -> Vec<ConsumedMessage> {
    let polled = broker.poll(&id("group"), &id(consumer), max, Duration::from_millis(10));
    polled.expect("the poll of a member that has room for messages should succeed")
}

/// An offset of partition 0.
pub(crate) fn at(topic: &str, offset: Offset) -> HashMap<(TopicId, PartitionId), Offset> {
    HashMap::from([((id(topic), 0), offset)])
}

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
    let places: [_; 10] = std::array::from_fn(|number| {
        let mut message = make_message(&format!("msg{number}"));
        message.key = Some(b"user123".to_vec());
        let result = broker.publish(&id("keyed"), message);
        let place = result.expect("publishing to an existing topic should succeed");
        (place.partition, place.offset)
    });
    assert_eq!(
        places,
        std::array::from_fn(|offset| (places[0].0, offset as u64)),
        "ten messages with one key should get the same partition, and consecutive offsets"
    );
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

    let counts = ["consumer1", "consumer2"].map(|member| poll(&mut broker, member, 100).len());
    assert!(
        counts[0] + counts[1] == 100 && !counts.contains(&0),
        "each member should own one partition, and together they should get all 100 messages; got {counts:?}"
    );
}

/// Section 1.9, hint 1.
#[test_kit::test]
fn what_is_not_acknowledged_in_time_is_delivered_again() {
    let config = BrokerConfig {
        ack_timeout_ms: 50,
        ..Default::default()
    };
    let mut broker = broker(config, "alo", 1, &["consumer"]);
    let sent = broker.publish(&id("alo"), make_message("hello"));
    let sent = sent.expect("publishing to an existing topic should succeed");
    for when in ["in the first poll", "again after `ack_timeout_ms`"] {
        let polled = poll(&mut broker, "consumer", 10);
        let ids: Vec<_> = polled.iter().map(|it| &it.message.id).collect();
        assert_eq!(
            ids,
            [&sent.message_id],
            "the message should be delivered {when}, with its id"
        );
        std::thread::sleep(Duration::from_millis(60));
    }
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
