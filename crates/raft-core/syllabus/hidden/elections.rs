use testbed::{check, check_eq};

use super::public::{append, ask, node, scenarios::status, vote};
use super::timers::timeout;
use crate::AppendEntriesResponse;
use crate::RaftOutput::SendAppendEntries;
use crate::RaftState::{Candidate, Follower, Leader};

const STATUS: &str = "the state, term and leader_id";

#[test]
fn a_node_votes_once_per_term_for_an_up_to_date_log() {
    let log_rule = "A candidate's log is behind if its last entry has an older term, or the same \
                    term and a lower index. Any other candidate gets a vote that is free. (1.2)";
    let vote_rule = "A node votes for one candidate per term, and repeats that vote. (1.2)";
    let mut voter = node(1, 3);
    voter.handle_append_entries(append(2, &[1, 2], 0));
    let mut action = "the last vote_granted of a node whose log has the terms [1, 2]:".to_owned();
    for (term, candidate, log, is_granted, rule) in [
        (3, 2, vec![1, 1, 1], false, log_rule),
        (3, 2, vec![2], false, log_rule),
        (3, 3, vec![1, 2], true, log_rule),
        (3, 3, vec![1, 2], true, vote_rule),
        (3, 2, vec![1, 2, 2], false, vote_rule),
        (5, 2, vec![3], true, log_rule),
        (4, 2, vec![3], false, "An older term is refused. (1.1)"),
    ] {
        action += &format!("\n  node {candidate} asks in term {term}, with the log {log:?}");
        let (answer, _) = voter.handle_request_vote(ask(term, candidate, &log));
        check_eq(&action, answer.vote_granted, is_granted, rule);
    }
}

#[test]
fn a_candidate_follows_only_the_leader_of_its_term() {
    let mut node = node(1, 3);
    node.handle_append_entries(append(1, &[], 0));
    node.on_election_timeout();
    for (term, expected) in [(1, (Candidate, 2, None)), (2, (Follower, 2, Some(2)))] {
        node.handle_append_entries(append(term, &[], 0));
        let after = format!("after a candidate of term 2 gets node 2's heartbeat of term {term}");
        let rule = "A candidate follows the leader of its term, but not an older one. (1.1)";
        check_eq(&format!("{STATUS} {after}"), status(&node), expected, rule);

        let rule = "Only a leader takes commands. (1.1)";
        let index = node.propose(String::new());
        check_eq(&format!("propose {after}"), index, None, rule);

        let sent = node.on_heartbeat_timeout();
        let sends = sent.iter().any(|it| matches!(it, SendAppendEntries { .. }));
        let action = format!("on_heartbeat_timeout {after}");
        let expected = "no SendAppendEntries, since only a leader sends heartbeats (1.1)";
        check(!sends, &action, &sent, expected);
    }
}

#[test]
fn only_a_newer_term_deposes_a_leader() {
    for message in ["a RequestVote", "a refused vote", "a refused AppendEntries"] {
        let mut node = node(1, 3);
        node.on_election_timeout();
        node.handle_request_vote_response(2, vote(1, true));
        node.propose("cmd1".to_owned());
        let mut outputs = node.on_election_timeout();
        let action = format!("{STATUS} after node 1 wins term 1, and gets an election timeout");
        let rule = "A leader that gets an election timeout stays the leader of its term. (1.2)";
        check_eq(&action, status(&node), (Leader, 1, Some(1)), rule);

        let refusal = AppendEntriesResponse {
            term: 5,
            success: false,
            conflict_index: None,
            conflict_term: None,
        };
        outputs.extend(match message {
            "a RequestVote" => node.handle_request_vote(ask(5, 2, &[])).1,
            "a refused vote" => node.handle_request_vote_response(3, vote(5, false)),
            _ => node.handle_append_entries_response(3, refusal),
        });
        let action = format!("{STATUS} after the leader of term 1 gets {message} of term 5");
        let rule = "Any message of a newer term makes a node a follower in that term. (1.1)";
        check_eq(&action, status(&node), (Follower, 5, None), rule);

        let action = format!("a leader's outputs for an election timeout and {message} of term 5");
        let expected = "a ScheduleElectionTimeout, since the node no longer leads (1.5)";
        check(timeout(&outputs).is_some(), &action, &outputs, expected);
    }
}
