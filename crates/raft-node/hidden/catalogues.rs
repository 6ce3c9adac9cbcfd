//! Sends the same requests to a cluster of the submission and a cluster of the reference, and
//! compares their answers.

use std::fmt::{self, Debug, Formatter};
use std::sync::Arc;

use http::Method;
use node_kit::{Cluster, Network};
use serde_json::Value;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use testbed::{Side, View, lockstep};
use tokio::runtime::Runtime;
use tokio::time::{Duration, sleep};
use uuid::Uuid;

use super::cluster::{reference_side, submission_side};

/// A request, or a fault between two requests.
#[derive(Clone)]
pub(crate) enum Call {
    PostProduct {
        node: usize,
        body: String,
    },
    PutPrice {
        node: usize,
        product: Which,
        body: String,
    },
    PutStock {
        node: usize,
        product: Which,
        body: String,
    },
    GetProduct {
        node: usize,
        product: Which,
    },
    GetProducts {
        node: usize,
        strong: bool,
    },
    /// Sends an earlier POST or PUT again, with the same key.
    Repeat {
        node: usize,
        request: usize,
    },
    /// The node is killed and started again.
    Restart {
        node: usize,
    },
}

/// Selects the product that a request refers to.
#[derive(Clone)]
pub(crate) enum Which {
    Created(usize),
    Unknown,
}

impl Debug for Call {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let (request, node) = match self {
            Self::PostProduct { node, body } => (format!("POST /api/products {body}"), node),
            Self::PutPrice {
                node,
                product,
                body,
            } => (format!("PUT {product:?}/price {body}"), node),
            Self::PutStock {
                node,
                product,
                body,
            } => (format!("PUT {product:?}/stock {body}"), node),
            Self::GetProduct { node, product } => (format!("GET {product:?}"), node),
            Self::GetProducts { node, strong } => (
                format!("GET /api/products?consistency={}", consistency(*strong)),
                node,
            ),
            Self::Repeat { node, request } => (
                format!(
                    "a repetition, with the same key, of write number {request} (counted from 0, wrapping around)"
                ),
                node,
            ),
            Self::Restart { node } => ("a crash and a restart".to_owned(), node),
        };
        write!(f, "{request} at node {}", node + 1)
    }
}

impl Debug for Which {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Created(number) => write!(f, "/api/products/(product {number})"),
            Self::Unknown => write!(f, "/api/products/(an unknown id)"),
        }
    }
}

fn consistency(is_strong: bool) -> &'static str {
    if is_strong { "strong" } else { "eventually" }
}

const UNKNOWN: &str = "7b0a2f60-1f4e-4a8c-9a64-0d7a1b1a0009";
/// JSON values that must be refused as a price.
const WRONG_PRICES: [&str; 5] = ["0.009", "0", "-5", "\"5\"", "null"];
const WRONG_STOCKS: [&str; 3] = ["-1", "\"3\"", "null"];

fn price() -> BoxedStrategy<String> {
    let lowest = [
        "0.01",
        "0.010000000000000002",
        "1",
        "0.1234567890123457",
        "1e15",
    ];
    prop_oneof![
        3 => select(lowest.to_vec()).prop_map(str::to_owned),
        1 => (1..1_000_000_u32).prop_map(|cents| (f64::from(cents) / 100.0).to_string()),
    ]
}

fn stock() -> BoxedStrategy<String> {
    prop_oneof![Just(0), Just(1), Just(2_147_483_647), 0..1_000_000_u32]
        .prop_map(|stock| stock.to_string())
}

fn created() -> BoxedStrategy<Which> {
    (0..4_usize).prop_map(Which::Created)
}

/// Prices and stocks that no solution refuses.
fn ordinary() -> BoxedStrategy<String> {
    (1..1_000_000_u32)
        .prop_map(|value| value.to_string())
        .boxed()
}

fn change(price: BoxedStrategy<String>, stock: BoxedStrategy<String>) -> BoxedStrategy<Call> {
    let node = || 0..3_usize;
    let post = |name: &str, price: &str| format!(r#"{{"name": "{name}", "price": {price}}}"#);
    let names = select(&["tea", "tea", "Grüner Tee", "x", "茶🍵", r#"a\"\\\nb"#][..]);
    prop_oneof![
        3 => (node(), names, price.clone()).prop_map(move |(node, name, price)| {
            Call::PostProduct { node, body: post(name, &price) }
        }),
        3 => (node(), created(), price).prop_map(|(node, product, price)| {
            Call::PutPrice { node, product, body: format!(r#"{{"price": {price}}}"#) }
        }),
        3 => (node(), created(), stock).prop_map(|(node, product, stock)| {
            Call::PutStock { node, product, body: format!(r#"{{"stock": {stock}}}"#) }
        }),
    ]
}

fn read() -> BoxedStrategy<Call> {
    let product = prop_oneof![4 => created(), 1 => Just(Which::Unknown)];
    prop_oneof![
        (0..3_usize, product).prop_map(|(node, product)| Call::GetProduct { node, product }),
        (0..3_usize, any::<bool>()).prop_map(|(node, strong)| Call::GetProducts { node, strong }),
    ]
}

/// Generates requests that must be refused, each for exactly one reason.
fn refused() -> BoxedStrategy<Call> {
    let node = || 0..3_usize;
    let bodies = [
        r#"{"name": "", "price": 1}"#,
        r#"{"name": "x"}"#,
        r#"{"price": 1}"#,
        "no JSON",
        "",
        r#"{"name": 5, "price": 1}"#,
    ];
    prop_oneof![
        (node(), select(bodies.to_vec())).prop_map(|(node, body)| {
            Call::PostProduct {
                node,
                body: body.to_owned(),
            }
        }),
        (node(), select(&WRONG_PRICES[..])).prop_map(|(node, price)| {
            Call::PostProduct {
                node,
                body: format!(r#"{{"name": "x", "price": {price}}}"#),
            }
        }),
        (node(), created(), select(&WRONG_PRICES[..])).prop_map(|(node, product, price)| {
            Call::PutPrice {
                node,
                product,
                body: format!(r#"{{"price": {price}}}"#),
            }
        }),
        (node(), created(), select(&WRONG_STOCKS[..])).prop_map(|(node, product, stock)| {
            Call::PutStock {
                node,
                product,
                body: format!(r#"{{"stock": {stock}}}"#),
            }
        }),
        (node(), price()).prop_map(|(node, price)| {
            Call::PutPrice {
                node,
                product: Which::Unknown,
                body: format!(r#"{{"price": {price}}}"#),
            }
        }),
        (node(), stock()).prop_map(|(node, stock)| {
            Call::PutStock {
                node,
                product: Which::Unknown,
                body: format!(r#"{{"stock": {stock}}}"#),
            }
        }),
    ]
}

/// Generates requests of all kinds, without repetitions or restarts.
pub(crate) fn requests() -> BoxedStrategy<Vec<Call>> {
    let call =
        prop_oneof![4 => change(price().boxed(), stock().boxed()), 2 => refused(), 3 => read()];
    // Create a product first. Otherwise an invalid request could also name an unknown product, and
    // both 400 and 404 would be correct.
    vec(call, 1..15).prop_map(|mut calls| {
        let body = r#"{"name": "tea", "price": 0.01}"#.to_owned();
        calls.insert(0, Call::PostProduct { node: 0, body });
        calls
    })
}

/// Generates writes and their repetitions, mixed with reads and restarts.
pub(crate) fn repetitions() -> BoxedStrategy<Vec<Call>> {
    let repeat =
        (0..3_usize, 0..8_usize).prop_map(|(node, request)| Call::Repeat { node, request });
    let restart = (0..3_usize).prop_map(|node| Call::Restart { node });
    vec(
        prop_oneof![6 => change(ordinary(), ordinary()), 6 => repeat, 2 => read(), 1 => restart],
        2..16,
    )
}

/// Three nodes, and what a client remembers.
struct Catalogue<N> {
    runtime: Runtime,
    machines: Cluster<N>,
    /// The ids of the products, in order of creation.
    ids: Vec<String>,
    /// The method, path and body of each write. Its idempotency key is derived from its index.
    changes: Vec<(Method, String, String)>,
    /// Whether a node may not have applied the last change yet.
    is_new: bool,
}

/// Makes the requests on both sides, and compares the answers.
#[track_caller]
pub(crate) fn compare(
    name: &str,
    sequences: u32,
    calls: impl FnOnce() -> BoxedStrategy<Vec<Call>> + Send + 'static,
) {
    testbed::compare(name, sequences, calls, |calls| {
        let mut reference = Catalogue::new(|| {
            reference_side::start(
                &Network::new(1),
                3,
                Arc::default(),
                Box::new(|_, config| config.snapshot_threshold = 4),
            )
        });
        let mut submission = Catalogue::new(|| {
            submission_side::start(
                &Network::new(1),
                3,
                Arc::default(),
                Box::new(|_, config| config.snapshot_threshold = 4),
            )
        });
        lockstep(calls, &mut reference, &mut submission)
    });
}

impl<N> Catalogue<N> {
    fn new(start: impl FnOnce() -> Cluster<N>) -> Self {
        let runtime = testbed::paused_runtime!();
        let machines = runtime.block_on(async { start() });
        let catalogue = Self {
            runtime,
            machines,
            ids: Vec::new(),
            changes: Vec::new(),
            is_new: false,
        };
        catalogue.wait_until_ready();
        catalogue
    }

    /// Waits until every node answers reads of both kinds.
    fn wait_until_ready(&self) {
        for path in ["/api/products?consistency=strong", "/api/products"] {
            for node in 0..3 {
                let mut tries = 0;
                while self.ask(node, &Method::GET, path, None, "").0 != 200 {
                    tries += 1;
                    assert!(
                        tries < 500,
                        "{}",
                        testbed::no_progress(format!(
                            "GET {path} at node {} was not answered with 200 within 10 s, although all nodes are \
                             running. Check that a new leader first commits an empty entry. (1.4)",
                            node + 1
                        ))
                    );
                    self.wait(20);
                }
            }
        }
    }

    fn wait(&self, millis: u64) {
        self.runtime
            .block_on(async { sleep(Duration::from_millis(millis)).await });
    }

    /// Waits up to 2 s for all nodes to list the same products, so that eventual reads can be
    /// compared.
    fn wait_for_followers(&mut self) {
        if !std::mem::take(&mut self.is_new) {
            return;
        }
        for _ in 0..40 {
            let lists =
                [0, 1, 2].map(|node| self.ask(node, &Method::GET, "/api/products", None, ""));
            if lists.iter().all(|list| *list == lists[0]) {
                return;
            }
            self.wait(50);
        }
    }

    fn ask(
        &self,
        node: usize,
        method: &Method,
        path: &str,
        key: Option<usize>,
        body: &str,
    ) -> (u16, Value) {
        // Vary both halves of the UUID, to catch a submission that keeps only one of them.
        let key = key.map(|n| Uuid::from_u64_pair(n as u64 % 2, n as u64 / 2 + 1).to_string());
        let headers: Vec<_> = key
            .iter()
            .map(|key| ("idempotency-key", key.as_str()))
            .collect();
        let answer = self.runtime.block_on(async {
            let body = body.to_owned();
            self.machines
                .ask(node, method.clone(), path, &headers, body)
                .await
        });
        answer.map_or((0, Value::Null), |answer| {
            let body = serde_json::from_slice(answer.body()).unwrap_or_default();
            (answer.status().as_u16(), body)
        })
    }

    fn path(&self, product: &Which) -> String {
        let id = match product {
            Which::Created(number) if !self.ids.is_empty() => &self.ids[number % self.ids.len()],
            _ => UNKNOWN,
        };
        format!("/api/products/{id}")
    }

    fn change(&mut self, node: usize, method: Method, path: String, body: &str) -> (u16, Value) {
        self.changes.push((method, path, body.to_owned()));
        self.repeat(node, self.changes.len() - 1)
    }

    fn repeat(&mut self, node: usize, number: usize) -> (u16, Value) {
        self.is_new = true;
        let (method, path, body) = &self.changes[number];
        let answer = self.ask(node, method, path, Some(number), body);
        if let Some(id) = answer.1["id"].as_str().filter(|_| answer.0 == 201)
            && !self.ids.iter().any(|known| known == id)
        {
            self.ids.push(id.to_owned());
        }
        answer
    }

    /// Formats a product, replacing its id with its position in the order of creation.
    fn product(&self, product: &Value) -> String {
        let id = product["id"].as_str();
        let number = self.ids.iter().position(|known| Some(known.as_str()) == id);
        let number = number.map_or("of an unknown id".to_owned(), |number| number.to_string());
        let (name, price) = (&product["name"], product["price"].as_f64());
        let price = price.map_or("none".to_owned(), |price| price.to_string());
        format!(
            "product {number}: name {name}, price {price}, stock {}",
            product["stock"]
        )
    }
}

impl<N> Side<Call> for Catalogue<N> {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let answer = match call {
            Call::PostProduct { node, body } => {
                self.change(*node, Method::POST, "/api/products".to_owned(), body)
            }
            Call::PutPrice {
                node,
                product,
                body,
            } => {
                let path = format!("{}/price", self.path(product));
                self.change(*node, Method::PUT, path, body)
            }
            Call::PutStock {
                node,
                product,
                body,
            } => {
                let path = format!("{}/stock", self.path(product));
                self.change(*node, Method::PUT, path, body)
            }
            Call::GetProduct { node, product } => {
                self.wait_for_followers();
                self.ask(*node, &Method::GET, &self.path(product), None, "")
            }
            Call::GetProducts { node, strong } => {
                if !strong {
                    self.wait_for_followers();
                }
                let path = format!("/api/products?consistency={}", consistency(*strong));
                self.ask(*node, &Method::GET, &path, None, "")
            }
            Call::Repeat { node, request } if !self.changes.is_empty() => {
                self.repeat(*node, request % self.changes.len())
            }
            Call::Repeat { .. } => return,
            Call::Restart { node } => {
                let Self {
                    runtime, machines, ..
                } = self;
                runtime.block_on(async {
                    machines.kill(*node, 1);
                    machines.start(*node);
                });
                self.is_new = true;
                return self.wait_until_ready();
            }
        };
        view.equal("the status", answer.0, rule_of_status(call, answer.0));
        if matches!(answer.0, 200 | 201) {
            let body = match answer.1.as_array() {
                Some(list) => list
                    .iter()
                    .map(|it| self.product(it))
                    .collect::<Vec<_>>()
                    .join("; "),
                None => self.product(&answer.1),
            };
            view.text("the body", body, rule_of_body(call));
        }
    }
}

const SAME_ANSWER: &str = "A request that is repeated with the same `Idempotency-Key` must get the same answer \
                           as the first time. (1.7)";

/// Returns the rule that explains why this call gets this status.
fn rule_of_status(call: &Call, status: u16) -> &'static str {
    match (call, status) {
        (Call::Repeat { .. }, _) => SAME_ANSWER,
        (Call::PostProduct { .. }, 400) => {
            "A new product needs a name that is not empty and a price of at least 0.01. Any other body gets 400. (1.8)"
        }
        (Call::PutPrice { .. }, 400) => {
            "A price must be a number of at least 0.01. Any other price gets 400. (1.8)"
        }
        (_, 400) => {
            "A stock must be a number that is not negative. Any other stock gets 400. (1.8)"
        }
        (_, 404) => "A request for a product that does not exist gets 404. (1.8)",
        (Call::PostProduct { .. }, _) => {
            "Every node must answer a valid POST with 201, whether or not that node is the leader. (1.8)"
        }
        (Call::PutPrice { .. } | Call::PutStock { .. }, _) => {
            "Every node must answer a valid PUT with 200, whether or not that node is the leader. (1.8)"
        }
        _ => {
            "Every node must answer a valid GET with 200, whether or not that node is the leader. (1.8)"
        }
    }
}

fn rule_of_body(call: &Call) -> &'static str {
    match call {
        Call::Repeat { .. } => SAME_ANSWER,
        Call::PostProduct { .. } => {
            "The answer to a POST is the new product, with the name and price from the request and a stock of 0. (1.8)"
        }
        Call::PutPrice { .. } | Call::PutStock { .. } => {
            "The answer to a PUT is the whole product as it is after the change. (1.8)"
        }
        Call::GetProducts { .. } => {
            "The list must show every product once, with its current price and stock. The oldest product comes \
             first. (1.4)"
        }
        _ => "A GET must show the product with its current price and stock. (1.4, 1.8)",
    }
}
