//! Finds modules whose files are missing from the submission.

use source::{SourceFile, SourceTree, files_of_module, name_of};
use syn::spanned::Spanned;

use super::finding::Finding;
use super::rule;
use super::tokens::Place;

/// Finds the `mod name;` declarations in `file` that have no matching file in `tree`.
pub(super) fn inspect(file: &SourceFile, tree: &SourceTree) -> Vec<Finding> {
    let mut findings = Vec::new();
    inspect_items(&file.ast.items, &file.module, tree, &mut findings);
    findings
}

fn inspect_items(
    items: &[syn::Item],
    module: &[String],
    tree: &SourceTree,
    findings: &mut Vec<Finding>,
) {
    for item in items {
        let syn::Item::Mod(declaration) = item else {
            continue;
        };
        let name = name_of(&declaration.ident);
        let path = [module, std::slice::from_ref(&name)].concat();
        if let Some((_, items)) = &declaration.content {
            inspect_items(items, &path, tree, findings);
        } else {
            let has_file = files_of_module(&path)
                .iter()
                .any(|path| tree.file(path).is_some());
            // A module under `#[cfg(…)]` may not be compiled, so its file may be missing.
            let conditional = declaration
                .attrs
                .iter()
                .any(|attr| attr.path().is_ident("cfg"));
            if !has_file && !conditional {
                let place = Place::start_of(declaration.mod_token.span());
                findings.push(Finding::new(
                    place,
                    rule::MODULE_FILE,
                    format!("mod {name};"),
                ));
            }
        }
    }
}
