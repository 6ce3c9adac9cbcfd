//! Tests of the diagram in a failure's report.

use super::election::{Bug, elections_only, voters};
use crate::{Bounds, ms};

#[test]
fn the_steps_that_led_to_the_marked_ones_are_drawn() {
    let explored = voters(3, Bug::VotesTwice).try_exhaust(&Bounds::new(), |world| {
        world.partition(&[1], &[2]);
        elections_only(world)
    });
    let expected = "\
broken: at most one leader a term
  nodes 1 and 3 both led term 1
node   1   3
       │   │   [1] is cut off from [2]
    4. ○   │   at 1: a timer
    5. │   ○   at 3: a timer
    6. ○◀──│   3 to 1: Ask, term: 1
    7. │──▶○   1 to 3: Ask, term: 1
    8. ✗◀══│   3 to 1: Grant, term: 1: leads term 1 (breaks the rule)
    9. │══▶✗   1 to 3: Grant, term: 1: leads term 1 (breaks the rule)
6 of 9 steps led there. ✗: the rule breaks here. ●: a new state.
";
    let text = explored.expect_err("a member votes twice").to_string();
    assert!(text.starts_with(expected), "{text}");
}

#[test]
fn a_timeout_shows_the_state_of_each_node() {
    let explored = voters(3, Bug::None).try_explore("where_time_ran_out", 1, |world| {
        world.run_until("pigs fly", ms(1_000), |_| false)
    });
    let text = explored.expect_err("they do not").to_string();
    assert!(
        text.contains("\n  node 2: leads term ") && !text.contains("steps led there"),
        "{text}"
    );
}
