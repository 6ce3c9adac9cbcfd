//! What clients hear while nodes fail.

use tokio::time::{Duration, sleep};

use super::cluster::TestCluster;

/// Section 1.4.
#[test_kit::test(start_paused = true)]
async fn a_majority_starts_without_the_other_node() {
    for absent in 0..3 {
        let mut cluster = TestCluster::start(3, |_, _| {});
        cluster.machines.kill(absent, 1);
        sleep(Duration::from_secs(5)).await;
        assert!(
            cluster.has_leader().await,
            "two of three nodes should elect a leader, although node {} has never run",
            absent + 1
        );
    }
}

/// Section 1.8, hint 3.
#[test_kit::test(start_paused = true)]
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

/// Section 1.8, hint 6.
#[test_kit::test(start_paused = true)]
async fn a_leader_that_hears_no_replies_steps_down() {
    let cluster = TestCluster::new(3).await;
    let old = cluster.wait_for_leader().await;
    let others = cluster.others(old);
    let address = |node| cluster.machines.machine(node).address();
    for &other in &others {
        cluster.machines.network().cut(address(other), address(old));
    }
    sleep(Duration::from_secs(2)).await;
    assert_eq!(
        cluster.create(others[0], "tea").await.0,
        201,
        "the leader's heartbeats get out, but no replies get in: it should step down, so that the \
         others elect a leader that can commit"
    );
}

/// Section 1.8, hint 4.
#[test_kit::test(start_paused = true)]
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

/// Section 1.8, hint 4.
#[test_kit::test(start_paused = true)]
async fn a_forwarded_write_stays_in_doubt() {
    #[derive(PartialEq)]
    enum Fault {
        StepDown,
        Crash,
        Restart,
    }
    for (fault, description) in [
        (Fault::StepDown, "steps down"),
        (Fault::Crash, "crashes"),
        (Fault::Restart, "restarts"),
    ] {
        let mut cluster = TestCluster::new(5).await;
        let leader = cluster.wait_for_leader().await;
        let others = cluster.others(leader);
        cluster.add(leader, "tea").await;
        sleep(Duration::from_millis(200)).await;
        for &node in &others[1..] {
            cluster.machines.kill(node, 1);
        }
        let client = tokio::spawn(cluster.create(others[0], "coffee"));
        sleep(Duration::from_millis(100)).await;
        match fault {
            Fault::StepDown => {}
            Fault::Crash => cluster.machines.kill(leader, 1),
            Fault::Restart => cluster.restart(&[leader]),
        }
        let (status, _) = client.await.expect("a request does not panic");

        // Only a node that has the entry can win an election.
        if fault == Fault::Crash {
            cluster.machines.start(leader);
        }
        cluster.machines.start(others[1]);
        sleep(Duration::from_secs(4)).await;
        let names = cluster.names(others[0]).await;
        assert!(
            status == 504 || names == ["tea"],
            "coffee was forwarded to a leader that appends it and then {description}, and got \
             {status}, but the list is {names:?}; expected 504, whatever later attempts say"
        );
    }
}

/// Section 1.8, hint 4.
#[test_kit::test(start_paused = true)]
async fn a_failed_commit_leaves_a_write_in_doubt() {
    // Node 1 leads, and is the first to stand for election again.
    let mut cluster = TestCluster::start(3, |node, config| {
        config.election_timeout_ms = [300, 1_500, 1_500][node];
        config.request_timeout_ms = 430;
    });
    let leader = cluster.wait_for_leader().await;
    cluster.add(leader, "tea").await;
    sleep(Duration::from_millis(200)).await;

    cluster.isolate(leader);
    cluster.fill_disks(&[leader], true);
    let (status, _) = cluster.create(leader, "coffee").await;

    cluster.fill_disks(&[leader], false);
    // After this restart, the store has the commit that failed.
    cluster.restart(&[leader]);
    cluster.machines.network().heal();
    sleep(Duration::from_secs(5)).await;
    let names = cluster.names(leader).await;
    assert!(
        status == 504 || names == ["tea"],
        "coffee got {status}, but the list is {names:?}; expected 504, since a commit that has \
         failed may be on the disk"
    );
}

/// Section 1.4, hint 2.
#[test_kit::test(start_paused = true)]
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

/// Section 1.4, hint 9.
#[test_kit::test(start_paused = true)]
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

/// Section 1.3, hint 8.
#[test_kit::test(start_paused = true)]
async fn overwritten_entries_leave_the_store_too() {
    let mut cluster = TestCluster::new(3).await;
    let old = cluster.wait_for_leader().await;
    cluster.add(old, "tea").await;
    cluster.isolate(old);
    let clients: Vec<_> = (0..8)
        .map(|_| tokio::spawn(cluster.create(old, "cocoa")))
        .collect();
    let new = cluster.wait_for_leader_among(&cluster.others(old)).await;
    clients.iter().for_each(tokio::task::JoinHandle::abort);
    cluster.machines.network().heal();
    sleep(Duration::from_secs(2)).await;

    // Only the old and the new leader have coffee.
    let third = (0..3)
        .find(|node| ![old, new].contains(node))
        .expect("there are three nodes");
    cluster.isolate(third);
    let (status, _) = cluster.create(new, "coffee").await;
    cluster.machines.kill(new, 1);
    cluster.restart(&[old]);
    cluster.machines.network().heal();
    sleep(Duration::from_secs(5)).await;
    let names = cluster.names(third).await;
    assert!(
        status != 201 || names.contains(&"coffee".to_owned()),
        "coffee was created, but the list is {names:?}. Overwritten entries must be removed from \
         the store too. If they come back after a restart, the node's log ends in an old term, and \
         it votes for a candidate that lacks coffee."
    );
}
