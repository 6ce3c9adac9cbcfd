//! Finds the function pointer types and `for<…>` binders that are safe to accept.
//!
//! A function may assume the bounds that its signature implies, such as `'b: 'a` for `&'a &'b ()`.
//! When the function is converted to a pointer type with other lifetimes, the compiler does not
//! check those bounds again (rust-lang/rust#25860). Exploiting this needs a pointer type with one
//! lifetime nested inside another, or with a lifetime in its return type. The module `keywords`
//! refuses every pointer type and binder, and this module exempts those that cannot contain such a
//! lifetime.

use std::collections::BTreeSet;

use quote::ToTokens;
use syn::visit::{self, Visit};
use syn::{PathArguments, ReturnType, Type};

use super::plain_types::{PlainTypes, TypeContext};
use super::rule;
use super::tokens::{Place, Token, TokenList};

/// Returns the position of each `fn` or `for` keyword in `file` that starts a harmless type or
/// bound, with the ID of the rule that it is exempt from.
pub(super) fn exemptions(
    file: &syn::File,
    types: &PlainTypes<'_>,
) -> BTreeSet<(Place, &'static str)> {
    let mut finder = ExemptionFinder {
        types,
        plain_names: Vec::new(),
        exemptions: BTreeSet::new(),
    };
    finder.visit_file(file);
    finder.exemptions
}

struct ExemptionFinder<'a> {
    types: &'a PlainTypes<'a>,
    /// Contains `Self` inside an `impl` block for a plain type, and is empty otherwise.
    plain_names: Vec<String>,
    exemptions: BTreeSet<(Place, &'static str)>,
}

impl ExemptionFinder<'_> {
    fn is_harmless_pointer(&self, pointer: &syn::TypeFnPtr) -> bool {
        let is_plain = |ty, may_borrow| {
            let plain_names = &self.plain_names;
            self.types.is_plain(
                ty,
                TypeContext {
                    may_borrow,
                    plain_names,
                },
            )
        };
        let has_plain_result = match &pointer.output {
            ReturnType::Default => true,
            ReturnType::Type(_, ty) => is_plain(ty, false),
        };
        // A function without parameters has no lifetime that a conversion could change.
        pointer.inputs.is_empty()
            || has_plain_result && pointer.inputs.iter().all(|input| is_plain(&input.ty, true))
    }

    /// Whether `for<'a> bound` could also be written without a binder.
    fn is_harmless_bound(&self, bound: &syn::Path) -> bool {
        let Some(last) = bound.segments.last() else {
            return false;
        };
        match &last.arguments {
            PathArguments::Parenthesized(signature) => can_be_elided(signature),
            // `for<'de> Deserialize<'de>` is the same as `DeserializeOwned`.
            _ => last.ident == "Deserialize" && self.types.is_from_library("Deserialize"),
        }
    }
}

impl<'ast> Visit<'ast> for ExemptionFinder<'_> {
    fn visit_item(&mut self, item: &'ast syn::Item) {
        let has_plain_self = matches!(item, syn::Item::Impl(block)
            if self.types.is_plain(&block.self_ty, TypeContext::default()));
        let plain_names = if has_plain_self {
            vec!["Self".to_owned()]
        } else {
            Vec::new()
        };
        let outer = std::mem::replace(&mut self.plain_names, plain_names);
        visit::visit_item(self, item);
        self.plain_names = outer;
    }

    fn visit_type_fn_ptr(&mut self, pointer: &'ast syn::TypeFnPtr) {
        if self.is_harmless_pointer(pointer) {
            self.exemptions
                .insert((Place::start_of(pointer.fn_token.span), rule::FN_POINTERS.id));
        }
        visit::visit_type_fn_ptr(self, pointer);
    }

    fn visit_trait_bound(&mut self, bound: &'ast syn::TraitBound) {
        if let Some(binder) = &bound.lifetimes
            && binder.lifetimes.len() == 1
            && self.is_harmless_bound(&bound.path)
        {
            self.exemptions.insert((
                Place::start_of(binder.for_token.span),
                rule::FOR_LIFETIMES.id,
            ));
        }
        visit::visit_trait_bound(self, bound);
    }
}

/// Whether the lifetime could be elided, as `Fn(&'a T) -> R<'a>` can be written `Fn(&T) -> R<'_>`.
fn can_be_elided(signature: &syn::ParenthesizedGenericArguments) -> bool {
    let count = |syntax: &dyn ToTokens, token: Token| {
        let tokens = TokenList::from_stream(syntax.to_token_stream());
        (0..tokens.len())
            .filter(|index| tokens.get(*index) == Some(&token))
            .count()
    };
    let inputs = &signature.inputs;
    let output = &signature.output;
    let is_named = |ty: &Type| matches!(ty, Type::Reference(ty) if ty.lifetime.is_some());
    inputs.iter().any(|input| is_named(&input.ty))
        && count(inputs, Token::Lifetime) == 1
        && (count(inputs, Token::Punct('&')) == 1 || count(output, Token::Lifetime) == 0)
}
