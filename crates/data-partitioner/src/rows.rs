//! Tables that are divided by rows or by columns.

use std::collections::{BTreeMap, HashMap};

use crate::{PartitionKey, Partitioner};

/// Some rows of a table, with all of their columns.
#[derive(Debug, Clone)]
pub struct HorizontalPartition<T> {
    /// The number that the partitioner gives to these rows.
    pub partition_id: u32,
    /// The rows.
    pub data: Vec<T>,
}

impl<T: PartitionKey> HorizontalPartition<T> {
    /// Divides a table by rows. Returns the partitions that have rows, in ascending order of id.
    /// The rows keep their order.
    pub fn split_rows(rows: Vec<T>, partitioner: &Partitioner) -> Vec<Self> {
        let mut partitions: BTreeMap<u32, Vec<T>> = BTreeMap::new();
        for row in rows {
            let partition_id = partitioner.partition_for_key(&row);
            partitions.entry(partition_id).or_default().push(row);
        }
        let partition = |(partition_id, data)| Self { partition_id, data };
        partitions.into_iter().map(partition).collect()
    }
}

/// Some columns of a table, for all of its rows.
#[derive(Debug, Clone)]
pub struct VerticalPartition {
    /// The number of the partition.
    pub partition_id: u32,
    /// The names of the columns.
    pub columns: Vec<String>,
    /// Maps each row's id to its values, in the order of `columns`.
    pub data: HashMap<String, Vec<String>>,
}

impl VerticalPartition {
    /// Returns a row's values by column name, or `None` if no partition has the row.
    pub fn join_row(partitions: &[Self], row_id: &str) -> Option<HashMap<String, String>> {
        let mut row = None;
        for partition in partitions {
            if let Some(values) = partition.data.get(row_id) {
                let columns = partition.columns.iter().cloned();
                let row = row.get_or_insert_with(HashMap::new);
                row.extend(columns.zip(values.iter().cloned()));
            }
        }
        row
    }
}
