//! Criterion "restart and snapshots": snapshots keep the log short without losing any state.

use http::Method;
use tokio::time::{Duration, sleep};

use super::check;
use super::cluster::{LIMIT, Leaders, TestCluster, check_kept, id_of};

#[tokio::test(start_paused = true)]
async fn snapshot_and_rest_are_the_whole_at_every_point() {
    let mut cluster = TestCluster::with(3, 1, |_, config| config.snapshot_threshold = 7);
    let id = id_of(&cluster.create(cluster.leader().await, "asked").await);
    let path = format!("/api/products/{id}");
    cluster.set_price(0, &id, 16_777_217).await;
    cluster
        .ask(
            0,
            Method::PUT,
            &format!("{path}/stock"),
            None,
            r#"{"stock": 70000}"#,
        )
        .await;
    cluster.agreement().await;
    let first = cluster.get(0, &path).await;
    let mut created = Vec::new();
    for n in 0..12 {
        let name = format!("product {n}");
        while cluster.create(n % 3, &name).await.0 != 201 {
            sleep(Duration::from_millis(20)).await;
        }
        created.push(name);
        let node = (n * 2) % 3;
        cluster.machines.kill(node, n as u64);
        cluster.machines.start(node);
        cluster.leader().await;
        let (_, names) = cluster.agreement().await;
        let done = "GET of a product whose price and stock were set, after snapshots and a restart";
        testbed::check_eq(
            done,
            &cluster.get(node, &path).await,
            &first,
            "A snapshot must hold the whole state, including the price and the stock of every product. (1.6)",
        );
        let mut all = names.clone();
        all.dedup();
        let done = format!(
            "the list of products after {} creations and restarts",
            n + 1
        );
        check(
            all == created,
            &done,
            &names,
            &format!(
                "{created:?}, since the snapshot and the later entries give the whole history"
            ),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn the_log_stays_short_and_its_leader_in_office() {
    let mut cluster = TestCluster::with(3, 1, |_, config| config.snapshot_threshold = 20);
    let leader = cluster.leader().await;
    let before = cluster.leaders();
    for n in 0..110 {
        // Neither a follower that is down nor one that restarts often may keep a log from being
        // shortened.
        if n == 30 {
            cluster.machines.kill((leader + 1) % 3, 1);
        }
        if n % 15 == 14 {
            cluster.restart((leader + 2) % 3);
        }
        let answer = cluster.create(leader, &format!("product {n}")).await;
        check(
            answer.0 == 201,
            "POST /api/products while snapshots are taken",
            &answer,
            "201, since a majority is running",
        );
    }
    sleep(Duration::from_millis(200)).await;
    for node in 0..3 {
        let entries = cluster.log_size(node);
        let done = format!(
            "log_size_entries of node {} after 110 events, threshold 20",
            node + 1
        );
        check(
            entries <= 60,
            &done,
            &entries,
            "at most 60, since snapshots must keep the log from growing much beyond twice the threshold (1.6)",
        );
    }
    let leaders = cluster.leaders();
    check(
        leaders == before,
        "the leader after five snapshots",
        &Leaders(&leaders),
        &format!(
            "{:?}, since a snapshot does not end a leader's term (1.6)",
            Leaders(&before)
        ),
    );
}

#[tokio::test(start_paused = true)]
async fn a_node_that_is_far_behind_gets_the_snapshot() {
    // Node 1 leads, and is the only one that takes a snapshot.
    let mut cluster = TestCluster::with(3, 1, |node, config| {
        config.election_timeout_ms = [300, 1_000, 1_000][node];
        config.snapshot_threshold = [35, 1_000, 1_000][node];
        config.max_payload_entries = 1;
    });
    let leader = cluster.leader().await;
    let away = cluster.others(leader)[0];
    cluster.machines.kill(away, 1);
    // Each of these control characters takes 6 bytes in JSON. With the remembered answers, the
    // snapshot then exceeds 2 MB, the default body limit of many servers.
    let long = "\u{1}".repeat(10_000);
    for n in 0..4 {
        let created = cluster.create(leader, &format!("{n} {long}")).await;
        if created.0 != 201 {
            // Refusing a long name is a mistake, but the tests of section 1.8 already grade it.
            return;
        }
        for price in 2..10 {
            let changed = cluster.set_price(leader, &id_of(&created), price).await;
            let expected = "200, since a majority is running";
            check(changed.0 == 200, "PUT …/price", &changed.0, expected);
        }
    }
    cluster.machines.start(away);
    let index = |node: usize| {
        cluster
            .metrics(node)
            .map(|metrics| metrics.last_applied_index)
    };
    let took = cluster.until(
        "a node that was down gets a snapshot of more than 2 MB (1.6) and all later entries",
        async |_| index(away) == index(leader),
    );
    let took = took.await;
    let done = "the time until a node that was down has all events";
    check(
        took <= LIMIT,
        done,
        &took,
        "at most 2 s, since a node that comes back must catch up within that time (1.4)",
    );
    cluster.restart(away);
    let lists = async |cluster: &TestCluster| cluster.get(away, "/api/products").await.0 == 200;
    cluster
        .until("that node answers after another restart", lists)
        .await;
    let names = cluster.names(away).await.len();
    let done = "the number of products at that node";
    check(names == 4, done, &names, "4, since 4 were created");
}

#[tokio::test(start_paused = true)]
async fn a_snapshot_from_the_leader_survives_a_restart() {
    // Node 1 leads, and is the only one that takes a snapshot.
    let mut cluster = TestCluster::with(3, 1, |node, config| {
        config.election_timeout_ms = [300, 1_000, 1_000][node];
        config.snapshot_threshold = [10, 1_000, 1_000][node];
    });
    let leader = cluster.leader().await;
    let away = cluster.others(leader)[0];
    cluster.machines.kill(away, 1);
    for n in 0..14 {
        cluster.create(leader, &format!("product {n}")).await;
    }
    cluster.machines.start(away);
    let (_, before) = cluster.agreement().await;
    let had = cluster.log_size(away);
    // Cut the node off, so that after the restart it has only what it stored.
    cluster.machines.part(&[away], &cluster.others(away));
    cluster.machines.kill(away, 1);
    cluster.machines.start(away);
    sleep(Duration::from_millis(100)).await;
    let entries = cluster.log_size(away);
    let done =
        "log_size_entries of a node that got a snapshot and later entries, after its restart";
    let expected = format!("{had}, since a node restarts with the log that it had before (1.6)");
    check(entries > 0 || had == 0, done, &entries, &expected);
    cluster.machines.network().heal();
    let (_, after) = cluster.agreement().await;
    let done = "the list of products after that restart";
    check(
        after == before,
        done,
        &after,
        &format!("{before:?}, the same as before the restart (1.6)"),
    );
}

#[tokio::test(start_paused = true)]
async fn a_follower_that_has_the_snapshot_votes_and_leads_like_any_other() {
    let mut cluster = TestCluster::with(3, 1, |_, config| config.snapshot_threshold = 5);
    let id = id_of(&cluster.create(cluster.leader().await, "tea").await);
    for price in 2..8 {
        let leader = cluster.leader().await;
        let written = cluster.set_price(leader, &id, price).await;
        check(
            written.0 == 200,
            "PUT …/price",
            &written,
            "200, since a majority is running",
        );
        cluster.machines.kill(leader, price);
        let next = cluster.leader().await;
        let read = cluster.price(next, &id).await;
        let done = format!(
            "the price at the next leader after the old one acknowledged price {price} and crashed, \
             with a snapshot every 5 entries"
        );
        check(
            read == Some(price as f64),
            &done,
            &read,
            &format!(
                "{price}, since an acknowledged change must survive snapshots and a change of leader (1.6)"
            ),
        );
        cluster.machines.start(leader);
        cluster.agreement().await;
    }
}

/// Lets a new leader overwrite the last eight entries of the old one, and returns the old one.
async fn overwrite_entries(cluster: &TestCluster) -> usize {
    let old = cluster.leader().await;
    let others = cluster.others(old);
    cluster.machines.part(&[old], &others);
    let lonely: Vec<_> = (0..8)
        .map(|n| tokio::spawn(cluster.create(old, &format!("overwritten {n}"))))
        .collect();
    sleep(Duration::from_millis(100)).await;
    cluster
        .until("another node leads", async |cluster| {
            cluster.leaders().iter().any(|(_, node)| *node != old)
        })
        .await;
    // Cancel the eight requests so that they are not retried, which keeps the new leader's log
    // shorter.
    lonely.iter().for_each(tokio::task::JoinHandle::abort);
    cluster.machines.network().heal();
    cluster.agreement().await;
    sleep(Duration::from_millis(200)).await;
    old
}

#[tokio::test(start_paused = true)]
async fn overwritten_entries_cost_no_acknowledged_product() {
    let mut cluster = TestCluster::new(3).await;
    let old = overwrite_entries(&cluster).await;
    let new = cluster.leader().await;
    let third = cluster.nodes().find(|node| ![old, new].contains(node));
    cluster.isolate(third.expect("there are three nodes"));
    let confirmed = cluster.create_many(new, 0..1).await;
    // If the restart brings the overwritten entries back, the old leader's log ends in an old term,
    // and it votes for the node that lacks the product.
    cluster.machines.kill(new, 1);
    if new != old {
        cluster.machines.kill(old, 1);
    }
    cluster.machines.start(old);
    cluster.machines.network().heal();
    let after = "a restart of the old leader, whose last eight entries were overwritten";
    check_kept(&confirmed, &cluster.acknowledged().await, after);
}

#[tokio::test(start_paused = true)]
async fn overwritten_entries_do_not_come_back_after_a_restart() {
    let mut cluster = TestCluster::new(3).await;
    let old = overwrite_entries(&cluster).await;
    cluster.isolate(old);
    let state = |cluster: &TestCluster| {
        cluster
            .metrics(old)
            .map(|it| (it.current_term, it.log_size_entries))
    };
    let before = state(&cluster);
    cluster.machines.kill(old, 1);
    cluster.machines.start(old);
    sleep(Duration::from_millis(10)).await;
    let after = state(&cluster);
    let done = "current_term and log_size_entries after a restart of an old leader whose last eight entries were overwritten";
    let expected = format!("{before:?}, since a node restarts with the same term and log (1.6)");
    check(after == before, done, &after, &expected);
}

#[tokio::test(start_paused = true)]
async fn a_request_holds_at_most_max_payload_entries() {
    let mut cluster = TestCluster::with(3, 1, |_, config| config.max_payload_entries = 3);
    let leader = cluster.leader().await;
    cluster.machines.kill((leader + 1) % 3, 1);
    let names = cluster.create_many(leader, 0..10).await;
    cluster.machines.start((leader + 1) % 3);
    cluster.agreement().await;
    // The wire format is up to the submission, so count the product names that appear in each body.
    for body in cluster.probe.take_bodies() {
        let text = String::from_utf8_lossy(&body);
        let entries = names.iter().filter(|name| text.contains(*name)).count();
        let done = "the number of events in one request between nodes";
        check(
            entries <= 3,
            done,
            &entries,
            "at most `max_payload_entries`, here 3 (1.6)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_stops_when_its_run_is_dropped() {
    let mut cluster = TestCluster::new(3).await;
    let _clones: Vec<_> = (0..3)
        .map(|node| cluster.machines.node(node).cloned())
        .collect();
    (0..3).for_each(|node| cluster.machines.kill(node, 1));
    sleep(Duration::from_millis(10)).await;
    cluster.probe.take_bodies();
    sleep(LIMIT).await;
    let done = "the number of requests that the nodes sent after the futures of `run` were dropped";
    testbed::check_eq(
        done,
        cluster.probe.take_bodies().len(),
        0,
        "A node must send no more requests after the future returned by `run` is dropped. (1.2)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_node_outlasts_a_disk_that_breaks_during_a_snapshot() {
    let cluster = TestCluster::with(3, 1, |_, config| config.snapshot_threshold = 6);
    let old = cluster.leader().await;
    let store = cluster.machines.machine(old).store();
    cluster.probe.stall_background_commits(true);
    // Paused time does not advance by itself while a blocking task runs.
    let clock = tokio::spawn(async {
        loop {
            tokio::time::advance(Duration::from_millis(1)).await;
        }
    });
    cluster.create_many(old, 0..6).await;
    store.fill_up(true);
    cluster.probe.fail_reads(true);
    tokio::spawn(cluster.create(old, "on a broken disk"));
    sleep(Duration::from_millis(30)).await;
    clock.abort();
    cluster.probe.stall_background_commits(false);
    sleep(Duration::from_millis(200)).await;
    cluster.isolate(old);
    store.fill_up(false);
    cluster.probe.fail_reads(false);
    let new = cluster.leader().await;
    cluster.create_many(new, 6..20).await;
    cluster.machines.network().heal();
    let what =
        "a node whose disk could neither be written nor read for 0.2 s takes part again (1.2, 1.3)";
    let has_all =
        async |cluster: &TestCluster| cluster.names(old).await == cluster.names(new).await;
    cluster.until(what, has_all).await;
}
