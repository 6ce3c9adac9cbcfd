//! Reads the names in an item, and the `// given` marker above it.

use std::collections::BTreeSet;
use std::ops::Range;

use quote::ToTokens;
use source::lexed::Lexed;
use source::syntax::last_name;
use syn::spanned::Spanned;

use super::marker::Marker;

/// The name of the type that an impl is for, which is empty for a type such as a tuple.
pub(super) fn self_name(ty: &syn::Type) -> String {
    match ty {
        syn::Type::Path(path) => last_name(&path.path).unwrap_or_default(),
        syn::Type::Reference(reference) => self_name(&reference.elem),
        _ => String::new(),
    }
}

pub(super) fn trait_name(block: &syn::ItemImpl) -> Option<String> {
    last_name(&block.trait_.as_ref()?.0)
}

pub(super) fn mentions(syntax: &impl ToTokens, names: &BTreeSet<String>) -> bool {
    syntax.to_token_stream().into_iter().any(|tree| match tree {
        proc_macro2::TokenTree::Ident(word) => names.contains(&word.to_string()),
        proc_macro2::TokenTree::Group(group) => mentions(&group.stream(), names),
        _ => false,
    })
}

/// The `// given` comment above an item, if there is one.
pub(super) fn given_comment(
    item: &impl ToTokens,
    attributes: &[syn::Attribute],
    lexed: &Lexed<'_>,
) -> Option<Range<usize>> {
    // Return early if we can, since `syn` computes an item's span by printing all its tokens.
    if !lexed.text().contains("given") {
        return None;
    }

    // The marker may be anywhere between the previous code and the end of the attributes.
    let start = item.span().byte_range().start;
    let from = lexed.code_before(start).map_or(0, |token| token.range.end);
    let outer = attributes
        .iter()
        .filter(|a| matches!(a.style, syn::AttrStyle::Outer));
    let to = outer
        .map(|attribute| attribute.span().byte_range().end)
        .fold(start, usize::max);
    let to = lexed.next_token(to).unwrap_or(to);
    lexed
        .comments()
        .iter()
        .filter(|comment| comment.start >= from && comment.end <= to)
        .find(|&comment| Marker::parse(&lexed.text()[comment.clone()]) == Some(Marker::Given))
        .cloned()
}
