//! Runs the clients and the judge against broken servers, in memory and on paused time.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use http::{Method, Request, Response};
use node_kit::{Peers, Reply};
use serde_json::{Value, json};
use tokio::time::{Duration, Instant, sleep};

use super::Judgement;
use crate::chaos::client::{Clients, Load};

const SEED: u64 = 7;
const RUN_SECONDS: u64 = 8;
const LATENCY: Duration = Duration::from_millis(25);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Route {
    Create,
    Write,
    Read,
    StrongList,
    PlainList,
}

/// A correct server's response, which a bug may change.
struct Exchange {
    route: Route,
    node: usize,
    second: u64,
    status: u16,
    body: Value,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Bug {
    ReadsGet404,
    ReadsGet500,
    ReadsAreStale,
    ReadsAddAFraction,
    ReadsHaveNoBody,
    WritesEchoAnotherPrice,
    WritesEchoAnotherProduct,
    IdsAreReused,
    StartsLate,
    PausesMidway,
    StopsForGood,
    OneNodeRefusesWrites,
    RefusedWritesApply,
    KeysAreIgnored,
    ReadPricesAreUndone,
    EndsWithNegativePrices,
    EndsWithInitialPrices,
    EndsWithoutAProduct,
    EndsWithAnExtraProduct,
    OneNodeStaysEmpty,
    OneNodeHasAnotherOrder,
}

impl Bug {
    fn distort(self, it: &mut Exchange) {
        use Route::{Create, PlainList, Read, StrongList, Write};
        let set_prices = |list: &mut Value, price: i32| {
            for product in list.as_array_mut().unwrap() {
                product["price"] = json!(price);
            }
        };
        match (self, it.route) {
            (Self::ReadsGet404, Read) if it.node > 1 => it.status = 404,
            (Self::ReadsGet500, Read) if it.node > 1 => it.status = 500,
            (Self::ReadsAreStale, Read) if it.node > 1 => it.body["price"] = json!(1),
            (Self::ReadsAddAFraction, Read) => {
                it.body["price"] = json!(it.body["price"].as_f64().unwrap() + 0.5)
            }
            (Self::ReadsHaveNoBody, Read) => it.body = Value::Null,
            (Self::WritesEchoAnotherPrice, Write) => it.body["price"] = json!(1),
            (Self::WritesEchoAnotherProduct, Write) => it.body["id"] = json!("other"),
            (Self::IdsAreReused, Create) => it.body["id"] = json!("0"),
            (Self::StartsLate, _) if it.second < 3 => it.status = 504,
            (Self::PausesMidway, _) if (2..5).contains(&it.second) => it.status = 504,
            (Self::StopsForGood, _) if it.second >= 5 => it.status = 504,
            (Self::OneNodeRefusesWrites, Create | Write) if it.node == 2 => it.status = 503,
            (Self::RefusedWritesApply, Create) if it.second < 3 => it.status = 503,
            (Self::KeysAreIgnored, Create) if it.second < 1 => it.status = 504,
            // No write is acknowledged, so only the reads prove that the prices had changed.
            (Self::ReadPricesAreUndone, Write) => it.status = 504,
            (Self::ReadPricesAreUndone | Self::EndsWithInitialPrices, StrongList | PlainList) => {
                set_prices(&mut it.body, 1)
            }
            (Self::EndsWithNegativePrices, StrongList | PlainList) => set_prices(&mut it.body, -7),
            (Self::EndsWithoutAProduct, StrongList | PlainList) => {
                it.body.as_array_mut().unwrap().pop();
            }
            (Self::EndsWithAnExtraProduct, StrongList | PlainList) => {
                let extra = json!({ "id": "extra", "name": "extra", "price": 1 });
                it.body.as_array_mut().unwrap().push(extra);
            }
            (Self::OneNodeStaysEmpty, PlainList) if it.node == 3 => it.body = json!([]),
            (Self::OneNodeHasAnotherOrder, PlainList) if it.node == 3 => {
                it.body.as_array_mut().unwrap().reverse()
            }
            _ => {}
        }
    }
}

/// Three nodes that share one catalogue, in which a product's id is its index.
struct Servers {
    bug: Option<Bug>,
    start: Instant,
    products: Mutex<Vec<Value>>,
    answers_by_key: Mutex<BTreeMap<Vec<u8>, Value>>,
}

impl Servers {
    fn execute(&self, route: Route, request: &Request<Bytes>) -> Value {
        let mut products = self.products.lock().unwrap();
        let mut body: Value = serde_json::from_slice(request.body()).unwrap_or_default();
        let id = request.uri().path().split('/').nth(3);
        let index = id.map_or(products.len(), |id| id.parse().unwrap());
        match route {
            Route::StrongList | Route::PlainList => return json!(*products),
            Route::Read => {}
            Route::Write => products[index]["price"] = body["price"].take(),
            Route::Create => {
                body["id"] = json!(index.to_string());
                products.push(body);
            }
        }
        products[index].clone()
    }
}

impl Peers for Servers {
    fn call(&self, to: &str, request: Request<Bytes>) -> Reply {
        let route = match (request.method(), request.uri().to_string().as_str()) {
            (&Method::POST, _) => Route::Create,
            (&Method::PUT, _) => Route::Write,
            (_, "/api/products") => Route::PlainList,
            (_, "/api/products?consistency=strong") => Route::StrongList,
            _ => Route::Read,
        };
        let execute = || self.execute(route, &request);
        let body = if request.method() == Method::GET || self.bug == Some(Bug::KeysAreIgnored) {
            execute()
        } else {
            let key = request.headers()["idempotency-key"].as_bytes().to_vec();
            let mut answers = self.answers_by_key.lock().unwrap();
            answers.entry(key).or_insert_with(execute).clone()
        };

        let mut exchange = Exchange {
            route,
            node: to.parse().unwrap(),
            second: self.start.elapsed().as_secs(),
            status: if route == Route::Create { 201 } else { 200 },
            body,
        };
        if let Some(bug) = self.bug {
            bug.distort(&mut exchange);
        }
        Box::pin(async move {
            sleep(LATENCY).await;
            let response = Response::builder().status(exchange.status);
            Ok(response.body(exchange.body.to_string().into()).unwrap())
        })
    }
}

async fn run(bug: Option<Bug>) -> Arc<Load> {
    println!("seed {SEED}, {bug:?}");
    let servers = Servers {
        bug,
        start: Instant::now(),
        products: Mutex::default(),
        answers_by_key: Mutex::default(),
    };
    let load = Load::with_peers(["1", "2", "3"].map(String::from).into(), Arc::new(servers));
    load.expect_no_other_products();
    let clients = Clients::start(&load, 2, SEED);
    sleep(Duration::from_secs(RUN_SECONDS)).await;
    clients.stop().await;
    load
}

/// Checks that each bug breaks the guarantee `what`, and that the finding names the given cause.
async fn expect_broken(what: &str, cases: &[(Bug, &str)]) {
    for &(bug, cause) in cases {
        let judgement = Judgement::of(&*run(Some(bug)).await, &[]).await;
        let finding = judgement
            .findings
            .iter()
            .find(|it| it.what == what)
            .unwrap();
        assert!(
            finding.kept == Some(false) && finding.seen.contains(cause) && !judgement.holds(),
            "{bug:?}: expected BROKEN with `{cause}`, got: {finding}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn correct_servers_pass() {
    let judgement = Judgement::of(&*run(None).await, &[]).await;
    assert!(judgement.holds() && judgement.is_whole(), "{judgement:#?}");
}

#[tokio::test(start_paused = true)]
async fn writes_of_unknown_outcome_during_an_outage_break_nothing() {
    let [from, until] = [2, 5].map(|second| Instant::now() + Duration::from_secs(second));
    let judgement = Judgement::of(&*run(Some(Bug::PausesMidway)).await, &[(from, until)]).await;
    assert!(judgement.holds(), "{judgement:#?}");
}

#[tokio::test(start_paused = true)]
async fn failed_operations_and_a_node_that_never_recovers_break_availability() {
    let cases = [
        (Bug::PausesMidway, "limit 99.9 %"),
        (Bug::StopsForGood, "node 1 accepts no write"),
        (Bug::OneNodeRefusesWrites, "node 2 accepts no write"),
    ];
    expect_broken("availability", &cases).await;
}

#[tokio::test(start_paused = true)]
async fn an_interruption_counts_wherever_it_is_in_the_run() {
    let bugs = [Bug::StartsLate, Bug::PausesMidway, Bug::StopsForGood];
    expect_broken("max interruption", &bugs.map(|bug| (bug, "limit 2 s"))).await;
}

#[tokio::test(start_paused = true)]
async fn a_wrong_response_breaks_consistency_even_if_the_retry_succeeds() {
    let cases = [
        (Bug::ReadsGet404, "with 404, but the creation"),
        (Bug::ReadsGet500, "with 500, but only 200, 503 and 504"),
        (Bug::ReadsAreStale, "price 1, although the later price"),
        (Bug::ReadsAddAFraction, ".5, which no client wrote"),
        (Bug::ReadsHaveNoBody, "not a product"),
        (Bug::WritesEchoAnotherPrice, "the price is 1 instead of"),
        (Bug::WritesEchoAnotherProduct, r#""id":"other""#),
        (Bug::IdsAreReused, "already has the id 0"),
        (Bug::KeysAreIgnored, "was created again"),
    ];
    expect_broken("consistency", &cases).await;
}

#[tokio::test(start_paused = true)]
async fn the_final_prices_must_be_linearizable_with_the_reads() {
    let load = run(Some(Bug::ReadPricesAreUndone)).await;
    assert_eq!(super::consistency(&load).kept, Some(true));
    Judgement::of(&load, &[]).await;
    let finding = super::consistency(&load);
    assert_eq!(finding.kept, Some(false));
    assert!(finding.seen.contains("read the price of"), "{finding}");
}

#[tokio::test(start_paused = true)]
async fn the_final_state_must_be_what_the_clients_wrote() {
    let cases = [
        (Bug::EndsWithNegativePrices, "-7, which no client wrote"),
        (Bug::EndsWithInitialPrices, "although the later price"),
        (Bug::EndsWithoutAProduct, "was created, and is gone"),
        (Bug::EndsWithAnExtraProduct, "no client created it"),
        (Bug::RefusedWritesApply, "refused with 503"),
        (Bug::KeysAreIgnored, "exists twice"),
        (Bug::OneNodeStaysEmpty, "gone (GET /api/products at node 3)"),
        (Bug::OneNodeHasAnotherOrder, "the nodes still differ"),
        (Bug::StopsForGood, "at node 1 gets 504"),
    ];
    expect_broken("nothing lost", &cases).await;
}
