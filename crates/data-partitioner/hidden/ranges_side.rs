// Makes the calls of `ranges.rs` on one implementation, `api`.

use testbed::{Side, View};

use super::super::key_text;
use super::Call;
use api::{DynamicPartition, DynamicPartitionScheme};

pub const ONE_PARTITION: &str = "Every key from `i64::MIN` to `i64::MAX` must belong to exactly \
    one partition, and `partition_of` must return that partition. (1.4)";

/// Whether these ranges, in any order, cover all keys without a gap or an overlap.
pub fn covers_each_key_once(mut ranges: Vec<(i64, i64)>) -> bool {
    ranges.sort_unstable();
    let mut first_uncovered = Some(i64::MIN);
    for (start, end) in ranges {
        if first_uncovered != Some(start) || end < start {
            return false;
        }
        first_uncovered = end.checked_add(1);
    }
    first_uncovered.is_none()
}

pub struct Table(DynamicPartitionScheme);

impl Table {
    pub fn new() -> Self {
        Self(DynamicPartitionScheme::new(4, 3))
    }

    /// Returns the id of the partition at this index, or an unknown id if there is none.
    fn id(&self, at: usize) -> u32 {
        let partitions = self.0.partitions();
        if let Some(partition) = partitions.get(at) {
            return partition.id;
        }
        // The smallest unknown id may be that of a partition that was merged away.
        (0..u32::MAX)
            .find(|&id| partitions.iter().all(|known| known.id != id))
            .expect("some id is unused")
    }

    /// Formats one detail of every partition as a list.
    fn list(&self, show: fn(&DynamicPartition) -> String) -> String {
        let texts: Vec<String> = self.0.partitions().iter().map(show).collect();
        format!("[{}]", texts.join(", "))
    }

    fn perform(&mut self, call: &Call, view: &mut View) {
        match *call {
            Call::New(split, merge) => self.0 = DynamicPartitionScheme::new(split, merge),
            Call::Insert { first, last } => {
                let is_new: Vec<bool> = (first..=last).map(|key| self.0.insert(key)).collect();
                view.equal(
                    "insert() of each key",
                    is_new,
                    "`insert` must return `true` if the key is new, and `false` if the table \
                     already has it. (1.4)",
                );
            }
            Call::Remove { first, last } => {
                let was_there: Vec<bool> = (first..=last).map(|key| self.0.remove(key)).collect();
                view.equal(
                    "remove() of each key",
                    was_there,
                    "`remove` must return whether the table had a row with that key. (1.4)",
                );
            }
            Call::Split { at } => {
                let id = self.0.maybe_split(self.id(at));
                let rule = if id.is_some() {
                    "A partition with at least `split_threshold` rows must split. `maybe_split` \
                     returns the new partition's id, which is the next id that has never been \
                     used. (1.4)"
                } else {
                    "`maybe_split` must return `None` for an unknown id, and for a partition that \
                     has fewer than `split_threshold` rows or fewer than two. (1.4)"
                };
                view.equal("maybe_split()", id, rule);
            }
            Call::Merge { at } => {
                let is_merged = self.0.maybe_merge(self.id(at));
                let rule = if is_merged {
                    "A partition with fewer than `merge_threshold` rows must merge if either \
                     neighbour fits. A neighbour fits if it is on the same node, and the two have \
                     at most half of `split_threshold` rows together. (1.4)"
                } else {
                    "A partition may merge only if it has fewer than `merge_threshold` rows, and \
                     only with a neighbour on the same node. Together they may have at most half \
                     of `split_threshold` rows. (1.4)"
                };
                view.equal("maybe_merge()", is_merged, rule);
            }
            Call::Move { at, to } => {
                let moved = self.0.move_partition(self.id(at), to);
                view.equal(
                    "move_partition()",
                    moved,
                    "`move_partition` must return `true` if the partition moved. It must return \
                     `false` if the id is unknown, or if the partition is already on that node. \
                     (1.4)",
                );
            }
        }
    }

    fn check_coverage(&self, view: &mut View) {
        let partitions = self.0.partitions().iter();
        let mut ranges = partitions.map(|each| (each.range_start, each.range_end));
        let is_found = |key: i64| {
            let found = self.0.partition_of(key);
            (found.range_start..=found.range_end).contains(&key)
        };
        view.holds(
            "the ranges have no gap or overlap, and `partition_of` finds their ends",
            covers_each_key_once(ranges.clone().collect())
                && ranges.all(|(start, end)| is_found(start) && is_found(end)),
            ONE_PARTITION,
        );
    }

    /// Reports the ids and ranges, with the rule for the call that may have changed them.
    fn report_ranges(&self, call: &Call, view: &mut View) {
        let ranges = self.list(|partition| {
            let first = key_text(partition.range_start);
            let last = key_text(partition.range_end);
            format!("{}: {first}..={last}", partition.id)
        });
        let rule = match call {
            Call::Split { .. } => {
                "A partition splits at its median: the lower half of its rows, rounded down, stay. \
                 The new partition begins at the key of the next row, and is listed after the old \
                 one. (1.4)"
            }
            Call::Merge { .. } => {
                "If both neighbours fit, a partition merges with the lower one. The merged \
                 partition has the keys of both, and the id of the lower one. (1.4)"
            }
            _ => {
                "A new table has one partition, with id 0 and all keys. Only splits and merges \
                 change ids and ranges. (1.4)"
            }
        };
        view.text("the list of ids and ranges", ranges, rule);
    }
}

impl Side<Call> for Table {
    fn apply(&mut self, call: &Call, view: &mut View) {
        self.perform(call, view);
        self.check_coverage(view);
        self.report_ranges(call, view);

        let sizes = self.list(|partition| partition.size.to_string());
        view.text(
            "the list of the partitions' sizes",
            sizes,
            "A partition's `size` must be the number of rows in its range. (1.4)",
        );

        let nodes = self.list(|partition| partition.node.clone());
        view.text(
            "the list of the partitions' nodes",
            nodes,
            "The first partition is on `node-0`, and a split or merge keeps the node. Only \
             `move_partition` changes a partition's node. (1.4)",
        );

        let epochs = self.list(|partition| partition.epoch.to_string());
        let rule = "Splits, merges and moves share one counter, which starts at 1. Each of these \
            changes takes the next number as the epoch of the partitions that it produces. (1.4)";
        view.text("the list of the partitions' epochs", epochs, rule);

        for key in [i64::MIN, 3, 7, i64::MAX] {
            let id = self.0.partition_of(key).id;
            view.equal(
                format!("the id of partition_of({})", key_text(key)),
                id,
                "`partition_of` must return the partition whose range contains the key. (1.4)",
            );
        }
    }
}
