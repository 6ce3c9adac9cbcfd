//! Criteria "clocks that go wrong" and "unique tags": clones that write at the same moment.

use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Barrier, OnceLock};
use std::thread;
use std::time::Duration;

use super::clocks::check_map_merge_in_setup;
use super::tags::{check_set_merge_in_setup, lists_tags};
use super::{check, id, merged, pairs, register_replica, set};
use crate::{CRDT, Clock, LWWMap, LWWRegister};

/// How often to force each interleaving. A round misses it only if the operating system deschedules
/// a thread for milliseconds at the wrong moment.
pub(super) const ROUNDS: usize = 6;

/// Waits until `flag` is set. It sleeps, because a thread that yields can starve on a busy machine.
pub(super) fn wait_for(flag: &AtomicBool) {
    while !flag.load(Ordering::SeqCst) {
        thread::sleep(Duration::from_micros(50));
    }
}

/// A clock that lets another thread run in the middle of a call of `now`.
#[derive(Debug, Default)]
pub(super) struct Handover {
    armed: AtomicBool,
    asked: AtomicBool,
    begun: AtomicBool,
    done: AtomicBool,
}

impl Clock for Handover {
    fn now(&self) -> u64 {
        if self.armed.swap(false, Ordering::SeqCst) {
            self.asked.store(true, Ordering::SeqCst);
            wait_for(&self.begun);
            // Wait only briefly, since the other thread may be blocked on a lock that our caller
            // holds.
            for _ in 0..10 {
                if self.done.load(Ordering::SeqCst) {
                    break;
                }
                thread::sleep(Duration::from_micros(100));
            }
        }
        100
    }
}

impl Handover {
    /// Runs `first`. While it is reading this clock, runs `second` on another thread.
    pub(super) fn between(&self, first: &mut dyn FnMut(), second: &mut (dyn FnMut() + Send)) {
        thread::scope(|scope| {
            scope.spawn(|| {
                wait_for(&self.asked);
                self.begun.store(true, Ordering::SeqCst);
                second();
                self.done.store(true, Ordering::SeqCst);
            });
            self.armed.store(true, Ordering::SeqCst);
            let _release = Release(self);
            first();
        });
    }
}

/// Unblocks the other thread when dropped, in case `first` panics or never reads the clock.
struct Release<'a>(&'a Handover);

impl Drop for Release<'_> {
    fn drop(&mut self) {
        self.0.armed.store(false, Ordering::SeqCst);
        self.0.asked.store(true, Ordering::SeqCst);
    }
}

const NO_TIES: &str =
    "two clones must never give their writes the same timestamp, even from two threads (1.8)";

#[test]
fn a_clone_may_write_while_another_asks_the_clock() {
    for _ in 0..ROUNDS {
        let clock = Arc::new(Handover::default());
        let mut left: LWWRegister<u32> = LWWRegister::with_clock(id("a"), clock.clone());
        let mut right = left.clone();
        clock.between(&mut || left.set(1), &mut || right.set(2));
        let (one, two) = (left.timestamp().time, right.timestamp().time);
        testbed::check(
            one != two,
            "the times of two clones of a register, of which one wrote while the other was in `Clock::now`",
            &[one, two],
            &format!("different times, because {NO_TIES}"),
        );
    }
}

#[test]
fn a_clone_of_a_map_may_write_while_another_asks_the_clock() {
    check_map_merge_in_setup();
    for _ in 0..ROUNDS {
        let clock = Arc::new(Handover::default());
        let mut left: LWWMap<u32, u32> = LWWMap::with_clock(id("a"), clock.clone());
        let mut right = left.clone();
        clock.between(&mut || left.insert(1, 10), &mut || right.insert(1, 20));
        let [one, two] = [pairs(&merged(&left, &right)), pairs(&merged(&right, &left))];
        testbed::check(
            one == two && one != "{}",
            "two clones of a map merged both ways, after one inserted 1:20 while the other was in `Clock::now` to insert 1:10",
            &format_args!("{one} and {two}"),
            &format!("the same one of the two values, because {NO_TIES}"),
        );
    }
}

/// How often the two threads should alternate. The race shows only if one of them runs while the
/// other is between reading the last number and raising it.
const TURNS: usize = 150;
/// Each thread draws between `DRAWN` and `DRAWN_MAX` numbers, however often the threads alternate.
const DRAWN: usize = 10_000;
const DRAWN_MAX: usize = 1_000_000;
/// How many numbers each clone draws.
const BATCH: u32 = 32;

/// Calls `draw` repeatedly on two threads, and checks that the numbers keep increasing. If they do
/// not, returns the offending number and the earlier one that it failed to exceed.
fn drawn_too_late(draw: &(dyn Fn(&mut Vec<u64>) + Sync)) -> Option<(u64, u64)> {
    let (start, turns) = (Barrier::new(2), AtomicUsize::new(0));
    let (last_turn, greatest) = (AtomicUsize::new(0), AtomicU64::new(0));
    let found = OnceLock::new();
    let run = |me: usize| {
        let (mut numbers, mut drawn) = (Vec::new(), 0);
        start.wait();
        while found.get().is_none()
            && (drawn < DRAWN || drawn < DRAWN_MAX && turns.load(Ordering::SeqCst) < TURNS)
        {
            let mut before = greatest.load(Ordering::SeqCst);
            numbers.clear();
            draw(&mut numbers);
            drawn += BATCH as usize;
            for &number in &numbers {
                if number <= before {
                    let _ = found.set((number, before));
                }
                before = before.max(number);
            }
            greatest.fetch_max(before, Ordering::SeqCst);
            if last_turn.swap(me, Ordering::SeqCst) != me {
                turns.fetch_add(1, Ordering::SeqCst);
            }
        }
    };
    thread::scope(|scope| {
        scope.spawn(|| run(1));
        run(2);
    });
    found.into_inner()
}

#[track_caller]
fn check_never(what: &str, wrong: Option<(u64, u64)>, rule: &str) {
    if let Some((late, before)) = wrong {
        panic!(
            "{what} got the time {late}, although {before} had already been used, so it should have got a greater one. {rule}"
        );
    }
}

#[test]
fn clones_of_a_register_in_two_threads_never_write_at_the_same_time() {
    let first = register_replica("a", 100);
    let wrong = drawn_too_late(&|times| {
        let mut clone = first.clone();
        for value in 0..BATCH {
            if value % 2 == 0 {
                clone.merge(&clone.clone());
            }
            clone.set(value);
            times.push(clone.timestamp().time);
        }
    });
    check_never(
        "while two threads write to clones of one register, a write",
        wrong,
        "Clones must share the time of their latest write, even across threads, so that no two writes get the \
         same timestamp. (1.8)",
    );
}

/// Finds a repeated tag without `tagged`, because a merge then drops an insertion.
fn a_merge_keeps_the_insertions_of_two_threads() {
    check_set_merge_in_setup();
    let first = set("a", &[]);
    let insert_from = |start| {
        let mut clone = first.clone();
        (start..start + 1_000).for_each(|value| clone.insert(value));
        clone
    };
    let both = thread::scope(|scope| {
        let other = scope.spawn(|| insert_from(0));
        merged(
            &insert_from(1_000),
            &other.join().expect("`insert` should not panic"),
        )
    });
    check(
        "the number of values after two threads inserted 1,000 each into clones, which were then merged",
        both.values().len(),
        2_000,
        "No two insertions may get the same tag, even in different threads. (1.11)",
    );
}

#[test]
fn clones_of_a_set_in_two_threads_never_give_out_the_same_tag() {
    if !lists_tags() {
        return a_merge_keeps_the_insertions_of_two_threads();
    }
    let first = set("a", &[]);
    let mut old = first.clone();
    old.insert(0);
    let wrong = drawn_too_late(&|tags| {
        let mut clone = first.clone();
        clone.merge(&old);
        for _ in 0..BATCH {
            clone.insert(0);
        }
        // The greatest tag is enough to show whether the counter went back. Use 0 if there is none.
        let times = clone.tagged().into_iter().map(|tagged| tagged.tag.time);
        tags.push(times.max().unwrap_or(0));
    });
    check_never(
        "while two threads insert into clones of one set, a tag",
        wrong,
        "Clones must share one tag counter, even across threads. Each insertion must take the counter's next number. (1.11, 1.16)",
    );
}
