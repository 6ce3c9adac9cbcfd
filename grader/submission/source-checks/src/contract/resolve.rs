//! Resolves the names in a contract, so that the probes can use fully qualified paths. No alias or
//! import in a submission can change the meaning of such a path.

use std::collections::{BTreeMap, BTreeSet};

use source::imports;

use super::model::{Contract, Item};

/// The names of Rust's primitive types.
pub(crate) const PRIMITIVES: [&str; 17] = [
    "bool", "char", "f32", "f64", "i8", "i16", "i32", "i64", "i128", "isize", "str", "u8", "u16",
    "u32", "u64", "u128", "usize",
];

/// The names in the prelude, grouped by the module that defines them.
const PRELUDE: &[(&str, &[&str])] = &[
    ("core::marker", &["Copy", "Send", "Sized", "Sync", "Unpin"]),
    (
        "core::ops",
        &[
            "AsyncFn",
            "AsyncFnMut",
            "AsyncFnOnce",
            "Drop",
            "Fn",
            "FnMut",
            "FnOnce",
        ],
    ),
    ("core::clone", &["Clone"]),
    ("core::cmp", &["Eq", "Ord", "PartialEq", "PartialOrd"]),
    (
        "core::convert",
        &["AsMut", "AsRef", "From", "Into", "TryFrom", "TryInto"],
    ),
    ("core::default", &["Default"]),
    ("core::fmt", &["Debug"]),
    ("core::future", &["Future", "IntoFuture"]),
    ("core::hash", &["Hash"]),
    (
        "core::iter",
        &[
            "DoubleEndedIterator",
            "ExactSizeIterator",
            "Extend",
            "FromIterator",
            "IntoIterator",
            "Iterator",
        ],
    ),
    ("core::option", &["Option"]),
    ("core::result", &["Result"]),
    ("std::borrow", &["ToOwned"]),
    ("std::boxed", &["Box"]),
    ("std::string", &["String", "ToString"]),
    ("std::vec", &["Vec"]),
];

/// Resolves the names that a contract uses.
#[derive(Debug)]
pub(super) struct Names {
    own: BTreeSet<String>,
    imported: BTreeMap<String, Vec<String>>,
    /// The contract's traits that the dummy type implements.
    pub(super) dummy_traits: BTreeSet<String>,
}

impl Names {
    pub(super) fn new(contract: &Contract) -> Self {
        let own = contract.items.iter().filter_map(exported_name).collect();
        let imported = contract.imports.iter().flat_map(imported_names).collect();
        Self {
            own,
            imported,
            dummy_traits: BTreeSet::new(),
        }
    }

    /// Whether the contract itself has an item called `name`.
    pub(super) fn is_own(&self, name: &str) -> bool {
        self.own.contains(name)
    }

    /// Resolves the `first` segment of a path, such as `Vec` to `["std", "vec", "Vec"]`. Returns
    /// `None` for the contract's own items and for unknown names.
    pub(super) fn resolve(&self, first: &str, has_more_segments: bool) -> Option<Vec<String>> {
        if self.is_own(first) {
            return None;
        }
        if let Some(path) = self.imported.get(first) {
            return Some(path.clone());
        }
        if has_more_segments {
            let is_crate = !matches!(first, "crate" | "self" | "super" | "Self")
                && first.starts_with(|letter: char| letter.is_lowercase());
            return is_crate.then(|| vec![first.to_owned()]);
        }
        if PRIMITIVES.contains(&first) {
            return Some(["core", "primitive", first].map(str::to_owned).to_vec());
        }
        let (module, _) = PRELUDE.iter().find(|(_, names)| names.contains(&first))?;
        let segments = module.split("::").chain([first]);
        Some(segments.map(str::to_owned).collect())
    }

    /// Returns the full path of a trait or type as text, such as `core::cmp::PartialEq`.
    pub(super) fn full_path(&self, path: &syn::Path) -> Option<String> {
        let mut segments = path
            .segments
            .iter()
            .map(|segment| segment.ident.to_string());
        let first = segments.next()?;
        let mut full = if path.leading_colon.is_some() {
            vec![first]
        } else {
            self.resolve(&first, path.segments.len() > 1)?
        };
        full.extend(segments);
        Some(full.join("::"))
    }
}

/// Returns the name under which the crate's root exports an item. An `impl` block has none.
pub(super) fn exported_name(item: &Item) -> Option<String> {
    match item {
        Item::Data(data) => Some(data.ast.ident.to_string()),
        Item::Alias(item) => Some(item.ident.to_string()),
        Item::Const(item) => Some(item.ident.to_string()),
        Item::Function(item) => Some(item.sig.ident.to_string()),
        Item::Trait(item) => Some(item.ident.to_string()),
        Item::Methods(_) | Item::Implementation(_) => None,
    }
}

/// Lists the names that a `use` declaration binds, each with its path. Globs are skipped.
pub(super) fn imported_names(import: &syn::ItemUse) -> Vec<(String, Vec<String>)> {
    imports(&import.tree)
        .into_iter()
        .filter_map(|import| Some((import.name.as_ref()?.to_string(), import.segments())))
        .collect()
}
