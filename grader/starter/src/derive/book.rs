//! What the crate says about its own types, for values of them.

use std::collections::{BTreeMap, BTreeSet};

use crate::syntax::{derives_any, items_of};
use rules::source::{SourceTree, attributes_of};

use super::marks::{self_name, trait_name};

/// The crate's types by name.
#[derive(Debug, Default)]
pub(super) struct Book {
    pub(super) types: BTreeMap<String, Entry>,
    const_functions: BTreeSet<String>,
}

/// One type.
#[derive(Debug, Clone)]
pub(super) struct Entry {
    pub(super) module: Vec<String>,
    /// Whether it derives or implements `Default`, whatever its parameters are.
    pub(super) default: bool,
    /// Whether it has type parameters, of which a `Default` may ask more than is known.
    generic: bool,
    pub(super) shape: Shape,
}

/// What a value of it is written like.
#[derive(Debug, Clone)]
pub(super) enum Shape {
    Struct(syn::Fields),
    /// The first variant without fields.
    Enum(Option<String>),
    Alias(Box<(syn::Generics, syn::Type)>),
}

impl Book {
    pub(super) fn of(tree: &SourceTree) -> Self {
        let mut book = Self::default();
        let items = Vec::from_iter(tree.files().flat_map(items_of));
        for (module, item) in &items {
            book.add(module, item);
        }
        // An `impl Default` may come before its type.
        for (_, item) in items {
            if let syn::Item::Impl(block) = item {
                book.add_impl(block);
            }
        }
        book
    }

    pub(super) fn has_const_function(&self, name: &str) -> bool {
        self.const_functions.contains(name)
    }

    fn add(&mut self, module: &[String], item: &syn::Item) {
        let (name, generics, shape) = match item {
            syn::Item::Struct(it) => (&it.ident, &it.generics, Shape::Struct(it.fields.clone())),
            syn::Item::Enum(it) => {
                let unit = it.variants.iter().find(|it| it.fields.is_empty());
                let unit = unit.map(|variant| variant.ident.to_string());
                (&it.ident, &it.generics, Shape::Enum(unit))
            }
            syn::Item::Type(it) => {
                let shape = Shape::Alias(Box::new((it.generics.clone(), (*it.ty).clone())));
                (&it.ident, &it.generics, shape)
            }
            syn::Item::Fn(it) => return self.function(&it.sig),
            _ => return,
        };
        let generic = generics.type_params().next().is_some();
        let entry = Entry {
            module: module.to_vec(),
            default: !generic && derives_any(attributes_of(item), &["Default"]),
            generic,
            shape,
        };
        self.types.insert(name.to_string(), entry);
    }

    fn add_impl(&mut self, block: &syn::ItemImpl) {
        for member in &block.items {
            if let syn::ImplItem::Fn(f) = member {
                self.function(&f.sig);
            }
        }
        if trait_name(block).as_deref() == Some("Default")
            && let Some(entry) = self.types.get_mut(&self_name(&block.self_ty))
        {
            entry.default = !entry.generic;
        }
    }

    fn function(&mut self, signature: &syn::Signature) {
        if signature.constness.is_some() {
            self.const_functions.insert(signature.ident.to_string());
        }
    }
}
