//! Once the faults stop, a cluster recovers on its own ticks and timers.

use super::assert_ok;
use super::model::names::address;
use super::model::recovery;

/// Section 1.3, hint 4.
#[test_kit::test]
fn members_join_although_their_first_requests_are_lost() {
    assert_ok(recovery::after_lost_requests_to_join(6));
}

/// Section 1.8, hint 2.
#[test_kit::test]
fn a_restarted_member_is_accepted_again() {
    assert_ok(recovery::after_a_restart(6, address(3)));
}

/// Section 1.11, hint 4.
#[test_kit::test]
fn a_member_catches_up_on_the_news_that_it_has_missed() {
    assert_ok(recovery::after_missed_news(6, 3));
}

/// Section 1.12, hint 4.
#[test_kit::test]
fn both_sides_of_a_partition_find_each_other_again() {
    assert_ok(recovery::after_a_partition(6, 3));
    // Here, neither side has a live member left to ping.
    assert_ok(recovery::after_a_partition(2, 1));
}
