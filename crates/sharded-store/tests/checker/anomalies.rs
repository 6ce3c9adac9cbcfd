//! One small history for each anomaly.

use std::time::Duration;

use crate::simulation::history::Operation;
use crate::simulation::plan::transaction;
use crate::simulation::{checker, owners};
use crate::{Key, Reply, Request, Version};

const X: Key = 0;
const Y: Key = 1;

/// All operations overlap, unless a test says otherwise.
fn operation(request: Request, reply: Option<Reply>) -> Operation {
    Operation {
        node: 1,
        request,
        time: Duration::ZERO,
        started: 10,
        answer: reply.map(|reply| (20, reply)),
    }
}

fn later(operation: Operation) -> Operation {
    Operation {
        started: 30,
        answer: operation.answer.map(|(_, reply)| (40, reply)),
        ..operation
    }
}

/// A transaction that has `found` this, and has written `value` to the keys in `writes`.
fn committed(found: &[(Key, Version, &str)], writes: &[Key], value: &str) -> Operation {
    let keys: Vec<_> = found.iter().map(|(key, ..)| *key).collect();
    let before = found
        .iter()
        .map(|&(key, version, value)| (key, (version, value.to_owned())));
    let reply = Reply::Done {
        committed: true,
        before: before.collect(),
    };
    operation(transaction(&keys, &[], writes, value), Some(reply))
}

fn read(found: &[(Key, Version, &str)]) -> Operation {
    committed(found, &[], "")
}

#[track_caller]
fn check_named(history: &[Operation], name: &str) {
    let text = checker::check(history).expect_err(name).text;
    assert!(text.starts_with(name), "expected {name}, but got:\n{text}");
}

#[test]
fn two_transactions_that_overwrite_each_other_are_g0() {
    let first = committed(&[(X, 0, ""), (Y, 1, "b")], &[X, Y], "a");
    let second = committed(&[(X, 1, "a"), (Y, 0, "")], &[X, Y], "b");
    check_named(&[first, second], "a write cycle (G0)");
}

#[test]
fn a_read_of_a_refused_write_is_g1a() {
    let reply = Reply::Done {
        committed: false,
        before: [(X, (1, "a".to_owned()))].into(),
    };
    let refused = operation(transaction(&[], &[X], &[X], "b"), Some(reply));
    let history = [
        committed(&[(X, 0, "")], &[X], "a"),
        refused,
        read(&[(X, 2, "b")]),
    ];
    check_named(&history, "a dirty read (G1a)");
}

/// The first try of the last transaction wrote version 1, and its retry version 3.
#[test]
fn a_read_of_a_write_that_was_not_the_final_one_is_g1b() {
    let between = committed(&[(X, 1, "a")], &[X], "b");
    let retried = committed(&[(X, 2, "b")], &[X], "a");
    check_named(&[between, retried], "an intermediate read (G1b)");
}

#[test]
fn two_transactions_that_read_from_each_other_are_g1c() {
    let first = committed(&[(X, 0, ""), (Y, 1, "b")], &[X], "a");
    let second = committed(&[(X, 1, "a"), (Y, 0, "")], &[Y], "b");
    check_named(&[first, second], "circular information flow (G1c)");
}

#[test]
fn half_a_transfer_is_g_single_and_is_drawn() {
    let transfer = committed(&[(X, 0, ""), (Y, 0, "")], &[X, Y], "a");
    let report = read(&[(X, 0, ""), (Y, 1, "a")]);
    let expected = "\
read skew (G-single): each of these must come before the next, which no order allows
┌─▶ T1  T1 wrote v1 of key 1, and T2 read it
│   T2  T2 read v0 of key 0, and T1 wrote a later version
└───┘";
    assert_eq!(
        checker::check(&[transfer, report]).unwrap_err().text,
        expected
    );
}

#[test]
fn half_of_an_unanswered_transfer_is_g_single_too() {
    let transfer = operation(transaction(&[], &[], &[X, Y], "a"), None);
    check_named(
        &[transfer, read(&[(X, 0, ""), (Y, 1, "a")])],
        "read skew (G-single)",
    );
}

#[test]
fn two_writes_of_one_version_are_a_lost_update() {
    let history = ["a", "b"].map(|value| committed(&[(X, 0, "")], &[X], value));
    check_named(&history, "a lost update (G-single)");
}

#[test]
fn two_transactions_that_each_miss_the_others_write_are_g2() {
    let both = [(X, 0, ""), (Y, 0, "")];
    let history = [committed(&both, &[X], "a"), committed(&both, &[Y], "b")];
    check_named(&history, "write skew (G2)");
}

#[test]
fn an_old_value_is_stale_only_after_the_write_was_answered() {
    let write = committed(&[(X, 0, "")], &[X], "a");
    let old = read(&[(X, 0, "")]);
    assert!(checker::check(&[write.clone(), old.clone()]).is_ok());
    check_named(&[write, later(old)], "a stale read");
}

#[test]
fn the_owners_show_a_move_whole_and_from_its_answer_on() {
    let both = operation(Request::Move([(0, 3), (1, 3)].into()), Some(Reply::Moved));
    let told = |owners: [u64; 2]| operation(Request::Owners, Some(Reply::Owners(owners.into())));
    let is_right = |answer| owners::check(&[both.clone(), answer], &[1, 2]).is_ok();

    // During the move, either both shards have moved or neither has.
    assert!(is_right(told([1, 2])));
    assert!(is_right(told([3, 3])));
    assert!(!is_right(told([3, 2])));

    // After its answer, both have.
    assert!(is_right(later(told([3, 3]))));
    assert!(!is_right(later(told([1, 2]))));
}
