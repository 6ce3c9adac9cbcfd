//! Refuses macros that read files or the environment, or that hide what they do.

use super::finding::Finding;
use super::rule::{self, Rule};
use super::tokens::TokenList;

/// Macros that are refused only when called, because their names may also be ordinary identifiers.
const REFUSED_CALLS: [(&str, &Rule); 5] = [
    ("env", rule::ENVIRONMENT),
    ("include", rule::INCLUDE),
    ("asm", rule::ASSEMBLY),
    ("naked_asm", rule::ASSEMBLY),
    ("concat_idents", rule::MACRO_INDIRECTION),
];

/// Macros that are refused wherever their name appears, because the name could be passed to one of
/// the submission's macros, which then calls it.
const REFUSED_NAMES: [(&str, &Rule); 4] = [
    ("option_env", rule::ENVIRONMENT),
    ("include_str", rule::INCLUDE),
    ("include_bytes", rule::INCLUDE),
    ("global_asm", rule::ASSEMBLY),
];

/// Finds the uses of refused macros.
pub(super) fn inspect(tokens: &TokenList) -> Vec<Finding> {
    (0..tokens.len())
        .filter_map(|index| inspect_token(tokens, index))
        .collect()
}

fn inspect_token(tokens: &TokenList, index: usize) -> Option<Finding> {
    let name = tokens.word(index)?;
    let called = tokens.is_punct(index + 1, '!') && tokens.closing_index(index + 2).is_some();
    let rule = REFUSED_NAMES
        .iter()
        .find(|(refused, _)| *refused == name)
        .or_else(|| {
            REFUSED_CALLS
                .iter()
                .find(|(refused, _)| called && *refused == name)
        })?
        .1;
    // A `macro_rules!` definition with this name is reported by another rule.
    let defined = index >= 2 && tokens.word(index - 2) == Some("macro_rules");
    (!defined).then(|| tokens.finding(index, rule, &format!("{name}!")))
}
