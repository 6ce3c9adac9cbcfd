//! Indexes the crate's own types, so that placeholder bodies can construct them.

use std::collections::{BTreeMap, BTreeSet};

use source::syntax::{derives_any, items_of};
use source::{SourceTree, attributes_of};

use super::marks::{self_name, trait_name};

/// The crate's types and `const` functions, by name.
#[derive(Debug, Default)]
pub(super) struct TypeIndex {
    pub(super) types: BTreeMap<String, Entry>,
    const_functions: BTreeSet<String>,
}

#[derive(Debug, Clone)]
pub(super) struct Entry {
    pub(super) module: Vec<String>,
    /// Whether the type is known to implement `Default`.
    pub(super) has_default: bool,
    /// Whether the type is generic, in which case its `Default` may have bounds that we cannot
    /// check.
    is_generic: bool,
    pub(super) shape: Shape,
}

/// The part of a type's definition that is needed to write a value of it.
#[derive(Debug, Clone)]
pub(super) enum Shape {
    Struct(syn::Fields),
    /// Holds the name of the first variant without fields, if there is one.
    Enum(Option<String>),
    Alias(Box<(syn::Generics, syn::Type)>),
}

impl TypeIndex {
    pub(super) fn new(tree: &SourceTree) -> Self {
        let mut type_index = Self::default();
        let items: Vec<_> = tree.files().flat_map(items_of).collect();
        for (module, item) in &items {
            type_index.add(module, item);
        }
        // An `impl Default` may come before its type.
        for (_, item) in items {
            if let syn::Item::Impl(block) = item {
                type_index.add_impl(block);
            }
        }
        type_index
    }

    pub(super) fn has_const_function(&self, name: &str) -> bool {
        self.const_functions.contains(name)
    }

    fn add(&mut self, module: &[String], item: &syn::Item) {
        let (name, generics, shape) = match item {
            syn::Item::Struct(item) => (
                &item.ident,
                &item.generics,
                Shape::Struct(item.fields.clone()),
            ),
            syn::Item::Enum(item) => {
                let unit = item
                    .variants
                    .iter()
                    .find(|variant| variant.fields.is_empty());
                let unit = unit.map(|variant| variant.ident.to_string());
                (&item.ident, &item.generics, Shape::Enum(unit))
            }
            syn::Item::Type(item) => {
                let shape = Shape::Alias(Box::new((item.generics.clone(), (*item.ty).clone())));
                (&item.ident, &item.generics, shape)
            }
            syn::Item::Fn(item) => return self.add_if_const(&item.sig),
            _ => return,
        };
        let is_generic = generics.type_params().next().is_some();
        let entry = Entry {
            module: module.to_vec(),
            has_default: !is_generic && derives_any(attributes_of(item), &["Default"]),
            is_generic,
            shape,
        };
        self.types.insert(name.to_string(), entry);
    }

    fn add_impl(&mut self, block: &syn::ItemImpl) {
        for member in &block.items {
            if let syn::ImplItem::Fn(f) = member {
                self.add_if_const(&f.sig);
            }
        }
        if trait_name(block).as_deref() == Some("Default")
            && let Some(entry) = self.types.get_mut(&self_name(&block.self_ty))
        {
            entry.has_default = !entry.is_generic;
        }
    }

    fn add_if_const(&mut self, signature: &syn::Signature) {
        if signature.constness.is_some() {
            self.const_functions.insert(signature.ident.to_string());
        }
    }
}
