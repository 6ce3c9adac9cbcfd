//! The examples of the syllabus. The limit of 10 ms is measured on paused time.

use std::time::Duration;

use tokio::net::TcpSocket;
use tokio::time::Instant;

use crate::{
    Lsn, NodeConfig, NodeHealth, NodeId, NodeRole, ReplicaState, ReplicationConfig,
    ReplicationManager, ReplicationMode, WalRecord,
};

/// Node `id` of three. Their addresses are those of the sockets, which never listen: no node
/// answers.
async fn manager(id: u64, mode: ReplicationMode) -> (ReplicationManager, [TcpSocket; 3]) {
    let sockets = [(); 3].map(|()| TcpSocket::new_v4().expect("a socket"));
    let mut nodes = Vec::new();
    for ((id, priority), socket) in [(1, 100), (2, 90), (3, 80)].into_iter().zip(&sockets) {
        socket.bind(([127, 0, 0, 1], 0).into()).expect("a port");
        nodes.push(NodeConfig {
            id: NodeId(id),
            address: socket.local_addr().expect("an address").to_string(),
            priority,
        });
    }
    let manager = ReplicationManager::new(ReplicationConfig {
        node_id: NodeId(id),
        nodes,
        mode,
        heartbeat_interval: Duration::from_millis(100),
        election_timeout: Duration::from_millis(500),
        max_lag_bytes: 1 << 20,
        sync_timeout: Duration::from_secs(5),
    });
    let manager = manager.await;
    (
        manager.expect("`new` should accept a valid configuration"),
        sockets,
    )
}

/// Node 2 at LSN 100, without a lag, and just heard.
fn second_node() -> ReplicaState {
    ReplicaState {
        node_id: NodeId(2),
        role: NodeRole::Replica,
        health: NodeHealth::Healthy,
        applied_lsn: Lsn(100),
        received_lsn: Lsn(100),
        lag_bytes: 0,
        lag_time: Duration::ZERO,
        last_heartbeat: Instant::now().into_std(),
    }
}

/// Section 1.13.
#[test_kit::test]
async fn test_create_manager() {
    let (manager, _sockets) = manager(1, ReplicationMode::SemiSync).await;
    assert!(
        manager.is_primary().await,
        "is_primary() of node 1 must be true: it has the highest priority"
    );
}

/// Section 1.6, hint 1.
#[test_kit::test(start_paused = true)]
async fn test_replicate_async() {
    let (manager, _sockets) = manager(1, ReplicationMode::Asynchronous).await;
    let start = Instant::now();
    let write = manager.replicate(WalRecord {
        lsn: Lsn(1),
        data: vec![1, 2, 3],
        timestamp: 1000,
    });
    write
        .await
        .expect("the primary should accept LSN 1 without waiting for a replica");
    let elapsed = start.elapsed();
    assert!(
        elapsed < Duration::from_millis(10),
        "replicate() in asynchronous mode must return at once, within 10 ms; got {elapsed:?}"
    );
}

/// Section 1.11.
#[test_kit::test]
async fn test_lag_tracking() {
    let (manager, _sockets) = manager(1, ReplicationMode::SemiSync).await;
    let behind = ReplicaState {
        received_lsn: Lsn(150),
        lag_bytes: 5000,
        lag_time: Duration::from_millis(100),
        ..second_node()
    };
    manager.replicas.write().await.insert(NodeId(2), behind);
    assert_eq!(
        manager.max_lag().await,
        5000,
        "`max_lag` should be the highest `lag_bytes` of all replicas, that of node 2"
    );
}

/// Section 1.10.
#[test_kit::test]
async fn test_failure_detection() {
    let (manager, _sockets) = manager(1, ReplicationMode::SemiSync).await;
    let mut silent = second_node();
    silent.last_heartbeat -= Duration::from_secs(30);
    manager.replicas.write().await.insert(NodeId(2), silent);
    assert_eq!(
        manager.failure_detection().await,
        Some(NodeId(2)),
        "node 2 should be reported as failed: its 30 s of silence are more than `election_timeout`"
    );
}

/// Section 1.9, hint 1.
#[test_kit::test]
async fn test_quorum() {
    let (manager, _sockets) = manager(1, ReplicationMode::SemiSync).await;
    assert_eq!(
        [1, 2].map(|votes| manager.has_quorum(votes)),
        [false, true],
        "has_quorum(1) and has_quorum(2): two of three are a majority, one is not"
    );
}

/// Section 1.4.
#[test_kit::test]
async fn test_promote_demote() {
    let (manager, _sockets) = manager(2, ReplicationMode::SemiSync).await;
    *manager.role.write().await = NodeRole::Replica;
    let before = manager.is_primary().await;
    let promotion = manager.promote().await;
    promotion.expect("`promote` should succeed: no node answers that knows another primary");
    let between = manager.is_primary().await;
    let demotion = manager.demote().await;
    demotion.expect("`demote` should succeed at a primary");
    assert_eq!(
        [before, between, manager.is_primary().await],
        [false, true, false],
        "is_primary() of a replica, then after `promote`, then after `demote`"
    );
}
