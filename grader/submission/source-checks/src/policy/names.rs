//! Protects the names of primitive types, crates, and the derives that tests rely on.
//!
//! A submission may reuse names from the prelude, such as `Hash` or `Option`. Hidden tests are in
//! their own modules and have no glob imports, so they never see such an item. The conformance
//! probes use fully qualified paths, so they are not affected either.

use source::{ROOT_FILE, SourceFile, name_of};
use syn::visit::Visit;

use super::finding::Finding;
use super::paths::{Path, Rename};
use super::permitted::Rules;
use super::tokens::{Place, TokenList};
use super::{macros, reach, rule};
use crate::contract::{DERIVED_ONLY, PRIMITIVES};

const CRATES: [&str; 4] = ["std", "core", "alloc", "proc_macro"];

/// Standard macros whose names are ordinary words. An import may be renamed to one of these.
const ORDINARY: [&str; 9] = [
    "column", "concat", "env", "file", "include", "line", "print", "try", "write",
];

/// Finds the items, generic parameters and imports in a file that use a protected name.
pub(super) fn inspect(
    file: &SourceFile,
    tokens: &TokenList,
    paths: &[Path],
    rules: &Rules,
) -> Vec<Finding> {
    let mut finder = ProtectedNameFinder {
        rules,
        findings: Vec::new(),
    };
    finder.visit_file(&file.ast);
    let mut findings = finder.findings;
    findings.extend(inspect_renames(tokens, paths, rules));
    if file.path == ROOT_FILE {
        findings.extend(inspect_main(file, tokens, paths));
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

struct ProtectedNameFinder<'a> {
    rules: &'a Rules,
    findings: Vec<Finding>,
}

impl ProtectedNameFinder<'_> {
    /// Records a finding if `ident` is protected. `keyword` is the word that declares it, which a
    /// type parameter does not have.
    fn inspect_name(&mut self, keyword: Option<&str>, ident: &syn::Ident) {
        let name = name_of(ident);
        if is_protected(&name, self.rules) {
            let place = Place::start_of(ident.span());
            let found = match keyword {
                Some(keyword) => format!("{keyword} {name}"),
                None => name,
            };
            self.findings
                .push(Finding::new(place, rule::PROTECTED_NAME, found));
        }
    }
}

impl<'ast> Visit<'ast> for ProtectedNameFinder<'_> {
    fn visit_item(&mut self, item: &'ast syn::Item) {
        match item {
            syn::Item::Struct(item) => self.inspect_name(Some("struct"), &item.ident),
            syn::Item::Enum(item) => self.inspect_name(Some("enum"), &item.ident),
            syn::Item::Union(item) => self.inspect_name(Some("union"), &item.ident),
            syn::Item::Trait(item) => self.inspect_name(Some("trait"), &item.ident),
            syn::Item::TraitAlias(item) => self.inspect_name(Some("trait"), &item.ident),
            syn::Item::Const(item) => self.inspect_name(Some("const"), &item.ident),
            syn::Item::Static(item) => self.inspect_name(Some("static"), &item.ident),
            syn::Item::Type(item) => self.inspect_name(Some("type"), &item.ident),
            syn::Item::Mod(item) if !may_be_a_module(&name_of(&item.ident), self.rules) => {
                self.inspect_name(Some("mod"), &item.ident);
            }
            _ => {}
        }
        syn::visit::visit_item(self, item);
    }

    fn visit_type_param(&mut self, param: &'ast syn::TypeParam) {
        self.inspect_name(None, &param.ident);
        syn::visit::visit_type_param(self, param);
    }

    fn visit_const_param(&mut self, param: &'ast syn::ConstParam) {
        self.inspect_name(Some("const"), &param.ident);
        syn::visit::visit_const_param(self, param);
    }

    fn visit_macro(&mut self, mac: &'ast syn::Macro) {
        let tokens = TokenList::from_stream(mac.tokens.clone());
        for index in 0..tokens.len() {
            let (Some(kind), Some(name)) = (tokens.word(index), tokens.word(index + 1)) else {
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
                self.findings
                    .push(tokens.finding(index + 1, rule::PROTECTED_NAME, &found));
            }
        }
    }
}

/// Finds imports that rename an item to a protected name.
fn inspect_renames(tokens: &TokenList, paths: &[Path], rules: &Rules) -> Vec<Finding> {
    let mut findings = Vec::new();
    for path in paths {
        let Some(Rename { name, index }) = &path.renamed else {
            continue;
        };
        let found = format!("{} as {name}", path.text());
        // Another derive imported as `PartialEq`, for example, could hide a hand-written comparison
        // from the contract check.
        if DERIVED_ONLY.contains(&name.as_str()) || is_protected(name, rules) {
            findings.push(tokens.finding(*index, rule::PROTECTED_NAME, &found));
        } else if macros::is_standard(name) && !ORDINARY.contains(&name.as_str()) {
            findings.push(tokens.finding(*index, rule::MACRO_NAME, &found));
        }
    }
    findings
}

/// Finds a `main` in the crate's root, which would clash with the `main` of the tests.
fn inspect_main(file: &SourceFile, tokens: &TokenList, paths: &[Path]) -> Vec<Finding> {
    let functions = file.ast.items.iter().filter_map(|item| match item {
        syn::Item::Fn(item) if item.sig.ident == "main" => {
            Some(Place::start_of(item.sig.ident.span()))
        }
        _ => None,
    });
    let imports = paths
        .iter()
        .filter(|path| path.imported && path.bound_name() == Some("main"))
        .map(|path| tokens.place(path.start_index));
    functions
        .chain(imports)
        .map(|place| Finding::new(place, rule::MAIN, "main"))
        .collect()
}
