//! Memory that outlives a node, through which the nodes of a simulation could bypass its network.

use super::finding::Finding;
use super::rule;
use super::tokens::Leaves;

/// Each keyword `static`. `thread_local!` needs that keyword too, and `'static` is a lifetime.
pub(super) fn inspect(leaves: &Leaves) -> Vec<Finding> {
    let statics = (0..leaves.len()).filter(|index| leaves.is_keyword(*index, "static"));
    statics
        .map(|index| Finding::new(leaves.place(index), rule::SHARED_MEMORY, "static"))
        .collect()
}
