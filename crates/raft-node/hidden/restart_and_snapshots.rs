//! Criterion "restart and snapshots": snapshots keep the log short without losing any state.

use http::Method;
use serde_json::Value;
use testbed::{check_eq, ms};
use tokio::time::sleep;

use super::answer::THROWAWAY;
use super::check;
use super::checks::{check_in_time, check_kept, check_served};
use super::cluster::{Answer, LIMIT, Leaders, TestCluster, id_of};

/// The smallest whole number that an `f32` cannot hold.
const PRICE_BEYOND_F32: u64 = (1 << 24) + 1;

#[tokio::test(start_paused = true)]
async fn snapshot_and_rest_are_the_whole_at_every_point() {
    let mut cluster = TestCluster::with_snapshot_threshold(7);
    let path = create_product_with_large_values(&cluster).await;
    let first = cluster.get(0, &path).await;

    let mut created = Vec::new();
    for n in 0..12 {
        let name = format!("product {n}");
        cluster
            .until("a product is created", async |cluster| {
                let node = cluster.latest_leader().unwrap_or(0);
                cluster.create(node, &name).await.status() == 201
            })
            .await;
        created.push(name);
        created.sort();

        let node = (n * 2) % 3;
        cluster.machines.kill(node, n as u64);
        cluster.machines.start(node);
        cluster.leader().await;
        let (_, names) = cluster.agreement().await;
        let action =
            "GET of a product whose price and stock were set, after snapshots and a restart";
        check_eq(
            action,
            &cluster.get(node, &path).await,
            &first,
            "A snapshot must hold the whole state, including the price and the stock of every \
             product. (1.6)",
        );

        // The retries above have no key, so each of them may have created a product.
        let mut distinct = names.clone();
        distinct.dedup();
        let action = format!(
            "the list of products after {} creations and restarts",
            n + 1
        );
        check(
            distinct == created,
            &action,
            &names,
            &format!(
                "{created:?}, since the snapshot and the later entries give the whole history"
            ),
        );
    }
}

/// Creates a product whose price and stock a snapshot with narrow types would change, and returns
/// its path once all nodes have it.
async fn create_product_with_large_values(cluster: &TestCluster) -> String {
    let leader = cluster.leader().await;
    let id = id_of(&cluster.create(leader, THROWAWAY).await);
    let path = format!("/api/products/{id}");
    cluster.set_price(leader, &id, PRICE_BEYOND_F32).await;
    let stock = format!("{path}/stock");
    let beyond_u16 = r#"{"stock": 70000}"#;
    cluster
        .ask(leader, Method::PUT, &stock, None, beyond_u16)
        .await;
    cluster.agreement().await;
    path
}

/// Checks that a node takes snapshots at all, since one that keeps its whole log loses nothing.
async fn check_snapshots_are_taken() {
    let cluster = TestCluster::with_snapshot_threshold(20);
    let leader = cluster.leader().await;
    cluster.create_in_turn(leader, 5).await;
    let early = cluster.log_size(leader);
    cluster.create_in_turn(leader, 60).await;
    sleep(ms(200)).await;
    let late = cluster.log_size(leader);
    check(
        early > 0 && late <= 60,
        "log_size_entries of a leader after 5 and after 65 events, threshold 20",
        &[early, late],
        "more than 0, and then at most 60, since a snapshot replaces the applied entries (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn the_log_stays_short_and_its_leader_in_office() {
    check_snapshots_are_taken().await;
    let mut cluster = TestCluster::with_snapshot_threshold(20);
    let leader = cluster.leader().await;
    let before = cluster.leaders();
    for n in 0..110 {
        // Neither a follower that is down nor one that restarts often may keep a log from being
        // shortened.
        if n == 30 {
            cluster.crash((leader + 1) % 3);
        }
        if n % 15 == 14 {
            cluster.restart((leader + 2) % 3);
        }
        let answer = cluster.create(leader, &format!("product {n}")).await;
        check_served("POST /api/products while snapshots are taken", &answer, 201);
    }

    sleep(ms(200)).await;
    for node in 0..3 {
        let entries = cluster.log_size(node);
        let action = format!(
            "log_size_entries of node {} after 110 events, threshold 20",
            node + 1
        );
        check(
            entries <= 60,
            &action,
            &entries,
            "at most 60, since snapshots must keep the log from growing much beyond twice the \
             threshold (1.6)",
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
    let mut cluster = TestCluster::configured(3, |node, config| {
        config.election_timeout_ms = [300, 1_000, 1_000][node];
        config.snapshot_threshold = [35, 1_000, 1_000][node];
        config.max_payload_entries = 1;
    });
    let leader = cluster.leader().await;
    let away = cluster.others(leader)[0];
    cluster.crash(away);

    // Each of these control characters takes 6 bytes in JSON. With the remembered answers, the
    // snapshot then exceeds 2 MB, the default body limit of many servers.
    let long = "\u{1}".repeat(10_000);
    let mut last = String::new();
    for n in 0..4 {
        let created = cluster.create(leader, &format!("{n} {long}")).await;
        if created.status() != 201 {
            // Refusing a long name is a mistake, but the tests of section 1.8 already grade it.
            return;
        }
        last = id_of(&created);
        for price in 2..10 {
            let changed = cluster.set_price(leader, &last, price).await;
            check_served("PUT …/price", &Answer(changed.status(), Value::Null), 200);
        }
    }

    cluster.machines.start(away);
    let goal = "a node that was down gets a snapshot of more than 2 MB (1.6) and all later entries";
    let path = format!("/api/products/{last}");
    let has_all = async |cluster: &TestCluster| cluster.get(away, &path).await.price() == Some(9.0);
    let took = cluster.until(goal, has_all).await;
    let action = "the time until a node that was down has all events";
    check_in_time(action, took);

    cluster.restart(away);
    let goal = "that node has all events again after another restart";
    cluster.until(goal, has_all).await;
    let count = cluster.names(away).await.len();
    let action = "the number of products at that node";
    check(count == 4, action, &count, "4, since 4 were created");
}

#[tokio::test(start_paused = true)]
async fn a_snapshot_from_the_leader_survives_a_restart() {
    check_snapshots_are_taken().await;
    // Node 1 leads, and is the only one that takes a snapshot.
    let mut cluster = TestCluster::configured(3, |node, config| {
        config.election_timeout_ms = [300, 1_000, 1_000][node];
        config.snapshot_threshold = [10, 1_000, 1_000][node];
    });
    let leader = cluster.leader().await;
    let away = cluster.others(leader)[0];
    cluster.crash(away);
    cluster.create_in_turn(leader, 14).await;
    cluster.machines.start(away);
    let (_, before) = cluster.agreement().await;
    let entries_before = cluster.log_size(away);

    // Cut the node off, so that after the restart it has only what it stored.
    cluster.isolate(away);
    cluster.restart(away);
    sleep(ms(100)).await;
    let entries = cluster.log_size(away);
    let action =
        "log_size_entries of a node that got a snapshot and later entries, after its restart";
    let expected =
        format!("{entries_before}, since a node restarts with the log that it had before (1.6)");
    // The exact size is not compared: only a log that has become empty fails.
    check(
        entries > 0 || entries_before == 0,
        action,
        &entries,
        &expected,
    );

    cluster.heal();
    let (_, after) = cluster.agreement().await;
    let action = "the list of products after that restart";
    check(
        after == before,
        action,
        &after,
        &format!("{before:?}, the same as before the restart (1.6)"),
    );
}

#[tokio::test(start_paused = true)]
async fn a_follower_that_has_the_snapshot_votes_and_leads_like_any_other() {
    check_snapshots_are_taken().await;
    let mut cluster = TestCluster::with_snapshot_threshold(5);
    let id = id_of(&cluster.create(cluster.leader().await, "tea").await);
    for price in 2..8 {
        let leader = cluster.leader().await;
        let written = cluster.set_price(leader, &id, price).await;
        check_served("PUT …/price", &written, 200);

        cluster.machines.kill(leader, price);
        let next = cluster.leader().await;
        let read = cluster.price(next, &id).await;
        let action = format!(
            "the price at the next leader after the old one acknowledged price {price} and \
             crashed, with a snapshot every 5 entries"
        );
        check(
            read == Some(price as f64),
            &action,
            &read,
            &format!(
                "{price}, since an acknowledged change must survive snapshots and a change of \
                 leader (1.6)"
            ),
        );

        cluster.machines.start(leader);
        cluster.agreement().await;
    }
}

/// Lets a new leader overwrite the last eight entries of the old one, and returns the old one.
async fn overwrite_entries(cluster: &TestCluster) -> usize {
    let old = cluster.leader().await;
    cluster.isolate(old);
    let requests: Vec<_> = (0..8)
        .map(|n| tokio::spawn(cluster.create(old, &format!("overwritten {n}"))))
        .collect();
    sleep(ms(100)).await;
    cluster.successor_of(old).await;

    // Cancel the eight requests so that they are not retried, which keeps the new leader's log
    // shorter.
    requests.iter().for_each(tokio::task::JoinHandle::abort);
    cluster.heal();
    cluster.agreement().await;
    sleep(ms(200)).await;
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
    cluster.crash(new);
    if new != old {
        cluster.crash(old);
    }
    cluster.machines.start(old);
    cluster.heal();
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

    cluster.restart(old);
    sleep(ms(10)).await;
    let after = state(&cluster);
    let action = "current_term and log_size_entries after a restart of an old leader whose last \
        eight entries were overwritten";
    let expected = format!("{before:?}, since a node restarts with the same term and log (1.6)");
    check(after == before, action, &after, &expected);
}

#[tokio::test(start_paused = true)]
async fn a_request_holds_at_most_max_payload_entries() {
    let mut cluster = TestCluster::configured(3, |_, config| config.max_payload_entries = 3);
    let leader = cluster.leader().await;
    cluster.crash((leader + 1) % 3);
    let names = cluster.create_many(leader, 0..10).await;
    cluster.machines.start((leader + 1) % 3);
    cluster.agreement().await;

    // The wire format is up to the submission, so count the product names that appear in each body.
    for body in cluster.probe.take_bodies() {
        let text = String::from_utf8_lossy(&body);
        let entries = names.iter().filter(|name| text.contains(*name)).count();
        let action = "the number of events in one request between nodes";
        check(
            entries <= 3,
            action,
            &entries,
            "at most `max_payload_entries`, here 3 (1.6)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_stops_when_its_run_is_dropped() {
    let mut cluster = TestCluster::new(3).await;
    // Keep the nodes alive, so that a crash drops only the futures of `run`.
    let _clones: Vec<_> = (0..3)
        .map(|node| cluster.machines.node(node).cloned())
        .collect();
    for node in 0..3 {
        cluster.crash(node);
    }
    sleep(ms(10)).await;

    cluster.probe.take_bodies();
    sleep(LIMIT).await;
    let action =
        "the number of requests that the nodes sent after the futures of `run` were dropped";
    check_eq(
        action,
        cluster.probe.take_bodies().len(),
        0,
        "A node must send no more requests after the future returned by `run` is dropped. (1.2)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_node_outlasts_a_disk_that_breaks_during_a_snapshot() {
    let cluster = TestCluster::with_snapshot_threshold(6);
    let old = cluster.leader().await;
    let store = cluster.store(old);

    // A node that writes its snapshots on another thread is held up in the middle of one.
    cluster.probe.stall_background_commits(true);
    // Paused time does not advance by itself while a blocking task runs.
    let clock = tokio::spawn(async {
        loop {
            tokio::time::advance(ms(1)).await;
        }
    });
    cluster.create_many(old, 0..6).await;

    // The disk breaks. First a client's write fails, and then the snapshot does.
    store.fill_up(true);
    cluster.probe.fail_reads(true);
    tokio::spawn(cluster.create(old, "on a broken disk"));
    sleep(ms(30)).await;
    clock.abort();
    cluster.probe.stall_background_commits(false);
    sleep(ms(200)).await;

    // The disk works again, and the node falls so far behind that it needs a leader's snapshot.
    cluster.isolate(old);
    store.fill_up(false);
    cluster.probe.fail_reads(false);
    let new = cluster.leader().await;
    cluster.create_many(new, 6..20).await;

    cluster.heal();
    let what =
        "a node whose disk could neither be written nor read for 0.2 s takes part again (1.2, 1.3)";
    let has_all =
        async |cluster: &TestCluster| cluster.names(old).await == cluster.names(new).await;
    cluster.until(what, has_all).await;
}
