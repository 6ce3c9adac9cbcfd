//! Criterion "snapshots": a snapshot and the remaining entries together stand for the whole log.

use testbed::check_eq;

use super::changes::led_by_1;
use super::elections::granted;
use super::log_calls::{log_calls, logs_differ};
use super::rules::{Broken, expect_ok};
use super::steering::Cluster;
use crate::{Disk, Effect, Message, RaftLog, RaftMember, RequestVote, Snapshot, SnapshotManager};

#[test]
fn logs_with_snapshots_agree_with_the_reference() {
    testbed::compare("snapshots", 700, || log_calls(true), logs_differ);
}

const COMMANDS: usize = 100;

/// Gives a sole member `COMMANDS` commands, with a snapshot after `point` of them. Returns the
/// commands that it has after a restart.
fn replay(point: usize) -> Result<Vec<u32>, Broken> {
    let mut cluster = Cluster::new(&[1], &[]);
    cluster.run_until(&[1], "a leader", |cluster| cluster.leader(&[1]).is_some())?;
    for _ in 0..point {
        cluster.propose(1)?;
    }
    cluster.take_snapshot(1)?;
    for _ in point..COMMANDS {
        cluster.propose(1)?;
    }

    cluster.restart(1);
    let is_complete = |cluster: &Cluster| cluster.node(1).machine.len() >= COMMANDS;
    cluster.run_until(&[1], "all 100 commands again", is_complete)?;
    Ok(cluster.node(1).machine.clone())
}

#[test]
fn a_snapshot_at_any_point_and_the_rest_of_the_log_are_the_whole_log() {
    let expected: Vec<u32> = (1..=COMMANDS as u32).collect();
    for point in [0, 1, 2, 50, COMMANDS - 1, COMMANDS] {
        let action = format!(
            "the commands of a member that took a snapshot after {point} of {COMMANDS}, and then \
             restarted"
        );
        let rule = "After a restart, the snapshot and the entries after it must together give \
            every command exactly once, in order. (1.7)";
        match replay(point) {
            Ok(machine) => check_eq(&action, machine, expected.clone(), rule),
            Err((_, message)) => panic!(
                "the only member of a cluster takes a snapshot after {point} of {COMMANDS} \
                 commands, and restarts after the last one: {message}"
            ),
        }
    }
}

#[test]
fn entries_stay_behind_an_installed_snapshot_only_if_they_continue_it() {
    // The follower has entries of term 1 up to index 4, of which none is known to be committed.
    for (term, stay) in [(1, 2), (2, 0)] {
        let mut log = RaftLog::new();
        for _ in 0..4 {
            log.append(1, Vec::new());
        }
        let snapshot = Snapshot {
            last_included_index: 2,
            last_included_term: term,
            data: Vec::new(),
        };
        SnapshotManager::new(1).install(snapshot, &mut log);
        let action = format!(
            "the number of entries in a log with 4 entries of term 1, after a snapshot up to index \
             2, whose last entry is of term {term}"
        );
        let rule = "The entries after an installed snapshot stay if the log has the snapshot's \
            last entry, with the same term. Otherwise all entries are removed. (1.7)";
        check_eq(&action, log.entries.len(), stay, rule);
    }
}

const END_OF_SNAPSHOT: &str = "If a log has no entries after its snapshot, its last index and last \
    term are those of the snapshot. Both voters and candidates must use that index and term in an \
    election. (1.7)";

/// Server 1 of 3 has restarted. Its snapshot ends at index 6, with an entry of term 2, and there
/// are no entries after it.
fn without_entries() -> RaftMember {
    let snapshot = Snapshot {
        last_included_index: 6,
        last_included_term: 2,
        data: Vec::new(),
    };
    let mut disk = Disk::new([1, 2, 3].into());
    disk.current_term = 2;
    disk.snapshot = Some(snapshot);
    RaftMember::start(1, disk)
}

#[test]
fn a_voter_without_entries_compares_the_end_of_its_snapshot() {
    for (last_log_index, expected) in [(5, false), (6, true)] {
        let request = Message::RequestVote(RequestVote {
            term: 3,
            candidate_id: 2,
            last_log_index,
            last_log_term: 2,
        });
        let effects = without_entries().receive(2, request);
        let action = format!(
            "vote_granted of a voter whose log is a snapshot up to index 6, for a candidate with \
             {last_log_index} entries of the same last term"
        );
        let action = testbed::no_progress_if(expected, action);
        let is_granted = granted(&effects) == Some(true);
        check_eq(&action, is_granted, expected, END_OF_SNAPSHOT);
    }
}

#[test]
fn a_candidate_without_entries_shows_the_end_of_its_snapshot() {
    let mut candidate = without_entries();
    let effects = (0..100).flat_map(|_| candidate.tick());
    let mut ends = effects.filter_map(|effect| match effect {
        Effect::Send {
            message: Message::RequestVote(request),
            ..
        } => Some((request.last_log_index, request.last_log_term)),
        _ => None,
    });

    let action = "last_log_index and last_log_term of a candidate whose log is a snapshot up to \
        index 6, of term 2";
    check_eq(action, ends.next(), Some((6, 2)), END_OF_SNAPSHOT);
}

#[test]
fn a_snapshot_is_taken_whenever_last_applied_has_grown() {
    let mut cluster = expect_ok(led_by_1());
    for id in [1, 2] {
        let first = expect_ok(cluster.take_snapshot(id));
        let second = expect_ok(cluster.take_snapshot(id));
        let action = format!(
            "server {id} has applied only the empty entry: whether two calls of take_snapshot have \
             effects"
        );
        check_eq(
            &action,
            [first, second],
            [true, false],
            "`take_snapshot` makes a snapshot only if `last_applied` has grown since the previous \
             one. An entry without a command also advances `last_applied`. (1.8)",
        );
    }
}
