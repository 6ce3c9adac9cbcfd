//! Each kind of test finds the mistake that it exists for.

use std::assert_matches;
use std::cell::RefCell;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::sync::{Arc, Barrier, Mutex};

use crate::strategy::{Just, Strategy, edge, prop_oneof, vec};
use crate::support::race::try_race;
use crate::{MANY, block_on, check_items, failing_steps, forge, lock, ms, property, race};

fn drawn<S: Strategy>(strategy: S) -> Vec<S::Value> {
    let values = RefCell::new(Vec::new());
    property("drawn", 600, strategy.boxed(), |value| {
        values.borrow_mut().push(value);
        Ok(())
    });
    values.into_inner()
}

#[test]
fn only_swarm_runs_repeat_a_rare_call_thirty_times() {
    let calls = || vec(prop_oneof![9 => Just("put"), 1 => Just("delete")], 30);
    let runs = drawn(calls());
    let first = runs.iter().position(|run| *run == ["delete"; 30]);
    assert_matches!(
        first,
        Some(600..800),
        "run {first:?}, expected one of 600 to 799"
    );
    assert_eq!(runs, drawn(calls()), "the same seed gives the same runs");
}

#[test]
fn swarm_runs_draw_both_ends_of_a_range() {
    let values = drawn(5..60_000u32);
    assert_eq!(
        (values.iter().min(), values.iter().max()),
        (Some(&5), Some(&59_999))
    );
}

#[test]
fn a_filter_may_refuse_all_that_a_swarm_run_keeps() {
    let some = prop_oneof![Just(None), Just(Some(1))].prop_filter_map("none", |value| value);
    assert_eq!(drawn(some), [1; 800]);
}

#[test]
fn edge_values_are_drawn_up_to_the_limit() {
    let mut numbers = drawn(edge::number(Just(7), 1_000));
    numbers.sort_unstable();
    numbers.dedup();
    assert_eq!(numbers, [0, 1, 7, 256, 1_000]);
    assert!(drawn(edge::text(&["key"])).contains(&""));
    assert!(drawn(edge::bytes(Just(vec![7]))).contains(&Vec::new()));
}

#[test]
#[should_panic(
    expected = "1000 items with nothing at index 1000\n  expected: 4200 items with 1000 at"
)]
fn a_long_list_is_reported_by_its_first_difference() {
    let events: Vec<usize> = (0..MANY).collect();
    check_items("a replay", &events, &events, "all events (1.2)");
    check_items("a replay", &events[..1_000], &events, "all events (1.2)");
}

#[test]
fn a_call_is_cancelled_at_each_of_its_waits_and_then_completes() {
    let runs = failing_steps(100).map(|step| {
        let mut written = 0;
        let result = block_on(step.cancel(async {
            for _ in 0..2 {
                tokio::task::yield_now().await;
                written += 1;
            }
        }));
        (written, result)
    });
    assert_eq!(
        runs.collect::<Vec<_>>(),
        [(0, None), (1, None), (2, Some(()))]
    );
}

#[test]
fn a_race_counts_every_round() {
    let counter = Arc::new(AtomicUsize::new(0));
    let shared = Arc::clone(&counter);
    let [first, second] = race("counting", 100, "atomic (1.2)", move |_, _| {
        shared.fetch_add(1, SeqCst);
    });
    assert!(
        first.min(second) >= 100,
        "{first} and {second} rounds, expected 100 or more"
    );
    assert_eq!(counter.load(SeqCst), first + second);
}

#[test]
#[should_panic(expected = "counting on two threads: a thread panicked (lost): atomic (1.2)")]
fn a_panic_on_either_thread_fails_the_race() {
    race("counting", 100, "atomic (1.2)", |thread, round| {
        assert!((thread, round) != (1, 50), "lost")
    });
}

#[test]
fn locks_in_the_opposite_order_are_reported_as_a_deadlock() {
    let locks = [Mutex::new(()), Mutex::new(())];
    let both_locked = Barrier::new(2);
    let work = move |thread: usize, _| {
        let _first = lock(&locks[thread]);
        both_locked.wait();
        let _second = lock(&locks[1 - thread]);
    };
    let expected = "a call has not returned for 50ms, expected no deadlock";
    assert_eq!(
        try_race(1, ms(50), Box::new(work)),
        Err(expected.to_owned())
    );
}

#[test]
fn a_forgery_differs_from_the_valid_message_in_one_place() {
    let proofs = forge::items(&[1, 2], &[("another signer", &|signer| *signer = 9)]);
    assert_eq!(proofs[2].0, "item 0 with another signer");
    let proofs: Vec<Vec<u8>> = proofs.into_iter().map(|(_, proof)| proof).collect();
    assert_eq!(proofs, [&[2][..], &[2, 2], &[9, 2], &[1], &[1, 1], &[1, 9]]);
    let frames: Vec<Vec<u8>> = forge::bytes(&[0, 0]).into_iter().map(|it| it.1).collect();
    assert_eq!(frames, [&[][..], &[1, 0], &[0], &[0, 2]]);
}
