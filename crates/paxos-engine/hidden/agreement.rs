//! Criterion "agreement": in every state that can be reached, at most one value is chosen.

use std::cell::Cell;

use testbed::{Cluster, never_reached};

use super::diagram::{self, KEY};
use super::explore::{Paxos, text};
use super::node::{FIRST_ACCEPTOR, Node};
use super::random_runs::RandomRun;
use super::{check, value};

/// Bounds the time of the exhaustive search.
const MAX_STATES: usize = 20_000;

#[test]
fn no_state_has_two_chosen_values() {
    // The third proposer can find the values of the two others, either of which may be chosen.
    let [x, y] = ["x", "y"].map(value);
    let own_values = [vec![x.clone()], vec![y.clone()], vec![y.clone()]];
    let (mut paxos, start) = Paxos::new(own_values, true);

    let mut decided = 0;
    let covered = testbed::try_every_state_with_labels(start, MAX_STATES, |state, steps| {
        let chosen = paxos.chosen(state);
        if chosen.len() > 1 || chosen.iter().any(|value| ![&x, &y].contains(value)) {
            let chosen: Vec<String> = chosen.into_iter().map(text).collect();
            let chosen = chosen.join(" and ");
            return Err(format!(
                "chosen values: got {chosen}, expected at most one, and one that was proposed"
            ));
        }
        decided += usize::from(!chosen.is_empty());
        paxos.next(state, steps);
        Ok(())
    });
    let covered = match covered {
        Ok(covered) => covered,
        Err(path) => panic!(
            "{}. This is a shortest run that breaks the rule. Each acceptor restarts from its disk \
             before every message. {KEY}\n{}",
            path.message,
            diagram::of_moves(&path.steps)
        ),
    };

    println!("{covered}; {decided} of them with a chosen value");
    check(
        decided > 0,
        &never_reached("the number of states with a chosen value"),
        &decided,
        "more than 0, because a proposal that reaches a majority without competition must get its \
         value chosen (1.3, 1.4)",
    );
}

#[test]
fn no_storm_chooses_two_values() {
    // Unlike the exhaustive search above, these runs cover many proposals, four acceptors, and
    // proposers that restart.
    let decided = Cell::new(0);
    for (acceptors, runs) in [(3, 4_000), (4, 300)] {
        let cluster = Cluster::new(FIRST_ACCEPTOR + acceptors - 1, Node::boot);
        let explored = cluster.try_explore("no_storm_chooses_two_values", runs, |world| {
            let is_chosen = RandomRun::run(world)?;
            decided.set(decided.get() + usize::from(is_chosen));
            Ok(())
        });
        if let Err(mut failure) = explored {
            failure.rule = "at most one value is chosen".to_owned();
            // `RandomRun` injects its own faults, so the simulator's claim that none is needed
            // would mislead.
            if failure.repeatable && failure.faults.is_empty() {
                panic!("{}", failure.without_faults());
            }
            panic!("{failure}");
        }
    }

    check(
        decided.get() > 0,
        &never_reached("the number of runs in which a value is chosen"),
        &decided.get(),
        "more than 0, because a majority of the acceptors answers most proposals (1.3, 1.4)",
    );
}
