//! Checks the metrics, alerts and dashboards with `prometheus` and `promtool`.

use std::io::Write;
use std::process::{Command, Stdio};

use nodes::chaos::{Cluster, Feed, Launch, Limits, Load};
use tokio::time::{Duration, Instant, sleep};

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
    String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned()
}

/// Fetches a node's metrics, waiting for it to start if necessary.
async fn metrics(cluster: &Cluster, node: usize) -> String {
    let load = Load::new(vec![cluster.address(node)]);
    let start = Instant::now();
    loop {
        match load.text(0, "/metrics").await {
            Ok(text) => return text,
            Err(why) => assert!(
                start.elapsed() < Duration::from_secs(30),
                "node {node}: {why}"
            ),
        }
        sleep(Duration::from_millis(50)).await;
    }
}

#[tokio::test]
#[ignore = "needs promtool"]
async fn promtool_accepts_the_metrics_of_a_feed() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = env!("CARGO_BIN_EXE_feed_node");
    let feed = Feed::start(&[node], folder.path())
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
    let launch = Launch::raft_node(&[env!("CARGO_BIN_EXE_raft_node")]);
    let ports = nodes::chaos::free_ports(3).expect("loopback has ports");
    let cluster = Cluster::start(launch, folder.path(), &ports, Limits::default()).await;
    let cluster = cluster.expect("the nodes start");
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
