//! Rewrites syntax to use fully qualified names and concrete generic arguments.

use std::collections::{BTreeMap, BTreeSet};

use syn::visit_mut::{self, VisitMut};
use syn::{Type, parse_quote};

use super::resolve::Names;

/// The concrete arguments for an item's generic parameters.
#[derive(Debug, Clone, Default)]
pub(super) struct Substitutions {
    pub(super) types: BTreeMap<String, Type>,
    pub(super) consts: BTreeMap<String, syn::Expr>,
    /// Lifetimes that become `'static`.
    pub(super) lifetimes: BTreeSet<String>,
    /// The fully qualified type that `Self` refers to.
    pub(super) self_ty: Option<Type>,
}

/// Returns `syntax` with its parameters replaced and its names fully qualified, or `None` if that
/// is not possible. `visit` is the method of [`VisitMut`] for this kind of syntax.
pub(super) fn spell<'a, T: Clone>(
    syntax: &T,
    visit: fn(&mut Speller<'a>, &mut T),
    substitutions: &'a Substitutions,
    names: &'a Names,
) -> Option<T> {
    let mut syntax = syntax.clone();
    let mut speller = Speller {
        substitutions,
        names,
        failed: false,
    };
    visit(&mut speller, &mut syntax);
    (!speller.failed).then_some(syntax)
}

/// A visitor that replaces parameters and fully qualifies names.
pub(super) struct Speller<'a> {
    substitutions: &'a Substitutions,
    names: &'a Names,
    failed: bool,
}

impl VisitMut for Speller<'_> {
    fn visit_type_mut(&mut self, ty: &mut Type) {
        if let Type::Path(path) = ty
            && path.qself.is_none()
            && let Some(first) = path.path.segments.first()
        {
            let name = first.ident.to_string();
            let stands_for = match name.as_str() {
                "Self" => self.substitutions.self_ty.as_ref(),
                name => self.substitutions.types.get(name),
            };
            if let Some(concrete) = stands_for {
                // We cannot rewrite `T::Item`, because we do not know which trait `Item` belongs
                // to.
                self.failed |= path.path.segments.len() > 1;
                *ty = concrete.clone();
                return;
            }
        }
        visit_mut::visit_type_mut(self, ty);
    }

    fn visit_generic_argument_mut(&mut self, argument: &mut syn::GenericArgument) {
        if let syn::GenericArgument::Type(Type::Path(path)) = argument
            && let Some(name) = path.path.get_ident()
            && let Some(value) = self.substitutions.consts.get(&name.to_string())
        {
            *argument = syn::GenericArgument::Const(value.clone());
            return;
        }
        visit_mut::visit_generic_argument_mut(self, argument);
    }

    fn visit_expr_mut(&mut self, expr: &mut syn::Expr) {
        if let syn::Expr::Path(path) = expr
            && let Some(name) = path.path.get_ident()
            && let Some(value) = self.substitutions.consts.get(&name.to_string())
        {
            *expr = value.clone();
            return;
        }
        visit_mut::visit_expr_mut(self, expr);
    }

    fn visit_path_mut(&mut self, path: &mut syn::Path) {
        visit_mut::visit_path_mut(self, path);
        if path.leading_colon.is_some() {
            return;
        }
        let Some(first) = path.segments.first() else {
            return;
        };
        let has_more_segments = path.segments.len() > 1;
        let Some(full) = self
            .names
            .resolve(&first.ident.to_string(), has_more_segments)
        else {
            return;
        };
        let mut segments: Vec<syn::PathSegment> = full
            .iter()
            .map(|name| syn::Ident::new(name, first.ident.span()).into())
            .collect();
        if let Some(last) = segments.last_mut() {
            last.arguments = first.arguments.clone();
        }
        segments.extend(path.segments.iter().skip(1).cloned());
        path.leading_colon = Some(parse_quote!(::));
        path.segments = segments.into_iter().collect();
    }

    fn visit_lifetime_mut(&mut self, lifetime: &mut syn::Lifetime) {
        if self.substitutions.lifetimes.contains(&lifetime.to_string()) {
            *lifetime = parse_quote!('static);
        }
    }

    // Leave attributes alone, since their names are not paths to types.
    fn visit_attribute_mut(&mut self, _: &mut syn::Attribute) {}
}
