//! Removes the private fields of a struct, which would give away the solution's data structure.

use std::collections::BTreeSet;
use std::ops::Range;

use source::Edit;
use source::lexed::Lexed;
use source::syntax::is_public;
use syn::spanned::Spanned;

use super::comments::extend_to_lines;
use super::kept::Kept;
use super::marks::{given_comment, mentions};

/// Returns the edits for a struct that is kept, but not given. A private field stays if it is
/// given, the contract names it, or it is within the `starter_ranges` that the author wrote for
/// students.
pub(super) fn cut_private(
    item: &syn::ItemStruct,
    lexed: &Lexed<'_>,
    starter_ranges: &[Range<usize>],
    kept: &Kept,
) -> Vec<Edit> {
    let mut edits = Vec::new();
    let mut staying = Vec::new();
    let mut removed = Vec::new();
    for (index, field) in item.fields.iter().enumerate() {
        let name = field.ident.as_ref();
        let name = name.map_or(index.to_string(), ToString::to_string);
        let start = field.span().byte_range().start;
        let marker = given_comment(field, &field.attrs, lexed);
        if is_public(&field.vis)
            || marker.is_some()
            || kept.has_member(&item.ident.to_string(), &name)
            || starter_ranges.iter().any(|range| range.contains(&start))
        {
            staying.push(&field.ty);
        } else {
            removed.push(field);
        }
        if let Some(marker) = marker {
            let line = lexed.line_start(marker.start)..marker.end + 1;
            edits.push(Edit::replace(line, ""));
        }
    }

    // The first removed field makes room for the parameters that no other field uses.
    let mut phantom = phantom_type(&item.generics, &staying);
    for field in removed {
        let mut range = field.span().byte_range();
        let edit = match (&field.ident, phantom.take()) {
            (Some(_), Some(phantom)) => Edit::replace(range, format!("_unwritten: {phantom}")),
            (Some(_), None) => {
                if let Some(next) = lexed.tokens_from(range.end).next()
                    && &lexed.text()[next.range.clone()] == ","
                {
                    range.end = next.range.end;
                }
                Edit::replace(extend_to_lines(lexed, range, starter_ranges), "")
            }
            // The other fields of a tuple must keep their positions.
            (None, phantom) => Edit::replace(range, phantom.unwrap_or_else(|| "()".to_owned())),
        };
        edits.push(edit);
    }
    edits
}

/// Returns a type that uses each parameter which none of the `types` mentions, if there is any.
fn phantom_type(generics: &syn::Generics, types: &[&syn::Type]) -> Option<String> {
    let lifetimes = generics.lifetimes().map(|it| {
        let lifetime = &it.lifetime;
        (&lifetime.ident, format!("&{lifetime} ()"))
    });
    let type_parameters = generics.type_params();
    let type_parameters = type_parameters.map(|it| (&it.ident, it.ident.to_string()));

    let mut phantoms = Vec::new();
    for (name, usage) in lifetimes.chain(type_parameters) {
        let name = BTreeSet::from([name.to_string()]);
        if !types.iter().any(|ty| mentions(ty, &name)) {
            phantoms.push(format!("std::marker::PhantomData<{usage}>"));
        }
    }
    match &phantoms[..] {
        [] => None,
        [phantom] => Some(phantom.clone()),
        _ => Some(format!("({})", phantoms.join(", "))),
    }
}
