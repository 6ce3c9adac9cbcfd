//! Each essential rule on random histories, followed by situations that those rarely or never reach.

use super::driver::{Rule, check};
use super::{Node, append, ask, config, node, vote};
use crate::RaftState::Leader;
use crate::{AppendEntriesResponse, RaftConfig};

/// Section 1.2.
#[test_kit::test]
fn no_term_has_two_leaders() {
    check(Rule::OneLeader, 150);
}

/// Section 1.3.
#[test_kit::test]
fn logs_that_share_an_entry_are_equal_up_to_it() {
    check(Rule::LogsMatch, 59);
}

/// Section 1.4.
#[test_kit::test]
fn a_committed_entry_is_never_lost_or_changed() {
    check(Rule::NodesAgree, 300);
}

/// Section 1.4.
#[test_kit::test]
fn a_majority_applies_a_command_on_its_own_timers() {
    check(Rule::JobIsDone, 100);
}

/// Section 1.2.
#[test_kit::test]
fn a_vote_counts_once_and_only_in_its_term() {
    let mut node = node(1, 5);
    node.on_election_timeout();
    node.on_election_timeout();
    let votes = [(2, 2), (2, 2), (3, 1), (4, 2), (5, 2)];
    let winning = votes.into_iter().find(|&(from, term)| {
        node.handle_request_vote_response(from, vote(term, true));
        node.state() == Leader
    });
    assert!(
        matches!(winning, Some((4 | 5, _))),
        "node 1 of 5, a candidate in term 2, got the votes (voter, term) {votes:?}. Its winning \
         vote was {winning:?}, but it must win once two other nodes have voted in term 2 (1.2)"
    );
}

/// Section 1.2.
#[test_kit::test]
fn a_node_votes_once_whatever_the_candidates_id() {
    for id in [0, u64::MAX] {
        let mut voter = Node::new(RaftConfig {
            cluster: vec![1, 2, id],
            ..config(1, 3)
        });
        let (first, _) = voter.handle_request_vote(ask(1, id, &[]));
        let (second, _) = voter.handle_request_vote(ask(1, 2, &[]));
        assert_eq!(
            (first.vote_granted, second.vote_granted),
            (true, false),
            "vote_granted for node {id} and then for node 2, both in term 1 (1.2)"
        );
    }
}

/// Section 1.4.
#[test_kit::test]
fn a_success_from_an_older_term_commits_nothing() {
    let mut leader = node(1, 3);
    leader.on_election_timeout();
    leader.on_election_timeout();
    leader.handle_request_vote_response(3, vote(2, true));
    leader.propose("new".to_owned());
    leader.on_heartbeat_timeout();
    let late = AppendEntriesResponse {
        term: 1,
        success: true,
        conflict_index: Some(1),
        conflict_term: None,
    };
    leader.handle_append_entries_response(2, late);
    assert_eq!(
        (leader.state(), leader.commit_index()),
        (Leader, 0),
        "the state and the commit_index of the leader of term 2, whose one entry no \
         follower has confirmed, after a success from term 1 (1.4)"
    );
}

/// Section 1.4.
#[test_kit::test]
fn a_follower_commits_only_what_its_leader_has_confirmed() {
    let mut follower = node(1, 3);
    follower.handle_append_entries(append(1, &[1, 1], 0));
    let mut heartbeat = append(2, &[1], 1);
    heartbeat.leader_commit = 2;
    follower.handle_append_entries(heartbeat);
    assert_eq!(
        follower.commit_index(),
        1,
        "the commit_index of a follower with two entries of term 1, after the leader of term 2 \
         sends leader_commit 2, but confirms only entry 1 (1.4)"
    );
}
