//! Copies of one order that disagree.

use tokio::time::{Duration, sleep};

use super::cluster::ThreeRegions;
use crate::Order;
use crate::OrderStatus::{Cancelled, Failed, Filled, Pending};

/// Section 1.4.
#[test_kit::test]
fn two_copies_merge_the_same_way_at_both_nodes() {
    let copy = |status| Order {
        id: 1,
        symbol: "BTC/USD".to_owned(),
        price: 42000.0,
        quantity: 1.0,
        status,
        created_at: 0,
    };
    for (earlier, later) in [(Pending, Failed), (Failed, Cancelled), (Cancelled, Filled)] {
        for (own, received) in [(earlier, later), (later, earlier), (later, later)] {
            let mut order = copy(own);
            order.merge(&copy(received));
            assert_eq!(
                order,
                copy(later),
                "{own:?} merged with {received:?} should be {later:?}"
            );
        }
    }
}

/// Section 1.4.
#[test_kit::test(start_paused = true)]
async fn a_fill_outlasts_a_cancellation_and_a_power_cut() {
    let mut cluster = ThreeRegions::new().await;
    let order = cluster.place(0).await;
    sleep(Duration::from_secs(1)).await;
    let homes = cluster.get(0, &order).await.1["homes"].clone();
    let [a, b, c]: [usize; 3] = serde_json::from_value(homes).expect("an order has three homes");
    let rest: Vec<_> = (0..5).filter(|node| ![a, b].contains(node)).collect();

    cluster.machines.part(&[a, b], &rest);
    sleep(Duration::from_millis(200)).await;
    for (node, status) in [(a, "Filled"), (c, "Cancelled")] {
        assert_eq!(
            cluster.set_status(node, &order, status).await,
            200,
            "node {node} should accept {status}: its side has the order, and two disks"
        );
    }
    cluster.machines.network().heal();
    expect_filled(&cluster, &order, "the partition healed").await;

    for node in 0..5 {
        cluster.machines.kill(node, 1);
        cluster.machines.start(node);
    }
    expect_filled(&cluster, &order, "all nodes restarted").await;
}

async fn expect_filled(cluster: &ThreeRegions, order: &str, event: &str) {
    sleep(Duration::from_secs(1)).await;
    for node in 0..5 {
        assert_eq!(
            cluster.get(node, order).await.1["status"],
            "Filled",
            "node {node} should show the confirmed fill 1 s after {event}"
        );
    }
}
