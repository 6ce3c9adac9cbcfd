//! Explores every order of the first election, with correct and with faulty voters.

use std::assert_matches;

use super::election::{Bug, RULE, elections_only, has_leader, one_leader_a_term, voters};
use super::toys::{assert_has, count_events, ensure, steps};
use crate::{Bounds, Coverage, Failure, Origin, What};

fn first_election(bug: Bug, bounds: Bounds) -> Result<Coverage, Box<Failure>> {
    voters(3, bug).try_exhaust(&bounds, elections_only)
}

#[test]
fn no_order_of_the_first_election_makes_two_leaders_in_a_term() {
    let coverage = first_election(Bug::None, Bounds::new().timers_per_node(1)).unwrap();
    assert!(coverage.complete, "{coverage:?}");
    assert_eq!((coverage.schedules, coverage.deepest), (3_032, 15));
    assert_eq!(coverage.pruned, 9_614);
}

#[test]
fn voting_twice_is_found_and_shrunk_to_the_shortest_schedule() {
    let failure = first_election(Bug::VotesTwice, Bounds::new()).expect_err("it votes twice");
    assert_matches!(failure.origin, Origin::Schedule(number) if number >= 1);
    assert!(failure.message.contains("both led term 1"), "{failure}");
    assert!(failure.size_before >= 6 && failure.reruns > 3, "{failure}");
    // Two timers, two requests to the same voter, two grants.
    assert_eq!(steps(&failure), 6, "{failure}");
    assert_has(&failure.to_string(), "\nshrunk from ");
}

#[test]
#[ignore = "needs several seconds for an exhaustive search"]
fn a_copy_that_is_counted_is_found_only_with_copies() {
    let without = first_election(Bug::CountsCopies, Bounds::new()).unwrap();
    assert!(without.complete);
    let bounds = Bounds::new().duplicates(1).schedules(50_000);
    let cluster = voters(5, Bug::CountsCopies);
    let failure = cluster.try_exhaust(&bounds, |w| {
        // Only 1 and 2 stand; 3 votes for 1, and 4 and 5 vote for 2.
        w.partition(&[1], &[2, 4, 5]);
        w.partition(&[2], &[3]);
        w.partition(&[3, 4, 5], &[3, 4, 5]);
        for id in 3..=5 {
            w.call(id, |_, fx| fx.cancel_timer(&()))?;
        }
        elections_only(w)
    });
    let failure = failure.expect_err("two votes, one of them twice, are not three");
    let copies = count_events(&failure, |what| matches!(what, What::Duplicated { .. }));
    assert_eq!(copies, 1, "{failure}");
}

#[test]
fn a_forgotten_vote_is_found_only_with_a_crash() {
    let without = first_election(Bug::ForgetsItsVote, Bounds::new()).unwrap();
    assert!(without.complete);
    let failure = first_election(Bug::ForgetsItsVote, Bounds::new().crashes(1))
        .expect_err("a crash between two requests");
    let crashes = count_events(&failure, |what| *what == What::Crashed);
    assert_eq!(crashes, 1, "{failure}");
    assert_eq!(steps(&failure), 8, "{failure}");
}

#[test]
#[ignore = "needs several seconds for an exhaustive search"]
fn an_old_vote_that_counts_is_found() {
    let bounds = Bounds::new().timers_per_node(2);
    let found = voters(3, Bug::CountsOldVotes).try_exhaust(&bounds, |w| {
        // To keep the search short, 1 and 2 only compete for the vote of 3.
        w.partition(&[1], &[2]);
        w.call(3, |_, fx| fx.cancel_timer(&()))?;
        elections_only(w)
    });
    let failure = found.expect_err("a vote of term 1 counts in term 2");
    assert!(failure.message.contains("both led term 2"), "{failure}");
}

#[test]
#[should_panic(expected = "broken: at most one leader a term")]
fn exhaust_panics_with_the_report() {
    voters(3, Bug::VotesTwice).exhaust(&Bounds::new(), |w| {
        w.invariant(RULE, one_leader_a_term());
        Ok(())
    });
}

#[test]
fn leaders_are_elected_in_some_schedules() {
    let found = voters(3, Bug::None).try_exhaust(&Bounds::new().schedules(300), |w| {
        w.invariant("no node leads", |w| ensure(!has_leader(w), "a node does"));
        Ok(())
    });
    let failure = found.expect_err("or the rule above would be empty");
    assert_eq!(failure.rule, "no node leads");
}
