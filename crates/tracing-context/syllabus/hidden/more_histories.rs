//! The public driver, on more histories than the public tests play.

use super::public::driver::{self, Rule};
use super::public::headers;

#[test]
fn foreign_headers_are_read_without_a_panic() {
    headers::check(100);
}

#[test]
fn a_child_is_directly_below_its_parent() {
    driver::check(Rule::Tree, 60);
}

#[test]
fn each_ended_span_is_exported_once() {
    driver::check(Rule::Export, 37);
}
