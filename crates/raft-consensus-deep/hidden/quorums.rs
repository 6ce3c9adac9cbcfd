//! Criterion "quorums": during a change, votes and entries need a majority of both sets.

use std::collections::{HashMap, HashSet};

use testbed::{Random, check, check_eq};

use super::election_calls::election_calls;
use super::membership_calls::membership_calls;
use super::reference;
use crate::{MembershipManager, RaftElection, RaftState, RequestVoteResponse};

#[test]
fn configurations_agree_with_the_reference() {
    testbed::compare("configurations", 300, membership_calls, |calls| {
        let founders = || HashSet::from([1, 2, 3]);
        let mut expected = reference::MembershipManager::new(founders());
        testbed::lockstep(
            calls,
            &mut expected,
            &mut MembershipManager::new(founders()),
        )
    });
}

#[test]
fn elections_agree_with_the_reference_and_need_a_majority_of_each_configuration() {
    the_vote_that_completes_a_large_quorum_wins();
    testbed::compare(
        "elections_with_configurations",
        300,
        || election_calls(true),
        |calls| {
            let mut expected = reference::RaftElection::new(1, 3);
            testbed::lockstep(calls, &mut expected, &mut RaftElection::new(1, 3))
        },
    );
}

fn the_vote_that_completes_a_large_quorum_wins() {
    let mut joint = MembershipManager::new((0..600).collect());
    joint.change_to((100..700).collect());
    for (members, decisive) in [(None, 300), (Some(joint), 400)] {
        let mut candidate = RaftElection::new(0, 600);
        if let Some(members) = &members {
            candidate.set_members(members);
        }
        let vote = RequestVoteResponse {
            term: candidate.start_election().term,
            vote_granted: true,
        };
        let winning = (1..600).find(|from| candidate.handle_vote_response(*from, &vote));

        let change = if members.is_some() {
            ", during a change to 100..700"
        } else {
            ""
        };
        let action = format!(
            "the servers 0..600 vote for server 0 in turn{change}: the server whose vote wins the \
             election"
        );
        check_eq(
            &action,
            winning,
            Some(decisive),
            "A candidate wins with the vote that completes a majority of the members. During a \
             change, it needs a majority of both the old and the new members. (1.4, 1.9)",
        );
    }
}

struct Case<'a> {
    old: &'a [u64],
    /// The new members, which are empty if no change is in progress.
    new: &'a [u64],
    /// Each server with the last index that it has confirmed.
    matched: &'a [(u64, u64)],
    committed: u64,
}

/// These ids collide as bit positions. The test of the essential rule leaves this case out.
const UNUSUAL_IDS: Case<'static> = Case {
    old: &[0, 64, u64::MAX],
    new: &[],
    matched: &[(0, 7), (64, 9)],
    committed: 7,
};

const CASES: [Case<'static>; 8] = [
    Case {
        old: &[1],
        new: &[],
        matched: &[(1, 12)],
        committed: 12,
    },
    Case {
        old: &[1, 2],
        new: &[],
        matched: &[(1, 12), (2, 5)],
        committed: 5,
    },
    Case {
        old: &[1, 2, 3, 4],
        new: &[],
        matched: &[(1, 9), (2, 9), (3, 4)],
        committed: 4,
    },
    Case {
        old: &[1, 2, 3],
        new: &[],
        matched: &[(1, 9), (4, 9), (5, 9)],
        committed: 0,
    },
    Case {
        old: &[1],
        new: &[2],
        matched: &[(1, 13), (2, 100)],
        committed: 13,
    },
    Case {
        old: &[1, 2],
        new: &[2, 3],
        matched: &[(1, 30), (2, 40), (3, 20)],
        committed: 20,
    },
    Case {
        old: &[1, 2, 3],
        new: &[4, 5, 6],
        matched: &[(1, 9), (2, 9), (3, 9), (4, 9)],
        committed: 0,
    },
    Case {
        old: &[1, 2, 3],
        new: &[3, 4, 5],
        matched: &[(1, 8), (2, 7), (3, 6), (4, 5)],
        committed: 5,
    },
];

#[test]
fn an_index_is_committed_when_both_majorities_have_it() {
    for case in [UNUSUAL_IDS].into_iter().chain(CASES) {
        let Case {
            old,
            new,
            matched,
            committed,
        } = case;
        let members = configuration(old, new);
        let confirmed: HashMap<u64, u64> = matched.iter().copied().collect();
        let action = format!(
            "committed_index() with the members {old:?}, the new members {new:?} and the confirmed \
             indexes {matched:?}"
        );
        let rule = "`committed_index` is the last index that a majority of the members has. During \
            a change, a majority of the new members must have it too. (1.9)";
        check_eq(
            &action,
            members.committed_index(&confirmed),
            committed,
            rule,
        );
    }
}

#[test]
fn nothing_is_decided_without_a_quorum() {
    half_of_the_votes_elect_no_leader();
    for case in CASES {
        a_minority_decides_nothing(case);
    }
    let mut random = Random::of("minorities");
    for _ in 0..100 {
        a_random_minority_decides_nothing(&mut random);
    }
}

/// Draws the members from the servers 1 to 7, and an index that each server has confirmed.
fn a_random_minority_decides_nothing(random: &mut Random) {
    let mut subset = || -> Vec<u64> { (1..=7).filter(|_| random.below(3) > 0).collect() };
    let old = subset();
    let mut new = subset();
    if old.is_empty() {
        return;
    }
    if new == old || random.below(3) == 0 {
        new.clear();
    }
    let matched: Vec<_> = (1..=7).map(|id| (id, random.below(5) as u64)).collect();

    let held_by_majority = |members: &[u64]| {
        let mut indexes: Vec<_> = members
            .iter()
            .map(|&id| matched[id as usize - 1].1)
            .collect();
        indexes.sort_unstable();
        indexes.into_iter().rev().nth(members.len() / 2)
    };
    let held = [&old, &new].map(|members| held_by_majority(members));
    a_minority_decides_nothing(Case {
        old: &old,
        new: &new,
        matched: &matched,
        committed: held.into_iter().flatten().min().unwrap_or(0),
    });
}

fn half_of_the_votes_elect_no_leader() {
    for size in [2, 3, 4, 5, 6, 600] {
        let voters = size as u64 / 2;
        let mut candidate = RaftElection::new(1, size);
        let vote = RequestVoteResponse {
            term: candidate.start_election().term,
            vote_granted: true,
        };
        for from in (2..=voters).chain(2..=voters) {
            candidate.handle_vote_response(from, &vote);
        }
        let action = format!(
            "the role of a candidate in a cluster of {size} with the votes of {voters} members, \
             which arrive twice"
        );
        let rule = "A candidate needs the votes of more than half of the members. A vote counts \
            once, however often it arrives. (1.4)";
        check_eq(&action, candidate.state, RaftState::Candidate, rule);
    }
}

fn a_minority_decides_nothing(case: Case<'_>) {
    let Case {
        old,
        new,
        matched,
        committed,
    } = case;
    let members = configuration(old, new);
    let sets = format!("the members {old:?} and the new members {new:?}");
    let index = members.committed_index(&matched.iter().copied().collect());
    let action = format!("committed_index() with {sets}, and the confirmed indexes {matched:?}");
    let expected = format!("at most {committed}, because no quorum has a later index (1.9)");
    check(index <= committed, &action, &index, &expected);

    // The servers that are beyond the committed index cannot be a quorum.
    let ahead = matched.iter().filter(|&&(_, index)| index > committed);
    let votes: HashSet<_> = ahead.map(|&(id, _)| id).collect();
    let action = format!("has_quorum({votes:?}) with {sets}");
    let rule = "A quorum needs a majority of the current members and, during a change, also a \
        majority of the new members. (1.9)";
    check_eq(&action, members.has_quorum(&votes), false, rule);
}

fn configuration(old: &[u64], new: &[u64]) -> MembershipManager {
    let mut members = MembershipManager::new(old.iter().copied().collect());
    if !new.is_empty() {
        members.change_to(new.iter().copied().collect());
    }
    members
}
