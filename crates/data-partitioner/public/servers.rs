//! A partition that moves from one server to another.

use crate::{DynamicPartition, Handover, PartitionServer, RouteError};

fn all_keys(node: &str, epoch: u64) -> DynamicPartition {
    DynamicPartition {
        id: 0,
        range_start: i64::MIN,
        range_end: i64::MAX,
        size: 0,
        node: node.to_string(),
        epoch,
    }
}

/// Section 1.6, hint 2.
#[test_kit::test]
fn a_server_hands_its_rows_over() {
    let [mut a, mut b] = ["a", "b"].map(PartitionServer::new);
    assert_eq!(
        a.put(1, "one"),
        Err(RouteError::Unknown),
        "a server that has never had the key should answer `Unknown`"
    );
    let partition = all_keys("a", 0);
    let rows = [(1, "one".to_string())].into();
    assert!(
        a.take_over(Handover { partition, rows }),
        "the first server should accept a `Handover` for its own node"
    );

    let handover = a
        .hand_over(&all_keys("b", 1))
        .expect("`hand_over` should succeed, because a has all keys");
    assert_eq!(
        a.put(1, "late"),
        Err(RouteError::Moved(all_keys("b", 1))),
        "after `hand_over`, the old server should refuse the write and name the partition's new \
         node"
    );
    assert!(
        b.take_over(handover),
        "the new server should accept the partition that was handed over to it"
    );
    assert_eq!(
        b.get(1),
        Ok(Some("one")),
        "the new server should have the row: a move loses no accepted write"
    );
}

/// The servers a and b, and the message in which a has just sent order 17, "open", to b in epoch 1.
fn a_move_under_way() -> (PartitionServer, PartitionServer, Handover) {
    let [mut a, b] = ["a", "b"].map(PartitionServer::new);
    a.take_over(Handover {
        partition: all_keys("a", 0),
        rows: [].into(),
    });
    a.put(17, "open")
        .expect("the write should succeed, because a has taken over all keys");
    let handover = a
        .hand_over(&all_keys("b", 1))
        .expect("`hand_over` should succeed, because a has all keys");
    (a, b, handover)
}

/// Section 1.6, hint 2.
#[test_kit::test]
fn a_lost_handover_can_be_sent_again() {
    let (mut a, _, lost) = a_move_under_way();
    assert_eq!(
        a.hand_over(&all_keys("b", 1)),
        Some(lost),
        "asked again for epoch 1, a should return the same rows: it may have the only copy"
    );
}

/// Section 1.6, hint 2.
#[test_kit::test]
fn a_duplicate_handover_undoes_no_write() {
    let (_, mut b, handover) = a_move_under_way();
    b.take_over(handover.clone());
    b.put(17, "paid")
        .expect("the write should succeed, because b has taken over all keys");
    let accepted = b.take_over(handover);
    assert_eq!(
        b.get(17),
        Ok(Some("paid")),
        "the write should survive a second copy of the handover of epoch 1"
    );
    assert!(
        !accepted,
        "`take_over` should return false for the duplicate"
    );
}

/// Section 1.6, hint 2.
#[test_kit::test]
fn a_partition_comes_back_without_its_deleted_rows() {
    let (mut a, mut b, handover) = a_move_under_way();
    b.take_over(handover);
    b.delete(17)
        .expect("the write should succeed, because b has taken over all keys");
    a.take_over(
        b.hand_over(&all_keys("a", 2))
            .expect("`hand_over` should succeed, because b has all keys"),
    );
    assert_eq!(
        a.get(17),
        Ok(None),
        "order 17 was deleted on b, so it should not return from the copy that a kept"
    );
    a.hand_over(&all_keys("b", 1));
    assert_eq!(
        a.put(18, "open"),
        Ok(()),
        "a got the keys back in epoch 2, so a late request of epoch 1 should not take them away"
    );
}

/// Section 1.6.
#[test_kit::test]
fn a_move_checks_every_key_of_its_range() {
    let middle = |node, epoch| DynamicPartition {
        range_start: 10,
        range_end: 20,
        ..all_keys(node, epoch)
    };
    let mut a = PartitionServer::new("a");
    let handover = |epoch| Handover {
        partition: all_keys("a", epoch),
        rows: [].into(),
    };
    a.take_over(handover(0));
    a.hand_over(&middle("b", 2))
        .expect("`hand_over` should succeed, because a has all keys");

    assert_eq!(
        a.hand_over(&all_keys("c", 3)),
        None,
        "a has handed the keys from 10 to 20 to b, so it cannot hand all keys to c"
    );
    assert!(
        !a.take_over(handover(1)),
        "the keys from 10 to 20 left in epoch 2, so a should refuse all keys in epoch 1"
    );
}
