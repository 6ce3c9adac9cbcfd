//! Finds the function pointer types and `for<…>` binders that are safe to accept.
//!
//! A function may assume the bounds that its signature implies, such as `'b: 'a` for `&'a &'b ()`.
//! When the function is converted to a pointer type with other lifetimes, the compiler does not
//! check those bounds again (rust-lang/rust#25860). Exploiting this needs a pointer type with one
//! lifetime nested inside another, or with a lifetime in its return type. The module `keywords`
//! refuses every pointer type and binder, and this module exempts those that cannot contain such a
//! lifetime.

use std::collections::BTreeMap;

use quote::ToTokens;
use syn::visit::{self, Visit};
use syn::{PathArguments, ReturnType, Type};

use super::finding::Doubt;
use super::plain_types::{PlainTypes, TypeContext};
use super::rule;
use super::tokens::{Place, Token, TokenList};

/// The `fn` and `for` keywords that start a type or bound of a harmless form, by their position and
/// the ID of their rule. One that has a doubt is refused after all, because of that other code.
pub(super) type Exemptions<'a> = BTreeMap<(Place, &'static str), Option<&'a Doubt>>;

pub(super) fn exemptions<'a>(file: &syn::File, types: &'a PlainTypes<'a>) -> Exemptions<'a> {
    let mut finder = ExemptionFinder {
        types,
        plain_names: Vec::new(),
        exemptions: BTreeMap::new(),
    };
    finder.visit_file(file);
    finder.exemptions
}

struct ExemptionFinder<'a> {
    types: &'a PlainTypes<'a>,
    /// Contains `Self` inside an `impl` block for a plain type, and is empty otherwise.
    plain_names: Vec<String>,
    exemptions: Exemptions<'a>,
}

impl ExemptionFinder<'_> {
    fn has_plain_types(&self, pointer: &syn::TypeFnPtr) -> bool {
        let is_plain = |ty, may_borrow| {
            let context = TypeContext {
                may_borrow,
                plain_names: &self.plain_names,
            };
            self.types.is_plain(ty, context)
        };
        let has_plain_result = match &pointer.output {
            ReturnType::Default => true,
            ReturnType::Type(_, ty) => is_plain(ty, false),
        };
        has_plain_result && pointer.inputs.iter().all(|input| is_plain(&input.ty, true))
    }

    /// Exempts the `binder` if each of the `bounds` after it could also be written without it.
    fn exempt_binder<'b>(
        &mut self,
        binder: &syn::BoundLifetimes,
        bounds: impl IntoIterator<Item = &'b syn::Path>,
    ) {
        let mut doubt = None;
        for bound in bounds {
            let Some(last) = bound.segments.last() else {
                return;
            };
            match &last.arguments {
                _ if count(bound, Token::Lifetime) == 0 && last.arguments.is_none() => {}
                PathArguments::Parenthesized(signature) if can_be_elided(signature) => {}
                // `for<'de> Deserialize<'de>` is the same as `DeserializeOwned`.
                PathArguments::AngleBracketed(_) if last.ident == "Deserialize" => {
                    doubt = self.types.doubt_about_deserialize();
                }
                _ => return,
            }
        }
        if binder.lifetimes.len() == 1 {
            let place = Place::start_of(binder.for_token.span);
            let key = (place, rule::FOR_LIFETIMES.id);
            self.exemptions.insert(key, doubt);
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
        let types = self.types;
        let key = (Place::start_of(pointer.fn_token.span), rule::FN_POINTERS.id);
        if pointer.inputs.is_empty() {
            // A function without parameters has no lifetime that a conversion could change.
            self.exemptions.insert(key, None);
        } else if self.has_plain_types(pointer) {
            self.exemptions.insert(key, types.doubt_about_all_types());
        } else {
            let tokens = TokenList::from_stream(pointer.to_token_stream());
            let mut names = (0..tokens.len()).filter_map(|index| tokens.word(index));
            if let Some(doubt) = names.find_map(|name| types.doubt_about_type(name)) {
                self.exemptions.insert(key, Some(doubt));
            }
        }
        visit::visit_type_fn_ptr(self, pointer);
    }

    fn visit_trait_bound(&mut self, bound: &'ast syn::TraitBound) {
        if let Some(binder) = &bound.lifetimes {
            self.exempt_binder(binder, [&bound.path]);
        }
        visit::visit_trait_bound(self, bound);
    }

    // `for<'a> T: Bound<'a>` is the same as `T: for<'a> Bound<'a>`, if `T` is just a name.
    fn visit_predicate_type(&mut self, predicate: &'ast syn::PredicateType) {
        let traits = predicate.bounds.iter().map(|bound| match bound {
            syn::TypeParamBound::Trait(bound) => Some(&bound.path),
            _ => None,
        });
        if let Some(binder) = &predicate.lifetimes
            && let Some(traits) = traits.collect::<Option<Vec<_>>>()
            && matches!(&predicate.bounded_ty, Type::Path(ty)
                if ty.qself.is_none() && ty.path.get_ident().is_some())
        {
            self.exempt_binder(binder, traits);
        }
        visit::visit_predicate_type(self, predicate);
    }
}

fn count(syntax: &dyn ToTokens, token: Token) -> usize {
    let tokens = TokenList::from_stream(syntax.to_token_stream());
    (0..tokens.len())
        .filter(|index| tokens.get(*index) == Some(&token))
        .count()
}

/// Whether the lifetime could be elided, as `Fn(&'a T) -> R<'a>` can be written `Fn(&T) -> R<'_>`.
fn can_be_elided(signature: &syn::ParenthesizedGenericArguments) -> bool {
    let inputs = &signature.inputs;
    let output = &signature.output;
    let is_named = |ty: &Type| matches!(ty, Type::Reference(ty) if ty.lifetime.is_some());
    let is_the_only_reference =
        inputs.iter().any(|input| is_named(&input.ty)) && count(inputs, Token::Punct('&')) == 1;
    // A macro could use the lifetime more than once.
    let has_macro = count(inputs, Token::Punct('!')) > 0;
    count(inputs, Token::Lifetime) == 1
        && !has_macro
        && (is_the_only_reference || count(output, Token::Lifetime) == 0)
}
