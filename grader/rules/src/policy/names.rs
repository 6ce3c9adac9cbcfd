//! Protects the names of primitive types, crates, and the derives that tests rely on.
//!
//! A submission may reuse names from the prelude, such as `Hash` or `Option`. Hidden tests are in
//! their own modules and have no glob imports, so they never see such an item. The conformance
//! probes use fully qualified paths, so they are not affected either.

use syn::visit::Visit;

use crate::contract::DERIVED_ONLY;
use crate::source::{ROOT_FILE, SourceFile};

use super::finding::Finding;
use super::paths::Path;
use super::permitted::Rules;
use super::tokens::{Place, TokenList};
use super::{macros, reach, rule};

pub(super) const PRIMITIVES: [&str; 17] = [
    "bool", "char", "f32", "f64", "i8", "i16", "i32", "i64", "i128", "isize", "str", "u8", "u16",
    "u32", "u64", "u128", "usize",
];

const CRATES: [&str; 4] = ["std", "core", "alloc", "proc_macro"];

/// Standard macros whose names are ordinary words. An import may be renamed to one of these.
const ORDINARY: [&str; 9] = [
    "column", "concat", "env", "file", "include", "line", "print", "try", "write",
];

/// Finds the items, generic parameters and imports in a file that use a protected name.
pub(super) fn inspect(
    file: &SourceFile,
    leaves: &TokenList,
    paths: &[Path],
    rules: &Rules,
) -> Vec<Finding> {
    let mut finder = Finder {
        rules,
        findings: Vec::new(),
    };
    finder.visit_file(&file.ast);
    let mut findings = finder.findings;
    findings.extend(imports(leaves, paths, rules));
    if file.path == ROOT_FILE {
        findings.extend(main(file, leaves, paths));
    }
    findings
}

/// Whether `name` is the name of a primitive type or a crate.
fn is_protected(name: &str, rules: &Rules) -> bool {
    PRIMITIVES.contains(&name) || is_a_crate(name, rules)
}

pub(super) fn is_a_crate(name: &str, rules: &Rules) -> bool {
    CRATES.contains(&name)
        || rules.dependencies.contains(name)
        || rules.foreign_crates.contains(name)
}

/// Whether a module may share this name with a crate. `mod core` and `mod http` are natural names,
/// and the tests still see the crates. The exceptions are crates such as `std` and `tokio`, whose
/// paths the policy has to recognise.
fn may_be_a_module(name: &str, rules: &Rules) -> bool {
    matches!(name, "core" | "alloc")
        || rules.dependencies.contains(name) && !reach::ROOTS.contains(&name)
}

struct Finder<'a> {
    rules: &'a Rules,
    findings: Vec<Finding>,
}

impl Finder<'_> {
    fn item(&mut self, kind: &str, ident: &syn::Ident) {
        let name = plain(ident);
        if is_protected(&name, self.rules) {
            let place = Place::of(ident.span());
            let found = if kind.is_empty() {
                name
            } else {
                format!("{kind} {name}")
            };
            self.findings
                .push(Finding::new(place, rule::PROTECTED_NAME, found));
        }
    }
}

impl<'ast> Visit<'ast> for Finder<'_> {
    fn visit_item(&mut self, item: &'ast syn::Item) {
        match item {
            syn::Item::Struct(item) => self.item("struct", &item.ident),
            syn::Item::Enum(item) => self.item("enum", &item.ident),
            syn::Item::Union(item) => self.item("union", &item.ident),
            syn::Item::Trait(item) => self.item("trait", &item.ident),
            syn::Item::TraitAlias(item) => self.item("trait", &item.ident),
            syn::Item::Const(item) => self.item("const", &item.ident),
            syn::Item::Static(item) => self.item("static", &item.ident),
            syn::Item::Type(item) => self.item("type", &item.ident),
            syn::Item::Mod(item) if !may_be_a_module(&plain(&item.ident), self.rules) => {
                self.item("mod", &item.ident);
            }
            _ => {}
        }
        syn::visit::visit_item(self, item);
    }

    fn visit_type_param(&mut self, param: &'ast syn::TypeParam) {
        self.item("", &param.ident);
        syn::visit::visit_type_param(self, param);
    }

    fn visit_const_param(&mut self, param: &'ast syn::ConstParam) {
        self.item("const", &param.ident);
        syn::visit::visit_const_param(self, param);
    }

    fn visit_macro(&mut self, mac: &'ast syn::Macro) {
        let leaves = TokenList::of_stream(mac.tokens.clone());
        for index in 0..leaves.len() {
            let (Some(kind), Some(name)) = (leaves.word(index), leaves.word(index + 1)) else {
                continue;
            };
            let taken = match kind {
                "struct" | "enum" | "union" | "trait" => is_protected(name, self.rules),
                "mod" => is_a_crate(name, self.rules) && !may_be_a_module(name, self.rules),
                "type" => PRIMITIVES.contains(&name),
                _ => false,
            };
            if taken {
                let found = format!("{kind} {name}");
                let place = leaves.place(index + 1);
                self.findings
                    .push(Finding::new(place, rule::PROTECTED_NAME, found));
            }
        }
    }
}

/// Finds imports that rename an item to a protected name.
fn imports(leaves: &TokenList, paths: &[Path], rules: &Rules) -> Vec<Finding> {
    let mut findings = Vec::new();
    for path in paths {
        let Some((name, at)) = &path.renamed else {
            continue;
        };
        let found = format!("{} as {name}", path.text());
        // Another derive imported as `PartialEq`, for example, could hide a hand-written comparison
        // from the contract check.
        if DERIVED_ONLY.contains(&name.as_str()) || is_protected(name, rules) {
            findings.push(Finding::new(leaves.place(*at), rule::PROTECTED_NAME, found));
        } else if macros::is_standard(name) && !ORDINARY.contains(&name.as_str()) {
            findings.push(Finding::new(leaves.place(*at), rule::MACRO_NAME, found));
        }
    }
    findings
}

/// Finds a `main` in the crate's root, which would clash with the `main` of the tests.
fn main(file: &SourceFile, leaves: &TokenList, paths: &[Path]) -> Vec<Finding> {
    let functions = file.ast.items.iter().filter_map(|item| match item {
        syn::Item::Fn(item) if item.sig.ident == "main" => Some(Place::of(item.sig.ident.span())),
        _ => None,
    });
    let imports = paths
        .iter()
        .filter(|path| path.imported && path.binds() == Some("main"))
        .map(|path| leaves.place(path.at));
    functions
        .chain(imports)
        .map(|place| Finding::new(place, rule::MAIN, "main"))
        .collect()
}

pub(super) fn plain(ident: &syn::Ident) -> String {
    let name = ident.to_string();
    name.strip_prefix("r#").unwrap_or(&name).to_owned()
}
