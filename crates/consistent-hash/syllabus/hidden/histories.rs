//! The public driver, on more histories than the public tests play.

use super::public::driver::{Rule, check};

#[test]
fn placement_depends_only_on_the_members_and_their_weights() {
    check(Rule::Placement, 39);
}

#[test]
fn every_key_keeps_its_copies() {
    check(Rule::Copies, 59);
}

#[test]
fn no_key_moves_without_a_reason() {
    check(Rule::Moves, 59);
}
