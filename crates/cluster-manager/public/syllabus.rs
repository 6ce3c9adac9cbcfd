//! The tests of the syllabus, except `test_node_states`: a submission may leave three of the states
//! out.

use std::time::{Duration, Instant};

use crate::{
    ClusterConfig, ClusterManager, ElectionMessage, HealthProbes, LeaderElection,
    LeaderElectionAlgorithm, NodeId, PhiAccrualDetector, ShardId, ShardManager,
};

/// Section 1.3.
#[test_kit::test]
fn test_phi_accrual_detector() {
    let mut detector = PhiAccrualDetector::new(8.0, 100);
    for _ in 0..10 {
        detector.heartbeat();
    }
    let last = Instant::now();
    let phi = detector.phi(last + Duration::from_millis(100), last);
    assert!(
        phi < 8.0,
        "a silence of only 100 ms should keep phi below the threshold of 8; got {phi}"
    );
}

/// Section 1.4.
#[test_kit::test]
fn test_bully_election() {
    let mut election = LeaderElection::new(NodeId(5), LeaderElectionAlgorithm::Bully);
    let messages = election.start_election();
    assert!(
        !messages.is_empty(),
        "a node without greater peers should become the leader and send `Coordinator`, also to \
         itself; it sent nothing"
    );
    election.handle_message(NodeId(7), ElectionMessage::Ok { from: NodeId(7) });
    election.handle_message(
        NodeId(7),
        ElectionMessage::Coordinator { leader: NodeId(7) },
    );
    assert_eq!(
        election.leader(),
        Some(NodeId(7)),
        "node 5 should follow node 7 after the `Coordinator` of that greater node"
    );
}

/// Section 1.5.
#[test_kit::test]
fn test_shard_assignment() {
    let manager = ShardManager::new(16);
    manager.assign(&[NodeId(1), NodeId(2), NodeId(3), NodeId(4)]);
    for shard in 0..16 {
        assert!(
            manager.get_owner(ShardId(shard)).is_some(),
            "shard {shard} has no owner, but `assign` should give each shard one"
        );
    }
}

/// Section 1.5.
#[test_kit::test]
fn test_shard_rebalance() {
    let manager = ShardManager::new(8);
    manager.assign(&[NodeId(1), NodeId(2)]);
    let moves = manager.rebalance(&[NodeId(1), NodeId(2), NodeId(3)]);
    assert!(
        !moves.is_empty(),
        "the new node 3 should get its share of the 8 shards, but no shard moved"
    );
}

/// Section 1.6, no hint.
#[test_kit::test]
fn test_cluster_config_default() {
    let config = ClusterConfig::default();
    assert_eq!(
        config.heartbeat_interval,
        Duration::from_secs(1),
        "the default heartbeat interval should be 1 s"
    );
    assert_eq!(
        config.phi_threshold, 8.0,
        "by default a node should be suspected at phi = 8"
    );
    assert_eq!(
        config.num_shards, 64,
        "the default number of shards should be 64"
    );
}

/// Section 1.6.
#[test_kit::test]
fn test_cluster_membership_subscribe() {
    let manager = ClusterManager::new(ClusterConfig::default());
    let watched = manager.subscribe();
    assert!(
        watched.borrow().is_empty(),
        "a subscriber should see no member of a new cluster"
    );
    manager.join(NodeId(1), "localhost:8080", Instant::now());
    assert_eq!(
        *watched.borrow(),
        [NodeId(1)],
        "a subscriber should see node 1 among the healthy members once it has joined"
    );
}

/// Section 1.6.
#[test_kit::test]
fn test_health_probes() {
    let probes = HealthProbes {
        liveness: true,
        readiness: true,
    };
    let manager = ClusterManager::new(ClusterConfig::default());
    manager.join(NodeId(1), "localhost:8080", Instant::now());
    let reported = manager.on_probes(NodeId(1), probes);
    assert_eq!(
        reported,
        Ok(()),
        "a member should be able to report its probes"
    );
    assert_eq!(
        manager.serving(),
        [NodeId(1)],
        "a healthy member that is alive and ready should get requests"
    );
}
