//! Helpers for calling a broker. They use neither its defaults nor its `ManualClock`, because a
//! mistake in those breaks no essential rule.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::panic::{self, AssertUnwindSafe};
use std::sync::Mutex;
use std::time::{Duration, Instant};

use crate::{
    BrokerConfig, BrokerError, Clock, ConsumedMessage, ConsumerGroupId, ConsumerId,
    DeliverySemantics, Message, MessageBroker, Offset, PartitionId, TopicConfig, TopicId,
};

/// More messages than any test publishes.
const MAX_DELIVERIES: usize = 10_000;
const POLL_SIZE: usize = 1_000;
/// About four months, which no consumer stays silent for unless the test wants it to die.
const MONTHS_MS: u64 = 10_000_000_000;
/// More failures than any test causes. A limit of 0 is a special case with a test of its own.
pub const UNREACHED_ATTEMPTS: u32 = 65_535;
/// A timeout of zero is a special case with a test of its own.
pub const POLL_TIMEOUT: Duration = Duration::from_millis(1);

/// A clock that stands still at the instant that it holds.
pub struct TestClock(pub Mutex<Instant>);

impl TestClock {
    pub fn new() -> Self {
        Self(Mutex::new(Instant::now()))
    }

    pub fn advance(&self, by: Duration) {
        *self.0.lock().unwrap() += by;
    }
}

impl Clock for TestClock {
    fn now(&self) -> Instant {
        *self.0.lock().unwrap()
    }
}

/// Turns a name into the id of a topic, group, consumer or message.
pub fn id(name: &str) -> String {
    name.to_string()
}

/// A message without a key, of which only the id matters.
pub fn message(name: &str) -> Message {
    Message {
        id: id(name),
        key: None,
        payload: name.as_bytes().to_vec(),
        headers: HashMap::new(),
        timestamp: Instant::now(),
    }
}

pub fn topic(name: &str, partitions: u32) -> TopicConfig {
    TopicConfig {
        name: id(name),
        partitions,
        retention_ms: None,
        max_message_size: None,
    }
}

/// Settings without dead letters, session timeouts or flow control, so that a test can turn on just
/// the features that it is about.
pub fn config() -> BrokerConfig {
    BrokerConfig {
        default_partitions: 4,
        retention_ms: 86_400_000,
        max_message_size: 1_048_576,
        ack_timeout_ms: 30_000,
        max_unacked_messages: 1_000_000,
        session_timeout_ms: MONTHS_MS,
        max_delivery_attempts: UNREACHED_ATTEMPTS,
        dead_letter_suffix: id(".dlq"),
    }
}

/// Calls a function that a broker can leave as `todo!()` without breaking an essential rule, and
/// returns `None` if it has.
pub fn if_implemented<T>(call: impl FnOnce() -> T) -> Option<T> {
    let cause = match panic::catch_unwind(AssertUnwindSafe(call)) {
        Ok(result) => return Some(result),
        Err(cause) => cause,
    };
    let formatted = cause.downcast_ref::<String>().map(String::as_str);
    match formatted.or(cause.downcast_ref::<&str>().copied()) {
        Some(text) if text.starts_with("not yet implemented") => None,
        Some(text) if text.starts_with("not implemented") => None,
        _ => panic::resume_unwind(cause),
    }
}

/// Joins `group` with at-least-once delivery.
pub fn join(
    broker: &mut MessageBroker,
    group: &str,
    consumer: &str,
    topic: &str,
) -> Result<(), BrokerError> {
    let semantics = DeliverySemantics::AtLeastOnce;
    broker.join_group(id(group), id(consumer), vec![id(topic)], semantics)
}

/// Polls and acknowledges until no new message arrives. Fails if the first poll is refused. A later
/// refusal only ends the reading, so that the caller can report which messages are missing.
pub fn read_all(
    broker: &mut MessageBroker,
    group: &str,
    consumer: &str,
) -> Result<Vec<ConsumedMessage>, BrokerError> {
    let group = id(group);
    let consumer = id(consumer);
    let mut delivered = Vec::new();
    let mut seen = BTreeSet::new();

    // A broker may refuse a poll that asks for more messages than the consumer has room for.
    let poll = |broker: &mut MessageBroker| {
        let polled = broker.poll(&group, &consumer, POLL_SIZE, POLL_TIMEOUT);
        polled.or_else(|_| broker.poll(&group, &consumer, 1, POLL_TIMEOUT))
    };

    let mut polled = poll(broker)?;
    loop {
        let seen_before = seen.len();
        seen.extend(
            polled
                .iter()
                .map(|it| (it.topic.clone(), it.partition, it.offset)),
        );
        if seen.len() == seen_before {
            return Ok(delivered);
        }
        assert!(
            seen.len() <= MAX_DELIVERIES,
            "the polls of {consumer} should run out, but deliver more offsets than were published"
        );

        settle(broker, &group, &consumer, &polled);
        delivered.extend(polled);
        polled = poll(broker).unwrap_or_default();
    }
}

/// Both acknowledges and commits the messages. Either should be enough, but a mistake in just one
/// of the calls must not block the reader, which would look like lost messages.
fn settle(
    broker: &mut MessageBroker,
    group: &ConsumerGroupId,
    consumer: &ConsumerId,
    polled: &[ConsumedMessage],
) {
    let last_offsets: BTreeMap<_, _> = polled
        .iter()
        .map(|it| ((it.topic.clone(), it.partition), it.offset))
        .collect();
    for (partition, last) in last_offsets {
        _ = broker.acknowledge(group, consumer, [(partition.clone(), last)].into());
        _ = broker.commit_offsets(group, consumer, [(partition, last + 1)].into());
    }
}

/// Builds a map whose iteration starts with the first two entries, so that a mistake that depends
/// on the order does not come and go. The order of any further entries stays random, as does the
/// whole order if a key appears twice.
pub fn ordered_map(
    entries: Vec<((TopicId, PartitionId), Offset)>,
) -> HashMap<(TopicId, PartitionId), Offset> {
    // Every new map has another hash seed, so a few attempts find one with the right order.
    loop {
        let map: HashMap<_, _> = entries.iter().cloned().collect();
        let has_duplicates = map.len() < entries.len();
        let expected = entries.iter().map(|(key, _)| key);
        if has_duplicates || map.keys().take(2).eq(expected.take(2)) {
            return map;
        }
    }
}
