//! Criterion "lag": monitoring shows how far a follower is behind.

use std::sync::Arc;

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};
use tokio::time::{Duration, Instant, sleep};

use super::following::{Answer, Call, compare_health};
use super::leading::{self, After, compare_leaders};
use super::nodes::{DEFAULT_LIMIT, FOLLOWER, LEADER, Nodes, Order, address, config};
use super::{asking, check};
use crate::{PrkDb, ReplicaNode, ReplicationManager};

async fn lag(nodes: &Nodes) -> f64 {
    nodes.node(FOLLOWER).manager.get_health().await.lag_seconds
}

async fn drift(nodes: &Nodes) -> u64 {
    nodes.node(LEADER).manager.get_health().await.outbox_drift
}

#[tokio::test(start_paused = true)]
async fn the_lag_is_0_when_idle_and_grows_without_a_leader() {
    let mut nodes = Nodes::new(2);
    nodes.put_all(0..10).await;
    an_idle_follower_is_healthy(&nodes).await;

    nodes.kill(LEADER);
    a_follower_without_a_leader_is_unhealthy(&nodes).await;

    nodes.machines.start(LEADER);
    let has_recovered = async |nodes: &Nodes| {
        let (status, _) = nodes.get(FOLLOWER, "/health").await;
        status == 200 && lag(nodes).await == 0.0
    };
    nodes
        .until("a healthy follower with a lag of 0", has_recovered)
        .await;
}

async fn an_idle_follower_is_healthy(nodes: &Nodes) {
    sleep(Duration::from_secs(100)).await;
    let idle = lag(nodes).await;
    check(
        idle == 0.0,
        "lag_seconds after 100 s without a change",
        &idle,
        "0.0, because no change is missing (1.6)",
    );

    let (status, health) = nodes.get(FOLLOWER, "/health").await;
    let now = std::time::UNIX_EPOCH
        .elapsed()
        .unwrap_or_default()
        .as_secs() as i64;
    let times = [
        health["last_sync"].as_i64().unwrap_or(0),
        nodes.state(FOLLOWER).await.last_sync_ts,
    ];
    // The margin allows for a solution that adds the simulated time to the real one.
    check(
        times.iter().all(|time| time.abs_diff(now) < 1_000),
        "last_sync and last_sync_ts",
        &times,
        &format!("about {now}, the Unix time in seconds (1.2)"),
    );
    check(
        status == 200,
        "GET /health of a follower",
        &(status, health),
        "status 200, because the follower's requests succeed (1.6)",
    );
}

async fn a_follower_without_a_leader_is_unhealthy(nodes: &Nodes) {
    sleep(Duration::from_secs(30)).await;
    let gone = lag(nodes).await;
    check(
        (28.0..=31.5).contains(&gone),
        "lag_seconds 30 s after the leader was killed",
        &gone,
        "about 30, because the lag is the time since the last answer while the leader is silent \
         (1.6)",
    );

    let (status, health) = nodes.get(FOLLOWER, "/health").await;
    let error = health["error"].as_str().unwrap_or_default();
    check(
        status == 503 && !error.is_empty(),
        "GET /health of a follower without a leader",
        &(status, &health),
        "status 503 and an error, because the follower's requests fail (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn the_lag_is_the_age_of_what_is_missing() {
    let mut nodes = Nodes::new(2);
    nodes.kill(FOLLOWER);
    let made = Instant::now();
    nodes.put_all(0..600).await;
    sleep(Duration::from_secs(40)).await;
    nodes.put_all(600..700).await;

    // A slow network lets the test see the follower in the middle of the older changes.
    let slow = Duration::from_millis(500);
    nodes.machines.network().delay(slow..slow);
    nodes.machines.start(FOLLOWER);
    let applied = nodes.until("300 applied changes at the follower", async |nodes| {
        nodes.state(FOLLOWER).await.changes_applied >= 300
    });
    applied.await;
    let behind = lag(&nodes).await;
    // The age that the leader has sent may be one answer old.
    let age = made.elapsed().as_secs_f64();
    check(
        (38.0..age + 2.0).contains(&behind),
        &format!("lag_seconds while changes are missing that were made {age:.0} s ago"),
        &behind,
        &format!("about {age:.0}, because the lag is the age of the oldest missing change (1.6)"),
    );

    nodes.machines.part(&[LEADER], &[FOLLOWER]);
    sleep(Duration::from_secs(10)).await;
    let silent = lag(&nodes).await;
    check(
        silent >= 9.0,
        "lag_seconds after 10 s without an answer",
        &silent,
        "about 10 or more, because the lag keeps growing while the leader is silent (1.6)",
    );

    nodes.machines.network().heal();
    nodes.until_equal(FOLLOWER, 0..700).await;
    sleep(Duration::from_secs(2)).await;
    let idle = lag(&nodes).await;
    check(
        idle == 0.0,
        "lag_seconds of a follower that has all changes",
        &idle,
        "0.0, because no change is missing (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn the_leader_sees_who_is_behind() {
    a_dead_follower_counts().await;
    a_configured_follower_counts_before_its_first_request().await;
}

async fn a_dead_follower_counts() {
    let mut nodes = Nodes::new(3);
    nodes.put_all(0..10).await;
    sleep(Duration::from_secs(3)).await;
    let even = drift(&nodes).await;
    check(
        even == 0,
        "outbox_drift when both followers have all changes",
        &even,
        "0, because both followers have confirmed every change (1.6)",
    );

    nodes.kill(2);
    nodes.put_all(10..60).await;
    sleep(Duration::from_secs(3)).await;
    let behind = drift(&nodes).await;
    check(
        behind == 50,
        "outbox_drift 50 changes after one follower was killed",
        &behind,
        "50, because that follower has not confirmed those changes, and a dead follower still \
         counts (1.6)",
    );

    nodes.machines.start(2);
    sleep(Duration::from_secs(3)).await;
    let even = drift(&nodes).await;
    check(
        even == 0,
        "outbox_drift 3 s after that follower restarted",
        &even,
        "0, because the follower has caught up (1.6)",
    );
}

async fn a_configured_follower_counts_before_its_first_request() {
    let db = Arc::new(
        PrkDb::builder()
            .register_collection::<Order>()
            .build()
            .expect("`build` should succeed with a new store"),
    );
    let mut config = config(0, None);
    config.followers = vec![ReplicaNode {
        id: "late".to_owned(),
        address: address(9),
    }];
    let manager = ReplicationManager::new(db.clone(), config);

    for id in 0..5 {
        let item = "tea".to_owned();
        let put = db.collection().put(Order { id, item }).await;
        check(
            put.is_ok(),
            "put at a leader",
            &put,
            "Ok, because the leader's store is in memory and cannot fail",
        );
    }

    let behind = manager.get_health().await.outbox_drift;
    let action = "outbox_drift when a follower of the configuration has never sent a request";
    check(
        behind == 5,
        action,
        &behind,
        "5, because a configured follower lacks every change until its first request (1.6)",
    );
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let answers = select(vec![Answer::Right, Answer::Nothing]);
    let call = prop_oneof![
        2 => select(vec![1, 120]).prop_map(Call::Put),
        2 => answers.prop_map(Call::Answers),
        5 => (1..8_usize).prop_map(Call::Requests),
    ];
    vec(call, 1..15)
}

#[test]
fn a_follower_is_as_far_behind_as_that_of_the_reference() {
    testbed::compare("lag", 9, calls, compare_health);
    // Here the leader also answers late, with errors, and with snapshots.
    testbed::compare("health", 15, asking::calls_with_snapshots, compare_health);
}

fn requests() -> BoxedStrategy<Vec<leading::Call>> {
    use leading::Call;
    let after = prop_oneof![
        1 => Just(After::Nothing),
        6 => (0..12_u64).prop_map(After::BeforeLast),
        1 => Just(After::OtherFeed),
    ];
    let follower = select(vec!["expected", "one", "other"]);
    let call = prop_oneof![
        3 => (1..6_u64).prop_map(Call::Put),
        6 => (after, follower).prop_map(|(after, follower)| Call::GetChanges {
            after,
            limit: 100,
            follower,
        }),
        4 => Just(Call::Drift),
        2 => Just(Call::Wait { seconds: 100_000 }),
    ];
    vec(call, 1..20)
}

#[test]
fn a_leader_counts_what_its_followers_lack() {
    testbed::compare("drift", 45, requests, |calls| {
        // The number of calls serves as a random choice of the leader's settings.
        let limit = [4, DEFAULT_LIMIT][calls.len() % 2];
        let configured: &[&str] = match calls.len() % 3 {
            2 => &[],
            _ => &["expected"],
        };
        compare_leaders(calls, limit, configured)
    });
}
