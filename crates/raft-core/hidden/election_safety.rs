//! Criterion "election safety" (Figure 3): at most one leader can be elected in a term.
//!
//! These tests propose no commands, because the lesson has elections before it has logs.

use testbed::Bounds;

use super::cluster::{every_order, random_elections};
use super::members::agree_without_commands;
use super::observed::Topic;
use super::simulation::node::Wire;
use super::simulation::properties::ELECTION_SAFETY;

/// Each of the three members times out once, and each link delivers its messages in order.
#[test]
fn no_order_of_three_elections_elects_two_leaders_in_a_term() {
    let bounds = Bounds::new().timers_per_node(1).in_order(true);
    every_order(3, &bounds, 300, |world| {
        world.invariant(ELECTION_SAFETY.name, (ELECTION_SAFETY.rule)());
        world.lose_if(|_, _, message| matches!(message, Wire::Append(_)));
        Ok(())
    });
}

/// Two members time out. Messages may be reordered, and one of them may be duplicated.
#[test]
fn no_repeated_message_elects_two_leaders_in_a_term() {
    let bounds = Bounds::new().timers_per_node(1).duplicates(1);
    every_order(2, &bounds, 300, |world| {
        world.invariant(ELECTION_SAFETY.name, (ELECTION_SAFETY.rule)());
        world.lose_if(|_, _, message| matches!(message, Wire::Append(_)));
        Ok(())
    });
}

/// Two members that cannot reach each other time out twice each, and each leader sends heartbeats
/// to the third member, which has the deciding vote.
#[test]
fn no_heartbeat_frees_a_vote_for_a_second_leader() {
    let bounds = Bounds::new().timers_per_node(2);
    every_order(2, &bounds, 50, |world| {
        world.invariant(ELECTION_SAFETY.name, (ELECTION_SAFETY.rule)());
        world.partition(&[1], &[2]);
        world.lose_if(|_, _, message| matches!(message, Wire::Appended(_)));
        Ok(())
    });
}

#[test]
fn four_members_never_elect_two_leaders_in_a_term() {
    random_elections("four_members_never_elect_two_leaders_in_a_term", 4, 150);
}

#[test]
fn five_members_never_elect_two_leaders_in_a_term() {
    random_elections("five_members_never_elect_two_leaders_in_a_term", 5, 150);
}

#[test]
fn no_step_gives_a_second_vote_or_elects_without_a_majority() {
    agree_without_commands("election_safety", Topic::ElectionSafety);
}
