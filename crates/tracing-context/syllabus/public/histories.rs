//! Each essential rule on random histories. The hidden tests play more of them.

use super::driver::{self, Rule};

/// Section 1.2.
#[test_kit::test]
fn foreign_headers_are_read_without_a_panic() {
    driver::check_valid_headers(0..40);
    driver::check_damaged_headers(0..40);
}

/// Section 1.3.
#[test_kit::test]
fn a_child_is_directly_below_its_parent() {
    driver::check(Rule::Tree, 0..20);
}

/// Section 1.6.
#[test_kit::test]
fn each_ended_span_is_exported_once() {
    driver::check(Rule::Export, 0..17);
}
