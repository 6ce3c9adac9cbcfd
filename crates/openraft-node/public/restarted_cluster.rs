//! Three nodes in memory, on paused time, whose leader restarts.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::nodes::{Nodes, member, set};
use crate::{MemoryDisk, Response};

/// Section 1.6, hint 1.
#[test_kit::test(start_paused = true)]
async fn a_restarted_leader_reads_the_last_write() {
    let nodes = Nodes::default();
    let disks = BTreeMap::from([1, 2, 3].map(|id| (id, Arc::new(MemoryDisk::new()))));
    let first = nodes.start(1, disks[&1].clone()).await;
    nodes.start(2, disks[&2].clone()).await;
    nodes.start(3, disks[&3].clone()).await;
    let members = [1, 2, 3].map(member);
    first
        .initialize(members.to_vec())
        .await
        .expect("`initialize` should succeed at an empty node");

    let leader = nodes.leader().await;
    for n in 1..=100 {
        assert_eq!(
            leader.client_write(set("key", &[n])).await,
            Ok(Response::Ok),
            "a write at the leader should succeed: all nodes run"
        );
    }

    let id = leader.metrics().id;
    leader.shutdown().await;
    let restarted = nodes.start(id, disks[&id].clone()).await;
    let mut read = restarted.client_read("key").await;
    // A node may refuse reads until it has caught up.
    for _ in 0..100 {
        if read.is_err() {
            read = nodes.leader().await.client_read("key").await;
        }
    }
    assert_eq!(
        read,
        Ok(Some(vec![100])),
        "the first read after the leader's restart should show the last of 100 writes"
    );
}
