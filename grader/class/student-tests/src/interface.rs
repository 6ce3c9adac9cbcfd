//! The public items of the reference: what a student's tests can name.

use std::collections::{BTreeMap, BTreeSet};

use quote::ToTokens;
use source::syntax::{Modules, is_public, modules_of, name_of, resolve};
use source::{SourceTree, imports};

/// Re-exports of re-exports are followed this far.
const MAX_REEXPORT_DEPTH: usize = 8;

type ModulePath = Vec<String>;

pub(super) struct Interface {
    pub(super) crate_name: String,
    /// The names in each public module, by the path that callers use.
    modules: BTreeMap<ModulePath, BTreeSet<String>>,
    /// The public types as empty declarations, from which the policy learns that they hide no
    /// lifetime.
    pub(super) declarations: String,
}

impl Interface {
    pub(super) fn new(reference: &SourceTree, crate_name: &str) -> Self {
        let items = modules_of(reference);
        let types = items.values().flatten().copied().filter_map(declaration);
        let mut interface = Self {
            crate_name: crate_name.to_owned(),
            modules: BTreeMap::new(),
            declarations: format!("mod {crate_name} {{ {} }}", types.collect::<String>()),
        };
        interface.export(&items, &[], &[], 0);
        interface
    }

    /// Returns the full path of the public item `name`. If there are several, it picks the one
    /// closest to the module `near`.
    pub(super) fn path_of(&self, name: &str, near: &[String]) -> Option<String> {
        let homes = self.modules.iter().filter(|(_, it)| it.contains(name));
        let homes = homes.map(|(path, _)| path);
        let home = homes.max_by_key(|path| near.starts_with(path).then_some(path.len()))?;
        let inner: String = home.iter().map(|it| format!("{it}::")).collect();
        Some(format!("::{}::{inner}{name}", self.crate_name))
    }

    pub(super) fn is_at_the_root(&self, name: &str) -> bool {
        let root = self.modules.get([].as_slice());
        root.is_some_and(|names| names.contains(name))
    }

    /// Records the public items of `module` under `public`, the path by which callers reach it.
    fn export(&mut self, items: &Modules<'_>, module: &[String], public: &[String], depth: usize) {
        if depth >= MAX_REEXPORT_DEPTH {
            return;
        }
        let Some(own) = items.get(module) else {
            return;
        };
        let mut exports = Vec::new();
        for item in own {
            match item {
                syn::Item::Use(item) if is_public(&item.vis) => {
                    let all = imports(&item.tree).into_iter();
                    exports.extend(all.map(|it| (it.label(), resolve(module, it.segments()))));
                }
                syn::Item::Mod(item) if is_public(&item.vis) => {
                    let name = item.ident.to_string();
                    exports.push((name.clone(), resolve(module, vec![name])));
                }
                item => {
                    let name = name_of(item).filter(|(_, vis)| is_public(vis));
                    let names = self.modules.entry(public.to_vec()).or_default();
                    names.extend(name.map(|(name, _)| name));
                }
            }
        }
        for (name, target) in exports {
            let mut path = public.to_vec();
            if name != "*" {
                let names = self.modules.entry(path.clone()).or_default();
                names.insert(name.clone());
                path.push(name);
            }
            self.export(items, &target, &path, depth + 1);
        }
    }
}

fn declaration(item: &syn::Item) -> Option<String> {
    let (name, _) = name_of(item).filter(|(_, vis)| is_public(vis))?;
    let is_generic = match item {
        syn::Item::Struct(item) => !item.generics.params.is_empty(),
        syn::Item::Enum(item) => !item.generics.params.is_empty(),
        syn::Item::Type(item) if item.generics.params.is_empty() => {
            return Some(format!("type {name} = {};", item.ty.to_token_stream()));
        }
        // `Result<T>` is as plain as the standard library's.
        syn::Item::Type(item) if item.generics.lifetimes().next().is_some() => true,
        _ => return None,
    };
    let parameters = if is_generic { "<'a>" } else { "" };
    Some(format!("struct {name}{parameters};"))
}
