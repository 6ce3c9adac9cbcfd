//! Criterion "http": routes, statuses, and requests to nodes that do not lead. The last test counts
//! for "strong reads".

use http::Method;
use serde_json::json;
use testbed::{check_eq, ms};
use tokio::time::{Instant, sleep};

use super::calls::{UNKNOWN_ID, requests};
use super::catalogues::compare;
use super::check;
use super::checks::check_in_time;
use super::cluster::{Answer, LIMIT, STRONG_LIST, TestCluster, concurrently, id_of};
use super::strong_reads::read_each_new_price;
use crate::ReadConsistency;

#[tokio::test(start_paused = true)]
async fn a_created_product_is_answered_whole_and_can_be_read() {
    let cluster = TestCluster::new(3).await;
    let long = "\u{1}".repeat(9_999) + "é";
    let created = cluster.create(1, &long).await;
    let action = "the status of POST /api/products with a name of 10,000 characters";
    check(
        created.body()["name"] == long,
        action,
        &created.status(),
        "201 with the whole name (1.8)",
    );

    for node in 0..3 {
        // A price that loses its last digit in an inexact number parser.
        let body = r#"{"name": "Test Product", "price": 0.1234567890123457}"#;
        let created = cluster
            .ask(node, Method::POST, "/api/products", None, body)
            .await;
        let product = json!({
            "id": created.body()["id"],
            "name": "Test Product",
            "price": 0.123_456_789_012_345_7,
            "stock": 0,
        });
        let action = format!("POST /api/products at node {}", node + 1);
        check(
            created == Answer(201, product.clone()),
            &action,
            &created,
            "201 with an id, this name and price, and stock 0 (1.8)",
        );

        cluster.agreement().await;
        for reader in 0..3 {
            let read = cluster
                .get(reader, &format!("/api/products/{}", id_of(&created)))
                .await;
            let action = format!("GET /api/products/{{id}} at node {}", reader + 1);
            check(
                read == Answer(200, product.clone()),
                &action,
                &read,
                &format!("200 with the same product at every node, {product}"),
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn wrong_requests_are_refused_and_change_nothing() {
    let cluster = TestCluster::new(3).await;
    let id = id_of(&cluster.create(0, "tea").await);
    let price = format!("/api/products/{id}/price");
    let stock = format!("/api/products/{id}/stock");
    for body in [
        r#"{"name": "", "price": 1}"#,
        r#"{"name": "x", "price": 0.009}"#,
        r#"{"name": "x", "price": -5}"#,
        r#"{"name": "x"}"#,
        "not JSON",
    ] {
        check_refused(&cluster, Method::POST, "/api/products", body, 400).await;
    }
    for (path, body) in [
        (&price, "{}"),
        (&stock, "{}"),
        (&price, r#"{"price": 0.009}"#),
        (&price, r#"{"price": 0}"#),
        (&stock, r#"{"stock": -1}"#),
    ] {
        check_refused(&cluster, Method::PUT, path, body, 400).await;
    }

    let unknown = format!("/api/products/{UNKNOWN_ID}");
    for (field, body) in [("price", r#"{"price": 2}"#), ("stock", r#"{"stock": 2}"#)] {
        let path = format!("{unknown}/{field}");
        check_refused(&cluster, Method::PUT, &path, body, 404).await;
    }
    check_refused(&cluster, Method::GET, &unknown, "", 404).await;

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

/// Sends a request to every node, and expects `status`, which is 400 or 404.
async fn check_refused(cluster: &TestCluster, method: Method, path: &str, body: &str, status: u16) {
    let reason = match status {
        404 => "the product does not exist",
        _ => "the request is not valid",
    };
    let expected = format!("{status}, since {reason} (1.8)");
    for node in cluster.nodes() {
        let answer = cluster.ask(node, method.clone(), path, None, body).await;
        let action = format!("{method} {path} with `{body}` at node {}", node + 1);
        check(answer.status() == status, &action, &answer, &expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_request_outlives_its_leader() {
    // A crashed program refuses connections; a machine without power or network does not answer.
    requests_reach_the_next_leader("crashed", TestCluster::crash).await;
    requests_reach_the_next_leader("was cut off", |cluster, leader| cluster.isolate(leader)).await;
}

async fn requests_reach_the_next_leader(failure: &str, fail: fn(&mut TestCluster, usize)) {
    let mut statuses = Vec::new();
    for seed in 0..6 {
        let mut cluster = TestCluster::with(3, seed, |_, _| {});
        let leader = cluster.leader().await;
        fail(&mut cluster, leader);

        let follower = cluster.others(leader)[seed as usize % 2];
        let write = cluster.create(follower, "during an election");
        let read = cluster.get(follower, STRONG_LIST);
        let answers = concurrently(vec![write, read]).await;
        statuses.push((answers[0].status(), answers[1].status()));
    }

    // Split votes can make an election outlast a request, so a few failures are allowed.
    let served = statuses.iter().filter(|&&both| both == (201, 200)).count();
    let action = format!(
        "the statuses of a POST and a strong read just after the leader {failure}, in 6 clusters"
    );
    check(
        served >= 4,
        &action,
        &statuses,
        "201 and 200 in at least 4 of them. A new leader is elected before the request times out, \
         and the node must forward the request to it. (1.8)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_hears_no_answer_is_replaced() {
    for nodes in [3, 5] {
        let cluster = TestCluster::new(nodes).await;
        let leader = cluster.leader().await;
        let others = cluster.others(leader);
        // The followers still hear the leader, but it does not hear them.
        for &other in &others {
            cluster.cut(other, leader);
        }
        let failure = format!("the leader of {nodes} nodes stopped receiving messages");
        cluster.create_in_time(others[0], &failure).await;

        cluster.heal();
        let (took, _) = cluster.agreement().await;
        let action = "the time until all lists are equal after the leader can be reached again";
        check_in_time(action, took);
    }
}

#[test]
fn requests_are_answered_as_the_table_says() {
    compare("requests_are_answered_as_the_table_says", 9, requests);
}

#[tokio::test(start_paused = true)]
async fn a_node_without_a_majority_answers_within_the_configured_time() {
    let mut cluster = TestCluster::configured(4, |_, config| {
        config.request_timeout_ms = 400;
        config.read_consistency = ReadConsistency::Strong;
    });
    let leader = cluster.leader().await;
    let id = id_of(&cluster.create(leader, "tea").await);
    let others = cluster.others(leader);
    cluster.machines.part(&[leader, others[0]], &others[1..]);
    cluster.restart(others[2]);

    // A node that has restarted or stepped down does not know what is committed.
    let may_refuse_reads = [others[2], leader];
    for _ in 0..2 {
        all_nodes_answer_in_time(&cluster, &id, &may_refuse_reads).await;
        sleep(ms(900)).await;
    }

    let action =
        "the number of leaders in a cluster of 4 that has been split in halves for about 2 s";
    check_eq(
        action,
        cluster.leaders().len(),
        0,
        "A leader must step down when no majority has answered it for two election timeouts. (1.8)",
    );
}

/// Sends a write and both kinds of read to every node of a cluster that has no majority.
async fn all_nodes_answer_in_time(cluster: &TestCluster, id: &str, may_refuse_reads: &[usize]) {
    let start = Instant::now();
    let requests = cluster.nodes().flat_map(|node| {
        [
            cluster.set_price(node, id, 2),
            cluster.get(node, STRONG_LIST),
            cluster.get(node, "/api/products?consistency=eventually"),
        ]
    });
    let answers = concurrently(requests.collect()).await;
    let took = start.elapsed();
    let action = "a PUT, a strong and an eventual read in a cluster of 4 that is split in halves";
    check(
        took.as_millis() <= 450,
        action,
        &took,
        "answers within `request_timeout_ms`, here 400 (1.8)",
    );

    let (by_node, _) = answers.as_chunks();
    for (node, [write, strong, eventual]) in by_node.iter().enumerate() {
        let is_eventual_right = eventual.status() == 200 || may_refuse_reads.contains(&node);
        check(
            write.is_unavailable() && strong.is_unavailable() && is_eventual_right,
            action,
            &[write, strong, eventual],
            "503 or 504 for the PUT and the strong read, and 200 for the eventual read. A write \
             and a strong read need a majority. An eventual read returns what the node has already \
             applied. (1.5, 1.8)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_strong_read_does_not_wait_at_a_deposed_leader() {
    // A node without strong reads never waits, and must not earn points for that.
    read_each_new_price().await;

    let cluster = TestCluster::configured(3, |_, config| config.request_timeout_ms = 8_000);
    // The partition heals before the leader steps down by itself, and then after it.
    for partition in [ms(550), ms(1_300)] {
        let old = cluster.leader().await;
        cluster.isolate(old);
        let read = tokio::spawn(cluster.get(old, STRONG_LIST));
        sleep(partition).await;

        cluster.heal();
        let took = cluster
            .until("a read is answered", async |_| read.is_finished())
            .await;
        let action = "the time until a strong read at a leader that was cut off is answered, once \
            the partition heals";
        check(
            took <= LIMIT * 2,
            action,
            &took,
            "at most 4 s. A strong read must stop waiting as soon as its node is no longer the \
             leader. It must not wait for the request timeout of 8 s. (1.10)",
        );
    }
}
