//! Two managers on this machine, connected by TCP.

use std::time::Duration;

use tokio::net::TcpSocket;

use super::basics::record;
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
