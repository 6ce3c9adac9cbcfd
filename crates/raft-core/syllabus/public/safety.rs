use std::collections::BTreeMap;

use super::{cluster::Cluster, node, vote};
use crate::RaftState::Leader;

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
