//! Part of check 4: a hidden test that the grader never runs cannot reject a mutant.
//!
//! The grader finds only the tests at the top level of a file. It still loads a suite that has
//! tests deep inside other items, so that a class can be graded with it.

use builds::report::{Check, ExerciseReport};
use source::parse_file;
use source::syntax::last_name;
use syn::spanned::Spanned;
use syn::visit::Visit;
use verdict::stage::Suite;

/// Reports the tests that the grader did not find. Loading a suite removes the attribute of each
/// test that will run, so any test attribute that remains belongs to one that will not.
pub(super) fn check(hidden: &Suite, report: &mut ExerciseReport) {
    for (path, text) in &hidden.files {
        let file = parse_file(text).expect("the suite was parsed when it was loaded");
        let mut attributes = TestAttributes::default();
        attributes.visit_file(&file);
        for line in attributes.lines {
            report.breach(
                Check::Killers,
                &format!("hidden/{path}:{line}"),
                "the grader never runs this test; make it a #[test] or #[tokio::test] function at \
                 the top level of its file",
            );
        }
    }
}

#[derive(Default)]
struct TestAttributes {
    lines: Vec<usize>,
}

impl Visit<'_> for TestAttributes {
    fn visit_attribute(&mut self, attribute: &syn::Attribute) {
        if last_name(attribute.path()).is_some_and(|name| name == "test") {
            self.lines.push(attribute.span().start().line);
        }
    }
}
