//! Checks the metrics, alerts and dashboards with `prometheus` and `promtool`.

use std::io::Write;
use std::net::SocketAddr;
use std::process::{Command, Stdio};

use nodes::chaos::{Cluster, Feed, Launch, Limits, Load, free_ports};
use serde_json::Value;

use crate::support::{FEED_NODE, Process, RAFT_NODE, configure_prometheus, three_nodes};
use crate::wait::{eventually, retry};

const DASHBOARDS: [&str; 2] = [
    include_str!("../../prometheus/raft-dashboard.json"),
    include_str!("../../prometheus/replication-dashboard.json"),
];

/// Runs `promtool` with `text` as its input. Returns its output if it fails, and else nothing.
fn promtool(arguments: &[&str], text: &str) -> String {
    let mut child = Command::new("promtool")
        .args(arguments)
        .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/prometheus"))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("promtool is installed");
    let mut stdin = child.stdin.take().expect("it is piped");
    stdin.write_all(text.as_bytes()).expect("it reads");
    drop(stdin);
    let output = child.wait_with_output().expect("it ends");
    if output.status.success() {
        return String::new();
    }
    String::from_utf8_lossy_owned([output.stdout, output.stderr].concat())
}

/// Fetches a node's metrics, waiting for it to start if necessary.
async fn metrics(cluster: &Cluster, node: usize) -> String {
    let load = Load::new(vec![cluster.address(node)]);
    retry(async || load.text(0, "/metrics").await)
        .await
        .unwrap()
}

#[tokio::test]
#[ignore = "needs promtool"]
async fn promtool_accepts_the_metrics_of_a_feed() {
    let folder = tempfile::tempdir().expect("a folder");
    let feed = Feed::start(&[FEED_NODE], folder.path())
        .await
        .expect("the nodes start");
    feed.insist(1).await.expect("the leader runs");
    for node in [0, 1] {
        let text = metrics(&feed.cluster, node).await;
        assert!(text.contains("prkdb_replication_"), "{text}");
        assert_eq!(promtool(&["check", "metrics"], &text), "", "{text}");
    }
}

#[tokio::test]
#[ignore = "needs promtool"]
async fn promtool_accepts_the_metrics_of_a_raft_node() {
    let folder = tempfile::tempdir().expect("a folder");
    let launch = Launch::raft_node(&[RAFT_NODE]);
    let (cluster, _) = three_nodes(launch, folder.path(), Limits::default()).await;
    let text = metrics(&cluster, 0).await;
    assert!(text.contains("raft_current_term"), "{text}");
    // The names are the fields of `RaftMetrics`, and some of them break Prometheus's conventions.
    let remarks = promtool(&["check", "metrics"], &text);
    let style =
        |line: &str| line.contains("abbreviated units") || line.contains("\"_count\" suffix");
    assert!(remarks.lines().all(style), "{remarks}{text}");
}

#[test]
#[ignore = "needs promtool"]
fn the_alerts_fire_when_they_should() {
    assert_eq!(promtool(&["test", "rules", "alerts_test.yml"], ""), "");
}

/// Returns the queries of all panels of a Grafana dashboard.
fn queries(dashboard: &str) -> Vec<String> {
    let dashboard: Value = serde_json::from_str(dashboard).unwrap();
    let panels = dashboard["panels"].as_array().unwrap();
    panels
        .iter()
        .filter(|panel| panel["type"] != "row")
        .flat_map(|panel| panel["targets"].as_array().unwrap())
        .map(|target| target["expr"].as_str().unwrap().to_owned())
        .collect()
}

/// Evaluates a query, and returns the value of each series, or `None` if Prometheus fails.
async fn evaluate(prometheus: &Load, query: &str) -> Option<Vec<f64>> {
    let encoded: String = query.bytes().map(|byte| format!("%{byte:02X}")).collect();
    let path = format!("/api/v1/query?query={encoded}");
    let response: Value = serde_json::from_str(&prometheus.text(0, &path).await.ok()?).ok()?;
    let series = response["data"]["result"].as_array()?;
    series
        .iter()
        .map(|it| it["value"][1].as_str()?.parse().ok())
        .collect()
}

#[tokio::test]
#[ignore = "needs prometheus"]
async fn every_query_of_the_dashboards_has_data_and_healthy_nodes_raise_no_alert() {
    let [raft_data, feed_data, folder] = std::array::from_fn(|_| tempfile::tempdir().unwrap());
    let mut ports = free_ports(3).unwrap();
    let launch = Launch::raft_node(&[RAFT_NODE]);
    let _raft = Cluster::start(launch, raft_data.path(), &ports, Limits::default())
        .await
        .unwrap();
    let feed = Feed::start(&[FEED_NODE], feed_data.path()).await.unwrap();
    feed.insist(1).await.unwrap();
    for node in 0..3 {
        let address: SocketAddr = feed.cluster.address(node).parse().unwrap();
        ports.push(address.port());
    }

    configure_prometheus(folder.path(), &ports);
    let address = format!("127.0.0.1:{}", free_ports(1).unwrap()[0]);
    let server = Process::spawn(
        Command::new("prometheus")
            .args(["--config.file=prometheus.yml", "--storage.tsdb.path=data"])
            .args(["--web.listen-address", &address])
            .current_dir(&folder),
    );
    let prometheus = Load::new(vec![address]);

    // The alerts are checked once the election is over and the followers hear only the leader.
    // A follower that started before its leader has a real error, so that alert may be pending.
    let health = [
        "sum(up) == 6",
        "count(max_over_time(raft_healthy_nodes[5s]) == 2) > 0",
        r#"absent(ALERTS{alertname!="ReplicationErrorRate"})"#,
    ];
    let queries = DASHBOARDS.into_iter().flat_map(queries);
    for query in queries.chain(health.map(str::to_owned)) {
        let mut values = Vec::new();
        let has_data = eventually(async || {
            values = evaluate(&prometheus, &query).await.unwrap_or_default();
            !values.is_empty() && values.iter().all(|value| value.is_finite())
        })
        .await;
        println!("{query}: {values:?}");
        assert!(has_data, "`{query}` has no data\n{}", server.output());
    }
}
