//! A primary that has been replaced, or may have been.

use std::sync::Arc;

use super::basics::manager;
use super::model::heartbeat;
use super::network::{ELECTION_TIMEOUT, Network};
use crate::{Epoch, MockReplicationClient, NodeId, NodeRole, ReplicationMode};

/// Section 1.4, hint 1.
#[test_kit::test(start_paused = true)]
async fn news_of_a_newer_epoch_deposes_the_primary() {
    let network = Network::start(&[100, 90, 80], ReplicationMode::SemiSync).await;
    let primary = network.node(1);
    primary
        .on_heartbeat(heartbeat(2, NodeRole::Replica, 9))
        .await;
    assert_eq!(
        (primary.role().await, primary.epoch().await),
        (NodeRole::Replica, Epoch(9)),
        "a primary that hears of epoch 9, even from a replica, should adopt it and step down"
    );
}

/// Section 1.4, hint 1.
#[test_kit::test(start_paused = true)]
async fn the_old_primary_wins_no_replica_back() {
    let replica = manager(2, &Arc::new(MockReplicationClient::new())).await;
    replica
        .on_heartbeat(heartbeat(3, NodeRole::Primary, 2))
        .await;
    let reply = replica
        .on_heartbeat(heartbeat(1, NodeRole::Primary, 1))
        .await;
    assert_eq!(
        (reply.primary, reply.epoch),
        (Some(NodeId(3)), Epoch(2)),
        "after node 1's heartbeat of epoch 1, the replica should still follow node 3 in epoch 2"
    );
}

/// Section 1.9.
#[test_kit::test(start_paused = true)]
async fn a_primary_with_two_of_four_voters_steps_down() {
    let network = Network::start(&[100, 90, 80, 70], ReplicationMode::SemiSync).await;
    network.cut_off(&[1, 2]);
    tokio::time::sleep(ELECTION_TIMEOUT * 3 / 2).await;
    assert!(
        !network.node(1).is_confirmed().await,
        "node 1 should step down within 700 ms: the election timeout, and two heartbeat intervals"
    );

    tokio::time::sleep(4 * ELECTION_TIMEOUT).await;
    for id in 1..=4 {
        assert!(
            !network.node(id).is_confirmed().await,
            "node {id} should not lead: neither side of the partition is a majority"
        );
    }
}

/// Section 1.4, hint 2.
#[test_kit::test(start_paused = true)]
async fn the_configuration_is_no_election() {
    let node = manager(1, &Arc::new(MockReplicationClient::new())).await;
    assert_eq!(
        (node.is_primary().await, node.is_confirmed().await),
        (true, false),
        "node 1 should start as a primary that is not confirmed: no node has voted for it"
    );
}
