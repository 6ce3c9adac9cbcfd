//! Conformance probes of traits and of their implementations.

use proc_macro2::TokenStream;
use quote::{format_ident, quote};
use syn::visit_mut::VisitMut;
use syn::{FnArg, Type, parse_quote};

use super::super::instance::{DUMMY, Instance, Round};
use super::super::model::{
    Contract, Implementation, Item, has_default, is_called, text, type_name,
};
use super::super::resolve::Names;
use super::claims::Probes;
use super::{function, lifetimes};

/// The bounds that the dummy type satisfies through derives and auto traits.
const DUMMY_BOUNDS: [&str; 13] = [
    "Clone",
    "Copy",
    "Debug",
    "Default",
    "Eq",
    "Hash",
    "Ord",
    "PartialEq",
    "PartialOrd",
    "Send",
    "Sized",
    "Sync",
    "Unpin",
];

/// Records in `names` which of the contract's traits the dummy type will implement.
pub(super) fn record_dummy_traits(contract: &Contract, mut names: Names) -> Names {
    let can_implement = |item: &Item| match item {
        Item::Trait(item) if item.generics.params.is_empty() => {
            dummy_impl(item, &names).map(|_| item.ident.to_string())
        }
        _ => None,
    };
    names.dummy_traits = contract.items.iter().filter_map(can_implement).collect();
    names
}

/// Adds probes for a trait definition. The dummy type implements it with exactly the items that the
/// contract requires.
pub(super) fn probe_definition(item: &syn::ItemTrait, names: &Names, out: &mut Probes) {
    // A generic trait is checked through the probes for its implementations.
    if !item.generics.params.is_empty() {
        return;
    }
    let name = &item.ident;
    if let Some(code) = dummy_impl(item, names) {
        let claim =
            format!("`{name}` requires exactly the contract's methods, as it declares them");
        out.add(name, &claim, &code);
        probe_defaults(item, names, out);
    }
    probe_supertraits(item, names, out);
}

/// Generates `impl Trait for _Dummy`, with only the required items.
fn dummy_impl(item: &syn::ItemTrait, names: &Names) -> Option<TokenStream> {
    let satisfied = item.supertraits.iter().all(|bound| match bound {
        syn::TypeParamBound::Trait(bound) => bound.path.segments.last().is_some_and(|last| {
            let name = last.ident.to_string();
            DUMMY_BOUNDS.contains(&name.as_str()) || names.is_own(&name)
        }),
        _ => true,
    });
    if !satisfied {
        return None;
    }
    let attributes: Vec<TokenStream> = item
        .attrs
        .iter()
        .filter_map(|attribute| async_trait_attribute(attribute, names))
        .collect();
    let instance = Instance::new(names, Round::Numbers);
    let mut members = Vec::new();
    for inner in &item.items {
        match inner {
            syn::TraitItem::Fn(inner) if has_default(inner) => {}
            syn::TraitItem::Fn(inner) => members.push(dummy_method(&inner.sig, &instance)?),
            syn::TraitItem::Type(inner) if inner.default.is_none() => {
                let ty = instance.choose(&inner.bounds)?;
                let name = &inner.ident;
                members.push(quote!(type #name = #ty;));
            }
            syn::TraitItem::Type(_) => {}
            syn::TraitItem::Const(inner) if inner.default.is_some() => {}
            _ => return None,
        }
    }
    let name = &item.ident;
    let dummy = format_ident!("{DUMMY}");
    Some(quote!(#(#attributes)* impl #name for #dummy { #(#members)* }))
}

/// Generates an implementation of the method with an unreachable body.
fn dummy_method(sig: &syn::Signature, instance: &Instance<'_>) -> Option<TokenStream> {
    let mut sig = instance.spell_with(VisitMut::visit_signature_mut, sig)?;
    for (index, input) in sig.inputs.iter_mut().enumerate() {
        if let FnArg::Typed(input) = input {
            let name = format_ident!("_a{index}");
            *input.pat = parse_quote!(#name);
        }
    }
    if matches!(&sig.output, syn::ReturnType::Type(_, ty) if matches!(**ty, Type::ImplTrait(_))) {
        return None;
    }
    Some(quote!(#sig { ::core::unreachable!() }))
}

/// Adds probes that use each default method, which the dummy type does not implement itself.
fn probe_defaults(item: &syn::ItemTrait, names: &Names, out: &mut Probes) {
    let trait_name = &item.ident;
    let dummy = format_ident!("{DUMMY}");
    let Some(instance) = Instance::new(names, Round::Numbers).with_self(&parse_quote!(#dummy))
    else {
        return;
    };
    for inner in &item.items {
        let inner = match inner {
            syn::TraitItem::Fn(inner) if has_default(inner) => inner,
            _ => continue,
        };
        let name = &inner.sig.ident;
        let callee = quote!(<#dummy as #trait_name>::#name);
        if let Some(code) = function::signature_probe(&inner.sig, &callee, &instance) {
            let claim = format!(
                "`{trait_name}::{name}` has a default and is `{}`",
                text(&inner.sig)
            );
            out.add(format!("{trait_name}::{name}"), &claim, &code);
        }
    }
}

/// Adds a probe that the trait has the contract's supertraits.
fn probe_supertraits(item: &syn::ItemTrait, names: &Names, out: &mut Probes) {
    let instance = Instance::new(names, Round::Numbers);
    let bounds: Option<Vec<syn::TypeParamBound>> = item
        .supertraits
        .iter()
        .map(|bound| instance.spell_with(VisitMut::visit_type_param_bound_mut, bound))
        .collect();
    let Some(bounds) = bounds.filter(|bounds| !bounds.is_empty()) else {
        return;
    };
    let name = &item.ident;
    let claim = format!("`{name}` has the supertraits `{}`", text(&item.supertraits));
    let code = quote! {
        const _: () = {
            fn _holds<T: ?::core::marker::Sized + #(#bounds)+*>() {}
            fn _all<T: ?::core::marker::Sized + #name>() { _holds::<T>() }
        };
    };
    out.add(name, &claim, &code);
}

/// Returns an `#[async_trait]` attribute with its path fully qualified, and `None` for any other
/// attribute.
fn async_trait_attribute(attribute: &syn::Attribute, names: &Names) -> Option<TokenStream> {
    if !is_called(attribute.path(), "async_trait") {
        return None;
    }
    let full = names.full_path(attribute.path())?;
    let path: syn::Path = syn::parse_str(&format!("::{full}")).ok()?;
    let arguments = match &attribute.meta {
        syn::Meta::List(list) => {
            let tokens = &list.tokens;
            quote!((#tokens))
        }
        _ => quote!(),
    };
    Some(quote!(#[#path #arguments]))
}

/// Adds a probe that a type implements a trait, with the contract's associated types.
pub(super) fn probe_implementation(block: &Implementation, names: &Names, out: &mut Probes) {
    let instance = Instance::for_item(&block.generics, names, Round::Numbers)
        .and_then(|instance| instance.with_self(&block.self_ty));
    let Some(instance) = instance else { return };
    let (Some(bound), Some(ty)) = (trait_bound(block, &instance), instance.self_ty()) else {
        return;
    };
    // Lifetimes cannot be elided outside a signature, so use `'static`.
    let static_lifetime = parse_quote!('static);
    let bound = lifetimes::fill_elided(parse_quote!(#bound), &static_lifetime);
    let ty = lifetimes::fill_elided(parse_quote!(#ty), &static_lifetime);
    let shown = type_name(&block.self_ty).unwrap_or_else(|| text(&block.self_ty));
    let claim = format!("`{shown}` implements `{}`", text(&block.trait_));
    let code = quote! {
        const _: fn() = || {
            fn holds<T: ?::core::marker::Sized + #bound>() {}
            holds::<#ty>()
        };
    };
    out.add(block.path(), &claim, &code);
}

/// Returns the implemented trait as a bound, such as `Iterator<Item = u8>`.
fn trait_bound(block: &Implementation, instance: &Instance<'_>) -> Option<syn::Path> {
    let mut path = instance.spell_with(VisitMut::visit_path_mut, &block.trait_)?;
    let last = path.segments.last_mut()?;
    if block.types.is_empty() {
        return Some(path);
    }
    let mut arguments = match &last.arguments {
        syn::PathArguments::AngleBracketed(arguments) => arguments.clone(),
        _ => parse_quote!(<>),
    };
    for associated in &block.types {
        let name = &associated.ident;
        let ty = instance.spell(&associated.ty)?;
        arguments.args.push(parse_quote!(#name = #ty));
    }
    last.arguments = syn::PathArguments::AngleBracketed(arguments);
    Some(path)
}
