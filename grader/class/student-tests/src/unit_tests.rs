//! Takes the student's solution out of `src/`, so that the tests in there run on the version under
//! test.
//!
//! Each public item of the prototype is replaced by an import from that version, in the same module
//! and on the same line, so that `super::` and `crate::` paths keep working. Private items stay if
//! the tests use them.

use std::collections::BTreeSet;

use quote::ToTokens;
use source::syntax::{is_public, name_of};
use source::{Edit, Files, Import, apply, attributes_of, imports, is_for_tests};
use syn::spanned::Spanned;

use super::interface::Interface;
use super::module_files::{ModuleFile, target_of, words};

/// The longest chain of helpers that is followed, which bounds the work for one student.
const MAX_STEPS: usize = 32;

/// An item of a file that holds a part of the solution.
struct SourceItem<'a> {
    file: &'a str,
    module: Vec<String>,
    item: &'a syn::Item,
    words: BTreeSet<String>,
    stays: bool,
}

/// Returns the texts of `files` without the solution. Tests may import the given `crates`.
pub(super) fn without_solution(
    files: &[ModuleFile],
    interface: &Interface,
    crates: &BTreeSet<String>,
) -> Files {
    let mut items = Vec::new();
    let mut needed = BTreeSet::new();
    for file in files {
        if file.is_for_tests {
            needed.extend(words_in(&file.source.ast));
        } else {
            collect(file, &file.source.ast.items, &file.module, &mut items);
        }
    }

    // Decide which items and imports the tests need.
    keep_calls_of_test_macros(&mut items);
    keep_needed_items(&mut items, &mut needed, interface);
    let is_needed = |import: &Import| {
        let path = import.segments();
        let is_a_crate =
            |name: &String| matches!(name.as_str(), "std" | "core") || crates.contains(name);
        // Traits are used without being named.
        let may_be_a_trait = path.first().is_some_and(is_a_crate)
            || path
                .last()
                .is_some_and(|name| interface.path_of(name, &[]).is_some());
        may_be_a_trait || import.name.is_none() || needed.contains(&import.label())
    };

    // Replace all other items, without changing any line numbers.
    let text_of = |file: &ModuleFile| {
        let source = &file.source;
        let removed = items
            .iter()
            .filter(|placed| placed.file == source.path && !placed.stays);
        let edits = removed.map(|placed| {
            let range = placed.item.span().byte_range();
            let stand_in = match placed.item {
                syn::Item::Use(item) => kept_imports(item, is_needed),
                _ => public_path(placed, interface)
                    .map_or(String::new(), |path| format!("pub use {path};")),
            };
            let lines = "\n".repeat(source.text[range.clone()].matches('\n').count());
            Edit::replace(range, stand_in + &lines)
        });
        (source.path.clone(), apply(&source.text, edits.collect()))
    };
    files.iter().map(text_of).collect()
}

/// Whether the item is a test, or is compiled only for tests.
pub(super) fn is_test_code(item: &syn::Item) -> bool {
    is_for_tests(attributes_of(item)) || is_a_test(item)
}

pub(super) fn is_a_test(item: &syn::Item) -> bool {
    let mut names = attributes_of(item)
        .iter()
        .map(|attribute| attribute.path().segments.last());
    names.any(|name| name.is_some_and(|name| name.ident == "test"))
}

fn collect<'a>(
    file: &'a ModuleFile,
    items: &'a [syn::Item],
    module: &[String],
    all: &mut Vec<SourceItem<'a>>,
) {
    let path = file.source.path.as_str();
    for item in items {
        // The course's own suites are mounted in `lib.rs`.
        let mut targets = attributes_of(item)
            .iter()
            .flat_map(|attribute| target_of(attribute, path));
        let is_given =
            targets.any(|target| target.starts_with("public/") || target.starts_with("hidden/"));
        match item {
            syn::Item::Mod(inner) if !is_given && !is_test_code(item) => {
                let module = [module, &[inner.ident.to_string()]].concat();
                let items = inner.content.as_ref().map_or(&[][..], |(_, items)| items);
                collect(file, items, &module, all);
            }
            _ => all.push(SourceItem {
                file: path,
                module: module.to_vec(),
                item,
                words: words_in(item),
                stays: !is_given && is_test_code(item),
            }),
        }
    }
}

fn words_in(code: &impl ToTokens) -> BTreeSet<String> {
    let text = code.to_token_stream().to_string();
    words(&text).map(str::to_owned).collect()
}

/// Keeps macro calls that may expand to tests, because they or a macro that they use contain the
/// word `test`.
fn keep_calls_of_test_macros(items: &mut [SourceItem<'_>]) {
    let mut makers = BTreeSet::from(["test".to_owned()]);
    for _ in 0..MAX_STEPS {
        for placed in items.iter_mut() {
            if let syn::Item::Macro(item) = placed.item
                && !placed.words.is_disjoint(&makers)
            {
                placed.stays = true;
                makers.extend(item.ident.as_ref().map(ToString::to_string));
            }
        }
    }
}

/// Keeps the student's own items that tests name, directly or through each other, with their `impl`
/// blocks.
fn keep_needed_items(
    items: &mut [SourceItem<'_>],
    needed: &mut BTreeSet<String>,
    interface: &Interface,
) {
    let staying = items.iter().filter(|placed| placed.stays);
    needed.extend(staying.flat_map(|placed| placed.words.iter().cloned()));
    let mut kept = BTreeSet::new();
    for _ in 0..MAX_STEPS {
        let known = (needed.len(), kept.len());
        for placed in items.iter_mut().filter(|placed| !placed.stays) {
            let name = match placed.item {
                syn::Item::Use(item) => {
                    let renamed = imports(&item.tree).into_iter();
                    let renamed: Vec<_> = renamed
                        .filter(|import| needed.contains(&import.label()))
                        .collect();
                    needed.extend(renamed.iter().flat_map(Import::segments));
                    None
                }
                syn::Item::Impl(item) => {
                    let of_trait = item.trait_.as_ref().map(|it| words_in(&it.0));
                    let mut names = words_in(&item.self_ty);
                    names.extend(of_trait.into_iter().flatten());
                    placed.stays = !names.is_disjoint(&kept);
                    None
                }
                syn::Item::Macro(item) => item.ident.as_ref().map(ToString::to_string),
                _ if public_path(placed, interface).is_some() => None,
                item => name_of(item).map(|(name, _)| name),
            };
            if let Some(name) = name.filter(|name| needed.contains(name)) {
                placed.stays = true;
                kept.insert(name);
            }
            if placed.stays {
                needed.extend(placed.words.iter().cloned());
            }
        }
        if known == (needed.len(), kept.len()) {
            break;
        }
    }
}

/// Returns the item's path in the version under test, if it is part of the prototype.
fn public_path(placed: &SourceItem<'_>, interface: &Interface) -> Option<String> {
    let (name, _) = name_of(placed.item).filter(|(_, vis)| is_public(vis))?;
    interface.path_of(&name, &placed.module)
}

/// Rewrites `item` on a single line, keeping only the needed imports.
fn kept_imports(item: &syn::ItemUse, is_needed: impl Fn(&Import) -> bool) -> String {
    let visibility = item.vis.to_token_stream();
    let root = if item.leading_colon.is_some() {
        "::"
    } else {
        ""
    };
    let statement = |import: Import| {
        let end = match &import.name {
            None => "::*".to_owned(),
            Some(name) if import.path.last() == Some(name) => String::new(),
            Some(name) => format!(" as {name}"),
        };
        format!(
            "{visibility} use {root}{}{end};",
            import.segments().join("::")
        )
    };
    let needed = imports(&item.tree)
        .into_iter()
        .filter(|import| is_needed(import));
    needed.map(statement).collect()
}
