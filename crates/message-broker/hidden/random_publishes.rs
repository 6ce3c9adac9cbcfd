//! Random messages and batches, for the comparisons in `publishing`.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::fmt;
use std::time::{Duration, Instant};

use testbed::strategy::{BoxedStrategy, Strategy, any, one_of, option, select, vec};
use testbed::{Side, View};

use super::brokers::{Broker, Consumer, text_of};
use super::{message, topic};
use crate::{DeliverySemantics, Message, Offset, PartitionId, TopicConfig};

pub(super) const SETUP: &str = "the topic \"keys\" has 7 partitions, \"many keys\" has 64, and \
    \"small\" and \"large\" have one.";
const SIZE_RULE: &str = "A publish or a batch is refused if a message's key, payload and headers \
    together exceed `max_message_size`: 10 bytes in `small`, 100 in `large`, and 40 in the other \
    topics. (1.4)";

/// The size that messages may have in most topics. "small" and "large" have limits of their own.
pub(super) const LIMIT: usize = 40;
const SMALL_LIMIT: usize = 10;
const LARGE_LIMIT: usize = 100;
/// The bytes in the headers of a draft that has any.
const HEADER_SIZE: usize = 6;

/// Describes a message to publish.
#[derive(Clone)]
pub(super) struct Draft {
    /// One of a few ids, or `None` for a new one.
    id: Option<&'static str>,
    key: Option<&'static str>,
    /// The bytes in the key, payload and headers together.
    size: usize,
    has_header: bool,
}

impl Draft {
    /// Adjusts the draft so that the handout specifies the result of publishing it to `topic`.
    fn adapt_to(self, topic: &str) -> Self {
        let limit = match topic {
            "small" => SMALL_LIMIT,
            "large" => LARGE_LIMIT,
            _ => LIMIT,
        };
        let key = match topic {
            "small" | "large" => self.key,
            // Without a key, brokers could choose different partitions.
            _ => self.key.or(Some("none")),
        };
        let key_size = key.map_or(0, str::len);
        Self {
            // A broker may accept or refuse an oversized message whose id it knows.
            id: if self.size > limit { None } else { self.id },
            key,
            size: self.size.max(key_size),
            has_header: self.has_header && self.size >= key_size + HEADER_SIZE,
        }
    }
}

impl fmt::Debug for Draft {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let id = self
            .id
            .map_or("a new id".to_owned(), |id| format!("id {id:?}"));
        let key = self
            .key
            .map_or("no key".to_owned(), |key| format!("key {key:?}"));
        let header = if self.has_header {
            "the headers É: ü and No with an empty value, "
        } else {
            ""
        };
        write!(f, "{{{id}, {key}, {header}{} bytes in all}}", self.size)
    }
}

#[derive(Clone)]
pub(super) enum Action {
    Publish(&'static str, Draft),
    PublishBatch(&'static str, Vec<Draft>),
    /// The topic's consumer, which acknowledges nothing, reads the messages that are new to it.
    Read(&'static str),
}

impl fmt::Debug for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Action::Publish(topic, draft) => write!(f, "publish({topic:?}, {draft:?})"),
            Action::PublishBatch(topic, drafts) => {
                write!(f, "publish_batch({topic:?}, {drafts:?})")
            }
            Action::Read(topic) => write!(f, "a consumer reads what is new in {topic:?}"),
        }
    }
}

fn draft() -> impl Strategy<Value = Draft> {
    let id = option::weighted(0.7, select(vec!["a", "b", "A", "a ", "", "é"]));
    let key = option::of(select(vec![
        "a", "", "foobar", "user123", "ü", "\0\u{7f}", "b", " C ",
    ]));
    let size = select(vec![
        0,
        SMALL_LIMIT - 1,
        SMALL_LIMIT,
        SMALL_LIMIT + 1,
        LIMIT - 1,
        LIMIT,
        LIMIT,
        LIMIT + 1,
        LARGE_LIMIT,
        LARGE_LIMIT + 1,
    ]);
    (id, key, size, any::<bool>()).prop_map(|(id, key, size, has_header)| Draft {
        id,
        key,
        size,
        has_header,
    })
}

/// Publishes to all topics, and never reads.
pub(super) fn publishes() -> BoxedStrategy<Vec<Action>> {
    let kinds = publishes_to(&["keys", "many keys", "small", "large"]);
    vec(one_of(kinds), 1..30)
}

/// Publishes to the topics with one partition, and reads them.
pub(super) fn actions() -> BoxedStrategy<Vec<Action>> {
    let topics = ["small", "large"];
    let mut kinds = publishes_to(&topics);
    kinds.push((3, select(topics.to_vec()).prop_map(Action::Read).boxed()));
    vec(one_of(kinds), 1..30)
}

fn publishes_to(topics: &[&'static str]) -> Vec<(u32, BoxedStrategy<Action>)> {
    let topics = || select(topics.to_vec());
    let one = (topics(), draft())
        .prop_map(|(topic, draft)| Action::Publish(topic, draft.adapt_to(topic)));
    let batch = (topics(), vec(draft(), 0..5));
    let batch = batch.prop_map(|(topic, drafts)| {
        let drafts = drafts.into_iter().map(|draft| draft.adapt_to(topic));
        Action::PublishBatch(topic, drafts.collect())
    });
    vec![(5, one.boxed()), (3, batch.boxed())]
}

pub(super) struct World {
    broker: Box<dyn Broker>,
    start: Instant,
    published: usize,
    /// The topics that a consumer has joined for.
    joined: BTreeSet<&'static str>,
}

impl World {
    pub(super) fn new(mut broker: Box<dyn Broker>) -> Self {
        let topics = [
            ("keys", 7, None),
            ("many keys", 64, None),
            ("small", 1, Some(SMALL_LIMIT)),
            ("large", 1, Some(LARGE_LIMIT)),
        ];
        for (name, partitions, max_message_size) in topics {
            let _ = broker.create(TopicConfig {
                max_message_size,
                ..topic(name, partitions)
            });
        }
        Self {
            broker,
            start: Instant::now(),
            published: 0,
            joined: BTreeSet::new(),
        }
    }

    fn message(&mut self, draft: &Draft) -> Message {
        self.published += 1;
        let id = draft
            .id
            .map_or_else(|| format!("new {}", self.published), str::to_owned);
        let key = draft.key.map(|key| key.as_bytes().to_vec());
        let mut payload_size = draft.size - key.as_ref().map_or(0, Vec::len);
        let mut headers = HashMap::new();
        if draft.has_header {
            headers.insert("É".to_owned(), "ü".to_owned());
            headers.insert("No".to_owned(), String::new());
            payload_size -= HEADER_SIZE;
        }
        Message {
            key,
            payload: vec![b'p'; payload_size],
            headers,
            timestamp: self.start + Duration::from_secs(self.published as u64),
            ..message(&id)
        }
    }

    fn describe(&self, message: &Message) -> String {
        let text = |bytes: &[u8]| bytes.escape_ascii().to_string();
        let key = message.key.as_deref().map(text);
        let sent = message.timestamp.saturating_duration_since(self.start);
        let payload = text(&message.payload);
        format!(
            "{}: key {key:?}, payload {payload}, headers {:?}, timestamp at {sent:?}",
            message.id,
            BTreeMap::from_iter(&message.headers)
        )
    }

    fn read(&mut self, topic: &'static str, view: &mut View) {
        let reader = Consumer {
            name: "reader",
            group: topic,
        };
        if self.joined.insert(topic) {
            let semantics = DeliverySemantics::AtLeastOnce;
            let _ = self.broker.join(reader, &[topic], semantics);
        }
        let polled = self.broker.drain(reader);
        let mut messages: Vec<String> = polled
            .unwrap_or_default()
            .into_iter()
            .map(|delivered| self.describe(&delivered.message))
            .collect();
        messages.sort_unstable();
        let rule = "The broker stores each id once per topic and nothing of a refused batch. It \
                    must deliver each message exactly as it was published. (1.4)";
        view.text("the list of messages", messages.join("; "), rule);
    }
}

/// Shows where a message was stored. The offset is right only if the partition is, so it comes last.
fn show_location((partition, offset): (PartitionId, Offset), view: &mut View) {
    let rule = "A new message goes to the partition given by its key's FNV-1a hash, modulo the \
                number of partitions. Publishing an id again returns the partition of the first \
                copy. (1.4)";
    view.equal("`partition` of the result", partition, rule);
    let rule = "Each partition numbers its messages 0, 1, 2 and so on. Only a message whose id is \
                already stored gets an earlier offset, that of the first copy. (1.4)";
    view.equal("`offset` of the result", offset, rule);
}

impl Side<Action> for World {
    fn apply(&mut self, action: &Action, view: &mut View) {
        match action {
            Action::Publish(topic, draft) => {
                let message = self.message(draft);
                let stored = self.broker.publish(topic, message);
                view.text("the result", text_of(stored.map(drop)), SIZE_RULE);
                if let Ok(place) = stored {
                    show_location(place, view);
                }
            }
            Action::PublishBatch(topic, drafts) => {
                let batch: Vec<Message> = drafts.iter().map(|it| self.message(it)).collect();
                let stored = self.broker.publish_batch(topic, batch);
                view.text("the result", text_of(stored.clone().map(drop)), SIZE_RULE);
                for (id, partition, offset) in stored.unwrap_or_default() {
                    let rule = "`publish_batch` must return one result for each message of the \
                                batch, in the same order. (1.4)";
                    view.equal("`message_id` of a result", id, rule);
                    show_location((partition, offset), view);
                }
            }
            Action::Read(topic) => self.read(topic, view),
        }
    }
}
