//! Drafts a contract from the reference's public items, for the author to review.

use std::collections::BTreeSet;
use std::ops::Range;

use source::syntax::{is_public, items_of, name_of};
use source::{Edit, SourceFile, SourceTree, apply, attributes_of, imports};
use syn::spanned::Spanned;

use super::imports::is_local_root;
use super::marker::Marker;
use super::marks::{mentions, self_name};
use super::reach::exported;
use super::tidy::tidy;

/// The attributes that belong in a contract. All others are implementation details.
const CONTRACT_ATTRIBUTES: [&str; 6] = [
    "doc",
    "derive",
    "error",
    "default",
    "from",
    "non_exhaustive",
];

/// Drafts a contract with every public item of `reference` and its documentation. Function bodies
/// are omitted, and private fields become `/* private */`.
pub fn contract_text(reference: &SourceTree) -> String {
    let public = exported(reference);
    let types: BTreeSet<String> = public.iter().map(|(_, name)| name.clone()).collect();
    let modules: BTreeSet<String> = reference
        .files()
        .flat_map(|file| file.module.clone())
        .collect();
    let mut items = Vec::new();
    let mut uses = Vec::new();
    // Collect the public items, beginning with those in the crate root.
    let (root, others): (Vec<_>, Vec<_>) =
        reference.files().partition(|file| file.module.is_empty());
    for file in root.into_iter().chain(others) {
        for (module, item) in items_of(file) {
            match item {
                syn::Item::Use(import) => uses.extend(external_imports(import, &modules)),
                syn::Item::Impl(block) if types.contains(&self_name(&block.self_ty)) => {
                    items.extend(public_part_of_impl(file, item, block));
                }
                item => {
                    if name_of(item).is_some_and(|(name, _)| public.contains(&(module, name))) {
                        items.push(edited_text(file, item, hide_details(file, item)));
                    }
                }
            }
        }
    }
    let items = items.join("\n\n");

    // Keep only the imports that those items use.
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

/// Removes the `// solution` and `// given` markers.
fn without_marks(items: &str) -> String {
    let lines = items
        .lines()
        .filter(|line| matches!(Marker::parse(line), None | Some(Marker::Starter(_))));
    let text = lines.collect::<Vec<_>>().join("\n");
    text.replace("/* private */\n\n}", "/* private */\n}")
}

/// Returns each name that `import` takes from another crate, with a `use` line for that name alone.
fn external_imports(import: &syn::ItemUse, modules: &BTreeSet<String>) -> Vec<(String, String)> {
    let external = imports(&import.tree).into_iter().filter(|import| {
        let first = import.path.first().map(ToString::to_string);
        first.is_some_and(|first| !is_local_root(&first) && !modules.contains(&first))
    });
    external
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

/// Returns an item's text after applying `edits`, whose ranges are relative to the whole file.
fn edited_text(file: &SourceFile, item: &syn::Item, mut edits: Vec<Edit>) -> String {
    let whole = item.span().byte_range();
    edits.extend(hide_attributes(file, attributes_of(item)));
    for edit in &mut edits {
        edit.range = edit.range.start - whole.start..edit.range.end - whole.start;
    }
    apply(&file.text[whole], edits)
}

fn hide_attributes(file: &SourceFile, attributes: &[syn::Attribute]) -> Vec<Edit> {
    let hidden = attributes.iter().filter(|attribute| {
        !CONTRACT_ATTRIBUTES
            .iter()
            .any(|shown| attribute.path().is_ident(shown))
    });
    hidden
        .map(|attribute| {
            let range = attribute.span().byte_range();
            let rest = &file.text[range.end..];
            let space = rest.len() - rest.trim_start().len();
            Edit::replace(range.start..range.end + space, "")
        })
        .collect()
}

/// Returns edits that remove the implementation details from an item.
fn hide_details(file: &SourceFile, item: &syn::Item) -> Vec<Edit> {
    match item {
        syn::Item::Fn(function) => reduce_to_signature(file, &function.sig, &function.block),
        syn::Item::Struct(data) => hide_private_fields(file, data),
        syn::Item::Enum(data) => data
            .variants
            .iter()
            .flat_map(|variant| hide_attributes(file, &variant.attrs))
            .collect(),
        _ => Vec::new(),
    }
}

/// Returns edits that reduce a function to the signature that its callers see.
fn reduce_to_signature(
    file: &SourceFile,
    signature: &syn::Signature,
    body: &syn::Block,
) -> Vec<Edit> {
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

/// Returns an edit that replaces a function's body with `;`.
fn without_body(file: &SourceFile, body: &syn::Block) -> Edit {
    let range = body.span().byte_range();
    let head = file.text[..range.start].trim_end();
    Edit::replace(head.trim_end_matches(',').len()..range.end, ";")
}

fn hide_private_fields(file: &SourceFile, data: &syn::ItemStruct) -> Vec<Edit> {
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
        .flat_map(|field| hide_attributes(file, &field.attrs))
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

/// Returns the public part of an `impl` block, or `None` if it has no public members.
fn public_part_of_impl(
    file: &SourceFile,
    item: &syn::Item,
    block: &syn::ItemImpl,
) -> Option<String> {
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
            edits.extend(hide_attributes(file, &function.attrs));
            edits.extend(reduce_to_signature(file, &function.sig, &function.block));
        }
    }
    Some(edited_text(file, item, edits))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use source_checks::contract::Contract;
    use test_support::fixtures::tree;

    use super::contract_text;

    #[test]
    fn a_contract_shows_what_is_public_and_nothing_of_the_solution() {
        let root = "\
//! Docs.
use std::collections::{BTreeMap, HashMap};
mod clock;
pub use clock::Clock;
/// Half.
#[must_use]
pub fn half(all: usize) -> usize {
    all / 2
}
pub fn counts() -> HashMap<u8, u8> {
    HashMap::new()
}
fn secret(_: BTreeMap<u8, u8>) {}
";
        let clock = "\
/// A clock.
#[derive(Debug)]
pub struct Clock {
    /// Shown.
    pub now: u64,
    // solution
    secret: u64,

    other: u64,
    // end solution
}
pub struct Unseen;
impl Clock {
    /// Ticks.
    #[inline]
    pub fn tick(&mut self, mut by: u64) {
        self.now += 1;
    }

    fn raise(&mut self) {}
}
impl Default for Clock {
    fn default() -> Self {
        todo!()
    }
}
";
        let files = [("src/lib.rs", root), ("src/clock.rs", clock)];
        let text = contract_text(&tree(&files));
        let expected = "\
use std::collections::HashMap;

/// Half.
pub fn half(all: usize) -> usize;

pub fn counts() -> HashMap<u8, u8>;

/// A clock.
#[derive(Debug)]
pub struct Clock {
    /// Shown.
    pub now: u64,
    /* private */
}

impl Clock {
    /// Ticks.
    pub fn tick(&mut self, by: u64);
}

impl Default for Clock {
    fn default() -> Self;
}
";
        assert_eq!(text, expected);
        Contract::parse(&text, Path::new("a.contract.rs")).unwrap();
    }
}
