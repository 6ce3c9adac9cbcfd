//! Removes `#[test]` functions, which the compiler also drops unless it builds a test harness.

use syn::spanned::Spanned;
use syn::visit::Visit;

use super::edit::{Edit, apply, blank};
use super::file::SourceFile;
use super::test_items::makes_a_test;

/// Returns the file with its `#[test]` functions replaced with spaces.
pub(super) fn without_test_functions(file: &SourceFile) -> SourceFile {
    let mut finder = TestFunctionFinder {
        text: &file.text,
        edits: Vec::new(),
    };
    finder.visit_file(&file.ast);
    if finder.edits.is_empty() {
        return file.clone();
    }
    SourceFile::parse_again(&file.path, &apply(&file.text, finder.edits))
        .expect("a file stays Rust when whole items are blanked")
}

struct TestFunctionFinder<'a> {
    text: &'a str,
    edits: Vec<Edit>,
}

impl<'ast> Visit<'ast> for TestFunctionFinder<'_> {
    fn visit_item_fn(&mut self, function: &'ast syn::ItemFn) {
        if function.attrs.iter().any(makes_a_test) {
            let range = function.span().byte_range();
            let blank = blank(&self.text[range.clone()]);
            self.edits.push(Edit::replace(range, blank));
        } else {
            syn::visit::visit_item_fn(self, function);
        }
    }
}
