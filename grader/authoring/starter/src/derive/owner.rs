//! The context in which a function is defined.

use std::collections::BTreeMap;

use super::marks::trait_name;

/// The module and `impl` block around a function, which its return type may refer to.
#[derive(Debug, Clone, Default)]
pub(super) struct Owner {
    pub(super) module: Vec<String>,
    pub(super) self_type: Option<syn::Type>,
    pub(super) trait_name: Option<String>,
    /// The associated types of the impl.
    pub(super) types: BTreeMap<String, syn::Type>,
}

impl Owner {
    pub(super) fn of_impl(block: &syn::ItemImpl, module: &[String]) -> Self {
        let types = block.items.iter().filter_map(|item| match item {
            syn::ImplItem::Type(item) => Some((item.ident.to_string(), item.ty.clone())),
            _ => None,
        });

        Self {
            module: module.to_vec(),
            self_type: Some((*block.self_ty).clone()),
            trait_name: trait_name(block),
            types: types.collect(),
        }
    }
}
