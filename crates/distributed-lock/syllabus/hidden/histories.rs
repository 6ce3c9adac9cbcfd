//! The public driver, on the histories that follow those of the public tests.

use super::public::driver::{Guards, Rule, check, check_guards};

#[test]
fn a_lock_has_one_holder_at_a_time() {
    check(
        &[Rule::OneHolder, Rule::OnlyTheHolder],
        Guards::None,
        40..179,
    );
}

#[test]
fn ended_leases_stay_invalid() {
    check(&[Rule::Expiry], Guards::None, 40..179);
}

#[test]
fn guards_keep_to_their_own_leases() {
    check_guards(40..179);
}
