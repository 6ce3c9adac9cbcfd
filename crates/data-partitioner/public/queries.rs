//! Indexes, queries of many partitions, and plans.

use std::future::{pending, ready};
use std::time::Duration;

use crate::{
    GlobalSecondaryIndex, LocalSecondaryIndex, PartitionRebalancer, RebalanceStrategy,
    ScatterGather,
};

/// Section 1.7, hint 1.
#[test_kit::test]
fn an_index_follows_its_rows() {
    let mut local = LocalSecondaryIndex::new();
    let mut global = GlobalSecondaryIndex::new();
    local.index(0, "open", 17);
    global.index(0, "open", 17);
    local.update(0, &"open", "paid", 17);
    global.update(0, &"open", "paid", 17);
    let open = local.query(&"open");
    assert!(
        open.is_empty(),
        "`update` should remove the old entry from the local index; got {open:?}"
    );
    assert_eq!(
        local.query(&"paid"),
        [&17],
        "`update` should add row 17 to the local index under its new key"
    );
    assert_eq!(
        global.query(&"open"),
        None,
        "the global index should return `None` for the old key, which has no row left"
    );

    local.move_rows(0, 1, |&row| row > 10);
    global.move_rows(0, 1, |&row| row > 10);
    assert_eq!(
        local.query_partition(1, &"paid"),
        [&17],
        "`move_rows` should move the entry of row 17 to partition 1 of the local index"
    );
    assert_eq!(
        global.query(&"paid"),
        Some(&vec![(1, 17)]),
        "after `move_rows`, the global index should name partition 1 for row 17"
    );
    assert!(
        local.remove(1, &"paid", &17),
        "`remove` should find the entry in partition 1, where it was moved"
    );
    assert!(
        !global.remove(0, &"paid", &17),
        "`remove` should find no entry in partition 0: row 17 has moved to partition 1"
    );
}

/// Section 1.8.
#[test_kit::test(start_paused = true)]
async fn a_query_names_the_partitions_that_do_not_answer() {
    let mut query = ScatterGather::new();
    let ask = |partition| async move {
        match partition {
            2 => pending().await,
            _ => partition * 10,
        }
    };
    let deadline = tokio::time::sleep(Duration::from_millis(10));
    let scatter = query.scatter_until(&[3, 2, 1], ask, deadline);
    tokio::time::timeout(Duration::from_secs(1), scatter)
        .await
        .expect("`scatter_until` should return at its deadline, although partition 2 is silent");
    assert_eq!(
        query.missing(),
        [2],
        "only partition 2 should be missing: the others had their answers before the deadline"
    );
    query.scatter(&[2], |_| ready(20)).await;
    assert_eq!(
        query.gather(),
        [10, 20, 30],
        "`gather` should return the answers of both calls, in ascending order of partition"
    );
}

/// Section 1.9.
#[test_kit::test]
fn two_new_nodes_take_six_of_nine_partitions() {
    let current = (0..9).map(|partition| (partition, "a".to_string()));
    let rebalancer = PartitionRebalancer::new(RebalanceStrategy::MinimumMovement);
    let nodes = ["a", "b", "c"].map(String::from);
    let moves = rebalancer.plan_rebalance(&current.collect(), &nodes);
    assert_eq!(
        moves.len(),
        6,
        "expected six moves, the fewest that give each of three nodes three of the nine partitions"
    );
    let to_b = moves.iter().filter(|(_, _, to)| to == "b").count();
    assert_eq!(
        to_b, 3,
        "node b should get its share: three of the nine partitions"
    );
}

/// Section 1.7, hint 2.
#[test_kit::test]
fn an_update_to_the_same_key_keeps_the_row() {
    let mut local = LocalSecondaryIndex::new();
    local.index(0, "paid", 17);
    local.update(0, &"paid", "paid", 17);
    assert_eq!(
        local.query(&"paid"),
        [&17],
        "row 17 is still paid, so the local index should still find it"
    );
    let mut global = GlobalSecondaryIndex::new();
    global.index(0, "paid", 17);
    global.update(0, &"paid", "paid", 17);
    assert_eq!(
        global.query(&"paid"),
        Some(&vec![(0, 17)]),
        "row 17 is still paid, so the global index should still find it"
    );
}
