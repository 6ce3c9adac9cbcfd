//! Collects a submission's items by name, from all of its modules.

use std::collections::{BTreeMap, BTreeSet};

use source::{SourceFile, SourceTree, imports, name_of};

use super::aliases::{Aliases, MAX_ALIAS_DEPTH};
use super::model::{is_called, last_name, type_name};
use super::modules::{Definition, ModuleId, Modules, Namespace, ROOT, declaration};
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
    pub(super) module: ModuleId,
    /// Whether the definition is `pub`, so that the crate could export it.
    is_public: bool,
}

impl Found<()> {
    fn with<T>(&self, ast: T, line: usize) -> Found<T> {
        Found {
            ast,
            place: self.place.at_line(line),
            module: self.module,
            is_public: self.is_public,
        }
    }
}

/// A method, with the type and generic parameters of its `impl` block.
#[derive(Debug, Clone)]
pub(super) struct Method {
    pub(super) generics: syn::Generics,
    pub(super) self_ty: syn::Type,
    pub(super) function: syn::ImplItemFn,
    /// The definition of `self_ty`, if it is certain.
    owner: Option<Definition>,
}

/// An index of the items that a submission defines.
#[derive(Debug, Default)]
pub(super) struct Survey {
    pub(super) types: BTreeMap<String, Vec<Found<syn::DeriveInput>>>,
    pub(super) traits: BTreeMap<String, Vec<Found<syn::ItemTrait>>>,
    pub(super) functions: BTreeMap<String, Vec<Found<syn::ItemFn>>>,
    pub(super) consts: BTreeMap<String, Vec<Found<syn::ItemConst>>>,
    pub(super) type_aliases: BTreeMap<String, Vec<Found<syn::ItemType>>>,
    /// The inherent methods.
    methods: Vec<Found<Method>>,
    pub(super) implementations: Vec<Found<syn::ItemImpl>>,
    pub(super) aliases: Aliases,
    pub(super) modules: Modules,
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
            let names = file.module.iter();
            let module = names.fold(ROOT, |parent, name| survey.modules.child(parent, name));
            survey.add_items(&file.ast.items, file, module);
        }
        for method in &mut survey.methods {
            let modules = &survey.modules;
            method.ast.owner = modules.definition_of(method.module, &method.ast.self_ty);
        }
        survey
    }

    /// Follows aliases and renamed imports from `name` to the name of the definition. This ignores
    /// modules, so it is only a guess.
    fn defined_as(&self, name: &str) -> String {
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
        namespace: Namespace,
    ) -> Option<&'a Found<T>> {
        let exported = match namespace {
            Namespace::Types => self.exported_type(name),
            Namespace::Values => self.modules.exported(name, namespace),
        };
        if let Some(definition) = exported {
            return found_at(map, &definition);
        }
        // Only this check can require a derive, so a macro or a `cfg` must not turn it off.
        let found = map.get(&self.defined_as(name))?;
        let public: Vec<_> = found.iter().filter(|found| found.is_public).collect();
        match public[..] {
            [only] => Some(only),
            _ => public.into_iter().find(|found| found.module == ROOT),
        }
    }

    fn exported_type(&self, name: &str) -> Option<Definition> {
        let exported = self.modules.exported(name, Namespace::Types)?;
        self.modules.follow_aliases(exported)
    }

    /// Returns a test for whether a type or trait that is written as `written` in some module may be
    /// the one that the root exports as `name`.
    pub(super) fn may_mean(&self, name: &str) -> impl Fn(&str) -> bool {
        let guessed = self.defined_as(name);
        let certain = self.exported_type(name).map(|(_, name)| name);
        move |written| {
            let defined = self.defined_as(written);
            defined == guessed || Some(defined) == certain || self.aliases.is_ambiguous(written)
        }
    }

    fn add_items(&mut self, items: &[syn::Item], file: &SourceFile, module: ModuleId) {
        for item in items {
            self.add_item(item, file, module);
        }
    }

    fn add_item(&mut self, item: &syn::Item, file: &SourceFile, module: ModuleId) {
        self.modules.add(module, item);
        let declared = declaration(item);
        let site = Found {
            ast: (),
            place: Place {
                file: file.path.clone(),
                line: 0,
            },
            module,
            is_public: matches!(declared, Some((syn::Visibility::Public(_), ..))),
        };
        if let Some((_, ident, _)) = declared
            && module == ROOT
            && !matches!(item, syn::Item::Mod(_))
        {
            self.root_names.insert(name_of(ident));
        }
        match item {
            syn::Item::Struct(item) => self.add_data(item.clone().into(), &site),
            syn::Item::Enum(item) => self.add_data(item.clone().into(), &site),
            syn::Item::Type(item) => {
                self.aliases.add(item);
                add(&mut self.type_aliases, &item.ident, item, &site);
            }
            syn::Item::Trait(item) => add(&mut self.traits, &item.ident, item, &site),
            syn::Item::Fn(item) => add(&mut self.functions, &item.sig.ident, item, &site),
            syn::Item::Const(item) => add(&mut self.consts, &item.ident, item, &site),
            syn::Item::Use(item) => self.add_import(item, module == ROOT),
            syn::Item::Impl(item) => self.add_impl(item, &site),
            syn::Item::Mod(item) => {
                if let Some((_, items)) = &item.content {
                    let inner = self.modules.child(module, &name_of(&item.ident));
                    self.add_items(items, file, inner);
                }
            }
            syn::Item::Macro(item) => {
                let harmless = item.ident.is_some() || is_called(&item.mac.path, "thread_local");
                self.has_macros |= !harmless;
            }
            _ => {}
        }
    }

    fn add_data(&mut self, ast: syn::DeriveInput, site: &Found<()>) {
        self.aliases.define(&ast.ident.to_string());
        add(&mut self.types, &ast.ident, &ast, site);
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

    fn add_impl(&mut self, item: &syn::ItemImpl, site: &Found<()>) {
        self.has_macros |= item
            .items
            .iter()
            .any(|item| matches!(item, syn::ImplItem::Macro(_)));
        if item.trait_.is_some() {
            let line = item.impl_token.span.start().line;
            self.implementations.push(site.with(item.clone(), line));
            return;
        }
        for inner in &item.items {
            if let syn::ImplItem::Fn(function) = inner {
                let method = Method {
                    generics: item.generics.clone(),
                    self_ty: (*item.self_ty).clone(),
                    function: function.clone(),
                    owner: None,
                };
                let line = function.sig.ident.span().start().line;
                self.methods.push(site.with(method, line));
            }
        }
    }

    /// Lists the inherent methods that may belong to the type that the root exports as `name`.
    pub(super) fn possible_methods_of(&self, name: &str) -> Vec<&Found<Method>> {
        let target = self.exported_type(name);
        let may_mean = self.may_mean(name);
        let may_belong = |found: &&Found<Method>| {
            target.is_some() && found.ast.owner == target
                || type_name(&found.ast.self_ty).is_some_and(|owner| may_mean(&owner))
        };
        self.methods.iter().filter(may_belong).collect()
    }

    /// Like [`Self::possible_methods_of`], but without the methods that certainly belong to another
    /// type of the same name.
    pub(super) fn methods_of(&self, name: &str) -> Vec<&Found<Method>> {
        let mut methods = self.possible_methods_of(name);
        if let Some(target) = self.exported_type(name) {
            methods.retain(|found| found.ast.owner.as_ref().is_none_or(|it| *it == target));
        }
        methods
    }

    /// Lists the blocks that may implement `trait_name` for the type that the root exports as
    /// `name`.
    pub(super) fn implementations_of(
        &self,
        trait_name: &str,
        name: &str,
    ) -> Vec<&Found<syn::ItemImpl>> {
        let may_be_the_trait = self.may_mean(trait_name);
        let may_be_the_type = self.may_mean(name);
        let fits = |found: &&Found<syn::ItemImpl>| {
            let Some((path, _)) = &found.ast.trait_ else {
                return false;
            };
            // A blanket implementation may apply to any type, and so may one for a type without a
            // name.
            let may_apply = type_name(&found.ast.self_ty).is_none_or(|owner| {
                let mut parameters = found.ast.generics.type_params();
                parameters.any(|param| param.ident == owner) || may_be_the_type(&owner)
            });
            may_be_the_trait(&last_name(path)) && may_apply
        };
        self.implementations.iter().filter(fits).collect()
    }
}

fn add<T: Clone>(
    map: &mut BTreeMap<String, Vec<Found<T>>>,
    ident: &syn::Ident,
    ast: &T,
    site: &Found<()>,
) {
    let found = site.with(ast.clone(), ident.span().start().line);
    map.entry(name_of(ident)).or_default().push(found);
}

/// Returns the entry of `map` for a definition, if it is of that map's kind.
pub(super) fn found_at<'a, T>(
    map: &'a BTreeMap<String, Vec<Found<T>>>,
    (module, name): &Definition,
) -> Option<&'a Found<T>> {
    map.get(name)?.iter().find(|found| found.module == *module)
}
