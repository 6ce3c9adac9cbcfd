//! How a member becomes a leader, and a follower again.

use std::time::Duration;

use super::{answer, append, ask, elect, leader, member, member_in, member_of, vote};
use crate::{RaftCore, RaftOutput, RaftState, RequestVoteRequest, RequestVoteResponse};

/// Section 1.6, hint 2.
#[test_kit::test]
fn the_election_timer_is_armed_within_the_configured_range() {
    let timeout = |node: &mut RaftCore<String>| {
        let outputs = node.on_election_timeout();
        let armed = outputs.iter().find_map(|output| match output {
            RaftOutput::ScheduleElectionTimeout(after) => Some(*after),
            _ => None,
        });
        let after =
            armed.expect("a candidate arms its election timer, in case the election has no winner");
        let range = Duration::from_millis(150)..=Duration::from_millis(300);
        assert!(
            range.contains(&after),
            "the election timeout should be within the configured {range:?}; got {after:?}"
        );
        after
    };
    let (mut one, mut two) = (member(1), member(2));
    let ties = (0..50).filter(|_| timeout(&mut one) == timeout(&mut two));
    assert!(
        ties.count() < 50,
        "members 1 and 2 should not always draw the same timeout, or they split every vote"
    );
}

/// Section 1.3.
#[test_kit::test]
fn a_leader_that_hears_of_a_newer_term_steps_down() {
    let mut node = leader();
    node.handle_request_vote_response(
        3,
        RequestVoteResponse {
            term: 4,
            vote_granted: false,
        },
    );
    assert_eq!(
        node.state(),
        RaftState::Follower,
        "a leader should step down when a response has a newer term"
    );
    assert_eq!(
        node.current_term(),
        4,
        "the member should adopt the newer term of the response"
    );
    assert_eq!(
        node.leader_id(),
        None,
        "after adopting a newer term, the member should know no leader"
    );
}

/// Section 1.5.
#[test_kit::test]
fn a_member_votes_once_per_term_and_not_for_a_log_that_is_behind() {
    let mut node = member(1);
    assert!(
        node.handle_request_vote(ask(1, 2)).0.vote_granted,
        "the first candidate of term 1 should get the vote: its log is not behind"
    );
    assert!(
        !node.handle_request_vote(ask(1, 3)).0.vote_granted,
        "a second candidate of term 1 should be refused: a member votes once per term"
    );
    let mut node = leader();
    node.propose("cmd1".to_string());
    assert!(
        !node.handle_request_vote(ask(2, 3)).0.vote_granted,
        "a candidate with an empty log should be refused by a member that has an entry"
    );
}

/// Section 1.6, hint 1.
#[test_kit::test]
fn a_leader_that_steps_down_arms_its_election_timer() {
    let newer = RequestVoteResponse {
        term: 4,
        vote_granted: false,
    };
    let with_entry = || {
        let mut node = member(1);
        node.handle_append_entries(append(1, &[1], 0));
        elect(&mut node, &[2]);
        node
    };
    for (message, outputs) in [
        (
            "the answer to a RequestVote",
            with_entry().handle_request_vote_response(3, newer),
        ),
        (
            "the answer to an AppendEntries",
            with_entry().handle_append_entries_response(3, answer(4, false, None)),
        ),
        (
            "a RequestVote with an empty log",
            with_entry().handle_request_vote(ask(4, 3)).1,
        ),
        (
            "a heartbeat",
            with_entry().handle_append_entries(append(4, &[], 0)).1,
        ),
        (
            "a heartbeat that leaves a gap",
            with_entry().handle_append_entries(append(4, &[1, 4], 2)).1,
        ),
        (
            "a heartbeat that conflicts",
            with_entry().handle_append_entries(append(4, &[4], 1)).1,
        ),
    ] {
        assert!(
            outputs
                .iter()
                .any(|output| matches!(output, RaftOutput::ScheduleElectionTimeout(_))),
            "a leader of term 2 that steps down for {message} of term 4 should arm its election \
             timer, since it has none; got {outputs:?}"
        );
    }
}

/// Section 1.6, hint 6.
#[test_kit::test]
fn every_heartbeat_arms_the_timer_for_the_next() {
    let mut node = member(1);
    node.on_election_timeout();
    for (event, outputs) in [
        (
            "winning an election",
            node.handle_request_vote_response(2, vote(1)),
        ),
        ("a heartbeat", node.on_heartbeat_timeout()),
    ] {
        assert!(
            outputs
                .iter()
                .any(|output| matches!(output, RaftOutput::ScheduleHeartbeat(_))),
            "{event} should arm the heartbeat timer; got {outputs:?}"
        );
    }

    node.on_election_timeout();
    assert_eq!(
        node.state(),
        RaftState::Leader,
        "a leader should ignore the election timer that it armed as a candidate"
    );
}

/// Section 1.5, hint 2.
#[test_kit::test]
fn a_heartbeat_frees_no_vote() {
    let (mut voter, mut candidate) = (member(1), member(1));
    voter.handle_request_vote(ask(1, 3));
    candidate.on_election_timeout();
    for (mut node, voted_for) in [(voter, "member 3"), (candidate, "itself")] {
        node.handle_append_entries(append(1, &[], 0));
        assert!(
            !node.handle_request_vote(ask(1, 2)).0.vote_granted,
            "a member that voted for {voted_for} in term 1 should refuse member 2 in that term, \
             also after a heartbeat of the winner"
        );
    }
}

/// Section 1.5, hint 2.
#[test_kit::test]
fn a_vote_is_spent_until_the_next_term() {
    for (first, second) in [(2, 3), (0, 3), (1 << 32, 0), (u64::MAX, 3)] {
        let mut node = member_in(vec![1, first, second], 1);
        node.on_election_timeout();
        let mut grants = |term, id| node.handle_request_vote(ask(term, id)).0.vote_granted;
        assert!(
            !grants(1, first),
            "a candidate of term 1 should refuse a rival: it has voted for itself"
        );
        assert!(
            grants(2, first),
            "member {first} should get the vote of term 2: a new term frees the vote, and both \
             logs are equally up to date"
        );
        assert!(
            !grants(2, second),
            "member {second} should be refused: the vote of term 2 went to member {first}"
        );
    }
}

/// Section 1.4.
#[test_kit::test]
fn a_majority_elects_in_a_cluster_of_any_size() {
    for size in (2..=7).chain([130]) {
        let mut node = member_of(size, 1);
        node.on_election_timeout();
        for votes in 2..=size {
            node.handle_request_vote_response(votes, vote(1));
            assert_eq!(
                node.state() == RaftState::Leader,
                votes > size / 2,
                "whether a candidate leads with {votes} of {size} votes, its own included: it needs more than half"
            );
        }
    }
}

/// Section 1.4.
#[test_kit::test]
fn four_members_need_three_votes_of_one_term() {
    let mut node = member_of(4, 1);
    node.on_election_timeout();
    node.handle_request_vote_response(2, vote(1));
    node.handle_request_vote_response(2, vote(1));
    node.handle_request_vote_response(
        4,
        RequestVoteResponse {
            term: 1,
            vote_granted: false,
        },
    );
    assert_eq!(
        node.state(),
        RaftState::Candidate,
        "its own vote and that of member 2, which arrived twice, are only two of four; member 4 has refused"
    );
    node.on_election_timeout();
    node.handle_request_vote_response(3, vote(1));
    node.handle_request_vote_response(4, vote(2));
    assert_eq!(
        node.state(),
        RaftState::Candidate,
        "after a second timeout, only members 1 and 4 have voted in term 2; votes of term 1 should not count"
    );
    node.handle_request_vote_response(2, vote(2));
    assert_eq!(
        node.state(),
        RaftState::Leader,
        "three of four votes in term 2 should elect the candidate"
    );
}

/// Section 1.5, hint 1.
#[test_kit::test]
fn the_last_term_counts_before_the_length() {
    for (last_log_index, last_log_term, expected) in
        [(5, 1, false), (2, 2, false), (3, 2, true), (2, 3, true)]
    {
        let mut node = member(1);
        node.handle_append_entries(append(2, &[1, 2, 2], 0));
        let request = RequestVoteRequest {
            term: 4,
            candidate_id: 2,
            last_log_index,
            last_log_term,
        };
        assert_eq!(
            node.handle_request_vote(request).0.vote_granted,
            expected,
            "the voter's log ends with entry 3 of term 2, the candidate's with entry \
             {last_log_index} of term {last_log_term}: the terms should decide, and then the lengths"
        );
    }
}

/// Section 1.4, hint 5.
#[test_kit::test]
fn a_candidate_names_its_last_entry() {
    let mut node = member(1);
    node.handle_append_entries(append(4, &[1, 2, 2], 0));
    let last = node
        .on_election_timeout()
        .into_iter()
        .find_map(|output| match output {
            RaftOutput::SendRequestVote { request, .. } => {
                Some((request.last_log_index, request.last_log_term))
            }
            _ => None,
        });
    assert_eq!(
        last,
        Some((3, 2)),
        "a candidate of term 5 whose log ends with entry 3 of term 2 should send this index and this term"
    );
}

/// Section 1.3, hint 5.
#[test_kit::test]
fn elections_initial_state() {
    let node = super::member(1);
    assert_eq!(
        super::syllabus::status(&node),
        (RaftState::Follower, 0, None),
        "a new member should be a follower in term 0, and know no leader"
    );
    assert_eq!(
        (node.log(), node.commit_index()),
        (&[][..], 0),
        "a new member should have an empty log, and have committed nothing"
    );
}
