//! The essential rules, checked after every call of random runs that use all of the broker.

use super::model::search::{Rule, search};
use super::model::{rules, scenarios};
use super::watch;

/// Section 1.7, hint 3.
#[test_kit::test]
fn one_live_member_controls_each_partition() {
    check(&rules::ONE_OWNER);
}

/// Section 1.8, hint 3.
#[test_kit::test]
fn commits_only_move_forward_over_delivered_messages() {
    check(&rules::COMMITS);
}

/// Section 1.5.
#[test_kit::test]
fn polls_never_skip_or_reorder_messages() {
    check(&rules::ORDER);
}

/// Section 1.14, hints 2 and 3.
#[test_kit::test]
fn accepted_messages_arrive_and_refused_ones_do_not() {
    check(&rules::NO_LOSS);
    watch(|trace| {
        trace.push("Scenarios with similar messages, a batch, and dead letters");
        scenarios::similar_messages_all_arrive()?;
        scenarios::a_large_batch_is_all_or_nothing()?;
        scenarios::dead_letters_are_not_lost_either()
    });
}

#[track_caller]
fn check(rule: &'static Rule) {
    watch(|trace| search(rule, trace));
}
