//! Collects a submission's items by name, from all of its modules.

use std::collections::{BTreeMap, BTreeSet};

use syn::spanned::Spanned;

use crate::source::{SourceFile, SourceTree, imports};

use super::aliases::{Aliases, MAX_ALIAS_DEPTH};
use super::model::{is_called, type_name};
use super::resolve;

/// A line in one of the submission's files.
#[derive(Debug, Clone)]
pub(super) struct Place {
    pub(super) file: String,
    pub(super) line: usize,
}

impl Place {
    /// Returns another line of the same file.
    pub(super) fn at_line(&self, line: usize) -> Self {
        Self {
            file: self.file.clone(),
            line,
        }
    }
}

/// A definition in the submission, and where it is.
#[derive(Debug, Clone)]
pub(super) struct Found<T> {
    pub(super) ast: T,
    pub(super) place: Place,
    /// Whether the definition is in the crate's root module.
    pub(super) in_root: bool,
}

/// A method, with the type and generic parameters of its `impl` block.
#[derive(Debug, Clone)]
pub(super) struct Method {
    pub(super) generics: syn::Generics,
    pub(super) self_ty: syn::Type,
    pub(super) function: syn::ImplItemFn,
}

/// An index of the items that a submission defines.
#[derive(Debug, Default)]
pub(super) struct Survey {
    pub(super) types: BTreeMap<String, Vec<Found<syn::DeriveInput>>>,
    pub(super) traits: BTreeMap<String, Vec<Found<syn::ItemTrait>>>,
    pub(super) functions: BTreeMap<String, Vec<Found<syn::ItemFn>>>,
    pub(super) consts: BTreeMap<String, Vec<Found<syn::ItemConst>>>,
    /// Inherent methods by the type's name.
    pub(super) methods: BTreeMap<String, Vec<Found<Method>>>,
    pub(super) implementations: Vec<Found<syn::ItemImpl>>,
    pub(super) aliases: Aliases,
    /// The names that the root module defines or imports.
    pub(super) root_names: BTreeSet<String>,
    /// Whether the root has a glob import, and so may export more names than we know of.
    pub(super) root_has_globs: bool,
    /// Whether a macro generates items, so that this index may be incomplete.
    pub(super) has_macros: bool,
}

impl Survey {
    pub(super) fn new(tree: &SourceTree) -> Self {
        let mut survey = Self::default();
        for file in tree.files() {
            survey.add_items(&file.ast.items, file, file.module.is_empty());
        }
        survey
    }

    /// Follows aliases and renamed imports from `name` to the name of the definition.
    pub(super) fn defined_as(&self, name: &str) -> String {
        let mut name = name.to_owned();
        for _ in 0..MAX_ALIAS_DEPTH {
            if self.types.contains_key(&name) || self.traits.contains_key(&name) {
                break;
            }
            let next = match self.aliases.alias(&name) {
                Some(alias) => type_name(&alias.ty),
                None => self.aliases.original(&name).map(str::to_owned),
            };
            let Some(next) = next else { break };
            name = next;
        }
        name
    }

    /// Finds the definition that the root exports as `name`, unless that is ambiguous.
    pub(super) fn definition<'a, T>(
        &self,
        map: &'a BTreeMap<String, Vec<Found<T>>>,
        name: &str,
    ) -> Option<&'a Found<T>> {
        let found = map.get(&self.defined_as(name))?;
        match found.as_slice() {
            [only] => Some(only),
            several => several.iter().find(|found| found.in_root),
        }
    }

    fn add_items(&mut self, items: &[syn::Item], file: &SourceFile, in_root: bool) {
        for item in items {
            self.add_item(item, file, in_root);
        }
    }

    fn add_item(&mut self, item: &syn::Item, file: &SourceFile, in_root: bool) {
        let place = Place {
            file: file.path.clone(),
            line: item_line(item),
        };
        if in_root {
            self.root_names.extend(defined_name(item));
        }
        match item {
            syn::Item::Struct(item) => self.add_data(item.clone().into(), place, in_root),
            syn::Item::Enum(item) => self.add_data(item.clone().into(), place, in_root),
            syn::Item::Type(item) => self.aliases.add(item),
            syn::Item::Trait(item) => add(&mut self.traits, &item.ident, item, place, in_root),
            syn::Item::Fn(item) => add(&mut self.functions, &item.sig.ident, item, place, in_root),
            syn::Item::Const(item) => add(&mut self.consts, &item.ident, item, place, in_root),
            syn::Item::Use(item) => self.add_import(item, in_root),
            syn::Item::Impl(item) => self.add_impl(item, file, place, in_root),
            syn::Item::Mod(item) => {
                if let Some((_, items)) = &item.content {
                    self.add_items(items, file, false);
                }
            }
            syn::Item::Macro(item) => {
                let harmless = item.ident.is_some() || is_called(&item.mac.path, "thread_local");
                self.has_macros |= !harmless;
            }
            _ => {}
        }
    }

    fn add_data(&mut self, ast: syn::DeriveInput, place: Place, in_root: bool) {
        let ident = ast.ident.clone();
        add(&mut self.types, &ident, &ast, place, in_root);
    }

    fn add_import(&mut self, item: &syn::ItemUse, in_root: bool) {
        for (name, path) in resolve::imported_names(item) {
            if let Some(original) = path.last() {
                self.aliases.rename(&name, original);
            }
            if in_root {
                self.root_names.insert(name);
            }
        }
        self.root_has_globs |= in_root
            && imports(&item.tree)
                .iter()
                .any(|import| import.name.is_none());
    }

    fn add_impl(&mut self, item: &syn::ItemImpl, file: &SourceFile, place: Place, in_root: bool) {
        self.has_macros |= item
            .items
            .iter()
            .any(|item| matches!(item, syn::ImplItem::Macro(_)));
        if item.trait_.is_some() {
            let found = Found {
                ast: item.clone(),
                place,
                in_root,
            };
            self.implementations.push(found);
            return;
        }
        let Some(owner) = type_name(&item.self_ty) else {
            return;
        };
        let methods = self.methods.entry(owner).or_default();
        for inner in &item.items {
            if let syn::ImplItem::Fn(function) = inner {
                let method = Method {
                    generics: item.generics.clone(),
                    self_ty: (*item.self_ty).clone(),
                    function: function.clone(),
                };
                let line = function.sig.ident.span().start().line;
                let place = Place {
                    file: file.path.clone(),
                    line,
                };
                methods.push(Found {
                    ast: method,
                    place,
                    in_root,
                });
            }
        }
    }

    /// Lists the inherent methods of the type that the root exports as `name`.
    pub(super) fn methods_of(&self, name: &str) -> Vec<&Found<Method>> {
        let target = self.defined_as(name);
        self.methods
            .iter()
            .filter(|(owner, _)| **owner == target || self.defined_as(owner) == target)
            .flat_map(|(_, methods)| methods)
            .collect()
    }

    /// Lists the blocks that may implement `trait_name` for the type that the root exports as
    /// `name`.
    pub(super) fn implementations_of(
        &self,
        trait_name: &str,
        name: &str,
    ) -> Vec<&Found<syn::ItemImpl>> {
        let wanted = self.defined_as(trait_name);
        let target = self.defined_as(name);
        let fits = |found: &&Found<syn::ItemImpl>| {
            let Some((path, _)) = &found.ast.trait_ else {
                return false;
            };
            let Some(last) = path.segments.last() else {
                return false;
            };
            // A blanket implementation may apply to any type, and so may one for a type without a
            // name.
            let may_apply = type_name(&found.ast.self_ty).is_none_or(|owner| {
                found
                    .ast
                    .generics
                    .type_params()
                    .any(|param| param.ident == owner)
                    || self.defined_as(&owner) == target
            });
            self.defined_as(&last.ident.to_string()) == wanted && may_apply
        };
        self.implementations.iter().filter(fits).collect()
    }
}

fn add<T: Clone>(
    map: &mut BTreeMap<String, Vec<Found<T>>>,
    ident: &syn::Ident,
    ast: &T,
    place: Place,
    in_root: bool,
) {
    let place = place.at_line(ident.span().start().line);
    let found = Found {
        ast: ast.clone(),
        place,
        in_root,
    };
    map.entry(ident.to_string()).or_default().push(found);
}

fn item_line(item: &syn::Item) -> usize {
    match item {
        syn::Item::Impl(item) => item.impl_token.span().start().line,
        item => item.span().start().line,
    }
}

fn defined_name(item: &syn::Item) -> Option<String> {
    Some(match item {
        syn::Item::Struct(item) => item.ident.to_string(),
        syn::Item::Enum(item) => item.ident.to_string(),
        syn::Item::Type(item) => item.ident.to_string(),
        syn::Item::Trait(item) => item.ident.to_string(),
        syn::Item::Fn(item) => item.sig.ident.to_string(),
        syn::Item::Const(item) => item.ident.to_string(),
        _ => return None,
    })
}
