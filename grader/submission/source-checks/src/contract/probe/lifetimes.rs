//! Names the elided lifetimes in a signature. This is needed because function pointer types have
//! different elision rules from methods.

use syn::visit_mut::{self, VisitMut};
use syn::{Lifetime, Type};

/// A signature's types with every elided lifetime named.
pub(super) struct ExplicitSignature {
    pub(super) inputs: Vec<Type>,
    pub(super) output: Type,
    /// The lifetimes for the `for<…>` binder: the newly named ones, and those that the signature
    /// declares.
    pub(super) binder: Vec<Lifetime>,
}

/// Names the elided lifetimes in `inputs`. An elided lifetime in `output` becomes that of `&self`,
/// or else the only input lifetime.
pub(super) fn name_elided(
    mut inputs: Vec<Type>,
    mut output: Type,
    borrows_self: bool,
    declared_lifetimes: Vec<Lifetime>,
) -> ExplicitSignature {
    let mut namer = Namer::default();
    let mut self_lifetime = None;
    for (index, input) in inputs.iter_mut().enumerate() {
        namer.visit_type_mut(input);
        if index == 0 && borrows_self {
            self_lifetime = namer.used.first().cloned();
        }
    }
    let fixed = self_lifetime.or_else(|| match namer.used.as_slice() {
        [only] => Some(only.clone()),
        _ => None,
    });
    if let Some(fixed) = fixed {
        output = fill_elided(output, &fixed);
    }
    let mut binder = namer.fresh;
    binder.extend(declared_lifetimes);
    ExplicitSignature {
        inputs,
        output,
        binder,
    }
}

/// Returns `ty` with every elided lifetime replaced by `name`.
pub(super) fn fill_elided(mut ty: Type, name: &Lifetime) -> Type {
    let mut namer = Namer {
        fixed: Some(name.clone()),
        ..Namer::default()
    };
    namer.visit_type_mut(&mut ty);
    ty
}

#[derive(Default)]
struct Namer {
    /// The names that were made up for elided lifetimes.
    fresh: Vec<Lifetime>,
    /// The lifetimes seen so far in order, whether written or made up.
    used: Vec<Lifetime>,
    /// The name to give all elided lifetimes. If this is `None`, each gets a fresh name.
    fixed: Option<Lifetime>,
}

impl Namer {
    fn next_lifetime(&mut self) -> Lifetime {
        if let Some(fixed) = &self.fixed {
            return fixed.clone();
        }
        let text = format!("'w{}", self.fresh.len());
        let lifetime = Lifetime::new(&text, proc_macro2::Span::call_site());
        self.fresh.push(lifetime.clone());
        self.used.push(lifetime.clone());
        lifetime
    }
}

impl VisitMut for Namer {
    fn visit_type_reference_mut(&mut self, reference: &mut syn::TypeReference) {
        match &reference.lifetime {
            Some(lifetime) if lifetime.ident != "_" => self.used.push(lifetime.clone()),
            _ => reference.lifetime = Some(self.next_lifetime()),
        }
        visit_mut::visit_type_mut(self, &mut reference.elem);
    }

    fn visit_lifetime_mut(&mut self, lifetime: &mut Lifetime) {
        if lifetime.ident == "_" {
            *lifetime = self.next_lifetime();
        } else if lifetime.ident != "static" && !self.used.contains(lifetime) {
            self.used.push(lifetime.clone());
        }
    }

    // Skip `Fn(&T)` and `fn(&T)`, which bind their own lifetimes.
    fn visit_parenthesized_generic_arguments_mut(
        &mut self,
        _: &mut syn::ParenthesizedGenericArguments,
    ) {
    }

    fn visit_type_fn_ptr_mut(&mut self, _: &mut syn::TypeFnPtr) {}
}
