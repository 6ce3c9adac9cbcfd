//! What the engineer on call sees.

use http::Method;
use node_kit::Network;

use super::node::{A, B, TestNode, ask, wait};

/// Section 1.6.
#[test_kit::test(start_paused = true)]
async fn a_silent_leader_causes_lag_and_an_idle_one_does_not() {
    let network = Network::new(1);
    let mut leader = TestNode::new(&network, A, None).await;
    let follower = TestNode::new(&network, B, Some(A)).await;
    leader.put(1..=3).await;
    wait(60).await;
    let lag = follower.manager.get_health().await.lag_seconds;
    assert_eq!(lag, 0.0, "the lag should be 0: no change is missing");

    leader.machine.kill(0);
    wait(30).await;
    let lag = follower.manager.get_health().await.lag_seconds;
    assert!(
        (28.0..32.0).contains(&lag),
        "the lag is {lag} s; expected about 30 s, the time since the leader's last answer"
    );
    let (status, _) = ask(&network, B, Method::GET, "/health", "").await;
    assert_eq!(
        status, 503,
        "`/health` should answer 503: a follower whose requests fail is not healthy"
    );
}

/// Section 1.8.
#[test_kit::test(start_paused = true)]
async fn the_leader_reports_what_a_dead_follower_lacks() {
    let network = Network::new(1);
    let leader = TestNode::new(&network, A, None).await;
    let mut follower = TestNode::new(&network, B, Some(A)).await;
    leader.put(1..=3).await;
    wait(5).await;
    follower.machine.kill(0);
    leader.put(4..=5).await;

    let (_, text) = ask(&network, A, Method::GET, "/metrics", "").await;
    let pending = text
        .lines()
        .find(|line| line.starts_with("prkdb_replication_changes_pending{"))
        .and_then(|line| {
            let (_, value) = line.split_once('}')?;
            value.split_whitespace().next()?.parse().ok()
        });
    assert_eq!(
        pending,
        Some(2.0),
        "`changes_pending` should be 2, since the follower has confirmed 3 of 5 changes:\n{text}"
    );
}
