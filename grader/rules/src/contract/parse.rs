//! Parses a contract file.

use syn::parse::{Parse, ParseStream};
use syn::spanned::Spanned;

use super::model::{Contract, Data, Function, Implementation, Item, Methods};

/// An error in a contract, before the file's path is added to it.
pub(super) struct ParseError {
    pub(super) line: usize,
    pub(super) message: String,
}

impl ParseError {
    fn new(line: usize, message: String) -> Self {
        Self { line, message }
    }
}

/// Parses a contract's text.
pub(super) fn parse_contract(text: &str) -> Result<Contract, ParseError> {
    let file = crate::source::parse_file(text).map_err(|error| {
        ParseError::new(
            error.span().start().line,
            format!("{error}; a contract must be valid Rust, except that its functions end in `;`"),
        )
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

fn parse_item(item: syn::Item, text: &str) -> Result<Item, ParseError> {
    let line = item.span().start().line;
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
            .map_err(|error| ParseError::new(line, format!("{error}; write it as ordinary Rust"))),
        syn::Item::Impl(item) => parse_impl(item),
        _ => Err(ParseError::new(
            line,
            "a contract may contain only types, aliases, constants, functions, traits and impls; \
             remove this item"
                .to_owned(),
        )),
    }
}

/// Whether a struct's braces contain `/* private`, which lets students choose their own fields.
/// Empty braces mean a struct without fields.
fn has_private_marker(text: &str, braces: std::ops::Range<usize>) -> bool {
    text.get(braces)
        .is_some_and(|inside| inside.contains("/* private"))
}

fn parse_impl(item: syn::ItemImpl) -> Result<Item, ParseError> {
    let mut functions = Vec::new();
    let mut consts = Vec::new();
    let mut types = Vec::new();
    for inner in item.items {
        let line = inner.span().start().line;
        match inner {
            syn::ImplItem::Fn(inner) => functions.push(Function {
                attrs: inner.attrs,
                vis: inner.vis,
                sig: inner.sig,
                body: Some(inner.block),
            }),
            syn::ImplItem::Verbatim(tokens) => {
                let function = syn::parse2::<Bodiless>(tokens).map_err(|error| {
                    ParseError::new(line, format!("{error}; write `fn name(…) -> …;`"))
                })?;
                functions.push(function.0);
            }
            syn::ImplItem::Const(inner) => consts.push(inner),
            syn::ImplItem::Type(inner) => types.push(inner),
            _ => {
                return Err(ParseError::new(
                    line,
                    "an impl in a contract may contain only functions, constants and types; \
                     remove this item"
                        .to_owned(),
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
