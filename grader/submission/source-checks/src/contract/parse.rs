//! Parses a contract file.

use syn::Error;
use syn::parse::{Parse, ParseStream};
use syn::spanned::Spanned;

use super::model::{Contract, Data, Function, Implementation, Item, Methods};

/// Parses a contract's text.
pub(super) fn parse_contract(text: &str) -> syn::Result<Contract> {
    let file = source::parse_file(text).map_err(|error| {
        let advice = "a contract must be valid Rust, except that its functions end in `;`";
        Error::new(error.span(), format!("{error}; {advice}"))
    })?;
    let mut contract = Contract {
        imports: Vec::new(),
        items: Vec::new(),
    };
    for item in file.items {
        match item {
            syn::Item::Use(import) => contract.imports.push(import),
            item => contract.items.push(parse_item(item, text)?),
        }
    }
    Ok(contract)
}

fn parse_item(item: syn::Item, text: &str) -> syn::Result<Item> {
    let span = item.span();
    match item {
        syn::Item::Struct(item) => {
            let open = has_private_marker(text, item.fields.span().byte_range())
                || item
                    .fields
                    .iter()
                    .any(|field| field.vis == syn::Visibility::Inherited);
            Ok(Item::Data(Data {
                open,
                ast: item.into(),
            }))
        }
        syn::Item::Enum(item) => Ok(Item::Data(Data {
            open: false,
            ast: item.into(),
        })),
        syn::Item::Type(item) => Ok(Item::Alias(item)),
        syn::Item::Const(item) => Ok(Item::Const(item)),
        syn::Item::Trait(item) => Ok(Item::Trait(item)),
        syn::Item::Fn(item) => Ok(Item::Function(Function {
            attrs: item.attrs,
            vis: item.vis,
            sig: item.sig,
            body: Some(*item.block),
        })),
        syn::Item::Verbatim(tokens) => syn::parse2::<Bodiless>(tokens)
            .map(|function| Item::Function(function.0))
            .map_err(|error| Error::new(span, format!("{error}; write it as ordinary Rust"))),
        syn::Item::Impl(item) => parse_impl(item),
        _ => Err(Error::new(
            span,
            "a contract may contain only types, aliases, constants, functions, traits and impls; \
             remove this item",
        )),
    }
}

/// Whether a struct's braces contain `/* private`, which lets students choose their own fields.
/// Empty braces mean a struct without fields.
fn has_private_marker(text: &str, braces: std::ops::Range<usize>) -> bool {
    text.get(braces)
        .is_some_and(|inside| inside.contains("/* private"))
}

fn parse_impl(item: syn::ItemImpl) -> syn::Result<Item> {
    let mut functions = Vec::new();
    let mut consts = Vec::new();
    let mut types = Vec::new();
    for inner in item.items {
        let span = inner.span();
        match inner {
            syn::ImplItem::Fn(inner) => functions.push(Function {
                attrs: inner.attrs,
                vis: inner.vis,
                sig: inner.sig,
                body: Some(inner.block),
            }),
            syn::ImplItem::Verbatim(tokens) => {
                let function = syn::parse2::<Bodiless>(tokens).map_err(|error| {
                    Error::new(span, format!("{error}; write `fn name(…) -> …;`"))
                })?;
                functions.push(function.0);
            }
            syn::ImplItem::Const(inner) => consts.push(inner),
            syn::ImplItem::Type(inner) => types.push(inner),
            _ => {
                return Err(Error::new(
                    span,
                    "an impl in a contract may contain only functions, constants and types; \
                     remove this item",
                ));
            }
        }
    }
    let generics = item.generics;
    let self_ty = *item.self_ty;
    Ok(match item.trait_ {
        Some((trait_, _)) => Item::Implementation(Implementation {
            generics,
            trait_,
            self_ty,
            functions,
            types,
        }),
        None => Item::Methods(Methods {
            generics,
            self_ty,
            functions,
            consts,
        }),
    })
}

/// A function that ends in `;`.
struct Bodiless(Function);

impl Parse for Bodiless {
    fn parse(input: ParseStream<'_>) -> syn::Result<Self> {
        let attrs = input.call(syn::Attribute::parse_outer)?;
        let vis = input.parse()?;
        let function: syn::TraitItemFn = input.parse()?;
        Ok(Self(Function {
            attrs,
            vis,
            sig: function.sig,
            body: function.default,
        }))
    }
}
