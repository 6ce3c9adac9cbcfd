//! Tests of the diagram in a failure's report.

use std::collections::BTreeMap;

use super::election::{Ballot, Bug, Role, voters};
use crate::{Bounds, Failure, ms};

/// The first exploration that finds a member that votes twice. The rule marks the election of both
/// leaders.
fn two_leaders() -> Box<Failure> {
    let explored = voters(3, Bug::VotesTwice).try_exhaust(&Bounds::new(), |world| {
        world.partition(&[1], &[2]);
        world.lose_if(|_, _, ballot| matches!(ballot, Ballot::Lead { .. }));
        let mut leaders = BTreeMap::new();
        world.invariant("one leads", move |world| {
            for (id, voter) in world
                .nodes()
                .filter(|(_, voter)| voter.role == Role::Leader)
            {
                let (first, elected) = *leaders.entry(voter.term()).or_insert((id, world.steps()));
                if first != id {
                    world.mark(elected);
                    world.mark(world.steps());
                    return Err(format!("{first} and {id} both lead"));
                }
            }
            Ok(())
        });
        Ok(())
    });
    explored.expect_err("a member votes twice")
}

#[test]
fn the_steps_that_led_to_the_marked_ones_are_drawn() {
    let expected = "\
broken: one leads
  1 and 3 both lead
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
    let text = two_leaders().to_string();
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
