//! The lesson's examples for the four parts: elections, log, snapshots and quorums.

use super::{append_request, vote_request};
use crate::{
    MembershipManager, RaftElection, RaftLog, RequestVoteResponse, Snapshot, SnapshotManager,
};

fn log_of(terms: &[u64]) -> RaftLog {
    let mut log = RaftLog::new();
    for &term in terms {
        log.append(term, Vec::new());
    }
    log
}

fn indexes(log: &RaftLog) -> Vec<u64> {
    log.entries.iter().map(|entry| entry.index).collect()
}

/// Section 1.4, hint 1.
#[test_kit::test]
fn a_later_term_beats_a_longer_log() {
    for (last, is_granted) in [((4, 1), false), ((2, 2), true)] {
        let mut voter = RaftElection::new(2, 3);
        voter.current_term = 2;
        voter.set_last_log(2, 2);
        assert_eq!(
            voter
                .handle_request_vote(&vote_request(3, 1, last))
                .vote_granted,
            is_granted,
            "the voter's log ends at (index, term) (2, 2), and the candidate's at {last:?}: the \
             terms are compared first"
        );
    }
}

/// Section 1.4, no hint.
#[test_kit::test]
fn a_vote_from_the_last_election_elects_no_leader() {
    let mut candidate = RaftElection::new(1, 3);
    candidate.start_election();
    candidate.start_election();
    let late = RequestVoteResponse {
        term: 1,
        vote_granted: true,
    };
    assert!(
        !candidate.handle_vote_response(2, &late),
        "a vote of term 1 should not win term 2, in which member 2 may vote for another candidate"
    );
}

/// Section 1.5, hint 2.
#[test_kit::test]
fn a_heartbeat_says_nothing_about_later_entries() {
    let mut log = log_of(&[1, 1, 1, 1]);
    let mut heartbeat = append_request(2, (1, 1), 0);
    heartbeat.leader_commit = 2;
    let response = log.handle_append_entries(&heartbeat, 2);
    assert_eq!(
        (response.success, response.match_index),
        (true, Some(1)),
        "a heartbeat after entry 1 should confirm index 1: the entries 2 to 4 may be an old \
         leader's"
    );
    assert_eq!(
        log.commit_index, 1,
        "only entry 1 should be committed: the leader may have another entry 2"
    );
}

/// Section 1.5, hint 1.
#[test_kit::test]
fn a_late_message_removes_nothing() {
    let mut log = log_of(&[1, 1, 1]);
    log.handle_append_entries(&append_request(1, (0, 0), 1), 1);
    assert_eq!(
        indexes(&log),
        [1, 2, 3],
        "a second copy of entry 1 conflicts with nothing, so all entries should stay"
    );
}

/// Section 1.7, hint 1.
#[test_kit::test]
fn the_log_goes_on_after_a_snapshot() {
    let mut log = log_of(&[1, 1, 2, 2, 2]);
    (log.commit_index, log.last_applied) = (3, 3);
    SnapshotManager::new(1).create_snapshot(&mut log, Vec::new());
    assert_eq!(
        indexes(&log),
        [4, 5],
        "the snapshot should replace the three applied entries, and no others"
    );
    assert_eq!(
        log.term_at(3),
        Some(2),
        "the log should still know the term of the snapshot's last entry"
    );
    assert_eq!(
        log.append(2, Vec::new()),
        6,
        "the entry after entry 5 should get index 6"
    );
}

/// Section 1.7, hint 2.
#[test_kit::test]
fn the_last_entry_of_a_snapshot_decides_what_stays() {
    for (terms, kept) in [([1, 1, 2, 2, 2], vec![4, 5]), ([1, 1, 1, 1, 1], vec![])] {
        let mut log = log_of(&terms);
        let snapshot = Snapshot {
            last_included_index: 3,
            last_included_term: 2,
            data: Vec::new(),
        };
        SnapshotManager::new(1).install(snapshot, &mut log);
        assert_eq!(
            indexes(&log),
            kept,
            "a log with the terms {terms:?} should keep its later entries exactly if it has the \
             snapshot's last one, entry 3 of term 2"
        );
    }
}

/// Section 1.9.
#[test_kit::test]
fn a_joint_quorum_needs_both_majorities() {
    let mut members = MembershipManager::new([1, 2, 3].into());
    members.change_to([1, 4, 5].into());
    for (votes, is_quorum) in [([1, 2, 3], false), ([1, 4, 5], false), ([1, 2, 4], true)] {
        assert_eq!(
            members.has_quorum(&votes.into()),
            is_quorum,
            "the votes {votes:?} should be a quorum exactly if they include two of 1, 2, 3 and two \
             of 1, 4, 5"
        );
    }
    assert_eq!(
        members.committed_index(&[(1, 9), (2, 6), (3, 5), (4, 9), (5, 8)].into()),
        6,
        "a majority of the new members has entry 9, but a majority of the old ones has only entry 6"
    );
}
