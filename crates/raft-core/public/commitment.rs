//! When a leader may call an entry committed.

use super::{answer, append, elect, leader, member, member_of};
use crate::{AppendEntriesRequest, RaftCore, RaftOutput};

/// The indexes of the entries that are applied.
fn applied(outputs: Vec<RaftOutput<String>>) -> Vec<u64> {
    let mut applied = Vec::new();
    for output in outputs {
        if let RaftOutput::ApplyCommands(entries) = output {
            applied.extend(entries.iter().map(|entry| entry.index));
        }
    }
    applied
}

/// The leader sends its entries, and `follower` confirms those up to `index`. Returns the indexes that are applied.
fn confirm(node: &mut RaftCore<String>, follower: u64, index: u64) -> Vec<u64> {
    node.on_heartbeat_timeout();
    let success = answer(node.current_term(), true, Some(index));
    applied(node.handle_append_entries_response(follower, success))
}

/// Section 1.9, hint 2.
#[test_kit::test]
fn an_old_entry_waits_for_a_new_one() {
    let mut node = member(1);
    node.handle_append_entries(append(1, &[1], 0));
    elect(&mut node, &[2]);
    confirm(&mut node, 2, 1);
    assert_eq!(
        node.commit_index(),
        0,
        "the leader of term 2 should not commit an entry of term 1 just because a majority holds it"
    );
    node.propose("cmd2".to_string());
    assert_eq!(
        confirm(&mut node, 2, 2),
        [1, 2],
        "a majority holds entry 2 of the leader's own term, so both entries should be applied, in order"
    );
}

/// Section 1.9, hint 2.
#[test_kit::test]
fn a_majority_of_copies_commits_in_a_cluster_of_any_size() {
    for size in (2..=7).chain([70]) {
        let mut node = member_of(size, 1);
        elect(&mut node, &Vec::from_iter(2..=size));
        node.propose("cmd1".to_string());
        for copies in 2..=size {
            let applied = [confirm(&mut node, copies, 1), confirm(&mut node, copies, 1)].concat();
            assert_eq!(
                (node.is_committed(1), applied.len()),
                (copies > size / 2, usize::from(copies == size / 2 + 1)),
                "{copies} of {size} members hold the entry, and each success arrives twice: the \
                 entry should be committed, and applied once, as soon as more than half hold it"
            );
        }
    }
}

/// Section 1.9, hint 4.
#[test_kit::test]
fn the_highest_index_that_a_majority_holds_is_committed() {
    let mut node = member_of(5, 1);
    elect(&mut node, &[2, 3]);
    for index in 1..=7 {
        node.propose(format!("cmd{index}"));
    }
    for (follower, index) in [(5, 2), (4, 3), (3, 5), (2, 7)] {
        confirm(&mut node, follower, index);
    }
    assert_eq!(
        node.commit_index(),
        5,
        "the logs of five members match up to 7, 7, 5, 3 and 2, so a majority holds entry 5"
    );
}

/// Section 1.9.
#[test_kit::test]
fn a_slow_success_confirms_no_newer_entry() {
    let mut node = leader();
    node.on_heartbeat_timeout();
    node.propose("cmd1".to_string());
    confirm(&mut node, 2, 0);
    assert_eq!(
        node.commit_index(),
        0,
        "a success with match 0 answers the earlier, empty heartbeat, so it should not commit entry 1"
    );
}

/// Section 1.9, hint 5.
#[test_kit::test]
fn a_success_counts_only_in_its_term() {
    let mut node = member_of(5, 1);
    elect(&mut node, &[2, 4]);
    for command in ["a", "b"] {
        node.propose(command.to_string());
    }
    confirm(&mut node, 2, 2);
    // Member 3 leads term 2 and replaces both entries. Then member 1 leads again, with another entry 2.
    node.handle_append_entries(append(2, &[2], 0));
    elect(&mut node, &[4, 5]);
    node.propose("c".to_string());
    confirm(&mut node, 4, 2);
    assert_eq!(
        node.commit_index(),
        0,
        "only two of five members hold entry 2 of term 3: what member 2 confirmed in term 1 should be forgotten"
    );
    node.handle_append_entries_response(2, answer(1, true, Some(2)));
    assert_eq!(
        node.commit_index(),
        0,
        "a late success of term 1 should not count in term 3: it confirms another entry 2"
    );
    assert_eq!(
        confirm(&mut node, 2, 2),
        [1, 2],
        "with a third copy in term 3, both entries should be applied"
    );
}

/// Section 1.9, hint 3.
#[test_kit::test]
fn a_follower_applies_each_entry_once() {
    let mut node = member(2);
    // The last entry of a message, its `leader_commit`, and what it commits. The third and the fourth message are late.
    for (last, leader_commit, expected) in [
        (3, 0, &[][..]),
        (3, 2, &[1, 2]),
        (2, 1, &[]),
        (1, 3, &[]),
        (4, 4, &[3, 4]),
    ] {
        let request = AppendEntriesRequest {
            leader_commit,
            ..append(1, &vec![1; last], 0)
        };
        let before = node.commit_index();
        assert_eq!(
            (
                applied(node.handle_append_entries(request).1),
                node.commit_index()
            ),
            (expected.to_vec(), before + expected.len() as u64),
            "at `commit_index` {before}, entries 1 to {last} arrive with `leader_commit` \
             {leader_commit}: only newly committed entries should be applied, and `commit_index` should never fall"
        );
    }
}

/// Section 1.9, hint 3.
#[test_kit::test]
fn one_call_applies_thousands_of_entries() {
    let mut node = member(1);
    node.handle_append_entries(append(1 << 32, &[1; 9_999], 0));
    elect(&mut node, &[2]);
    node.propose("last".to_string());
    assert_eq!(
        confirm(&mut node, 2, 10_000).len(),
        10_000,
        "the call that commits entry 10,000 should return it and all entries before it"
    );
}
