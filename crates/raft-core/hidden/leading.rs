//! Criterion "leading" (§5.3): how the leader makes the followers' logs match its own.

use super::members::agree;
use super::observed::Topic;
use super::{appends, ask, candidate, check_eq, command, follower, leader, log_of, replicate};

#[test]
fn only_a_leader_takes_proposals() {
    let mut deposed = leader(1, 3, &[1], 2);
    deposed.handle_request_vote(ask(3, 2, (1, 1)));
    for (role, mut node) in [
        ("a deposed leader", deposed),
        ("a follower", follower(1, 3, &[1], 2)),
        ("a candidate", candidate(1, 3, &[1], 2)),
    ] {
        check_eq(
            &format!(
                "What a proposal to {role} with the log [1] returns, and the length of its log"
            ),
            (node.propose(7), node.log().len()),
            (None, 1),
            "Only the leader accepts commands. On any other member, `propose` returns `None` and \
             leaves the log unchanged. (1.8)",
        );
    }
}

/// Figure 7: "When the leader at the top comes to power, it is possible that any of scenarios
/// (a-f) could occur in follower logs".
#[test]
fn every_follower_of_figure_7_comes_to_the_leaders_log() {
    let figure: [&[u64]; 6] = [
        &[1, 1, 1, 4, 4, 5, 5, 6, 6],
        &[1, 1, 1, 4],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
        &[1, 1, 1, 4, 4, 4, 4],
        &[1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
    ];
    let mut node = leader(1, 7, &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6], 8);
    node.propose(command(8, 11));
    let first = node.on_heartbeat_timeout();
    for (id, log) in (2..).zip(figure) {
        let mut other = follower(id, 7, log, 7);
        replicate(&mut node, &mut other, id, first.clone());
        check_eq(
            &format!(
                "The log of a follower that began with {log:?}, after one heartbeat and what \
                 follows from it"
            ),
            log_of(&other),
            log_of(&node),
            "After each refusal, the leader must at once send earlier entries. It repeats this \
             until the follower's log equals the leader's. (1.8)",
        );
    }
}

#[test]
fn a_long_conflict_takes_a_round_trip_per_term_and_not_per_entry() {
    each_refusal_skips_a_whole_term();
    one_heartbeat_carries_the_whole_backlog();
}

fn each_refusal_skips_a_whole_term() {
    // Three terms of forty entries each, which no other member has, after one common entry.
    let of_terms = |own: [u64; 3]| [vec![1], own.map(|term| vec![term; 40]).concat()].concat();
    let mut node = leader(1, 3, &of_terms([5, 7, 9]), 10);
    let mut other = follower(2, 3, &of_terms([2, 3, 4]), 4);
    let first = node.on_heartbeat_timeout();
    let refusals = replicate(&mut node, &mut other, 2, first);
    testbed::check(
        refusals <= 8,
        "The round trips with a refusal for a follower with 40 entries of each of the terms 2, 3 \
         and 4, where the leader has the terms 5, 7 and 9",
        &refusals,
        "at most 8, because each refusal takes the follower's next index back past a whole term \
         (1.8)",
    );
    check_eq(
        "Whether the follower's log equals the leader's at the end",
        log_of(&other) == log_of(&node),
        true,
        "The leader must keep sending earlier entries until the follower has replaced all its \
         conflicting entries with the leader's. (1.7, 1.8)",
    );
}

fn one_heartbeat_carries_the_whole_backlog() {
    let many = testbed::MANY as u64;
    let mut node = leader(1, 3, &[], 1);
    for _ in 0..300 {
        node.on_heartbeat_timeout();
    }
    let last = (0..many).map(|_| node.propose(7)).fold(None, Option::max);
    let sent = appends(&node.on_heartbeat_timeout())
        .into_iter()
        .filter(|(to, _)| *to == 3);
    let end = sent
        .map(|(_, request)| request.prev_log_index + request.entries.len() as u64)
        .max();
    check_eq(
        &format!(
            "The last index of {many} equal proposals after 300 unanswered heartbeats, and the \
             last one in the next heartbeat"
        ),
        (last, end),
        (Some(many), Some(many)),
        "The leader appends every proposed command, even if it equals an earlier command. A \
         heartbeat carries all entries from the follower's next index onward. (1.8)",
    );
}

#[test]
fn leaders_agree_with_the_reference() {
    agree("leading", Topic::Leading);
}
