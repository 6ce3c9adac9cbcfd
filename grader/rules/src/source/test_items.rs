//! Finding a crate's own tests, so that a grade compiles without them.

use std::ops::Range;

use proc_macro2::{Delimiter, Group, TokenStream, TokenTree};
use syn::spanned::Spanned;
use syn::visit::Visit;

use super::Files;
use super::edit::{Edit, apply, blank};
use super::file::SourceFile;

/// The file with its `#[cfg(test)]` items blanked.
pub(super) fn without_tests(file: &SourceFile) -> SourceFile {
    let text = blanked(file);
    if text == file.text {
        return file.clone();
    }
    SourceFile::parse_again(&file.path, &text)
        .expect("a file stays Rust when whole items are blanked")
}

/// The file's text with its `#[cfg(test)]` items blanked.
pub(super) fn blanked(file: &SourceFile) -> String {
    let mut finder = Finder { ranges: Vec::new() };
    finder.visit_file(&file.ast);
    let edits = finder
        .ranges
        .into_iter()
        .map(|range| Edit::replace(range.clone(), blank(&file.text[range])))
        .collect();
    apply(&file.text, edits)
}

/// The names of all test functions in the files of a suite, as `file::test`, in the order of files
/// and lines. A file whose items cannot be parsed has none; their bodies are not looked at.
#[must_use]
pub fn names_of_tests(suite: &Files) -> Vec<String> {
    let mut names = Vec::new();
    for (path, text) in suite {
        let module = path.trim_end_matches(".rs").replace('/', "::");
        for item in &items_without_bodies(text).unwrap_or_default() {
            if let syn::Item::Fn(function) = item
                && function.attrs.iter().any(makes_a_test)
            {
                names.push(format!("{module}::{}", function.sig.ident));
            }
        }
    }
    names
}

/// The items of a file, with nothing between their braces. Most of the time of parsing would go there.
fn items_without_bodies(text: &str) -> syn::Result<Vec<syn::Item>> {
    let tokens = text.parse::<TokenStream>()?.into_iter();
    let outline = tokens.map(|token| match token {
        TokenTree::Group(group) if group.delimiter() == Delimiter::Brace => {
            Group::new(Delimiter::Brace, TokenStream::new()).into()
        }
        other => other,
    });
    Ok(syn::parse2::<syn::File>(outline.collect())?.items)
}

/// Whether it is `#[test]`, `#[tokio::test]` or the like.
pub(super) fn makes_a_test(attribute: &syn::Attribute) -> bool {
    let last = attribute.path().segments.last();
    last.is_some_and(|segment| segment.ident == "test")
}

struct Finder {
    ranges: Vec<Range<usize>>,
}

impl<'ast> Visit<'ast> for Finder {
    fn visit_item(&mut self, item: &'ast syn::Item) {
        if is_for_tests(attributes_of(item)) {
            self.ranges.push(item.span().byte_range());
        } else {
            syn::visit::visit_item(self, item);
        }
    }

    fn visit_impl_item(&mut self, item: &'ast syn::ImplItem) {
        let attributes = match item {
            syn::ImplItem::Const(item) => &item.attrs,
            syn::ImplItem::Fn(item) => &item.attrs,
            syn::ImplItem::Type(item) => &item.attrs,
            syn::ImplItem::Macro(item) => &item.attrs,
            _ => return,
        };
        if is_for_tests(attributes) {
            self.ranges.push(item.span().byte_range());
        } else {
            syn::visit::visit_impl_item(self, item);
        }
    }
}

/// The attributes of an item.
#[must_use]
pub fn attributes_of(item: &syn::Item) -> &[syn::Attribute] {
    match item {
        syn::Item::Const(item) => &item.attrs,
        syn::Item::Enum(item) => &item.attrs,
        syn::Item::ExternCrate(item) => &item.attrs,
        syn::Item::Fn(item) => &item.attrs,
        syn::Item::Impl(item) => &item.attrs,
        syn::Item::Macro(item) => &item.attrs,
        syn::Item::Mod(item) => &item.attrs,
        syn::Item::Static(item) => &item.attrs,
        syn::Item::Struct(item) => &item.attrs,
        syn::Item::Trait(item) => &item.attrs,
        syn::Item::Type(item) => &item.attrs,
        syn::Item::Union(item) => &item.attrs,
        syn::Item::Use(item) => &item.attrs,
        _ => &[],
    }
}

/// Whether attributes compile their item only for tests: `cfg(test)`, or `cfg(all(…))` with it.
#[must_use]
pub fn is_for_tests(attributes: &[syn::Attribute]) -> bool {
    attributes.iter().any(is_cfg_test)
}

fn is_cfg_test(attribute: &syn::Attribute) -> bool {
    attribute.path().is_ident("cfg")
        && attribute
            .parse_args::<syn::Meta>()
            .is_ok_and(|predicate| requires_test(&predicate))
}

fn requires_test(predicate: &syn::Meta) -> bool {
    match predicate {
        syn::Meta::Path(path) => path.is_ident("test"),
        syn::Meta::List(list) if list.path.is_ident("all") => list
            .parse_args_with(
                syn::punctuated::Punctuated::<syn::Meta, syn::Token![,]>::parse_terminated,
            )
            .is_ok_and(|all| all.iter().any(requires_test)),
        _ => false,
    }
}
