//! The broker behind an unreliable network, and a record of what has happened to each message.

mod checks;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;
use std::time::Duration;

use message_broker::{
    BrokerConfig, BrokerError, Clock, ConsumedMessage, DeliverySemantics, ManualClock, Message,
    MessageBroker, Offset, PartitionId, TopicConfig,
};
use testbed::Random;
use testbed::campaign::{Fault, Injection, Injector};

const GROUP: &str = "shipping";

type Place = (PartitionId, Offset);
/// The broker's answer to a call. An outer `Result<_, String>` reports a broken guarantee.
type Answer<T = ()> = Result<T, BrokerError>;

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Report {
    Acknowledge,
    Commit,
    Nack,
}

/// The calls that can be lost, late or repeated.
#[derive(Debug, Clone)]
pub enum Call {
    Publish { id: String, key: Option<u8> },
    Join(String),
    Leave(String),
    Report(String, Report, PartitionId, Offset),
}

#[derive(Debug)]
struct Stored {
    id: String,
    arrived: Duration,
}

pub struct World<'a> {
    pub faults: &'a Injector,
    pub semantics: DeliverySemantics,
    pub faults_have_ended: bool,
    broker: MessageBroker,
    clock: Arc<ManualClock>,
    now: Duration,
    topic: String,
    partitions: u32,
    dead_letter_topic: String,
    retention: Duration,
    max_delivery_attempts: u32,
    max_unacked_messages: usize,
    /// Every consumer that has ever joined.
    names: BTreeSet<String>,
    deliveries: BTreeMap<Place, u32>,
    /// Calls on their way, with the time of their arrival.
    late: Vec<(Duration, Call)>,
    stored: BTreeMap<Place, Stored>,
    /// The messages that retention may have dropped.
    expired: BTreeSet<Place>,
    dead: BTreeSet<Place>,
    /// The messages that were processed. In an at-most-once group, a delivery counts as that.
    done: BTreeSet<Place>,
    committed: BTreeMap<PartitionId, Offset>,
}

impl<'a> World<'a> {
    pub fn new(
        faults: &'a Injector,
        config: BrokerConfig,
        topic: TopicConfig,
        semantics: DeliverySemantics,
    ) -> Self {
        let clock = Arc::new(ManualClock::new());
        let mut broker = MessageBroker::with_clock(config.clone(), clock.clone());
        broker.create_topic(topic.clone()).expect("a new topic");
        Self {
            faults,
            semantics,
            faults_have_ended: false,
            broker,
            clock,
            now: Duration::ZERO,
            dead_letter_topic: format!("{}{}", topic.name, config.dead_letter_suffix),
            retention: Duration::from_millis(topic.retention_ms.unwrap_or(config.retention_ms)),
            partitions: if topic.partitions == 0 {
                config.default_partitions
            } else {
                topic.partitions
            },
            topic: topic.name,
            max_delivery_attempts: config.max_delivery_attempts,
            max_unacked_messages: config.max_unacked_messages,
            names: BTreeSet::new(),
            deliveries: BTreeMap::new(),
            late: Vec::new(),
            stored: BTreeMap::new(),
            expired: BTreeSet::new(),
            dead: BTreeSet::new(),
            done: BTreeSet::new(),
            committed: BTreeMap::new(),
        }
    }

    /// Draws the time at which a fault ends.
    pub fn end_of(&self, mut fault: Injection) -> Duration {
        let time = fault.lasting(Duration::from_secs(1), Duration::from_secs(100));
        time.map_or(Duration::MAX, |time| self.now + time)
    }

    pub fn is_due(&self, time: Duration) -> bool {
        self.faults_have_ended || time <= self.now
    }

    pub fn end_faults(&mut self) {
        self.faults.stop();
        self.faults.note("the faults end");
        self.faults_have_ended = true;
    }

    /// Repeats the call until the caller has an answer.
    pub fn call(&mut self, call: &Call) -> Result<Answer, String> {
        use Fault::{Delay, Duplication, Loss};
        while let Some(mut fault) = self
            .faults
            .at(format_args!("{call:?}"), &[Loss, Delay, Duplication])
        {
            match fault.fault {
                Loss => {
                    let is_only_answer_lost = fault.below(2) == 0;
                    if is_only_answer_lost {
                        let _ = self.arrive(call)?;
                    }
                }
                Delay => self.late.push((self.end_of(fault), call.clone())),
                // A duplicate arrives later, but the original gets through now.
                _ => {
                    self.late.push((self.end_of(fault), call.clone()));
                    break;
                }
            }
        }
        self.arrive(call)
    }

    fn arrive(&mut self, call: &Call) -> Result<Answer, String> {
        let group = GROUP.to_owned();
        let topic = self.topic.clone();
        let answer = match *call {
            Call::Publish { ref id, key } => self.publish(id, key).map(Ok)?,
            Call::Join(ref name) => {
                self.names.insert(name.clone());
                self.broker
                    .join_group(group, name.into(), vec![topic], self.semantics)
            }
            Call::Leave(ref name) => self.broker.leave_group(&group, &name.into()),
            Call::Report(ref name, report, partition, offset) => {
                let settle = match report {
                    Report::Acknowledge => MessageBroker::acknowledge,
                    Report::Commit => MessageBroker::commit_offsets,
                    Report::Nack => MessageBroker::nack,
                };
                let offsets = HashMap::from([((topic, partition), offset)]);
                settle(&mut self.broker, &group, &name.into(), offsets)
            }
        };
        self.faults
            .note(format_args!("at {:?}, {call:?}: {answer:?}", self.now));

        self.check_answer(call, &answer)?;
        self.check_group()?;
        Ok(answer)
    }

    fn publish(&mut self, id: &str, key: Option<u8>) -> Result<(), String> {
        let message = Message {
            id: id.into(),
            key: key.map(|key| vec![key]),
            payload: id.into(),
            headers: HashMap::new(),
            timestamp: self.clock.now(),
        };
        let stored = self.broker.publish(&self.topic, message);
        let stored = stored.map_err(|error| format!("publish of {id:?} is refused: {error}"))?;
        let place = (stored.partition, stored.offset);
        self.stored.entry(place).or_insert(Stored {
            id: id.into(),
            arrived: self.now,
        });

        // A kept message must have this place if and only if it has this id.
        let mut others = self
            .stored
            .iter()
            .filter(|(place, _)| !self.expired.contains(place));
        match others.find(|(other, stored)| (**other == place) != (stored.id == id)) {
            Some(other) => Err(format!(
                "{id:?} is stored at {place:?}, beside {other:?}; expected one place for each id \
                 (1.4)"
            )),
            None => Ok(()),
        }
    }

    pub fn poll(&mut self, name: &str, max: usize) -> Result<Answer<Vec<ConsumedMessage>>, String> {
        let answer = self.poll_and_count(name, max);
        if let Ok(polled) = &answer {
            self.check_poll(name, max, polled)?;
        }
        self.check_group()?;
        Ok(answer)
    }

    /// Polls, and counts how often each message has been delivered.
    fn poll_and_count(&mut self, name: &str, max: usize) -> Answer<Vec<ConsumedMessage>> {
        let polled = self
            .broker
            .poll(&GROUP.into(), &name.into(), max, Duration::ZERO)?;
        for it in &polled {
            *self
                .deliveries
                .entry((it.partition, it.offset))
                .or_default() += 1;
        }
        Ok(polled)
    }

    /// Seeks to some later message of one of the consumer's partitions, and polls it.
    pub fn look_ahead(&mut self, name: &str, random: &mut Random) {
        let group = GROUP.into();
        let consumer = name.into();
        let owned = self.partitions_of(name);
        let open = self.stored.keys().filter(|(partition, offset)| {
            owned.contains(partition) && Some(offset) >= self.committed.get(partition)
        });
        let open: Vec<_> = open.copied().collect();
        if let Some(&(partition, offset)) = open.get(random.below(open.len().max(1))) {
            let sought = self
                .broker
                .seek(&group, &consumer, &self.topic, partition, offset);
            let _ = self.poll_and_count(name, 4);
            self.faults.note(format_args!(
                "{name} seeks to {:?}, and polls: {sought:?}",
                (partition, offset)
            ));
        }
    }

    /// In a new generation, an exactly-once consumer continues behind the work that its store has
    /// (1.14).
    pub fn seek_to_stored_offsets(&mut self, name: &str, seen: &mut u64) {
        let generation = self.broker.generation(&GROUP.into()).unwrap_or(0);
        if *seen == generation {
            return;
        }
        *seen = generation;

        for partition in self.partitions_of(name) {
            let last = self.done.range((partition, 0)..(partition + 1, 0)).last();
            if let Some(&(_, last)) = last
                && Some(&last) >= self.committed.get(&partition)
            {
                let _ = self.broker.seek(
                    &GROUP.into(),
                    &name.into(),
                    &self.topic,
                    partition,
                    last + 1,
                );
            }
        }
    }

    pub fn process(&mut self, name: &str, message: &ConsumedMessage) -> Result<(), String> {
        let place = (message.partition, message.offset);
        if let Some(open) = self.first_unfinished((message.partition, 0)..place) {
            return Err(format!(
                "{name} reaches {place:?}, expected {open:?} first: a partition is delivered in \
                 order (1.5)"
            ));
        }
        self.done.insert(place);
        Ok(())
    }

    /// Lets time pass, drops old messages, and delivers the late calls that are due.
    pub fn tick(&mut self, time: Duration) -> Result<(), String> {
        self.clock.advance(time);
        self.now += time;
        self.broker.cleanup_expired();
        let expired = self
            .stored
            .iter()
            .filter(|(_, stored)| stored.arrived + self.retention <= self.now);
        self.expired.extend(expired.map(|(place, _)| *place));

        for (due, call) in std::mem::take(&mut self.late) {
            if self.is_due(due) {
                let _ = self.arrive(&call)?;
            } else {
                self.late.push((due, call));
            }
        }
        self.check_group()?;
        self.check_dead_letters_are_committed()
    }

    pub fn unfinished(&mut self) -> Option<(Place, String)> {
        self.first_unfinished((0, 0)..(PartitionId::MAX, 0))
    }

    /// The first of these messages that is neither done, nor expired, nor in the dead letter topic.
    fn first_unfinished(&mut self, places: std::ops::Range<Place>) -> Option<(Place, String)> {
        let find = |world: &Self| {
            let closed = [&world.done, &world.expired, &world.dead];
            let mut stored = world.stored.range(places.clone());
            let (place, message) =
                stored.find(|(place, _)| !closed.iter().any(|set| set.contains(place)))?;
            Some((*place, message.id.clone()))
        };
        // Reading the dead letters is slow, so it is done only if a message seems unfinished.
        find(self)?;
        self.read_dead_letters();
        find(self)
    }

    fn read_dead_letters(&mut self) {
        let reader = "reader".to_owned();
        let topics = vec![self.dead_letter_topic.clone()];
        let _ = self.broker.join_group(
            reader.clone(),
            reader.clone(),
            topics,
            DeliverySemantics::AtMostOnce,
        );

        let letters = self.broker.poll(&reader, &reader, 1_000, Duration::ZERO);
        for letter in letters.unwrap_or_default() {
            let number = |name: &str| {
                letter.message.headers[name]
                    .parse::<u32>()
                    .expect("a number")
            };
            let offset = number("dead-letter-offset").into();
            self.dead.insert((number("dead-letter-partition"), offset));
        }
    }

    fn partitions_of(&self, name: &str) -> Vec<PartitionId> {
        let owned = self.broker.assignment(&GROUP.into(), &name.into());
        owned
            .iter()
            .flatten()
            .map(|(_, partition)| *partition)
            .collect()
    }
}
