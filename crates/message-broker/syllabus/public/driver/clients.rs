//! The producers and consumers of a random history. They call the broker, and record its answers.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Mutex;
use std::time::{Duration, Instant};

use test_kit::Run;

use super::rules::{Delivery, Group, Member, Partition, Rule};
use super::steps::{Expiry, Habit, Keys, Seek, Settings, Size};
use super::version::{self, MAX_WAIT_MS, SHORT_RETENTION_MS, Time};
use crate::DeliverySemantics::AtLeastOnce;
use crate::{Message, MessageBroker, PartitionId, PublishResult, TopicConfig, TopicId};

/// This is short, because a broker may spend it on every empty poll.
pub const POLL_TIMEOUT: Duration = Duration::from_micros(100);
/// The log says where each message was stored, unless a step publishes more than this many.
const MAX_SHOWN_PLACES: usize = 12;

pub struct Sent {
    topic: TopicId,
    partition: Option<PartitionId>,
    /// From this time on, retention may have removed the message.
    pub expiry: Instant,
}

impl Sent {
    fn may_be_in(&self, (topic, partition): &Partition) -> bool {
        self.topic == *topic && self.partition.is_none_or(|it| it == *partition)
    }
}

pub struct Clients<'a> {
    pub settings: &'a Settings,
    pub groups: Vec<Group>,
    pub has_delivered: bool,
    /// Whether a side feature has gone wrong, after which this history proves nothing.
    pub is_spoiled: bool,
    pub broker: MessageBroker,
    pub time: Time,
    pub start: Instant,
    pub rule: Rule,
    pub run: &'a Run,
    /// The side features that have panicked in any history, and so are no longer called.
    unwritten: &'a Mutex<BTreeSet<&'static str>>,
    pub created: BTreeSet<TopicId>,
    pub sent: Vec<Sent>,
    numbers_by_id: HashMap<String, usize>,
    waited_ms: u64,
    /// How many groups have been created to read dead letters.
    pub readers: usize,
}

impl<'a> Clients<'a> {
    pub fn new(
        rule: Rule,
        settings: &'a Settings,
        run: &'a Run,
        unwritten: &'a Mutex<BTreeSet<&'static str>>,
    ) -> Self {
        let groups = settings.groups.iter().map(|&(name, semantics, habit)| {
            Group::new(name, semantics, habit == Habit::AcknowledgesEachPoll)
        });
        let (time, broker) = Time::with_broker(settings.config.clone());
        Self {
            settings,
            groups: groups.collect(),
            has_delivered: false,
            is_spoiled: false,
            broker,
            start: time.now(),
            time,
            rule,
            run,
            unwritten,
            created: BTreeSet::new(),
            sent: Vec::new(),
            numbers_by_id: HashMap::new(),
            waited_ms: 0,
            readers: 0,
        }
    }

    /// Makes a call that a solution need not have written in order to pass.
    pub fn if_written<T>(
        &mut self,
        feature: &'static str,
        call: impl FnOnce(&mut MessageBroker) -> T,
    ) -> Option<T> {
        if self.unwritten.lock().unwrap().contains(feature) {
            return None;
        }
        let result = catch_unwind(AssertUnwindSafe(|| call(&mut self.broker)));
        if result.is_err() {
            self.unwritten.lock().unwrap().insert(feature);
            self.is_spoiled = true;
        }
        result.ok()
    }

    /// Returns how long it takes until unacknowledged messages must come again, if a test can wait
    /// that long.
    pub fn redelivery_wait_ms(&self) -> Option<u64> {
        version::redelivery_wait_ms(self.settings.config.ack_timeout_ms)
    }

    pub fn can_await_timeout(&self) -> bool {
        self.redelivery_wait_ms().is_some()
    }

    pub fn pass(&self, millis: u64) {
        self.run.step(format!("{millis} ms pass"));
        self.time.pass(Duration::from_millis(millis));
    }

    /// Lets time pass, unless the steps of this history have waited long enough.
    pub fn wait(&mut self, millis: u64) {
        if self.waited_ms < MAX_WAIT_MS {
            self.waited_ms += millis;
            self.pass(millis);
        }
    }

    pub fn await_timeout(&mut self) {
        if let Some(millis) = self.redelivery_wait_ms() {
            self.wait(millis);
        }
    }

    /// Cleans up, perhaps after the broker's or the `topic`'s retention has passed.
    pub fn clean_up(&mut self, topic: &TopicConfig, expiry: Expiry) -> Result<(), String> {
        let do_expire = self.settings.retention_ms(topic) == SHORT_RETENTION_MS;
        let is_short = do_expire || self.settings.config.retention_ms == SHORT_RETENTION_MS;
        if is_short && expiry != Expiry::NotAwaited {
            self.wait(SHORT_RETENTION_MS + 1);
        }
        if do_expire && matches!(expiry, Expiry::AllButWaiting | Expiry::AllButPolled) {
            self.publish(topic, 4, Keys::Distinct, Size::Small)?;
        }
        if do_expire && expiry == Expiry::AllButPolled {
            (0..self.groups.len()).try_for_each(|group| self.all_poll(group, 30))?;
        }
        self.run.step("cleanup_expired");
        self.if_written("cleanup_expired", |broker| broker.cleanup_expired());
        Ok(())
    }

    fn create_if_new(&mut self, topic: &TopicConfig) -> Result<(), String> {
        if !self.created.insert(topic.name.clone()) {
            return Ok(());
        }
        (0..self.groups.len()).for_each(|group| self.prepare_rebalance(group));
        self.run.step(format!("create_topic {}", topic.name));
        let result = self.broker.create_topic(topic.clone());
        result.map_err(|error| {
            format!(
                "a new topic was refused with {error:?} ({})",
                version::TOPICS
            )
        })
    }

    /// Calls `create_topic` with a name that is taken, or else replaces the topic while its readers
    /// are away.
    pub fn create_again(&mut self, topic: &TopicConfig, deletes_first: bool) -> Result<(), String> {
        self.create_if_new(topic)?;
        let name = &topic.name;
        let mut readers = Vec::new();
        for (index, group) in self.groups.iter().enumerate() {
            let members = group.members.iter();
            let members = members.filter(|(_, it)| deletes_first && it.topics.contains(name));
            readers.extend(members.map(|(member, _)| (index, *member)));
        }
        for &(group, member) in &readers {
            self.leave(group, member)?;
        }
        (0..self.groups.len()).for_each(|group| self.prepare_rebalance(group));
        if deletes_first {
            self.run.step(format!("delete_topic {name}"));
            self.if_written("delete_topic", |broker| broker.delete_topic(name));
            for group in &mut self.groups {
                group.topics.remove(name);
                group.waive(|number| self.sent[number].topic == *name);
            }
        }
        let result = self.broker.create_topic(topic.clone());
        self.run
            .step(format!("create_topic {name} again: {result:?}"));
        for (group, member) in readers {
            self.join(group, member, std::slice::from_ref(topic))?;
        }
        Ok(())
    }

    /// Makes the next `count` messages. Each payload that is not empty starts with its number.
    fn make(&mut self, topic: &TopicConfig, count: usize, keys: Keys, size: Size) -> Vec<Message> {
        let numbers = self.sent.len()..self.sent.len() + count;
        let limit = self.settings.config.max_message_size;
        let retention = Duration::from_millis(self.settings.retention_ms(topic));
        let mut messages = Vec::new();
        for number in numbers.clone() {
            let mut message = Message {
                id: format!("m{number}"),
                key: None,
                payload: number.to_le_bytes().to_vec(),
                headers: HashMap::new(),
                timestamp: self.time.now(),
            };
            match size {
                Size::Empty => message.payload.clear(),
                Size::Large => message.payload.resize(limit.min(140_000) / 2, 0xff),
                Size::LastTooLarge if number + 1 == numbers.end && limit < 1 << 20 => {
                    message.payload.resize(limit + 1, 0xff);
                }
                _ => {}
            }
            message.key = match keys {
                Keys::None => None,
                Keys::Same => Some(vec![0xff; 40]),
                Keys::Distinct if number.is_multiple_of(16) => Some(Vec::new()),
                Keys::Distinct => Some(format!("key{number}").into()),
            };
            // The producers' clocks disagree.
            message.timestamp -= Duration::from_micros(number as u64 % 3 * 500);
            self.numbers_by_id.insert(message.id.clone(), number);
            self.sent.push(Sent {
                topic: topic.name.clone(),
                partition: None,
                expiry: message.timestamp + retention - Duration::from_millis(1),
            });
            messages.push(message);
        }
        let name = &topic.name;
        self.run.step(format!(
            "messages {numbers:?} for {name} (keys: {keys:?}, size: {size:?})"
        ));
        messages
    }

    pub fn number_of(&self, message: &Message) -> Option<usize> {
        let number = match message.payload.first_chunk() {
            Some(bytes) => usize::from_le_bytes(*bytes),
            None => *self.numbers_by_id.get(&message.id)?,
        };
        (number < self.sent.len()).then_some(number)
    }

    /// Notes that the broker has accepted a message, and now owes it to the groups of its topic.
    fn accept(&mut self, number: usize, result: Option<&PublishResult>) {
        if let Some(result) = result {
            self.sent[number].partition = Some(result.partition);
            self.numbers_by_id.insert(result.message_id.clone(), number);
        }
        for group in &mut self.groups {
            if group.topics.contains(&self.sent[number].topic) {
                group.missing.insert(number);
            }
        }
    }

    pub fn publish(
        &mut self,
        topic: &TopicConfig,
        count: usize,
        keys: Keys,
        size: Size,
    ) -> Result<(), String> {
        self.create_if_new(topic)?;
        let first = self.sent.len();
        for (number, message) in (first..).zip(self.make(topic, count, keys, size)) {
            match self.broker.publish(&topic.name, message) {
                Ok(result) => self.accept(number, Some(&result)),
                Err(error) if size == Size::Small => {
                    return Err(format!(
                        "message {number} was refused with {error:?} ({})",
                        version::PUBLISHING
                    ));
                }
                Err(_) => self.run.step(format!("publish refuses message {number}")),
            }
        }
        self.show_places(topic, first);
        Ok(())
    }

    pub fn publish_batch(
        &mut self,
        topic: &TopicConfig,
        count: usize,
        keys: Keys,
        size: Size,
    ) -> Result<(), String> {
        self.create_if_new(topic)?;
        let first = self.sent.len();
        let batch = self.make(topic, count, keys, size);
        let result = self.if_written("batch", |broker| broker.publish_batch(&topic.name, batch));
        if let Some(Ok(results)) = result {
            self.run.step("publish_batch accepts them");
            (0..count).for_each(|index| self.accept(first + index, results.get(index)));
            self.show_places(topic, first);
        }
        Ok(())
    }

    /// Logs the partitions of the messages from the number `first` on.
    fn show_places(&self, topic: &TopicConfig, first: usize) {
        let new = &self.sent[first..];
        if topic.partitions > 1 && new.len() <= MAX_SHOWN_PLACES {
            let places: Vec<_> = new.iter().filter_map(|it| it.partition).collect();
            self.run
                .step(format!("they go to the partitions {places:?}"));
        }
    }

    /// A new owner may wait for the timeout. If that is too long for a test, the members therefore
    /// finish their work first.
    fn prepare_rebalance(&mut self, group: usize) {
        self.groups[group].epoch += 1;
        if !self.can_await_timeout() {
            self.acknowledge_all(group);
        }
    }

    pub fn join(
        &mut self,
        group: usize,
        member: &'static str,
        topics: &[TopicConfig],
    ) -> Result<(), String> {
        if self.groups[group].members.contains_key(member) {
            return Ok(());
        }
        topics.iter().try_for_each(|it| self.create_if_new(it))?;
        self.prepare_rebalance(group);
        let topics: Vec<_> = topics.iter().map(|it| it.name.clone()).collect();
        let group = &mut self.groups[group];
        self.run
            .step(format!("{member} joins {} for {topics:?}", group.name));
        self.broker
            .join_group(id(group.name), id(member), topics.clone(), group.semantics)
            .map_err(|error| {
                format!("the join was refused with {error:?} ({})", version::GROUPS)
            })?;
        group.topics.extend(topics.clone());
        let held = BTreeMap::new();
        group.members.insert(member, Member { topics, held });
        Ok(())
    }

    pub fn leave(&mut self, group: usize, member: &str) -> Result<(), String> {
        self.prepare_rebalance(group);
        let group = &mut self.groups[group];
        self.run.step(format!("{member} leaves {}", group.name));
        group.members.remove(member);
        if group.members.is_empty() {
            group.replayable = self.sent.len();
        }
        let result = self.broker.leave_group(&id(group.name), &id(member));
        result
            .map_err(|error| format!("the leave was refused with {error:?} ({})", version::GROUPS))
    }

    pub fn rebalance(&mut self, group: usize) {
        self.prepare_rebalance(group);
        let name = id(self.groups[group].name);
        self.run.step(format!("rebalance_group {name}"));
        self.if_written("rebalance_group", |broker| broker.rebalance_group(&name));
    }

    pub fn poll(
        &mut self,
        group: usize,
        member: &'static str,
        max: usize,
    ) -> Result<Vec<Delivery>, String> {
        let name = self.groups[group].name;
        let time = self.time.now();
        let result = self.broker.poll(&id(name), &id(member), max, POLL_TIMEOUT);
        let deliveries = result.iter().flatten().filter_map(|it| {
            Some(Delivery {
                number: self.number_of(&it.message)?,
                partition: (it.topic.clone(), it.partition),
                offset: it.offset,
                member,
                time,
                epoch: self.groups[group].epoch,
            })
        });
        let deliveries: Vec<_> = deliveries.collect();
        let shown = result.map(|_| numbers(&deliveries));
        self.run
            .step(format!("{member} of {name} polls for {max}: {shown:?}"));

        let timeout = Duration::from_millis(self.settings.config.ack_timeout_ms);
        let now = self.time.now();
        for delivery in &deliveries {
            self.has_delivered = true;
            let topic = &delivery.partition.0;
            if !self.groups[group].member(member).topics.contains(topic) {
                return Err(format!(
                    "{member} of {name} got message {} of {topic}, but only the members that have \
                     joined for a topic may get its messages ({})",
                    delivery.number,
                    version::GROUPS
                ));
            }
            self.groups[group].record(delivery.clone(), self.rule, now, timeout)?;
        }
        if self.groups[group].is_careful {
            self.acknowledge(group, member, &deliveries, false);
        }
        Ok(deliveries)
    }

    pub fn all_poll(&mut self, group: usize, max: usize) -> Result<(), String> {
        for member in self.members(group) {
            self.poll(group, member, max)?;
        }
        Ok(())
    }

    fn held(&mut self, group: usize, member: &str) -> Vec<Delivery> {
        let held = &self.groups[group].member(member).held;
        held.values().cloned().collect()
    }

    /// Acknowledges the messages one by one, or with only the last offset of each partition.
    pub fn acknowledge(
        &mut self,
        group: usize,
        member: &str,
        done: &[Delivery],
        is_cumulative: bool,
    ) {
        let group = &mut self.groups[group];
        let mut calls: Vec<HashMap<Partition, _>> = Vec::new();
        let mut counts = HashMap::new();
        for delivery in done {
            // An acknowledgement also covers the earlier messages that this member has got.
            let held = group.member(member).held.range(..=delivery.number);
            let covered = held.filter(|(_, it)| it.partition == delivery.partition);
            for number in covered.map(|(number, _)| *number).collect::<Vec<_>>() {
                group.unacknowledged.remove(&number);
                group.member(member).held.remove(&number);
            }
            let index: &mut usize = counts.entry(&delivery.partition).or_default();
            calls.resize_with(calls.len().max(*index + 1), HashMap::new);
            calls[*index].insert(delivery.partition.clone(), delivery.offset);
            *index += usize::from(!is_cumulative);
        }
        if !done.is_empty() {
            let (name, numbers) = (group.name, numbers(done));
            self.run
                .step(format!("{member} of {name} acknowledges {numbers:?}"));
        }

        let [name, member] = [group.name, member].map(id);
        for offsets in calls {
            // The broker may refuse a whole call because one of its partitions has moved.
            if self
                .broker
                .acknowledge(&name, &member, offsets.clone())
                .is_err()
            {
                for entry in offsets {
                    let _ = self.broker.acknowledge(&name, &member, [entry].into());
                }
            }
        }
    }

    pub fn acknowledge_share(&mut self, group: usize, member: &str, percent: usize) {
        let held = self.held(group, member);
        let done = share(&held, percent);
        // If a broker overlooks the earlier messages, they time out, which only costs points.
        self.acknowledge(group, member, done, self.can_await_timeout());
    }

    pub fn acknowledge_all(&mut self, group: usize) {
        for member in self.members(group) {
            let held = self.held(group, member);
            self.acknowledge(group, member, &held, false);
        }
    }

    pub fn members(&self, group: usize) -> Vec<&'static str> {
        self.groups[group].members.keys().copied().collect()
    }

    /// Returns the members that hold a message.
    pub fn holders(&self, group: usize) -> Vec<&'static str> {
        let members = self.groups[group].members.iter();
        let holders = members.filter(|(_, member)| !member.held.is_empty());
        holders.map(|(name, _)| *name).collect()
    }

    /// Returns the messages that the `member` holds, and that no other member has acknowledged.
    fn unfinished(&mut self, group: usize, member: &str) -> Vec<Delivery> {
        let mut held = self.held(group, member);
        held.retain(|it| self.groups[group].unacknowledged.contains(&it.number));
        held
    }

    pub fn nack(&mut self, group: usize, member: &str, percent: usize) {
        let held = self.unfinished(group, member);
        self.send_nack(
            group,
            member,
            share(&held, percent).last().cloned().as_slice(),
        );
    }

    pub fn nack_in_each_partition(&mut self, group: usize, member: &str, percent: usize) {
        let mut held = self.unfinished(group, member);
        held.sort_by(|a, b| a.partition.cmp(&b.partition));
        let partitions = held.chunk_by(|a, b| a.partition == b.partition);
        let failed = partitions.filter_map(|held| share(held, percent).last().cloned());
        self.send_nack(group, member, &failed.collect::<Vec<_>>());
    }

    fn send_nack(&mut self, group: usize, member: &str, failed: &[Delivery]) {
        if failed.is_empty() {
            return;
        }
        let group = &mut self.groups[group];
        group.epoch += 1;
        let offsets = failed.iter().map(|it| (it.partition.clone(), it.offset));
        let result = self
            .broker
            .nack(&id(group.name), &id(member), offsets.collect());
        let (name, numbers) = (group.name, numbers(failed));
        self.run
            .step(format!("{member} of {name} nacks {numbers:?}: {result:?}"));
    }

    /// Polls, and commits the offset of the first message.
    pub fn commit(&mut self, group: usize, member: &'static str) -> Result<(), String> {
        let polled = self.poll(group, member, 3)?;
        let group = &mut self.groups[group];
        // With `AtMostOnce`, this commit would ask for the later messages again.
        let (Some(first), AtLeastOnce) = (polled.first(), group.semantics) else {
            return Ok(());
        };
        group.epoch += 1;
        group.waive(|it| it <= first.number && self.sent[it].may_be_in(&first.partition));
        let name = id(group.name);
        self.run.step(format!(
            "{member} of {name} commits the offset of {}",
            first.number
        ));
        let offsets = [(first.partition.clone(), first.offset)].into();
        self.if_written("commit", |it| {
            it.commit_offsets(&name, &id(member), offsets)
        });
        Ok(())
    }

    /// Polls to find a partition that the member owns, and seeks in it.
    pub fn seek(&mut self, group: usize, member: &'static str, to: Seek) -> Result<(), String> {
        let Some(last) = self.poll(group, member, 3)?.pop() else {
            return Ok(());
        };
        // It is open what a seek does to the unacknowledged messages of its own partition.
        for holder in self.members(group) {
            let mut held = self.held(group, holder);
            held.retain(|it| it.partition == last.partition);
            self.acknowledge(group, holder, &held, false);
        }
        let [name, member] = [self.groups[group].name, member].map(id);
        let (topic, index) = &last.partition;
        self.run.step(format!(
            "{member} of {name} seeks in {:?}: {to:?}",
            last.partition
        ));
        let result = self.if_written("seek", |broker| match to {
            Seek::Beginning => broker.seek_to_beginning(&name, &member, topic, *index),
            Seek::Zero => broker.seek(&name, &member, topic, *index, 0),
            Seek::Back => broker.seek(&name, &member, topic, *index, last.offset),
            Seek::End => broker.seek_to_end(&name, &member, topic, *index),
            Seek::BeyondEnd => broker.seek(&name, &member, topic, *index, 1 << 40),
        });

        let group = &mut self.groups[group];
        group.epoch += 1;
        match to {
            Seek::Beginning | Seek::Zero => group.replayable = self.sent.len(),
            Seek::Back => {
                group.replayable = self.sent.len();
                group.waive(|it| it < last.number && self.sent[it].may_be_in(&last.partition));
            }
            Seek::BeyondEnd if matches!(result, Some(Err(_))) => {}
            // Accepting an offset beyond the end only costs points, but later messages may be lost.
            Seek::BeyondEnd => self.is_spoiled = true,
            Seek::End => group.waive(|it| self.sent[it].may_be_in(&last.partition)),
        }
        Ok(())
    }
}

fn id(name: &str) -> String {
    name.to_owned()
}

/// Returns the first `percent` of the `deliveries`, rounded up.
fn share(deliveries: &[Delivery], percent: usize) -> &[Delivery] {
    &deliveries[..(deliveries.len() * percent).div_ceil(100)]
}

fn numbers(deliveries: &[Delivery]) -> Vec<usize> {
    deliveries.iter().map(|it| it.number).collect()
}
