//! Criterion "threads": `Shared` is one state for many threads.

use std::collections::BTreeSet;
use std::panic::catch_unwind;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, mpsc};
use std::thread;
use std::time::Duration;

use super::racing::{Handover, ROUNDS, wait_for};
use super::{braces, check, id};
use crate::{CRDT, Clock, GCounter, Shared};

/// A set that only grows. Using it keeps mistakes in the student's `ORSet` out of these tests.
#[derive(Clone)]
struct Numbers(BTreeSet<u32>);

impl CRDT for Numbers {
    fn merge(&mut self, other: &Self) {
        self.0.extend(&other.0);
    }
}

fn handle_to(number: u32) -> Shared<Numbers> {
    Shared::new(Numbers([number].into()))
}

fn values(numbers: &Numbers) -> String {
    braces(&numbers.0)
}

/// Runs the tests for lost updates and deadlocks, but skips those that would end in an unwritten
/// method.
pub(super) fn check_essential_rules_if_written() {
    let use_handle = || {
        let handle = handle_to(1);
        handle.update(|_| ());
        handle.read(|_| ());
    };
    if catch_unwind(use_handle).is_err() {
        return;
    }
    threads_work_on_the_one_state_behind_their_handles();
    if catch_unwind(|| handle_to(1).merge(&handle_to(2))).is_ok() {
        an_update_during_a_merge_is_not_lost();
        merges_end();
        a_busy_handle_is_merged_too();
    }
}

/// The merge may come before or after the other thread's update, but it has to happen.
fn a_busy_handle_is_merged_too() {
    for _ in 0..ROUNDS / 2 {
        let turn = Handover::default();
        let handles = [1, 2].map(handle_to);
        let slow_update = |_: &mut Numbers| {
            turn.now();
        };
        turn.between(&mut || handles[1].update(slow_update), &mut || {
            handles[0].clone().merge(&handles[1])
        });
        check(
            "a handle to {1} that merged one to {2}, while another thread was in `update` of the second",
            handles[0].read(values),
            "{1, 2}",
            "A merge must not lose an update, even if another thread is using `other`. (1.14)",
        );
    }
}

/// Fails only if a merge really hangs, whichever locks it takes.
fn merges_end() {
    let rule = "A merge must never deadlock. (1.14)";
    let action = "merging a handle into its own clone";
    testbed::race(action, 1, rule, |_, _| {
        // Only an ordinary test rejects a panic here.
        let _ = catch_unwind(|| {
            let handle = handle_to(1);
            handle.clone().merge(&handle);
        });
    });

    let handles = [1, 2].map(handle_to);
    let action = "merging two handles into each other";
    testbed::race(action, 2_000, rule, move |thread, _| {
        handles[thread].clone().merge(&handles[1 - thread]);
    });
}

#[test]
fn threads_work_on_the_one_state_behind_their_handles() {
    let shared = Shared::new(GCounter::new());
    thread::scope(|scope| {
        for _ in 0..4 {
            let handle = shared.clone();
            scope.spawn(move || {
                for _ in 0..250 {
                    handle.update(|counter| counter.increment(&id("a")));
                }
            });
        }
    });
    check(
        "the counter after 250 updates by each of four threads",
        shared.read(|counter| counter.value()),
        1_000,
        "A clone of a `Shared` is another handle to the same state. No update may be lost, whichever handle makes it. (1.14)",
    );
}

#[test]
fn handles_are_merged_like_what_is_behind_them() {
    let mut left = handle_to(1);
    let right = handle_to(2);
    left.merge(&right);
    let rule = "`merge` must merge the state behind `other` into the state behind `self`. (1.14)";
    check(
        "a handle to {1} after it merged a handle to {2}",
        left.read(values),
        "{1, 2}",
        rule,
    );
    check(
        "a handle to {2} after a handle to {1} merged it",
        right.read(values),
        "{2}",
        "`merge` must not change `other`. (1.3)",
    );
    right.update(|numbers| numbers.0.insert(3));
    // A handle may be merged into another handle to the same state.
    let mut same = left.clone();
    same.merge(&left);
    same.merge(&right);
    check(
        "a handle to {1, 2} after its clone merged it, and then a handle to {2, 3}",
        left.read(values),
        "{1, 2, 3}",
        rule,
    );
    merge_during_an_update(1);
}

/// Whether a merge into `handles[into]` holds the lock of one handle while it waits for that of
/// `handles[busy]`.
fn holds_a_lock_while_it_waits(handles: &[Shared<GCounter>; 2], into: usize, busy: usize) -> bool {
    let has_begun = AtomicBool::new(false);
    let (done, is_done) = mpsc::channel();
    thread::scope(|scope| {
        handles[busy].update(|_| {
            scope.spawn(|| {
                let mut handle = handles[into].clone();
                has_begun.store(true, Ordering::SeqCst);
                handle.merge(&handles[1 - into]);
            });
            wait_for(&has_begun);
            thread::sleep(Duration::from_millis(1));
            scope.spawn(|| handles[1 - busy].update(|_| done.send(())));
            is_done.recv_timeout(Duration::from_secs(1)).is_err()
        })
    })
}

/// Merges in opposite directions can deadlock if each holds one lock while waiting for the other.
/// Always taking the locks in the same order is safe, so that passes too.
#[test]
fn a_merge_does_not_hold_the_lock_of_the_other_handle() {
    let handles = [(); 2].map(|()| Shared::new(GCounter::new()));
    let is_awaited =
        |busy| (0..2 * ROUNDS).any(|round| holds_a_lock_while_it_waits(&handles, round % 2, busy));
    assert!(
        !(is_awaited(0) && is_awaited(1)),
        "A merge must either hold one lock at a time or take both locks in a fixed order. If it does not, \
         `a.merge(&b)` and `b.merge(&a)` on two threads can deadlock. (1.14)"
    );
    handles[1].update(|counter| counter.increment(&id("b")));
    handles[0].clone().merge(&handles[1]);
    check(
        "an empty counter behind a handle, after it merged a handle to a counter at 1",
        handles[0].read(GCounter::value),
        1,
        "`merge` must merge the state behind `other` into the state behind `self`. (1.14)",
    );
}

/// A CRDT that counts its changes, and lets another thread run in the middle of `merge`.
#[derive(Clone)]
struct Interrupted {
    turn: Arc<Handover>,
    changes: u32,
}

impl CRDT for Interrupted {
    fn merge(&mut self, _: &Self) {
        self.turn.now();
        self.changes += 1;
    }
}

/// Merges handle 1 into handle 0 while another thread is updating handle number `busy`.
fn merge_during_an_update(busy: usize) {
    for _ in 0..ROUNDS / 2 {
        let turn = Handover::default();
        let handles = [1, 2].map(handle_to);
        let slow_update = |numbers: &mut Numbers| {
            turn.now();
            numbers.0.insert(3);
        };
        turn.between(&mut || handles[busy].update(slow_update), &mut || {
            handles[0].clone().merge(&handles[1])
        });
        check(
            &format!(
                "a handle to {{1}} that merged one to {{2}}, while another thread was in `update` of the {} to insert 3",
                ["first", "second"][busy]
            ),
            handles[0].read(values),
            "{1, 2, 3}",
            "`update` must hold the lock while its closure runs. A merge must wait for that lock, so that no \
             update is lost. (1.14)",
        );
    }
}

#[test]
fn an_update_during_a_merge_is_not_lost() {
    merge_during_an_update(0);
    for _ in 0..ROUNDS {
        let turn = Arc::new(Handover::default());
        let state = || {
            Shared::new(Interrupted {
                turn: turn.clone(),
                changes: 0,
            })
        };
        let (mut left, right) = (state(), state());
        let handle = left.clone();
        turn.between(&mut || left.merge(&right), &mut || {
            handle.update(|state| state.changes += 10)
        });
        check(
            "a state that a merge changed by 1 while another thread changed it by 10",
            left.read(|state| state.changes),
            11,
            "A merge must not lose an update. Another thread may change the state before or after the merge, but \
             not during it. (1.14)",
        );
    }
}
