//! The tests of the syllabus.

use crate::{
    DynamicPartitionScheme, GlobalSecondaryIndex, HotSpotDetector, LocalSecondaryIndex,
    PartitionKey, PartitionStrategy, Partitioner,
};

struct TestKey(i64);

impl PartitionKey for TestKey {
    fn partition_key(&self) -> Vec<u8> {
        self.0.to_be_bytes().to_vec()
    }
}

/// Section 1.3, no hint.
#[test_kit::test]
fn test_hash_partitioning() {
    let partitioner = Partitioner::new(PartitionStrategy::Hash { num_partitions: 4 }, 4);
    let first = partitioner.partition_for_key(&TestKey(100));
    assert_eq!(
        first,
        partitioner.partition_for_key(&TestKey(100)),
        "the same key should always get the same partition"
    );
    assert!(
        first < 4,
        "expected one of the four partitions 0 to 3, got {first}"
    );
}

/// Section 1.3, hint 1.
#[test_kit::test]
fn test_range_partitioning() {
    let boundaries = vec![100, 200, 300];
    let partitioner = Partitioner::new(PartitionStrategy::Range { boundaries }, 4);
    assert_eq!(
        partitioner.partition_for_key(&TestKey(50)),
        0,
        "key 50 should be in partition 0, before the first boundary, 100"
    );
    assert_eq!(
        partitioner.partition_for_key(&TestKey(150)),
        1,
        "key 150 should be in partition 1, between the boundaries 100 and 200"
    );
    assert_eq!(
        partitioner.partition_for_key(&TestKey(250)),
        2,
        "key 250 should be in partition 2, between the boundaries 200 and 300"
    );
}

/// Section 1.3, hint 2.
#[test_kit::test]
fn test_hot_spot_detection() {
    let mut detector = HotSpotDetector::new(2.0);
    for (partition, accesses) in [(0, 100), (1, 10), (2, 10)] {
        (0..accesses).for_each(|_| detector.record_access(partition));
    }
    let hot = detector.detect_hot_spots();
    assert!(
        hot.contains(&0),
        "partition 0 should be hot: its 100 accesses are more than twice the average of 40; got \
         {hot:?}"
    );
}

/// Section 1.4, hint 1.
#[test_kit::test]
fn test_dynamic_partition_split() {
    let mut scheme = DynamicPartitionScheme::new(100, 10);
    for key in 0..150 {
        scheme.insert(key);
    }
    assert!(
        scheme.maybe_split(0).is_some(),
        "a partition with 150 rows should split at a threshold of 100, but `maybe_split` returned \
         `None`"
    );
    assert_eq!(
        scheme.partitions().len(),
        2,
        "one split should leave two partitions"
    );
}

/// Section 1.7, hint 1.
#[test_kit::test]
fn test_local_secondary_index() {
    let mut index: LocalSecondaryIndex<String, u64> = LocalSecondaryIndex::new();
    index.index(0, "status".to_string(), 1);
    index.index(0, "status".to_string(), 2);
    index.index(1, "status".to_string(), 3);
    assert_eq!(
        index.query(&"status".to_string()).len(),
        3,
        "a local query should return the rows of all partitions: two from partition 0 and one from \
         partition 1"
    );
}

/// Section 1.7, hint 1.
#[test_kit::test]
fn test_global_secondary_index() {
    let mut index: GlobalSecondaryIndex<String, u64> = GlobalSecondaryIndex::new();
    index.index(0, "active".to_string(), 1);
    index.index(1, "active".to_string(), 2);
    let rows = index.query(&"active".to_string());
    assert_eq!(
        rows.map(Vec::len),
        Some(2),
        "a global query should return both rows with the key, one from each partition"
    );
}
