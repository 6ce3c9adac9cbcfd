//! Turns a contract into a crate whose functions are empty. The starter of a syllabus version is
//! derived from that crate, because the reference has a larger API.

use source::{Edit, apply};
use source_checks::contract::{Contract, Item};
use syn::spanned::Spanned;

const PUBLIC_TESTS: &str = "\n#[cfg(test)]\n#[path = \"../public/mod.rs\"]\nmod public;\n";

/// Returns the text of `lib.rs` for the `contract`, which was parsed from `text`.
pub(crate) fn skeleton(contract: &Contract, text: &str) -> String {
    let mut functions = Vec::new();
    for item in &contract.items {
        match item {
            Item::Function(function) => functions.push(function),
            Item::Methods(block) => functions.extend(&block.functions),
            Item::Implementation(block) => functions.extend(&block.functions),
            _ => {}
        }
    }
    let bodiless = functions.into_iter().filter(|it| it.body.is_none());
    let edits = bodiless.filter_map(|function| {
        let end = function.sig.span().byte_range().end;
        let semicolon = end + text[end..].find(';')?;
        Some(Edit::replace(semicolon..semicolon + 1, " {}"))
    });
    let text = apply(text, edits.collect());

    // A contract demands `Send` and `Sync` with an `impl` that real code must not have.
    let is_auto_trait = |line: &&str| {
        line.starts_with("impl") && (line.contains(" Send for ") || line.contains(" Sync for "))
    };
    let lines = text.split_inclusive('\n').filter(|it| !is_auto_trait(it));
    lines.chain([PUBLIC_TESTS]).collect()
}
