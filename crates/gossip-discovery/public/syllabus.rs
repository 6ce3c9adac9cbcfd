//! The tests of the syllabus.

use super::AVERAGING;
use crate::{AggregateGossip, ChitchatCluster, GossipMessage, GossipMode, GossipProtocol};

/// Section 1.7, hint 4.
#[test_kit::test]
async fn test_gossip_announce() {
    let node = GossipProtocol::new("node1".to_string(), GossipMode::PushPull);
    node.announce("127.0.0.1:8000".to_string()).await;
    let members = node.members().await;
    assert_eq!(
        members.len(),
        1,
        "`announce` should make one record, that of the node itself"
    );
    assert_eq!(
        members[0].id, "node1",
        "the announced record should have the node's own id"
    );
}

/// Section 1.5, hint 5.
#[test_kit::test]
async fn test_gossip_merge() {
    let [node1, node2] =
        ["node1", "node2"].map(|id| GossipProtocol::new(id.to_string(), GossipMode::PushPull));
    node1.announce("127.0.0.1:8001".to_string()).await;
    node2.announce("127.0.0.1:8002".to_string()).await;
    let message = GossipMessage::Push(node1.members().await);
    node2.handle_data(message).await;
    assert_eq!(
        node2.members().await.len(),
        2,
        "after the push, node2 should have its own record and that of node1"
    );
}

/// Section 1.6.
#[test_kit::test]
async fn test_aggregate_gossip() {
    let _turn = AVERAGING.lock().await;
    let node1 = AggregateGossip::new("node1".to_string(), 10.0);
    let node2 = AggregateGossip::new("node2".to_string(), 20.0);
    node1.exchange(&node2).await;
    for node in [node1, node2] {
        let average = node.cluster_average().await;
        assert!(
            (average - 15.0).abs() < 0.001,
            "after the exchange, both nodes should estimate 15, the mean of 10 and 20; got \
             {average}"
        );
    }
}

/// Section 1.3, hint 5.
#[test_kit::test]
async fn test_chitchat_state() {
    let cluster = ChitchatCluster::new("node1".to_string());
    cluster.set("service".to_string(), "api".to_string()).await;
    let state = cluster
        .self_node_state()
        .await
        .expect("`self_node_state` should return the node's own state");
    assert_eq!(
        state.key_values.get("service"),
        Some(&"api".to_string()),
        "the node's own state should have the key that it has set"
    );
}

/// Section 1.3, hint 5.
#[test_kit::test]
async fn test_chitchat_merge() {
    let [cluster1, cluster2] = ["node1", "node2"].map(|id| ChitchatCluster::new(id.to_string()));
    cluster1.set("key1".to_string(), "value1".to_string()).await;
    cluster2.set("key2".to_string(), "value2".to_string()).await;
    let state = cluster1.state.read().await.clone();
    cluster2.merge(&state).await;
    let states = cluster2.node_states().await;
    assert_eq!(
        states.len(),
        2,
        "after the merge, node2 should have its own state and a copy of that of node1"
    );
    assert_eq!(
        states["node1"].key_values["key1"], "value1",
        "the copy should have the value that node1 has set"
    );
}
