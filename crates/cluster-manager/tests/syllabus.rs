//! Tests of what is not graded: the syllabus's extra items, and the detector's precision. The
//! syllabus's other tests are in `public/`.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use cluster_manager::{
    ClusterConfig, ClusterError, ClusterManager, HealthChecker, HealthProbes, LeaderElection,
    LeaderElectionAlgorithm, NodeId, NodeState, PhiAccrualDetector, ShardManager,
};

#[test]
fn test_node_states() {
    use NodeState::{Healthy, Joining, Leaving, Left, Suspected, Unreachable};

    let mut states = vec![Joining, Healthy, Suspected, Unreachable, Leaving, Left];
    states.dedup();
    assert_eq!(states.len(), 6, "the states of the syllabus");
}

#[test]
fn a_shard_manager_knows_its_coordinator() {
    let mut shards = ShardManager::new(16);
    assert_eq!(shards.coordinator(), None);
    shards.set_coordinator(NodeId(3));
    assert_eq!(shards.coordinator(), Some(NodeId(3)));
}

#[tokio::test]
async fn a_health_checker_shows_what_a_member_has_reported() {
    let cluster = ClusterManager::new(ClusterConfig::default());
    cluster.join(NodeId(1), "10.0.0.1:80", Instant::now());
    let probes = HealthProbes {
        liveness: true,
        readiness: false,
    };
    cluster.on_probes(NodeId(1), probes).unwrap();
    let checker = HealthChecker::new(Duration::from_secs(5)).with_liveness("/alive");
    assert_eq!(checker.liveness_endpoint, "/alive");
    assert_eq!(checker.check(&cluster.members()[0]).await, probes);
}

#[test]
fn a_member_is_joining_until_it_has_its_shards() {
    // With this many shards, the other thread sees the members in the middle of a rebalance.
    let cluster = ClusterManager::new(ClusterConfig {
        num_shards: 10_000,
        ..ClusterConfig::default()
    });
    let is_over = AtomicBool::new(false);
    std::thread::scope(|scope| {
        scope.spawn(|| {
            for id in 1..=20 {
                cluster.join(NodeId(id), "", Instant::now());
            }
            is_over.store(true, Ordering::Relaxed);
        });
        while !is_over.load(Ordering::Relaxed) {
            for member in cluster.members() {
                let shards = cluster.shards_of(member.id).len();
                let expected = member.state == NodeState::Joining || shards > 0;
                assert!(expected, "{:?} with {shards} shards", member.state);
            }
        }
    });

    cluster.leave(NodeId(20)).unwrap();
    let states = cluster.members().into_iter().map(|member| member.state);
    let healthy = states.filter(|state| *state == NodeState::Healthy).count();
    assert_eq!(healthy, 19, "all 20 members but the one that has left");
}

#[test]
fn the_greatest_healthy_member_leads() {
    let cluster = ClusterManager::new(ClusterConfig::default());
    assert_eq!(cluster.trigger_election(), Err(ClusterError::NoLeader));
    for id in [1, 3, 2] {
        cluster.join(NodeId(id), "", Instant::now());
    }
    assert_eq!(cluster.trigger_election(), Ok(NodeId(3)));
    cluster.leave(NodeId(3)).unwrap();
    assert_eq!(cluster.leader(), Some(NodeId(2)));
    assert_eq!(cluster.my_shards(NodeId(2)).len(), 32);
    assert_eq!(cluster.my_shards(NodeId(3)), []);
}

#[test]
fn raft_based_elections_are_those_of_a_bully() {
    let mut alone = LeaderElection::new(NodeId(1), LeaderElectionAlgorithm::RaftBased);
    alone.start_election();
    assert!(alone.is_leader());
}

#[test]
fn an_interval_of_years_leaves_no_rounding_error_behind() {
    let mut detector = PhiAccrualDetector::new(8.0, 2);
    let mut heard = Instant::now();
    for millis in [0, 100_000_000_000, 800, 1_200] {
        heard += Duration::from_millis(millis);
        detector.heartbeat_at(heard);
    }
    // Two deviations of 200 ms above the mean of 1 s.
    let phi = detector.phi(heard + Duration::from_millis(1_400), heard);
    assert!((phi - 1.643).abs() < 0.001, "expected 1.643, got {phi}");
}
