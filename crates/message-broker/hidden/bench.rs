//! Runs a scenario on the submission, and records each call with its result.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use super::call::{self, Call, group_by_partition, name_of};
use super::model::client::{POLL_TIMEOUT, TestClock, if_implemented, join, read_all};
use super::{config, id, message, topic};
use crate::{
    BrokerConfig, BrokerError, ConsumedMessage, DeliverySemantics, Message, MessageBroker, Offset,
    PartitionId, PublishResult,
};

/// A failure with more calls than this shows only the first and last `EXCERPT_LEN`.
const MAX_CALLS_SHOWN: usize = 250;
const EXCERPT_LEN: usize = 10;
/// Stops a loop of polls if the broker never runs out of messages.
const MAX_POLLS: usize = 1_000;

/// A broker with a test clock, and a record of all calls, which a failing test prints.
pub(super) struct Bench {
    pub(super) broker: MessageBroker,
    pub(super) clock: Arc<TestClock>,
    /// The group that consumers belong to.
    pub(super) group: &'static str,
    /// The semantics that the next `Join` asks for.
    pub(super) semantics: DeliverySemantics,
    pub(super) calls: Vec<String>,
    /// The number in the id of the next message. `Publish` uses the ids m0, m1 and so on.
    pub(super) published: usize,
    /// Where the last `Publish` went.
    pub(super) stored: Vec<PublishResult>,
    /// What the last `Poll` delivered.
    pub(super) polled: Vec<ConsumedMessage>,
    /// The number of groups that `read_topic` has used.
    readers: usize,
    /// The number of partitions of each topic that `Create` has made.
    partitions: BTreeMap<String, u32>,
}

impl Bench {
    pub(super) fn new(config: BrokerConfig) -> Bench {
        let clock = Arc::new(TestClock::new());
        Bench {
            broker: MessageBroker::with_clock(config, clock.clone()),
            clock,
            group: "g",
            semantics: DeliverySemantics::AtLeastOnce,
            calls: Vec::new(),
            published: 0,
            stored: Vec::new(),
            polled: Vec::new(),
            readers: 0,
            partitions: BTreeMap::new(),
        }
    }

    /// Creates topic t with this many partitions, and lets the consumers join for it in this order.
    #[track_caller]
    pub(super) fn with(config: BrokerConfig, partitions: u32, consumers: &[&str]) -> Bench {
        let mut bench = Bench::new(config);
        bench.run(Call::Create("t", partitions));
        for consumer in consumers {
            bench.run(Call::Join(consumer, &["t"]));
        }
        bench
    }

    /// Makes a call that may be refused. Returns its result, `Ok`, or the name of the error.
    pub(super) fn attempt(&mut self, call: Call<'_>) -> String {
        self.try_call(call)
            .unwrap_or_else(|error| id(name_of(&error)))
    }

    /// Makes a call of a feature that the test does not need, and returns whether it succeeded.
    pub(super) fn attempt_if_implemented(&mut self, call: Call<'_>) -> bool {
        if_implemented(|| self.try_call(call)).is_some_and(|result| result.is_ok())
    }

    /// Makes a call that may be refused, and records it together with its result.
    pub(super) fn try_call(&mut self, call: Call<'_>) -> Result<String, BrokerError> {
        let result = self.answer(call);
        let shown = match &result {
            Ok(answer) => answer.as_str(),
            Err(error) => name_of(error),
        };
        self.record(&call.to_string(), shown);
        result
    }

    /// Makes a call that has to succeed before the test can go on.
    #[track_caller]
    pub(super) fn run(&mut self, call: Call<'_>) -> String {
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

    /// Makes a call, and fails with `rule` unless its result is `expected`.
    #[track_caller]
    pub(super) fn expect(&mut self, call: Call<'_>, expected: &str, rule: &str) {
        let answer = self.attempt(call);
        self.check("the last call", answer, expected, rule);
    }

    /// Makes a call to which all these errors apply, so the broker may return any of them.
    #[track_caller]
    pub(super) fn expect_one_of(&mut self, call: Call<'_>, errors: &[&str], rule: &str) {
        let answer = self.attempt(call);
        if !errors.contains(&answer.as_str()) {
            self.check("the last call", answer, errors.join(" or "), rule);
        }
    }

    /// Fails unless `actual` is `expected`, with the rule and all calls so far.
    #[track_caller]
    pub(super) fn check(
        &self,
        what: &str,
        actual: impl ToString,
        expected: impl ToString,
        rule: &str,
    ) {
        let actual = actual.to_string();
        let expected = expected.to_string();
        assert!(
            actual == expected,
            "{what}: got {}, expected {}. {rule}\n{}",
            or_nothing(&actual),
            or_nothing(&expected),
            self.story()
        );
    }

    pub(super) fn record(&mut self, call: &str, answer: &str) {
        let group = match self.group {
            "g" => String::new(),
            other => format!("(group {other}) "),
        };
        self.calls.push(format!("  {group}{call} -> {answer}"));
    }

    /// All calls so far, one per line, with their results.
    pub(super) fn story(&self) -> String {
        if self.calls.len() > MAX_CALLS_SHOWN {
            let first = &self.calls[..EXCERPT_LEN];
            let last = &self.calls[self.calls.len() - EXCERPT_LEN..];
            return format!(
                "The first and last of {} calls:\n{}\n  ...\n{}",
                self.calls.len(),
                first.join("\n"),
                last.join("\n")
            );
        }
        format!("All calls with their results:\n{}", self.calls.join("\n"))
    }

    pub(super) fn pass(&mut self, ms: u64) {
        self.clock.advance(Duration::from_millis(ms));
        self.calls.push(format!("  {ms} ms pass"));
    }

    #[track_caller]
    pub(super) fn publish(&mut self, to: &str, message: Message) -> PublishResult {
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
    pub(super) fn drain(&mut self, consumer: &str, max: usize) -> String {
        let mut all = Vec::new();
        for _ in 0..MAX_POLLS {
            self.run(Call::Poll(consumer, max));
            if self.polled.is_empty() {
                break;
            }
            all.append(&mut self.polled);
        }
        group_by_partition(&all)
    }

    /// The committed offset of the group: 0 if there is none yet.
    pub(super) fn committed(&self, partition: PartitionId) -> Offset {
        let committed = self.broker.get_committed_offsets(&id(self.group));
        committed.get(&(id("t"), partition)).copied().unwrap_or(0)
    }

    /// The partitions of a consumer, such as `t:0`. The list is empty unless it is a member.
    pub(super) fn owned(&self, consumer: &str) -> Vec<String> {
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

    pub(super) fn generation(&self) -> u64 {
        self.broker.generation(&id(self.group)).unwrap_or(0)
    }

    /// The ids in the dead letter topic of t, in ascending order, read by a group of their own.
    /// Those messages are left in `polled`.
    pub(super) fn dead_letters(&mut self) -> Vec<String> {
        self.polled = self.read_topic("t.dlq");
        let mut ids: Vec<String> = self.polled.iter().map(|it| it.message.id.clone()).collect();
        ids.sort_unstable();
        ids
    }

    /// The payloads in the dead letter topic of t. `Publish` puts a message's id there, so they
    /// identify even a copy that was given another id.
    pub(super) fn dead_letter_payloads(&mut self) -> Vec<String> {
        let text = |it: &ConsumedMessage| String::from_utf8_lossy(&it.message.payload).into_owned();
        self.read_topic("t.dlq").iter().map(text).collect()
    }

    /// The messages that a new group receives from a topic, if it exists.
    pub(super) fn read_topic(&mut self, name: &str) -> Vec<ConsumedMessage> {
        self.readers += 1;
        let group = format!("readers-{}", self.readers);
        join(&mut self.broker, &group, "reader", name)
            .and_then(|()| read_all(&mut self.broker, &group, "reader"))
            .unwrap_or_default()
    }

    /// Makes a call without recording it, and describes its result.
    pub(super) fn answer(&mut self, call: Call<'_>) -> Result<String, BrokerError> {
        let group = id(self.group);
        let broker = &mut self.broker;
        let done = match call {
            Call::Create(name, partitions) => broker
                .create_topic(topic(name, partitions))
                .map(|()| _ = self.partitions.insert(id(name), partitions)),
            Call::Delete(name) => broker.delete_topic(&id(name)),
            Call::Publish(to, count) => {
                self.stored.clear();
                let keys = match self.partitions.get(to) {
                    Some(&partitions) if partitions > 1 => keys_that_spread(partitions),
                    _ => vec![None],
                };
                for _ in 0..count {
                    let new = Message {
                        key: keys[self.published % keys.len()].clone(),
                        ..message(&format!("m{}", self.published))
                    };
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
                self.polled = broker.poll(&group, &id(who), max, POLL_TIMEOUT)?;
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

/// Returns keys that reach each partition when they are used in turn. Messages without a key should
/// do so by themselves. If they do not on a scratch broker, keys are found by trial, so that the
/// mistake costs points only in "publishing".
fn keys_that_spread(partitions: u32) -> Vec<Option<Vec<u8>>> {
    let mut broker = MessageBroker::with_clock(config(), Arc::new(TestClock::new()));
    _ = broker.create_topic(topic("t", partitions));
    let mut partition_of = |number: u32, key| {
        let probe = Message {
            key,
            ..message(&number.to_string())
        };
        broker.publish(&id("t"), probe).ok().map(|it| it.partition)
    };

    let reached: BTreeSet<_> = (0..partitions).map(|it| partition_of(it, None)).collect();
    if reached.len() == partitions as usize {
        return vec![None];
    }
    let mut keys = BTreeMap::new();
    for number in partitions..20 * partitions {
        let key = Some(number.to_string().into_bytes());
        keys.insert(partition_of(number, key.clone()), key);
    }
    keys.into_values().collect()
}

fn or_nothing(text: &str) -> &str {
    if text.is_empty() { "nothing" } else { text }
}
