//! The finer points of statuses and idempotency keys.

use std::sync::Arc;

use http::Method;
use serde_json::json;

use crate::support::{KEY, PRODUCTS, cluster, create};

#[tokio::test(start_paused = true)]
async fn a_503_covers_only_its_own_call() {
    let mut cluster = cluster(|store| Arc::new(store));
    create(&cluster, 0, None, "milk").await;
    let leader = cluster.wait_for_leader().await;
    let followers = cluster.others(leader);
    for &node in &followers {
        cluster.machines.kill(node, 0);
    }
    let (status, _) = cluster.create_with_key(leader, "tea", 7).await;
    assert_eq!(status, 504, "the leader has appended the event");

    cluster.isolate(leader);
    cluster.machines.start(followers[0]);
    let (status, body) = cluster.create_with_key(followers[0], "tea", 7).await;
    assert_eq!(status, 503, "this follower knows no leader");
    let error = body["error"].as_str().unwrap_or_default();
    assert!(
        error.contains("this call has changed nothing"),
        "{error:?} must say nothing about the first call"
    );

    cluster.machines.network().heal();
    create(&cluster, leader, None, "rice").await;
    let names = cluster.names(leader).await;
    assert_eq!(names, ["milk", "tea", "rice"], "the first call took effect");
}

#[tokio::test(start_paused = true)]
async fn a_key_may_be_quoted_and_belongs_to_one_request() {
    let cluster = cluster(|store| Arc::new(store));
    let tea = create(&cluster, 0, Some(KEY), "tea").await;
    let price = format!("{PRODUCTS}/{}/price", tea["id"].as_str().expect("an id"));
    let quoted = format!("\"{KEY}\"");
    // Before a snapshot, and after it.
    for _ in 0..2 {
        for node in 0..3 {
            let ask = |method, path, key, body| {
                cluster.ask(node, method, path, &[("idempotency-key", key)], body)
            };
            let body = r#"{"price": 1, "name": "tea"}"#;
            assert_eq!(
                ask(Method::POST, PRODUCTS, quoted.as_str(), body).await,
                (201, tea.clone()),
                "the same request, its key in quotation marks"
            );
            for (method, path, body) in [
                (Method::POST, PRODUCTS, r#"{"name": "coffee", "price": 1}"#),
                (Method::POST, PRODUCTS, r#"{"name": "tea", "price": 2}"#),
                (Method::PUT, &price, r#"{"price": 1}"#),
            ] {
                let (status, _) = ask(method.clone(), path, KEY, body).await;
                assert_eq!(
                    status, 422,
                    "{method} {path} {body} with the key of another request"
                );
            }
        }
        for n in 0..30 {
            create(&cluster, 0, None, &format!("product {n}")).await;
        }
    }

    let names = cluster.names(0).await;
    assert_eq!(names.len(), 61, "one tea, and 60 products without a key");
}

/// The hidden tests check this rule only by comparing a solution with the reference.
#[tokio::test(start_paused = true)]
async fn the_lowest_price_is_one_cent() {
    let cluster = cluster(|store| Arc::new(store));
    create(&cluster, 0, None, "milk").await;
    for (price, expected) in [(0.01, 201), (0.009, 400)] {
        let body = json!({ "name": "tea", "price": price }).to_string();
        let (status, _) = cluster.ask(0, Method::POST, PRODUCTS, &[], &body).await;
        assert_eq!(status, expected, "for the price {price}");
    }
}
