//! One interface to the submission and the reference, so that a comparison can call either.

use std::collections::BTreeMap;
use std::fmt;
use std::time::{Duration, Instant};

use testbed::strategy::BoxedStrategy;
use testbed::{Difference, Side};

use super::model::client::{POLL_TIMEOUT, ordered_map};
use super::{message, topic};
use crate::{BrokerConfig, DeliverySemantics, Message, Offset, PartitionId, TopicConfig};

testbed::sides!("brokers_side.rs");

/// A limit for a poll that exceeds any backlog.
pub(super) const ALL: usize = 10_000;
/// Stops a loop of polls if the broker never runs out of messages.
const MAX_POLLS: usize = 200;

/// A partition, printed as `t:0`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Place(pub(super) &'static str, pub(super) PartitionId);

impl Place {
    pub(super) fn topic(self) -> &'static str {
        self.0
    }

    pub(super) fn contains(self, message: &Delivered) -> bool {
        message.topic == self.0 && message.partition == self.1
    }

    /// The offsets of this partition's messages, in the order of their delivery.
    pub(super) fn offsets_in(self, polled: &[Delivered]) -> Vec<Offset> {
        polled
            .iter()
            .filter(|message| self.contains(message))
            .map(|message| message.offset)
            .collect()
    }

    /// The partition as the broker's API names it.
    pub(super) fn to_key(self) -> (String, PartitionId) {
        (self.0.to_owned(), self.1)
    }
}

impl fmt::Debug for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.0, self.1)
    }
}

/// A member of a group, printed as `ann of g`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Consumer {
    pub(super) name: &'static str,
    pub(super) group: &'static str,
}

impl fmt::Debug for Consumer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of {}", self.name, self.group)
    }
}

/// Where a seek goes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Target {
    Offset(Offset),
    Beginning,
    End,
}

impl Target {
    /// Describes the call that seeks to this target.
    pub(super) fn call_text(self, place: Place) -> String {
        match self {
            Target::Offset(offset) => format!("seek({place:?} [{offset}])"),
            Target::Beginning => format!("seek_to_beginning({place:?})"),
            Target::End => format!("seek_to_end({place:?})"),
        }
    }
}

/// The three calls with which a consumer settles messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Report {
    Acknowledge,
    Commit,
    Nack,
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Report::Acknowledge => "acknowledge",
            Report::Commit => "commit_offsets",
            Report::Nack => "nack",
        })
    }
}

/// A `ConsumedMessage` of either broker.
pub(super) struct Delivered {
    pub(super) topic: String,
    pub(super) partition: PartitionId,
    pub(super) offset: Offset,
    pub(super) message: Message,
}

/// The result of a call, in which an error is reduced to its variant's name.
pub(super) type Answer<T = ()> = Result<T, &'static str>;

pub(super) type Offsets = [(Place, Offset)];

/// The statistics of either broker, with the topics in sorted order.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct BrokerStats {
    pub(super) total_messages: u64,
    pub(super) total_topics: usize,
    pub(super) total_partitions: usize,
    pub(super) total_consumer_groups: usize,
    /// Topics without messages are left out.
    pub(super) messages_per_topic: BTreeMap<String, u64>,
}

/// The calls of `MessageBroker`, in types that both sides share.
pub(super) trait Broker {
    /// Advances the broker's clock.
    fn pass(&self, time: Duration);
    fn create(&mut self, topic: TopicConfig) -> Answer;
    fn delete(&mut self, topic: &str) -> Answer;
    fn topics(&self) -> Vec<String>;
    /// The number of partitions of a topic.
    fn partitions(&self, topic: &str) -> Option<u32>;
    fn publish(&mut self, topic: &str, message: Message) -> Answer<(PartitionId, Offset)>;
    /// Returns the id, partition and offset of each message.
    fn publish_batch(
        &mut self,
        topic: &str,
        messages: Vec<Message>,
    ) -> Answer<Vec<(String, PartitionId, Offset)>>;
    fn join(&mut self, by: Consumer, topics: &[&str], semantics: DeliverySemantics) -> Answer;
    fn leave(&mut self, by: Consumer) -> Answer;
    fn poll(&mut self, by: Consumer, max: usize) -> Answer<Vec<Delivered>>;
    fn report(&mut self, by: Consumer, report: Report, offsets: &Offsets) -> Answer;
    fn seek(&mut self, by: Consumer, place: Place, to: Target) -> Answer;
    fn rebalance(&mut self, group: &str) -> Answer;
    /// The committed offset of each of these partitions, or 0.
    fn committed(&self, group: &str, places: &[Place]) -> Vec<Offset>;
    fn assignment(&self, by: Consumer) -> Answer<Vec<(String, PartitionId)>>;
    fn generation(&self, group: &str) -> Answer<u64>;
    fn clean_up(&mut self) -> usize;
    fn stats(&self) -> BrokerStats;

    /// Polls until nothing more arrives, so that a broker's batch size makes no difference.
    fn drain(&mut self, by: Consumer) -> Answer<Vec<Delivered>> {
        let mut all = Vec::new();
        for _ in 0..MAX_POLLS {
            let polled = self.poll(by, ALL)?;
            if polled.is_empty() {
                break;
            }
            all.extend(polled);
        }
        Ok(all)
    }

    fn owns(&self, by: Consumer, place: Place) -> bool {
        self.assignment(by)
            .is_ok_and(|owned| owned.contains(&place.to_key()))
    }

    fn committed_at(&self, group: &str, place: Place) -> Offset {
        self.committed(group, &[place])[0]
    }
}

/// Makes the same calls on both brokers, and compares what `side` shows of them. `setup` describes
/// the initial state.
#[track_caller]
pub(super) fn compare<C, W>(
    name: &str,
    sequences: u32,
    config: BrokerConfig,
    setup: &'static str,
    calls: impl FnOnce() -> BoxedStrategy<Vec<C>> + Send + 'static,
    side: fn(Box<dyn Broker>) -> W,
) where
    C: Clone + fmt::Debug + Send + 'static,
    W: Side<C> + 'static,
{
    testbed::compare(name, sequences, calls, move |calls| {
        let (mut reference, mut submission) = both(&config, side);
        with_setup(
            testbed::lockstep(calls, &mut reference, &mut submission),
            setup,
        )
    });
}

/// Adds a description of the initial state to a failure.
pub(super) fn with_setup(compared: Result<(), Difference>, setup: &str) -> Result<(), Difference> {
    compared.map_err(|Difference { after, message }| Difference {
        after,
        message: format!("{message}\n  At the start: {setup}"),
    })
}

/// Creates the reference and the submission, with clocks that start at the same instant.
pub(super) fn both<W>(config: &BrokerConfig, side: impl Fn(Box<dyn Broker>) -> W) -> (W, W) {
    let now = Instant::now();
    let reference = reference_side::SideBroker::new(config, now);
    let submission = submission_side::SideBroker::new(config, now);
    (side(Box::new(reference)), side(Box::new(submission)))
}

/// The offsets that were delivered, by partition and in order.
pub(super) fn offsets_of(polled: &[Delivered]) -> String {
    let mut partitions: BTreeMap<_, Vec<Offset>> = BTreeMap::new();
    for it in polled {
        let offsets = partitions.entry((&it.topic, it.partition)).or_default();
        offsets.push(it.offset);
    }
    if partitions.is_empty() {
        return "nothing".to_owned();
    }
    let texts: Vec<String> = partitions
        .iter()
        .map(|((topic, partition), offsets)| format!("{topic}:{partition} {offsets:?}"))
        .collect();
    texts.join(", ")
}

/// `Ok`, or the name of the error.
pub(super) fn text_of(answer: Answer) -> String {
    answer.map_or_else(str::to_owned, |()| "Ok".to_owned())
}

/// Publishes to each partition of a topic. It finds suitable keys by trial, so that a wrong hash
/// function costs no points in other criteria.
pub(super) struct Producer {
    published: usize,
    /// The timestamp of every message.
    start: Instant,
    /// For each partition count, a key that leads to each of the partitions.
    keys: BTreeMap<u32, Vec<Option<Vec<u8>>>>,
}

impl Producer {
    /// Prepares for topics with these numbers of partitions.
    pub(super) fn new(broker: &mut dyn Broker, partitions: &[u32]) -> Self {
        Self {
            published: 0,
            start: Instant::now(),
            keys: partitions
                .iter()
                .map(|&count| (count, find_keys(broker, count)))
                .collect(),
        }
    }

    /// Publishes `each` messages to each partition of a topic. Returns their offsets.
    pub(super) fn publish(
        &mut self,
        broker: &mut dyn Broker,
        topic: &str,
        partitions: u32,
        each: usize,
    ) -> Vec<Answer<Offset>> {
        let mut offsets = Vec::new();
        for partition in 0..partitions as usize {
            let keys = self.keys.get(&partitions);
            let key = keys.and_then(|keys| keys[partition].clone());
            for _ in 0..each {
                let new = Message {
                    key: key.clone(),
                    timestamp: self.start,
                    ..message(&format!("m{}", self.published))
                };
                self.published += 1;
                offsets.push(broker.publish(topic, new).map(|(_, offset)| offset));
            }
        }
        offsets
    }
}

/// Publishes to a scratch topic until it has found a key for each partition.
fn find_keys(broker: &mut dyn Broker, partitions: u32) -> Vec<Option<Vec<u8>>> {
    const MAX_PROBES: u8 = 100;
    const DECADES_MS: u64 = 1_000_000_000_000;

    let name = format!("keys for {partitions}");
    let _ = broker.create(TopicConfig {
        retention_ms: Some(DECADES_MS),
        ..topic(&name, partitions)
    });

    let mut keys = vec![None; partitions as usize];
    for key in 0..MAX_PROBES {
        let probe = Message {
            key: Some(vec![key]),
            ..message(&key.to_string())
        };
        if let Ok((partition, _)) = broker.publish(&name, probe)
            && let Some(slot) = keys.get_mut(partition as usize)
        {
            *slot = Some(vec![key]);
        }
        if keys.iter().all(Option::is_some) {
            break;
        }
    }
    keys
}
