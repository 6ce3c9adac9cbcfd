//! Criterion "speed and metrics": clients do not wait for each other, and the metrics are right.

use http::Method;
use testbed::{check_eq, ms};
use tokio::time::{Duration, Instant, sleep};

use super::check;
use super::checks::check_served;
use super::cluster::{TestCluster, concurrently, id_of};
use crate::RaftMetrics;

/// The metrics that stay the same while a cluster is idle.
const EXACT_METRICS: [&str; 8] = [
    "current_term",
    "current_leader",
    "cluster_size",
    "healthy_nodes",
    "election_count",
    "log_size_entries",
    "last_applied_index",
    "commit_index",
];
/// The metrics that depend on time, and so are not compared between two requests.
const TIMING_METRICS: [&str; 4] = [
    "commit_latency_ms",
    "replication_lag_ms",
    "throughput_ops_per_sec",
    "last_election_duration_ms",
];

const CLUSTER_SIZE: &str = "a `cluster_size` of 3, since it counts all configured nodes, whether \
    or not they are running (1.2)";
const APPLIED: &str = "a `last_applied_index` of at most `commit_index`, since a node applies only \
    committed entries (1.9)";

#[tokio::test(start_paused = true)]
async fn a_hundred_writes_share_a_few_commits_and_a_hundred_reads_are_answered() {
    let cluster = TestCluster::new(3).await;
    let leader = cluster.leader().await;
    sleep(ms(200)).await;

    let store = cluster.store(leader).clone();
    let before = store.commits();
    let writes = (0..100).map(|n| cluster.create(leader, &format!("product {n}")));
    for answer in concurrently(writes.collect()).await {
        let action = "POST /api/products, one of 100 concurrent requests";
        check_served(action, &answer, 201);
    }
    let commits = store.commits() - before;
    let action = "commits to the leader's store for 100 concurrent creations";
    check(
        commits <= 4,
        action,
        &commits,
        "at most 4, since the leader must store concurrent requests together in a few calls of \
         `Store::commit` (1.9)",
    );

    let id = id_of(&cluster.create(leader, "tea").await);
    let reads = concurrently((0..100).map(|_| cluster.strong_read(leader, &id)).collect()).await;
    let refused = reads.iter().find(|read| read.status() != 200);
    let action = "the first of 100 concurrent strong reads that is refused";
    let expected = "none. A strong read only has to wait until a majority has answered a message \
        that the leader sent after the read began. (1.5, 1.10)";
    check(refused.is_none(), action, &refused, expected);
}

#[tokio::test(start_paused = true)]
async fn writes_wait_for_no_heartbeat_and_an_idle_leader_still_sends_heartbeats() {
    // Make heartbeats rare, to tell waiting for one apart from a short batching delay.
    let cluster = TestCluster::configured(3, |_, config| {
        config.heartbeat_interval_ms = 400;
        config.election_timeout_ms = 2_000;
    });
    let leader = cluster.leader().await;

    let mut total = Duration::ZERO;
    for n in 0..8 {
        // Let a heartbeat announce the last commit, so that only the new entry can trigger a
        // message.
        sleep(ms(1_000 + n)).await;
        let start = Instant::now();
        cluster.create(leader, &format!("product {n}")).await;
        total += start.elapsed();
    }
    let took = total / 8;
    let expected = "less than 50 ms: a message takes 1 ms, and a write does not wait for the next \
        heartbeat (1.4)";
    check(
        took < ms(50),
        "the average time of a creation, with `heartbeat_interval_ms` 400",
        &took,
        expected,
    );

    sleep(ms(100)).await;
    cluster.probe.take_bodies();
    sleep(Duration::from_secs(4)).await;
    let sent = cluster.probe.take_bodies().len();
    let action =
        "the number of requests between three idle nodes in 4 s, with `heartbeat_interval_ms` 400";
    let expected = "about 20 or more, since a leader must send each follower a message at least \
        once every `heartbeat_interval_ms` (1.2)";
    check(sent >= 16, action, &sent, expected);
}

#[tokio::test(start_paused = true)]
async fn the_metrics_say_how_the_cluster_is_doing() {
    a_new_node_is_in_term_0().await;

    let mut cluster = TestCluster::configured(3, |node, config| {
        config.node_reconnect_timeout_ms = 1_500;
        config.election_timeout_ms = [300, 700, 700][node];
    });
    let leader = cluster.leader().await;
    let away = cluster.others(leader)[0];

    for healthy in [3, 2] {
        cluster.create_in_turn(leader, 5).await;
        sleep(ms(100)).await;
        check_leader_metrics(&cluster, leader, healthy).await;
        check_follower_metrics(&cluster, leader, healthy);

        // The node still counts as healthy after 1 s, but not after 1.7 s, in the second round.
        cluster.crash(away);
        sleep(ms(1_000)).await;
        let action = "healthy_nodes 1 s later, with `node_reconnect_timeout_ms` 1,500";
        check_eq(
            action,
            cluster.metrics(leader).unwrap_or_default().healthy_nodes,
            healthy,
            "`healthy_nodes` counts the node itself and every peer that the node has heard from \
             within the last `node_reconnect_timeout_ms`, even if that peer has crashed since. \
             (1.9)",
        );
        sleep(ms(700)).await;
    }

    cluster.machines.start(away);
    cluster.agreement().await;
    metrics_follow_a_change_of_leader(&cluster, leader).await;
}

async fn a_new_node_is_in_term_0() {
    let cluster = TestCluster::configured(3, |_, _| {});
    sleep(ms(10)).await;
    check_eq(
        "current_term of a node that started with an empty store 10 ms ago",
        cluster.metrics(1).unwrap_or_default().current_term,
        0,
        "A new node has seen no term, and no election starts before the first timeout. (1.2, 1.10)",
    );
}

async fn check_leader_metrics(cluster: &TestCluster, leader: usize, healthy: u32) {
    let answer = cluster.get(leader, "/raft/metrics").await;
    let metrics = serde_json::from_value::<RaftMetrics>(answer.body().clone());
    check(
        metrics.is_ok(),
        "GET /raft/metrics",
        &answer,
        "RaftMetrics as JSON",
    );
    let metrics = metrics.unwrap_or_default();

    let action = format!("the leader's metrics with {healthy} of 3 nodes running");
    let expect = |holds, expected: &str| check(holds, &action, &metrics, expected);
    let id = leader as u32 + 1;
    expect(
        metrics.current_leader == Some(id),
        &format!("a `current_leader` of Some({id}), which is this node's own id (1.2)"),
    );
    expect(metrics.cluster_size == 3, CLUSTER_SIZE);
    expect(
        metrics.healthy_nodes == healthy,
        &format!(
            "`healthy_nodes` = {healthy}, since a node counts itself and the nodes that it has \
             heard from lately (1.9)"
        ),
    );
    expect(metrics.last_applied_index <= metrics.commit_index, APPLIED);
    expect(
        metrics.commit_index >= 5,
        "a `commit_index` of at least 5, since five products were just created (1.2)",
    );
    expect(
        (5..=metrics.commit_index).contains(&metrics.log_size_entries),
        "`log_size_entries` between 5 and `commit_index`, since the log holds five new events, and \
         all of its entries are committed (1.2)",
    );
    expect(
        (1..=metrics.current_term).contains(&metrics.election_count),
        "an `election_count` between 1 and `current_term`, since this node has won an election, \
         and each election starts a new term (1.2)",
    );
}

/// Checks the metrics of the second follower, which never crashes.
fn check_follower_metrics(cluster: &TestCluster, leader: usize, healthy: u32) {
    let follower = cluster.others(leader)[1];
    let metrics = cluster.metrics(follower).unwrap_or_default();
    let action = "the metrics of a node that has always followed";
    let expect = |holds, expected: &str| check(holds, action, &metrics, expected);
    expect(
        (2..=healthy).contains(&metrics.healthy_nodes),
        "`healthy_nodes` that counts this node and its leader, and no node that has been down for \
         long (1.9)",
    );
    expect(
        metrics.election_count == 0,
        "an `election_count` of 0, since this node has never started an election (1.2)",
    );
    expect(
        metrics.current_leader == Some(leader as u32 + 1),
        "the id of this node's leader in `current_leader` (1.2)",
    );
    expect(metrics.cluster_size == 3, CLUSTER_SIZE);
}

async fn metrics_follow_a_change_of_leader(cluster: &TestCluster, leader: usize) {
    let earlier = [0, 1, 2].map(|node| cluster.metrics(node).unwrap_or_default());
    // Slow messages make this election last longer than the first one.
    cluster.set_delay(ms(31));
    cluster.isolate(leader);
    sleep(Duration::from_secs(3)).await;

    let old = cluster.metrics(leader).unwrap_or_default();
    let action = "the metrics of a leader that was cut off 3 s ago";
    let expected = "`healthy_nodes` = 1, since the node still counts itself, but has heard from no \
        other node lately (1.9)";
    check(old.healthy_nodes == 1, action, &old, expected);
    let is_committed = old.last_applied_index <= old.commit_index;
    check(is_committed, action, &old, APPLIED);

    let successor = cluster.leader().await;
    let new = cluster.metrics(successor).unwrap_or_default();
    let right = (1..10).contains(&new.election_count)
        && (20..3_000).contains(&new.last_election_duration_ms)
        && new.last_election_duration_ms != earlier[successor].last_election_duration_ms;
    let expected = "an election_count from 1 to 9, and a last_election_duration_ms that is the \
        duration of the election that this node has just won (1.2)";
    check(
        right,
        "the metrics of the new leader after the old one was cut off, with messages that take 31 \
         ms",
        &new,
        expected,
    );
}

#[tokio::test(start_paused = true)]
async fn the_prometheus_route_has_the_same_metrics_as_the_json_route() {
    prometheus_names_no_leader_before_the_first_election().await;

    let cluster = TestCluster::new(3).await;
    let leader = cluster.leader().await;
    // An earlier scrape must neither freeze the values nor be added to them.
    scrape(&cluster, leader).await;
    cluster.create_many(leader, 0..5).await;
    sleep(ms(200)).await;

    let text = scrape(&cluster, leader).await;
    let missing: Vec<_> = EXACT_METRICS
        .iter()
        .chain(&TIMING_METRICS)
        .filter(|name| sample(&text, name).is_none())
        .collect();
    check(
        missing.is_empty(),
        "metrics missing from GET /metrics",
        &missing,
        "none. `GET /metrics` must list each of these metrics with the prefix `raft_`. (1.9)",
    );

    let json = cluster.get(leader, "/raft/metrics").await;
    for name in EXACT_METRICS {
        check_eq(
            &format!("raft_{name}"),
            sample(&text, name),
            json.body()[name].as_f64(),
            "`GET /metrics` must report the same values as `GET /raft/metrics`. (1.8)",
        );
    }
}

/// Prometheus has no `None`, so a node may omit the sample, or use any value that is not an id.
async fn prometheus_names_no_leader_before_the_first_election() {
    let cluster = TestCluster::configured(3, |_, _| {});
    let leader = sample(&scrape(&cluster, 1).await, "current_leader");
    let is_leader_known = cluster
        .metrics(1)
        .unwrap_or_default()
        .current_leader
        .is_some();
    check(
        is_leader_known || !leader.is_some_and(|id| (1.0..=3.0).contains(&id)),
        "raft_current_leader of a node whose `current_leader` is `None`",
        &leader,
        "no sample, or a value that is not the id of a node, such as 0 (1.8)",
    );
}

/// Returns the text of `GET /metrics`, which is empty if the node does not answer.
async fn scrape(cluster: &TestCluster, node: usize) -> String {
    let request = cluster.machines.ask(node, Method::GET, "/metrics", &[], "");
    match request.await {
        Ok(answer) => String::from_utf8_lossy(answer.body()).into_owned(),
        Err(_) => String::new(),
    }
}

/// Finds the value of a field of `RaftMetrics` in Prometheus text. A sample may have labels and a
/// timestamp, and the name of a counter may end in `_total`.
fn sample(text: &str, field: &str) -> Option<f64> {
    text.lines().find_map(|line| {
        let rest = line.strip_prefix("raft_")?.strip_prefix(field)?;
        let rest = rest.strip_prefix("_total").unwrap_or(rest);
        let rest = match rest.strip_prefix('{') {
            Some(labelled) => labelled.rsplit_once('}')?.1,
            None => rest.strip_prefix(' ')?,
        };
        rest.split_whitespace().next()?.parse().ok()
    })
}
