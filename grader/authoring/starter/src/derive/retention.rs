//! Decides which of the reference's items the starter keeps.

use std::collections::{BTreeMap, BTreeSet};

use quote::ToTokens;
use source::lexed::Lexed;
use source::syntax::{child, is_public, last_name, name_of};
use source::{SourceFile, SourceTree, attributes_of, is_for_tests};
use syn::spanned::Spanned;

use super::kept::{Kept, PublicTests};
use super::marks::{given_comment, mentions, self_name};
use super::reach::{ItemPath, exported};

/// What becomes of an item.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Retention {
    /// The item is kept, with placeholders for its function bodies.
    Kept,
    /// The item is kept unchanged.
    Given,
    /// The item is removed.
    Removed,
}

impl Retention {
    fn kept_if(stays: bool) -> Self {
        if stays { Self::Kept } else { Self::Removed }
    }
}

/// The decision for every item, and the names that disappear from the crate as a result. A name
/// disappears only if all items with that name are removed.
#[derive(Debug, Default)]
pub(super) struct RetentionPlan {
    /// The decisions, keyed by each item's file and starting byte.
    decisions: BTreeMap<(String, usize), Retention>,
    files: BTreeSet<String>,
    /// The private items and fields that the contract names.
    pub(super) kept: Kept,
    /// The names of removed types, traits, constants, statics and macros.
    pub(super) removed_items: BTreeSet<String>,
    pub(super) removed_functions: BTreeSet<String>,
    pub(super) removed_methods: BTreeSet<String>,
    pub(super) removed_modules: BTreeSet<String>,
    /// For each file, the names of the items that are removed from it.
    pub(super) removed_by_file: BTreeMap<String, BTreeSet<String>>,
    /// The names of the functions that keep their bodies.
    pub(super) given_functions: BTreeSet<String>,
}

impl RetentionPlan {
    pub(super) fn retention_of(&self, file: &str, item: &impl ToTokens) -> Retention {
        let key = (file.to_owned(), item.span().byte_range().start);
        self.decisions.get(&key).copied().unwrap_or(Retention::Kept)
    }

    pub(super) fn keeps_file(&self, path: &str) -> bool {
        self.files.contains(path)
    }
}

pub(super) fn decide(
    tree: &SourceTree,
    lexed: &BTreeMap<&str, Lexed<'_>>,
    kept: &Kept,
    public: PublicTests,
) -> RetentionPlan {
    let exported = exported(tree);
    let mut decider = Decider {
        public,
        exported_names: exported.iter().map(|(_, name)| name.clone()).collect(),
        exported,
        given_modules: BTreeSet::new(),
        names: Names::default(),
        content: BTreeSet::new(),
        re_exporting: BTreeSet::new(),
        plan: RetentionPlan {
            kept: kept.clone(),
            ..RetentionPlan::default()
        },
    };
    // The order matters: an impl depends on its type, and a module depends on its contents.
    for stage in [
        Decider::decide_given,
        Decider::decide_named,
        Decider::decide_impls,
        Decider::decide_re_exports,
        Decider::decide_modules,
    ] {
        for file in tree.files() {
            let source = LexedFile {
                path: &file.path,
                lexed: &lexed[file.path.as_str()],
            };
            decider.run_stage(&file.ast.items, &file.module, source, stage);
        }
        decider.update_removed_names();
    }
    decider.finish(tree)
}

#[derive(Clone, Copy)]
struct LexedFile<'a> {
    path: &'a str,
    lexed: &'a Lexed<'a>,
}

/// The names seen so far, by kind of item.
#[derive(Default)]
struct Names {
    items: NameSet,
    functions: NameSet,
    methods: NameSet,
    modules: NameSet,
}

#[derive(Default)]
struct NameSet {
    kept: BTreeSet<String>,
    removed: BTreeSet<String>,
}

impl NameSet {
    fn add(&mut self, name: String, retention: Retention) {
        match retention {
            Retention::Removed => self.removed.insert(name),
            Retention::Kept | Retention::Given => self.kept.insert(name),
        };
    }

    /// Returns the removed names that no kept item shares.
    fn only_removed(&self) -> BTreeSet<String> {
        self.removed.difference(&self.kept).cloned().collect()
    }
}

struct Decider {
    public: PublicTests,
    exported: BTreeSet<ItemPath>,
    exported_names: BTreeSet<String>,
    given_modules: BTreeSet<Vec<String>>,
    names: Names,
    /// The modules that contain a kept item.
    content: BTreeSet<Vec<String>>,
    /// The modules with a `pub use`.
    re_exporting: BTreeSet<Vec<String>>,
    plan: RetentionPlan,
}

type Stage = fn(&mut Decider, &syn::Item, &[String], LexedFile<'_>);

impl Decider {
    /// Runs a stage on each item, visiting the contents of an inline module before the module.
    fn run_stage(
        &mut self,
        items: &[syn::Item],
        module: &[String],
        source: LexedFile<'_>,
        stage: Stage,
    ) {
        for item in items {
            if let syn::Item::Mod(inline) = item
                && let Some((_, items)) = &inline.content
                && !is_for_tests(&inline.attrs)
            {
                self.run_stage(items, &child(module, &inline.ident), source, stage);
            }
            stage(self, item, module, source);
        }
    }

    /// Records an item that is marked `// given`.
    fn decide_given(&mut self, item: &syn::Item, module: &[String], source: LexedFile<'_>) {
        if given_comment(item, attributes_of(item), source.lexed).is_some() {
            self.set(item, source, Retention::Given);
            if let syn::Item::Mod(item) = item {
                self.given_modules.insert(child(module, &item.ident));
            }
        }
    }

    /// Decides on a named item or a macro definition.
    fn decide_named(&mut self, item: &syn::Item, module: &[String], source: LexedFile<'_>) {
        if let syn::Item::Use(import) = item
            && is_public(&import.vis)
        {
            self.re_exporting.insert(module.to_vec());
        }
        let retention = self.retention_of_named(item, module, source);
        let Some(retention) = retention else { return };
        self.set(item, source, retention);
        if retention != Retention::Removed && !matches!(item, syn::Item::Macro(_)) {
            self.content.insert(module.to_vec());
        }

        let name = match item {
            syn::Item::Macro(item) => item.ident.as_ref().map(ToString::to_string),
            other => name_of(other).map(|(name, _)| name),
        };
        let Some(name) = name else { return };
        if retention == Retention::Removed {
            self.record_removal(source, name.clone());
        }
        if let syn::Item::Fn(_) = item {
            if retention == Retention::Given {
                self.plan.given_functions.insert(name.clone());
            }
            self.names.functions.add(name, retention);
        } else {
            self.names.items.add(name, retention);
        }
    }

    fn retention_of_named(
        &self,
        item: &syn::Item,
        module: &[String],
        source: LexedFile<'_>,
    ) -> Option<Retention> {
        let attributes = attributes_of(item);
        if is_for_tests(attributes) {
            return Some(Retention::Removed);
        }
        if self.is_given(item, module, source) {
            return Some(Retention::Given);
        }
        let stays = match item {
            syn::Item::Macro(syn::ItemMacro { ident: Some(_), .. }) => attributes
                .iter()
                .any(|attribute| attribute.path().is_ident("macro_export")),
            other => {
                let (name, _) = name_of(other)?;
                // If an exported item has this name, the contract means that one.
                let by_contract = self.plan.kept.has(&name) && !self.exported_names.contains(&name);
                by_contract || self.exported.contains(&(module.to_vec(), name))
            }
        };
        Some(Retention::kept_if(stays))
    }

    fn is_given(&self, item: &syn::Item, module: &[String], source: LexedFile<'_>) -> bool {
        let above = (0..=module.len()).any(|n| self.given_modules.contains(&module[..n]));
        above || self.plan.retention_of(source.path, item) == Retention::Given
    }

    fn decide_impls(&mut self, item: &syn::Item, module: &[String], source: LexedFile<'_>) {
        match item {
            syn::Item::Impl(block) => {
                let retention = self.retention_of_impl(item, block, module, source);
                self.set(item, source, retention);
                if retention != Retention::Removed {
                    self.content.insert(module.to_vec());
                }
            }
            syn::Item::Macro(call) if call.ident.is_none() => {
                let name = last_name(&call.mac.path);
                let given = self.is_given(item, module, source);
                let is_thread_local = name.as_deref() == Some("thread_local");
                if name.is_some_and(|name| self.plan.removed_items.contains(&name))
                    || is_thread_local && !given
                {
                    self.set(item, source, Retention::Removed);
                } else {
                    self.content.insert(module.to_vec());
                }
            }
            _ => {}
        }
    }

    fn retention_of_impl(
        &mut self,
        item: &syn::Item,
        block: &syn::ItemImpl,
        module: &[String],
        source: LexedFile<'_>,
    ) -> Retention {
        if is_for_tests(&block.attrs) {
            return Retention::Removed;
        }
        if self.is_given(item, module, source) {
            return Retention::Given;
        }
        let trait_path = block.trait_.as_ref().map(|(path, _)| path);
        if mentions(&block.self_ty, &self.plan.removed_items)
            || trait_path.is_some_and(|path| mentions(path, &self.plan.removed_items))
        {
            return Retention::Removed;
        }
        let type_name = self_name(&block.self_ty);
        match trait_path {
            None => self.decide_members(block, &type_name, source),
            Some(path) if last_name(path).as_deref() == Some("Drop") => {
                Retention::kept_if(self.plan.kept.has_drop(&type_name))
            }
            Some(_) => Retention::Kept,
        }
    }

    /// Decides on the members of an inherent impl. The impl is removed if all of them are.
    fn decide_members(
        &mut self,
        block: &syn::ItemImpl,
        type_name: &str,
        source: LexedFile<'_>,
    ) -> Retention {
        let mut stays = block.items.is_empty();
        for member in &block.items {
            let (name, vis, attributes) = match member {
                syn::ImplItem::Fn(f) => (&f.sig.ident, &f.vis, &f.attrs),
                syn::ImplItem::Const(c) => (&c.ident, &c.vis, &c.attrs),
                syn::ImplItem::Type(t) => (&t.ident, &t.vis, &t.attrs),
                _ => continue,
            };
            let name = name.to_string();
            let retention = if is_for_tests(attributes) {
                Retention::Removed
            } else if given_comment(member, attributes, source.lexed).is_some() {
                Retention::Given
            } else {
                Retention::kept_if(is_public(vis) || self.plan.kept.has_member(type_name, &name))
            };
            stays |= retention != Retention::Removed;
            if retention == Retention::Given {
                self.plan.given_functions.insert(name.clone());
            }
            self.names.methods.add(name, retention);
            self.set(member, source, retention);
        }
        Retention::kept_if(stays)
    }

    /// Keeps a public module even if it has nothing but re-exports.
    fn decide_re_exports(&mut self, item: &syn::Item, module: &[String], _: LexedFile<'_>) {
        if let syn::Item::Mod(item) = item
            && is_public(&item.vis)
        {
            let path = child(module, &item.ident);
            if self.re_exporting.contains(&path) {
                self.content.insert(path);
            }
        }
    }

    /// Keeps a module if anything inside it is kept.
    fn decide_modules(&mut self, item: &syn::Item, module: &[String], source: LexedFile<'_>) {
        let syn::Item::Mod(item) = item else {
            if let syn::Item::Use(import) = item
                && is_for_tests(&import.attrs)
            {
                self.set(import, source, Retention::Removed);
            }
            return;
        };
        if is_for_tests(&item.attrs) {
            let mounted = self.public == PublicTests::Mounted && item.ident == "public";
            let retention = if mounted {
                Retention::Given
            } else {
                Retention::Removed
            };
            return self.set(item, source, retention);
        }
        let path = child(module, &item.ident);
        let stays = self.has_content(&path) || self.given_modules.contains(&path);
        self.names
            .modules
            .add(item.ident.to_string(), Retention::kept_if(stays));
        if !stays {
            self.record_removal(source, item.ident.to_string());
            self.set(item, source, Retention::Removed);
        }
    }

    fn has_content(&self, path: &[String]) -> bool {
        self.content.iter().any(|module| module.starts_with(path))
    }

    fn record_removal(&mut self, source: LexedFile<'_>, name: String) {
        self.plan
            .removed_by_file
            .entry(source.path.to_owned())
            .or_default()
            .insert(name);
    }

    fn set(&mut self, item: &impl ToTokens, source: LexedFile<'_>, retention: Retention) {
        self.plan.decisions.insert(
            (source.path.to_owned(), item.span().byte_range().start),
            retention,
        );
    }

    fn update_removed_names(&mut self) {
        self.plan.removed_items = self.names.items.only_removed();
        self.plan.removed_functions = self.names.functions.only_removed();
        self.plan.removed_methods = self.names.methods.only_removed();
        self.plan.removed_modules = self.names.modules.only_removed();
    }

    fn finish(mut self, tree: &SourceTree) -> RetentionPlan {
        let stays = |file: &&SourceFile| {
            let given = self
                .given_modules
                .iter()
                .any(|path| file.module.starts_with(path));
            file.module.is_empty() || given || self.has_content(&file.module)
        };
        self.plan.files = tree
            .files()
            .filter(stays)
            .map(|file| file.path.clone())
            .collect();
        self.plan
    }
}
