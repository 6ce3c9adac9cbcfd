//! What clients hear while nodes fail.

use tokio::time::{Duration, sleep};

use super::cluster::TestCluster;

/// Section 1.8.
#[tokio::test(start_paused = true)]
async fn a_forwarded_request_finds_the_next_leader() {
    let cluster = TestCluster::new(3).await;
    let leader = cluster.wait_for_leader().await;
    let others = cluster.others(leader);
    cluster.add(leader, "tea").await;
    cluster.machines.part(&[leader], &others);
    assert_eq!(
        cluster.create(others[0], "coffee").await.0,
        201,
        "the follower should give up on the silent leader, and pass the request to the next one"
    );
}

/// Section 1.8.
#[tokio::test(start_paused = true)]
async fn a_write_in_doubt_is_not_reported_as_refused() {
    let mut cluster = TestCluster::new(3).await;
    let leader = cluster.wait_for_leader().await;
    let others = cluster.others(leader);
    cluster.add(leader, "tea").await;
    sleep(Duration::from_secs(1)).await;
    cluster.machines.kill(others[0], 1);
    cluster.machines.kill(others[1], 1);
    let (status, _) = cluster.create(leader, "coffee").await;
    assert!(
        matches!(status, 503 | 504),
        "a leader without followers should answer 503 or 504; got {status}"
    );

    // The old leader has the longer log, so only it can win an election.
    cluster.machines.start(others[0]);
    sleep(Duration::from_secs(2)).await;
    cluster.add(leader, "cocoa").await;
    let names = cluster.names(leader).await;
    assert!(
        status == 504 || names == ["tea", "cocoa"],
        "coffee was refused with 503, but the list is {names:?}; expected 504 for an event that \
         may still be committed"
    );
}

/// Section 1.4.
#[tokio::test(start_paused = true)]
async fn a_follower_catches_up_after_a_lost_request() {
    let cluster = TestCluster::new(3).await;
    let leader = cluster.wait_for_leader().await;
    let follower = cluster.others(leader)[0];
    cluster.add(leader, "tea").await;
    cluster.machines.part(&[leader], &[follower]);
    cluster.add(leader, "coffee").await;
    sleep(Duration::from_millis(100)).await;
    cluster.machines.network().heal();
    sleep(Duration::from_secs(2)).await;
    assert_eq!(
        cluster.names(follower).await,
        ["tea", "coffee"],
        "all lists should be equal 2 s after the partition heals, although a reply never came"
    );
}

/// Section 1.4.
#[tokio::test(start_paused = true)]
async fn the_longer_log_and_the_later_term_find_a_leader() {
    let mut cluster = TestCluster::new(3).await;
    let old = cluster.wait_for_leader().await;
    cluster.add(old, "tea").await;
    cluster.set_distance(Duration::from_millis(20));
    sleep(Duration::from_millis(200)).await;
    cluster.isolate(old);
    let client = tokio::spawn(cluster.create(old, "coffee"));

    // The next leader crashes before its voter has an entry of the new term.
    let new = cluster.wait_for_leader_among(&cluster.others(old)).await;
    cluster.isolate(new);
    cluster.machines.kill(new, 1);
    client.abort();
    cluster.restart(&[old]);
    sleep(Duration::from_millis(40)).await;
    cluster.machines.network().heal();
    sleep(Duration::from_secs(10)).await;
    assert!(
        cluster.has_leader().await,
        "two nodes should elect a leader, although one has the longer log and the other the later \
         term: a node adopts a newer term from any answer"
    );
}
