//! Criterion "elections" (§5.2, Figure 2 "Candidates" and "Leaders").

use super::members::agree;
use super::observed::Topic;
use super::{append, candidate, check_eq, no_progress, no_progress_if, vote};
use crate::RaftState;

/// §5.2: "votes from a majority of the servers in the full cluster for the same term".
#[test]
fn a_majority_of_the_whole_cluster_elects_a_leader() {
    for size in (2..=7).chain([130, 515]) {
        let needed = size / 2 + 1;
        let mut node = candidate(1, size, &[], 1);
        for votes in 2..=size {
            node.handle_request_vote_response(votes, vote(1, true));
            let role = if votes >= needed {
                RaftState::Leader
            } else {
                RaftState::Candidate
            };
            check_eq(
                &no_progress_if(
                    votes >= needed,
                    format!("The state with {votes} of {size} votes, its own included"),
                ),
                node.state(),
                role,
                &format!("A majority of {size} is {needed}"),
            );
        }
    }
}

#[test]
fn a_vote_counts_once_and_only_in_its_term() {
    let mut node = candidate(1, 5, &[], 1);
    for _ in 0..4 {
        node.handle_request_vote_response(2, vote(1, true));
    }
    node.handle_request_vote_response(3, vote(1, false));
    check_eq(
        "The state in a cluster of 5 after the vote of member 2 came four times, and a refusal",
        node.state(),
        RaftState::Candidate,
        "That is one vote and its own: 2 of 5",
    );
    node.on_election_timeout();
    node.handle_request_vote_response(4, vote(1, true));
    node.handle_request_vote_response(5, vote(1, true));
    node.handle_request_vote_response(3, vote(2, true));
    check_eq(
        "The state in term 2 after votes of members 2, 4 and 5 in term 1, and of member 3 in term 2",
        node.state(),
        RaftState::Candidate,
        "Votes of another term do not count: this makes 2 of 5",
    );
    node.handle_request_vote_response(2, vote(2, true));
    check_eq(
        &no_progress(
            "the state of a candidate with its own vote and those of members 2 and 3 in term 2",
        ),
        node.state(),
        RaftState::Leader,
        "3 of 5 are a majority",
    );
    let mut node = candidate(1, 5, &[], 1);
    node.handle_request_vote_response(2, vote(1, true));
    node.handle_append_entries(append(2, 5, (0, 0), vec![], 0));
    node.on_election_timeout();
    node.handle_request_vote_response(3, vote(3, true));
    check_eq(
        "The state after a vote of member 2 in term 1, a leader in term 2, and a vote of member 3 in term 3",
        node.state(),
        RaftState::Candidate,
        "Votes of another term do not count: this makes 2 of 5",
    );
}

#[test]
fn elections_agree_with_the_reference() {
    agree("elections", Topic::Elections);
}
