//! Helpers for inspecting Rust syntax, shared by starters, mutants and the module map.

use std::collections::BTreeMap;

use syn::visit::Visit;

use crate::{SourceFile, SourceTree};

/// The name and visibility of an item that has both.
pub fn name_of(item: &syn::Item) -> Option<(String, &syn::Visibility)> {
    let (name, vis) = match item {
        syn::Item::Const(item) => (&item.ident, &item.vis),
        syn::Item::Enum(item) => (&item.ident, &item.vis),
        syn::Item::Fn(item) => (&item.sig.ident, &item.vis),
        syn::Item::Static(item) => (&item.ident, &item.vis),
        syn::Item::Struct(item) => (&item.ident, &item.vis),
        syn::Item::Trait(item) => (&item.ident, &item.vis),
        syn::Item::TraitAlias(item) => (&item.ident, &item.vis),
        syn::Item::Type(item) => (&item.ident, &item.vis),
        syn::Item::Union(item) => (&item.ident, &item.vis),
        _ => return None,
    };
    Some((name.to_string(), vis))
}

/// Whether the type contains `impl Trait` anywhere.
pub fn mentions_impl(of: &syn::Type) -> bool {
    struct Finder(bool);
    impl Visit<'_> for Finder {
        fn visit_type_impl_trait(&mut self, _: &syn::TypeImplTrait) {
            self.0 = true;
        }
    }
    let mut finder = Finder(false);
    finder.visit_type(of);
    finder.0
}

/// Whether the attributes derive one of `traits`.
pub fn derives_any(attributes: &[syn::Attribute], traits: &[&str]) -> bool {
    let mut found = false;
    for attribute in attributes.iter().filter(|a| a.path().is_ident("derive")) {
        // Leave it to the compiler to report a malformed derive.
        let _ = attribute.parse_nested_meta(|meta| {
            let last = meta.path.segments.last();
            found |= last.is_some_and(|last| traits.iter().any(|name| last.ident == name));
            Ok(())
        });
    }
    found
}

/// Whether the visibility is `pub` without a restriction.
pub fn is_public(visibility: &syn::Visibility) -> bool {
    matches!(visibility, syn::Visibility::Public(_))
}

/// The last segment of a path, without its arguments.
pub fn last_name(path: &syn::Path) -> Option<String> {
    Some(path.segments.last()?.ident.to_string())
}

/// The path of the module `name` inside `module`.
pub fn child(module: &[String], name: &syn::Ident) -> Vec<String> {
    [module, &[name.to_string()]].concat()
}

/// Resolves a path in `module` to a path from the crate root, without following imports.
pub fn resolve(module: &[String], segments: Vec<String>) -> Vec<String> {
    let mut path = module.to_vec();
    for segment in segments {
        match segment.as_str() {
            "crate" => path.clear(),
            "super" => drop(path.pop()),
            "self" => {}
            _ => path.push(segment),
        }
    }
    path
}

/// The items of a file and of its inline modules, in order, each with the path of its module.
pub fn items_of(file: &SourceFile) -> Vec<(Vec<String>, &syn::Item)> {
    fn add<'a>(
        all: &mut Vec<(Vec<String>, &'a syn::Item)>,
        module: &[String],
        item: &'a syn::Item,
    ) {
        all.push((module.to_vec(), item));
        if let syn::Item::Mod(inner) = item {
            for item in inner.content.iter().flat_map(|(_, items)| items) {
                add(all, &child(module, &inner.ident), item);
            }
        }
    }
    let mut all = Vec::new();
    for item in &file.ast.items {
        add(&mut all, &file.module, item);
    }
    all
}

/// The items of each non-empty module, keyed by the module's path.
pub type Modules<'a> = BTreeMap<Vec<String>, Vec<&'a syn::Item>>;

/// The items of a crate, by module.
pub fn modules_of(tree: &SourceTree) -> Modules<'_> {
    let mut modules = Modules::new();
    for (module, item) in tree.files().flat_map(items_of) {
        modules.entry(module).or_default().push(item);
    }
    modules
}

/// Returns a file's free functions and methods, except those nested inside another function.
pub fn functions_of(file: &syn::File) -> Vec<(&syn::Signature, &syn::Block)> {
    struct Finder<'a>(Vec<(&'a syn::Signature, &'a syn::Block)>);
    impl<'a> Visit<'a> for Finder<'a> {
        fn visit_item_fn(&mut self, item: &'a syn::ItemFn) {
            self.0.push((&item.sig, &item.block));
        }

        fn visit_impl_item_fn(&mut self, item: &'a syn::ImplItemFn) {
            self.0.push((&item.sig, &item.block));
        }
    }
    let mut finder = Finder(Vec::new());
    finder.visit_file(file);
    finder.0
}
