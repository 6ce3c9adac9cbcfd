//! Conformance probes of functions and methods.

use proc_macro2::TokenStream;
use quote::{format_ident, quote};
use syn::{FnArg, ReceiverKind, ReturnType, Signature, Type, parse_quote};

use super::super::instance::{Instance, Round};
use super::super::model::{Function, Methods, text, type_name};
use super::super::resolve::Names;
use super::claims::Probes;
use super::lifetimes;

/// Adds probes for a free function's signature.
pub(super) fn probe_free_function(function: &Function, names: &Names, out: &mut Probes) {
    let name = &function.sig.ident;
    let claim = format!("`{name}` is `{}`", text(&function.sig));
    let callee = quote!(#name);
    let code_of = |round| signature_probe(&function.sig, &callee, &Instance::new(names, round));
    for code in in_both_rounds(code_of) {
        out.add(name, &claim, &code);
    }
}

/// Adds probes for the methods and constants in an inherent `impl` block.
pub(super) fn probe_methods(block: &Methods, names: &Names, out: &mut Probes) {
    let Some(owner) = type_name(&block.self_ty) else {
        return;
    };
    let instance =
        |round| Instance::for_item(&block.generics, names, round)?.with_self(&block.self_ty);
    for function in &block.functions {
        let name = &function.sig.ident;
        let item = format!("{owner}::{name}");
        let claim = format!("`{item}` is `{}`", text(&function.sig));
        let code_of = |round| {
            let instance = instance(round)?;
            let owner = instance.self_ty();
            let callee = quote!(<#owner>::#name);
            signature_probe(&function.sig, &callee, &instance)
        };
        for code in in_both_rounds(code_of) {
            out.add(&item, &claim, &code);
        }
    }
    let Some(instance) = instance(Round::Numbers) else {
        return;
    };
    for constant in &block.consts {
        let Some(ty) = instance.spell(&constant.ty) else {
            continue;
        };
        let name = &constant.ident;
        let self_ty = instance.self_ty();
        let claim = format!("`{owner}::{name}` is a `{}`", text(&constant.ty));
        let code = quote!(const _: #ty = <#self_ty>::#name;);
        out.add(format!("{owner}::{name}"), &claim, &code);
    }
}

/// Generates a probe for each [`Round`], but only one if both are the same.
fn in_both_rounds(code_of: impl Fn(Round) -> Option<TokenStream>) -> Vec<TokenStream> {
    let rounds = [Round::Numbers, Round::Strings].into_iter();
    let mut codes: Vec<TokenStream> = rounds.filter_map(code_of).collect();
    codes.dedup_by_key(|code| code.to_string());
    codes
}

/// Generates a constant that compiles only if `callee` has the signature `sig`.
pub(super) fn signature_probe(
    sig: &Signature,
    callee: &TokenStream,
    instance: &Instance<'_>,
) -> Option<TokenStream> {
    let instance = instance.clone().with_generics(&sig.generics)?;
    let inputs = input_types(sig, &instance)?;
    let output = output_type(sig, &instance)?;
    // Assigning the function to a pointer checks its whole signature. If it is generic or its
    // return type has no name, the probe calls it instead.
    let fits_fn_pointer = sig.asyncness.is_none()
        && sig.generics.type_params().next().is_none()
        && !sig.inputs.iter().any(takes_impl)
        && !matches!(output, Type::ImplTrait(_));
    let borrows_self = receiver_is_reference(sig);
    let declared_lifetimes = sig
        .generics
        .lifetimes()
        .map(|param| param.lifetime.clone())
        .collect();
    let lifetimes::ExplicitSignature {
        inputs,
        output: named_output,
        binder,
    } = lifetimes::name_elided(inputs, output.clone(), borrows_self, declared_lifetimes);
    let binder = if binder.is_empty() {
        quote!()
    } else {
        quote!(for<#(#binder),*>)
    };
    if fits_fn_pointer {
        return Some(quote!(const _: #binder fn(#(#inputs),*) -> #named_output = #callee;));
    }
    let arguments: Vec<_> = (0..inputs.len())
        .map(|index| format_ident!("a{index}"))
        .collect();
    let call = quote!(#callee(#(#arguments),*));
    let body = if sig.asyncness.is_some() {
        let output = with_inferred_lifetimes(&output);
        quote!(_future::<#output, _>(#call))
    } else if matches!(output, Type::ImplTrait(_)) {
        let Type::ImplTrait(returned) = lifetimes::fill_elided(output, &parse_quote!('r)) else {
            return None;
        };
        let bounds = &returned.bounds;
        quote!({ fn holds<'r, T: #bounds>(_: T) {} holds(#call) })
    } else {
        // A raw pointer checks the exact type, whereas a reference would allow deref coercion.
        let output = with_inferred_lifetimes(&output);
        quote!({ let r = #call; let _: *const #output = &raw const r; })
    };
    Some(quote!(const _: #binder fn(#(#inputs),*) = |#(#arguments),*| #body;))
}

/// Returns the types of the parameters, starting with the receiver.
fn input_types(sig: &Signature, instance: &Instance<'_>) -> Option<Vec<Type>> {
    sig.inputs
        .iter()
        .map(|input| match input {
            FnArg::Typed(input) => match &*input.ty {
                Type::ImplTrait(ty) => instance.choose(&ty.bounds),
                ty => instance.spell(ty),
            },
            FnArg::Receiver(receiver) => {
                let self_ty = instance.self_ty()?;
                match &receiver.kind {
                    ReceiverKind::Value => Some(self_ty.clone()),
                    ReceiverKind::Reference(_, lifetime, mutable) => {
                        Some(parse_quote!(& #lifetime #mutable #self_ty))
                    }
                    ReceiverKind::Typed(_, ty) => instance.spell(ty),
                    _ => None,
                }
            }
        })
        .collect()
}

fn output_type(sig: &Signature, instance: &Instance<'_>) -> Option<Type> {
    match &sig.output {
        ReturnType::Default => Some(parse_quote!(())),
        ReturnType::Type(_, ty) => instance.spell(ty),
    }
}

fn takes_impl(input: &FnArg) -> bool {
    matches!(input, FnArg::Typed(input) if matches!(&*input.ty, Type::ImplTrait(_)))
}

fn receiver_is_reference(sig: &Signature) -> bool {
    sig.receiver().is_some_and(|receiver| match &receiver.kind {
        ReceiverKind::Reference(..) => true,
        ReceiverKind::Typed(_, ty) => matches!(&**ty, Type::Reference(_)),
        _ => false,
    })
}

/// Replaces every lifetime except `'static` with `'_`, so that the type can be used inside a
/// function body.
fn with_inferred_lifetimes(ty: &Type) -> Type {
    struct Forget;
    impl syn::visit_mut::VisitMut for Forget {
        fn visit_lifetime_mut(&mut self, lifetime: &mut syn::Lifetime) {
            if lifetime.ident != "static" {
                *lifetime = parse_quote!('_);
            }
        }
    }
    let mut ty = ty.clone();
    syn::visit_mut::VisitMut::visit_type_mut(&mut Forget, &mut ty);
    ty
}
