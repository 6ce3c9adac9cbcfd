//! Criterion "elections" (§5.2, Figure 2 "Candidates" and "Leaders").

use super::members::{agree, agree_without_commands};
use super::observed::Topic;
use super::{append, candidate, check_eq, no_progress, no_progress_if, vote};
use crate::RaftState;

/// Clusters whose votes fit neither into a bit mask nor into a byte.
const LARGE_SIZES: [u64; 2] = [130, 515];

/// §5.2: "votes from a majority of the servers in the full cluster for the same term".
#[test]
fn a_majority_of_the_whole_cluster_elects_a_leader() {
    for size in 2..=7 {
        check_role_after_each_vote(size, size);
    }
    for size in LARGE_SIZES {
        check_role_after_each_vote(size, size / 2);
    }
}

#[test]
fn every_vote_counts_in_a_large_cluster() {
    for size in LARGE_SIZES {
        check_role_after_each_vote(size, size);
    }
}

/// Gives a candidate one vote after another, until it has `total` votes including its own.
fn check_role_after_each_vote(size: u64, total: u64) {
    let needed = size / 2 + 1;
    let mut node = candidate(1, size, &[], 1);
    for votes in 2..=total {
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
            &format!(
                "A candidate becomes leader as soon as a majority of the whole cluster has \
                     voted for it. A majority of {size} is {needed}. (1.4)"
            ),
        );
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
        "A vote counts once, however often it arrives. The candidate has only its own vote and \
         that of member 2, and 2 of 5 votes are not a majority. (1.4)",
    );
    node.on_election_timeout();
    node.handle_request_vote_response(4, vote(1, true));
    node.handle_request_vote_response(5, vote(1, true));
    node.handle_request_vote_response(3, vote(2, true));
    check_eq(
        "The state in term 2 after votes of members 2, 4 and 5 in term 1, and of member 3 in term \
         2",
        node.state(),
        RaftState::Candidate,
        "A vote counts only in the term in which it was given. The candidate has only 2 of 5 \
         votes in its current term. (1.4)",
    );
    node.handle_request_vote_response(2, vote(2, true));
    check_eq(
        &no_progress(
            "the state of a candidate with its own vote and those of members 2 and 3 in term 2",
        ),
        node.state(),
        RaftState::Leader,
        "A candidate becomes leader as soon as a majority has voted for it in its term, and 3 of \
         5 votes are a majority. (1.4)",
    );
    let mut node = candidate(1, 5, &[], 1);
    node.handle_request_vote_response(2, vote(1, true));
    node.handle_append_entries(append(2, 5, (0, 0), vec![], 0));
    node.on_election_timeout();
    node.handle_request_vote_response(3, vote(3, true));
    check_eq(
        "The state of a candidate that got the vote of member 2 in term 1, followed another \
         leader in term 2, and got the vote of member 3 in term 3",
        node.state(),
        RaftState::Candidate,
        "A vote counts only in the term in which it was given. The candidate has only 2 of 5 \
         votes in its current term. (1.4)",
    );
}

#[test]
fn elections_agree_with_the_reference_while_logs_are_empty() {
    agree_without_commands("elections without commands", Topic::Elections);
}

#[test]
fn elections_agree_with_the_reference() {
    agree("elections", Topic::Elections);
}
