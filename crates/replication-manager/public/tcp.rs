//! Two managers on this machine, connected by TCP.

use std::time::Duration;

use tokio::net::TcpSocket;

use super::basics::record;
use super::model::relay::Relayed;
use super::network::{config, in_time};
use crate::{Lsn, NodeConfig, NodeId, ReplicationManager, ReplicationMode};

/// Gives `node` a free address, which stays reserved until the socket is dropped.
fn reserve_port(node: &mut NodeConfig) -> TcpSocket {
    let socket = TcpSocket::new_v4().expect("a socket");
    socket.bind(([127, 0, 0, 1], 0).into()).expect("a port");
    node.address = socket.local_addr().expect("an address").to_string();
    socket
}

/// Section 1.12, hint 2.
#[test_kit::test]
async fn a_heartbeat_crosses_a_real_socket() {
    let mut config = config(2, &[100, 90], ReplicationMode::SemiSync);
    // No deadline should expire just because the machine is busy.
    config.heartbeat_interval = Duration::from_secs(10);
    config.election_timeout = Duration::from_secs(50);
    let _primary_port = reserve_port(&mut config.nodes[0]);
    let replica_port = reserve_port(&mut config.nodes[1]);

    let replica = ReplicationManager::new(config.clone()).await;
    let replica = replica.expect("the configuration is valid");
    replica.apply(record(1)).await.expect("LSN 1 is the next");
    drop(replica_port);
    in_time(replica.start()).await.expect("the address is free");

    config.node_id = NodeId(1);
    let primary = ReplicationManager::new(config).await;
    let primary = primary.expect("the configuration is valid");
    // The result is not graded.
    let _ = in_time(primary.send_heartbeat()).await;
    assert_eq!(
        primary.replica_states().await[0].applied_lsn,
        Lsn(1),
        "node 1 should have learned over TCP that node 2 is at LSN 1"
    );
    in_time(replica.shutdown())
        .await
        .expect("`shutdown` should succeed");
}

/// Section 1.12, hint 6.
#[test_kit::test]
async fn a_late_answer_is_not_taken_for_the_next_one() {
    let mut config = config(2, &[100, 90, 80], ReplicationMode::SemiSync);
    let _ports = [0, 1].map(|index| reserve_port(&mut config.nodes[index]));

    drop(reserve_port(&mut config.nodes[2]));
    let nodes = Relayed::new(config.clone()).await;
    assert!(
        !nodes.elects_by_a_late_vote().await,
        "node 2 should lose its second election, since it lacks a record that node 3 holds. Node \
         3's vote in the first election arrived after its deadline, and must not count again"
    );
    nodes.shut_down().await;

    drop(reserve_port(&mut config.nodes[2]));
    let nodes = Relayed::new(config).await;
    assert!(
        nodes.recovers_from_a_late_heartbeat().await,
        "after one answer has missed its deadline, later heartbeats should still tell node 2 the \
         current LSN of node 3"
    );
    nodes.shut_down().await;
}
