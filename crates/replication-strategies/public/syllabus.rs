//! The tests of the syllabus.

use chrono::{Duration, Utc};

use crate::{ConflictResolver, ConflictableValue, LeaderlessCluster, MultiLeaderCluster};
use crate::{ReplicationMode, SingleLeaderCluster};

/// Section 1.4, hint 2.
#[test_kit::test]
async fn test_single_leader_sync() {
    let cluster = SingleLeaderCluster::new(ReplicationMode::Synchronous);
    for id in ["a", "b", "c"] {
        cluster.add_node(id);
    }
    assert!(
        cluster.elect_leader().await.is_some(),
        "a leader should be elected: all three nodes answer"
    );
    let written = cluster.write("tea".to_owned(), "1".to_owned()).await;
    assert_eq!(
        written,
        Ok(()),
        "a synchronous write should succeed while all followers answer"
    );
    assert_eq!(
        cluster.read_from_leader("tea").await.as_deref(),
        Some("1"),
        "the leader should have the value that was written"
    );
    for node in cluster.nodes(Utc::now()) {
        assert_eq!(
            node.data["tea"].value, "1",
            "node {} should have the value: a synchronous write reaches all followers",
            node.id
        );
    }
}

/// Section 1.5.
#[test_kit::test]
fn test_conflict_resolution_lww() {
    let cluster = MultiLeaderCluster::new(ConflictResolver::LastWriteWins);
    let now = Utc::now();
    let written = |value: &str, timestamp, origin: &str| ConflictableValue {
        value: value.to_owned(),
        version: 1,
        timestamp,
        origin: origin.to_owned(),
    };
    let old = written("old", now - Duration::seconds(10), "node1");
    let new = written("new", now, "node2");
    assert_eq!(
        cluster.resolve_conflict(&old, &new).value,
        "new",
        "the value with the later timestamp should win"
    );
    assert_eq!(
        cluster.resolve_conflict(&new, &old).value,
        "new",
        "the later value should win in either order of the arguments"
    );
}

/// Section 1.6.
#[test_kit::test]
fn test_quorum_config() {
    let cluster = LeaderlessCluster::new(5, 3, 3);
    assert_eq!(
        cluster.read_quorum, 3,
        "`read_quorum` should be R, the second argument of `new`"
    );
    assert_eq!(
        cluster.write_quorum, 3,
        "`write_quorum` should be W, the third argument of `new`"
    );
}

/// Section 1.5.
#[test_kit::test]
async fn two_leaders_agree_after_an_exchange() {
    let cluster = MultiLeaderCluster::new(ConflictResolver::LastWriteWins);
    cluster.add_leader("paris", "Europe");
    cluster.add_leader("lima", "America");
    let now = Utc::now();
    let later = now + Duration::seconds(1);
    assert_eq!(
        cluster.write("paris", "tea", "1", later).await,
        Ok(()),
        "each leader should accept writes"
    );
    assert_eq!(
        cluster.write("lima", "tea", "2", now).await,
        Ok(()),
        "lima should accept its write too, although paris has written the same key"
    );
    assert_eq!(
        cluster.exchange("paris", "lima").await,
        Ok(()),
        "an exchange between two known leaders should succeed"
    );
    for leader in cluster.leaders() {
        assert_eq!(
            leader.data["tea"].value, "1",
            "leader {} should show the value of paris, whose timestamp is the later one",
            leader.id
        );
    }
}
