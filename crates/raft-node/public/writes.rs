//! What "created" promises. Every request goes straight to a leader.

use http::Method;
use tokio::time::{Duration, sleep};

use super::cluster::TestCluster;

/// Section 1.3.
#[test_kit::test(start_paused = true)]
async fn a_created_product_survives_a_power_cut() {
    let mut cluster = TestCluster::new(3).await;
    cluster.add(cluster.wait_for_leader().await, "tea").await;
    cluster.restart(&[0, 1, 2]);
    sleep(Duration::from_secs(3)).await;
    for node in 0..3 {
        assert_eq!(
            cluster.names(node).await,
            ["tea"],
            "node {} should list the product again: it was stored, and the new leader's empty \
             entry commits it (1.4)",
            node + 1
        );
    }
}

/// Section 1.3.
#[test_kit::test(start_paused = true)]
async fn followers_with_full_disks_confirm_nothing() {
    let mut cluster = TestCluster::new(3).await;
    let leader = cluster.wait_for_leader().await;
    cluster.add(leader, "tea").await;
    cluster.fill_disks(&cluster.others(leader), true);
    assert_ne!(
        cluster.create(leader, "coffee").await.0,
        201,
        "coffee must not be created: only one of three nodes can store it"
    );

    cluster.fill_disks(&cluster.others(leader), false);
    sleep(Duration::from_secs(5)).await;
    cluster.add(cluster.wait_for_leader().await, "cocoa").await;
    cluster.restart(&[0, 1, 2]);
    sleep(Duration::from_secs(3)).await;
    for node in 0..3 {
        let mut names = cluster.names(node).await;
        // The outcome for coffee was unknown, so it may be there.
        names.retain(|name| name != "coffee");
        assert_eq!(
            names,
            ["tea", "cocoa"],
            "node {} should have stored both acknowledged products",
            node + 1
        );
    }
}

/// Section 1.4, hint 1.
#[test_kit::test(start_paused = true)]
async fn an_overwritten_entry_is_not_reported_as_created() {
    let cluster = TestCluster::new(3).await;
    let old = cluster.wait_for_leader().await;
    cluster.add(old, "cocoa").await;
    let others = cluster.others(old);
    cluster.machines.part(&[old], &others);
    let waiting = ["tea", "mate"].map(|name| (name, tokio::spawn(cluster.create(old, name))));

    // The next leader puts its empty entry and coffee at the same two indexes.
    let new = cluster.wait_for_leader_among(&others).await;
    cluster.add(new, "coffee").await;
    cluster.machines.network().heal();
    sleep(Duration::from_secs(3)).await;

    let names = cluster.names(new).await;
    for (name, answer) in waiting {
        let (status, product) = answer.await.expect("the old leader answers");
        let is_created = product["name"] == name && names.contains(&name.to_owned());
        assert!(
            status != 201 || is_created,
            "the client that asked for {name} got 201 with {product}, and the list is {names:?}; \
             expected 201 only for its own event, once that is applied"
        );
    }
    assert_eq!(
        cluster.names(old).await,
        names,
        "the old leader should have the new leader's list after the partition heals"
    );
}

/// Section 1.4, hint 7.
#[test_kit::test(start_paused = true)]
async fn a_restart_applies_nothing_that_is_not_committed() {
    let mut cluster = TestCluster::new(3).await;
    let old = cluster.wait_for_leader().await;
    cluster.add(old, "cocoa").await;
    cluster.isolate(old);
    cluster.create(old, "coffee").await;
    cluster.restart(&[old]);
    let (_, list) = cluster
        .ask(old, Method::GET, "/api/products", &[], "")
        .await;
    assert!(
        !list.to_string().contains("coffee"),
        "the restarted node must not list coffee, which is only in its own log; got {list}"
    );
}
