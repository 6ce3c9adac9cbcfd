//! Criterion "http": routes, statuses, and requests to nodes that do not lead.

use http::Method;
use serde_json::json;
use tokio::time::{Duration, Instant, sleep};

use super::catalogues::{compare, requests};
use super::check;
use super::cluster::{Answer, LIMIT, TestCluster, concurrently, id_of};
use crate::ReadConsistency;

const UNKNOWN: &str = "7b0a2f60-1f4e-4a8c-9a64-0d7a1b1a0009";

#[tokio::test(start_paused = true)]
async fn a_created_product_is_answered_whole_and_can_be_read() {
    let cluster = TestCluster::new(3).await;
    let long = "\u{1}".repeat(9_999) + "é";
    let created = cluster.create(1, &long).await;
    let done = "the status of POST /api/products with a name of 10,000 characters";
    check(
        created.1["name"] == long,
        done,
        &created.0,
        "201 with the whole name (1.8)",
    );
    for node in 0..3 {
        // A price that loses its last digit in an inexact number parser.
        let body = r#"{"name": "Test Product", "price": 0.1234567890123457}"#;
        let created = cluster
            .ask(node, Method::POST, "/api/products", None, body)
            .await;
        let wanted = json!({
            "id": created.1["id"],
            "name": "Test Product",
            "price": 0.123_456_789_012_345_7,
            "stock": 0,
        });
        let done = format!("POST /api/products at node {}", node + 1);
        check(
            created == Answer(201, wanted.clone()),
            &done,
            &created,
            "201 with an id, this name and price, and stock 0 (1.8)",
        );
        cluster.agreement().await;
        for reader in 0..3 {
            let read = cluster
                .get(reader, &format!("/api/products/{}", id_of(&created)))
                .await;
            let done = format!("GET /api/products/{{id}} at node {}", reader + 1);
            check(
                read == Answer(200, wanted.clone()),
                &done,
                &read,
                &format!("200 with the same product at every node, {wanted}"),
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn wrong_requests_are_refused_and_change_nothing() {
    let cluster = TestCluster::new(3).await;
    let id = id_of(&cluster.create(0, "tea").await);
    let post = |body: &str| (Method::POST, "/api/products".to_owned(), body.to_owned());
    let put = |id: &str, what: &str, body: &str| {
        (
            Method::PUT,
            format!("/api/products/{id}/{what}"),
            body.to_owned(),
        )
    };
    let cases = [
        (post(r#"{"name": "", "price": 1}"#), 400),
        (post(r#"{"name": "x", "price": 0.009}"#), 400),
        (post(r#"{"name": "x", "price": -5}"#), 400),
        (post(r#"{"name": "x"}"#), 400),
        (post("not JSON"), 400),
        (put(&id, "price", "{}"), 400),
        (put(&id, "stock", "{}"), 400),
        (put(&id, "price", r#"{"price": 0.009}"#), 400),
        (put(&id, "price", r#"{"price": 0}"#), 400),
        (put(&id, "stock", r#"{"stock": -1}"#), 400),
        (put(UNKNOWN, "price", r#"{"price": 2}"#), 404),
        (put(UNKNOWN, "stock", r#"{"stock": 2}"#), 404),
        (
            (
                Method::GET,
                format!("/api/products/{UNKNOWN}"),
                String::new(),
            ),
            404,
        ),
    ];
    for ((method, path, body), status) in cases {
        for node in 0..3 {
            let answer = cluster.ask(node, method.clone(), &path, None, &body).await;
            let done = format!("{method} {path} with `{body}` at node {}", node + 1);
            let reason = match status {
                404 => "the product does not exist",
                _ => "the request is not valid",
            };
            let expected = format!("{status}, since {reason} (1.8)");
            check(answer.0 == status, &done, &answer, &expected);
        }
    }
    cluster.agreement().await;
    let Answer(_, list) = cluster.get(0, "/api/products").await;
    let tea = list
        .as_array()
        .into_iter()
        .flatten()
        .find(|product| product["name"] == "tea");
    let unchanged = tea.is_some_and(|tea| tea["price"] == 1.0 && tea["stock"] == 0);
    check(
        unchanged,
        "the product after invalid requests",
        &format_args!("{}", tea.unwrap_or(&list)),
        "price 1 and stock 0, since an invalid request changes nothing",
    );
}

#[tokio::test(start_paused = true)]
async fn a_request_outlives_its_leader() {
    for is_cut_off in [false, true] {
        let mut answers = Vec::new();
        for seed in 0..6 {
            let mut cluster = TestCluster::with(3, seed, |_, _| {});
            let leader = cluster.leader().await;
            let others = cluster.others(leader);
            // A crashed program refuses connections; a machine without power or network does not
            // answer.
            if is_cut_off {
                cluster.machines.part(&[leader], &others);
            } else {
                cluster.machines.kill(leader, seed);
            }
            let node = others[seed as usize % 2];
            let both = vec![
                cluster.create(node, "during an election"),
                cluster.get(node, "/api/products?consistency=strong"),
            ];
            let both = concurrently(both).await;
            answers.push((both[0].0, both[1].0));
        }
        let created = answers
            .iter()
            .filter(|status| **status == (201, 200))
            .count();
        let how = if is_cut_off { "was cut off" } else { "crashed" };
        let done = format!(
            "the statuses of a POST and a strong read just after the leader {how}, in 6 clusters"
        );
        check(
            created >= 4,
            &done,
            &answers,
            "201 and 200 in at least 4 of them. A new leader is elected before the request times out, and the \
             node must forward the request to it. (1.8)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_hears_no_answer_is_replaced() {
    for nodes in [3, 5] {
        let cluster = TestCluster::new(nodes).await;
        let leader = cluster.leader().await;
        let others = cluster.others(leader);
        // The followers still hear the leader, but it does not hear them.
        let address = |node: usize| cluster.machines.machine(node).address();
        for &other in &others {
            let network = cluster.machines.network();
            network.cut(address(other), address(leader));
        }
        let failure = format!("the leader of {nodes} nodes stopped receiving messages");
        cluster.create_in_time(others[0], &failure).await;
        cluster.machines.network().heal();
        let (took, _) = cluster.agreement().await;
        let done = "the time until all lists are equal after the leader can be reached again";
        check(
            took <= LIMIT,
            done,
            &took,
            "at most 2 s, since every node must catch up within that time after a partition heals (1.4)",
        );
    }
}

#[test]
fn requests_are_answered_as_the_table_says() {
    compare("requests_are_answered_as_the_table_says", 9, requests);
}

#[tokio::test(start_paused = true)]
async fn a_node_without_a_majority_answers_within_the_configured_time() {
    let mut cluster = TestCluster::with(4, 1, |_, config| {
        config.request_timeout_ms = 400;
        config.read_consistency = ReadConsistency::Strong;
    });
    let leader = cluster.leader().await;
    let id = id_of(&cluster.create(leader, "tea").await);
    let others = cluster.others(leader);
    cluster.machines.part(&[leader, others[0]], &others[1..]);
    cluster.restart(others[2]);
    let eventual = "/api/products?consistency=eventually";
    for _ in 0..2 {
        let start = Instant::now();
        let requests = cluster.nodes().flat_map(|node| {
            [
                cluster.set_price(node, &id, 2),
                cluster.get(node, "/api/products?consistency=strong"),
                cluster.get(node, eventual),
            ]
        });
        let answers = concurrently(requests.collect()).await;
        let (done, took) = (
            "a PUT, a strong and an eventual read in a cluster of 4 that is split in halves",
            start.elapsed(),
        );
        check(
            took.as_millis() <= 450,
            done,
            &took,
            "answers within `request_timeout_ms`, here 400 (1.8)",
        );
        for (node, answers) in answers.chunks(3).enumerate() {
            let is_refused = |n: usize| matches!(answers[n].0, 503 | 504);
            let is_right = is_refused(0)
                && is_refused(1)
                && (answers[2].0 == 200 || node == others[2] || node == leader);
            check(
                is_right,
                done,
                answers,
                "503 or 504 for the PUT and the strong read, and 200 for the eventual read. A write and a strong \
                 read need a majority. An eventual read returns what the node has already applied. (1.5, 1.8)",
            );
        }
        sleep(Duration::from_millis(900)).await;
    }
    let done =
        "the number of leaders in a cluster of 4 that has been split in halves for about 2 s";
    testbed::check_eq(
        done,
        cluster.leaders().len(),
        0,
        "A leader must step down when no majority has answered it for two election timeouts. (1.8)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_strong_read_does_not_wait_at_a_deposed_leader() {
    let cluster = TestCluster::with(3, 1, |_, config| config.request_timeout_ms = 8_000);
    for millis in [550, 1_300] {
        let old = cluster.leader().await;
        cluster.isolate(old);
        let read = tokio::spawn(cluster.get(old, "/api/products?consistency=strong"));
        sleep(Duration::from_millis(millis)).await;
        cluster.machines.network().heal();
        let took = cluster
            .until("a read is answered", async |_| read.is_finished())
            .await;
        let done = "the time until a strong read at a leader that was cut off is answered, once the partition heals";
        check(
            took <= LIMIT * 2,
            done,
            &took,
            "at most 4 s. A strong read must stop waiting as soon as its node is no longer the leader. It must \
             not wait for the request timeout of 8 s. (1.10)",
        );
    }
}
