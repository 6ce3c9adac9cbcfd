//! Makes the calls of a random run on the broker.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::calls::{
    ACK_TIMEOUT_SECS, Action, CONSUMERS, Call, Offsets, PARTITIONS, Partition, RETENTION_SECS,
    Record, SESSION_SECS, Serial, Settings, Status, T2_RETENTION_SECS, TOPICS, Topic,
};
use super::client::{POLL_TIMEOUT, TestClock, config, id, join, ordered_map, read_all};
use crate::{
    BrokerConfig, BrokerError, Clock, ConsumedMessage, Message, MessageBroker, Offset, PartitionId,
    TopicConfig, TopicId,
};

const MAX_MESSAGE_SIZE: usize = 32;
/// Topic t2 overrides the broker's size limit.
const T2_MAX_MESSAGE_SIZE: usize = 16;

/// The messages that a call has published or delivered, if any.
pub type Outcome = Result<Vec<Record>, BrokerError>;

pub struct Driver {
    broker: MessageBroker,
    clock: Arc<TestClock>,
    /// The producer's timestamp on every message.
    start: Instant,
    next_serial: Serial,
    max_delivery_attempts: u32,
    /// The dead letters that have appeared since the last call of `status`.
    dead_letters: Vec<Serial>,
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
            ..config()
        };
        let clock = Arc::new(TestClock::new());
        let mut driver = Self {
            broker: MessageBroker::with_clock(config, clock.clone()),
            start: clock.now(),
            clock,
            next_serial: 0,
            max_delivery_attempts: settings.max_delivery_attempts,
            dead_letters: Vec::new(),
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
                too_large,
            } => return self.publish(topic, ids, *too_large),
            Call::By(consumer, action) => {
                let delivered = self.act(id(consumer), action)?;
                return Ok(delivered.iter().map(to_record).collect());
            }
            Call::Rebalance => self.broker.rebalance_group(&id("group"))?,
            Call::Wait { seconds } => self.clock.advance(Duration::from_secs(*seconds)),
            Call::Cleanup => _ = self.broker.cleanup_expired(),
            Call::CreateExisting(name) => self.create(name)?,
            Call::DeleteAndCreate(name) => {
                self.broker.delete_topic(&name.to_string())?;
                self.create(name)?;
            }
            Call::DeleteDeadLetterTopic(name) => {
                self.broker.delete_topic(&format!("{name}.dlq"))?
            }
            Call::AnotherGroupReads(name) => {
                join(&mut self.broker, "other", "ann", name)?;
                read_all(&mut self.broker, "other", "ann")?;
            }
            Call::AnotherGroupGivesUp(name) => self.give_up_in_another_group(name)?,
        }
        Ok(Vec::new())
    }

    /// Queries the group, and collects the dead letters that are new since the last query.
    pub fn status(&mut self) -> Status {
        self.read_dead_letters();
        let group = id("group");
        let mut status = Status {
            dead_letters: std::mem::take(&mut self.dead_letters),
            ..Status::default()
        };
        for ((name, number), offset) in self.broker.get_committed_offsets(&group) {
            status.committed.insert(to_partition(&name, number), offset);
        }
        for consumer in CONSUMERS {
            let Ok(owned) = self.broker.assignment(&group, &id(consumer)) else {
                continue;
            };
            status.members.push(consumer);
            for (name, number) in owned {
                status
                    .assignments
                    .push((consumer, to_partition(&name, number)));
            }
        }
        status
    }

    /// The number of messages that a new group of this name receives, not counting dead letters.
    pub fn message_count(&mut self, group: &str) -> usize {
        let mut count = 0;
        for name in TOPICS {
            _ = join(&mut self.broker, group, "ann", name);
            count += read_all(&mut self.broker, group, "ann").map_or(0, |all| all.len());
        }
        count
    }

    fn create(&mut self, name: Topic) -> Result<(), BrokerError> {
        let partitions = PARTITIONS.iter().filter(|it| it.topic == name).count();
        self.broker.create_topic(TopicConfig {
            name: id(name),
            partitions: partitions as u32,
            retention_ms: (name == "t2").then_some(T2_RETENTION_SECS * 1_000),
            max_message_size: (name == "t2").then_some(T2_MAX_MESSAGE_SIZE),
        })
    }

    fn publish(&mut self, name: Topic, ids: &[u64], too_large: Option<usize>) -> Outcome {
        let serials = self.next_serial..;
        let mut batch: Vec<Message> = ids.iter().map(|&id| self.new_message(id)).collect();
        if let Some(index) = too_large {
            self.make_too_large(&mut batch[index], name);
        }

        let mut results = match ids {
            [_] => vec![self.broker.publish(&name.to_string(), batch.remove(0))?],
            _ => self.broker.publish_batch(&name.to_string(), batch)?,
        };

        // Results are matched by id, because their order is no essential rule.
        let mut records = Vec::new();
        for (serial, &id) in serials.zip(ids) {
            let message_id = id.to_string();
            if let Some(index) = results.iter().position(|it| it.message_id == message_id) {
                let result = results.remove(index);
                records.push(Record {
                    serial,
                    id,
                    partition: Partition::new(name, result.partition),
                    offset: result.offset,
                });
            }
        }
        Ok(records)
    }

    /// Pads the payload, the key or the headers, since all three count towards the size limit.
    fn make_too_large(&self, message: &mut Message, topic: Topic) {
        let limit = match topic {
            "t2" => T2_MAX_MESSAGE_SIZE,
            _ => MAX_MESSAGE_SIZE,
        };
        match self.next_serial % 3 {
            0 => message.payload.resize(limit + 1, 0),
            1 => message.key = Some(vec![0; limit]),
            _ => _ = message.headers.insert("padding".into(), "x".repeat(limit)),
        }
    }

    fn new_message(&mut self, id: u64) -> Message {
        let payload = self.next_serial.to_be_bytes().to_vec();
        self.next_serial += 1;
        Message {
            id: id.to_string(),
            // Every third id has one of four keys.
            key: (id % 3 == 2).then(|| vec![id as u8 % 4]),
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

    fn give_up_in_another_group(&mut self, name: Topic) -> Result<(), BrokerError> {
        let [group, consumer] = ["other", "ann"].map(id);
        join(&mut self.broker, &group, "ann", name)?;
        self.read_dead_letters();
        let own_letters = self.dead_letters.len();

        for _ in 0..self.max_delivery_attempts {
            let polled = self.broker.poll(&group, &consumer, 2, POLL_TIMEOUT);
            if let Some(last) = polled.unwrap_or_default().pop() {
                let failed = HashMap::from([((last.topic, last.partition), last.offset)]);
                _ = self.broker.nack(&group, &consumer, failed);
            }
        }

        // The group under test must still receive what the other group has given up.
        self.read_dead_letters();
        self.dead_letters.truncate(own_letters);
        self.broker.leave_group(&group, &consumer)
    }

    /// Reads each dead letter topic that exists, in a group that is named after it.
    fn read_dead_letters(&mut self) {
        for name in ["t.dlq", "t2.dlq"] {
            if join(&mut self.broker, name, "ann", name).is_ok() {
                let letters = read_all(&mut self.broker, name, "ann").unwrap_or_default();
                self.dead_letters
                    .extend(letters.iter().map(|it| to_record(it).serial));
            }
        }
    }
}

/// Turns an unknown topic name into `?`.
fn to_partition(name: &str, number: PartitionId) -> Partition {
    let topic = TOPICS.iter().copied().find(|&topic| topic == name);
    Partition::new(topic.unwrap_or("?"), number)
}

fn to_record(consumed: &ConsumedMessage) -> Record {
    let bytes = consumed.message.payload.first_chunk();
    Record {
        serial: Serial::from_be_bytes(*bytes.expect("a message should keep its payload")),
        id: consumed.message.id.parse().unwrap_or_default(),
        partition: to_partition(&consumed.topic, consumed.partition),
        offset: consumed.offset,
    }
}

fn to_map(offsets: &Offsets) -> HashMap<(TopicId, PartitionId), Offset> {
    ordered_map(
        offsets
            .iter()
            .map(|(at, &offset)| ((id(at.topic), at.number), offset))
            .collect(),
    )
}
