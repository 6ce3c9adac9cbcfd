//! Every state, checked against numbers that are known from elsewhere.

use std::cell::Cell;

use super::toys::ensure;
use crate::{Steps, every_state, try_every_state};

/// The eight-puzzle: 181,440 positions, the two farthest of which take 31 moves.
#[test]
fn the_eight_puzzle_has_its_known_number_of_positions() {
    let moves = |tiles: &[u8; 9], steps: &mut Steps<[u8; 9]>| {
        let gap = tiles.iter().position(|&tile| tile == 0).unwrap();
        let row = gap / 3;
        let column = gap % 3;
        for to in 0..9_usize {
            if (to / 3).abs_diff(row) + (to % 3).abs_diff(column) == 1 {
                let mut tiles = *tiles;
                tiles.swap(gap, to);
                steps.add(tiles, || format!("move {}", tiles[gap]));
            }
        }
        Ok(())
    };
    let solved = [1, 2, 3, 4, 5, 6, 7, 8, 0];
    let covered = every_state(solved, 1_000_000, moves);
    assert_eq!(
        covered.to_string(),
        "all 181440 states, the farthest 31 steps away"
    );
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Manager {
    Working,
    Prepared,
    Committed,
    Aborted,
}

/// The specification TwoPhase of the TLA+ examples: its variables.
#[derive(Clone, PartialEq, Eq, Hash)]
struct TwoPhase {
    managers: [Manager; 3],
    /// Whether the transaction manager has decided, and what.
    decided: Option<bool>,
    heard: [bool; 3],
    has_said_prepared: [bool; 3],
    has_said: Option<bool>,
}

/// Returns the transitions of two-phase commit. If `early` is set, the coordinator may commit
/// before it has all votes.
fn two_phase(early: bool) -> impl Fn(&TwoPhase, &mut Steps<TwoPhase>) -> Result<(), String> {
    move |state, steps| {
        let is = |end| state.managers.contains(&end);
        if is(Manager::Committed) && is(Manager::Aborted) {
            return Err("one has committed, and one has aborted".to_owned());
        }
        let mut may = |what: &str, change: &dyn Fn(&mut TwoPhase)| {
            let mut next = state.clone();
            change(&mut next);
            steps.add(next, || what.to_owned());
        };
        if state.decided.is_none() {
            may("the coordinator aborts", &|next| {
                (next.decided, next.has_said) = (Some(false), Some(false));
            });
            let heard = state.heard.iter().filter(|heard| **heard).count();
            if heard == 3 || early && heard == 2 {
                may("the coordinator commits", &|next| {
                    (next.decided, next.has_said) = (Some(true), Some(true));
                });
            }
        }
        for at in 0..3 {
            if state.decided.is_none() && state.has_said_prepared[at] {
                may("the coordinator hears a yes", &|next| next.heard[at] = true);
            }
            if state.managers[at] == Manager::Working {
                may(&format!("{at} says yes"), &|next| {
                    next.managers[at] = Manager::Prepared;
                    next.has_said_prepared[at] = true;
                });
                may(&format!("{at} gives up"), &|next| {
                    next.managers[at] = Manager::Aborted;
                });
            }
            match state.has_said {
                Some(true) => may(&format!("{at} commits"), &|next| {
                    next.managers[at] = Manager::Committed;
                }),
                Some(false) => may(&format!("{at} aborts"), &|next| {
                    next.managers[at] = Manager::Aborted;
                }),
                None => {}
            }
        }
        Ok(())
    }
}

const START: TwoPhase = TwoPhase {
    managers: [Manager::Working; 3],
    decided: None,
    heard: [false; 3],
    has_said_prepared: [false; 3],
    has_said: None,
};

#[test]
fn two_phase_commit_has_as_many_states_as_its_specification() {
    let covered = every_state(START, 1_000, two_phase(false));
    assert!(covered.complete);
    assert_eq!(covered.states, 288);
}

#[test]
fn a_counterexample_lists_a_shortest_path() {
    let counterexample = try_every_state(START, 1_000, two_phase(true)).expect_err("two of 3");
    // Two yeses, both heard, the decision; one gives up, and one commits.
    assert_eq!(counterexample.steps.len(), 7, "{counterexample}");
    assert_eq!(
        counterexample.message,
        "one has committed, and one has aborted"
    );
    let report = counterexample.to_string();
    assert!(report.starts_with("after these calls:\n  0 "), "{report}");
    assert_eq!(report.lines().nth(8), Some(counterexample.message.as_str()));
    assert_eq!(format!("{counterexample:?}"), report);
}

#[test]
fn the_reported_steps_lead_to_the_failing_state() {
    let next = |n: &u64, steps: &mut Steps<u64>| {
        steps.add(n + 1, || "add 1".to_owned());
        steps.add(n * 2, || "double".to_owned());
        ensure(*n != 1_000, "found")
    };
    let counterexample = try_every_state(1, 10_000, next).expect_err("any number can be reached");
    let follow = |n: u64, step: &String| if step == "double" { n * 2 } else { n + 1 };
    assert_eq!(counterexample.steps.iter().fold(1, follow), 1_000);
    // 1,000 is 1111101000 in binary: nine doublings, and an addition for each further 1.
    assert_eq!(counterexample.steps.len(), 9 + 5);
}

fn count(n: &u32, steps: &mut Steps<u32>) -> Result<(), String> {
    steps.add(n + 1, || format!("to {}", n + 1));
    Ok(())
}

#[test]
fn it_stops_at_its_limit_and_says_so() {
    let covered = every_state(0, 1_000, count);
    assert!(!covered.complete);
    assert_eq!((covered.states, covered.farthest), (1_000, 999));
    let said = covered.to_string();
    assert!(said.starts_with("the nearest 1000 states, "), "{said}");
    assert!(said.ends_with("there are more, but that is the limit"));

    // Exactly as many as there are is enough.
    let ring = |n: &u32, steps: &mut Steps<u32>| count(&(n % 1_000), steps);
    assert!(every_state(1, 1_000, ring).complete);
}

#[test]
fn all_states_up_to_the_limit_are_checked() {
    let never = |n: u32| {
        move |at: &u32, steps: &mut Steps<u32>| {
            ensure(*at != n, "there")?;
            count(at, steps)
        }
    };
    let counterexample = try_every_state(0, 10, never(9)).expect_err("the tenth state");
    assert_eq!(counterexample.steps.last().unwrap(), "to 9");
    assert!(try_every_state(0, 10, never(10)).is_ok());
    let counterexample = try_every_state(0, 10, never(0)).expect_err("the start is a state too");
    assert!(counterexample.steps.is_empty());
}

#[test]
fn a_nondeterministic_system_is_detected() {
    let calls = Cell::new(0_u32);
    let fickle = |n: &u32, steps: &mut Steps<u32>| {
        calls.set(calls.get() + 1);
        match calls.get() {
            1..4 => count(n, steps),
            4 => Err("the fourth visit".to_owned()),
            _ => Ok(()),
        }
    };
    let counterexample = try_every_state(0, 10, fickle).expect_err("there are four");
    assert_eq!(
        counterexample.steps,
        ["(from here on, a second run behaved differently)"]
    );
}
