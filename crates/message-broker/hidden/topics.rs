//! Criterion "topics": creating, counting and deleting them.

use std::collections::BTreeMap;
use std::fmt;

use testbed::strategy::{BoxedStrategy, Strategy, any, one_of, select, vec};
use testbed::{Side, View};

use super::Call::{Acknowledge, Cleanup, Create, Delete, Join, Leave, Nack, Poll, Publish};
use super::brokers::{self, Broker, Consumer, text_of};
use super::scene::GROUPS;
use super::{Bench, config, id, message, topic};
use crate::{BrokerConfig, DeliverySemantics, TopicConfig};

#[test]
fn a_deleted_topic_leaves_nothing_behind_in_any_group() {
    active_groups_forget_a_deleted_topic();
    empty_groups_forget_a_deleted_topic();
}

fn active_groups_forget_a_deleted_topic() {
    let mut bench = with_commits_and_dead_letters();
    bench.run(Delete("t"));
    bench.run(Publish("u", 1));
    for group in GROUPS {
        bench.group = group;
        bench.expect(
            Poll("c", 100),
            "u:0 [0]",
            "Deleting topic t does not remove c from the group, so its polls must still deliver \
             the messages of u. (1.3)",
        );
    }
    check_new_topic_is_read_whole(bench);
}

fn empty_groups_forget_a_deleted_topic() {
    let mut bench = with_commits_and_dead_letters();
    for group in GROUPS {
        bench.group = group;
        bench.run(Leave("c"));
    }
    bench.run(Delete("t"));
    check_new_topic_is_read_whole(bench);
}

/// Sets up groups that read t and u, each with a commit in t:0 and a dead letter in t:1.
fn with_commits_and_dead_letters() -> Bench {
    let settings = BrokerConfig {
        max_delivery_attempts: 1,
        ..config()
    };
    let mut bench = Bench::with(settings, 2, &[]);
    bench.run(Create("u", 1));
    bench.run(Publish("t", 6));
    for group in GROUPS {
        bench.group = group;
        bench.run(Join("c", &["t", "u"]));
        bench.run(Poll("c", 100));
        bench.run(Acknowledge("c", &[("t:0", 1)]));
        bench.run(Nack("c", &[("t:1", 1)]));
    }
    bench
}

fn check_new_topic_is_read_whole(mut bench: Bench) {
    bench.run(Create("t", 2));
    bench.run(Publish("t", 6));
    for group in GROUPS {
        bench.group = group;
        bench.run(Join("c", &["t"]));
        bench.expect(
            Poll("c", 100),
            "t:0 [0, 1, 2], t:1 [0, 1, 2]",
            "The committed offsets and dead letters of a deleted topic must not apply to a new \
             topic with the same name. (1.3)",
        );
    }
}

/// Names that a broker might confuse, or treat specially.
const TOPICS: [&str; 5] = ["t", "T", "", "t.dlq", "t:0 é "];
const DEFAULT_PARTITIONS: u32 = 6;

#[derive(Clone)]
enum Change {
    Create {
        topic: &'static str,
        partitions: u32,
    },
    Delete {
        topic: &'static str,
    },
    /// Publishes as many messages as the topic has partitions, or one if there is no such topic.
    Publish {
        topic: &'static str,
    },
    /// A consumer of this group joins for the topic and polls everything, which commits it. It may
    /// then leave.
    Consume {
        group: &'static str,
        topic: &'static str,
        leaves: bool,
    },
}

impl fmt::Debug for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Change::Create { topic, partitions } => {
                write!(f, "create_topic({topic:?}, {partitions})")
            }
            Change::Delete { topic } => write!(f, "delete_topic({topic:?})"),
            Change::Publish { topic } => write!(
                f,
                "publish({topic:?}) without a key, once for each partition"
            ),
            Change::Consume {
                group,
                topic,
                leaves,
            } => {
                let end = if *leaves { ", leave_group()" } else { "" };
                write!(
                    f,
                    "ann: join_group({group:?}, [{topic:?}], AtMostOnce), poll(){end}"
                )
            }
        }
    }
}

/// `get_topic_config` may report 0 for the default, as it was given.
fn partitions_of(broker: &dyn Broker, topic: &str) -> Option<u32> {
    let count = broker.partitions(topic)?;
    Some(if count == 0 {
        DEFAULT_PARTITIONS
    } else {
        count
    })
}

/// Which calls a comparison makes.
#[derive(PartialEq, Eq)]
enum Calls {
    CreateAndPublish,
    All,
}

fn changes(calls: Calls) -> BoxedStrategy<Vec<Change>> {
    let topic = || select(TOPICS.to_vec());
    let partitions = select(vec![0_u32, 1, 2, 3, 70]);
    let create =
        (topic(), partitions).prop_map(|(topic, partitions)| Change::Create { topic, partitions });
    let publish = topic().prop_map(|topic| Change::Publish { topic });
    let mut kinds = vec![(2, create.boxed()), (3, publish.boxed())];
    if calls == Calls::All {
        let delete = topic().prop_map(|topic| Change::Delete { topic });
        let consume = (select(vec!["g", "h", ""]), topic(), any::<bool>()).prop_map(
            |(group, topic, leaves)| Change::Consume {
                group,
                topic,
                leaves,
            },
        );
        kinds.extend([(2, delete.boxed()), (4, consume.boxed())]);
    }
    vec(one_of(kinds), 1..30)
}

struct World {
    broker: Box<dyn Broker>,
    published: usize,
}

impl Side<Change> for World {
    fn apply(&mut self, change: &Change, view: &mut View) {
        let broker = &mut *self.broker;
        match *change {
            Change::Create {
                topic: name,
                partitions,
            } => {
                let answer = text_of(broker.create(topic(name, partitions)));
                view.text(
                    "the result",
                    answer,
                    "`create_topic` returns `TopicAlreadyExists` if the name is taken, and \
                     succeeds otherwise. (1.3)",
                );
            }
            Change::Delete { topic } => {
                let answer = text_of(broker.delete(topic));
                view.text(
                    "the result",
                    answer,
                    "`delete_topic` succeeds if the topic exists, and returns `TopicNotFound` \
                     otherwise. (1.3)",
                );
            }
            Change::Publish { topic } => {
                for _ in 0..partitions_of(broker, topic).unwrap_or(1) {
                    let stored = broker.publish(topic, message(&format!("m{}", self.published)));
                    self.published += 1;
                    let answer = text_of(stored.map(|_| ()));
                    view.text(
                        "the result",
                        answer,
                        "A publish succeeds while its topic exists. Before the topic is created \
                         and after it is deleted, the result is `TopicNotFound`. (1.3)",
                    );
                }
            }
            Change::Consume {
                group,
                topic,
                leaves,
            } => {
                let by = Consumer { name: "ann", group };
                let joined = broker.join(by, &[topic], DeliverySemantics::AtMostOnce);
                let polled = joined.and_then(|()| broker.drain(by));
                let shown = polled.map_or_else(str::to_owned, |all| all.len().to_string());
                let rule = "A group continues where it left off in a topic. If the topic is \
                            deleted and created again, the group starts at offset 0 of the new \
                            topic. (1.3)";
                view.text("the number of messages that ann receives", shown, rule);
                if leaves {
                    let _ = broker.leave(by);
                }
            }
        }
        show_topics(broker, view);
    }
}

fn show_topics(broker: &dyn Broker, view: &mut View) {
    let topics = broker.topics().into_iter();
    let partitions: BTreeMap<_, _> = topics
        .map(|topic| (topic.clone(), partitions_of(broker, &topic).unwrap_or(0)))
        .collect();
    let rule = "A topic is listed from its creation until it is deleted. A topic that asks for 0 \
                partitions gets `default_partitions`. (1.3)";
    view.equal(
        "list_topics(), with the partitions of get_topic_config(),",
        partitions,
        rule,
    );

    let rule = "`stats` counts the existing topics and partitions, all stored messages (read or \
                not), and every group that a consumer has ever joined. (1.3)";
    view.equal("stats()", broker.stats(), rule);
}

#[test]
fn defaults_topics_and_counts_are_those_of_the_reference_even_with_many_topics() {
    the_defaults_match_the_prototype();
    let name = "topics::topics_and_counts_are_those_of_the_reference";
    compare_topics(name, 30, Calls::CreateAndPublish);
    over_a_thousand_topics_keep_their_settings();
}

#[test]
fn the_counts_follow_groups_deletions_and_cleanups() {
    let name = "topics::the_counts_follow_groups_deletions_and_cleanups";
    compare_topics(name, 90, Calls::All);
    dropped_messages_are_not_counted();
}

fn dropped_messages_are_not_counted() {
    let mut bench = Bench::with(config(), 1, &[]);
    bench.run(Publish("t", 3));
    bench.pass(2 * config().retention_ms);
    bench.attempt_if_implemented(Cleanup);
    bench.run(Publish("t", 1));

    let kept = bench.read_topic("t").len() as u64;
    let stats = bench.broker.stats();
    testbed::check_eq(
        "total_messages and messages_per_topic after a cleanup of 3 messages and one more publish",
        (stats.total_messages, stats.messages_per_topic),
        (kept, [(id("t"), kept)].into()),
        "`stats` does not count dropped messages. (1.3)",
    );
}

fn the_defaults_match_the_prototype() {
    let actual = BrokerConfig::default();
    let expected = super::reference::BrokerConfig::default();
    macro_rules! check_default {
        ($field:ident) => {
            testbed::check_eq(
                concat!("BrokerConfig::default().", stringify!($field)),
                actual.$field,
                expected.$field,
                "The prototype gives the default of each field. (1.2)",
            )
        };
    }
    check_default!(default_partitions);
    check_default!(retention_ms);
    check_default!(max_message_size);
    check_default!(ack_timeout_ms);
    check_default!(max_unacked_messages);
    check_default!(session_timeout_ms);
    check_default!(max_delivery_attempts);
    check_default!(dead_letter_suffix);
}

fn compare_topics(name: &str, runs: u32, calls: Calls) {
    let settings = BrokerConfig {
        default_partitions: DEFAULT_PARTITIONS,
        ..config()
    };
    let setup = "there is no topic, and default_partitions is 6.";
    let changes = || changes(calls);
    brokers::compare(name, runs, settings, setup, changes, |broker| World {
        broker,
        published: 0,
    });
}

fn over_a_thousand_topics_keep_their_settings() {
    let mut bench = Bench::new(BrokerConfig {
        default_partitions: 1,
        ..config()
    });
    for number in 0..1_100 {
        let _ = bench.broker.create_topic(TopicConfig {
            retention_ms: Some(5),
            max_message_size: Some(7),
            ..topic(&number.to_string(), 0)
        });
    }

    testbed::check_eq(
        "the length of list_topics()",
        bench.broker.list_topics().len(),
        1_100,
        "The broker must list every topic. (1.3)",
    );
    let last = bench.broker.get_topic_config(&id("1099"));
    testbed::check_eq(
        "the name, retention and size limit of the last of 1,100 topics",
        last.map(|it| (it.name, it.retention_ms, it.max_message_size)),
        Some((id("1099"), Some(5), Some(7))),
        "`get_topic_config` must return the settings with which the topic was created. (1.3)",
    );
    testbed::check_eq(
        "stats().total_partitions with 1,100 topics",
        bench.broker.stats().total_partitions,
        1_100,
        "A topic that asks for 0 partitions, as all of these did, gets `default_partitions`, here \
         1. (1.3)",
    );
}
