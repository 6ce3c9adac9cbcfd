//! Finds the items that can be named from outside the crate.

use std::collections::BTreeSet;

use source::syntax::{Modules, child, is_public, modules_of, name_of, resolve};
use source::{Import, SourceTree, imports};

/// A module path with an item's name.
pub(super) type ItemPath = (Vec<String>, String);

/// The items that are public in a public module or re-exported from one.
pub(super) fn exported(tree: &SourceTree) -> BTreeSet<ItemPath> {
    let modules = modules_of(tree);
    let mut reach = Reach {
        modules: &modules,
        items: BTreeSet::new(),
        seen_modules: BTreeSet::new(),
        seen_names: BTreeSet::new(),
    };
    reach.add_module(&[]);
    reach.items
}

struct Reach<'a> {
    modules: &'a Modules<'a>,
    items: BTreeSet<ItemPath>,
    // Re-exports can form cycles, so each module and name is visited only once.
    seen_modules: BTreeSet<Vec<String>>,
    seen_names: BTreeSet<ItemPath>,
}

impl Reach<'_> {
    /// Adds all public items of a reachable module.
    fn add_module(&mut self, path: &[String]) {
        if !self.seen_modules.insert(path.to_vec()) {
            return;
        }
        for item in self.modules.get(path).into_iter().flatten() {
            match item {
                syn::Item::Mod(item) if is_public(&item.vis) => {
                    self.add_module(&child(path, &item.ident))
                }
                syn::Item::Use(item) if is_public(&item.vis) => {
                    for import in imports(&item.tree) {
                        self.follow(path, &import);
                    }
                }
                item => {
                    if let Some((name, visibility)) = name_of(item)
                        && is_public(visibility)
                    {
                        self.items.insert((path.to_vec(), name));
                    }
                }
            }
        }
    }

    /// Adds the items that a `use` in the module `from` refers to.
    fn follow(&mut self, from: &[String], import: &Import) {
        let target = resolve(from, import.segments());
        if import.name.is_none() || self.modules.contains_key(&target) {
            return self.add_module(&target);
        }
        let Some((name, parent)) = target.split_last() else {
            return;
        };
        if !self.seen_names.insert((parent.to_vec(), name.clone())) {
            return;
        }
        for item in self.modules.get(parent).into_iter().flatten() {
            if let syn::Item::Use(item) = item {
                for import in imports(&item.tree)
                    .iter()
                    .filter(|import| import.label() == *name)
                {
                    self.follow(parent, import);
                }
            } else if name_of(item).is_some_and(|(declared, _)| declared == *name) {
                self.items.insert((parent.to_vec(), name.clone()));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use test_support::fixtures::tree;

    use super::exported;

    #[test]
    fn what_is_public_or_re_exported_can_be_named() {
        let root = "\
pub mod open;
mod closed;
pub use closed::{Given, deep::Chain as Link};
use closed::Private;
pub fn here() {}
fn hidden() {}
";
        let closed = "\
pub struct Given;
pub struct Private;
pub mod deep { pub use super::Far as Chain; }
pub struct Far;
pub use super::hidden as not_named;
";
        let open = "pub struct A;\npub(crate) struct B;\npub use crate::closed::glob::*;\n";
        let glob = "pub struct G;\nstruct H;\n";
        let files = [
            ("src/lib.rs", root),
            ("src/closed.rs", closed),
            ("src/open.rs", open),
            ("src/closed/glob.rs", glob),
        ];
        let exported = exported(&tree(&files)).into_iter();
        let names: Vec<_> = exported
            .map(|(path, name)| [path, vec![name]].concat().join("::"))
            .collect();
        assert_eq!(
            names,
            [
                "here",
                "closed::Far",
                "closed::Given",
                "closed::glob::G",
                "open::A"
            ]
        );
    }
}
