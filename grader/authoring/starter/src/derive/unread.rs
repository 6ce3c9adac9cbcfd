//! Silences the warnings about private fields that only the solution read.

use std::collections::BTreeSet;

use source::lexed::Lexed;
use source::syntax::derives_any;
use source::{Edit, Files, apply};
use syn::spanned::Spanned;
use syn::visit::Visit;

const ALLOW_DEAD_CODE: &str = "#[allow(dead_code)] // Until your code reads its fields.";

/// The derives that the `dead_code` lint counts as reading every field.
const READERS: [&str; 5] = ["Hash", "Ord", "PartialEq", "PartialOrd", "Serialize"];

/// Adds [`ALLOW_DEAD_CODE`] to every struct with a private field that nothing reads.
pub(super) fn allow_unread_fields(mut files: Files) -> Files {
    let read: BTreeSet<String> = files.values().flat_map(|text| fields_read(text)).collect();
    for text in files.values_mut() {
        *text = with_attributes(text, &read);
    }
    files
}

/// Returns every name or tuple index that follows a dot.
fn fields_read(text: &str) -> Vec<String> {
    let lexed = Lexed::new(text);
    let words = lexed
        .tokens()
        .iter()
        .map(|token| &text[token.range.clone()]);
    let words: Vec<&str> = words.collect();
    words
        .array_windows()
        .filter(|[before, _]| *before == ".")
        // In `self.0.1`, the lexer reads `0.1` as one token.
        .flat_map(|[_, field]| field.split('.').map(str::to_owned))
        .collect()
}

fn with_attributes(text: &str, read: &BTreeSet<String>) -> String {
    let ast = syn::parse_str::<syn::File>(text).expect("items were cut whole");
    let mut finder = Finder {
        read,
        found: Vec::new(),
    };
    finder.visit_file(&ast);
    if finder.found.is_empty() {
        return text.to_owned();
    }
    let lexed = Lexed::new(text);
    let edit = |at: usize| {
        let indent = &text[lexed.line_start(at)..at];
        Edit::insert(at, format!("{ALLOW_DEAD_CODE}\n{indent}"))
    };
    let edits = finder.found.iter().map(|at| edit(*at)).collect();
    apply(text, edits)
}

struct Finder<'a> {
    read: &'a BTreeSet<String>,
    /// The offset of each struct with an unread field, after its attributes.
    found: Vec<usize>,
}

impl<'ast> Visit<'ast> for Finder<'_> {
    fn visit_item_struct(&mut self, item: &'ast syn::ItemStruct) {
        let is_unread = |(index, field): (usize, &syn::Field)| {
            let name = match &field.ident {
                Some(name) => name.to_string(),
                None => index.to_string(),
            };
            let is_private = matches!(field.vis, syn::Visibility::Inherited);
            is_private && !name.starts_with('_') && !self.read.contains(&name)
        };
        if item.fields.iter().enumerate().any(is_unread) && !derives_any(&item.attrs, &READERS) {
            let start = match &item.vis {
                syn::Visibility::Inherited => item.struct_token.span(),
                vis => vis.span(),
            };
            self.found.push(start.byte_range().start);
        }
    }
}

#[cfg(test)]
mod tests {
    use source::Files;

    use super::{ALLOW_DEAD_CODE, allow_unread_fields};

    fn check(text: &str, expect: &str) {
        let files = Files::from([("src/lib.rs".to_owned(), text.to_owned())]);
        assert_eq!(allow_unread_fields(files)["src/lib.rs"], expect);
    }

    #[test]
    fn a_struct_with_a_private_field_that_nothing_reads_allows_dead_code() {
        check(
            "/// A clock.\n#[derive(Debug, Clone)]\npub struct Clock {\n    map: u8,\n}\n",
            &format!(
                "/// A clock.\n#[derive(Debug, Clone)]\n{ALLOW_DEAD_CODE}\n\
                 pub struct Clock {{\n    map: u8,\n}}\n"
            ),
        );
        check(
            "mod m {\n    pub struct Flags(u8);\n}\n",
            &format!("mod m {{\n    {ALLOW_DEAD_CODE}\n    pub struct Flags(u8);\n}}\n"),
        );
    }

    #[test]
    fn what_is_public_or_read_needs_no_attribute() {
        for text in [
            "pub struct Clock {\n    pub map: u8,\n}\n",
            "#[derive(PartialEq)]\npub struct Flags(u8);\n",
            "pub struct Flags(u8);\nimpl Flags {\n    pub fn bits(&self) -> u8 {\n        \
             self.0\n    }\n}\n",
            "pub struct Unit;\n",
            "pub struct Lent<'a> {\n    _of: &'a u8,\n}\n",
        ] {
            check(text, text);
        }
    }
}
