//! Runs the programs that give verdicts on cases that they must reject.

#[expect(dead_code, reason = "only its test runs here")]
#[path = "../../benches/etcd.rs"]
mod etcd;
#[expect(dead_code, reason = "the test replaces its `main`")]
#[path = "../../examples/replication.rs"]
mod replication;
#[expect(dead_code, reason = "the test replaces its `main`")]
#[path = "../../examples/three_regions.rs"]
mod three_regions;

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

use nodes::chaos::{Regions, free_ports};

use crate::support::{FEED_NODE, ORDER_NODE, RAFT_NODE};

/// A script that deletes a server's data before it starts it. `--data-dir` is the last flag.
const FORGET: &str = r#"for flag; do :; done; rm -rf -- "${flag#--data-dir=}"; exec "$@""#;

/// Returns the exit code and the output of `chaos-raft`.
fn chaos_raft(flags: &[&str]) -> (Option<i32>, String) {
    let ports = free_ports(3).unwrap();
    let folder = tempfile::tempdir().unwrap();
    let output = Command::new(env!("CARGO_BIN_EXE_chaos-raft"))
        .args(
            ports
                .iter()
                .map(|port| format!("--cluster=localhost:{port}")),
        )
        .arg("--load-test-concurrent=1")
        .args(flags)
        .env("TMPDIR", folder.path())
        .output()
        .unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat());
    (output.status.code(), text.unwrap())
}

#[test]
fn a_run_without_a_fault_does_not_pass() {
    let (code, output) = chaos_raft(&["--duration=1s"]);
    assert!(output.contains("no fault was injected"), "{output}");
    // A busy machine may also break a time limit.
    let expected = if output.contains("BROKEN") { 1 } else { 3 };
    assert_eq!(code, Some(expected), "{output}");
}

#[test]
#[ignore = "runs a real cluster for up to a minute"]
fn chaos_raft_fails_on_a_node_that_cannot_restart() {
    let folder = tempfile::tempdir().unwrap();
    let program = folder.path().join("starts-once");
    let once = r#"for flag; do :; done; test -e "${flag#--data-dir=}" && exit 1"#;
    fs::write(
        &program,
        format!("#!/bin/sh\n{once}\nexec '{RAFT_NODE}' \"$@\""),
    )
    .unwrap();
    fs::set_permissions(&program, fs::Permissions::from_mode(0o755)).unwrap();

    let program = format!("--program={}", program.display());
    let (code, output) = chaos_raft(&["--duration=10s", &program]);
    assert!(
        output.contains("accepts no write after the run"),
        "{output}"
    );
    assert_eq!(code, Some(1), "{output}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
#[ignore = "waits 30 seconds for lost orders"]
async fn the_replication_example_fails_only_if_orders_are_lost() {
    assert_eq!(replication::demo::run_with(&[FEED_NODE]).await, Ok(()));
    let result = replication::demo::run_with(&["sh", "-c", FORGET, "sh", FEED_NODE]).await;
    // The emptied leader stops if a follower reaches it before the next order does.
    let error = result.unwrap_err();
    let expected = ["follower-1 still lacks order 14", "this leader has stopped"];
    assert!(expected.iter().any(|it| error.contains(it)), "{error}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 8)]
#[ignore = "waits 30 seconds for lost orders"]
async fn the_regions_example_fails_if_orders_are_lost() {
    // The nodes work until the last step restarts them.
    let result = three_regions::demo::run_with(&["sh", "-c", FORGET, "sh", ORDER_NODE]).await;
    assert_eq!(result.unwrap_err(), "node 1 shows 0 of 41 orders");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 8)]
#[ignore = "waits 10 seconds for a lost fill"]
async fn the_regions_example_fails_if_a_fill_is_lost() {
    let folder = tempfile::tempdir().unwrap();
    let regions = Regions::start(&[ORDER_NODE], folder.path()).await.unwrap();
    let pending = regions.order(3, "BTC/USD").await.unwrap();
    let error = three_regions::demo::merged_status(&regions, pending, true)
        .await
        .unwrap_err();
    assert!(error.contains("a confirmed write was lost"), "{error}");
}
