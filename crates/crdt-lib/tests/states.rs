//! Explores more states of a set than a grading run has time for.

use crdt_lib::{Orswot, StateCrdt};

#[path = "../hidden/explore.rs"]
mod explore;

use explore::Sets;

/// Checks every state in which each replica has added the element at most `adds` times, and returns
/// their number.
fn states(adds: u32) -> usize {
    let looks_inside = false;
    let (mut sets, start) = Sets::new(adds, looks_inside);
    let covered = testbed::every_state(start, 1_000_000, |state, steps| {
        sets.check(state)?;
        sets.next(state, steps);
        Ok(())
    });
    println!("{adds} additions: {covered}");
    covered.states
}

#[test]
fn removals_take_away_what_they_have_seen() {
    assert_eq!(states(1), 4_952);
}

#[test]
#[ignore = "takes a minute"]
fn removals_take_away_what_they_have_seen_after_two_additions_each() {
    assert_eq!(states(2), 791_036);
}
