//! How a command is replicated.

use std::collections::BTreeSet;

use super::{answer, append, elect, leader, member, terms, vote};
use crate::{AppendEntriesRequest, AppendEntriesResponse, LogEntry, RaftCore, RaftOutput};

/// Section 1.8, hint 4.
#[test_kit::test]
fn the_next_heartbeat_carries_what_was_proposed() {
    let mut node = leader();
    node.propose("cmd1".to_string());
    node.propose("cmd2".to_string());
    let mut sent = BTreeSet::new();
    for output in node.on_heartbeat_timeout() {
        if let RaftOutput::SendAppendEntries { target, request } = output {
            sent.extend(request.entries.iter().map(|entry| (target, entry.index)));
        }
    }
    assert_eq!(
        sent,
        BTreeSet::from([(2, 1), (2, 2), (3, 1), (3, 2)]),
        "the heartbeat should send both proposed entries to each of the two other members, as (target, index)"
    );
}

/// Section 1.7, hint 2.
#[test_kit::test]
fn a_follower_takes_over_entries_and_says_how_far_it_agrees() {
    let mut node = member(2);
    let entry = |index, command: &str| LogEntry {
        term: 1,
        index,
        command: command.to_string(),
    };
    let request = AppendEntriesRequest {
        term: 1,
        leader_id: 1,
        prev_log_index: 0,
        prev_log_term: 0,
        entries: vec![entry(1, "cmd1"), entry(2, "cmd2")],
        leader_commit: 1,
    };
    let (response, _) = node.handle_append_entries(request);
    assert!(
        response.success,
        "the follower should accept entries after index 0, which all logs share; got {response:?}"
    );
    assert_eq!(
        response.conflict_index,
        Some(2),
        "a success should name the match in `conflict_index`: `prev_log_index` plus the number of \
         entries"
    );
    assert_eq!(
        node.log(),
        [entry(1, "cmd1"), entry(2, "cmd2")],
        "the follower's log should have both entries of the request, in order"
    );
    assert_eq!(
        node.commit_index(),
        1,
        "the follower should commit up to the smaller of `leader_commit` and the match"
    );
}

/// Section 1.7, hint 3.
#[test_kit::test]
fn the_previous_entry_must_match() {
    for (log, reason) in [
        (
            &[1, 2, 2][..],
            "its entry 2 is of term 1, and `prev_log_term` is 2",
        ),
        (
            &[1, 1, 1, 1, 2],
            "its log ends with entry 3, and `prev_log_index` is 4",
        ),
    ] {
        let mut node = member(2);
        node.handle_append_entries(append(1, &[1, 1, 1], 0));
        let request = AppendEntriesRequest {
            leader_commit: 3,
            ..append(2, log, log.len() - 1)
        };
        let (response, _) = node.handle_append_entries(request);
        assert_eq!(
            (
                response.success,
                terms(&node).contains(&2),
                node.commit_index()
            ),
            (false, false, 0),
            "the follower should refuse, add nothing and commit nothing: {reason}"
        );
    }
}

/// Section 1.7, hint 3.
#[test_kit::test]
fn an_empty_heartbeat_must_match_too() {
    for (log, reason) in [
        (
            &[1, 2][..],
            "its entry 2 is of term 1, and `prev_log_term` is 2",
        ),
        (
            &[1, 1, 1, 2],
            "its log ends with entry 3, and `prev_log_index` is 4",
        ),
    ] {
        let mut node = member(2);
        node.handle_append_entries(append(1, &[1, 1, 1], 0));
        let (response, _) = node.handle_append_entries(append(2, log, log.len()));
        assert!(
            !response.success,
            "the follower should refuse this AppendEntries, although it has no entries: {reason}"
        );
    }
}

/// Section 1.3, hint 1.
#[test_kit::test]
fn a_leader_of_an_older_term_is_refused() {
    let mut node = member(2);
    node.handle_append_entries(append(2, &[2], 0));
    let (response, _) = node.handle_append_entries(append(1, &[1], 0));
    assert_eq!(
        (response.success, response.term, terms(&node)),
        (false, 2, vec![2]),
        "a member of term 2 should refuse an entry of the leader of term 1, answer with term 2, and keep its log"
    );
}

/// Section 1.7, hint 1.
#[test_kit::test]
fn only_a_conflict_removes_entries() {
    let mut node = member(2);
    node.handle_append_entries(append(1, &[1, 1, 1], 0));
    node.handle_append_entries(append(1, &[1], 0));
    assert_eq!(
        terms(&node),
        [1, 1, 1],
        "a late message with only entry 1 should remove nothing; the logs are shown as terms"
    );
    node.handle_append_entries(append(2, &[1, 2], 1));
    assert_eq!(
        terms(&node),
        [1, 2],
        "the new leader's entry 2 should replace the old one and all after it; the logs are shown as terms"
    );
}

/// Section 1.7, hint 2.
#[test_kit::test]
fn leftovers_are_neither_confirmed_nor_committed() {
    let mut node = member(2);
    node.handle_append_entries(append(1, &[1, 1, 1], 0));
    let heartbeat = AppendEntriesRequest {
        leader_commit: 2,
        ..append(2, &[1], 1)
    };
    let (response, _) = node.handle_append_entries(heartbeat);
    assert_eq!(
        response.conflict_index,
        Some(1),
        "a heartbeat after entry 1 should confirm only entry 1: the rest may be left over from the old leader"
    );
    assert_eq!(
        node.commit_index(),
        1,
        "the follower should commit only up to the match: the leader may have committed a different entry 2"
    );
}

/// Section 1.8, hint 3.
#[test_kit::test]
fn a_follower_turns_clients_away() {
    let (mut candidate, mut deposed) = (member(1), leader());
    candidate.on_election_timeout();
    deposed.handle_append_entries(append(2, &[], 0));
    for (role, mut node) in [
        ("a follower", member(1)),
        ("a candidate", candidate),
        ("a deposed leader", deposed),
    ] {
        assert_eq!(
            (node.propose("cmd1".to_string()), node.log().len()),
            (None, 0),
            "`propose` at {role} should return `None`, and leave the log empty"
        );
    }
}

/// Carries the messages of member 1 to member 2 and the answers back, for ten round trips. Returns the answers.
fn exchange(
    node: &mut RaftCore<String>,
    follower: &mut RaftCore<String>,
    mut outputs: Vec<RaftOutput<String>>,
) -> Vec<AppendEntriesResponse> {
    let mut answers = Vec::new();
    for _round_trip in 0..10 {
        for output in std::mem::take(&mut outputs) {
            if let RaftOutput::SendAppendEntries { target: 2, request } = output {
                let (response, _) = follower.handle_append_entries(request);
                answers.push(response.clone());
                outputs.extend(node.handle_append_entries_response(2, response));
            }
        }
    }
    answers
}

/// Section 1.8.
#[test_kit::test]
fn a_new_leader_repairs_any_log() {
    for log in [
        &[][..],
        &[1],
        &[1, 1, 1, 1, 1],
        &[2, 2],
        &[1, 1, 2, 2, 2],
        &[1, 1, 3, 4],
    ] {
        let (mut node, mut follower) = (member(1), member(2));
        node.handle_append_entries(append(5, &[1, 1, 3, 3], 0));
        follower.handle_append_entries(append(4, log, 0));
        node.on_election_timeout();
        let mut outputs = node.handle_request_vote_response(3, vote(6));
        node.propose("cmd5".to_string());
        outputs.extend(node.on_heartbeat_timeout());
        let answers = exchange(&mut node, &mut follower, outputs);
        assert_eq!(
            terms(&follower),
            [1, 1, 3, 3, 6],
            "a follower with the log {log:?} should get the leader's without another heartbeat: \
             after a refusal, the leader sends again at once"
        );

        for late in answers.into_iter().rev() {
            node.handle_append_entries_response(2, late);
        }
        node.propose("cmd6".to_string());
        let outputs = node.on_heartbeat_timeout();
        exchange(&mut node, &mut follower, outputs);
        assert_eq!(
            terms(&follower),
            [1, 1, 3, 3, 6, 6],
            "the next heartbeat should carry a new entry, although all answers about the log {log:?} have arrived a second time"
        );
    }
}

/// Section 1.8, hint 2.
#[test_kit::test]
fn a_refusal_skips_a_thousand_missing_entries() {
    let (mut node, mut follower) = (member(1), member(2));
    node.handle_append_entries(append(1, &[1; 1_000], 0));
    elect(&mut node, &[3]);
    let outputs = node.on_heartbeat_timeout();
    exchange(&mut node, &mut follower, outputs);
    assert_eq!(
        follower.log().len(),
        1_000,
        "a follower that is 1,000 entries behind should have them all within ten round trips, \
         because its refusal says where to try next"
    );
}

/// Section 1.8, hint 1.
#[test_kit::test]
fn a_lost_entry_is_sent_again_after_a_late_success() {
    let (mut node, mut follower) = (member(1), member(2));
    node.handle_append_entries(append(1, &[1; 6], 0));
    follower.handle_append_entries(append(1, &[1; 6], 0));
    elect(&mut node, &[3]);
    let heartbeat = node.on_heartbeat_timeout();
    node.propose("cmd7".to_string());
    node.on_heartbeat_timeout(); // This message is lost.
    exchange(&mut node, &mut follower, heartbeat);
    let outputs = node.on_heartbeat_timeout();
    exchange(&mut node, &mut follower, outputs);
    assert_eq!(
        follower.log().len(),
        7,
        "entry 7 was lost, and the success for the heartbeat before it confirms only entry 6, so \
         the leader should send entry 7 again"
    );
}

/// Section 1.8, hint 1.
#[test_kit::test]
fn a_refusal_without_an_index_changes_nothing() {
    // Member 1 has led term 1 and leads term 3. Member 2 refuses a heartbeat of term 1 that arrives only now.
    let (mut node, mut follower) = (leader(), member(2));
    node.handle_append_entries(append(2, &[2], 0));
    elect(&mut node, &[2]);
    node.handle_append_entries_response(2, answer(3, false, None));
    let outputs = node.on_heartbeat_timeout();
    exchange(&mut node, &mut follower, outputs);
    assert_eq!(
        terms(&follower),
        [2],
        "after a refusal of its own term whose `conflict_index` is `None`, the leader should replicate its log as before"
    );
}
