//! Hides inherent methods that would shadow a trait method in a test.
//!
//! In `a.cmp(&b)`, Rust prefers an inherent `cmp` to `Ord::cmp`, so a wrong `Ord` would go
//! untested. Such a method is allowed, and the submission's own calls must still reach it. The
//! compiler skips methods that are not visible to the caller. We therefore move the submission into
//! a module, and make the method visible only inside that module.

use std::collections::BTreeSet;
use std::str::FromStr;

use proc_macro2::{Delimiter, TokenStream, TokenTree};
use source::{Edit, Files, ROOT_FILE, SourceTree, apply};

use super::model::{Contract, Item, derives, type_name};
use super::resolve::exported_name;
use super::survey::{Found, Method, Survey};

const MODULE: &str = "__submission";

/// The methods that a type gets from a standard trait without writing them in an `impl` block.
const STANDARD_METHODS: &[(&str, &[&str])] = &[
    ("Clone", &["clone", "clone_from", "to_owned"]),
    ("Debug", &["fmt"]),
    ("Default", &["default"]),
    ("Deserialize", &["deserialize"]),
    ("Display", &["to_string"]),
    ("Error", &["fmt", "source", "to_string"]),
    ("Hash", &["hash"]),
    ("Ord", &["cmp", "max", "min", "clamp"]),
    ("PartialEq", &["eq", "ne"]),
    ("PartialOrd", &["partial_cmp", "lt", "le", "gt", "ge"]),
    ("Serialize", &["serialize"]),
];

/// Whether the submission gives one of the contract's types an extra inherent method with the same
/// name as a method of one of its traits.
pub fn shadows_trait_methods(tree: &SourceTree, contract: &Contract) -> bool {
    !shadowing_methods(&Survey::new(tree), contract).is_empty()
}

/// Rewrites the crate so that tests see only its `pub` items, and none of the methods that
/// [`shadows_trait_methods`] looks for. Line numbers do not change.
pub fn hide_shadowing_methods(tree: &SourceTree, contract: &Contract) -> Files {
    let survey = Survey::new(tree);
    let methods = shadowing_methods(&survey, contract);
    let rewritten = tree.files().map(|file| {
        let mut edits = Vec::new();
        let tokens = TokenStream::from_str(&file.text).expect("the file was parsed before");
        redirect_paths(tokens, &file.text, false, &mut edits);
        for method in methods
            .iter()
            .filter(|method| method.place.file == file.path)
        {
            if let syn::Visibility::Public(keyword) = &method.ast.function.vis {
                let end = keyword.span.byte_range().end;
                edits.push(Edit::insert(end, format!("(in crate::{MODULE})")));
            }
        }
        let mut text = apply(&file.text, edits);
        if file.path == ROOT_FILE {
            // The empty `#[path]` keeps the submodules' files where they are. `use super::*`
            // imports the exported macros, which stay in the real root.
            text = format!(
                "#[path = \"\"] mod {MODULE} {{ {text}\nuse super::*; }} pub use {MODULE}::*;\n"
            );
        }
        (file.path.clone(), text)
    });
    rewritten.collect()
}

fn shadowing_methods<'a>(survey: &'a Survey, contract: &Contract) -> Vec<&'a Found<Method>> {
    let mut found: Vec<&Found<Method>> = Vec::new();
    let types = contract
        .items
        .iter()
        .filter(|item| matches!(item, Item::Data(_)));
    for owner in types.filter_map(exported_name) {
        let trait_method_names = trait_methods(survey, contract, &owner);
        for method in survey.possible_methods_of(&owner) {
            let name = method.ast.function.sig.ident.to_string();
            if trait_method_names.contains(&name)
                && !lists_method(contract, &owner, &name)
                && !found.iter().any(|other| std::ptr::eq(*other, method))
            {
                found.push(method);
            }
        }
    }
    found
}

fn lists_method(contract: &Contract, owner: &str, name: &str) -> bool {
    contract.items.iter().any(|item| {
        matches!(item, Item::Methods(block) if type_name(&block.self_ty).as_deref() == Some(owner)
            && block.functions.iter().any(|function| function.sig.ident == name))
    })
}

/// The names of the methods of all traits that the submission derives or implements for `owner`.
fn trait_methods(survey: &Survey, contract: &Contract, owner: &str) -> BTreeSet<String> {
    let may_be_the_owner = survey.may_mean(owner);
    let types = survey.types.iter();
    let definitions = types.filter(|(name, _)| may_be_the_owner(name));
    let mut traits: Vec<syn::Path> = definitions
        .flat_map(|(_, found)| found)
        .flat_map(|found| derives(&found.ast.attrs))
        .collect();
    let mut names = BTreeSet::new();
    for block in survey.implementations.iter().map(|found| &found.ast) {
        if type_name(&block.self_ty).is_some_and(|name| may_be_the_owner(&name)) {
            traits.extend(block.trait_.iter().map(|(path, _)| path.clone()));
            names.extend(block.items.iter().filter_map(|item| match item {
                syn::ImplItem::Fn(function) => Some(function.sig.ident.to_string()),
                _ => None,
            }));
        }
    }
    for segment in traits.iter().filter_map(|path| path.segments.last()) {
        let standard = STANDARD_METHODS
            .iter()
            .filter(|(name, _)| segment.ident == name);
        names.extend(standard.flat_map(|(_, methods)| methods.iter().map(ToString::to_string)));
        for item in &contract.items {
            if let Item::Trait(definition) = item
                && definition.ident == segment.ident
            {
                names.extend(definition.items.iter().filter_map(|item| match item {
                    syn::TraitItem::Fn(function) => Some(function.sig.ident.to_string()),
                    _ => None,
                }));
            }
        }
    }
    names
}

/// Redirects every `crate` to [`MODULE`] in paths, visibilities and attribute strings.
fn redirect_paths(tokens: TokenStream, text: &str, in_attribute: bool, edits: &mut Vec<Edit>) {
    let mut previous: Option<TokenTree> = None;
    for token in tokens {
        let range = token.span().byte_range();
        match (&previous, &token) {
            (Some(TokenTree::Ident(keyword)), TokenTree::Group(group))
                if keyword == "pub" && group.stream().to_string() == "crate" =>
            {
                edits.push(Edit::insert(range.start + 1, "in "));
                redirect_paths(group.stream(), text, false, edits);
            }
            (_, TokenTree::Group(group)) => {
                let is_attribute = group.delimiter() == Delimiter::Bracket
                    && matches!(&previous, Some(TokenTree::Punct(punct)) if punct.as_char() == '#');
                redirect_paths(group.stream(), text, in_attribute || is_attribute, edits);
            }
            (_, TokenTree::Ident(ident)) if ident == "crate" => {
                edits.push(Edit::insert(range.end, format!("::{MODULE}")));
            }
            (_, TokenTree::Literal(_))
                if in_attribute && text[range.clone()].starts_with("\"crate::") =>
            {
                let end = range.start + "\"crate".len();
                edits.push(Edit::insert(end, format!("::{MODULE}")));
            }
            _ => {}
        }
        previous = Some(token);
    }
}
