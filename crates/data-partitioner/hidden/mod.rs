//! The hidden tests. Each criterion has a file of its own name, except that `scattering` is
//! "scatter-gather". Most tests make the same random calls on the submission and the reference,
//! through the criterion's `_side.rs` file, and then try one large input.
//!
//! Two helpers check the essential rule of "moving" without the reference: `orders` tries every
//! order of the messages of a few moves, and `histories` tries long random runs. This file has the
//! key ranges and moves that the tests share.

// generated: modules
mod histories;
mod indexes;
mod moving;
mod orders;
mod partitioning;
mod ranges;
mod rebalancing;
mod routing;
mod scattering;
// end generated

use ::data_partitioner as reference;
pub(crate) use testbed::{check, check_eq, check_items};

use crate::DynamicPartition;

/// A fixed history of moves, which tests refer to by their index, or *number*. Each is the first
/// key, last key, node and epoch of the partition after the move. The missing epochs belong to
/// splits and merges, which are not reported to servers.
pub(crate) const MOVES: [(i64, i64, &str, u64); 8] = [
    (i64::MIN, i64::MAX, "a", 0),
    (i64::MIN, i64::MAX, "b", 1),
    (i64::MIN, 9, "c", 3),
    (10, i64::MAX, "c", 4),
    (i64::MIN, i64::MAX, "a", 6),
    (i64::MIN, -1, "b", 8),
    (0, i64::MAX, "c", 9),
    (i64::MIN, -1, "c", 10),
];

/// These keys cut the key space into pieces, from which random ranges are built. Each begins a
/// piece, and some pieces have only one key.
pub(crate) const STARTS: [i64; 6] = [i64::MIN, i64::MIN + 1, 0, 1, 1 << 40, i64::MAX];

/// The first and the last key of the pieces from `one` to `other`, which are indexes of [`STARTS`].
pub(crate) fn range_of(one: usize, other: usize) -> (i64, i64) {
    let next = STARTS.get(one.max(other) + 1);
    (
        STARTS[one.min(other)],
        next.map_or(i64::MAX, |next| next - 1),
    )
}

/// The first and the last key of each piece.
pub(crate) fn border_keys() -> Vec<i64> {
    let mut keys: Vec<i64> = (0..STARTS.len())
        .flat_map(|piece| <[i64; 2]>::from(range_of(piece, piece)))
        .collect();
    keys.dedup();
    keys
}

/// Derives a partition's id from its first key, because a partition keeps its id when a split or
/// merge changes its end.
fn id_of_range(range_start: i64) -> u32 {
    // Unlike a plain cast, this prime gives each of `STARTS` a different id.
    range_start.rem_euclid(1_000_003) as u32
}

/// Whether two ranges, each given by its first and last key, share a key.
fn overlap((first, last): (i64, i64), (other_first, other_last): (i64, i64)) -> bool {
    first <= other_last && other_first <= last
}

/// The first and last key of one of [`MOVES`].
fn moved_keys(number: usize) -> (i64, i64) {
    let (first, last, ..) = MOVES[number];
    (first, last)
}

/// The node that has the partition after one of [`MOVES`].
fn new_node(number: usize) -> &'static str {
    let (_, _, node, _) = MOVES[number];
    node
}

/// Formats a key for a failure message.
pub(crate) fn key_text(key: i64) -> String {
    match key {
        i64::MIN => "i64::MIN".to_owned(),
        i64::MAX => "i64::MAX".to_owned(),
        key => key.to_string(),
    }
}

/// Formats one of [`MOVES`] for a failure message.
pub(crate) fn move_text(number: usize) -> String {
    let (first, last, node, epoch) = MOVES[number];
    format!(
        "keys {}..={} on {node} with epoch {epoch}",
        key_text(first),
        key_text(last)
    )
}

/// The partition after one of [`MOVES`].
pub(crate) fn moved(number: usize) -> DynamicPartition {
    let (range_start, range_end, node, epoch) = MOVES[number];
    DynamicPartition {
        id: epoch as u32,
        range_start,
        range_end,
        size: 0,
        node: node.to_string(),
        epoch,
    }
}
