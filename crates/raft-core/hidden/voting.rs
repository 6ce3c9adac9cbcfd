//! Criterion "voting" (§5.2, §5.4.1, Figure 2 "RequestVote RPC").

use super::driver::{self, Rule};
use super::members::{agree, agree_without_commands};
use super::observed::Topic;
use super::{
    append, ask, candidate, check_eq, entries, first_of, follower, leader, member, no_progress_if,
};

#[test]
fn a_member_votes_once_per_term() {
    // Include 0 and `u64::MAX`, in case the submission uses one of them to mean "no vote".
    for (first, second) in [(2, 3), (0, 3), (3, 0), (1, 1 + (1 << 32)), (u64::MAX, 3)] {
        let mut node = first_of(&[7, first, second]);
        let mut answers = Vec::new();
        for (term, asking) in [(1, first), (1, second), (2, second), (2, first)] {
            let (response, _) = node.handle_request_vote(ask(term, asking, (0, 0)));
            answers.push(response.vote_granted);
        }
        check_eq(
            &no_progress_if(
                answers[..2] != [true; 2] && answers[2..] != [true; 2],
                format!(
                    "vote_granted for {first} and {second} in term 1, then for {second} and \
                     {first} in term 2"
                ),
            ),
            answers,
            vec![true, false, true, false],
            "In each term, a member votes for the first candidate whose log is at least as up to \
             date as the member's own log. It refuses every other candidate. (1.5)",
        );
    }
}

/// A vote that is forgotten within its term gives two leaders.
#[test]
fn nothing_frees_a_vote_within_its_term() {
    let mut voter = member(1, 5);
    voter.handle_request_vote(ask(3, 2, (0, 0)));
    let voters = [
        ("a member that voted for 2", voter, false),
        ("a candidate", candidate(1, 5, &[], 3), false),
        ("a leader", leader(1, 5, &[], 3), true),
    ];
    for (role, mut node, is_leader) in voters {
        let (at_once, _) = node.handle_request_vote(ask(3, 5, (9, 2)));
        if !is_leader {
            node.handle_append_entries(append(3, 4, (0, 0), entries(1, &[2]), 0));
            node.handle_append_entries(append(3, 4, (7, 3), vec![], 0));
        }
        node.handle_request_vote(ask(2, 3, (0, 0)));
        node.handle_append_entries(append(2, 3, (0, 0), vec![], 0));
        node.on_heartbeat_timeout();
        let (later, _) = node.handle_request_vote(ask(3, 5, (9, 2)));
        check_eq(
            &format!(
                "vote_granted of {role} of term 3 for member 5 in term 3, before and after \
                 messages of that term's leader"
            ),
            (at_once.vote_granted, later.vote_granted),
            (false, false),
            "A vote lasts for the whole term, whatever messages arrive in between. A candidate or \
             leader has already voted for itself. (1.5)",
        );
    }
}

/// §5.4.1: "If the logs have last entries with different terms, then the log with the later term
/// is more up-to-date. If the logs end with the same term, then whichever log is longer".
#[test]
fn only_an_up_to_date_candidate_gets_the_vote() {
    let empty = "A member must refuse a candidate whose log is behind its own, and an empty log \
                 is behind every other log. (1.5)";
    let shorter = "If both logs end in the same term, the shorter log is behind. A member must \
                   refuse a candidate whose log is behind. (1.5)";
    let equal = "A candidate whose log ends with the same index and term as the voter's is not \
                 behind, so it gets the vote. (1.5)";
    let longer = "If both logs end in the same term, the longer log is ahead. A candidate whose \
                  log is ahead gets the vote. (1.5)";
    let older_term = "A log that ends in an older term is behind, however long it is. A member \
                      must refuse a candidate whose log is behind. (1.5)";
    let later_term = "A log that ends in a later term is ahead, however short it is. A candidate \
                      whose log is ahead gets the vote. (1.5)";

    let cases = [
        ((0, 0), false, empty),
        ((2, 2), false, shorter),
        ((3, 2), true, equal),
        ((1 << 40, 1), false, older_term),
        ((1 << 32, 2), true, longer),
        ((4, 2), true, longer),
        ((9, 1), false, older_term),
        ((1, 3), true, later_term),
    ];
    for ((index, term), granted, rule) in cases {
        let mut node = follower(1, 3, &[1, 1, 2], 5);
        let (response, _) = node.handle_request_vote(ask(6, 2, (index, term)));
        check_eq(
            &no_progress_if(
                granted,
                format!(
                    "vote_granted of a member with the log [1, 1, 2] for a candidate whose last \
                     entry is {index} of term {term}"
                ),
            ),
            response.vote_granted,
            granted,
            rule,
        );
    }
}

#[test]
fn a_refusal_spends_no_vote_and_a_repeated_request_gets_the_same_answer() {
    let mut node = follower(1, 5, &[1, 2], 2);
    let mut answers = Vec::new();
    let requests = [
        (4, 2, (1, 1)),
        (3, 4, (2, 2)),
        (4, 3, (2, 2)),
        (4, 3, (2, 2)),
    ];
    for (term, asking, last) in requests {
        let (response, _) = node.handle_request_vote(ask(term, asking, last));
        answers.push(response.vote_granted);
    }
    check_eq(
        "vote_granted in term 4 for member 2, whose log is behind, then for a late request of \
         member 4 from term 3, and then for member 3 twice",
        answers,
        vec![false, false, true, true],
        "A member that has refused one candidate can still vote for another. If a candidate's \
         request arrives again, that candidate gets the same answer as before. (1.5)",
    );
}

#[test]
fn votes_agree_with_the_reference_while_logs_are_empty() {
    agree_without_commands("voting without commands", Topic::Voting);
}

#[test]
fn votes_agree_with_the_reference() {
    agree("voting", Topic::Voting);
}

#[test]
fn no_change_of_a_log_leads_to_a_second_vote_or_a_false_majority() {
    agree("election_safety", Topic::ElectionSafety);
    driver::check(Rule::OneLeader, 100);
}
