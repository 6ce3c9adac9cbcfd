//! Removes lint attributes, so that they cannot affect a grade.

use std::ops::Range;

use source::{Files, SourceTree, blank_all};
use syn::spanned::Spanned;
use syn::visit::Visit;

/// The attributes that set a lint's level.
pub(super) const LEVELS: [&str; 5] = ["allow", "deny", "expect", "forbid", "warn"];

/// Returns the files of `tree` with every lint attribute replaced with spaces.
///
/// `#![deny(warnings)]` is reasonable in a student's own crate, but it must not fail the build
/// because of a warning in hidden code. All other code keeps its line and column.
pub fn neutralise(tree: &SourceTree) -> Files {
    tree.files()
        .map(|file| {
            let mut finder = LintFinder { ranges: Vec::new() };
            finder.visit_file(&file.ast);
            (file.path.clone(), blank_all(&file.text, finder.ranges))
        })
        .collect()
}

struct LintFinder {
    ranges: Vec<Range<usize>>,
}

impl<'ast> Visit<'ast> for LintFinder {
    fn visit_attribute(&mut self, attribute: &'ast syn::Attribute) {
        if LEVELS.iter().any(|level| attribute.path().is_ident(level)) {
            self.ranges.push(attribute.span().byte_range());
        }
    }
}
