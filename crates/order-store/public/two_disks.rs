//! When a write may be confirmed.

use http::Method;
use tokio::time::{Duration, sleep, timeout};

use super::cluster::{ORDER, ThreeRegions};
use crate::QuorumCluster;

/// Section 1.2.
#[test_kit::test(start_paused = true)]
async fn a_quorum_does_not_wait_for_the_slowest_node() {
    let confirm = async |millis| {
        sleep(Duration::from_millis(millis)).await;
        true
    };
    let quorum = QuorumCluster::new(3, 2, 2);
    let write = quorum.write(vec![confirm(200), confirm(1), confirm(80)]);
    assert_eq!(
        timeout(Duration::from_millis(100), write).await,
        Ok(Ok(2)),
        "`write` should return after 80 ms, when two of three nodes have confirmed"
    );
}

/// Section 1.5, no hint.
#[test_kit::test(start_paused = true)]
async fn a_node_that_is_alone_accepts_no_order() {
    let cluster = ThreeRegions::new().await;
    cluster.place(0).await;
    cluster.machines.part(&[0], &[1, 2, 3, 4]);
    let (status, _) = cluster.ask(0, Method::POST, "/orders", ORDER).await;
    assert_eq!(
        status, 503,
        "node 0 should refuse: it reaches no second disk"
    );
}

/// Section 1.5, no hint.
#[test_kit::test(start_paused = true)]
async fn a_full_disk_is_no_second_copy() {
    let cluster = ThreeRegions::new().await;
    cluster.place(0).await;
    for node in 1..5 {
        let disk = cluster.machines.machine(node).disk();
        disk.capacity(Some(disk.bytes().len() as u64));
    }
    let (status, _) = cluster.ask(0, Method::POST, "/orders", ORDER).await;
    assert_eq!(
        status, 503,
        "node 0 should refuse: all other disks are full"
    );
}
