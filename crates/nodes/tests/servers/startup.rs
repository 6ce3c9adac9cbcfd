//! The errors and warnings of servers that are started wrongly.

use std::fs;
use std::net::TcpListener;
use std::path::Path;

use axum::Router;
use axum::routing::get;
use nodes::chaos::{Load, free_ports};

use crate::support::{FEED_NODE, ORDER_NODE, Process, RAFT_NODE, silent_peers};
use crate::wait::response_with;

async fn expect_refusal(program: &str, flags: &str, data: &Path, reason: &str) {
    let mut server = Process::server(program, flags, data);
    server.expect_output(reason).await;
    assert!(!server.child.wait().unwrap().success(), "{flags}");
    assert!(!server.output().contains("panicked"), "{}", server.output());
}

#[tokio::test]
async fn wrong_flags_are_refused_before_any_data_is_written() {
    let folder = tempfile::tempdir().unwrap();
    let data = folder.path().join("data");
    let [a, b] = silent_peers();
    let port = free_ports(1).unwrap()[0];
    let own = format!("127.0.0.1:{port}");
    let refuse = async |program, flags: String, reason| {
        expect_refusal(program, &format!("--port={port} {flags}"), &data, reason).await;
        assert!(!data.exists(), "{flags}");
    };

    refuse(RAFT_NODE, "--node-id=1".to_owned(), "--peers").await;
    for (id, peers, reason) in [
        (4, format!("{a},{b}"), "the ids are 1 to 3"),
        (1, format!("{a},{b},"), "extra comma"),
        (1, format!("{own},{a},{b}"), "own address"),
        (1, format!("LocalHost:{port}"), "own address"),
        (
            1,
            format!("{a},{}", a.replace("127.0.0.1", "localhost")),
            "listed twice",
        ),
    ] {
        refuse(RAFT_NODE, format!("--node-id={id} --peers={peers}"), reason).await;
    }
    for peer in [
        "http://a:1",
        "a:1/",
        "8081",
        ":8081",
        "a:0",
        "a:80811",
        "a:1,\tb:1",
    ] {
        refuse(
            RAFT_NODE,
            format!("--node-id=1 --peers={peer}"),
            "not HOST:PORT",
        )
        .await;
    }
    // The addresses are checked in order, so all but the last of these are valid.
    let peers = "localhost:8082,node_2:8080,node-3.example:8080,[::1]:8080,node4,";
    refuse(
        RAFT_NODE,
        format!("--node-id=1 --peers={peers}"),
        "extra comma",
    )
    .await;
    let flags = format!("--node-id=0 --region=eu --peers=eu={a},us={a}");
    refuse(ORDER_NODE, flags, "listed twice").await;
    let flags = format!("--id=follower-1 --leader=http://{a}");
    refuse(FEED_NODE, flags, "not HOST:PORT").await;
}

#[tokio::test]
async fn an_unusable_port_folder_or_store_is_reported_with_a_remedy() {
    let folder = tempfile::tempdir().unwrap();
    let data = folder.path();
    let peers = silent_peers().join(",");
    let flags = |port| format!("--node-id=1 --peers={peers} --port={port}");

    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let taken = flags(listener.local_addr().unwrap().port());
    expect_refusal(RAFT_NODE, &taken, data, "choose another with --port").await;

    let free = flags(0);
    let store = data.join("raft.redb");
    drop(node_kit::real::FileStore::open(&store).unwrap());
    let part_of_header = fs::read(&store).unwrap()[..100].to_vec();
    for contents in [b"{}".repeat(10_000), part_of_header, Vec::new()] {
        fs::write(&store, contents).unwrap();
        let reason = "raft.redb: what is stored is damaged";
        expect_refusal(RAFT_NODE, &free, data, reason).await;
    }

    let below_a_file = store.join("data");
    expect_refusal(RAFT_NODE, &free, &below_a_file, "another with --data-dir").await;
}

/// Starts a server with `peer_flags`, and then one with `flags`, in which `PEER` stands for the
/// first one's address. The second must print `warning`.
async fn expect_warning(program: &str, peer_flags: &str, flags: &str, warning: &str) {
    let folder = tempfile::tempdir().unwrap();
    let port = free_ports(1).unwrap()[0];
    let peer_flags = format!("--port={port} {peer_flags}");
    let peer = Process::server(program, &peer_flags, &folder.path().join("peer"));
    peer.expect_output("answers at").await;

    let address = format!("127.0.0.1:{port}");
    let flags = format!("--port=0 {}", flags.replace("PEER", &address));
    let server = Process::server(program, &flags, &folder.path().join("server"));
    server
        .expect_output(&warning.replace("PEER", &address))
        .await;
}

#[tokio::test]
async fn a_peer_that_is_another_node_is_reported() {
    let [a, b] = silent_peers();
    expect_warning(
        RAFT_NODE,
        &format!("--node-id=3 --peers={a},{b}"),
        &format!("--node-id=1 --peers=PEER,{b}"),
        "expected raft_node 2 of 3 at PEER, found raft_node 3 of 3",
    )
    .await;
    expect_warning(
        ORDER_NODE,
        &format!("--node-id=1 --region=us --peers=eu={a},asia={b}"),
        "--node-id=0 --region=eu --peers=us=PEER",
        "expected order_node 1 of 2 in us at PEER, found order_node 1 of 3 in us",
    )
    .await;
    expect_warning(
        FEED_NODE,
        &format!("--id=follower-1 --leader={a}"),
        "--id=follower-2 --leader=PEER",
        "does not follow PEER, because that node is not a leader",
    )
    .await;
}

#[tokio::test]
async fn a_peer_of_an_earlier_release_is_refused() {
    // Like those releases, this peer has only the library's routes, and adds no header.
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let earlier = listener.local_addr().unwrap();
    let changes = get(async || r#"{"changes": [], "more": false}"#);
    let router = Router::new().route("/replication/changes", changes);
    tokio::spawn(async { axum::serve(listener, router).await });

    let folder = tempfile::tempdir().unwrap();
    for (program, flags) in [
        (RAFT_NODE, format!("--node-id=1 --peers={earlier}")),
        (
            ORDER_NODE,
            format!("--node-id=0 --region=eu --peers=us={earlier}"),
        ),
        (FEED_NODE, format!("--id=follower-1 --leader={earlier}")),
    ] {
        let data = tempfile::tempdir_in(&folder).unwrap();
        let server = Process::server(program, &format!("--port=0 {flags}"), data.path());
        server.expect_output("runs an earlier release").await;
    }

    let port = free_ports(1).unwrap()[0];
    let flags = format!("--id=leader-1 --port={port}");
    let _leader = Process::server(FEED_NODE, &flags, &folder.path().join("leader"));
    let client = Load::new(vec![format!("127.0.0.1:{port}")]);
    let poll = async || client.get(0, "/replication/changes?follower=one").await;
    let (_, body) = response_with(&[503], poll).await.unwrap();
    assert!(body.to_string().contains("an earlier release"), "{body}");
}
