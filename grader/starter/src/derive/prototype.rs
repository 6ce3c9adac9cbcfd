//! The contract that a reference's public items make, for its author to confirm.

use std::collections::BTreeSet;
use std::ops::Range;

use syn::spanned::Spanned;

use super::marks::{mentions, self_name};
use super::reach::exported;
use super::tidy::tidy;
use crate::syntax::{is_public, items_of, name_of};
use rules::source::{Edit, SourceFile, SourceTree, apply, attributes_of, imports};

/// What a contract shows of an item's attributes; the others are the solution's business.
const SHOWN: [&str; 6] = [
    "doc",
    "derive",
    "error",
    "default",
    "from",
    "non_exhaustive",
];

/// The text of a contract: every public item of `reference` with its docs, functions without their
/// bodies, and what is private only said to be there.
#[must_use]
pub fn contract_text(reference: &SourceTree) -> String {
    let public = exported(reference);
    let types: BTreeSet<String> = public.iter().map(|(_, name)| name.clone()).collect();
    let modules = BTreeSet::from_iter(reference.files().flat_map(|file| file.module.clone()));
    let (mut items, mut uses) = (Vec::new(), Vec::new());
    // The crate's own file comes first.
    let (root, others): (Vec<_>, Vec<_>) =
        reference.files().partition(|file| file.module.is_empty());
    for file in root.into_iter().chain(others) {
        for (module, item) in items_of(file) {
            match item {
                syn::Item::Use(import) => uses.extend(foreign(import, &modules)),
                syn::Item::Impl(block) if types.contains(&self_name(&block.self_ty)) => {
                    items.extend(implementation(file, item, block));
                }
                item => {
                    if name_of(item).is_some_and(|(name, _)| public.contains(&(module, name))) {
                        items.push(cut(file, item, definition(file, item)));
                    }
                }
            }
        }
    }
    let items = items.join("\n\n");
    let words = syn::parse_str::<proc_macro2::TokenStream>(&items).unwrap_or_default();
    let mut uses: Vec<String> = uses
        .into_iter()
        .filter_map(|(name, line)| mentions(&words, &BTreeSet::from([name])).then_some(line))
        .collect();
    uses.sort();
    uses.dedup();
    tidy(&format!(
        "{}\n\n{}\n",
        uses.join("\n"),
        without_marks(&items)
    ))
}

/// The text less the lines that mark parts of a reference.
fn without_marks(items: &str) -> String {
    let marks = ["// solution", "// end solution", "// given"];
    let lines = items.lines().filter(|line| !marks.contains(&line.trim()));
    let text = lines.collect::<Vec<_>>().join("\n");
    text.replace("/* private */\n\n}", "/* private */\n}")
}

/// The names that a `use` brings from other crates.
fn foreign(import: &syn::ItemUse, modules: &BTreeSet<String>) -> Vec<(String, String)> {
    let brought = imports(&import.tree).into_iter().filter(|import| {
        let first = import.path.first().map(ToString::to_string);
        let own = ["crate", "self", "super"];
        first.is_some_and(|first| !own.contains(&first.as_str()) && !modules.contains(&first))
    });
    brought
        .filter_map(|import| {
            let name = import.name.as_ref()?.to_string();
            let path = import.segments().join("::");
            let line = match import.path.last() {
                Some(last) if *last != name => format!("use {path} as {name};"),
                _ => format!("use {path};"),
            };
            Some((name, line))
        })
        .collect()
}

/// An item's text with `edits` made in it, which are told by the file's bytes.
fn cut(file: &SourceFile, item: &syn::Item, mut edits: Vec<Edit>) -> String {
    let whole = item.span().byte_range();
    edits.extend(hidden_attributes(file, attributes_of(item)));
    for edit in &mut edits {
        edit.range = edit.range.start - whole.start..edit.range.end - whole.start;
    }
    apply(&file.text[whole], edits)
}

fn hidden_attributes(file: &SourceFile, attributes: &[syn::Attribute]) -> Vec<Edit> {
    let hidden = attributes
        .iter()
        .filter(|attribute| !SHOWN.iter().any(|shown| attribute.path().is_ident(shown)));
    hidden
        .map(|attribute| {
            let range = attribute.span().byte_range();
            let rest = &file.text[range.end..];
            let space = rest.len() - rest.trim_start().len();
            Edit::replace(range.start..range.end + space, "")
        })
        .collect()
}

/// What a contract leaves out of a definition.
fn definition(file: &SourceFile, item: &syn::Item) -> Vec<Edit> {
    match item {
        syn::Item::Fn(function) => signature(file, &function.sig, &function.block),
        syn::Item::Struct(data) => private_fields(file, data),
        syn::Item::Enum(data) => {
            let variants = data.variants.iter();
            variants
                .flat_map(|variant| hidden_attributes(file, &variant.attrs))
                .collect()
        }
        _ => Vec::new(),
    }
}

/// A function as its callers see it.
fn signature(file: &SourceFile, signature: &syn::Signature, body: &syn::Block) -> Vec<Edit> {
    let mutable = signature.inputs.iter().filter_map(|input| match input {
        syn::FnArg::Receiver(own) => own.mutability,
        syn::FnArg::Typed(typed) => match &*typed.pat {
            syn::Pat::Ident(name) => name.mutability,
            _ => None,
        },
    });
    let mutable = mutable.map(|word| {
        let range = word.span().byte_range();
        Edit::replace(range.start..range.end + 1, "")
    });
    mutable.chain([without_body(file, body)]).collect()
}

/// `;` in place of a body and what separates it from the head.
fn without_body(file: &SourceFile, body: &syn::Block) -> Edit {
    let range = body.span().byte_range();
    let head = file.text[..range.start].trim_end();
    Edit::replace(head.trim_end_matches(',').len()..range.end, ";")
}

fn private_fields(file: &SourceFile, data: &syn::ItemStruct) -> Vec<Edit> {
    let is_private = |field: &&syn::Field| !is_public(&field.vis);
    let private: Vec<&syn::Field> = data.fields.iter().filter(is_private).collect();
    let braces = match &data.fields {
        syn::Fields::Named(fields) => fields.brace_token.span.join().byte_range(),
        syn::Fields::Unnamed(fields) => fields.paren_token.span.join().byte_range(),
        syn::Fields::Unit => return Vec::new(),
    };
    if !private.is_empty() && private.len() == data.fields.len() {
        let text = match &data.fields {
            syn::Fields::Named(_) => "{ /* private */ }",
            _ => "(/* private */)",
        };
        return vec![Edit::replace(braces, text)];
    }
    let shown = data.fields.iter().filter(|field| !is_private(field));
    let mut edits: Vec<Edit> = shown
        .flat_map(|field| hidden_attributes(file, &field.attrs))
        .collect();
    for (at, field) in private.iter().enumerate() {
        let text = if at == 0 { "/* private */" } else { "" };
        edits.push(Edit::replace(
            with_comma(file, &field.span().byte_range()),
            text,
        ));
    }
    edits
}

fn with_comma(file: &SourceFile, field: &Range<usize>) -> Range<usize> {
    let rest = &file.text[field.end..];
    let comma = rest.find(',').filter(|at| rest[..*at].trim().is_empty());
    field.start..field.end + comma.map_or(0, |at| at + 1)
}

/// The public part of an `impl`; none if there is nothing in it that others can use.
fn implementation(file: &SourceFile, item: &syn::Item, block: &syn::ItemImpl) -> Option<String> {
    let is_shown = |member: &syn::ImplItem| match member {
        _ if block.trait_.is_some() => true,
        syn::ImplItem::Fn(function) => is_public(&function.vis),
        syn::ImplItem::Const(constant) => is_public(&constant.vis),
        _ => false,
    };
    if block.trait_.is_none() && !block.items.iter().any(is_shown) {
        return None;
    }
    let mut edits = Vec::new();
    for member in &block.items {
        if !is_shown(member) {
            edits.push(Edit::replace(member.span().byte_range(), ""));
        } else if let syn::ImplItem::Fn(function) = member {
            edits.extend(hidden_attributes(file, &function.attrs));
            edits.extend(signature(file, &function.sig, &function.block));
        }
    }
    Some(cut(file, item, edits))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::contract_text;
    use crate::fixtures::tree;
    use rules::contract::Contract;

    #[test]
    fn a_contract_shows_what_is_public_and_nothing_of_the_solution() {
        let root = "//! Docs.\nuse std::collections::{BTreeMap, HashMap};\nmod clock;\npub use clock::Clock;\n\
                    /// Half.\n#[must_use]\npub fn half(all: usize) -> usize {\n    all / 2\n}\n\
                    pub fn counts() -> HashMap<u8, u8> {\n    HashMap::new()\n}\n\
                    fn secret(_: BTreeMap<u8, u8>) {}\n";
        let clock = "/// A clock.\n#[derive(Debug)]\npub struct Clock {\n    /// Shown.\n    pub now: u64,\n    \
                     // solution\n    secret: u64,\n\n    other: u64,\n    // end solution\n}\npub struct Unseen;\nimpl Clock {\n    /// Ticks.\n    #[inline]\n    \
                     pub fn tick(&mut self, mut by: u64) {\n        self.now += 1;\n    }\n\n    fn raise(&mut self) {}\n}\n\
                     impl Default for Clock {\n    fn default() -> Self {\n        todo!()\n    }\n}\n";
        let files = [("src/lib.rs", root), ("src/clock.rs", clock)];
        let text = contract_text(&tree(&files));
        let expected = "use std::collections::HashMap;\n\n/// Half.\npub fn half(all: usize) -> usize;\n\n\
                        pub fn counts() -> HashMap<u8, u8>;\n\n/// A clock.\n#[derive(Debug)]\n\
                        pub struct Clock {\n    /// Shown.\n    pub now: u64,\n    /* private */\n}\n\n\
                        impl Clock {\n    /// Ticks.\n    pub fn tick(&mut self, by: u64);\n}\n\n\
                        impl Default for Clock {\n    fn default() -> Self;\n}\n";
        assert_eq!(text, expected);
        Contract::parse(&text, Path::new("a.contract.rs")).unwrap();
    }
}
