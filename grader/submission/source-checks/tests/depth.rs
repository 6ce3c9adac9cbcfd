//! Runs the checks on the most deeply nested code that is parsed.

use std::path::Path;

use source::deep_stack::on_a_deep_stack;
use source::{DEEPEST, Files, ROOT_FILE, SourceTree, check_depth};
use source_checks::contract::{self, Contract};
use source_checks::policy::{self, Rules};

use forms::{BRANCHING_FORMS, FORMS, nested};

#[path = "../../source/src/depth/forms.rs"]
mod forms;

/// The deepest text of a form that is still parsed.
fn deepest(form: &[&str; 5]) -> String {
    let mut parsed = 0;
    let mut refused = DEEPEST + 1;
    while refused - parsed > 1 {
        let links = (parsed + refused) / 2;
        if check_depth(ROOT_FILE, &nested(form, links)).is_err() {
            refused = links;
        } else {
            parsed = links;
        }
    }
    nested(form, parsed)
}

#[test]
fn the_deepest_text_that_is_parsed_survives_every_check() {
    for form in FORMS.iter().chain(BRANCHING_FORMS) {
        let text = format!("pub struct A;\n{}", deepest(form));
        let files = Files::from([(ROOT_FILE.to_owned(), text)]);
        // The checks must return: a stack that overflows ends the whole process.
        on_a_deep_stack(|| {
            let tree = SourceTree::parse(&files).unwrap().without_tests();
            let contract = "pub struct A; pub fn f(a: u8);";
            let contract = Contract::parse(contract, Path::new("a.contract.rs")).unwrap();
            let _ = policy::inspect(&tree, &Rules::default());
            let _ = contract::check(&tree, &contract);
            let _ = policy::neutralise(&tree);
        })
        .unwrap();
    }
}
