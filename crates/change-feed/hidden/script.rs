//! A scripted leader, which gives every follower the same answers at the same times, and records
//! its requests.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex};

use axum::Router;
use axum::response::{IntoResponse, Response};
use http::{StatusCode, Uri};
use serde_json::{Value, json};
use testbed::lock;
use tokio::sync::Notify;
use tokio::time::{Duration, Instant, sleep};

use super::nodes::{MAX_CHANGES, position_in, split_id};
use super::sides::order;

/// How the leader answers requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Answer {
    /// Correctly and at once.
    Right,
    /// With this status, and no valid body.
    Status(u16),
    /// With status 200 and this body.
    Text(&'static str),
    /// Not at all.
    Nothing,
    /// Correctly, after this many seconds.
    Late(u64),
    /// Correctly, but a snapshot takes this many seconds.
    LateCopy(u64),
    /// Correctly, but a snapshot lacks its last line.
    HalfCopy,
}

/// All records, by collection and key.
pub(crate) type Records = BTreeMap<(String, String), Value>;

/// A point in the history of all leaders. Later points compare as greater.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Position {
    /// The number of leaders before this one.
    pub(super) leader: usize,
    /// The number of changes that this leader had made.
    pub(super) changes: usize,
}

#[derive(Debug, Clone)]
struct Change {
    collection: &'static str,
    key: String,
    /// `None` for a delete.
    value: Option<Value>,
    made: Instant,
}

/// The changes that one leader has made.
#[derive(Debug, Clone, Default)]
struct Feed {
    /// The records that the leader had before its first change.
    before: Records,
    changes: Vec<Change>,
    /// How many of the oldest changes have been trimmed from the outbox.
    forgotten: usize,
}

impl Feed {
    /// The records after the first `number` changes.
    fn records(&self, number: usize) -> Records {
        let mut records = self.before.clone();
        for change in &self.changes[..number] {
            apply(&mut records, change);
        }
        records
    }
}

fn apply(records: &mut Records, change: &Change) {
    let place = (change.collection.to_owned(), change.key.clone());
    match &change.value {
        Some(value) => drop(records.insert(place, value.clone())),
        None => drop(records.remove(&place)),
    }
}

pub(super) fn customer_name(number: u64) -> String {
    format!("customer {number}")
}

/// What a request asks for.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Wanted {
    Changes { after: Option<String> },
    Snapshot,
}

impl fmt::Display for Wanted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Changes { after: Some(id) } => write!(f, "the changes after {id}"),
            Self::Changes { after: None } => write!(f, "the changes"),
            Self::Snapshot => write!(f, "a snapshot"),
        }
    }
}

/// A request of the follower.
#[derive(Debug, Clone)]
pub(super) struct Request {
    pub(super) at: Instant,
    pub(super) wanted: Wanted,
    pub(super) answer: Answer,
}

/// What the leader has, and what the follower has asked.
#[derive(Debug)]
pub(crate) struct Script {
    /// The feed of each leader so far, ending with the current one.
    feeds: Vec<Feed>,
    pub(super) answer: Answer,
    pub(super) requests: Vec<Request>,
    /// Whether the last request has yet to get a valid answer.
    pub(super) is_waiting: bool,
    /// Whether the last request was answered with 410, or asked for a snapshot.
    pub(super) is_copying: bool,
    /// Notified of each request.
    pub(super) asked: Arc<Notify>,
    /// How many orders have been put. Their ids count from 0.
    pub(super) orders: u64,
    /// How many of them have been deleted, oldest first.
    deleted: u64,
    pub(super) customers: u64,
}

impl Script {
    pub(super) fn new() -> Self {
        Self {
            feeds: vec![Feed::default()],
            answer: Answer::Right,
            requests: Vec::new(),
            is_waiting: false,
            is_copying: false,
            asked: Arc::default(),
            orders: 0,
            deleted: 0,
            customers: 0,
        }
    }

    fn feed(&self) -> &Feed {
        self.feeds.last().expect("there is always a leader")
    }

    fn feed_mut(&mut self) -> &mut Feed {
        self.feeds.last_mut().expect("there is always a leader")
    }

    fn id(&self, number: usize) -> String {
        format!("feed{}-{number:020}", self.feeds.len())
    }

    fn append(
        &mut self,
        collection: &'static str,
        key: String,
        value: Option<Value>,
        made: Instant,
    ) {
        self.feed_mut().changes.push(Change {
            collection,
            key,
            value,
            made,
        });
    }

    pub(super) fn put_orders(&mut self, count: u64, now: Instant) {
        for id in self.orders..self.orders + count {
            let value = order(id, &format!("item {id}"));
            self.append("orders", id.to_string(), Some(value), now);
        }
        self.orders += count;
    }

    pub(super) fn delete_orders(&mut self, count: u64, now: Instant) {
        let end = self.orders.min(self.deleted + count);
        for id in self.deleted..end {
            self.append("orders", id.to_string(), None, now);
        }
        self.deleted = end;
    }

    pub(super) fn put_customer(&mut self, now: Instant) {
        let name = customer_name(self.customers);
        self.customers += 1;
        let value = json!({ "name": name });
        self.append("customers", name, Some(value), now);
    }

    pub(super) fn delete_customers(&mut self, now: Instant) {
        for (collection, key) in self.records().into_keys() {
            if collection == "customers" {
                self.append("customers", key, None, now);
            }
        }
    }

    pub(super) fn trim_outbox(&mut self, kept: usize) {
        let feed = self.feed_mut();
        feed.forgotten = feed.forgotten.max(feed.changes.len().saturating_sub(kept));
    }

    /// Starts the feed of a new leader that has not received the last `lacks` changes.
    pub(super) fn fail_over(&mut self, lacks: usize) {
        let received = self.feed().changes.len().saturating_sub(lacks);
        let before = self.feed().records(received);
        self.feeds.push(Feed {
            before,
            ..Feed::default()
        });
    }

    /// The current leader's records.
    pub(crate) fn records(&self) -> Records {
        self.feed().records(self.feed().changes.len())
    }

    /// Every position at which a leader had exactly these records, oldest first.
    pub(super) fn positions_with(&self, records: &Records) -> Vec<Position> {
        let mut positions = Vec::new();
        for (leader, feed) in self.feeds.iter().enumerate() {
            let mut then = feed.before.clone();
            for number in 0..=feed.changes.len() {
                if number > 0 {
                    apply(&mut then, &feed.changes[number - 1]);
                }
                if then == *records {
                    positions.push(Position {
                        leader,
                        changes: number,
                    });
                }
            }
        }
        positions
    }

    /// The number of the change at a position, or `None` if the position is not in the current
    /// feed.
    fn number_at(&self, position: Option<&str>) -> Option<usize> {
        let Some(id) = position else {
            return self.feed().before.is_empty().then_some(0);
        };
        let (_, number) = split_id(id)?;
        (number <= self.feed().changes.len() && self.id(number) == id).then_some(number)
    }

    /// The changes after a position, or `None` if the follower needs a snapshot. The request's
    /// `limit` is ignored, so that all followers get the same answers.
    fn changes(&self, after: Option<&str>) -> Option<Value> {
        let feed = self.feed();
        let known = self.number_at(after)?;
        if known < feed.forgotten {
            return None;
        }

        let end = feed.changes.len().min(known + MAX_CHANGES);
        let changes = feed.changes[known..end].iter().zip(known + 1..);
        let changes: Vec<_> = changes
            .map(|(change, number)| {
                json!({
                    "id": self.id(number),
                    "collection": change.collection,
                    "key": change.key,
                    "value": change.value,
                    "age_ms": change.made.elapsed().as_millis() as u64,
                })
            })
            .collect();
        Some(json!({ "changes": changes, "more": end < feed.changes.len() }))
    }

    fn snapshot(&self) -> String {
        let mut lines = Vec::new();
        for ((collection, key), value) in self.records() {
            lines.push(json!({ "collection": collection, "key": key, "value": value }));
        }
        if self.answer != Answer::HalfCopy {
            let position = self.id(self.feed().changes.len());
            lines.push(json!({ "position": position }));
        }
        lines.iter().map(|line| line.to_string() + "\n").collect()
    }

    /// Records a request, and returns how to answer it.
    fn receive(&mut self, wanted: Wanted) -> Answer {
        self.is_waiting = true;
        self.is_copying = wanted == Wanted::Snapshot;
        self.requests.push(Request {
            at: Instant::now(),
            wanted,
            answer: self.answer,
        });
        self.asked.notify_one();
        self.answer
    }

    fn respond(&mut self, wanted: Wanted) -> Response {
        self.is_waiting = false;
        let Wanted::Changes { after } = wanted else {
            return self.snapshot().into_response();
        };
        match self.changes(after.as_deref()) {
            Some(changes) => axum::Json(changes).into_response(),
            None => {
                self.is_copying = true;
                (StatusCode::GONE, "ask for a copy").into_response()
            }
        }
    }
}

pub(super) fn router(script: Arc<Mutex<Script>>) -> Router {
    Router::new().fallback(async move |uri: Uri| serve(script, uri).await)
}

async fn serve(script: Arc<Mutex<Script>>, uri: Uri) -> Response {
    let is_copy = uri.path() == "/replication/copy";
    let wanted = if is_copy {
        Wanted::Snapshot
    } else {
        Wanted::Changes {
            after: position_in(&uri),
        }
    };

    let answer = lock(&script).receive(wanted.clone());
    match answer {
        Answer::Status(status) => {
            let status = StatusCode::from_u16(status).expect("a test sends statuses that exist");
            return (status, "no").into_response();
        }
        Answer::Text(text) => return text.into_response(),
        Answer::Nothing => std::future::pending().await,
        Answer::Late(seconds) => sleep(Duration::from_secs(seconds)).await,
        Answer::LateCopy(seconds) if is_copy => sleep(Duration::from_secs(seconds)).await,
        Answer::Right | Answer::LateCopy(_) | Answer::HalfCopy => {}
    }
    lock(&script).respond(wanted)
}
