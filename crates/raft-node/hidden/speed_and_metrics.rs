//! Criterion "speed and metrics": clients do not wait for each other, and the metrics are right.

use http::Method;
use tokio::time::{Duration, Instant, sleep};

use super::check;
use super::cluster::{TestCluster, concurrently, id_of};
use crate::RaftMetrics;

const CLUSTER_SIZE: &str = "a `cluster_size` of 3, since it counts all configured nodes, whether or not they \
                            are running (1.2)";
const APPLIED: &str = "a `last_applied_index` of at most `commit_index`, since a node applies only committed entries (1.9)";

#[tokio::test(start_paused = true)]
async fn a_hundred_writes_share_a_few_commits_and_a_hundred_reads_are_answered() {
    let cluster = TestCluster::new(3).await;
    let leader = cluster.leader().await;
    sleep(Duration::from_millis(200)).await;
    let store = cluster.machines.machine(leader).store().clone();
    let before = store.commits();
    let asked: Vec<_> = (0..100)
        .map(|n| tokio::spawn(cluster.create(leader, &format!("product {n}"))))
        .collect();
    for answer in asked {
        let answer = answer.await.expect("a request does not panic");
        let done = "POST /api/products, one of 100 concurrent requests";
        check(
            answer.0 == 201,
            done,
            &answer,
            "201, since all nodes are running",
        );
    }
    let commits = store.commits() - before;
    let done = "commits to the leader's store for 100 concurrent creations";
    check(
        commits <= 4,
        done,
        &commits,
        "at most 4, since the leader must store concurrent requests together in a few calls of `Store::commit` (1.9)",
    );
    let path = format!(
        "/api/products/{}?consistency=strong",
        id_of(&cluster.create(leader, "tea").await)
    );
    let reads = concurrently((0..100).map(|_| cluster.get(leader, &path)).collect()).await;
    let refused = reads.iter().find(|read| read.0 != 200);
    let done = "the first of 100 concurrent strong reads that is refused";
    let expected = "none. A strong read only has to wait until a majority has answered a message that the leader sent after \
         the read began. (1.5, 1.10)";
    check(refused.is_none(), done, &refused, expected);
}

#[tokio::test(start_paused = true)]
async fn writes_wait_for_no_heartbeat_and_an_idle_leader_still_sends_heartbeats() {
    // Make heartbeats rare, to tell waiting for one apart from a short batching delay.
    let cluster = TestCluster::with(3, 1, |_, config| {
        config.heartbeat_interval_ms = 400;
        config.election_timeout_ms = 2_000;
    });
    let leader = cluster.leader().await;
    let start = Instant::now();
    for n in 0..8 {
        // Let a heartbeat announce the last commit, so that only the new entry can trigger a
        // message.
        sleep(Duration::from_millis(1_000 + n)).await;
        drop(cluster.create(leader, &format!("product {n}")).await);
    }
    let pauses = Duration::from_millis((1_000..1_008).sum());
    let took = (start.elapsed() - pauses) / 8;
    let expected = "less than 50 ms: a message takes 1 ms, and a write does not wait for the next heartbeat (1.4)";
    check(
        took < Duration::from_millis(50),
        "the average time of a creation, with `heartbeat_interval_ms` 400",
        &took,
        expected,
    );
    sleep(Duration::from_millis(100)).await;
    cluster.probe.take_bodies();
    sleep(Duration::from_secs(4)).await;
    let sent = cluster.probe.take_bodies().len();
    let done =
        "the number of requests between three idle nodes in 4 s, with `heartbeat_interval_ms` 400";
    let expected = "about 20 or more, since a leader must send each follower a message at least once every `heartbeat_interval_ms` (1.2)";
    check(sent >= 16, done, &sent, expected);
}

#[tokio::test(start_paused = true)]
async fn the_metrics_say_how_the_cluster_is_doing() {
    let mut cluster = TestCluster::with(3, 1, |node, config| {
        config.node_reconnect_timeout_ms = 1_500;
        config.election_timeout_ms = [300, 700, 700][node];
    });
    let leader = cluster.leader().await;
    let away = cluster.others(leader)[0];
    for healthy in [3, 2] {
        for n in 0..5 {
            drop(cluster.create(leader, &format!("product {n}")).await);
        }
        sleep(Duration::from_millis(100)).await;
        let answer = cluster.get(leader, "/raft/metrics").await;
        let metrics: Option<RaftMetrics> = serde_json::from_value(answer.1.clone()).ok();
        check(
            metrics.is_some(),
            "GET /raft/metrics",
            &answer,
            "RaftMetrics as JSON",
        );
        let metrics = metrics.unwrap_or_default();
        let done = format!("the leader's metrics with {healthy} of 3 nodes running");
        let id = leader as u32 + 1;
        let conditions = [
            (
                metrics.current_leader == Some(id),
                format!("a `current_leader` of Some({id}), which is this node's own id (1.2)"),
            ),
            (metrics.cluster_size == 3, CLUSTER_SIZE.to_owned()),
            (
                metrics.healthy_nodes == healthy,
                format!(
                    "`healthy_nodes` = {healthy}, since a node counts itself and the nodes that it has heard \
                     from lately (1.9)"
                ),
            ),
            (
                metrics.last_applied_index <= metrics.commit_index,
                APPLIED.to_owned(),
            ),
            (
                metrics.commit_index >= 5,
                "a `commit_index` of at least 5, since five products were just created (1.2)".to_owned(),
            ),
            (
                (5..=metrics.commit_index).contains(&metrics.log_size_entries),
                "`log_size_entries` between 5 and `commit_index`, since the log holds five new events, and all \
                 of its entries are committed (1.2)"
                    .to_owned(),
            ),
            (
                (1..=metrics.current_term).contains(&metrics.election_count),
                "an `election_count` between 1 and `current_term`, since this node has won an election, and \
                 each election starts a new term (1.2)"
                    .to_owned(),
            ),
        ];
        for (holds, expected) in conditions {
            check(holds, &done, &metrics, &expected);
        }
        let follower = cluster
            .metrics(cluster.others(leader)[1])
            .unwrap_or_default();
        let conditions = [
            (
                (2..=healthy).contains(&follower.healthy_nodes),
                "`healthy_nodes` that counts this node and its leader, and no node that has been down for long (1.9)",
            ),
            (
                follower.election_count == 0,
                "an `election_count` of 0, since this node has never started an election (1.2)",
            ),
            (
                follower.current_leader == metrics.current_leader,
                "the id of this node's leader in `current_leader` (1.2)",
            ),
            (follower.cluster_size == 3, CLUSTER_SIZE),
        ];
        for (holds, expected) in conditions {
            let done = "the metrics of a node that has always followed";
            check(holds, done, &follower, expected);
        }
        cluster.machines.kill(away, 1);
        sleep(Duration::from_millis(1_000)).await;
        let done = "healthy_nodes 1 s later, with `node_reconnect_timeout_ms` 1,500";
        testbed::check_eq(
            done,
            cluster.metrics(leader).unwrap_or_default().healthy_nodes,
            healthy,
            "`healthy_nodes` counts the node itself and every peer that the node has heard from within the last \
             `node_reconnect_timeout_ms`, even if that peer has crashed since. (1.9)",
        );
        sleep(Duration::from_millis(700)).await;
    }
    cluster.machines.start(away);
    cluster.agreement().await;
    let earlier = [0, 1, 2].map(|node| cluster.metrics(node).unwrap_or_default());
    let slow = Duration::from_millis(31);
    cluster.machines.network().delay(slow..slow);
    cluster.isolate(leader);
    sleep(Duration::from_secs(3)).await;
    let old = cluster.metrics(leader).unwrap_or_default();
    let done = "the metrics of a leader that was cut off 3 s ago";
    let expected = "`healthy_nodes` = 1, since the node still counts itself, but has heard from no other node lately (1.9)";
    check(old.healthy_nodes == 1, done, &old, expected);
    let is_committed = old.last_applied_index <= old.commit_index;
    check(is_committed, done, &old, APPLIED);
    let successor = cluster.leader().await;
    let new = cluster.metrics(successor).unwrap_or_default();
    let right = (1..10).contains(&new.election_count)
        && (20..3_000).contains(&new.last_election_duration_ms)
        && new.last_election_duration_ms != earlier[successor].last_election_duration_ms;
    let expected = "an election_count from 1 to 9, and a last_election_duration_ms that is the duration of the election \
         that this node has just won (1.2)";
    check(
        right,
        "the metrics of the new leader after the old one was cut off, with messages that take 31 ms",
        &new,
        expected,
    );
}

#[tokio::test(start_paused = true)]
async fn the_prometheus_route_has_the_same_metrics_as_the_json_route() {
    let cluster = TestCluster::new(3).await;
    let leader = cluster.leader().await;
    drop(
        cluster
            .machines
            .ask(leader, Method::GET, "/metrics", &[], "")
            .await,
    );
    cluster.create_many(leader, 0..5).await;
    sleep(Duration::from_millis(200)).await;
    let answer = cluster
        .machines
        .ask(leader, Method::GET, "/metrics", &[], "")
        .await;
    let text = answer.map(|answer| String::from_utf8_lossy(answer.body()).into_owned());
    let text = text.unwrap_or_default();
    // A sample may have labels and a timestamp, and the name of a counter may end in `_total`.
    let value = |name: &str| {
        text.lines().find_map(|line| {
            let rest = line.strip_prefix(name)?;
            let rest = rest.strip_prefix("_total").unwrap_or(rest);
            let rest = match rest.strip_prefix('{') {
                Some(labelled) => labelled.rsplit_once('}')?.1,
                None => rest.strip_prefix(' ')?,
            };
            rest.split_whitespace().next()?.parse::<f64>().ok()
        })
    };
    let names = [
        "current_term",
        "current_leader",
        "cluster_size",
        "healthy_nodes",
        "commit_latency_ms",
        "replication_lag_ms",
        "throughput_ops_per_sec",
        "election_count",
        "last_election_duration_ms",
        "log_size_entries",
        "last_applied_index",
        "commit_index",
    ];
    let missing: Vec<_> = names
        .iter()
        .filter(|name| value(&format!("raft_{name}")).is_none())
        .collect();
    check(
        missing.is_empty(),
        "metrics missing from GET /metrics",
        &missing,
        "none. `GET /metrics` must list each of these metrics with the prefix `raft_`. (1.9)",
    );
    let json = cluster.get(leader, "/raft/metrics").await.1;
    for name in names
        .iter()
        .filter(|name| !name.ends_with("_ms") && !name.ends_with("_sec"))
    {
        let name_there = format!("raft_{name}");
        testbed::check_eq(
            &name_there,
            value(&name_there),
            json[name].as_f64(),
            "`GET /metrics` must report the same values as `GET /raft/metrics`. (1.8)",
        );
    }
}
