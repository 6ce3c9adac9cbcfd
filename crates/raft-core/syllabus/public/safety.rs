//! Checks the essential rules that forbid something, mostly in random runs.

use std::collections::BTreeMap;

use super::{Node, append, cluster::Cluster, node, success, vote};
use crate::RaftState::Leader;
use crate::{LogEntry, Term};

/// Section 1.2.
#[test_kit::test]
fn no_term_has_two_leaders() {
    let mut leaders = BTreeMap::new();
    test_kit::for_seeds(400, |run| {
        Cluster::play(run, false, |cluster| {
            for (&id, node) in cluster.nodes.iter().filter(|(_, it)| it.state() == Leader) {
                let term = node.current_term();
                let first = *leaders.entry((run.seed(), term)).or_insert(id);
                assert_eq!(id, first, "term {term} has two leaders (1.2)");
            }
        });
    });
    assert!(!leaders.is_empty(), "no run has elected a leader (1.2)");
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

/// Section 1.3.
#[test_kit::test]
fn logs_that_share_an_entry_are_equal_up_to_it() {
    let mut prefixes = BTreeMap::new();
    test_kit::for_seeds(200, |run| {
        Cluster::play(run, true, |cluster| {
            for (id, node) in &cluster.nodes {
                for (position, entry) in node.log().iter().enumerate() {
                    let prefix = &node.log()[..=position];
                    let key = (run.seed(), entry.index, entry.term);
                    let first = prefixes.entry(key).or_insert_with(|| prefix.to_vec());
                    assert_eq!(
                        prefix, *first,
                        "node {id}'s log and an earlier log must be equal up to {entry:?} (1.3)"
                    );
                }
            }
        });
    });
    assert!(!prefixes.is_empty(), "no run has appended an entry (1.3)");
}

/// Section 1.4.
#[test_kit::test]
fn a_committed_entry_is_never_lost_or_changed() {
    let mut has_committed = false;
    test_kit::for_seeds(1_000, |run| {
        let mut committed = Vec::new();
        Cluster::play(run, true, |cluster| {
            add_commits(cluster, &mut committed);
            check_commits(cluster, &committed);
        });
        has_committed |= !committed.is_empty();
    });
    assert!(has_committed, "no run has committed an entry (1.4)");
}

/// Section 1.4.
#[test_kit::test]
fn an_older_leaders_entries_count_for_nothing() {
    // Each leader gets the votes of 4 and 5, but its commands reach only one follower.
    let mut cluster = Cluster::new(5);
    let mut committed = Vec::new();
    for (id, commands, follower) in [(1, 2, 2), (3, 1, 1), (1, 1, 4)] {
        cluster.reachable = vec![4, 5];
        for _ in 0..3 {
            if cluster.node(id).state() != Leader {
                cluster.call(id, Node::on_election_timeout);
            }
        }
        cluster.reachable = vec![follower];
        let term = cluster.node(id).current_term();
        println!(
            "node {id} of 5 leads term {term}, and sends {commands} command(s) to node {follower}"
        );
        for _ in 0..commands {
            cluster.node(id).propose(format!("cmd of term {term}"));
        }
        let late = success(term.saturating_sub(1), Some(2));
        println!("  it also gets {late:?} from node 2");
        cluster.call(id, |it| it.handle_append_entries_response(2, late));
        cluster.replicate(id);
        add_commits(&cluster, &mut committed);
        check_commits(&cluster, &committed);
    }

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

/// An entry that some node has committed, with that node's term at the time.
type Commit = (LogEntry<String>, Term);

/// Extends `committed`, and checks that each node has committed and applied only its entries.
fn add_commits(cluster: &Cluster, committed: &mut Vec<Commit>) {
    for (id, node) in &cluster.nodes {
        let own = node.log().iter().take(node.commit_index() as usize);
        let new = own.clone().skip(committed.len());
        committed.extend(new.map(|entry| (entry.clone(), node.current_term())));
        for (entry, (expected, _)) in own.zip(committed.iter()) {
            assert_eq!(
                entry, expected,
                "node {id} has committed another entry than an earlier node (1.4)"
            );
        }
    }
    for (id, applied) in &cluster.applied {
        let expected = committed.iter().map(|(entry, _)| entry).take(applied.len());
        assert!(
            applied.iter().eq(expected),
            "node {id} has applied {applied:?}, expected committed entries, each once and in order (1.4)"
        );
    }
}

fn check_commits(cluster: &Cluster, committed: &[Commit]) {
    for (position, (entry, term)) in committed.iter().enumerate() {
        let mut holders = Vec::new();
        for (id, node) in &cluster.nodes {
            if node.log().get(position) == Some(entry) {
                holders.push(id);
            } else if node.state() == Leader && node.current_term() > *term {
                panic!(
                    "node {id} leads without {entry:?}, which was committed in term {term} (1.2)"
                );
            }
        }
        assert!(
            holders.len() > cluster.nodes.len() / 2,
            "{entry:?} is committed, but only the nodes {holders:?} hold it, expected a majority (1.4)"
        );
    }
}
