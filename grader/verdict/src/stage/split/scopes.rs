//! The modules of a suite with their items and imports, and what a path means in each of them.

use std::collections::BTreeMap;
use std::ops::Range;

use proc_macro2::TokenTree;
use syn::spanned::Spanned;

use rules::source::imports;

/// Imports that lead to each other end here.
const DEPTH_MAX: usize = 16;

/// Modules and items refer to each other by their indices. The first module is the root of the suite.
pub(super) struct Scopes<'a> {
    pub(super) modules: Vec<Module<'a>>,
    /// All items but modules and imports.
    pub(super) items: Vec<Item<'a>>,
}

#[derive(Default)]
pub(super) struct Module<'a> {
    /// None for the root.
    pub(super) syntax: Option<&'a syn::ItemMod>,
    /// From the root on; each segment begins with `::`.
    pub(super) path: String,
    pub(super) uses: Vec<&'a syn::ItemUse>,
    parent: Option<usize>,
    /// Types, values and macros together.
    names: BTreeMap<String, Vec<Binding>>,
}

pub(super) struct Item<'a> {
    pub(super) module: usize,
    pub(super) syntax: &'a syn::Item,
    pub(super) range: Range<usize>,
    pub(super) name: Option<String>,
}

enum Binding {
    Item(usize),
    Module(usize),
    Import(Vec<String>),
}

/// What a path leads to. A path into another crate, the reference included, has no target.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Target {
    Submission,
    Item(usize),
    Module(usize),
}

impl<'a> Scopes<'a> {
    pub(super) fn new(items: &'a [syn::Item]) -> Self {
        let mut scopes = Self {
            modules: vec![Module::default()],
            items: Vec::new(),
        };
        scopes.add_items(0, items);
        scopes
    }

    fn add_items(&mut self, module: usize, items: &'a [syn::Item]) {
        for item in items {
            match item {
                syn::Item::Mod(inner) => self.add_module(module, inner),
                syn::Item::Use(declaration) => self.add_use(module, declaration),
                _ => self.add_item(module, item),
            }
        }
    }

    fn add_module(&mut self, parent: usize, syntax: &'a syn::ItemMod) {
        let index = self.modules.len();
        self.modules.push(Module {
            syntax: Some(syntax),
            path: format!("{}::{}", self.modules[parent].path, syntax.ident),
            parent: Some(parent),
            ..Module::default()
        });
        self.bind(parent, syntax.ident.to_string(), Binding::Module(index));
        if let Some((_, items)) = &syntax.content {
            self.add_items(index, items);
        }
    }

    fn add_use(&mut self, module: usize, declaration: &'a syn::ItemUse) {
        self.modules[module].uses.push(declaration);
        if declaration.leading_colon.is_none() {
            for import in imports(&declaration.tree) {
                self.bind(module, import.label(), Binding::Import(import.segments()));
            }
        }
    }

    fn add_item(&mut self, module: usize, syntax: &'a syn::Item) {
        let index = self.items.len();
        let name = declaration_of(syntax).map(|(name, ..)| name.to_string());
        let mut names: Vec<String> = name.iter().cloned().collect();
        if let syn::Item::Macro(call) = syntax {
            names.extend(declared_by(call));
        }
        for name in names {
            self.bind(module, name, Binding::Item(index));
        }
        self.items.push(Item {
            module,
            syntax,
            range: syntax.span().byte_range(),
            name,
        });
    }

    fn bind(&mut self, module: usize, name: String, binding: Binding) {
        let bindings = self.modules[module].names.entry(name).or_default();
        bindings.push(binding);
    }

    /// Whether the name means several things in the module, as a function and a module can share one.
    pub(super) fn is_ambiguous(&self, module: usize, name: &str) -> bool {
        let bindings = self.modules[module].names.get(name);
        bindings.is_some_and(|bindings| bindings.len() > 1)
    }

    /// The targets of all names in the module.
    pub(super) fn in_scope(&self, module: usize) -> Vec<Target> {
        let bindings = self.modules[module].names.values().flatten();
        bindings
            .flat_map(|binding| self.follow(module, binding, 0))
            .collect()
    }

    /// What `path` can mean in the module. `Type::function` leads to the type.
    pub(super) fn resolve(&self, module: usize, path: &[String]) -> Vec<Target> {
        self.resolve_at(module, path, 0)
    }

    fn resolve_at(&self, module: usize, path: &[String], depth: usize) -> Vec<Target> {
        let Some((first, rest)) = path.split_first() else {
            return vec![Target::Module(module)];
        };
        let scope = &self.modules[module];
        let targets = match first.as_str() {
            "crate" => vec![Target::Submission],
            "self" => vec![Target::Module(module)],
            "super" => vec![scope.parent.map_or(Target::Submission, Target::Module)],
            name => {
                let bindings = scope.names.get(name).into_iter().flatten();
                bindings
                    .flat_map(|binding| self.follow(module, binding, depth))
                    .collect()
            }
        };
        let inner = targets.iter().find_map(|target| match target {
            Target::Module(inner) if !rest.is_empty() => Some(*inner),
            _ => None,
        });
        inner.map_or(targets, |inner| self.resolve_at(inner, rest, depth))
    }

    fn follow(&self, module: usize, binding: &Binding, depth: usize) -> Vec<Target> {
        match binding {
            Binding::Item(item) => vec![Target::Item(*item)],
            Binding::Module(inner) => vec![Target::Module(*inner)],
            Binding::Import(_) if depth == DEPTH_MAX => Vec::new(),
            Binding::Import(path) => self.resolve_at(module, path, depth + 1),
        }
    }
}

/// The name, visibility and attributes of an item that can be imported from another crate.
pub(super) fn declaration_of(
    item: &syn::Item,
) -> Option<(&syn::Ident, &syn::Visibility, &[syn::Attribute])> {
    Some(match item {
        syn::Item::Const(item) => (&item.ident, &item.vis, &item.attrs),
        syn::Item::Enum(item) => (&item.ident, &item.vis, &item.attrs),
        syn::Item::Fn(item) => (&item.sig.ident, &item.vis, &item.attrs),
        syn::Item::Static(item) => (&item.ident, &item.vis, &item.attrs),
        syn::Item::Struct(item) => (&item.ident, &item.vis, &item.attrs),
        syn::Item::Trait(item) => (&item.ident, &item.vis, &item.attrs),
        syn::Item::Type(item) => (&item.ident, &item.vis, &item.attrs),
        _ => return None,
    })
}

/// The macro that `macro_rules!` defines, or the statics of a call such as `thread_local!`.
fn declared_by(call: &syn::ItemMacro) -> Vec<String> {
    let tokens: Vec<TokenTree> = call.mac.tokens.clone().into_iter().collect();
    let statics = tokens.windows(2).filter_map(|pair| match pair {
        [TokenTree::Ident(keyword), TokenTree::Ident(name)] if keyword == "static" => Some(name),
        _ => None,
    });
    let names = call.ident.iter().chain(statics);
    names.map(ToString::to_string).collect()
}
