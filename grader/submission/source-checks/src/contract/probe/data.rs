//! Conformance probes of types, aliases and constants.

use proc_macro2::TokenStream;
use quote::{ToTokens, format_ident, quote};
use syn::{Fields, Type, Visibility};

use super::super::instance::{Instance, Round};
use super::super::model::{Data, field_name, is_called, text};
use super::super::resolve::Names;
use super::claims::Probes;

/// Adds probes for a type's fields or variants, and for its derives.
pub(super) fn probe_data(data: &Data, names: &Names, out: &mut Probes) {
    let generics = &data.ast.generics;
    let Some(instance) = Instance::for_item(generics, names, Round::Numbers) else {
        return;
    };
    let ident = &data.ast.ident;
    let arguments = instance.arguments(generics);
    let ty = quote!(#ident #arguments);
    let probed_type = ProbedType { data, instance, ty };
    match &data.ast.data {
        syn::Data::Struct(body) => probed_type.probe_fields(&body.fields, out),
        syn::Data::Enum(_) => probed_type.probe_variants(out),
        syn::Data::Union(_) => {}
    }
    probed_type.probe_derives(out);
}

struct ProbedType<'a> {
    data: &'a Data,
    instance: Instance<'a>,
    /// The type, with concrete arguments.
    ty: TokenStream,
}

impl ProbedType<'_> {
    fn probe_fields(&self, fields: &Fields, out: &mut Probes) {
        let ty = &self.ty;
        let ident = &self.data.ast.ident;
        if matches!(fields, Fields::Unit) {
            let claim = format!("`{ident}` is `struct {ident};`");
            let code = quote!(const _: fn() -> #ty = || #ident;);
            out.add(ident, &claim, &code);
        }
        for (index, (field, member)) in fields.iter().zip(fields.members()).enumerate() {
            let Some(field_ty) = self.instance.spell(&field.ty) else {
                continue;
            };

            let item = format!("{ident}::{}", field_name(field, index));
            let claim = format!("`{item}` is a field of type `{}`", text(&field.ty));
            // Tests read a private field through auto-dereferencing, so it may or may not be
            // wrapped in an `Arc`.
            let code = if matches!(field.vis, Visibility::Inherited) {
                let inner_ty = without_arc(&field_ty);
                quote!(const _: fn(&#ty) -> &#inner_ty = |s| &s.#member;)
            } else {
                quote!(const _: fn(&#ty) = |s| { let _: *const #field_ty = &raw const s.#member; };)
            };
            out.add(item, &claim, &code);
        }
        if !self.data.open && !fields.is_empty() {
            self.probe_construction(fields, out);
        }
    }

    /// Adds a probe that builds the struct from a literal, which shows that it has no other fields.
    fn probe_construction(&self, fields: &Fields, out: &mut Probes) {
        let ty = &self.ty;
        let ident = &self.data.ast.ident;
        let types: Option<Vec<Type>> = fields
            .iter()
            .map(|field| self.instance.spell(&field.ty))
            .collect();
        let Some(types) = types else { return };
        let members = fields.members();
        let values: Vec<_> = (0..types.len())
            .map(|index| format_ident!("f{index}"))
            .collect();
        let claim = format!("`{ident}` has exactly the contract's fields, all of them public");
        let code = quote! {
            const _: fn(#(#types),*) -> #ty = |#(#values),*| #ident { #(#members: #values),* };
        };
        out.add(ident, &claim, &code);
    }

    /// Adds a probe that matches on every variant. The match has a wildcard only if the contract
    /// allows more variants.
    fn probe_variants(&self, out: &mut Probes) {
        let ty = &self.ty;
        let ident = &self.data.ast.ident;
        let variants = self.data.variants();
        let arms: Option<Vec<TokenStream>> = variants
            .iter()
            .map(|variant| self.match_arm(variant))
            .collect();
        let Some(arms) = arms else { return };
        let names: Vec<_> = variants
            .iter()
            .map(|variant| format!("`{}`", variant.ident))
            .collect();
        let (exactly, others) = if self.data.may_have_more_variants() {
            let others = quote!(#[allow(unreachable_patterns)] _ => {});
            ("", Some(others))
        } else {
            ("exactly ", None)
        };
        let claim = format!(
            "`{ident}` has {exactly}the variants {}, with the contract's fields",
            names.join(", ")
        );
        let code = if arms.is_empty() {
            quote!(const _: fn(&#ty) = |x| match *x {};)
        } else {
            quote!(const _: fn(&#ty) = |x| match x { #(#arms)* #others };)
        };
        out.add(ident, &claim, &code);
    }

    fn match_arm(&self, variant: &syn::Variant) -> Option<TokenStream> {
        let ident = &self.data.ast.ident;
        let name = &variant.ident;
        let values: Vec<_> = (0..variant.fields.len())
            .map(|index| format_ident!("f{index}"))
            .collect();
        let mut checks = Vec::new();
        for (field, value) in variant.fields.iter().zip(&values) {
            let ty = self.instance.spell(&field.ty)?;
            checks.push(quote!(let _: *const #ty = #value;));
        }
        // Use each variant's own pattern syntax, because `Name { 0: a }` would also match a tuple
        // variant.
        Some(match &variant.fields {
            Fields::Unit => quote!(#ident::#name => {}),
            Fields::Unnamed(_) => quote!(#ident::#name(#(#values),*) => { #(#checks)* }),
            Fields::Named(fields) => {
                let members = fields.named.iter().map(|field| &field.ident);
                quote!(#ident::#name { #(#members: #values),* } => { #(#checks)* })
            }
        })
    }

    fn probe_derives(&self, out: &mut Probes) {
        let paths = self.data.derives();
        let traits: Vec<TokenStream> = paths
            .iter()
            .filter_map(|path| derived_trait(path, self.instance.names))
            .collect();
        if traits.is_empty() {
            return;
        }
        let ty = &self.ty;
        let ident = &self.data.ast.ident;
        let list = paths.iter().map(text).collect::<Vec<_>>().join(", ");
        let claim = format!("`{ident}` derives {list}");
        let code = quote!(const _: fn() = || { fn holds<T: #(#traits)+*>() {} holds::<#ty>() };);
        out.add(ident, &claim, &code);
        if let Some(value) = self.constant_value()
            && paths.iter().any(|path| is_called(path, "PartialEq"))
        {
            let claim = format!(
                "`{ident}` derives PartialEq; a hand-written `==` is not accepted, because tests \
                 rely on it"
            );
            // A constant can be used as a pattern only if its type derives `PartialEq`.
            let code = quote! {
                const _: fn(#ty) = |x| { const C: #ident = #value; match x { C => {}, _ => {} } };
            };
            out.add(ident, &claim, &code);
        }
    }

    /// Returns a constant expression of this type, if the contract shows how to write one and the
    /// type has more than one value.
    fn constant_value(&self) -> Option<TokenStream> {
        let ident = &self.data.ast.ident;
        if !self.data.ast.generics.params.is_empty() {
            return None;
        }
        match &self.data.ast.data {
            syn::Data::Enum(body) if body.variants.len() > 1 => {
                let unit = body
                    .variants
                    .iter()
                    .find(|v| matches!(v.fields, Fields::Unit))?;
                let name = &unit.ident;
                Some(quote!(#ident::#name))
            }
            syn::Data::Struct(body) if !self.data.open && !body.fields.is_empty() => {
                let all_integers = body.fields.iter().all(|field| is_integer(&field.ty));
                let members = body.fields.members();
                all_integers.then(|| quote!(#ident { #(#members: 0),* }))
            }
            _ => None,
        }
    }
}

/// Adds a probe for an alias's target type.
pub(super) fn probe_alias(alias: &syn::ItemType, names: &Names, out: &mut Probes) {
    let Some(instance) = Instance::for_item(&alias.generics, names, Round::Numbers) else {
        return;
    };
    let Some(target) = instance.spell(&alias.ty) else {
        return;
    };
    let ident = &alias.ident;
    let arguments = instance.arguments(&alias.generics);
    let claim = format!("`{ident}` is an alias for `{}`", text(&alias.ty));
    let code = quote!(const _: fn(*const #ident #arguments) -> *const #target = |x| x;);
    out.add(ident, &claim, &code);
}

/// Adds probes for a constant's type, and for its value if that is an integer.
pub(super) fn probe_constant(constant: &syn::ItemConst, names: &Names, out: &mut Probes) {
    let Some(ty) = Instance::new(names, Round::Numbers).spell(&constant.ty) else {
        return;
    };
    let ident = &constant.ident;
    let claim = format!("`{ident}` is a `{}`", text(&constant.ty));
    out.add(ident, &claim, &quote!(const _: #ty = #ident;));
    if let syn::Expr::Lit(value) = &*constant.expr
        && is_integer(&constant.ty)
    {
        let claim = format!("`{ident}` is {}", text(value));
        let check = quote!(::core::assert!(#ident == #value));
        out.add(ident, &claim, &quote!(const _: () = #check;));
    }
}

/// Returns the fully qualified bound for the trait that a derive implements.
fn derived_trait(path: &syn::Path, names: &Names) -> Option<TokenStream> {
    let full = names.full_path(path)?;
    match full.as_str() {
        "serde::Deserialize" => Some(quote!(::serde::de::DeserializeOwned)),
        "serde::Serialize" => Some(quote!(::serde::Serialize)),
        "thiserror::Error" => Some(quote!(::std::error::Error)),
        full if full.starts_with("core::") => {
            let path: syn::Path = syn::parse_str(&format!("::{full}")).ok()?;
            Some(path.to_token_stream())
        }
        _ => None,
    }
}

/// Returns `T` for `Arc<T>`, and any other type unchanged.
fn without_arc(ty: &Type) -> &Type {
    if let Type::Path(path) = ty
        && let Some(last) = path.path.segments.last()
        && last.ident == "Arc"
        && let syn::PathArguments::AngleBracketed(arguments) = &last.arguments
        && let Some(syn::GenericArgument::Type(inner)) = arguments.args.first()
    {
        return inner;
    }
    ty
}

fn is_integer(ty: &Type) -> bool {
    const INTEGERS: [&str; 10] = [
        "u8", "u16", "u32", "u64", "usize", "i8", "i16", "i32", "i64", "isize",
    ];
    matches!(ty, Type::Path(path) if INTEGERS.iter().any(|name| path.path.is_ident(name)))
}
