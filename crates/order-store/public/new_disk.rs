//! A node that returns without its data.

use http::Method;
use node_kit::Fate;
use tokio::time::{Duration, Instant, sleep, sleep_until};

use super::cluster::{ORDER, ThreeRegions};

/// Section 1.5, no hint.
#[test_kit::test(start_paused = true)]
async fn the_next_id_waits_for_the_slowest_node() {
    let mut cluster = ThreeRegions::new().await;
    // Only node 1 learns of the first order, and its messages are slow from then on.
    cluster.machines.part(&[0, 1], &[2, 3, 4]);
    let first = cluster.place(0).await;
    cluster.machines.burn(0);
    let address = |node| cluster.machines.machine(node).address();
    let network = cluster.machines.network();
    network.heal();
    // Meanwhile the requests that the other three lost in the partition time out.
    cluster.machines.part(&[1], &[2, 3, 4]);
    sleep(Duration::from_millis(500)).await;
    network.heal();
    for node in [0, 2, 3, 4] {
        network.distance(address(1), address(node), Duration::from_millis(70));
    }
    cluster.machines.start(0);

    for _ in 0..500 {
        let (status, placed) = cluster.ask(0, Method::POST, "/orders", ORDER).await;
        if status == 201 {
            assert_ne!(
                format!("/orders/{}", placed["id"]),
                first,
                "node 0 gave an id twice; expected 503 until all others have told it what exists"
            );
            return;
        }
        sleep(Duration::from_millis(10)).await;
    }
    panic!("node 0 should accept orders again: it has reached all others for 5 s");
}

/// Section 1.5, hint 1.
#[test_kit::test(start_paused = true)]
async fn an_empty_home_is_refilled() {
    let mut cluster = ThreeRegions::new().await;
    let order = cluster.place(0).await;
    sleep(Duration::from_secs(1)).await;
    let homes = cluster.get(0, &order).await.1["homes"].clone();
    let [home, _, _]: [usize; 3] = serde_json::from_value(homes).expect("an order has three homes");
    cluster.machines.burn(home);
    cluster.machines.start(home);
    sleep(Duration::from_secs(1)).await;

    let others: Vec<_> = (0..5).filter(|&node| node != home).collect();
    cluster.machines.part(&[home], &others);
    assert_eq!(
        cluster.get(home, &order).await.0,
        200,
        "node {home} should have its own copy again 1 s after it returned with an empty disk"
    );
}

/// Section 1.5, hint 1.
#[test_kit::test(start_paused = true)]
async fn a_late_message_of_the_dead_disk_changes_no_order() {
    let mut cluster = ThreeRegions::new().await;
    cluster.place(0).await;
    // The last requests of node 0 are stuck in the network until its new disk is ready.
    let arrival = Instant::now() + Duration::from_secs(3);
    let address = cluster.machines.machine(0).address().to_owned();
    let network = cluster.machines.network().clone();
    network.intercept(move |message| {
        if message.from == address && !message.is_response {
            Fate::Hold(Box::pin(sleep_until(arrival)))
        } else {
            Fate::Deliver
        }
    });
    let old = r#"{"symbol": "ETH/USD", "price": 3000, "quantity": 1}"#;
    cluster.ask(0, Method::POST, "/orders", old).await;
    cluster.machines.burn(0);
    network.intercept(|_| Fate::Deliver);
    cluster.machines.start(0);
    sleep_until(arrival).await;

    let order = cluster.place(0).await;
    sleep(Duration::from_secs(1)).await;
    for node in 0..5 {
        assert_eq!(
            cluster.get(node, &order).await.1["symbol"],
            "BTC/USD",
            "node {node} should show the accepted order, not one that the dead disk sent with the \
             same id"
        );
    }
}
