//! Four members that share 64 shards.

use std::time::{Duration, Instant};

use crate::{ClusterConfig, ClusterManager, NodeId};

const NODES: [NodeId; 4] = [NodeId(1), NodeId(2), NodeId(3), NodeId(4)];

/// Runs a scenario on four nodes that have just joined. A deadlock fails the test.
fn with_four_members(scenario: fn(&ClusterManager, Instant)) {
    test_kit::watch_steps(Duration::from_secs(3), String::new, move || {
        let manager = ClusterManager::new(ClusterConfig::default());
        let start = Instant::now();
        for node in NODES {
            manager.join(node, &format!("node-{}", node.0), start);
        }
        scenario(&manager, start);
    });
}

/// The number of shards of each node, with those of nodes 1 to 3 sorted: any of them may have the
/// extra one.
fn shares(manager: &ClusterManager) -> [usize; 4] {
    let mut shares = NODES.map(|node| manager.shards_of(node).len());
    shares[..3].sort_unstable();
    shares
}

fn heartbeat(manager: &ClusterManager, node: NodeId, now: Instant) {
    manager
        .on_heartbeat(node, now)
        .expect("a heartbeat from a node that has joined should not be an error");
}

/// Section 1.6.
#[test_kit::test]
fn a_silent_node_loses_its_share_and_gets_it_back() {
    with_four_members(|manager, mut now| {
        for _ in 0..10 {
            now += Duration::from_secs(1);
            for &node in &NODES[..3] {
                heartbeat(manager, node, now);
            }
        }
        manager.check_members(now);
        assert_eq!(
            shares(manager),
            [21, 21, 22, 0],
            "node 4 has been silent for the 10 s since it joined, so the others should own its \
             shards"
        );
        assert!(
            !manager.serving().contains(&NodeId(4)),
            "node 4 is suspected, so `serving` should not list it, whatever its last probes said"
        );
        heartbeat(manager, NodeId(4), now);
        assert_eq!(
            shares(manager),
            [16; 4],
            "a heartbeat should end the suspicion, and give node 4 its share again"
        );
        manager.check_members(now + Duration::from_millis(100));
        assert_eq!(
            shares(manager),
            [16; 4],
            "node 4 sent a heartbeat 100 ms ago, so it should not be suspected again"
        );
    });
}

/// Section 1.6, no hint.
#[test_kit::test]
fn a_late_heartbeat_does_not_undo_a_leave() {
    with_four_members(|manager, start| {
        manager
            .leave(NodeId(4))
            .expect("a member should be able to leave");
        heartbeat(manager, NodeId(4), start + Duration::from_secs(1));
        assert_eq!(
            shares(manager),
            [21, 21, 22, 0],
            "node 4 has left, so it should own no shard until it joins again"
        );
    });
}
