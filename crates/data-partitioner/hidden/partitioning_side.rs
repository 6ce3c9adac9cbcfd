// Makes the calls of `partitioning.rs` on one implementation, `api`.

use std::collections::{BTreeMap, HashMap};

use testbed::{Side, View};

use super::Call;
use api::{
    HorizontalPartition, HotSpotDetector, PartitionKey, PartitionStrategy, Partitioner,
    VerticalPartition,
};

struct Key(Vec<u8>);

impl PartitionKey for Key {
    fn partition_key(&self) -> Vec<u8> {
        self.0.clone()
    }
}

pub struct Tables {
    detector: HotSpotDetector,
    ratio: f64,
    /// The number of accesses to each partition that the detector knows.
    counts: BTreeMap<u32, usize>,
}

impl Tables {
    pub fn new(ratio: f64) -> Self {
        Self {
            detector: HotSpotDetector::new(ratio),
            ratio,
            counts: BTreeMap::new(),
        }
    }

    /// Whether a count is exactly at the threshold, and rounding of the average decides.
    fn depends_on_rounding(&self) -> bool {
        let partitions = self.counts.len();
        let total: usize = self.counts.values().sum();
        let is_at_threshold =
            |count: &usize| (count * partitions) as f64 == self.ratio * total as f64;
        !partitions.is_power_of_two() && self.counts.values().any(is_at_threshold)
    }
}

fn by_range(boundaries: &[i64]) -> Partitioner {
    let boundaries = boundaries.to_vec();
    let partitions = boundaries.len() as u32 + 1;
    Partitioner::new(PartitionStrategy::Range { boundaries }, partitions)
}

fn report_split_rows(boundaries: &[i64], keys: &[i64], view: &mut View) {
    let rows = keys.iter().map(|key| Key(key.to_be_bytes().to_vec()));
    let partitions = HorizontalPartition::split_rows(rows.collect(), &by_range(boundaries));

    let decode = |Key(bytes): &Key| i64::from_be_bytes(bytes[..].try_into().expect("8 bytes"));
    let mut shown = Vec::new();
    for partition in partitions {
        let keys: Vec<i64> = partition.data.iter().map(decode).collect();
        shown.push(format!(
            "partition {} with {keys:?}",
            partition.partition_id
        ));
    }
    let rule = "`split_rows` must return only the partitions that have rows, in ascending order of \
        id. The rows of each partition keep their original order. (1.3)";
    view.text("split_rows()", shown.join(", "), rule);
}

fn report_join_row(has_row: &[bool], view: &mut View) {
    let mut partitions = Vec::new();
    for (number, &has_row) in has_row.iter().enumerate() {
        let mut data = HashMap::new();
        if has_row {
            // Empty and padded values must be returned unchanged.
            let name = ["Ada", "", " é "][number % 3].to_owned();
            let city = "x".repeat(number / 2);
            data.insert("row".to_owned(), vec![name, city]);
        }
        partitions.push(VerticalPartition {
            partition_id: number as u32,
            columns: vec![format!("name {number}"), format!("city {number}")],
            data,
        });
    }

    let row = VerticalPartition::join_row(&partitions, "row");
    let rule = "`join_row` must collect the row's values from all partitions, and return them by \
        column name. If no partition has the row, the result is `None`. (1.3)";
    view.equal("join_row()", row.map(BTreeMap::from_iter), rule);
}

impl Side<Call> for Tables {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::Range { boundaries, key } => {
                let partition = by_range(boundaries).partition_for_key(&Key(key.clone()));
                let rule = "With `Range`, each boundary is the first key of the next partition. A \
                    key is compared by its first eight bytes, padded with zeros and read as a \
                    big-endian `i64`. (1.3)";
                view.equal("partition_for_key()", partition, rule);
            }
            Call::Hash {
                num_partitions,
                key,
            } => {
                let num_partitions = *num_partitions;
                let strategy = PartitionStrategy::Hash { num_partitions };
                let partitioner = Partitioner::new(strategy, num_partitions);
                let partition = partitioner.partition_for_key(&Key(key.clone()));
                let rule = "With `Hash`, a key's partition is its `hash_key` modulo the number of \
                    partitions. A count of 0 is treated as 1. (1.3)";
                view.equal("partition_for_key()", partition, rule);
            }
            Call::Rows { boundaries, keys } => report_split_rows(boundaries, keys, view),
            Call::Columns(has_row) => report_join_row(has_row, view),
            Call::Watch(partition) => {
                self.detector.watch(*partition);
                self.counts.entry(*partition).or_default();
            }
            Call::Access(partition) => {
                self.detector.record_access(*partition);
                *self.counts.entry(*partition).or_default() += 1;
            }
        }

        let name = format!("detect_hot_spots() with a ratio of {}", self.ratio);
        if self.depends_on_rounding() {
            view.open(name);
        } else {
            let rule = "`detect_hot_spots` lists, in ascending order, the partitions with more \
                than the ratio times the average number of accesses. Watched partitions count for \
                the average even if they are idle. (1.3)";
            view.equal(name, self.detector.detect_hot_spots(), rule);
        }
    }
}
