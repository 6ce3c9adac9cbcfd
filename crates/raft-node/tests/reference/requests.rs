//! The finer points of statuses and idempotency keys.

use std::sync::Arc;

use http::Method;
use serde_json::json;

use crate::support::{KEY, ask, cluster, create, get};

#[tokio::test(start_paused = true)]
async fn a_503_covers_only_its_own_call() {
    let mut cluster = cluster(|store| Arc::new(store));
    create(&cluster, 0, None, "milk").await;
    let metrics = cluster.node(0).expect("it runs").metrics();
    let leader = metrics.current_leader.expect("it has created a product") as usize - 1;
    let followers = [(leader + 1) % 3, (leader + 2) % 3];
    for node in followers {
        cluster.kill(node, 0);
    }
    let path = "/api/products";
    let tea = json!({ "name": "tea", "price": 1 });
    let (status, _) = ask(&cluster, leader, Method::POST, path, Some(KEY), tea.clone()).await;
    assert_eq!(status, 504, "the leader has appended the event");

    cluster.part(&[leader], &followers);
    cluster.start(followers[0]);
    let (status, body) = ask(&cluster, followers[0], Method::POST, path, Some(KEY), tea).await;
    assert_eq!(status, 503, "this follower knows no leader");
    let error = body["error"].as_str().unwrap_or_default();
    assert!(
        error.contains("this call has changed nothing"),
        "{error:?} must say nothing about the first call"
    );

    cluster.network().heal();
    create(&cluster, leader, None, "rice").await;
    let (_, list) = get(&cluster, leader, path).await;
    let names = [0, 1, 2].map(|place| list[place]["name"].clone());
    assert_eq!(names, ["milk", "tea", "rice"], "the first call took effect");
}

#[tokio::test(start_paused = true)]
async fn a_key_may_be_quoted_and_belongs_to_one_request() {
    let cluster = cluster(|store| Arc::new(store));
    let tea = create(&cluster, 0, Some(KEY), "tea").await;
    let path = "/api/products";
    let price = format!("{path}/{}/price", tea["id"].as_str().expect("an id"));
    // Before a snapshot, and after it.
    for _ in 0..2 {
        for node in 0..3 {
            let quoted = format!("\"{KEY}\"");
            let body = json!({ "price": 1, "name": "tea" });
            let again = ask(&cluster, node, Method::POST, path, Some(&quoted), body).await;
            assert_eq!(
                again,
                (201, tea.clone()),
                "the same request, its key in quotation marks"
            );
            let others = [
                (Method::POST, path, json!({ "name": "coffee", "price": 1 })),
                (Method::POST, path, json!({ "name": "tea", "price": 2 })),
                (Method::PUT, &price, json!({ "price": 1 })),
            ];
            for (method, path, body) in others {
                let (status, _) = ask(
                    &cluster,
                    node,
                    method.clone(),
                    path,
                    Some(KEY),
                    body.clone(),
                )
                .await;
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

    let (_, list) = get(&cluster, 0, "/api/products").await;
    assert_eq!(
        list.as_array().map(Vec::len),
        Some(61),
        "one tea, and 60 products without a key"
    );
}

/// The hidden tests check this rule only by comparing a solution with the reference.
#[tokio::test(start_paused = true)]
async fn the_lowest_price_is_one_cent() {
    let cluster = cluster(|store| Arc::new(store));
    create(&cluster, 0, None, "milk").await;
    for (price, expected) in [(0.01, 201), (0.009, 400)] {
        let body = json!({ "name": "tea", "price": price });
        let (status, _) = ask(&cluster, 0, Method::POST, "/api/products", None, body).await;
        assert_eq!(status, expected, "for the price {price}");
    }
}
