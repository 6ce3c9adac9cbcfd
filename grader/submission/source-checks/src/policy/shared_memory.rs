//! Refuses static variables, through which the nodes of a simulation could bypass its network.

use super::finding::Finding;
use super::rule;
use super::tokens::TokenList;

/// Finds every `static` keyword. This also catches `thread_local!`, but not the lifetime `'static`.
pub(super) fn inspect(tokens: &TokenList) -> Vec<Finding> {
    (0..tokens.len())
        .filter(|index| tokens.is_keyword(*index, "static"))
        .map(|index| tokens.finding(index, rule::SHARED_MEMORY, "static"))
        .collect()
}
