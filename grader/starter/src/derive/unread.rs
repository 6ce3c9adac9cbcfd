//! Private fields that nothing reads any more, now that the bodies are gone.

use std::collections::BTreeSet;

use syn::spanned::Spanned;
use syn::visit::Visit;

use crate::lexed::Lexed;
use crate::syntax::derives_any;
use rules::source::{Edit, Files, apply};

/// What stands above a struct with such fields: else the student's first build warns of them.
const EXCUSE: &str = "#[allow(dead_code)] // Until your code reads its fields.";

/// The derives whose code reads every field, as the compiler sees it.
const READERS: [&str; 5] = ["Hash", "Ord", "PartialEq", "PartialOrd", "Serialize"];

/// The files with an excuse above every struct that has private fields which nothing reads.
pub(super) fn excuse(mut files: Files) -> Files {
    let read: BTreeSet<String> = files.values().flat_map(|text| fields_read(text)).collect();
    for text in files.values_mut() {
        *text = excused(text, &read);
    }
    files
}

/// The names (or numbers) that stand behind a dot.
fn fields_read(text: &str) -> Vec<String> {
    let lexed = Lexed::new(text);
    let words = lexed
        .tokens()
        .iter()
        .map(|token| &text[token.range.clone()]);
    let words: Vec<&str> = words.collect();
    words
        .windows(2)
        .filter(|pair| pair[0] == ".")
        // `self.0.1` has the one number `0.1`.
        .flat_map(|pair| pair[1].split('.').map(str::to_owned))
        .collect()
}

fn excused(text: &str, read: &BTreeSet<String>) -> String {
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
        Edit::insert(at, format!("{EXCUSE}\n{indent}"))
    };
    let edits = finder.found.iter().map(|at| edit(*at)).collect();
    apply(text, edits)
}

struct Finder<'a> {
    read: &'a BTreeSet<String>,
    /// Where the structs start, behind their attributes.
    found: Vec<usize>,
}

impl<'ast> Visit<'ast> for Finder<'_> {
    fn visit_item_struct(&mut self, item: &'ast syn::ItemStruct) {
        let private = |field: &&syn::Field| matches!(field.vis, syn::Visibility::Inherited);
        let unread = |(index, field): (usize, &syn::Field)| {
            let number = || index.to_string();
            let name = field
                .ident
                .as_ref()
                .map_or_else(number, ToString::to_string);
            private(&field) && !name.starts_with('_') && !self.read.contains(&name)
        };
        if item.fields.iter().enumerate().any(unread) && !derives_any(&item.attrs, &READERS) {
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
    use super::{EXCUSE, excuse};
    use rules::source::Files;

    fn check(text: &str, expect: &str) {
        let files = Files::from([("src/lib.rs".to_owned(), text.to_owned())]);
        assert_eq!(excuse(files)["src/lib.rs"], expect);
    }

    #[test]
    fn a_struct_with_a_private_field_that_nothing_reads_is_excused() {
        check(
            "/// A clock.\n#[derive(Debug, Clone)]\npub struct Clock {\n    map: u8,\n}\n",
            &format!(
                "/// A clock.\n#[derive(Debug, Clone)]\n{EXCUSE}\npub struct Clock {{\n    map: u8,\n}}\n"
            ),
        );
        check(
            "mod m {\n    pub struct Flags(u8);\n}\n",
            &format!("mod m {{\n    {EXCUSE}\n    pub struct Flags(u8);\n}}\n"),
        );
    }

    #[test]
    fn what_is_public_or_read_needs_no_excuse() {
        for text in [
            "pub struct Clock {\n    pub map: u8,\n}\n",
            "#[derive(PartialEq)]\npub struct Flags(u8);\n",
            "pub struct Flags(u8);\nimpl Flags {\n    pub fn bits(&self) -> u8 {\n        self.0\n    }\n}\n",
            "pub struct Unit;\n",
            "pub struct Lent<'a> {\n    _of: &'a u8,\n}\n",
        ] {
            check(text, text);
        }
    }
}
