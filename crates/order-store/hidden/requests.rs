//! The same requests to five nodes of the submission and to five of the reference, with the same faults.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Debug, Formatter};

use http::Method;
use serde_json::{Value, json};
use testbed::strategy::{BoxedStrategy, Strategy, subsequence, vec};
use testbed::{Difference, Step, View};
use tokio::time::{Duration, Instant, sleep};

use super::cluster::{Answer, ThreeRegions, address};
use super::reference::{PriceUpdate, ResilientOrderSystem as Reference};
use super::worlds::{STATUSES, Shortened};

#[derive(Clone)]
pub(crate) enum Call {
    PostOrder {
        node: usize,
        body: String,
    },
    GetOrder {
        node: usize,
        order: Which,
        quorum: bool,
    },
    PutStatus {
        node: usize,
        order: Which,
        body: String,
    },
    PutPrice {
        node: usize,
        symbol: &'static str,
        body: String,
    },
    /// Two prices at the same moment, at this node and the next one.
    PutTwoPrices {
        node: usize,
        symbol: &'static str,
    },
    GetPrices {
        node: usize,
        symbol: &'static str,
    },
    /// At each node that runs.
    GetReplication,
    /// These nodes are killed.
    Kill(BTreeSet<usize>),
    /// These nodes reach only each other.
    CutOff(BTreeSet<usize>),
    /// No message arrives from one node at the other.
    CutOneWay {
        from: usize,
        to: usize,
    },
    /// The disks of these nodes are full.
    FillDisks(BTreeSet<usize>),
    /// All faults end.
    Repair,
    Wait {
        millis: u64,
    },
}

/// An order in a request.
#[derive(Clone)]
pub(crate) enum Which {
    /// One of those that were accepted.
    Accepted(usize),
    Id(&'static str),
}

/// An id that no order has, even if a node leaves gaps between its ids.
pub(crate) const UNKNOWN: &str = "987654321";

impl Debug for Call {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::PostOrder { node, body } => write!(f, "POST /orders {body} at node {node}"),
            Self::GetOrder {
                node,
                order,
                quorum,
            } => write!(f, "GET {order:?}{} at node {node}", query(*quorum)),
            Self::PutStatus { node, order, body } => {
                write!(f, "PUT {order:?}/status {body} at node {node}")
            }
            Self::PutPrice { node, symbol, body } => {
                write!(f, "PUT /prices/{symbol} {body} at node {node}")
            }
            Self::PutTwoPrices { node, symbol } => {
                let next = (node + 1) % 5;
                write!(
                    f,
                    "PUT /prices/{symbol} 1001 at node {node} and 1002 at node {next} at once"
                )
            }
            Self::GetPrices { node, symbol } => write!(f, "GET /prices/{symbol} at node {node}"),
            Self::GetReplication => write!(f, "GET /replication at each node"),
            Self::Kill(nodes) => write!(
                f,
                "the nodes {nodes:?} are killed; their clients use the next node"
            ),
            Self::CutOff(nodes) => write!(f, "the nodes {nodes:?} are cut off from the others"),
            Self::CutOneWay { from, to } => {
                write!(f, "messages from node {from} to node {to} are lost")
            }
            Self::FillDisks(nodes) => write!(
                f,
                "the disks of the nodes {nodes:?} are full; their clients write at the next node"
            ),
            Self::Repair => write!(f, "all faults end"),
            Self::Wait { millis } => write!(f, "{millis} ms pass"),
        }
    }
}

impl Debug for Which {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Accepted(index) => write!(f, "/orders/(accepted order {index})"),
            Self::Id(id) => write!(f, "/orders/{id}"),
        }
    }
}

fn query(quorum: bool) -> &'static str {
    if quorum { "?read=quorum" } else { "" }
}

/// An HTTP status, as precisely as the handout specifies it.
#[derive(Clone, Copy, PartialEq)]
enum Status {
    Code(u16),
    /// Any status from 400 to 499.
    ClientError,
}

impl fmt::Display for Status {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Code(code) => write!(f, "{code}"),
            Self::ClientError => f.write_str("4xx"),
        }
    }
}

struct Accepted {
    id: u64,
    changed: Instant,
}

/// Calls while all is well, one of the faults, calls during the fault, and its end; the same for each fault.
/// `always` is called during each of them.
pub(crate) fn with_faults(
    always: Call,
    calls: BoxedStrategy<Call>,
    (before, during): (usize, usize),
    faults: Vec<BoxedStrategy<Call>>,
) -> BoxedStrategy<Vec<Call>> {
    let phases = faults.into_iter().map(|fault| {
        let always = always.clone();
        let phase = (
            vec(calls.clone(), before),
            fault,
            vec(calls.clone(), during),
        );
        let phase = phase.prop_map(move |(mut phase, fault, during)| {
            phase.extend([fault, always.clone()]);
            phase.extend(during);
            phase.push(Call::Repair);
            phase
        });
        phase.boxed()
    });
    let phases: Vec<_> = phases.collect();
    phases.prop_shuffle().prop_map(|phases| phases.concat())
}

/// So many of the five nodes.
pub(crate) fn some_nodes(count: usize) -> BoxedStrategy<BTreeSet<usize>> {
    subsequence(vec![0, 1, 2, 3, 4], count).prop_map(BTreeSet::from_iter)
}

/// One side of the comparison.
struct Side<N> {
    cluster: ThreeRegions<N>,
    accepted: Vec<Accepted>,
    /// How many orders were sent, whether they were accepted or not.
    tried: usize,
    killed: BTreeSet<usize>,
    cut_off: BTreeSet<usize>,
    /// From the first node to the second.
    one_way: BTreeSet<(usize, usize)>,
    full: BTreeSet<usize>,
    /// Whether messages from the second node reach the first, and since when.
    contacts: BTreeMap<(usize, usize), (bool, Instant)>,
    /// When all faults ended.
    repaired: Instant,
    /// When a cut ended: a node that is back may have old copies.
    healed: Option<Instant>,
    /// The last write of any kind.
    written: Instant,
    /// The last price that was accepted during a fault: at which node, and when.
    priced: Option<(usize, Instant)>,
    /// Prices that were refused may still take effect.
    in_doubt: BTreeSet<&'static str>,
    /// Symbols that had such a price: it may have had a version.
    without_version: BTreeSet<&'static str>,
}

/// Nodes send fewer messages than by default, because each message costs the test time.
const INTERVAL: Duration = Duration::from_millis(250);
/// After this time of silence a node is `Degraded`, after ten times as long `Failed`.
const TIMEOUT: Duration = Duration::from_millis(300);

/// Compares the two sides for as many lists of calls.
#[track_caller]
pub(crate) fn compare(
    name: &str,
    sequences: u32,
    calls: impl FnOnce() -> BoxedStrategy<Vec<Call>> + Send + 'static,
) {
    testbed::compare(name, sequences, || Shortened(calls()), differs);
}

fn differs(calls: &[Call]) -> Result<(), Difference> {
    let runtime = testbed::paused_runtime!();
    let (mut reference, mut submission) = runtime.block_on(async {
        let sides: (Side<Reference>, Side<_>) = (
            Side::new(ThreeRegions::of_the_reference(INTERVAL, TIMEOUT)),
            Side::new(ThreeRegions::with_intervals(INTERVAL, TIMEOUT)),
        );
        // New disks wait for all other nodes.
        sleep(SETTLED).await;
        sides
    });
    testbed::lockstep_with(calls, |call, right, found| {
        runtime.block_on(async {
            tokio::join!(reference.apply(call, right), submission.apply(call, found))
        });
        Step::Compare
    })
}

/// After this time a node that is back is heard, and a change is at all its homes that can be reached.
///
/// The two sides may need different times for a call. So a value that is compared only after some time is shown as
/// open until then.
const SETTLED: Duration = Duration::from_secs(1);

impl<N> Side<N> {
    fn new(cluster: ThreeRegions<N>) -> Self {
        Self {
            cluster,
            accepted: Vec::new(),
            tried: 0,
            killed: BTreeSet::new(),
            cut_off: BTreeSet::new(),
            one_way: BTreeSet::new(),
            full: BTreeSet::new(),
            contacts: BTreeMap::new(),
            repaired: Instant::now(),
            healed: None,
            written: Instant::now(),
            priced: None,
            in_doubt: BTreeSet::new(),
            without_version: BTreeSet::new(),
        }
    }

    async fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::PostOrder { node, body } => self.post_order(self.able(*node), body, view).await,
            Call::GetOrder {
                node,
                order,
                quorum,
            } => {
                let node = self.running(*node);
                self.get_order(node, order, *quorum, view).await;
            }
            Call::PutStatus { node, order, body } => {
                let node = self.running(*node);
                self.put_status(node, order, body, view).await;
            }
            Call::PutPrice { node, symbol, body } => {
                self.put_price(self.able(*node), symbol, body, view).await;
            }
            Call::PutTwoPrices { node, symbol }
                if !self.is_faulty() && !self.in_doubt.contains(symbol) =>
            {
                let prices = async |node: usize, body: &str| {
                    let path = format!("/prices/{symbol}");
                    self.cluster.ask(node % 5, Method::PUT, &path, body).await.0
                };
                let set = tokio::join!(prices(*node, "1001"), prices(*node + 1, "1002"));
                view.equal("PUT of two prices", set, "While all nodes can be reached, two prices that are set at the same moment must both be \
                     accepted with 200. (1.7)");
                self.written = Instant::now();
            }
            Call::PutTwoPrices { .. } => {}
            Call::GetPrices { node, symbol } => {
                self.get_prices(self.running(*node), symbol, view).await;
            }
            Call::GetReplication => {
                for node in (0..5).filter(|node| !self.killed.contains(node)) {
                    self.get_replication(node, view).await;
                }
            }
            Call::Kill(nodes) => {
                for node in nodes.difference(&self.killed) {
                    self.cluster.machines.kill(*node, 1);
                }
                self.killed.extend(nodes);
            }
            Call::CutOff(nodes) => {
                let rest: Vec<_> = (0..5).filter(|node| !nodes.contains(node)).collect();
                let nodes: Vec<_> = nodes.iter().copied().collect();
                if self.cut_off.len() + self.one_way.len() > 0 {
                    self.healed = Some(Instant::now());
                }
                self.cluster.machines.network().heal();
                self.one_way.clear();
                self.cluster.machines.part(&nodes, &rest);
                self.cut_off = nodes.into_iter().collect();
            }
            Call::CutOneWay { from, to } => {
                let network = self.cluster.machines.network();
                network.cut(&address(*from), &address(*to));
                self.one_way.insert((*from, *to));
            }
            Call::FillDisks(nodes) => {
                for node in nodes {
                    let disk = self.cluster.machines.machine(*node).disk();
                    disk.capacity(Some(disk.bytes().len() as u64));
                }
                self.full.extend(nodes);
            }
            Call::Repair => self.repair().await,
            Call::Wait { millis } => sleep(Duration::from_millis(*millis)).await,
        }
        self.note_contacts();
    }

    async fn repair(&mut self) {
        if !self.is_faulty() {
            return;
        }
        self.cluster.machines.network().heal();
        for node in std::mem::take(&mut self.killed) {
            self.cluster.machines.start(node);
        }
        for node in 0..5 {
            self.cluster.machines.machine(node).disk().capacity(None);
        }
        self.cut_off.clear();
        self.one_way.clear();
        self.full.clear();
        self.priced = None;
        self.note_contacts();
        sleep(SETTLED + INTERVAL * 2).await;
        self.repaired = Instant::now();
    }

    fn note_contacts(&mut self) {
        for (node, other) in (0..5).flat_map(|node| (0..5).map(move |other| (node, other))) {
            let (now, hears) = (Instant::now(), self.hears(node, other));
            let contact = self.contacts.entry((node, other)).or_insert((true, now));
            if contact.0 != hears {
                *contact = (hears, now);
            }
        }
    }

    fn is_faulty(&self) -> bool {
        let cuts = self.cut_off.len() + self.one_way.len();
        cuts + self.killed.len() + self.full.len() > 0
    }

    /// This node, or the next one that runs.
    fn running(&self, node: usize) -> usize {
        let mut nodes = (node..node + 5).map(|node| node % 5);
        nodes.find(|node| !self.killed.contains(node)).unwrap_or(0)
    }

    /// This node, or the next one that runs and has room on its disk.
    fn able(&self, node: usize) -> usize {
        let mut nodes = (node..node + 5).map(|node| node % 5);
        let able = nodes.find(|node| !self.killed.contains(node) && !self.full.contains(node));
        able.unwrap_or_else(|| self.running(node))
    }

    /// The other nodes that this one cannot reach.
    fn unreachable(&self, from: usize) -> BTreeSet<usize> {
        let others = (0..5).filter(|node| *node != from);
        let is_reached = |node: &usize| self.hears(from, *node) && self.hears(*node, from);
        others.filter(|node| !is_reached(node)).collect()
    }

    /// Whether messages from `other` arrive at a node.
    fn hears(&self, node: usize, other: usize) -> bool {
        let is_cut = self.cut_off.contains(&node) != self.cut_off.contains(&other);
        !(is_cut || self.one_way.contains(&(other, node)) || self.killed.contains(&other))
    }

    async fn ask(&self, node: usize, method: Method, path: &str, body: &str) -> (Status, Value) {
        let Answer(status, answer) = self.cluster.ask(node, method.clone(), path, body).await;
        let status = match status {
            404 if method == Method::GET && !path.ends_with("first") => Status::Code(404),
            400..500 => Status::ClientError,
            _ => Status::Code(status),
        };
        (status, answer)
    }

    /// Whether it is open if the node reaches enough others: some get its messages, and cannot answer.
    fn is_ambiguous(&self, node: usize) -> bool {
        !self.one_way.is_empty() && self.unreachable(node).len() > 2
    }

    async fn post_order(&mut self, node: usize, body: &str, view: &mut View) {
        if self.is_ambiguous(node) {
            return;
        }
        let (status, answer) = self.ask(node, Method::POST, "/orders", body).await;
        self.tried += 1;
        let name = format!("the status of POST /orders at node {node}");
        let rule = match status {
            Status::Code(201) => {
                "A valid order gets 201 if any two nodes can store it, even nodes that are not its homes. (1.5, 1.6)"
            }
            Status::Code(503) => {
                "An order gets 503 if fewer than two nodes can store it. (1.5, 1.6)"
            }
            _ => {
                "An order needs a symbol that is not empty, and a price and a quantity above 0. Any other body \
                 gets a 4xx status. (1.6)"
            }
        };
        view.text(name, status.to_string(), rule);
        if let Some(id) = answer["id"]
            .as_u64()
            .filter(|_| status == Status::Code(201))
        {
            view.equal(
                "the id of the new order, divided by 2^40",
                id >> 40,
                "An order's id is the number of the node that accepted it × 2^40, plus a count that starts at 1. (1.5)",
            );
            if !self.is_faulty() {
                view.equal(
                    "the number of homes",
                    homes(&answer),
                    "Every order has three different homes, which the answer lists in `homes`. (1.5, 1.6)",
                );
            }
            self.written = Instant::now();
            let changed = self.written;
            self.accepted.push(Accepted { id, changed });
        }
    }

    /// The part of the path, and whether the reference's answer is the only right one.
    fn order(&self, node: usize, order: &Which) -> (String, bool) {
        match order {
            Which::Accepted(index) if !self.accepted.is_empty() => {
                let order = &self.accepted[index % self.accepted.len()];
                // With two nodes out of reach, it depends on the order's homes.
                (order.id.to_string(), self.unreachable(node).len() < 2)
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
        if is_certain {
            let rule = match status {
                Status::Code(200) => {
                    "A read of an accepted order gets 200 as long as at most one node is out of reach. (1.5, 1.6)"
                }
                Status::Code(404) => {
                    "A read gets 404 once at least four of the five nodes have said that they lack the order. (1.6, 1.8)"
                }
                Status::Code(503) => {
                    "If two or more nodes do not answer, they may have the only copies of an order. A read \
                     that finds no copy then gets 503. (1.6)"
                }
                _ => "A request with an order id that is not a number gets a 4xx status. (1.6)",
            };
            view.text(
                format!("the status of GET {order:?}{query} at node {node}"),
                status.to_string(),
                rule,
            );
        } else {
            let is_wrong = status == Status::Code(404);
            let name = format!("GET {order:?}{query} at node {node} is not 404");
            view.holds(name, !is_wrong, "An order that was accepted must never get 404. If the nodes that have it cannot be reached, the \
                 answer is 503. (1.6)");
        }
        if is_certain && status == Status::Code(200) {
            self.show_order(&id, &answer, view);
        }
    }

    fn show_order(&self, id: &str, order: &Value, view: &mut View) {
        let rule = "The answer must hold the order that was asked for, with the symbol, price and quantity that \
                    it was placed with. (1.6)";
        view.equal(
            "the id is the one that was asked for",
            order["id"].as_u64() == id.parse().ok(),
            rule,
        );
        for field in ["symbol", "price", "quantity"] {
            view.equal(format!("`{field}`"), Shown(&order[field]), rule);
        }
        let created = order["created_at"].as_f64().unwrap_or_default();
        view.near("`created_at`", created, 100.0, "`created_at` is the time at which the order was accepted, in seconds since 1970. (1.2)");
        let found = self
            .accepted
            .iter()
            .find(|known| known.id.to_string() == id);
        let is_back = self.healed.is_some_and(|healed| healed.elapsed() < SETTLED);
        if !is_back && found.is_some_and(|found| found.changed.elapsed() > SETTLED) {
            let rule = "A status only moves forward in the order `Pending`, `Failed`, `Cancelled`, `Filled`. \
                        After 1 s, every node must show the furthest status that was set. (1.4)";
            view.equal("`status`", Shown(&order["status"]), rule);
        } else {
            view.open("`status`");
        }
        if !self.is_faulty() {
            view.equal(
                "the number of homes",
                homes(order),
                "Every order has three different homes, which the answer lists in `homes`. (1.5, 1.6)",
            );
        }
    }

    async fn put_status(&mut self, node: usize, order: &Which, body: &str, view: &mut View) {
        let (id, is_certain) = self.order(node, order);
        // A status that is on two disks already may need no third one.
        if !is_certain || !self.full.is_empty() {
            return;
        }
        // For an invalid status of an order that cannot be looked up, both 4xx and 503 are right.
        let is_valid = STATUSES
            .iter()
            .any(|status| body == format!("\"{status}\""));
        if !is_valid && self.unreachable(node).len() > 1 {
            return;
        }
        let path = format!("/orders/{id}/status");
        let (status, answer) = self.ask(node, Method::PUT, &path, body).await;
        let name = format!("the status of PUT {order:?}/status {body} at node {node}");
        let rule = match status {
            Status::Code(200) => {
                "A valid change of an order's status gets 200 if two nodes can store it. (1.5, 1.6)"
            }
            Status::Code(503) => {
                "A change of an order's status gets 503 if too few nodes answer to find the order or to store \
                 the change. (1.6)"
            }
            _ if is_valid => {
                "A change of status gets a 4xx status if the order does not exist. (1.6)"
            }
            _ => {
                "The body must be one of the four order statuses, as a JSON string. Any other body gets a 4xx \
                 status. (1.6)"
            }
        };
        view.text(name, status.to_string(), rule);
        if status == Status::Code(200) {
            self.show_order(&id, &answer, view);
            let mut known = self.accepted.iter_mut();
            if let Some(known) = known.find(|known| known.id.to_string() == id) {
                known.changed = Instant::now();
            }
            self.written = Instant::now();
        }
    }

    async fn put_price(&mut self, node: usize, symbol: &'static str, body: &str, view: &mut View) {
        if self.full.contains(&node) || self.is_ambiguous(node) {
            return;
        }
        let path = format!("/prices/{symbol}");
        let (status, _) = self.ask(node, Method::PUT, &path, body).await;
        let name = format!("the status of PUT {path} {body} at node {node}");
        let rule = match status {
            Status::Code(200) => {
                "Setting a valid price gets 200 if a majority of the nodes can store it. (1.7)"
            }
            Status::Code(503) => {
                "Setting a price gets 503 if fewer than three of the five nodes can store it. (1.6, 1.7)"
            }
            _ => "A price must be a number above 0. Any other body gets a 4xx status. (1.6)",
        };
        view.text(name, status.to_string(), rule);
        match status {
            Status::Code(200) => {
                self.written = Instant::now();
                if self.is_faulty() {
                    self.priced = Some((node, self.written));
                } else {
                    self.in_doubt.remove(symbol);
                }
            }
            Status::Code(503) => {
                self.in_doubt.insert(symbol);
                self.without_version.insert(symbol);
            }
            _ => {}
        }
    }

    async fn get_prices(&self, node: usize, symbol: &'static str, view: &mut View) {
        let path = format!("/prices/{symbol}");
        let (status, answer) = self.ask(node, Method::GET, &path, "").await;
        let rule = match status {
            Status::Code(503) => {
                "A read of a price gets 503 if fewer than three of the five nodes answer. (1.7)"
            }
            Status::Code(404) => {
                "If a majority of the nodes answers, a read of a symbol that has no price gets 404. (1.6, 1.7)"
            }
            _ => {
                "If a majority of the nodes answers, a read of a symbol that has a price gets 200. (1.6, 1.7)"
            }
        };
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
        prices.sort_by(|one, other| one.0.total_cmp(&other.0));
        view.equal(
            format!("the prices of GET {path} at node {node}"),
            prices,
            "A read of a price asks a majority of the nodes, and lists every price that no later price has replaced. (1.6, 1.7)",
        );
        if !self.without_version.contains(symbol) {
            let version = updates.iter().map(|update| update.version).max();
            let rule = "The `version` of an update is one more than the highest version that its writer has seen. (1.2)";
            view.equal(
                "the highest `version` among the listed prices",
                version.unwrap_or(0),
                rule,
            );
        }
        let written = updates.iter().map(|update| update.written_at as f64);
        let written = written.fold(0.0, f64::max);
        view.near(
            "`written_at`",
            written,
            100_000.0,
            "`written_at` is the time at which the price was set, in milliseconds since 1970. (1.2)",
        );
        let query = format!("{path}?policy=last_write_wins");
        let (_, answer) = self.ask(node, Method::GET, &query, "").await;
        let latest = PriceUpdate::latest(&updates).map(|update| json!([update]));
        let is_latest = latest.is_some_and(|latest| same(&latest, &answer));
        let rule = "With `policy=last_write_wins`, the list holds only the update with the latest timestamp, as \
                    chosen by `PriceUpdate::latest`. (1.7)";
        view.equal(
            format!("whether GET {query} shows only the latest update"),
            is_latest,
            rule,
        );
    }

    async fn get_replication(&self, node: usize, view: &mut View) {
        let (status, list) = self.ask(node, Method::GET, "/replication", "").await;
        view.text(
            "the status of GET /replication",
            status.to_string(),
            "`GET /replication` answers 200 with a list that has one `ReplicaStatus` for each node, including \
             the one that is asked. (1.6)",
        );
        let mut list = list.as_array().cloned().unwrap_or_default();
        list.sort_by_key(|entry| entry["node"].as_u64());
        view.equal(
            "the number of entries in the answer to GET /replication",
            list.len(),
            "`GET /replication` answers 200 with a list that has one `ReplicaStatus` for each node, including \
             the one that is asked. (1.6)",
        );
        let unreachable = self.unreachable(node);
        for (other, entry) in list.iter().enumerate() {
            let name = |what: &str| format!("`{what}` of node {other} at node {node}");
            view.equal(name("node"), Shown(&entry["node"]), "The field `node` of a `ReplicaStatus` is that node's index in the configured list of nodes. (1.2)");
            view.equal(name("region"), Shown(&entry["region"]), "The field `region` of a `ReplicaStatus` is that node's region in the configuration. (1.2)");
            let (is_heard, since) = self
                .contacts
                .get(&(node, other))
                .copied()
                .unwrap_or((true, self.repaired));
            if is_heard && unreachable.contains(&other) {
                // It gets no answers, and may send fewer messages for that.
                let name = name("status") + " is not `Failed`";
                let rule = "Any message from a node ends its silence, so a node whose messages still arrive must \
                            not be reported as `Failed`. (1.8)";
                let is_new = since.elapsed() < SETTLED;
                view.holds(name, is_new || entry["status"] != "Failed", rule);
            } else if is_certain(is_heard, since.elapsed()) {
                let rule = match entry["status"].as_str() {
                    Some("Degraded") => {
                        "A node is `Degraded` once it has been silent for longer than `heartbeat_timeout`, \
                         until the silence has lasted ten times as long. (1.5)"
                    }
                    Some("Failed") => {
                        "A node is `Failed` once it has been silent for longer than ten times `heartbeat_timeout`. (1.5)"
                    }
                    _ => {
                        "A node is `Healthy` if a message from it has arrived within the last `heartbeat_timeout`. (1.5)"
                    }
                };
                view.equal(name("status"), Shown(&entry["status"]), rule);
            } else {
                view.open(name("status"));
            }
            let lag = entry["lag_ms"].as_u64().map(Duration::from_millis);
            let lag = lag.unwrap_or(Duration::MAX);
            let rule = "`lag_ms` is how long a node has lacked a change that it should have, or 0 if it lacks nothing. (1.6)";
            let is_silent = !is_heard && unreachable.len() <= 2 && self.one_way.is_empty();
            // A node that fell silent later may have the price. Only the writer is certain to have it at once.
            if let Some((writer, priced)) = self.priced.filter(|(_, at)| is_silent && since <= *at)
            {
                let late = if node == writer {
                    Duration::from_millis(60)
                } else {
                    SETTLED
                };
                let least = priced.elapsed().saturating_sub(late);
                let most = self.repaired.elapsed() + SETTLED;
                let name = name("lag_ms") + " is the age of a price that it lacks";
                view.holds(name, (least..=most).contains(&lag), rule);
            }
            if !self.is_faulty() && self.written.elapsed() > SETTLED {
                view.equal(name("lag_ms"), lag.as_millis(), rule);
            } else {
                view.open(name("lag_ms"));
            }
            let orders = entry["orders"].as_u64().unwrap_or(u64::MAX);
            let name = name("orders") + " is at most the number of all orders";
            view.holds(
                name,
                orders <= self.tried as u64,
                "The field `orders` counts the orders that a node has, each once, so it cannot exceed the number \
                 of orders that were placed. (1.2)",
            );
        }
    }
}

/// Whether a node's status follows from how long it has been heard, or not.
fn is_certain(is_heard: bool, time: Duration) -> bool {
    // A silence begins with the last message, which came up to an interval before.
    let silence = time..=time + INTERVAL + Duration::from_millis(50);
    let limits = [TIMEOUT, TIMEOUT * 10];
    match is_heard {
        true => time >= SETTLED,
        false => !limits.iter().any(|limit| silence.contains(limit)),
    }
}

fn homes(order: &Value) -> usize {
    let homes = order["homes"].as_array().cloned().unwrap_or_default();
    let homes: BTreeSet<_> = homes.iter().filter_map(Value::as_u64).collect();
    homes.len()
}

/// Whether two lists of updates are equal; numbers may be written as 1 or 1.0.
fn same(one: &Value, other: &Value) -> bool {
    let updates = |list: &Value| serde_json::from_value::<Vec<PriceUpdate>>(list.clone()).ok();
    updates(one).is_some() && updates(one) == updates(other)
}

/// A JSON value; numbers may be written as 1 or 1.0.
struct Shown<'a>(&'a Value);

impl Debug for Shown<'_> {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        match self.0.as_f64() {
            Some(number) => write!(formatter, "{number}"),
            None => write!(formatter, "{}", self.0),
        }
    }
}
