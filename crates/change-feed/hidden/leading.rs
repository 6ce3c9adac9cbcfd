//! Compares how the submission's leader and the reference's answer clients and followers.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Debug, Formatter};

use http::Method;
use node_kit::{Machine, Network};
use serde_json::Value;
use testbed::{Difference, Side, View};
use tokio::runtime::Runtime;
use tokio::time::{Duration, sleep};

use super::Run as _;
use super::nodes::{LEADER, MAX_CHANGES, address, snapshot_position};
use super::sides::{ReferenceNode, Replica, Settings, SubmittedNode, ask, launch, metrics, order};

const WRITES_SUCCEED: &str =
    "The leader must accept `put` and `delete` as long as its store works. (1.3)";

/// `Replace`, `Delete` and `GetOrder` choose their order by counting back from the latest one.
#[derive(Clone)]
pub(crate) enum Call {
    /// Puts this many orders, each with the next id.
    Put(u64),
    /// Puts an order again.
    Replace(u64),
    /// Deletes an order, if it exists.
    Delete(u64),
    PutCustomer,
    GetOrder(u64),
    /// A request of a client. It changes nothing that a follower sees.
    Request {
        method: Method,
        path: &'static str,
        body: &'static str,
    },
    GetChanges {
        after: After,
        limit: u64,
        follower: &'static str,
    },
    GetCopy,
    Drift,
    Metrics,
    Restart {
        seed: u64,
    },
    Wait {
        seconds: u64,
    },
}

impl Debug for Call {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Put(count) => write!(f, "put of {count} new orders"),
            Self::Replace(back) => write!(
                f,
                "POST that replaces an order ({back} before the latest one)"
            ),
            Self::Delete(back) => write!(f, "delete of an order ({back} before the latest one)"),
            Self::PutCustomer => write!(f, "put of a customer"),
            Self::GetOrder(back) => write!(f, "GET of an order ({back} before the latest one)"),
            Self::Request { method, path, body } => write!(f, "{method} {path} {body}"),
            Self::GetChanges {
                after,
                limit,
                follower,
            } => {
                write!(f, "follower {follower} requests {limit} changes ")?;
                match after {
                    After::Nothing => write!(f, "without `after`"),
                    After::BeforeLast(back) => write!(f, "and lacks the last {back}"),
                    After::OtherFeed => write!(f, "after a position in another feed"),
                }
            }
            Self::GetCopy => write!(f, "GET /replication/copy"),
            Self::Drift => write!(f, "get_health()"),
            Self::Metrics => write!(f, "GET /metrics"),
            Self::Restart { .. } => write!(f, "the leader crashes and restarts"),
            Self::Wait { seconds } => write!(f, "{seconds} s pass"),
        }
    }
}

const AGE_TOLERANCE_MS: f64 = 500.0;

/// A follower that may go back to earlier positions. Tests that use it do not look at the drift.
pub(crate) const READER: &str = "reader";

/// The position in a request for changes.
#[derive(Debug, Clone, Copy)]
pub(crate) enum After {
    /// Without a position.
    Nothing,
    /// This many changes before the last one.
    BeforeLast(u64),
    OtherFeed,
}

/// A leader of one side.
pub(crate) struct Leading<N> {
    runtime: Runtime,
    network: Network,
    machine: Machine,
    node: N,
    settings: Settings,
    /// The id of the next new order.
    next: u64,
    /// The ids of the orders that exist.
    orders: BTreeSet<u64>,
    /// The changes so far, in the format of [`record_text`].
    changes: Vec<String>,
    /// The last change that each follower has confirmed.
    confirmed: BTreeMap<&'static str, usize>,
    /// The name of the leader's feed, which is empty until a snapshot has revealed it.
    feed: String,
    /// After a restart, ages depend on the real clock, and the leader may have forgotten its
    /// followers.
    is_restarted: bool,
}

impl<N: Replica> Leading<N> {
    pub(crate) fn new(outbox_limit: u64, followers: &[&str]) -> Self {
        let runtime = testbed::paused_runtime!();
        let settings = Settings {
            leader: None,
            outbox_limit,
            customers: true,
            followers: followers.iter().map(|&id| id.to_owned()).collect(),
        };
        let network = Network::new(1);
        let mut machine = Machine::new(&network, &address(LEADER));
        let node = launch(&runtime, &mut machine, &settings);
        Self {
            runtime,
            network,
            machine,
            node,
            settings,
            next: 0,
            orders: BTreeSet::new(),
            changes: Vec::new(),
            confirmed: BTreeMap::new(),
            feed: String::new(),
            is_restarted: false,
        }
    }

    fn ask(&self, method: Method, path: &str, body: &str) -> (u16, String) {
        let answer = ask(&self.network, &self.machine, method, path, body);
        self.runtime.run(answer)
    }

    fn put_orders(&mut self, count: u64, view: &mut View) {
        for _ in 0..count {
            let put = self.node.put_order(self.next, "tea");
            let put = self.runtime.run(put);
            if put.is_err() {
                view.equal("put", put, WRITES_SUCCEED);
                return;
            }
            self.orders.insert(self.next);
            self.note_order(self.next, Some("tea"));
            self.next += 1;
        }
    }

    fn replace_order(&mut self, back: u64, view: &mut View) {
        let Some(id) = self.next.checked_sub(back + 1) else {
            return;
        };
        let path = "/collections/orders";
        let item = format!("change {}", self.changes.len());
        let body = order(id, &item).to_string();
        let (status, answer) = self.ask(Method::POST, path, &body);
        let answer: Value = serde_json::from_str(&answer).unwrap_or_default();
        view.text(
            format!("the answer to POST {path} {body}"),
            format!("{status} with {answer}"),
            "The leader must answer a POST of a valid record with status 201 and that record. \
             (1.7)",
        );
        self.orders.insert(id);
        self.note_order(id, Some(&item));
    }

    fn delete_order(&mut self, back: u64, view: &mut View) {
        let id = self.next.saturating_sub(back + 1);
        if !self.orders.remove(&id) {
            return;
        }
        let deleted = self.runtime.run(self.node.delete_order(id));
        view.equal("delete", deleted, WRITES_SUCCEED);
        self.note_order(id, None);
    }

    fn put_customer(&mut self, view: &mut View) {
        let put = self.runtime.run(self.node.put_customer("Ada"));
        view.equal("put of a customer", put, WRITES_SUCCEED);
        self.changes
            .push(r#"customers/Ada: {"name":"Ada"}"#.to_owned());
    }

    fn get_order(&self, back: u64, view: &mut View) {
        let id = self.next.saturating_sub(back + 1);
        let path = format!("/collections/orders/{id}");
        let (status, answer) = self.ask(Method::GET, &path, "");
        let answer: Value = serde_json::from_str(&answer).unwrap_or_default();
        let answer = if status == 200 {
            format!("200 with {answer}")
        } else {
            status.to_string()
        };
        view.text(
            format!("the answer to GET {path}"),
            answer,
            "A GET of a record must be answered with 200 and the record, or with 404 if there is \
             no such record. (1.7)",
        );

        let found = self.runtime.run(self.node.order(id));
        view.equal(
            "get",
            found,
            "`get` must return the record with the given id, or `None` if there is no such record. \
             (1.2)",
        );
    }

    /// Reports the status of a client's request, but only as exactly as the handout fixes it.
    fn request(&self, method: &Method, path: &str, body: &str, view: &mut View) {
        const NOT_FOUND: &str = "A request for a record that does not exist gets 404. (1.7)";
        const DELETED: &str =
            "A DELETE gets a 2xx status, even if there is no such record. (1.2, 1.7)";
        const HEALTHY: &str = "A leader is always healthy, so it answers `GET /health` with 200. \
            (1.2, 1.6)";
        const INVALID: &str = "A request gets a 4xx status if its collection is not registered, or \
            if its body is not a record of that collection. (1.7)";

        let (status, _) = self.ask(method.clone(), path, body);
        let (status, rule) = match status {
            404 if path.starts_with("/collections/orders/") => ("404".to_owned(), NOT_FOUND),
            200..300 if method == Method::DELETE => ("2xx".to_owned(), DELETED),
            400..500 => ("4xx".to_owned(), INVALID),
            _ => (status.to_string(), HEALTHY),
        };
        let name = format!("the status of {method} {path} {body}");
        view.text(name, status, rule);
    }

    fn get_snapshot(&mut self, view: &mut View) {
        if self.changes.is_empty() {
            return;
        }
        self.learn_feed();
        let (status, copy) = self.ask(Method::GET, "/replication/copy", "");

        // The feed's name and the order of the records may differ between the sides.
        let lines = copy.lines().map(|line| {
            let line: Value = serde_json::from_str(line).unwrap_or_default();
            match line["position"].as_str() {
                Some(position) => format!(
                    "position <feed>{}",
                    position.strip_prefix(&self.feed).unwrap_or(position)
                ),
                None => record_text(&line),
            }
        });
        let mut lines: Vec<_> = lines.collect();
        let last = lines.pop();
        lines.sort();

        view.equal(
            "the status of GET /replication/copy",
            status,
            "The leader must answer a request for a snapshot with status 200. (1.7)",
        );
        view.equal(
            "its records",
            lines,
            "A snapshot must contain all of the leader's records, one JSON line each. (1.4)",
        );
        view.equal(
            "its last line",
            last,
            "The last line of a snapshot must give the position of the last change that the \
             snapshot includes. (1.4)",
        );
    }

    fn report_health(&self, view: &mut View) {
        let progress = self.runtime.run(self.node.progress());
        let rule = "`outbox_drift` is the number of changes that the slowest follower has not \
            confirmed. A follower confirms a change by requesting the changes after it. (1.6)";
        if self.is_restarted {
            view.open("outbox_drift");
        } else {
            view.equal("outbox_drift", progress.drift, rule);
        }
        view.equal(
            "healthy",
            progress.is_healthy,
            "A leader must always report that it is healthy. (1.2)",
        );
    }

    fn report_metrics(&self, view: &mut View) {
        let metrics = self.runtime.run(metrics(&self.network, &self.machine));
        let pending = "`changes_pending` is the number of changes that the slowest follower has \
            not confirmed. (1.6, 1.8)";
        let active = "`active_followers` is the number of followers that sent a request within the \
            last 10 s. (1.8)";
        for (name, rule) in [("changes_pending", pending), ("active_followers", active)] {
            if self.is_restarted {
                view.open(name);
            } else {
                view.text(name, metrics.text(name), rule);
            }
        }
    }

    fn get_changes(&mut self, after: After, limit: u64, follower: &'static str, view: &mut View) {
        if self.feed.is_empty() && !self.changes.is_empty() {
            self.learn_feed();
        }
        let known = match after {
            After::BeforeLast(back) => self.changes.len().saturating_sub(back as usize),
            After::Nothing | After::OtherFeed => 0,
        };

        // Whether a follower can take back what it has confirmed is left open.
        let confirmed = self.confirmed.entry(follower).or_default();
        if known < *confirmed && follower != READER {
            return;
        }
        *confirmed = known;

        let position = match after {
            After::OtherFeed => "after=other-00000000000000000003&".to_owned(),
            _ if known > 0 => format!("after={}-{known:020}&", self.feed),
            _ => String::new(),
        };
        let path = format!("/replication/changes?{position}limit={limit}&follower={follower}");
        let (status, answer) = self.ask(Method::GET, &path, "");

        let all = self.changes.len();
        let kept = self.settings.outbox_limit;
        let name = format!("the status, at a leader that keeps {kept} of its {all} changes,");
        // A leader may keep more changes than its limit.
        let may_be_gone = (all - known) as u64 > kept && !matches!(after, After::OtherFeed);
        let rule = match after {
            After::OtherFeed => {
                "The leader must answer 410 if the requested position belongs to another leader's \
                 feed. (1.7)"
            }
            _ if may_be_gone => {
                "The leader must answer 410 if it has dropped a change that comes after the \
                 requested position. (1.4)"
            }
            _ => {
                "The leader must answer 200 if it still has every change after the requested \
                 position. (1.4, 1.7)"
            }
        };
        match status {
            200 | 410 if may_be_gone => {
                view.text(name, "410, or 200 without a gap".to_owned(), rule)
            }
            _ => view.equal(name, status, rule),
        }

        let answer: Value = serde_json::from_str(&answer).unwrap_or_default();
        let verdict = match status {
            200 => self.check_changes(&answer, known, limit),
            _ => Ok(()),
        };
        let rule = "The leader must send the changes after the requested position in order, up to \
            `limit` and never more than 100. `more` must say whether further changes follow. (1.4, \
            1.5)";
        view.text(
            "what is wrong with the answer",
            verdict.err().unwrap_or("nothing".to_owned()),
            rule,
        );

        if status == 200 && !may_be_gone && !self.is_restarted {
            let age = answer["changes"][0]["age_ms"].as_f64();
            view.near(
                "`age_ms` of the first change",
                age.unwrap_or(-1.0),
                AGE_TOLERANCE_MS,
                "`age_ms` must be the number of milliseconds since the change was made. (1.6)",
            );
        }
    }

    /// Checks the answer to a follower that has `known` changes. It may contain fewer than `limit`,
    /// but at least one if any are missing.
    fn check_changes(&self, answer: &Value, known: usize, limit: u64) -> Result<(), String> {
        let Some(changes) = answer["changes"].as_array() else {
            return Err(format!("that {answer} has no list `changes`"));
        };
        let lacking = &self.changes[known..];
        let most = lacking.len().min(limit as usize).min(MAX_CHANGES);
        if !(most.min(1)..=most).contains(&changes.len()) {
            return Err(format!(
                "that it has {} changes, where {} are missing",
                changes.len(),
                lacking.len()
            ));
        }

        for ((change, expected), number) in changes.iter().zip(lacking).zip(known + 1..) {
            let found = format!(
                "{} {}",
                change["id"].as_str().unwrap_or_default(),
                record_text(change)
            );
            let expected = format!("{}-{number:020} {expected}", self.feed);
            if found != expected {
                return Err(format!("that it has `{found}` in place of `{expected}`"));
            }
        }

        let left = lacking.len() - changes.len();
        let more = &answer["more"];
        if more.as_bool() != Some(left > 0) {
            return Err(format!("that `more` is {more} with {left} later changes"));
        }
        Ok(())
    }

    /// Records a change of an order. An `item` of `None` is a delete.
    fn note_order(&mut self, id: u64, item: Option<&str>) {
        let value = item.map_or(Value::Null, |item| order(id, item));
        self.changes.push(format!("orders/{id}: {value}"));
    }

    fn learn_feed(&mut self) {
        let (_, copy) = self.ask(Method::GET, "/replication/copy", "");
        let position = snapshot_position(&copy);
        let feed = position.rsplit_once('-').map(|(feed, _)| feed);
        self.feed = feed.unwrap_or("unknown").to_owned();
    }
}

/// The collection, key and value of a change or of a line of a snapshot.
fn record_text(line: &Value) -> String {
    let text = |name: &str| line[name].as_str().unwrap_or_default();
    format!("{}/{}: {}", text("collection"), text("key"), line["value"])
}

impl<N: Replica> Side<Call> for Leading<N> {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::Put(count) => self.put_orders(*count, view),
            Call::Replace(back) => self.replace_order(*back, view),
            Call::Delete(back) => self.delete_order(*back, view),
            Call::PutCustomer => self.put_customer(view),
            Call::GetOrder(back) => self.get_order(*back, view),
            Call::Request { method, path, body } => self.request(method, path, body, view),
            Call::GetChanges {
                after,
                limit,
                follower,
            } => self.get_changes(*after, *limit, follower, view),
            Call::GetCopy => self.get_snapshot(view),
            Call::Drift => self.report_health(view),
            Call::Metrics => self.report_metrics(view),
            Call::Restart { seed } => {
                self.machine.kill(*seed);
                self.node = launch(&self.runtime, &mut self.machine, &self.settings);
                self.is_restarted = true;
            }
            Call::Wait { seconds } => {
                let seconds = Duration::from_secs(*seconds);
                self.runtime.run(async { sleep(seconds).await });
            }
        }
    }
}

/// Makes the calls on a leader of the reference and on one of the submission.
pub(crate) fn compare_leaders(
    calls: &[Call],
    outbox_limit: u64,
    followers: &[&str],
) -> Result<(), Difference> {
    let mut reference = Leading::<ReferenceNode>::new(outbox_limit, followers);
    let mut submission = Leading::<SubmittedNode>::new(outbox_limit, followers);
    testbed::lockstep(calls, &mut reference, &mut submission)
}
