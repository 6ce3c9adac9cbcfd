//! Refuses macros that read files or the environment, or that hide what they do.

use super::finding::Finding;
use super::rule::{self, Rule};
use super::tokens::TokenList;

/// Macros that are refused only when called, because their names may also be ordinary identifiers.
const CALLS: [(&str, &Rule); 5] = [
    ("env", rule::ENVIRONMENT),
    ("include", rule::INCLUDE),
    ("asm", rule::ASSEMBLY),
    ("naked_asm", rule::ASSEMBLY),
    ("concat_idents", rule::MACRO_INDIRECTION),
];

/// Macros that are refused wherever their name appears, because the name could be passed to one of
/// the submission's macros, which then calls it.
const NAMES: [(&str, &Rule); 4] = [
    ("option_env", rule::ENVIRONMENT),
    ("include_str", rule::INCLUDE),
    ("include_bytes", rule::INCLUDE),
    ("global_asm", rule::ASSEMBLY),
];

/// Finds the uses of refused macros.
pub(super) fn inspect(leaves: &TokenList) -> Vec<Finding> {
    (0..leaves.len())
        .filter_map(|index| call(leaves, index))
        .collect()
}

fn call(leaves: &TokenList, index: usize) -> Option<Finding> {
    let name = leaves.word(index)?;
    let called = leaves.is_punct(index + 1, '!') && leaves.closing(index + 2).is_some();
    let rule = NAMES
        .iter()
        .find(|(refused, _)| *refused == name)
        .or_else(|| CALLS.iter().find(|(refused, _)| called && *refused == name))?
        .1;
    // A `macro_rules!` definition with this name is reported by another rule.
    let defined = index >= 2 && leaves.word(index - 2) == Some("macro_rules");
    (!defined).then(|| Finding::new(leaves.place(index), rule, format!("{name}!")))
}
