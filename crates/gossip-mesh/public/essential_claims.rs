//! In random runs, the greatest claim counts, and a member refutes false claims about itself.

use super::model::claims;
use super::watch;

/// Section 1.7.
#[test_kit::test]
fn the_list_keeps_the_greatest_claim() {
    watch(claims::the_list_keeps_the_greatest_claim);
}

/// Section 1.8.
#[test_kit::test]
fn every_false_claim_about_oneself_is_outbid() {
    watch(claims::every_false_claim_is_outbid);
}

/// Section 1.11, hint 1.
#[test_kit::test]
fn the_answer_to_a_list_declares_no_death() {
    watch(claims::no_list_is_answered_with_a_death);
}
