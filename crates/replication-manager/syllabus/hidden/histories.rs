//! Continues the public tests' random histories with further ones.

use super::public::driver::{Rule, check};

#[test]
fn replicas_refuse_writes() {
    check(Rule::OnlyThePrimaryWrites, 3..6);
}

#[test]
fn writes_wait_for_their_replicas() {
    check(Rule::WritesWait, 5..12);
}

#[test]
fn an_acknowledged_write_succeeds() {
    check(Rule::WritesSucceed, 5..12);
}

#[test]
fn records_reach_the_replicas() {
    check(Rule::RecordsArrive, 9..20);
}

#[test]
fn a_winner_has_enough_votes() {
    check(Rule::WinnersHaveVotes, 3..12);
}

#[test]
fn the_survivors_find_a_successor() {
    check(Rule::SuccessorIsFound, 5..14);
}

#[test]
fn a_failover_chooses_well() {
    check(Rule::FailoversAreSafe, 3..12);
}

#[test]
fn promote_makes_no_second_primary() {
    check(Rule::PromoteIsSafe, 3..6);
}
