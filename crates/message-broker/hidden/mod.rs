//! The hidden tests, one file per criterion, and what they share.

// generated: modules
mod brokers;
mod call;
mod dead_letters;
mod fencing;
mod flow;
mod history;
mod losses;
mod offsets;
mod order;
mod progress;
mod promises;
mod publishing;
mod random_calls;
mod reasons;
mod rebalancing;
mod redelivery;
mod retention;
mod seeking;
mod topics;
// end generated

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use ::message_broker as reference;

use crate::{
    BrokerConfig, BrokerError, Clock, DeliverySemantics, Message, MessageBroker, Offset,
    PartitionId, PublishResult, TopicConfig,
};
use call::{Call, group_by_partition, name_of};

/// Seven weeks in milliseconds. Cut to 32 bits, it is a tenth of a second.
const WEEKS: u64 = (1 << 32) + 100;

fn id(name: &str) -> String {
    name.to_string()
}

/// The clock of the tests, so that they do not depend on the submission's.
struct TestClock(Mutex<Instant>);

impl Clock for TestClock {
    fn now(&self) -> Instant {
        *self.0.lock().expect("no test panics while it holds this")
    }
}

/// A message without a key, of which only the id matters.
fn message(name: &str) -> Message {
    Message {
        id: id(name),
        key: None,
        payload: name.as_bytes().to_vec(),
        headers: std::collections::HashMap::new(),
        timestamp: Instant::now(),
    }
}

fn topic(name: &str, partitions: u32) -> TopicConfig {
    TopicConfig {
        name: id(name),
        partitions,
        retention_ms: None,
        max_message_size: None,
    }
}

/// No dead letters, no dead members and no limit of messages in flight, where a test is about something else. It does
/// not depend on the defaults of the submission.
fn config() -> BrokerConfig {
    BrokerConfig {
        default_partitions: 4,
        retention_ms: 86_400_000,
        max_message_size: 1_048_576,
        ack_timeout_ms: 30_000,
        max_unacked_messages: 1_000_000,
        session_timeout_ms: 10_000_000_000,
        max_delivery_attempts: 0,
        dead_letter_suffix: id(".dlq"),
    }
}

/// A broker with a test clock, and a record of all calls, which a failing test prints.
struct Bench {
    broker: MessageBroker,
    clock: Arc<TestClock>,
    /// The group that consumers belong to.
    group: &'static str,
    semantics: DeliverySemantics,
    calls: Vec<String>,
    published: usize,
    /// Where the last `Publish` went.
    stored: Vec<PublishResult>,
    /// What the last `Poll` delivered.
    polled: Vec<crate::ConsumedMessage>,
}

impl Bench {
    fn new(config: BrokerConfig) -> Bench {
        let clock = Arc::new(TestClock(Mutex::new(Instant::now())));
        Bench {
            broker: MessageBroker::with_clock(config, clock.clone()),
            clock,
            group: "g",
            semantics: DeliverySemantics::AtLeastOnce,
            calls: Vec::new(),
            published: 0,
            stored: Vec::new(),
            polled: Vec::new(),
        }
    }

    /// One topic, `t`, and consumers that have joined for it in this order.
    #[track_caller]
    fn with(config: BrokerConfig, partitions: u32, consumers: &[&str]) -> Bench {
        let mut bench = Bench::new(config);
        bench.run(Call::Create("t", partitions));
        for consumer in consumers {
            bench.run(Call::Join(consumer, &["t"]));
        }
        bench
    }

    /// A call that may be refused. Returns its result, `Ok`, or the name of the error.
    fn attempt(&mut self, call: Call<'_>) -> String {
        self.try_call(call)
            .unwrap_or_else(|error| id(name_of(&error)))
    }

    /// Makes a call that may be refused, and records it together with its result.
    fn try_call(&mut self, call: Call<'_>) -> Result<String, BrokerError> {
        let result = self.answer(call);
        let shown = match &result {
            Ok(answer) => answer.as_str(),
            Err(error) => name_of(error),
        };
        self.record(&call.to_string(), shown);
        result
    }

    /// A call that has to succeed before the test can go on.
    #[track_caller]
    fn run(&mut self, call: Call<'_>) -> String {
        match self.answer(call) {
            Ok(answer) => {
                self.record(&call.to_string(), &answer);
                answer
            }
            Err(error) => panic!(
                "{} was refused: {error}\n{}",
                testbed::in_setup(call),
                self.story()
            ),
        }
    }

    /// A call whose result must be `want`, by this rule.
    #[track_caller]
    fn expect(&mut self, call: Call<'_>, want: &str, rule: &str) {
        let answer = self.attempt(call);
        self.check("the last call", answer, want, rule);
    }

    /// A call to which all these errors apply: which one comes first is open.
    #[track_caller]
    fn expect_one_of(&mut self, call: Call<'_>, errors: &[&str], rule: &str) {
        let answer = self.attempt(call);
        if !errors.contains(&answer.as_str()) {
            self.check("the last call", answer, errors.join(" or "), rule);
        }
    }

    /// Fails unless `got` is `want`, with the rule and all calls so far.
    #[track_caller]
    fn check(&self, what: &str, got: impl ToString, want: impl ToString, rule: &str) {
        let (got, want) = (got.to_string(), want.to_string());
        if got != want {
            let [got, want] = [&got, &want].map(|text| match text.is_empty() {
                true => "nothing",
                false => text,
            });
            panic!(
                "{what}: got {got}, expected {want}. {rule}\n{}",
                self.story()
            );
        }
    }

    fn record(&mut self, call: &str, answer: &str) {
        let group = match self.group {
            "g" => String::new(),
            other => format!("(group {other}) "),
        };
        self.calls.push(format!("  {group}{call} -> {answer}"));
    }

    /// All calls so far, one per line, with their results.
    fn story(&self) -> String {
        if self.calls.len() > 250 {
            let (first, last) = (&self.calls[..10], &self.calls[self.calls.len() - 10..]);
            return format!(
                "The first and last of {} calls:\n{}\n  ...\n{}",
                self.calls.len(),
                first.join("\n"),
                last.join("\n")
            );
        }
        format!("All calls with their results:\n{}", self.calls.join("\n"))
    }

    fn pass(&mut self, ms: u64) {
        let mut now = self
            .clock
            .0
            .lock()
            .expect("no test panics while it holds this");
        *now += Duration::from_millis(ms);
        drop(now);
        self.calls.push(format!("  {ms} ms pass"));
    }

    #[track_caller]
    fn publish(&mut self, to: &str, message: Message) -> PublishResult {
        let call = format!("publish({to}, id {})", message.id);
        match self.broker.publish(&id(to), message) {
            Ok(place) => {
                let at = format!("{}:{} [{}]", place.topic, place.partition, place.offset);
                self.record(&call, &at);
                place
            }
            Err(error) => panic!(
                "{} was refused: {error}\n{}",
                testbed::in_setup(call),
                self.story()
            ),
        }
    }

    /// Polls until nothing is delivered any more. Returns everything that was delivered.
    #[track_caller]
    fn drain(&mut self, consumer: &str, max: usize) -> String {
        let mut all = Vec::new();
        for _ in 0..1_000 {
            self.run(Call::Poll(consumer, max));
            if self.polled.is_empty() {
                break;
            }
            all.append(&mut self.polled);
        }
        group_by_partition(&all)
    }

    /// The committed offset of the group: 0 if there is none yet.
    fn committed(&self, partition: PartitionId) -> Offset {
        let committed = self.broker.get_committed_offsets(&id(self.group));
        committed.get(&(id("t"), partition)).copied().unwrap_or(0)
    }

    /// The partitions of a consumer, such as `t:0`; none if it is no member.
    fn owned(&self, consumer: &str) -> Vec<String> {
        let assigned = self.broker.assignment(&id(self.group), &id(consumer));
        let named = |(topic, partition)| format!("{topic}:{partition}");
        let mut owned: Vec<String> = assigned
            .unwrap_or_default()
            .into_iter()
            .map(named)
            .collect();
        owned.sort_unstable();
        owned
    }

    fn generation(&self) -> u64 {
        self.broker.generation(&id(self.group)).unwrap_or(0)
    }

    /// The ids in the dead letter topic of t, in ascending order, read by a group of their own.
    fn dead_letters(&mut self) -> Vec<String> {
        let (group, reader) = (format!("readers-{}", self.calls.len()), id("reader"));
        let topics = vec![id("t.dlq")];
        let how = DeliverySemantics::AtMostOnce;
        let mut ids = Vec::new();
        if self
            .broker
            .join_group(group.clone(), reader.clone(), topics, how)
            .is_ok()
        {
            while let Ok(polled) = self.broker.poll(&group, &reader, 10, Duration::ZERO)
                && !polled.is_empty()
            {
                ids.extend(polled.iter().map(|message| message.message.id.clone()));
                self.polled = polled;
            }
            let _ = self.broker.leave_group(&group, &reader);
        }
        ids.sort_unstable();
        ids
    }

    fn answer(&mut self, call: Call<'_>) -> Result<String, BrokerError> {
        let (group, broker) = (id(self.group), &mut self.broker);
        let done = match call {
            Call::Create(name, partitions) => broker.create_topic(topic(name, partitions)),
            Call::Delete(name) => broker.delete_topic(&id(name)),
            Call::Publish(to, count) => {
                self.stored.clear();
                for _ in 0..count {
                    let new = message(&format!("m{}", self.published));
                    self.published += 1;
                    self.stored.push(broker.publish(&id(to), new)?);
                }
                return Ok(call::places_of(&self.stored));
            }
            Call::Join(who, topics) => {
                let topics = topics.iter().map(|topic| id(topic)).collect();
                broker.join_group(group, id(who), topics, self.semantics)
            }
            Call::Leave(who) => broker.leave_group(&group, &id(who)),
            Call::Rebalance => broker.rebalance_group(&group),
            Call::Poll(who, max) => {
                self.polled.clear();
                self.polled = broker.poll(&group, &id(who), max, Duration::from_millis(10))?;
                return Ok(group_by_partition(&self.polled));
            }
            Call::Acknowledge(who, last) => broker.acknowledge(&group, &id(who), call::map(last)),
            Call::Commit(who, next) => broker.commit_offsets(&group, &id(who), call::map(next)),
            Call::Nack(who, failed) => broker.nack(&group, &id(who), call::map(failed)),
            Call::Seek(who, place, to) => {
                let (topic, partition) = call::place(place);
                broker.seek(&group, &id(who), &topic, partition, to)
            }
            Call::Cleanup => return Ok(format!("{} dropped", broker.cleanup_expired())),
        };
        done.map(|()| id("Ok"))
    }
}
