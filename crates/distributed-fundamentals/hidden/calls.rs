//! Criteria "calls" and "tries": an unknown outcome is harmless as long as no request is carried
//! out twice.

use testbed::strategy::Strategy;
use testbed::{MANY, check, in_setup, no_progress, not_returned};

use super::call_script::{Fate, Try};
use super::random_calls::{batches, calls, calls_with_a_dropped_pause, long_calls};
use super::receivers;

/// Enough tries for the backoff to reach its limit, but too few for the doubling to overflow.
const MANY_TRIES: usize = 20;
/// Enough tries for an unchecked doubling to overflow.
pub(super) const OVERFLOWING_TRIES: usize = 300;

/// Which rules a comparison checks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Focus {
    /// The requests, the result and the timing of each call.
    Everything,
    /// Essential: each call is carried out once.
    Effects,
    /// Essential: no call returns the response to another one.
    Responses,
    /// Essential: what may have been carried out is not reported as "not done".
    Outcomes,
}

testbed::sides!("caller_side.rs", with scripted_network);

/// Checks one essential rule. A caller that never returns would satisfy it trivially, so this first
/// checks that a simple call succeeds.
fn keeps_the_essential_rule(name: &str, focus: Focus) {
    let returned = submission_side::answered_call_returns();
    check(
        returned == reference_side::answered_call_returns(),
        &in_setup("whether a call whose response arrives at once returns it"),
        &returned,
        "true, because a call must return the response that has its key (1.5)",
    );

    // The handout does not say what a call that is dropped during a pause costs the budget, so only
    // the tests of the essential rules include such a call.
    testbed::compare_bounds!(name, 150, calls_with_a_dropped_pause, Caller::new(focus));

    // The backoff may overflow in the longer calls, but another test grades that. Making the
    // shorter calls first keeps such a panic from failing this test too.
    let with_overflow = || {
        let short_then_long = (long_calls(MANY_TRIES), long_calls(OVERFLOWING_TRIES));
        short_then_long.prop_map(|(short, long)| [short, long].concat())
    };
    testbed::compare_bounds!(name, 1, with_overflow, Caller::new(focus));
}

#[test]
fn each_call_is_carried_out_once() {
    keeps_the_essential_rule("effects", Focus::Effects);

    let keys = submission_side::distinct_keys(MANY);
    check(
        keys == reference_side::distinct_keys(MANY),
        &format!("the number of different keys that {MANY} answered calls used"),
        &keys,
        "a new key for each call (1.5)",
    );
}

#[test]
fn no_call_returns_the_response_to_another_one() {
    keeps_the_essential_rule("responses", Focus::Responses);
}

#[test]
fn an_error_says_whether_it_may_have_happened() {
    keeps_the_essential_rule("outcomes", Focus::Outcomes);
}

#[test]
fn a_call_retries_and_never_waits_forever() {
    let request_arrives = true;
    for loss in [
        Fate::PacketLost { request_arrives },
        Fate::Timeout { request_arrives },
        Fate::Never { request_arrives },
    ] {
        let first = Try::immediate(loss);
        let succeeded = submission_side::lost_response_is_asked_for_again(first);
        check(
            succeeded == reference_side::lost_response_is_asked_for_again(first),
            &no_progress(format!(
                "whether any of 100 calls succeeds, if each gets {first:?} for its first try and \
                 would get its response for the second"
            )),
            &succeeded,
            "true, because a call must try again while it has tries, budget and time left (1.5)",
        );
    }

    // The retry is of use only if the receiver repeats its response.
    receivers::agree_on_keys(&[7, 7]);

    let returned = submission_side::unanswered_call_returns();
    check(
        returned == reference_side::unanswered_call_returns(),
        &not_returned(
            "whether a call whose `time` is one day has returned after a month, if no try ever \
             gets a result",
        ),
        &returned,
        "true, because a call must stop waiting for a try that gets no response (1.5)",
    );
}

#[test]
fn callers_agree_with_the_reference() {
    testbed::compare_sides!("callers", 250, calls, Caller::new(Focus::Everything));
    agree_on_long_calls(MANY_TRIES);
}

pub(super) fn agree_on_long_calls(tries: usize) {
    let calls = move || long_calls(tries);
    testbed::compare_sides!("long calls", 1, calls, Caller::new(Focus::Everything));
}

pub(super) fn pauses_do_not_overflow() {
    let calls = || long_calls(OVERFLOWING_TRIES);
    testbed::compare_sides!("long calls", 1, calls, Pauses::new());
}

#[test]
fn a_broken_service_is_not_drowned() {
    testbed::compare_sides!(
        "budgets of callers",
        40,
        batches,
        Caller::new(Focus::Everything)
    );
}

#[test]
fn a_question_is_known_after_others_too() {
    receivers::carry_out_their_first_request();
    receivers::carry_out_each_key_once();
    receivers::never_forget_a_key();
}

#[test]
fn receivers_agree_with_the_reference() {
    receivers::agree_on_random_requests();
    agree_on_the_last_keys();
}

pub(super) fn agree_on_the_last_keys() {
    receivers::agree_on_keys(&[u64::MAX, u64::MAX - 1, 0, u64::MAX]);
}
