//! Makes the calls of a random run on your broker.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::calls::{
    ACK_TIMEOUT_SECS, Action, CONSUMERS, Call, Offsets, PARTITIONS, Partition, RETENTION_SECS,
    Record, SESSION_SECS, Serial, Settings, Status, TOPICS, Topic,
};
use super::{id, topic};
use crate::{
    BrokerConfig, BrokerError, Clock, ConsumedMessage, DeliverySemantics, ManualClock, Message,
    MessageBroker, Offset, PartitionId, TopicId,
};

const MAX_MESSAGE_SIZE: usize = 32;
/// More messages than any test publishes.
const MAX_DELIVERIES: usize = 10_000;
const POLL_TIMEOUT: Duration = Duration::from_millis(1);

/// The messages that a call has published or delivered, if any.
pub type Outcome = Result<Vec<Record>, BrokerError>;

pub struct Driver {
    broker: MessageBroker,
    clock: Arc<ManualClock>,
    /// The producer's timestamp on every message.
    start: Instant,
    next_serial: Serial,
    /// The number of messages in each topic after the previous call.
    sizes: HashMap<TopicId, u64>,
}

impl Driver {
    pub fn new(settings: Settings) -> Self {
        let config = BrokerConfig {
            ack_timeout_ms: ACK_TIMEOUT_SECS * 1_000,
            retention_ms: RETENTION_SECS * 1_000,
            session_timeout_ms: SESSION_SECS * 1_000,
            max_message_size: MAX_MESSAGE_SIZE,
            max_delivery_attempts: settings.max_delivery_attempts,
            max_unacked_messages: settings.max_unacked_messages,
            ..Default::default()
        };
        let clock = Arc::new(ManualClock::new());
        let mut driver = Self {
            broker: MessageBroker::with_clock(config, clock.clone()),
            start: clock.now(),
            clock,
            next_serial: 0,
            sizes: HashMap::new(),
        };
        for &name in TOPICS {
            driver
                .create(name)
                .expect("creating a topic with a new name should succeed");
        }
        driver
    }

    pub fn perform(&mut self, call: &Call) -> Outcome {
        match call {
            Call::Publish {
                topic,
                ids,
                last_is_too_large,
            } => return self.publish(*topic, ids, *last_is_too_large),
            Call::By(consumer, action) => {
                let delivered = self.act(id(consumer), action)?;
                return Ok(delivered.iter().map(to_record).collect());
            }
            Call::Rebalance => self.broker.rebalance_group(&id("group"))?,
            Call::Wait { seconds } => self.clock.advance(Duration::from_secs(*seconds)),
            Call::Cleanup => _ = self.broker.cleanup_expired(),
            Call::CreateExisting(name) => self.create(*name)?,
            Call::DeleteAndCreate(name) => {
                self.broker.delete_topic(&name.to_string())?;
                self.create(*name)?;
            }
            Call::DeleteDeadLetterTopic(name) => {
                self.broker.delete_topic(&format!("{name}.dlq"))?
            }
            Call::AnotherGroupReads(name) => _ = self.read_in_another_group(name.to_string())?,
        }
        Ok(Vec::new())
    }

    pub fn status(&mut self) -> Status {
        let mut status = Status::default();
        let sizes = self.broker.stats().messages_per_topic;
        for name in ["t.dlq", "u.dlq"] {
            if sizes.get(name) > self.sizes.get(name) {
                let copies = self.read_in_another_group(id(name));
                status
                    .dead_letters
                    .extend(copies.expect("a dead letter topic should be readable"));
            }
        }
        self.sizes = sizes;

        let group = id("group");
        status.generation = self.broker.generation(&group).unwrap_or(0);
        for ((name, number), offset) in self.broker.get_committed_offsets(&group) {
            status.committed.insert(to_partition(&name, number), offset);
        }
        for consumer in CONSUMERS {
            let owned = self.broker.assignment(&group, &id(consumer));
            for (name, number) in owned.unwrap_or_default() {
                status
                    .assignments
                    .push((consumer, to_partition(&name, number)));
            }
        }
        status
    }

    fn create(&mut self, name: Topic) -> Result<(), BrokerError> {
        let partitions = PARTITIONS.iter().filter(|it| it.topic == name).count();
        self.broker
            .create_topic(topic(&name.to_string(), partitions as u32))
    }

    fn publish(&mut self, name: Topic, ids: &[u64], last_is_too_large: bool) -> Outcome {
        let serials = self.next_serial..;
        let mut batch: Vec<Message> = ids.iter().map(|&id| self.new_message(id)).collect();
        if last_is_too_large {
            batch[ids.len() - 1].payload.resize(2 * MAX_MESSAGE_SIZE, 0);
        }
        let results = match ids {
            [_] => vec![self.broker.publish(&name.to_string(), batch.remove(0))?],
            _ => self.broker.publish_batch(&name.to_string(), batch)?,
        };
        let records = serials.zip(results).map(|(serial, result)| Record {
            serial,
            partition: Partition::new(name, result.partition),
            offset: result.offset,
        });
        Ok(records.collect())
    }

    fn new_message(&mut self, id: u64) -> Message {
        let payload = self.next_serial.to_be_bytes().to_vec();
        self.next_serial += 1;
        Message {
            id: id.to_string(),
            key: (id % 3 == 2).then(|| vec![id as u8]),
            payload,
            headers: HashMap::new(),
            timestamp: self.start,
        }
    }

    fn act(&mut self, who: String, action: &Action) -> Result<Vec<ConsumedMessage>, BrokerError> {
        let broker = &mut self.broker;
        let group = id("group");
        match action {
            Action::Join(topics, semantics) => {
                let topics = topics.iter().map(Topic::to_string).collect();
                broker.join_group(group, who, topics, *semantics)?;
            }
            Action::Leave => broker.leave_group(&group, &who)?,
            Action::Poll(max) => return broker.poll(&group, &who, *max, POLL_TIMEOUT),
            Action::PollAndAcknowledgeAll => return read_all(broker, &group, &who),
            Action::Acknowledge(offsets) => broker.acknowledge(&group, &who, to_map(offsets))?,
            Action::Commit(offsets) => broker.commit_offsets(&group, &who, to_map(offsets))?,
            Action::Nack(offsets) => broker.nack(&group, &who, to_map(offsets))?,
            Action::Seek(at, offset) => {
                broker.seek(&group, &who, &at.topic.to_string(), at.number, *offset)?
            }
            Action::SeekToBeginning(at) => {
                broker.seek_to_beginning(&group, &who, &at.topic.to_string(), at.number)?
            }
            Action::SeekToEnd(at) => {
                broker.seek_to_end(&group, &who, &at.topic.to_string(), at.number)?
            }
        }
        Ok(Vec::new())
    }

    fn read_in_another_group(&mut self, name: TopicId) -> Result<Vec<Serial>, BrokerError> {
        let semantics = DeliverySemantics::AtLeastOnce;
        self.broker
            .join_group(id("other"), id("ann"), vec![name], semantics)?;
        let delivered = read_all(&mut self.broker, "other", "ann")?;
        self.broker.leave_group(&id("other"), &id("ann"))?;
        Ok(delivered.iter().map(|it| to_record(it).serial).collect())
    }
}

/// Polls and acknowledges until no new message arrives. Fails if the first poll is refused.
pub fn read_all(
    broker: &mut MessageBroker,
    group: &str,
    consumer: &str,
) -> Result<Vec<ConsumedMessage>, BrokerError> {
    let group = id(group);
    let consumer = id(consumer);
    let mut delivered = Vec::new();
    let mut seen = BTreeSet::new();
    let mut is_new =
        |it: &ConsumedMessage| seen.insert((it.topic.clone(), it.partition, it.offset));
    let mut polled = broker.poll(&group, &consumer, 1_000, POLL_TIMEOUT)?;
    while delivered.len() < MAX_DELIVERIES && polled.iter().any(&mut is_new) {
        let offsets = polled
            .iter()
            .map(|it| ((it.topic.clone(), it.partition), it.offset));
        _ = broker.acknowledge(&group, &consumer, offsets.collect());
        delivered.extend(polled);
        polled = broker
            .poll(&group, &consumer, 1_000, POLL_TIMEOUT)
            .unwrap_or_default();
    }
    Ok(delivered)
}

/// Turns any name other than a single letter into `?`.
fn to_partition(name: &str, number: PartitionId) -> Partition {
    Partition::new(name.parse().unwrap_or('?'), number)
}

fn to_record(consumed: &ConsumedMessage) -> Record {
    let bytes = consumed.message.payload.first_chunk();
    Record {
        serial: Serial::from_be_bytes(*bytes.expect("a message should keep its payload")),
        partition: to_partition(&consumed.topic, consumed.partition),
        offset: consumed.offset,
    }
}

fn to_map(offsets: &Offsets) -> HashMap<(TopicId, PartitionId), Offset> {
    offsets
        .iter()
        .map(|(at, &offset)| ((at.topic.to_string(), at.number), offset))
        .collect()
}
