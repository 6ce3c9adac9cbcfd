//! The public driver, on the histories that follow those of the public tests.

use super::public::driver::{self, Rule};

#[test]
fn foreign_headers_are_read_without_a_panic() {
    driver::check_valid_headers(40..100);
    driver::check_damaged_headers(40..140);
}

#[test]
fn a_child_is_directly_below_its_parent() {
    driver::check(Rule::Tree, 20..139);
}

#[test]
fn each_ended_span_is_exported_once() {
    driver::check(Rule::Export, 17..54);
}
