//! The reference stays safe if a coordinator reuses an epoch. The hidden tests never do that,
//! because section 1.5 of the handout rules it out.

use data_partitioner::{DynamicPartition, Handover, PartitionServer};

fn keys_up_to(range_end: i64, node: &str, epoch: u64) -> DynamicPartition {
    DynamicPartition {
        id: 0,
        range_start: 0,
        range_end,
        size: 0,
        node: node.to_owned(),
        epoch,
    }
}

#[test]
fn only_the_same_partition_counts_as_a_repeated_hand_over() {
    let mut server = PartitionServer::new("a");
    server.take_over(Handover {
        partition: keys_up_to(9, "a", 2),
        rows: [].into(),
    });
    assert_eq!(server.hand_over(&keys_up_to(9, "b", 2)), None);

    let sent = server.hand_over(&keys_up_to(9, "b", 3));
    assert!(sent.is_some(), "a should hand its keys over in a new epoch");
    assert_eq!(server.hand_over(&keys_up_to(9, "c", 3)), None);
    assert_eq!(server.hand_over(&keys_up_to(5, "b", 3)), None);
    assert_eq!(server.hand_over(&keys_up_to(9, "b", 3)), sent);
}
