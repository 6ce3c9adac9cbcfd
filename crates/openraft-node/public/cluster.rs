//! Three nodes that reach each other over TCP.

use std::time::Duration;

use openraft::Config;
use tokio::net::TcpListener;
use tokio::time::sleep;

use super::nodes::set;
use crate::{MemStorage, NetworkImpl, NodeInfo, RaftError, RaftNode, Response};

async fn start_cluster() -> Vec<RaftNode> {
    let mut nodes = Vec::new();
    let mut members = Vec::new();
    for id in 1..=3 {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let addr = listener.local_addr().unwrap().to_string();
        members.push(NodeInfo { id, addr });

        // These timeouts are long enough for a busy machine.
        let config = Config {
            heartbeat_interval: 100,
            election_timeout_min: 500,
            election_timeout_max: 1_000,
            ..Config::default()
        };
        let node = RaftNode::open(id, config, MemStorage::new(), NetworkImpl::new())
            .await
            .expect("`open` should accept a valid configuration and an empty storage");
        let serving = node.clone();
        tokio::spawn(async move { serving.serve(listener).await });
        nodes.push(node);
    }

    nodes[0]
        .initialize(members)
        .await
        .expect("`initialize` should succeed at an empty node");
    nodes
}

/// Section 1.7.
#[test_kit::test]
async fn the_others_serve_when_the_leader_stops() {
    let mut nodes = start_cluster().await;
    let leader = write_somewhere(&nodes).await;
    let follower = &nodes[(leader + 1) % 3];
    let read = follower.client_read("key").await;
    assert!(
        matches!(read, Err(RaftError::NotLeader(_))),
        "expected `NotLeader`, because a follower must not serve a read; got {read:?}"
    );

    nodes.remove(leader).shutdown().await;
    let next = write_somewhere(&nodes).await;
    assert_eq!(
        nodes[next].client_read("key").await,
        Ok(Some(b"value".to_vec())),
        "the new leader should serve the written value: two of three nodes are a majority"
    );
}

/// Writes at whichever node leads, and returns its index.
async fn write_somewhere(nodes: &[RaftNode]) -> usize {
    for _ in 0..500 {
        for (index, node) in nodes.iter().enumerate() {
            if node.client_write(set("key", b"value")).await == Ok(Response::Ok) {
                return index;
            }
        }
        sleep(Duration::from_millis(20)).await;
    }
    panic!("no node has accepted a write within 10 s");
}
