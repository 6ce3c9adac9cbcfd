//! The public driver, on more histories than the public tests play.

use super::public::driver::{Rule, check};

#[test]
fn a_lock_has_one_holder_at_a_time() {
    check(Rule::Exclusion, 80);
}

#[test]
fn ended_leases_stay_invalid() {
    check(Rule::Expiry, 80);
}

#[test]
fn guards_keep_to_their_own_leases() {
    check(Rule::Guards, 60);
}
