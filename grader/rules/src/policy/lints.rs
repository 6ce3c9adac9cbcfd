//! Removes lint attributes, so that they cannot affect a grade.

use syn::spanned::Spanned;
use syn::visit::Visit;

use crate::source::{Edit, Files, SourceTree, apply, blank};

/// The attributes that set a lint's level.
pub(super) const LEVELS: [&str; 5] = ["allow", "deny", "expect", "forbid", "warn"];

/// Returns the files of `tree` with every lint attribute replaced with spaces.
///
/// `#![deny(warnings)]` is reasonable in a student's own crate, but it must not fail the build
/// because of a warning in hidden code. All other code keeps its line and column.
#[must_use]
pub fn neutralise(tree: &SourceTree) -> Files {
    tree.files()
        .map(|file| {
            let mut finder = LintFinder {
                edits: Vec::new(),
                text: &file.text,
            };
            finder.visit_file(&file.ast);
            (file.path.clone(), apply(&file.text, finder.edits))
        })
        .collect()
}

struct LintFinder<'a> {
    edits: Vec<Edit>,
    text: &'a str,
}

impl<'ast> Visit<'ast> for LintFinder<'_> {
    fn visit_attribute(&mut self, attribute: &'ast syn::Attribute) {
        if LEVELS.iter().any(|level| attribute.path().is_ident(level)) {
            let range = attribute.span().byte_range();
            let blank = blank(&self.text[range.clone()]);
            self.edits.push(Edit::replace(range, blank));
        }
    }
}
