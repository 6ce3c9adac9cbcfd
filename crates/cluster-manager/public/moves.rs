//! Which shards move when the nodes change.

use crate::{NodeId, ShardId, ShardManager};

/// Section 1.5.
#[test_kit::test]
fn only_the_shards_of_a_lost_node_move() {
    let shards = ShardManager::new(12);
    shards.assign(&[1, 2, 3, 4].map(NodeId));
    let lost = shards.shards_of(NodeId(4));
    let survivors = [1, 2, 3].map(NodeId);
    let mut moved: Vec<ShardId> = shards
        .rebalance(&survivors)
        .iter()
        .map(|step| step.shard)
        .collect();
    moved.sort();
    assert_eq!(
        moved, lost,
        "the three shards of node 4 should move, and no others"
    );
    assert_eq!(
        survivors.map(|node| shards.shards_of(node).len()),
        [4, 4, 4],
        "nodes 1, 2 and 3 should have equal shares of the 12 shards"
    );
}

/// Section 1.5.
#[test_kit::test]
fn the_extra_shards_stay_where_they_are() {
    let shards = ShardManager::new(8);
    shards.assign(&[2, 3].map(NodeId));
    let nodes = [1, 2, 3].map(NodeId);
    let moves = shards.rebalance(&nodes);
    assert_eq!(
        nodes.map(|node| shards.shards_of(node).len()),
        [2, 3, 3],
        "nodes 2 and 3 had four shards each, so the new node 1 should get the smaller share"
    );
    assert_eq!(moves.len(), 2, "two moves are enough; got {moves:?}");
}
