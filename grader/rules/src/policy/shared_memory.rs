//! Refuses static variables, through which the nodes of a simulation could bypass its network.

use super::finding::Finding;
use super::rule;
use super::tokens::TokenList;

/// Finds every `static` keyword. This also catches `thread_local!`, but not the lifetime `'static`.
pub(super) fn inspect(leaves: &TokenList) -> Vec<Finding> {
    let statics = (0..leaves.len()).filter(|index| leaves.is_keyword(*index, "static"));
    statics
        .map(|index| Finding::new(leaves.place(index), rule::SHARED_MEMORY, "static"))
        .collect()
}
