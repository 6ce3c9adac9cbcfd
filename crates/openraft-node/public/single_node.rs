//! A cluster of one node.

use std::time::Duration;

use openraft::Config;

use super::nodes::{in_time, set};
use crate::{RaftError, RaftNode, Request, Response};

/// Starts a cluster of one, and gives the node 500 ms to become its leader.
async fn start(id: u64) -> RaftNode {
    let node = RaftNode::new(id, Config::default())
        .await
        .expect("`new` should start a cluster of one with the default configuration");
    tokio::time::sleep(Duration::from_millis(500)).await;
    node
}

/// Section 1.6, hint 1.
#[test_kit::test(start_paused = true)]
async fn it_writes_and_reads() {
    let node = start(42).await;
    assert!(
        node.is_leader(),
        "the only node of a cluster should be its leader after 500 ms"
    );
    assert_eq!(
        node.metrics().id,
        42,
        "the metrics should have the id that the node was made with"
    );

    assert_eq!(
        node.client_write(set("key", b"value")).await,
        Ok(Response::Ok),
        "the write should succeed: a single node is its own majority"
    );
    assert_eq!(
        node.client_read("key").await,
        Ok(Some(b"value".to_vec())),
        "a read should show the write that returned before it"
    );
    node.shutdown().await;
}

/// Section 1.6, no hint.
#[test_kit::test(start_paused = true)]
async fn a_bad_request_blocks_no_later_one() {
    let node = start(1).await;
    let delete = |key_len| {
        node.client_write(Request::Delete {
            key: "x".repeat(key_len),
        })
    };
    let huge = in_time("client_write", delete(5 << 20)).await;
    assert!(
        matches!(huge, Err(RaftError::Refused(_))),
        "expected `Refused` for a key of 5 MiB, which no message could take to a follower; got \
         {huge:?}"
    );

    let _ = in_time("client_write", delete(0)).await;
    assert_eq!(
        in_time("client_write", delete(1)).await,
        Ok(Response::Value(None)),
        "the node should still serve after a request with an empty key"
    );
    node.shutdown().await;
}

/// Section 1.9.
#[test_kit::test(start_paused = true)]
async fn a_stopped_node_serves_no_client() {
    let node = start(1).await;
    in_time("shutdown", node.shutdown()).await;
    in_time("stopped", node.stopped()).await;
    let read = in_time("client_read", node.client_read("key")).await;
    assert!(
        matches!(read, Err(RaftError::Storage(_))),
        "expected `Storage` for a read after `shutdown`; got {read:?}"
    );
}
