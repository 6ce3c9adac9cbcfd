//! The tests that come with the exercise: the scenarios of the lesson, and the essential rules.
//!
//! `guarantees` checks those rules with the random runs in `model`.

// generated: modules
mod backlog;
mod delivery;
mod groups;
mod guarantees;
mod syllabus;
mod topics;
// end generated

mod model;

use std::collections::HashMap;
use std::panic::{self, AssertUnwindSafe};
use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::{
    BrokerConfig, ConsumedMessage, DeliverySemantics, ManualClock, Message, MessageBroker, Offset,
    PartitionId, TopicId,
};
use model::client::{id, topic};
use model::trace::Trace;

/// Fails if `test` returns an error, panics, or stops adding to its trace.
#[track_caller]
fn watch(test: impl FnOnce(&Trace) -> Result<(), String> + Send + 'static) {
    let trace = Trace::default();
    let shared = trace.clone();
    let steps = || format!("\n{}", trace.text());
    let scenario = move || panic::catch_unwind(AssertUnwindSafe(|| test(&shared)));
    match test_kit::watch_steps(Duration::from_secs(8), steps, scenario) {
        Ok(Ok(())) => {}
        Ok(Err(failure)) => panic!("{failure}"),
        Err(cause) => {
            eprintln!("{}", trace.text());
            panic::resume_unwind(cause);
        }
    }
}

fn make_message(payload: &str) -> Message {
    Message {
        id: uuid::Uuid::new_v4().to_string(),
        key: None,
        payload: payload.as_bytes().to_vec(),
        headers: HashMap::new(),
        timestamp: Instant::now(),
    }
}

/// A broker with one topic, and consumers in one group with at-least-once delivery.
fn broker(config: BrokerConfig, name: &str, partitions: u32, consumers: &[&str]) -> MessageBroker {
    let mut broker = MessageBroker::new(config);
    create(&mut broker, name, partitions);
    for consumer in consumers {
        join(&mut broker, consumer, name);
    }
    broker
}

/// A broker with the topic t, and the clock that it reads.
fn broker_with_clock(config: BrokerConfig, partitions: u32) -> (MessageBroker, Arc<ManualClock>) {
    let clock = Arc::new(ManualClock::new());
    let mut broker = MessageBroker::with_clock(config, clock.clone());
    create(&mut broker, "t", partitions);
    (broker, clock)
}

fn create(broker: &mut MessageBroker, name: &str, partitions: u32) {
    let created = broker.create_topic(topic(name, partitions));
    created.expect("creating a topic with a new name should succeed");
}

fn join(broker: &mut MessageBroker, consumer: &str, topic: &str) {
    let semantics = DeliverySemantics::AtLeastOnce;
    let joined = broker.join_group(id("group"), id(consumer), vec![id(topic)], semantics);
    joined.expect("joining a group for an existing topic should succeed");
}

fn publish(broker: &mut MessageBroker, topic: &str, count: usize) {
    for number in 0..count {
        let message = make_message(&format!("msg{number}"));
        broker
            .publish(&id(topic), message)
            .expect("publishing to an existing topic should succeed");
    }
}

fn poll(broker: &mut MessageBroker, consumer: &str, max: usize) -> Vec<ConsumedMessage> {
    let polled = broker.poll(&id("group"), &id(consumer), max, Duration::from_millis(10));
    polled.expect("the poll of a member that has room for messages should succeed")
}

/// The offsets that a poll delivers.
fn offsets(broker: &mut MessageBroker, consumer: &str) -> Vec<Offset> {
    let polled = poll(broker, consumer, 10);
    polled.iter().map(|message| message.offset).collect()
}

/// An offset of partition 0.
fn at(topic: &str, offset: Offset) -> HashMap<(TopicId, PartitionId), Offset> {
    HashMap::from([((id(topic), 0), offset)])
}
