//! Runs, and a search for a lost message.

use super::queue::{Queue, failure, sends};
use super::store::{Store, history, lost_value};
use crate::{Outcome, Step, find, run};

/// Section 1.4, hint 2.
#[test_kit::test]
fn a_run_ends_at_the_first_failure() {
    let outcome = run(Queue::default, &sends(&[1, 2, 3, 4, 5]));
    assert_eq!(
        outcome,
        Outcome::Failed(failure(sends(&[1, 2, 3, 4]))),
        "the run should end at the fourth send, which loses a message, and report the steps up to \
         there"
    );

    let outcome = run(Queue::default, &[Step::new("receive", &[])]);
    assert_eq!(
        outcome,
        Outcome::NotAllowed(0),
        "the run should end at step 0: an empty queue does not allow `receive`"
    );
}

/// Section 1.5.
#[test_kit::test]
fn a_search_finds_the_lost_message() {
    let found = find(Queue::default, 1, 1_000)
        .expect("the search should find that the queue loses a message once four are waiting");
    assert_eq!(
        found.message, "1 messages are lost",
        "the search should report the error of the first failing check, when one message is lost"
    );
}

/// Section 1.4, hint 2.
#[test_kit::test]
fn a_later_write_does_not_hide_a_lost_value() {
    assert_eq!(
        run(Store::default, &history("write crash read write read")),
        Outcome::Failed(lost_value("write crash read")),
        "the run should fail at the first read, although the store looks healthy at the end"
    );
}
