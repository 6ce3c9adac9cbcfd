//! The public driver, on more histories than the public tests play.

use super::public::driver::{Rule, check};

#[test]
fn no_term_has_two_leaders() {
    check(Rule::OneLeader, 400);
}

#[test]
fn logs_that_share_an_entry_are_equal_up_to_it() {
    check(Rule::LogsMatch, 200);
}

#[test]
fn a_committed_entry_is_never_lost_or_changed() {
    check(Rule::NodesAgree, 800);
}

#[test]
fn a_majority_applies_a_command_on_its_own_timers() {
    check(Rule::JobIsDone, 300);
}
