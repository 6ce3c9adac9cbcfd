//! Criterion "roles and terms" (§5.1, Figure 2 "Rules for Servers", Figure 4).

use std::collections::BTreeSet;

use super::members::{agree, agree_without_commands};
use super::observed::Topic;
use super::{
    Core, append, ask, candidate, check_eq, election_timers, entries, first_of, follower, leader,
    log_of, refusal, vote,
};
use crate::RaftState;

/// A follower, a candidate and a leader of term 3, with one entry each.
fn all_roles() -> [(&'static str, Core); 3] {
    [
        ("a follower", follower(1, 3, &[1], 3)),
        ("a candidate", candidate(1, 3, &[1], 3)),
        ("a leader", leader(1, 3, &[1], 3)),
    ]
}

/// Figure 2, All Servers: "If RPC request or response contains term T > currentTerm: set
/// currentTerm = T, convert to follower".
#[test]
fn a_newer_term_in_any_message_makes_a_follower() {
    type Message = (&'static str, fn(&mut Core));
    let messages: [Message; 4] = [
        ("a RequestVote", |node| {
            node.handle_request_vote(ask(5, 3, (0, 0)));
        }),
        ("the answer to a RequestVote", |node| {
            node.handle_request_vote_response(3, vote(5, false));
        }),
        ("an AppendEntries that it refuses", |node| {
            node.handle_append_entries(append(5, 3, (9, 4), vec![], 0));
        }),
        ("the answer to an AppendEntries", |node| {
            node.handle_append_entries_response(3, refusal(5, 1, None));
        }),
    ];
    for (message, deliver) in messages {
        for (role, mut node) in all_roles() {
            deliver(&mut node);
            check_eq(
                &format!("(state, current_term) of {role} of term 3 after {message} of term 5"),
                (node.state(), node.current_term()),
                (RaftState::Follower, 5),
                "A member that sees a newer term in any request or response must adopt that term \
                 and become a follower. (1.3)",
            );
        }
    }
}

#[test]
fn a_request_of_an_older_term_is_refused_and_changes_nothing() {
    for (role, mut node) in all_roles() {
        let before = (
            node.state(),
            node.current_term(),
            log_of(&node),
            node.commit_index(),
        );
        let (voted, _) = node.handle_request_vote(ask(2, 3, (9, 1)));
        let (appended, _) = node.handle_append_entries(append(2, 2, (1, 1), entries(2, &[2]), 1));
        check_eq(
            &format!("What {role} of term 3 answers to requests of term 2 (vote_granted, success)"),
            (voted.vote_granted, appended.success),
            (false, false),
            "A member must refuse every request of an older term. (1.3)",
        );
        check_eq(
            &format!(
                "(state, current_term, log, commit_index) of {role} of term 3 after requests of \
                 term 2"
            ),
            (
                node.state(),
                node.current_term(),
                log_of(&node),
                node.commit_index(),
            ),
            before,
            "A request of an older term must not change the member's state. (1.3)",
        );
    }
}

#[test]
fn the_greatest_id_is_an_id_like_any_other() {
    let rule = "Every `u64` is a valid member id. Do not give `u64::MAX` a special meaning. (1.3)";
    let mut voter = first_of(&[7, u64::MAX, 3]);
    let votes =
        [u64::MAX, 3].map(|id| voter.handle_request_vote(ask(1, id, (0, 0))).0.vote_granted);
    voter.handle_append_entries(append(1, u64::MAX, (0, 0), vec![], 0));
    check_eq(
        "vote_granted for members u64::MAX and 3 in term 1, and leader_id() after a heartbeat of \
         member u64::MAX",
        (votes, voter.leader_id()),
        ([true, false], Some(u64::MAX)),
        rule,
    );

    let win_an_election = |id| {
        let mut node = first_of(&[id, 7, 3]);
        let timeouts: BTreeSet<_> = (0..24)
            .flat_map(|_| election_timers(&node.on_election_timeout()))
            .collect();
        node.handle_request_vote_response(7, vote(24, true));
        (timeouts.len() >= 6, node.leader_id() == Some(id))
    };
    check_eq(
        "Whether member u64::MAX draws at least 6 different timeouts in 24 elections, and whether \
         leader_id() names it once it has won, compared with member 5",
        win_an_election(u64::MAX),
        win_an_election(5),
        rule,
    );
}

#[test]
fn roles_and_terms_agree_with_the_reference_while_logs_are_empty() {
    agree_without_commands("roles without commands", Topic::Roles);
}

#[test]
fn roles_and_terms_agree_with_the_reference() {
    agree("roles", Topic::Roles);
}
