//! Generates the placeholder bodies that replace the solution.

use source::syntax::mentions_impl;

use super::empty::{EmptyValues, associated_type};
use super::owner::Owner;
use super::type_index::TypeIndex;

/// How the bodies of functions are filled.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Filling<'a> {
    /// Every body is `todo!()`.
    Todo,
    /// Every body returns an empty value, such as `0` or `None`.
    Empty,
    /// Behaves as `Todo` if this `u32` expression is 0 at run time, and as `Empty` otherwise.
    Either(&'a str),
}

/// Returns the code to put between a function's braces, which may be empty. Returns `None` if no
/// placeholder would compile.
pub(super) fn fill(
    signature: &syn::Signature,
    owner: &Owner,
    type_index: &TypeIndex,
    filling: Filling<'_>,
) -> Option<String> {
    let Filling::Either(selector) = filling else {
        return single_body(signature, owner, type_index, filling);
    };
    let empty = single_body(signature, owner, type_index, Filling::Empty)?;
    if !can_switch_at_run_time(signature) {
        return Some(empty);
    }
    let todo = single_body(signature, owner, type_index, Filling::Todo)?;
    if todo == empty {
        return Some(empty);
    }
    Some(format!(
        "if {selector} == 0 {{ {todo} }} else {{ {empty} }}"
    ))
}

/// Whether a function can switch between two bodies at run time. A `const fn` cannot call the
/// selector, and the two bodies for an `impl Trait` would have different types.
fn can_switch_at_run_time(signature: &syn::Signature) -> bool {
    let opaque = match &signature.output {
        syn::ReturnType::Type(_, ty) => mentions_impl(ty),
        syn::ReturnType::Default => false,
    };
    signature.constness.is_none() && !opaque
}

/// Like [`fill`], but only for [`Filling::Todo`] and [`Filling::Empty`].
fn single_body(
    signature: &syn::Signature,
    owner: &Owner,
    type_index: &TypeIndex,
    filling: Filling<'_>,
) -> Option<String> {
    let todo = || Some("todo!()".to_owned());
    // `drop` runs implicitly, even while unwinding, so it must not panic.
    if owner.trait_name.as_deref() == Some("Drop") && signature.ident == "drop" {
        return Some(String::new());
    }
    let syn::ReturnType::Type(_, ty) = &signature.output else {
        return if filling == Filling::Empty {
            Some(String::new())
        } else {
            todo()
        };
    };

    let empty = EmptyValues::new(type_index, owner, signature);
    if let syn::Type::ImplTrait(ty) = &**ty {
        let empty_value = |ty: &syn::Type| match filling {
            Filling::Empty => empty.value(ty),
            _ => None,
        };
        return impl_trait_value(ty, filling, empty_value);
    }
    if filling == Filling::Empty
        && let Some(value) = empty.returned(ty)
    {
        return Some(if value == "()" { String::new() } else { value });
    }
    if mentions_impl(ty) { None } else { todo() }
}

/// Returns a placeholder for an `impl Trait` type. A bare `todo!()` would not compile, because the
/// compiler needs a concrete type that implements the trait.
fn impl_trait_value(
    ty: &syn::TypeImplTrait,
    filling: Filling<'_>,
    empty_value: impl Fn(&syn::Type) -> Option<String>,
) -> Option<String> {
    let traits: Vec<&syn::PathSegment> = ty
        .bounds
        .iter()
        .filter_map(|bound| match bound {
            syn::TypeParamBound::Trait(bound) => bound.path.segments.last(),
            _ => None,
        })
        .collect();
    let names: Vec<String> = traits
        .iter()
        .map(|segment| segment.ident.to_string())
        .collect();
    let value = |ty: Option<&syn::Type>| {
        ty.and_then(&empty_value)
            .unwrap_or_else(|| "todo!()".to_owned())
    };

    for (segment, name) in traits.iter().zip(&names) {
        match name.as_str() {
            "Iterator" if filling == Filling::Todo => {
                let plain = names
                    .iter()
                    .all(|name| ["Iterator", "Send", "Sync"].contains(&name.as_str()));
                return Some(if plain {
                    "std::iter::from_fn(|| todo!())".to_owned()
                } else {
                    "std::iter::empty()".to_owned()
                });
            }
            "Iterator" | "DoubleEndedIterator" | "ExactSizeIterator" | "IntoIterator" => {
                return Some("std::iter::empty()".to_owned());
            }
            "Future" => {
                return Some(format!(
                    "async {{ {} }}",
                    value(associated_type(segment, "Output"))
                ));
            }
            "Fn" | "FnMut" | "FnOnce" => {
                let syn::PathArguments::Parenthesized(call) = &segment.arguments else {
                    return None;
                };
                let parameters = vec!["_"; call.inputs.len()].join(", ");
                let output = match &call.output {
                    syn::ReturnType::Default => None,
                    syn::ReturnType::Type(_, ty) => Some(&**ty),
                };
                return Some(format!("|{parameters}| {}", value(output)));
            }
            "Display" | "AsRef" | "Into" => return Some("String::new()".to_owned()),
            _ => {}
        }
    }
    None
}
