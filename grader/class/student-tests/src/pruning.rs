//! Removes the smallest piece of code around each error, so that the other tests still compile.

use std::collections::BTreeMap;
use std::ops::Range;

use proc_macro2::{Delimiter, TokenTree};
use source::syntax::name_of;
use source::{Place, blank};
use syn::spanned::Spanned;

use super::crates::TestCrate;
use super::module_files::parse;
use super::unit_tests::{is_a_test, is_test_code};

/// Any further errors are handled in the next round.
pub(super) const MAX_ERRORS: usize = 500;

/// A refusal of the policy, or an error of the compiler.
pub(super) struct CodeError {
    /// The error's location, followed by the macro calls that it was expanded from.
    pub(super) places: Vec<Place>,
    pub(super) why: String,
}

/// An item, a method, an import, an inner attribute, or an entry in the call of a macro.
struct Piece {
    range: Range<usize>,
    description: String,
    /// Whether this is test code, whose removal is reported. Remains of the solution are removed
    /// silently.
    is_test_code: bool,
}

/// Blanks out the pieces with these errors, and lists them in `left_out`. Returns whether anything
/// was removed.
pub(super) fn prune(
    tests: &mut TestCrate,
    errors: &[CodeError],
    left_out: &mut Vec<String>,
) -> bool {
    let mut pieces: BTreeMap<&str, Vec<Piece>> = BTreeMap::new();
    let mut cuts: Vec<(&str, Range<usize>)> = Vec::new();
    for CodeError { places, why } in errors.iter().take(MAX_ERRORS) {
        let Some((call, text)) = places
            .last()
            .and_then(|call| Some((call, tests.files.get(&call.file)?)))
        else {
            continue;
        };
        let file = call.file.as_str();
        let is_test_code = !tests.mixed_files.contains(file);
        let pieces = pieces
            .entry(file)
            .or_insert_with(|| pieces_of(file, text, is_test_code));
        let Some(piece) = smallest_around(pieces, offset(text, call)) else {
            continue;
        };
        // If the error is in one argument of a macro call, remove only that entry.
        let is_inside =
            |place: &&Place| place.file == file && piece.range.contains(&offset(text, place));
        let place = places.iter().find(is_inside).unwrap_or(call);
        let piece = smallest_around(pieces, offset(text, place)).unwrap_or(piece);
        if !cuts.contains(&(file, piece.range.clone())) {
            cuts.push((file, piece.range.clone()));
            if piece.is_test_code {
                let line = place.line;
                let what = &piece.description;
                left_out.push(format!("{file}:{line}: {why} ({what} is left out)"));
            }
        }
    }
    for (file, range) in &cuts {
        let text = tests.files.get_mut(*file).expect("it was read above");
        let blanked = blank(&text[range.clone()]);
        text.replace_range(range.clone(), &blanked);
    }
    !cuts.is_empty()
}

fn smallest_around(pieces: &[Piece], offset: usize) -> Option<&Piece> {
    let around = pieces.iter().filter(|piece| piece.range.contains(&offset));
    around.min_by_key(|piece| piece.range.len())
}

fn offset(text: &str, place: &Place) -> usize {
    let before = text
        .split_inclusive('\n')
        .take((place.line as usize).saturating_sub(1));
    let line: usize = before.map(str::len).sum();
    let mut columns = text[line..].char_indices().map(|(at, _)| line + at);
    columns
        .nth((place.column as usize).saturating_sub(1))
        .unwrap_or(text.len())
}

fn pieces_of(path: &str, text: &str, is_test_code: bool) -> Vec<Piece> {
    let mut pieces = Vec::new();
    if let Ok(file) = parse(path, text) {
        add_module(&mut pieces, &file.ast.attrs, &file.ast.items, is_test_code);
    }
    pieces
}

/// A range of the text, and how it is described.
type Part = (Range<usize>, String);

fn add_module(
    pieces: &mut Vec<Piece>,
    attributes: &[syn::Attribute],
    items: &[syn::Item],
    in_tests: bool,
) {
    let piece = |(range, description): Part, is_test_code| Piece {
        range,
        description,
        is_test_code,
    };
    let inner = attributes
        .iter()
        .filter(|attribute| matches!(attribute.style, syn::AttrStyle::Inner(_)));
    pieces.extend(inner.map(|it| {
        piece(
            (it.span().byte_range(), "the attribute".to_owned()),
            in_tests,
        )
    }));
    for item in items {
        let is_a_call = matches!(item, syn::Item::Macro(it) if it.ident.is_none());
        let in_tests = in_tests || is_a_call || is_test_code(item);
        let mut parts = vec![(item.span().byte_range(), describe(item))];
        match item {
            syn::Item::Mod(module) => {
                let items = module.content.as_ref().map_or(&[][..], |(_, items)| items);
                add_module(pieces, &module.attrs, items, in_tests);
            }
            syn::Item::Use(item) => add_imports(&mut parts, &item.tree),
            syn::Item::Impl(block) if block.trait_.is_none() => {
                let members = block.items.iter().map(|member| member.span().byte_range());
                parts.extend(members.map(|range| (range, "this part of the `impl`".to_owned())));
            }
            syn::Item::Macro(call) if is_a_call => parts.extend(entries(&call.mac)),
            _ => {}
        }
        pieces.extend(parts.into_iter().map(|part| piece(part, in_tests)));
    }
}

fn describe(item: &syn::Item) -> String {
    match (item, name_of(item)) {
        (_, Some((name, _))) if is_a_test(item) => format!("the test `{name}`"),
        (_, Some((name, _))) => format!("`{name}`"),
        (syn::Item::Mod(module), _) => format!("the module `{}`", module.ident),
        (syn::Item::Use(_) | syn::Item::ExternCrate(_), _) => "the import".to_owned(),
        (syn::Item::Impl(_), _) => "the `impl`".to_owned(),
        (syn::Item::Macro(item), _) => match &item.ident {
            Some(name) => format!("the macro `{name}`"),
            None => "the call of the macro".to_owned(),
        },
        _ => "the item".to_owned(),
    }
}

/// The members of each `{…}` in a `use`, with their commas.
fn add_imports(parts: &mut Vec<Part>, tree: &syn::UseTree) {
    match tree {
        syn::UseTree::Path(path) => add_imports(parts, &path.tree),
        syn::UseTree::Group(group) => {
            for member in group.items.pairs() {
                parts.push((member.span().byte_range(), "the import".to_owned()));
                add_imports(parts, member.value());
            }
        }
        _ => {}
    }
}

/// The entries of a call in braces, such as the functions in `proptest! { … }` or the rows of a
/// table of cases.
fn entries(call: &syn::Macro) -> Vec<Part> {
    if !matches!(call.delimiter, syn::MacroDelimiter::Brace(_)) {
        return Vec::new();
    }
    let tokens: Vec<TokenTree> = call.tokens.clone().into_iter().collect();
    let is_mark =
        |token: &TokenTree, mark| matches!(token, TokenTree::Punct(it) if it.as_char() == mark);
    let is_fn = |token: &TokenTree| matches!(token, TokenTree::Ident(word) if word == "fn");
    let has_functions = tokens.iter().any(is_fn);
    let has_semicolons = tokens.iter().any(|token| is_mark(token, ';'));
    let ends_an_entry = |token: &TokenTree| match token {
        TokenTree::Group(body) => has_functions && body.delimiter() == Delimiter::Brace,
        _ => is_mark(
            token,
            if has_functions || has_semicolons {
                ';'
            } else {
                ','
            },
        ),
    };
    let part = |entry: &[TokenTree]| {
        let first = &entry[0];
        let last = &entry[entry.len() - 1];
        let description = match entry.iter().skip_while(|token| !is_fn(token)).nth(1) {
            Some(name) => format!("the test `{name}`"),
            None => format!("the case `{first}`"),
        };
        (
            first.span().byte_range().start..last.span().byte_range().end,
            description,
        )
    };
    tokens.split_inclusive(ends_an_entry).map(part).collect()
}
