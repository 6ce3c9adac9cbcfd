//! Resolves a path in a submission to the item that it names, so that an item is not confused with
//! another of the same name.
//!
//! The answer is either certain or absent. There is none for an item of another crate, or if a
//! `cfg` or a macro could change it.

use std::collections::{BTreeMap, BTreeSet};

use source::{attributes_of, imports, name_of};
use syn::{Ident, Item, Type, Visibility};

use super::aliases::MAX_ALIAS_DEPTH;

/// The maximum number of imports that are followed for one path.
const MAX_STEPS: usize = 500;

/// The index of a module.
pub(super) type ModuleId = usize;
pub(super) const ROOT: ModuleId = 0;

/// The module that defines an item, and the item's name there.
pub(super) type Definition = (ModuleId, String);

/// A type or module may have the same name as a function or constant.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Namespace {
    Types,
    Values,
}

/// A definition, or an import of one name or a glob.
#[derive(Debug)]
struct Binding {
    /// Whether the whole crate can see the binding.
    is_visible: bool,
    is_conditional: bool,
    target: Target,
}

#[derive(Debug)]
enum Target {
    Item(Namespace),
    Import(Vec<String>),
}

/// The names that each module of a submission defines or imports.
#[derive(Debug, Default)]
pub(super) struct Modules {
    ids: BTreeMap<Definition, ModuleId>,
    parents: BTreeMap<ModuleId, ModuleId>,
    /// The bindings by their module and name. A glob is called `*`.
    bindings: BTreeMap<Definition, Vec<Binding>>,
    /// The path that each type alias stands for.
    aliases: BTreeMap<Definition, Vec<String>>,
    with_macros: BTreeSet<ModuleId>,
}

impl Modules {
    /// Returns the submodule of `parent` that is called `name`.
    pub(super) fn child(&mut self, parent: ModuleId, name: &str) -> ModuleId {
        let next = self.ids.len() + 1;
        let id = *self.ids.entry((parent, name.to_owned())).or_insert(next);
        self.parents.insert(id, parent);
        id
    }

    pub(super) fn add(&mut self, module: ModuleId, item: &Item) {
        let attributes = attributes_of(item);
        let is_conditional = attributes.iter().any(|it| it.path().is_ident("cfg"));
        let mut bind = |visibility: &Visibility, name, target| {
            let is_visible = match visibility {
                Visibility::Public(_) => true,
                Visibility::Restricted(within) => within.path.is_ident("crate"),
                Visibility::Inherited => false,
            };
            let bindings = self.bindings.entry((module, name)).or_default();
            bindings.push(Binding {
                is_visible,
                is_conditional,
                target,
            });
        };
        if let Some((visibility, ident, namespace)) = declaration(item) {
            bind(visibility, name_of(ident), Target::Item(namespace));
        }
        match item {
            Item::Use(item) => {
                for import in imports(&item.tree) {
                    let name = import.name.as_ref().map_or("*".to_owned(), name_of);
                    let path = import.path.iter().map(name_of).collect();
                    bind(&item.vis, name, Target::Import(path));
                }
            }
            Item::Type(alias) => {
                let name = name_of(&alias.ident);
                self.aliases.insert((module, name), path_of(&alias.ty));
            }
            Item::Macro(call) if call.ident.is_none() => drop(self.with_macros.insert(module)),
            _ => {}
        }
    }

    /// Finds the item that the crate's root exports as `name`. This may be an alias.
    pub(super) fn exported(&self, name: &str, namespace: Namespace) -> Option<Definition> {
        Search::new(self).resolve(ROOT, &[name.to_owned()], namespace)
    }

    /// Finds the definition of a type that is written in `module`.
    pub(super) fn definition_of(&self, module: ModuleId, ty: &Type) -> Option<Definition> {
        let found = Search::new(self).resolve(module, &path_of(ty), Namespace::Types)?;
        self.follow_aliases(found)
    }

    pub(super) fn follow_aliases(&self, mut found: Definition) -> Option<Definition> {
        for _ in 0..MAX_ALIAS_DEPTH {
            let Some(path) = self.aliases.get(&found) else {
                return Some(found);
            };
            found = Search::new(self).resolve(found.0, path, Namespace::Types)?;
        }
        None
    }
}

/// The resolution of one path.
struct Search<'a> {
    modules: &'a Modules,
    /// The names whose glob imports have been searched. Globs often form cycles.
    seen: BTreeSet<Definition>,
    steps_left: usize,
}

impl<'a> Search<'a> {
    fn new(modules: &'a Modules) -> Self {
        Self {
            modules,
            seen: BTreeSet::new(),
            steps_left: MAX_STEPS,
        }
    }

    fn resolve(
        &mut self,
        from: ModuleId,
        path: &[String],
        namespace: Namespace,
    ) -> Option<Definition> {
        let (name, prefix) = path.split_last()?;
        let module = self.resolve_module(from, prefix)?;
        self.look_up((module, name.clone()), namespace, from)
    }

    fn resolve_module(&mut self, from: ModuleId, path: &[String]) -> Option<ModuleId> {
        path.iter()
            .try_fold(from, |module, name| match name.as_str() {
                "crate" => Some(ROOT),
                "self" => Some(module),
                "super" => self.modules.parents.get(&module).copied(),
                _ => {
                    let found = self.look_up((module, name.clone()), Namespace::Types, from)?;
                    self.modules.ids.get(&found).copied()
                }
            })
    }

    /// Finds what a name in a module means to the code in the module `from`.
    fn look_up(
        &mut self,
        name: Definition,
        namespace: Namespace,
        from: ModuleId,
    ) -> Option<Definition> {
        let modules = self.modules;
        let module = name.0;
        let ancestors = std::iter::successors(Some(from), |id| modules.parents.get(id).copied());
        let is_inside = ancestors.take(MAX_STEPS).any(|id| id == module);
        let is_certain = |it: &Binding| (it.is_visible || is_inside) && !it.is_conditional;

        // A definition or an import by name takes precedence over the globs.
        if let Some(bindings) = modules.bindings.get(&name) {
            self.steps_left = self.steps_left.checked_sub(bindings.len())?;
            if bindings.iter().any(|binding| binding.is_conditional) {
                return None;
            }
            for binding in bindings {
                let found = match &binding.target {
                    Target::Item(own) => (*own == namespace).then(|| name.clone()),
                    Target::Import(path) => self.resolve(module, path, namespace),
                };
                if found.is_some() && is_certain(binding) {
                    return found;
                }
            }
            return None;
        }
        if modules.with_macros.contains(&module) || !self.seen.insert(name.clone()) {
            return None;
        }
        for glob in modules.bindings.get(&(module, "*".to_owned()))? {
            self.steps_left = self.steps_left.checked_sub(1)?;
            if let Target::Import(path) = &glob.target
                && is_certain(glob)
                && let Some(source) = self.resolve_module(module, path)
                && let Some(found) = self.look_up((source, name.1.clone()), namespace, from)
            {
                return Some(found);
            }
        }
        None
    }
}

/// Returns the visibility, name and namespace of an item that a path can refer to.
pub(super) fn declaration(item: &Item) -> Option<(&Visibility, &Ident, Namespace)> {
    Some(match item {
        Item::Struct(item) => (&item.vis, &item.ident, Namespace::Types),
        Item::Enum(item) => (&item.vis, &item.ident, Namespace::Types),
        Item::Union(item) => (&item.vis, &item.ident, Namespace::Types),
        Item::Type(item) => (&item.vis, &item.ident, Namespace::Types),
        Item::Trait(item) => (&item.vis, &item.ident, Namespace::Types),
        Item::Mod(item) => (&item.vis, &item.ident, Namespace::Types),
        Item::Fn(item) => (&item.vis, &item.sig.ident, Namespace::Values),
        Item::Const(item) => (&item.vis, &item.ident, Namespace::Values),
        Item::Static(item) => (&item.vis, &item.ident, Namespace::Values),
        _ => return None,
    })
}

/// Returns the segments of a type's path, or none if the type is not a plain path.
fn path_of(ty: &Type) -> Vec<String> {
    match ty {
        Type::Path(ty) if ty.qself.is_none() => {
            let segments = ty.path.segments.iter();
            segments.map(|segment| name_of(&segment.ident)).collect()
        }
        _ => Vec::new(),
    }
}
