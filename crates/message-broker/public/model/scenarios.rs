//! Ways to lose a message that the random runs do not reach.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use super::client::{
    POLL_TIMEOUT, TestClock, config, id, if_implemented, join, message, read_all, topic,
};
use crate::{BrokerConfig, DeliverySemantics, Message, MessageBroker};

/// Only an equal id makes a message a duplicate.
pub fn similar_messages_all_arrive() -> Result<(), String> {
    // These ids collide if a broker trims, truncates or parses them, or ignores case or order.
    let long = "x".repeat(300);
    let ids = ["a", "A", "a ", "", "ab", "ba", "1", "01", &long, &long[1..]];
    let mut broker = new_broker();
    for name in ids {
        let keyed = Message {
            key: Some(Vec::new()),
            payload: Vec::new(),
            ..message(name)
        };
        _ = broker.publish(&id("t"), keyed);
    }

    let delivered = read_messages(&mut broker, "t");
    match ids
        .iter()
        .find(|name| delivered.iter().all(|it| it.id != **name))
    {
        Some(lost) => Err(format!(
            "messages with empty keys and payloads, and with similar but distinct ids, should all \
             be delivered, but the one with id {lost:?} is lost (1.4, 1.14)"
        )),
        None => Ok(()),
    }
}

pub fn a_large_batch_is_all_or_nothing() -> Result<(), String> {
    // The batch is larger than a chunk of 1,000 or 1,024 messages.
    const COUNT: usize = 1_100;

    for last_size in [0, 2 * config().max_message_size] {
        let mut broker = new_broker();
        let mut batch: Vec<_> = (0..COUNT).map(|n| message(&n.to_string())).collect();
        batch[COUNT - 1].payload = vec![0; last_size];
        let result = broker.publish_batch(&id("t"), batch).map(drop);

        let expected = if result.is_ok() { COUNT } else { 0 };
        let actual = read_messages(&mut broker, "t").len();
        if actual != expected {
            return Err(format!(
                "a batch of {COUNT} messages, the last with {last_size} bytes, returned \
                 {result:?}, so {expected} of them should be delivered, but {actual} were (1.4)"
            ));
        }
    }
    Ok(())
}

/// Dead letters outlast later ones, the deletion of their original topic, and their own failures.
pub fn dead_letters_are_not_lost_either() -> Result<(), String> {
    let ids = ["m0", "m1", "m2"];
    let mut broker = new_broker();
    _ = broker.publish_batch(&id("t"), ids.map(message).to_vec());

    let mut found = Vec::new();
    for topic in ["t", "t.dlq"] {
        _ = join(&mut broker, "group", "ann", topic);
        for _ in ids {
            poll_and_nack_one(&mut broker);
        }
        found.extend(read_messages(&mut broker, topic));
        if_implemented(|| broker.delete_topic(&id(topic)));
    }
    found.extend(read_messages(&mut broker, "t.dlq.dlq"));

    match ids
        .iter()
        .find(|name| found.iter().all(|it| it.payload != name.as_bytes()))
    {
        Some(lost) => Err(format!(
            "{lost} should be delivered again or end up in t.dlq.dlq, but is lost (1.11, \
             1.14)\nWith `max_delivery_attempts` at 1, ann nacked {ids:?} in t, read what was \
             left, and deleted t. She then did the same in t.dlq."
        )),
        None => Ok(()),
    }
}

/// A consumer that gets new messages more often than old ones time out still gets those again.
pub fn polls_do_not_postpone_the_timeout() -> Result<(), String> {
    for semantics in [
        DeliverySemantics::AtLeastOnce,
        DeliverySemantics::ExactlyOnce,
    ] {
        for limit in [4, 100] {
            if count_redeliveries(semantics, limit) < 2 {
                return Err(format!(
                    "t:0[1] is never acknowledged, so it should be delivered again and again, but \
                     polls every 20 s for 20 minutes did not get it twice (1.9)\nA new message was \
                     published before each poll. The semantics is {semantics:?}, `ack_timeout_ms` \
                     is 30,000 and `max_unacked_messages` {limit}."
                ));
            }
        }
    }
    Ok(())
}

fn count_redeliveries(semantics: DeliverySemantics, max_unacked_messages: usize) -> usize {
    let config = BrokerConfig {
        max_unacked_messages,
        ..config()
    };
    let clock = Arc::new(TestClock::new());
    let mut broker = MessageBroker::with_clock(config, clock.clone());
    let [group, ann] = ["group", "ann"].map(id);
    _ = broker.create_topic(topic("t", 1));
    _ = broker.join_group(group.clone(), ann.clone(), vec![id("t")], semantics);
    _ = broker.publish_batch(&id("t"), ["a", "b", "c", "d", "e"].map(message).to_vec());
    _ = broker.poll(&group, &ann, 4, POLL_TIMEOUT);
    _ = broker.acknowledge(&group, &ann, [((id("t"), 0), 0)].into());

    let mut polled = Vec::new();
    for round in 0..60 {
        _ = broker.publish(&id("t"), message(&round.to_string()));
        clock.advance(Duration::from_secs(20));
        polled.extend(
            broker
                .poll(&group, &ann, 4, POLL_TIMEOUT)
                .unwrap_or_default(),
        );
    }
    polled.iter().filter(|it| it.offset == 1).count()
}

/// Creates a broker with one topic, t, in which a single failure makes a dead letter.
fn new_broker() -> MessageBroker {
    let config = BrokerConfig {
        max_delivery_attempts: 1,
        ..config()
    };
    let mut broker = MessageBroker::with_clock(config, Arc::new(TestClock::new()));
    broker
        .create_topic(topic("t", 2))
        .expect("creating a topic with a new name should succeed");
    broker
}

fn poll_and_nack_one(broker: &mut MessageBroker) {
    let polled = broker.poll(&id("group"), &id("ann"), 1, POLL_TIMEOUT);
    for consumed in polled.unwrap_or_default() {
        let failed = HashMap::from([((consumed.topic, consumed.partition), consumed.offset)]);
        _ = broker.nack(&id("group"), &id("ann"), failed);
    }
}

/// Begins a generation, and returns all messages that the group receives in it.
fn read_messages(broker: &mut MessageBroker, topic: &str) -> Vec<Message> {
    _ = join(broker, "group", "ann", topic);
    let delivered = read_all(broker, "group", "ann").unwrap_or_default();
    delivered.into_iter().map(|it| it.message).collect()
}
