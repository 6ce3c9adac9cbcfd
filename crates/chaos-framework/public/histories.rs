//! Small histories of registers, and whether they are linearizable.

use crate::RegisterRet::{Swapped, Value, Written};
use crate::{
    History, LinearizabilityChecker, Model, RegisterModel, RegisterOp, RegisterRet, Verdict,
};

pub(super) fn write(key: &str, value: u64) -> RegisterOp {
    let key = key.to_owned();
    RegisterOp::Write { key, value }
}

pub(super) fn read(key: &str) -> RegisterOp {
    let key = key.to_owned();
    RegisterOp::Read { key }
}

pub(super) fn compare_and_set(key: &str, expected: u64, new: u64) -> RegisterOp {
    let key = key.to_owned();
    RegisterOp::CompareAndSet { key, expected, new }
}

/// Client 0 invokes an operation, which returns before anything else happens.
fn call(history: &History<RegisterOp, RegisterRet>, op: RegisterOp, ret: RegisterRet) {
    history.ok(history.invoke(0, op), ret);
}

fn checker() -> LinearizabilityChecker<RegisterModel> {
    LinearizabilityChecker::new(RegisterModel { initial: 0 })
}

#[track_caller]
fn assert_linearizable(history: &History<RegisterOp, RegisterRet>, why: &str) {
    let verdict = checker().check(history);
    assert!(
        matches!(verdict, Verdict::Linearizable),
        "expected `Linearizable`: {why}; got {verdict:?}"
    );
}

/// Section 1.12, hint 7.
#[test_kit::test]
fn the_model_behaves_like_a_register() {
    let model = RegisterModel { initial: 5 };
    assert_eq!(model.init(), 5, "a register should start with `initial`");

    let swap = |expected, new| compare_and_set("x", expected, new);
    for (op, expected) in [
        (read("x"), (3, Value(3))),
        (write("x", 0), (0, Written)),
        (swap(3, 7), (7, Swapped(true))),
        (swap(3, 3), (3, Swapped(true))),
        (swap(2, 3), (3, Swapped(false))),
        (swap(4, 7), (3, Swapped(false))),
    ] {
        assert_eq!(
            model.apply(&3, &op),
            expected,
            "the new state and the result of {op:?} on a register that holds 3"
        );
    }
}

/// Section 1.12, hints 1 and 2.
#[test_kit::test]
fn either_of_two_overlapping_writes_may_win() {
    for winner in [1, 2] {
        let history = History::new();
        let first = history.invoke(1, write("x", 1));
        let second = history.invoke(2, write("x", 2));
        history.ok(first, Written);
        history.ok(second, Written);
        call(&history, read("x"), Value(winner));
        assert_linearizable(
            &history,
            &format!("the write of {winner} may have taken effect last"),
        );
    }
}

/// Section 1.12, hints 1, 2 and 10.
#[test_kit::test]
fn a_write_that_timed_out_may_arrive_late() {
    let history = History::new();
    history.invoke(1, write("x", 7));
    call(&history, read("x"), Value(0));
    call(&history, read("x"), Value(7));
    assert_linearizable(
        &history,
        "the open write may have taken effect between the two reads",
    );
}

/// Section 1.12, hint 6.
#[test_kit::test]
fn a_refused_write_must_not_be_read() {
    let history = History::new();
    history.fail(history.invoke(1, write("x", 7)));
    call(&history, read("x"), Value(7));
    let verdict = checker().check(&history);
    assert!(
        matches!(verdict, Verdict::Violation { operation: 1, .. }),
        "expected a violation at operation 1, which read the value of a failed write; got \
         {verdict:?}"
    );
}

/// Section 1.12, hint 7.
#[test_kit::test]
fn a_lost_compare_and_set_changes_nothing() {
    let history = History::new();
    for (new, swapped) in [(1, true), (2, false)] {
        let op = compare_and_set("x", 0, new);
        call(&history, op, Swapped(swapped));
    }
    call(&history, read("x"), Value(1));
    assert_linearizable(
        &history,
        "the second compare-and-set expects 0 and finds 1, so x stays 1",
    );
}

/// Section 1.12, hint 4.
#[test_kit::test]
fn a_write_to_x_leaves_y_alone() {
    let history = History::new();
    call(&history, write("x", 7), Written);
    call(&history, read("y"), Value(0));
    assert_linearizable(&history, "x and y are two registers");
}

/// Section 1.12, hints 3 and 9.
#[test_kit::test]
fn three_calls_cannot_decide_ten_writes() {
    let history = History::new();
    for value in 1..=10 {
        call(&history, write("x", value), Written);
    }
    let verdict = checker().with_budget(3).check(&history);
    assert!(
        matches!(verdict, Verdict::Unknown),
        "expected `Unknown`: ten different writes need more than 3 calls of `apply`; got \
         {verdict:?}"
    );
}

/// Section 1.12, hints 2, 9 and 10.
#[test_kit::test]
fn forty_pairs_of_writes_fit_in_the_budget() {
    let history = History::new();
    for _ in 0..40 {
        for operation in [1, 2].map(|client| history.invoke(client, write("x", client))) {
            history.ok(operation, Written);
        }
    }
    call(&history, read("x"), Value(0));
    let verdict = checker().with_budget(350_000).check(&history);
    assert!(
        matches!(verdict, Verdict::Violation { operation: 80, .. }),
        "expected a violation at operation 80, the stale read; got {verdict:?}. The writes have \
         2^40 orders, so the search has to remember where it has been"
    );
}
