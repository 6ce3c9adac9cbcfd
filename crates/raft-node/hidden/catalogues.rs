//! Sends the same requests to a cluster of the submission and a cluster of the reference, and
//! compares their answers.

use std::sync::Arc;

use http::Method;
use node_kit::{Cluster, Network};
use serde_json::Value;
use testbed::strategy::BoxedStrategy;
use testbed::{Side, View, lockstep, ms, no_progress};
use tokio::runtime::Runtime;
use tokio::time::{Duration, sleep};
use uuid::Uuid;

use super::answer::{Answer, NOT_SENT};
pub(crate) use super::calls::{Call, Which};
use super::calls::{UNKNOWN_ID, consistency};
use super::cluster::{STRONG_LIST, reference_side, submission_side};

/// This is low enough for a few requests to cause a snapshot.
const SNAPSHOT_THRESHOLD: u64 = 4;

/// A POST or PUT that the client may repeat.
struct Write {
    method: Method,
    path: String,
    body: String,
}

/// Three nodes, and what a client remembers.
struct Catalogue<N> {
    runtime: Runtime,
    machines: Cluster<N>,
    /// The ids of the products, in order of creation.
    ids: Vec<String>,
    /// The writes so far. The idempotency key of each is derived from its index.
    writes: Vec<Write>,
    /// Whether a node may not have applied the last change yet.
    may_lag: bool,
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
                Box::new(|_, config| config.snapshot_threshold = SNAPSHOT_THRESHOLD),
            )
        });
        let mut submission = Catalogue::new(|| {
            submission_side::start(
                &Network::new(1),
                3,
                Arc::default(),
                Box::new(|_, config| config.snapshot_threshold = SNAPSHOT_THRESHOLD),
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
            writes: Vec::new(),
            may_lag: false,
        };
        catalogue.wait_until_ready();
        catalogue
    }

    /// Waits until every node answers reads of both kinds.
    fn wait_until_ready(&self) {
        for path in [STRONG_LIST, "/api/products"] {
            for node in 0..3 {
                self.wait_until_served(node, path);
            }
        }
    }

    fn wait_until_served(&self, node: usize, path: &str) {
        for _ in 0..500 {
            if self.get(node, path).status() == 200 {
                return;
            }
            self.wait(ms(20));
        }
        let message = format!(
            "GET {path} at node {} was not answered with 200 within 10 s, although all nodes are \
             running. Check that a new leader first commits an empty entry. (1.4)",
            node + 1
        );
        panic!("{}", no_progress(message));
    }

    fn wait(&self, time: Duration) {
        self.runtime.block_on(async { sleep(time).await });
    }

    /// Waits up to 2 s for all nodes to list the same products, so that reads can be compared.
    /// Whether a strong read needs this wait is graded under "strong reads".
    fn wait_for_followers(&mut self) {
        if !self.may_lag {
            return;
        }
        self.may_lag = false;
        for _ in 0..40 {
            let lists = [0, 1, 2].map(|node| self.get(node, "/api/products"));
            if lists.iter().all(|list| *list == lists[0]) {
                return;
            }
            self.wait(ms(50));
        }
    }

    fn get(&self, node: usize, path: &str) -> Answer {
        self.ask(node, &Method::GET, path, None, "")
    }

    fn ask(
        &self,
        node: usize,
        method: &Method,
        path: &str,
        key: Option<usize>,
        body: &str,
    ) -> Answer {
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
        answer.map_or(Answer(NOT_SENT, Value::Null), |answer| {
            let body = serde_json::from_slice(answer.body()).unwrap_or_default();
            Answer(answer.status().as_u16(), body)
        })
    }

    fn path(&self, product: &Which) -> String {
        let id = match product {
            Which::Created(number) if !self.ids.is_empty() => &self.ids[number % self.ids.len()],
            _ => UNKNOWN_ID,
        };
        format!("/api/products/{id}")
    }

    fn write(&mut self, node: usize, method: Method, path: String, body: &str) -> Answer {
        self.writes.push(Write {
            method,
            path,
            body: body.to_owned(),
        });
        self.send_write(node, self.writes.len() - 1)
    }

    fn send_write(&mut self, node: usize, number: usize) -> Answer {
        self.may_lag = true;
        let Write { method, path, body } = &self.writes[number];
        let answer = self.ask(node, method, path, Some(number), body);
        if answer.status() == 201
            && let Some(id) = answer.body()["id"].as_str()
            && !self.ids.iter().any(|known| known == id)
        {
            self.ids.push(id.to_owned());
        }
        answer
    }

    /// Formats a product, replacing its id with its position in the order of creation.
    fn describe(&self, product: &Value) -> String {
        let id = product["id"].as_str();
        let number = self.ids.iter().position(|known| Some(known.as_str()) == id);
        let number = number.map_or("of an unknown id".to_owned(), |number| number.to_string());
        let name = &product["name"];
        let price = product["price"].as_f64();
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
                self.write(*node, Method::POST, "/api/products".to_owned(), body)
            }
            Call::PutPrice {
                node,
                product,
                body,
            } => {
                let path = format!("{}/price", self.path(product));
                self.write(*node, Method::PUT, path, body)
            }
            Call::PutStock {
                node,
                product,
                body,
            } => {
                let path = format!("{}/stock", self.path(product));
                self.write(*node, Method::PUT, path, body)
            }
            Call::GetProduct { node, product } => {
                self.wait_for_followers();
                self.get(*node, &self.path(product))
            }
            Call::GetProducts { node, strong } => {
                self.wait_for_followers();
                let path = format!("/api/products?consistency={}", consistency(*strong));
                self.get(*node, &path)
            }
            Call::Repeat { node, request } if !self.writes.is_empty() => {
                self.send_write(*node, request % self.writes.len())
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
                self.may_lag = true;
                return self.wait_until_ready();
            }
        };

        view.equal(
            "the status",
            answer.status(),
            rule_of_status(call, answer.status()),
        );
        if matches!(answer.status(), 200 | 201) {
            let body = match answer.body().as_array() {
                Some(list) => list
                    .iter()
                    .map(|it| self.describe(it))
                    .collect::<Vec<_>>()
                    .join("; "),
                None => self.describe(answer.body()),
            };
            view.text("the body", body, rule_of_body(call));
        }
    }
}

pub(crate) const SAME_ANSWER: &str = "A request that is repeated with the same `Idempotency-Key` \
    must get the same answer as the first time. (1.7)";

/// Returns the rule that explains why this call gets this status.
fn rule_of_status(call: &Call, status: u16) -> &'static str {
    match (call, status) {
        (Call::Repeat { .. }, _) => SAME_ANSWER,
        (Call::PostProduct { .. }, 400) => {
            "A new product needs a name that is not empty and a price of at least 0.01. Any other \
             body gets 400. (1.8)"
        }
        (Call::PutPrice { .. }, 400) => {
            "A price must be a number of at least 0.01. Any other price gets 400. (1.8)"
        }
        (_, 400) => {
            "A stock must be a number that is not negative. Any other stock gets 400. (1.8)"
        }
        (_, 404) => "A request for a product that does not exist gets 404. (1.8)",
        (Call::PostProduct { .. }, _) => {
            "Every node must answer a valid POST with 201, whether or not that node is the leader. \
             (1.8)"
        }
        (Call::PutPrice { .. } | Call::PutStock { .. }, _) => {
            "Every node must answer a valid PUT with 200, whether or not that node is the leader. \
             (1.8)"
        }
        _ => {
            "Every node must answer a valid GET with 200, whether or not that node is the leader. \
             (1.8)"
        }
    }
}

fn rule_of_body(call: &Call) -> &'static str {
    match call {
        Call::Repeat { .. } => SAME_ANSWER,
        Call::PostProduct { .. } => {
            "The answer to a POST is the new product, with the name and price from the request and \
             a stock of 0. (1.8)"
        }
        Call::PutPrice { .. } | Call::PutStock { .. } => {
            "The answer to a PUT is the whole product as it is after the change. (1.8)"
        }
        Call::GetProducts { .. } => {
            "The list must show every product once, with its current price and stock. The oldest \
             product comes first. (1.4)"
        }
        _ => "A GET must show the product with its current price and stock. (1.4, 1.8)",
    }
}
