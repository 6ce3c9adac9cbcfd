//! Finds a crate's own tests, so that the grader can compile it without them.

use std::ops::Range;

use proc_macro2::{Delimiter, Group, TokenStream, TokenTree};
use syn::spanned::Spanned;
use syn::visit::Visit;

use super::Files;
use super::edit::blank_all;
use super::file::SourceFile;

/// Returns the file's text with its `#[cfg(test)]` items replaced with spaces.
pub(super) fn text_without_tests(file: &SourceFile) -> String {
    let mut finder = TestItemFinder { ranges: Vec::new() };
    finder.visit_file(&file.ast);
    blank_all(&file.text, finder.ranges)
}

/// Returns the file's text with its `#[test]` functions replaced with spaces. The compiler also
/// drops them, unless it builds a test harness.
pub(super) fn text_without_test_functions(file: &SourceFile) -> String {
    let mut finder = TestFunctionFinder { ranges: Vec::new() };
    finder.visit_file(&file.ast);
    blank_all(&file.text, finder.ranges)
}

/// Lists the test functions in a suite as `file::test`, ordered by file and line. A file with
/// unbalanced brackets or quotes is skipped.
pub fn names_of_tests(suite: &Files) -> Vec<String> {
    let mut names = Vec::new();
    for (path, text) in suite {
        let module = path.trim_end_matches(".rs").replace('/', "::");
        // Scan the tokens instead of parsing. Every command calls this when it loads the course,
        // and a parser would need a deep stack.
        let stream: TokenStream = text.parse().unwrap_or_default();
        let tokens: Vec<_> = stream.into_iter().collect();
        let mut is_test = false;
        for pair in tokens.array_windows() {
            match pair {
                [TokenTree::Punct(mark), TokenTree::Group(attribute)] if mark.as_char() == '#' => {
                    is_test |= path_ends_in_test(attribute);
                }
                [TokenTree::Ident(word), TokenTree::Ident(name)] if is_test && word == "fn" => {
                    names.push(format!("{module}::{name}"));
                    is_test = false;
                }
                [TokenTree::Punct(end), _] if end.as_char() == ';' => is_test = false,
                [TokenTree::Group(body), _] if body.delimiter() == Delimiter::Brace => {
                    is_test = false;
                }
                _ => {}
            }
        }
    }
    names
}

/// Like [`makes_a_test`], for the tokens in an attribute's brackets.
fn path_ends_in_test(attribute: &Group) -> bool {
    let mut is_test = false;
    for token in attribute.stream() {
        match token {
            TokenTree::Ident(segment) => is_test = segment == "test",
            TokenTree::Punct(colon) if colon.as_char() == ':' => {}
            _ => break,
        }
    }
    is_test
}

/// Whether the attribute is `#[test]`, `#[tokio::test]` or similar.
fn makes_a_test(attribute: &syn::Attribute) -> bool {
    let last = attribute.path().segments.last();
    last.is_some_and(|segment| segment.ident == "test")
}

struct TestFunctionFinder {
    ranges: Vec<Range<usize>>,
}

impl<'ast> Visit<'ast> for TestFunctionFinder {
    fn visit_item_fn(&mut self, function: &'ast syn::ItemFn) {
        if function.attrs.iter().any(makes_a_test) {
            self.ranges.push(function.span().byte_range());
        } else {
            syn::visit::visit_item_fn(self, function);
        }
    }
}

struct TestItemFinder {
    ranges: Vec<Range<usize>>,
}

impl<'ast> Visit<'ast> for TestItemFinder {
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

/// Whether the attributes include `cfg(test)` or `cfg(all(test, …))`, so that the item is compiled
/// only for tests.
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
