//! One side of a comparison of clusters. It makes each call, and reports those parts of the
//! response that the handout settles under the current faults.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Debug, Formatter};

use http::Method;
use serde_json::Value;
use testbed::View;
use tokio::time::{Duration, Instant, sleep};

use super::active_faults::ActiveFaults;
use super::cluster::{Answer, NODES, ThreeRegions, address};
use super::reference::PriceUpdate;
use super::request_calls::{Call, MALFORMED, UNKNOWN, Which, query};
use super::request_rules::{self as rules, Status};
use super::worlds::STATUSES;

/// Nodes send fewer messages than by default, because each message costs the test time.
pub(super) const INTERVAL: Duration = Duration::from_millis(250);
/// After this time of silence a node is `Degraded`, after ten times as long `Failed`.
pub(super) const TIMEOUT: Duration = Duration::from_millis(300);
/// After this time a node that is back is heard, and a change is at all its homes that can be
/// reached.
///
/// The two sides may need different times for a call. So a value that is compared only after some
/// time is shown as open until then.
pub(super) const SETTLED: Duration = Duration::from_secs(1);
/// How far the two sides' timestamps may differ, since they come from the real clock.
const CLOCK_TOLERANCE_SECS: f64 = 100.0;
/// How much later than its response a writer may begin to count another node's lag.
const LAG_TOLERANCE: Duration = Duration::from_millis(60);

struct Accepted {
    id: u64,
    changed_at: Instant,
}

/// Whether one node's messages reach another, and since when that has been so.
#[derive(Clone, Copy)]
struct Contact {
    is_heard: bool,
    since: Instant,
}

struct PriceWrite {
    node: usize,
    confirmed_at: Instant,
}

pub(super) struct Client<N> {
    cluster: ThreeRegions<N>,
    accepted: Vec<Accepted>,
    /// How many orders were sent, whether they were accepted or not.
    orders_sent: usize,
    faults: ActiveFaults,
    /// The state of each link, by `(receiver, sender)`.
    contacts: BTreeMap<(usize, usize), Contact>,
    /// When all faults ended.
    repaired_at: Instant,
    /// When a cut ended: a node that is back may have old copies.
    healed_at: Option<Instant>,
    /// The last write of any kind.
    written: Instant,
    /// The last price that was confirmed during the current faults.
    last_price: Option<PriceWrite>,
    /// The symbols with a refused price, which may still take effect.
    in_doubt: BTreeSet<&'static str>,
    /// The symbols that were ever in doubt. The refused price may have used up a version.
    without_version: BTreeSet<&'static str>,
}

impl<N> Client<N> {
    pub(super) fn new(cluster: ThreeRegions<N>) -> Self {
        Self {
            cluster,
            accepted: Vec::new(),
            orders_sent: 0,
            faults: ActiveFaults::default(),
            contacts: BTreeMap::new(),
            repaired_at: Instant::now(),
            healed_at: None,
            written: Instant::now(),
            last_price: None,
            in_doubt: BTreeSet::new(),
            without_version: BTreeSet::new(),
        }
    }

    pub(super) async fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::PostOrder { node, body } => {
                self.post_order(self.faults.writable(*node), body, view)
                    .await
            }
            Call::GetOrder {
                node,
                order,
                quorum,
            } => {
                let node = self.faults.running(*node);
                self.get_order(node, order, *quorum, view).await;
            }
            Call::PutStatus { node, order, body } => {
                let node = self.faults.running(*node);
                self.put_status(node, order, body, view).await;
            }
            Call::PutPrice { node, symbol, body } => {
                self.put_price(self.faults.writable(*node), symbol, body, view)
                    .await;
            }
            Call::PutTwoPrices { node, symbol } => self.put_two_prices(*node, symbol, view).await,
            Call::GetPrices { node, symbol } => {
                self.get_prices(self.faults.running(*node), symbol, view)
                    .await;
            }
            Call::GetReplication => {
                for node in (0..NODES).filter(|node| !self.faults.killed.contains(node)) {
                    self.get_replication(node, view).await;
                }
            }
            Call::Kill(nodes) => {
                for node in nodes.difference(&self.faults.killed) {
                    self.cluster.crash(*node);
                }
                self.faults.killed.extend(nodes);
            }
            Call::CutOff(nodes) => self.partition(nodes),
            Call::CutOneWay { from, to } => {
                let network = self.cluster.machines.network();
                network.cut(&address(*from), &address(*to));
                self.faults.one_way.insert((*from, *to));
            }
            Call::FillDisks(nodes) => {
                for node in nodes {
                    self.cluster.fill_disk(*node);
                }
                self.faults.full.extend(nodes);
            }
            Call::Repair => self.repair().await,
            Call::Wait { millis } => sleep(Duration::from_millis(*millis)).await,
        }
        self.note_contacts();
    }

    /// Replaces all earlier cuts.
    fn partition(&mut self, nodes: &BTreeSet<usize>) {
        if self.faults.has_cuts() {
            self.healed_at = Some(Instant::now());
        }
        let side: Vec<_> = nodes.iter().copied().collect();
        self.cluster.isolate(&side);
        self.faults.one_way.clear();
        self.faults.cut_off = nodes.clone();
    }

    async fn repair(&mut self) {
        if self.faults.is_empty() {
            return;
        }
        self.cluster.heal();
        for &node in &self.faults.killed {
            self.cluster.machines.start(node);
        }
        self.cluster.free_disks();
        self.faults = ActiveFaults::default();
        self.last_price = None;
        self.note_contacts();

        sleep(SETTLED + INTERVAL * 2).await;
        self.repaired_at = Instant::now();
    }

    fn note_contacts(&mut self) {
        let since = Instant::now();
        for node in 0..NODES {
            for other in 0..NODES {
                let is_heard = self.faults.hears(node, other);
                let current = Contact { is_heard, since };
                let contact = self.contacts.entry((node, other)).or_insert(current);
                if contact.is_heard != is_heard {
                    *contact = current;
                }
            }
        }
    }

    fn contact(&self, node: usize, other: usize) -> Contact {
        let initial = Contact {
            is_heard: true,
            since: self.repaired_at,
        };
        *self.contacts.get(&(node, other)).unwrap_or(&initial)
    }

    async fn ask(&self, node: usize, method: Method, path: &str, body: &str) -> (Status, Value) {
        let Answer(status, answer) = self.cluster.ask(node, method.clone(), path, body).await;
        let status = match status {
            404 if method == Method::GET && !path.ends_with(MALFORMED) => Status::Code(404),
            400..500 => Status::ClientError,
            _ => Status::Code(status),
        };
        (status, answer)
    }

    async fn post_order(&mut self, node: usize, body: &str, view: &mut View) {
        if self.faults.is_ambiguous(node) {
            return;
        }
        let (status, answer) = self.ask(node, Method::POST, "/orders", body).await;
        self.orders_sent += 1;
        let name = format!("the status of POST /orders at node {node}");
        view.text(name, status.to_string(), rules::post_order(status));

        if status == Status::Code(201)
            && let Some(id) = answer["id"].as_u64()
        {
            let name = "the id of the new order, divided by 2^40";
            view.equal(name, id >> 40, rules::ID);
            self.show_homes(&answer, view);
            self.written = Instant::now();
            let changed_at = self.written;
            self.accepted.push(Accepted { id, changed_at });
        }
    }

    /// Returns the order's id for a path, and whether the handout settles if `node` finds it.
    fn order(&self, node: usize, order: &Which) -> (String, bool) {
        match order {
            Which::Accepted(index) if !self.accepted.is_empty() => {
                let order = &self.accepted[index % self.accepted.len()];
                // With two nodes out of reach, it depends on the order's homes.
                (
                    order.id.to_string(),
                    self.faults.unreachable(node).len() < 2,
                )
            }
            Which::Accepted(_) => (UNKNOWN.to_owned(), true),
            Which::Id(id) => ((*id).to_owned(), true),
        }
    }

    async fn get_order(&self, node: usize, order: &Which, quorum: bool, view: &mut View) {
        let (id, is_certain) = self.order(node, order);
        let query = query(quorum);
        let path = format!("/orders/{id}{query}");
        let (status, answer) = self.ask(node, Method::GET, &path, "").await;

        if !is_certain {
            let name = format!("GET {order:?}{query} at node {node} is not 404");
            view.holds(name, status != Status::Code(404), rules::NEVER_404);
            return;
        }
        let name = format!("the status of GET {order:?}{query} at node {node}");
        view.text(name, status.to_string(), rules::get_order(status));
        if status == Status::Code(200) {
            self.show_order(&id, &answer, view);
        }
    }

    fn show_order(&self, id: &str, order: &Value, view: &mut View) {
        let rule = rules::ORDER_FIELDS;
        view.equal(
            "the id is the one that was asked for",
            order["id"].as_u64() == id.parse().ok(),
            rule,
        );
        for field in ["symbol", "price", "quantity"] {
            view.equal(format!("`{field}`"), Normalized(&order[field]), rule);
        }
        let created = order["created_at"].as_f64().unwrap_or_default();
        view.near(
            "`created_at`",
            created,
            CLOCK_TOLERANCE_SECS,
            rules::CREATED_AT,
        );

        // A read may be stale for a while after a change, or after a partition has healed.
        let found = self
            .accepted
            .iter()
            .find(|known| known.id.to_string() == id);
        let has_just_healed = self
            .healed_at
            .is_some_and(|healed_at| healed_at.elapsed() < SETTLED);
        if !has_just_healed && found.is_some_and(|found| found.changed_at.elapsed() > SETTLED) {
            view.equal(
                "`status`",
                Normalized(&order["status"]),
                rules::ORDER_STATUS,
            );
        } else {
            view.open("`status`");
        }
        self.show_homes(order, view);
    }

    fn show_homes(&self, order: &Value, view: &mut View) {
        if self.faults.is_empty() {
            let homes = order["homes"].as_array().cloned().unwrap_or_default();
            let homes: BTreeSet<_> = homes.iter().filter_map(Value::as_u64).collect();
            view.equal("the number of homes", homes.len(), rules::HOMES);
        }
    }

    async fn put_status(&mut self, node: usize, order: &Which, body: &str, view: &mut View) {
        let (id, is_certain) = self.order(node, order);
        // A status that is on two disks already may need no third one.
        if !is_certain || !self.faults.full.is_empty() {
            return;
        }
        // For an invalid status of an order that cannot be looked up, both 4xx and 503 are right.
        let is_valid = STATUSES
            .iter()
            .any(|status| body == format!("\"{status}\""));
        if !is_valid && self.faults.unreachable(node).len() > 1 {
            return;
        }

        let path = format!("/orders/{id}/status");
        let (status, answer) = self.ask(node, Method::PUT, &path, body).await;
        let name = format!("the status of PUT {order:?}/status {body} at node {node}");
        view.text(
            name,
            status.to_string(),
            rules::put_status(status, is_valid),
        );

        if status == Status::Code(200) {
            self.show_order(&id, &answer, view);
            let mut known = self.accepted.iter_mut();
            if let Some(known) = known.find(|known| known.id.to_string() == id) {
                known.changed_at = Instant::now();
            }
            self.written = Instant::now();
        }
    }

    async fn put_price(&mut self, node: usize, symbol: &'static str, body: &str, view: &mut View) {
        if self.faults.full.contains(&node) || self.faults.is_ambiguous(node) {
            return;
        }
        let path = format!("/prices/{symbol}");
        let (status, _) = self.ask(node, Method::PUT, &path, body).await;
        let name = format!("the status of PUT {path} {body} at node {node}");
        view.text(name, status.to_string(), rules::put_price(status));

        match status {
            Status::Code(200) => {
                self.written = Instant::now();
                if self.faults.is_empty() {
                    self.in_doubt.remove(symbol);
                } else {
                    self.last_price = Some(PriceWrite {
                        node,
                        confirmed_at: self.written,
                    });
                }
            }
            Status::Code(503) => {
                self.in_doubt.insert(symbol);
                self.without_version.insert(symbol);
            }
            _ => {}
        }
    }

    async fn put_two_prices(&mut self, node: usize, symbol: &str, view: &mut View) {
        if !self.faults.is_empty() || self.in_doubt.contains(symbol) {
            return;
        }
        let path = format!("/prices/{symbol}");
        let (first, second) = tokio::join!(
            self.cluster.ask(node, Method::PUT, &path, "1001"),
            self.cluster
                .ask((node + 1) % NODES, Method::PUT, &path, "1002"),
        );
        let statuses = (first.status(), second.status());
        view.equal("PUT of two prices", statuses, rules::TWO_PRICES);
        self.written = Instant::now();
    }

    async fn get_prices(&self, node: usize, symbol: &'static str, view: &mut View) {
        let path = format!("/prices/{symbol}");
        let (status, answer) = self.ask(node, Method::GET, &path, "").await;
        let rule = rules::get_prices(status);
        let name = format!("the status of GET {path} at node {node}");
        // A price that was refused may be there or not.
        if self.in_doubt.contains(symbol) {
            let status = if status == Status::Code(503) {
                "503"
            } else {
                "200 or 404"
            };
            return view.text(name, status.to_owned(), rule);
        }
        view.text(name, status.to_string(), rule);

        let Ok(updates) = serde_json::from_value::<Vec<PriceUpdate>>(answer) else {
            return;
        };
        let mut prices: Vec<_> = updates
            .iter()
            .map(|update| (update.price, update.symbol.clone()))
            .collect();
        prices.sort_by(|(one, _), (other, _)| one.total_cmp(other));
        let name = format!("the prices of GET {path} at node {node}");
        view.equal(name, prices, rules::PRICES);

        if !self.without_version.contains(symbol) {
            let version = updates.iter().map(|update| update.version).max();
            let name = "the highest `version` among the listed prices";
            view.equal(name, version.unwrap_or(0), rules::VERSION);
        }
        let written = updates.iter().map(|update| update.written_at as f64);
        let written = written.fold(0.0, f64::max);
        let tolerance_ms = CLOCK_TOLERANCE_SECS * 1_000.0;
        view.near("`written_at`", written, tolerance_ms, rules::WRITTEN_AT);

        let query = format!("{path}?policy=last_write_wins");
        let (_, answer) = self.ask(node, Method::GET, &query, "").await;
        let listed: Vec<PriceUpdate> = serde_json::from_value(answer).unwrap_or_default();
        let is_latest = listed.len() == 1 && listed.first() == PriceUpdate::latest(&updates);
        let name = format!("whether GET {query} shows only the latest update");
        view.equal(name, is_latest, rules::LAST_WRITE_WINS);
    }

    async fn get_replication(&self, node: usize, view: &mut View) {
        let (status, list) = self.ask(node, Method::GET, "/replication", "").await;
        let name = "the status of GET /replication";
        view.text(name, status.to_string(), rules::REPLICATION);

        let mut list = list.as_array().cloned().unwrap_or_default();
        list.sort_by_key(|entry| entry["node"].as_u64());
        let name = "the number of entries in the answer to GET /replication";
        view.equal(name, list.len(), rules::REPLICATION);

        for (other, entry) in list.iter().enumerate() {
            let name = |what: &str| format!("`{what}` of node {other} at node {node}");
            view.equal(name("node"), Normalized(&entry["node"]), rules::NODE);
            view.equal(name("region"), Normalized(&entry["region"]), rules::REGION);
            self.show_health(node, other, &entry["status"], view);
            self.show_lag(node, other, &entry["lag_ms"], view);

            let orders = entry["orders"].as_u64().unwrap_or(u64::MAX);
            let name = name("orders") + " is at most the number of all orders";
            view.holds(name, orders <= self.orders_sent as u64, rules::ORDER_COUNT);
        }
    }

    /// Reports the `status` that `node` has given for `other`.
    fn show_health(&self, node: usize, other: usize, status: &Value, view: &mut View) {
        let name = format!("`status` of node {other} at node {node}");
        let contact = self.contact(node, other);
        if contact.is_heard && self.faults.unreachable(node).contains(&other) {
            // The other node gets no answers, and so may send rarely enough to be `Degraded`.
            let is_allowed = contact.since.elapsed() < SETTLED || status != "Failed";
            view.holds(name + " is not `Failed`", is_allowed, rules::NOT_FAILED);
        } else if contact.settles_status() {
            view.equal(
                name,
                Normalized(status),
                rules::node_status(status.as_str()),
            );
        } else {
            view.open(name);
        }
    }

    /// Reports the `lag_ms` that `node` has given for `other`.
    fn show_lag(&self, node: usize, other: usize, lag_ms: &Value, view: &mut View) {
        let name = format!("`lag_ms` of node {other} at node {node}");
        let lag = lag_ms.as_u64().map_or(Duration::MAX, Duration::from_millis);
        let contact = self.contact(node, other);
        let reaches_majority =
            self.faults.unreachable(node).len() <= 2 && self.faults.one_way.is_empty();

        // A node that has been silent since before the last price certainly lacks it.
        if let Some(price) = &self.last_price
            && reaches_majority
            && !contact.is_heard
            && contact.since <= price.confirmed_at
        {
            // Only the writer is certain to know of the price at once.
            let tolerance = if node == price.node {
                LAG_TOLERANCE
            } else {
                SETTLED
            };
            let min = price.confirmed_at.elapsed().saturating_sub(tolerance);
            let max = self.repaired_at.elapsed() + SETTLED;
            let name = format!("{name} is the age of a price that it lacks");
            view.holds(name, (min..=max).contains(&lag), rules::LAG);
        }

        if self.faults.is_empty() && self.written.elapsed() > SETTLED {
            view.equal(name, lag.as_millis(), rules::LAG);
        } else {
            view.open(name);
        }
    }
}

impl Contact {
    /// Whether only one `NodeStatus` is right for the sender by now.
    fn settles_status(self) -> bool {
        let time = self.since.elapsed();
        if self.is_heard {
            return time >= SETTLED;
        }
        // A silence begins with the last message, which came up to an interval before.
        let silence = time..=time + INTERVAL + Duration::from_millis(50);
        !silence.contains(&TIMEOUT) && !silence.contains(&(TIMEOUT * 10))
    }
}

/// Prints a JSON value so that 1 and 1.0 look the same.
struct Normalized<'a>(&'a Value);

impl Debug for Normalized<'_> {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        match self.0.as_f64() {
            Some(number) => write!(formatter, "{number}"),
            None => write!(formatter, "{}", self.0),
        }
    }
}
