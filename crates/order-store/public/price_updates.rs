//! Prices, which need a majority and can conflict.

use http::Method;
use vector_clock::VectorClock;

use super::cluster::ThreeRegions;
use crate::PriceUpdate;

/// An update whose writer has read one update of each node in `read`.
fn update(writer: &str, price: f64, written_at: u64, read: &[&str]) -> PriceUpdate {
    let mut seen = VectorClock::new();
    for &node in read.iter().chain([&writer]) {
        seen.tick(&node.to_owned());
    }
    PriceUpdate {
        symbol: "BTC/USD".to_owned(),
        price,
        version: if read.is_empty() { 1 } else { 2 },
        writer: writer.to_owned(),
        written_at,
        seen,
    }
}

/// Section 1.7.
#[test_kit::test]
fn a_conflict_lasts_until_a_writer_has_seen_both_sides() {
    let mut updates = vec![
        update("eu", 42100.0, 5_000, &[]),
        update("us", 42200.0, 5_010, &[]),
    ];
    assert_eq!(
        PriceUpdate::resolve(updates.clone()).len(),
        2,
        "both prices should remain: neither writer had seen the other"
    );
    assert_eq!(
        PriceUpdate::latest(&updates),
        Some(&updates[1]),
        "`latest` should choose the later timestamp"
    );
    let asia = update("asia", 42300.0, 4_000, &["eu", "us"]);
    updates.push(asia.clone());
    assert_eq!(
        PriceUpdate::resolve(updates),
        [asia],
        "a writer that has seen both prices should replace them, although its clock is slow"
    );
}

/// Section 1.7.
#[test_kit::test(start_paused = true)]
async fn only_the_majority_sets_and_reads_a_price() {
    let cluster = ThreeRegions::new().await;
    let path = "/prices/BTC/USD";
    cluster.machines.part(&[0, 1], &[2, 3, 4]);
    for (node, price, expected) in [(2, "42100", 200), (3, "42200", 200), (0, "42300", 503)] {
        assert_eq!(
            cluster.ask(node, Method::PUT, path, price).await.0,
            expected,
            "PUT {path} at node {node}: a price needs three of five nodes"
        );
    }
    let (_, list) = cluster.get(4, path).await;
    let list: Vec<PriceUpdate> = serde_json::from_value(list).expect("the answer lists updates");
    let prices: Vec<_> = list.iter().map(|update| update.price).collect();
    assert_eq!(
        prices,
        [42200.0],
        "the second price should replace the first"
    );
    assert_eq!(
        cluster.get(0, path).await.0,
        503,
        "node 0 should refuse the read: it reaches no majority"
    );
}
