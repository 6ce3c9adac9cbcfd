//! Inserts the declaration of the hidden side into the student's root file.

use source::ROOT_FILE;
use syn::spanned::Spanned;

use super::plan::BuildRequest;

/// Leads from the root file's folder to the staged folder. The path is relative, because the
/// compiler may be given a copy of that folder.
pub(super) const TOP_FROM_ROOT_FILE: &str = "../..";

/// The position of the code that was inserted into the root file. The code is all on one line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Insertion {
    /// The line, counted from 1.
    pub line: usize,
    /// The column of its first character, counted from 1.
    pub column: usize,
    /// The length of the inserted code, in characters.
    pub width: usize,
}

impl Insertion {
    /// Converts a column of the staged root file to the column in the student's original file.
    /// Returns `None` if the position is inside the inserted code.
    pub(crate) fn column_for_student(&self, line: usize, column: usize) -> Option<usize> {
        if line != self.line || column < self.column {
            Some(column)
        } else if column < self.column + self.width {
            None
        } else {
            Some(column - self.width)
        }
    }
}

/// Returns the root file with the hidden side declared just before its first item.
pub(super) fn mounted(plan: &BuildRequest<'_>) -> (String, Insertion) {
    let text = plan.files.get(ROOT_FILE).map_or("", String::as_str);
    let position = first_item(text);
    let inserted = declaration(plan);
    let before = &text[..position];
    let line = before.matches('\n').count() + 1;
    let start_of_line = before.rsplit('\n').next().unwrap_or_default();
    let column = start_of_line.chars().count() + 1;
    let insertion = Insertion {
        line,
        column,
        width: inserted.chars().count(),
    };
    let text = format!("{before}{inserted}{}", &text[position..]);
    (text, insertion)
}

/// Returns the byte offset of the first item, which comes after any inner attributes.
pub(crate) fn first_item(text: &str) -> usize {
    let file = syn::parse_str::<syn::File>(text).expect("a staged file was parsed before");
    match file.items.first() {
        Some(item) => item.span().byte_range().start,
        None => text.len(),
    }
}

fn declaration(plan: &BuildRequest<'_>) -> String {
    let names = plan.names;
    let path = format!("{TOP_FROM_ROOT_FILE}/{}/mod.rs", names.folder);
    let own_name = plan.own_name.map_or(String::new(), |name| {
        format!("extern crate self as {name}; ")
    });
    format!(
        "{own_name}#[allow(warnings)] #[path = {path:?}] mod {module}; \
         #[allow(warnings)] fn main() {{ {module}::{harness}::main() }} ",
        module = names.module,
        harness = names.harness,
    )
}
