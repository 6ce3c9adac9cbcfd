//! Criterion "clocks that go wrong": times of writes, whatever the clock does.

use std::sync::Arc;

use testbed::in_setup;

use super::world::{Kind, World, converges, holds};
use super::{
    check, check_both_ways, filled, id, map_replica, merged, pairs, register_replica, value,
    written,
};
use crate::{CRDT, Clock, LWWMap, LWWRegister, ManualClock, SystemClock};

const FORMULA_TIMES: &str = "1, 50, 51, 52, 53, 54, 1000";

fn times_of_writes() -> String {
    let clock = Arc::new(ManualClock::new(0));
    let mut register = LWWRegister::with_clock(id("a"), clock.clone());
    let mut times = Vec::new();
    for now in [0, 50, 50, 10, 52, 53, 1_000] {
        clock.set(now);
        register.set(0);
        times.push(register.timestamp().time.to_string());
    }
    times.join(", ")
}

/// Runs a `comparison` with the reference, unless that would only fail for the formula of the time
/// again. In that case, checks what holds with any formula that follows the clock.
pub(super) fn compare_if_times_are_exact(kind: Kind, comparison: impl FnOnce()) {
    if times_of_writes() == FORMULA_TIMES {
        return comparison();
    }
    converges("clocks::other_times", kind, false);
    match kind {
        Kind::LWWMap => a_map_made_with_new_uses_the_system_clock(),
        _ => a_register_made_with_new_uses_the_system_clock(),
    }
}

/// These tests see the times of writes only through merges. So that a wrong merge is not reported
/// as a wrong time, this checks that a merge prefers a write which is later by any formula.
#[track_caller]
fn check_merge_in_setup<C: CRDT>(earlier: &C, later: &C, show: fn(&C) -> String) {
    let expected = show(later);
    for actual in [show(&merged(earlier, later)), show(&merged(later, earlier))] {
        assert!(
            actual == expected,
            "{}",
            in_setup(format!(
                "a merge of {} (by b at clock 5) and {expected} (by a at clock 9) gave {actual}, but should keep \
                 the later writes of a (1.7, 1.12)",
                show(earlier)
            ))
        );
    }
}

pub(super) fn check_map_merge_in_setup() {
    let mut earlier = filled("b", 5, &[(7, 1), (8, 1)]);
    earlier.remove(&9);
    let mut later = filled("a", 9, &[(7, 0), (8, 0), (9, 0), (7, 2), (9, 2)]);
    later.remove(&8);
    check_merge_in_setup(&earlier, &later, pairs);
}

#[track_caller]
fn check_maps(what: &str, maps: [&LWWMap<u32, u32>; 2], want: &str, rule: &str) {
    check_map_merge_in_setup();
    check_both_ways(what, maps, pairs, want, rule);
}

#[track_caller]
fn check_registers(what: &str, registers: [&LWWRegister<u32>; 2], want: &str, rule: &str) {
    let mut later = written("a", 9, 0);
    later.set(2);
    check_merge_in_setup(&written("b", 5, 1), &later, value);
    check_both_ways(what, registers, value, want, rule);
}

#[test]
fn a_write_has_the_time_of_its_clock_or_one_past_the_last_time() {
    check(
        "the list of times of writes while the clock shows 0, 50, 50, 10, 52, 53, 1000",
        times_of_writes(),
        FORMULA_TIMES,
        "A write gets the time `max(clock.now(), last + 1)`, where `last` is the greatest time that the replica \
         has written or merged. (1.8)",
    );
}

const MINUTE: u64 = 60_000_000_000;
const NEW: &str = "A register or map made with `new` must take its times from `SystemClock`, so the write made \
    just now wins. (1.2)";

#[test]
fn a_register_made_with_new_uses_the_system_clock() {
    let old = written("b", SystemClock.now() - MINUTE, 1);
    let mut new = LWWRegister::new(id("a"));
    new.set(2);
    let what = "a write of 2 after `new`, and a write of 1 a minute ago";
    check_registers(what, [&new, &old], "2", NEW);
}

#[test]
fn a_map_made_with_new_uses_the_system_clock() {
    let old = filled("b", SystemClock.now() - MINUTE, &[(7, 1)]);
    let mut new = LWWMap::new(id("a"));
    new.insert(7, 2);
    let what = "a write of 7:2 after `new`, and a write of 7:1 a minute ago";
    check_maps(what, [&new, &old], "{7:2}", NEW);
}

const SEEN: &str = "A write must win against every write that its replica has already seen, whatever the \
    replica's clock shows. (1.8)";

#[test]
fn a_write_wins_against_all_that_its_replica_had_merged() {
    let theirs = [written("b", 800, 1), written("c", 500, 2)];
    let mut slow = merged(&merged(&register_replica("a", 3), &theirs[0]), &theirs[1]);
    slow.set(3);
    for theirs in &theirs {
        check_registers(
            "a, which merged 1 (written at 800) and 2 (written at 500) and then wrote 3 at clock 3, and one of \
             those two earlier writes",
            [&slow, theirs],
            "3",
            SEEN,
        );
    }
}

const SET_BACK: &str = "a, which merged b's write of 1 (time 80) at clock 100 and then wrote 2 at clock 10, and b's write";

#[test]
fn what_was_merged_counts_after_the_clock_is_set_back_too() {
    let clock = Arc::new(ManualClock::new(100));
    let mut a = LWWRegister::with_clock(id("a"), clock.clone());
    let theirs = written("b", 80, 1);
    a.merge(&theirs);
    clock.set(10);
    a.set(2);
    check_registers(SET_BACK, [&a, &theirs], "2", SEEN);
}

#[test]
fn what_a_map_merged_counts_after_the_clock_is_set_back_too() {
    let clock = Arc::new(ManualClock::new(100));
    let mut a = LWWMap::with_clock(id("a"), clock.clone());
    let theirs = filled("b", 80, &[(7, 1)]);
    a.merge(&theirs);
    clock.set(10);
    a.insert(7, 2);
    check_maps(SET_BACK, [&a, &theirs], "{7:2}", SEEN);
}

#[test]
fn a_write_to_a_map_wins_against_all_that_its_replica_had_merged() {
    let ahead = filled("b", 800, &[(7, 70), (8, 80)]);
    let mut slow = merged(&map_replica("a", 3), &ahead);
    slow.remove(&8);
    slow.insert(7, 71);
    check_maps(
        "b, which wrote {7:70, 8:80} at 800, and a, which merged b and then removed 8 and inserted 7:71 at clock 3",
        [&ahead, &slow],
        "{7:71}",
        SEEN,
    );
}

#[test]
fn a_write_to_a_map_is_later_than_the_removals_that_it_has_merged() {
    let mut ahead = map_replica("b", 5_000);
    ahead.remove(&7);
    let mut slow = merged(&map_replica("a", 1_000), &ahead);
    slow.insert(7, 1);
    check_maps(
        "b's removal of 7 at 5000, and a, which merged it and then inserted 7:1 at clock 1000",
        [&ahead, &slow],
        "{7:1}",
        SEEN,
    );
}

#[test]
fn a_write_to_a_map_is_later_than_what_it_has_merged_under_other_keys() {
    let mut slow = merged(&map_replica("a", 1_000), &filled("b", 5_000, &[(7, 70)]));
    slow.insert(8, 1);
    check_maps(
        "a, which merged b's 7:70 (time 5000) and then inserted 8:1 at clock 1000, and c, which inserted 8:2 at 3000",
        [&slow, &filled("c", 3_000, &[(8, 2)])],
        "{7:70, 8:1}",
        "A write to a map must get a later time than every write that the map has made or merged. Writes to \
         other keys count too. (1.8)",
    );
}

const WIPED: &str = "a's old write at time 100, and a, which lost its state, merged that write and then wrote again at clock 50";

#[test]
fn who_lost_its_memory_wins_against_its_own_old_writes() {
    let old = merged(&register_replica("b", 5), &written("a", 100, 1));
    let mut back = merged(&register_replica("a", 50), &old);
    back.set(2);
    check_registers(WIPED, [&old, &back], "2", SEEN);
}

#[test]
fn a_map_that_lost_its_memory_wins_against_its_own_old_writes() {
    let old = merged(&map_replica("b", 5), &filled("a", 100, &[(7, 70)]));
    let mut back = merged(&map_replica("a", 50), &old);
    back.insert(7, 71);
    check_maps(WIPED, [&old, &back], "{7:71}", SEEN);
}

const CLONES: &str = "Clones of a replica must share the time of their latest write. Each write must get a later time than the \
     previous write of any of the clones. (1.8)";

fn check_clones_at_random(kind: Kind) {
    holds("clocks::clones", 60, true, &|_, steps| {
        let mut world = World::new(kind, 2);
        world.play(steps);
        world.check_no_ties()
    });
}

#[test]
fn clones_never_write_at_the_same_time() {
    let (mut left, theirs) = (written("a", 5, 0), written("b", 10, 0));
    let mut right = left.clone();
    left.set(1);
    right.set(2);
    let what = "1 and then 2, written by two clones";
    check_registers(what, [&left, &right], "2", CLONES);
    // Merging the same write into both clones must not make their next timestamps collide.
    left.merge(&theirs);
    right.merge(&theirs);
    left.set(3);
    right.set(4);
    let what = "3 and then 4, written by two clones that merged the same write";
    check_registers(what, [&left, &right], "4", CLONES);
    check_clones_at_random(Kind::LWWRegister);
}

#[test]
fn clones_of_a_map_never_write_at_the_same_time() {
    let (mut left, theirs) = (map_replica("a", 5), filled("b", 10, &[(7, 70)]));
    let mut right = left.clone();
    left.insert(7, 1);
    right.insert(7, 2);
    let what = "7:1 and then 7:2, inserted by two clones";
    check_maps(what, [&left, &right], "{7:2}", CLONES);
    left.merge(&theirs);
    right.merge(&theirs);
    left.insert(7, 3);
    right.insert(7, 4);
    let what = "7:3 and then 7:4, inserted by two clones that merged the same write";
    check_maps(what, [&left, &right], "{7:4}", CLONES);
    check_clones_at_random(Kind::LWWMap);
}
