//! Criterion "commitment" (§5.3, §5.4.2, Figure 2 "Leaders", Figure 8).

use std::collections::BTreeSet;

use super::driver::{self, Rule};
use super::members::agree;
use super::model::Cluster;
use super::observed::Topic;
use super::{
    Core, append, appends, applied, ask, check_eq, command, entries, follower, in_setup, leader,
    log_of, matches_up_to, no_progress, no_progress_if, refusal, rules, vote,
};

const THREE_OF_FIVE: &str = "The leader commits an entry of its own term as soon as a majority \
                             holds it, and 3 of 5 members are a majority. (1.9)";

#[test]
fn an_entry_is_committed_when_a_majority_holds_it() {
    for size in (2..=7).chain([70]) {
        let needed = size / 2 + 1;
        let mut node = leader(1, size, &[], 1);
        node.propose(command(1, 1));
        node.on_heartbeat_timeout();
        for holders in 2..=size {
            node.handle_append_entries_response(holders, matches_up_to(1, 1));
            // Committing only at the next heartbeat is late, but breaks no essential rule.
            node.on_heartbeat_timeout();
            check_eq(
                &no_progress_if(
                    holders >= needed,
                    format!(
                        "commit_index with entry 1 on {holders} of {size} members, the leader \
                         included"
                    ),
                ),
                node.commit_index(),
                u64::from(holders >= needed),
                &format!(
                    "The leader commits an entry of its own term as soon as a majority holds it. \
                     A majority of {size} is {needed}. (1.9)"
                ),
            );
        }
    }
}

/// The network delays and repeats answers, so a success need not refer to the last message sent.
#[test]
fn an_answer_counts_for_what_it_confirms_and_not_for_what_was_sent() {
    repeated_and_outdated_answers_confirm_nothing_new();
    a_refusal_confirms_nothing();
}

fn repeated_and_outdated_answers_confirm_nothing_new() {
    let mut node = leader(1, 5, &[], 2);
    node.propose(command(2, 1));
    node.on_heartbeat_timeout();
    for _ in 0..3 {
        for from in [2, 3] {
            node.handle_append_entries_response(from, matches_up_to(2, 0));
        }
    }
    check_eq(
        "commit_index after members 2 and 3 of 5 answered the first, empty heartbeat three times \
         each",
        node.commit_index(),
        0,
        "The leader may count only the entries that an answer confirms. These answers confirm no \
         entries, and the message that carried entry 1 may have been lost. (1.9)",
    );

    for _ in 0..3 {
        node.handle_append_entries_response(4, matches_up_to(2, 1));
    }
    check_eq(
        "commit_index after member 4 confirmed entry 1 three times",
        node.commit_index(),
        0,
        "A member counts once, however often its answer arrives. Only member 4 and the leader \
         hold the entry, and 2 of 5 members are not a majority. (1.9)",
    );

    node.handle_append_entries_response(5, matches_up_to(1, 1));
    check_eq(
        "commit_index of a leader of term 2 after a late success that member 5 sent in term 1",
        node.commit_index(),
        0,
        "The leader must ignore an answer from an older term, because the entry that it confirms \
         may have been overwritten since. (1.3, 1.9)",
    );

    // A leader that never commits must not pass.
    node.handle_append_entries_response(5, matches_up_to(2, 1));
    node.on_heartbeat_timeout();
    check_eq(
        &no_progress("commit_index of a leader of 5 after members 4 and 5 confirmed its entry 1"),
        node.commit_index(),
        1,
        THREE_OF_FIVE,
    );
}

fn a_refusal_confirms_nothing() {
    let mut node = leader(1, 3, &[1, 1], 3);
    node.propose(command(3, 3));
    node.on_heartbeat_timeout();
    node.handle_append_entries_response(2, refusal(3, 2, None));
    node.handle_append_entries_response(3, matches_up_to(3, 2));
    check_eq(
        "Whether a leader with the log [1, 1, 3] has committed entry 3 after a refusal, and a \
         success with match 2",
        node.commit_index() >= 3,
        false,
        "The leader may commit entry 3 only after a majority has confirmed it. A refusal confirms \
         nothing, and a success with `conflict_index` 2 confirms only the entries up to 2. (1.9)",
    );
}

#[test]
fn a_late_success_does_not_lower_the_match() {
    let mut node = leader(1, 5, &[], 1);
    for index in 1..=2 {
        node.propose(command(1, index));
        node.on_heartbeat_timeout();
    }
    for (from, index) in [(2, 2), (2, 1), (3, 2)] {
        node.handle_append_entries_response(from, matches_up_to(1, index));
    }
    check_eq(
        "commit_index of a leader of 5 after member 2 confirmed entry 2 and then, late, entry 1, \
         and member 3 confirmed entry 2",
        node.commit_index(),
        2,
        "A late response must not make the leader forget that a follower has confirmed a later \
         entry. Here 3 of 5 members have confirmed entry 2, so entry 2 is committed. (1.8)",
    );
}

/// What a follower held in one term may have been overwritten by the leader of the next.
#[test]
fn a_leader_that_is_elected_again_knows_no_match() {
    let mut node = leader(1, 5, &[], 1);
    for index in 1..=3 {
        node.propose(command(1, index));
    }
    node.on_heartbeat_timeout();
    node.handle_append_entries_response(2, matches_up_to(1, 3));

    // Member 5 overwrites those entries in term 2, and member 1 then wins term 3.
    node.handle_append_entries(append(2, 5, (0, 0), entries(1, &[2]), 0));
    node.on_election_timeout();
    for voter in [3, 4] {
        node.handle_request_vote_response(voter, vote(3, true));
    }
    for index in 2..=3 {
        node.propose(command(3, index));
    }
    node.on_heartbeat_timeout();
    node.handle_append_entries_response(3, matches_up_to(3, 3));
    check_eq(
        "commit_index of a leader of 5 in term 3, after member 3 confirmed entry 3 in this term, \
         and member 2 confirmed an earlier entry 3 in term 1",
        node.commit_index(),
        0,
        "A newly elected leader must forget what followers confirmed in earlier terms. Only 2 of \
         5 members are known to hold the new entry 3. (1.8, 1.9)",
    );
    node.handle_append_entries_response(2, matches_up_to(3, 3));
    node.on_heartbeat_timeout();
    check_eq(
        &no_progress(
            "commit_index of a leader of 5 after members 2 and 3 confirmed its entry 3 in its \
             term 3",
        ),
        node.commit_index(),
        3,
        THREE_OF_FIVE,
    );
}

/// Plays Figure 8 up to (c), and returns the members in order of id. Member 1 leads term 4. At
/// index 2, members 1, 2 and 3 hold an entry of term 2, while member 5 holds one of term 3.
fn figure_8_c() -> Vec<Core> {
    // (a) Member 1 leads term 2 and replicates entry 2 to member 2 alone.
    let mut nodes: Vec<Core> = (2..=5).map(|id| follower(id, 5, &[1], 1)).collect();
    nodes.insert(0, leader(1, 5, &[1], 2));
    for node in &mut nodes[1..] {
        node.handle_request_vote(ask(2, 1, (1, 1)));
    }
    nodes[0].propose(command(2, 2));
    bring_up_to_date(&mut nodes, 1, &[2]);
    // (b) Member 5 is elected in term 3 by 3 and 4, and takes another command at 2.
    elect(&mut nodes, 5, &[3, 4]);
    nodes[0].handle_append_entries(append(3, 5, (0, 0), vec![], 0));
    nodes[4].propose(command(3, 2));
    // (c) Member 1 is elected in term 4, and continues to replicate its old entry.
    elect(&mut nodes, 1, &[2, 3]);
    bring_up_to_date(&mut nodes, 1, &[2, 3]);
    nodes
}

/// Member `id` starts an election, and its requests reach `voters`.
fn elect(nodes: &mut [Core], id: usize, voters: &[usize]) {
    nodes[id - 1].on_election_timeout();
    let term = nodes[id - 1].current_term();
    let last = nodes[id - 1]
        .log()
        .last()
        .map_or((0, 0), |entry| (entry.index, entry.term));
    for &voter in voters {
        let (response, _) = nodes[voter - 1].handle_request_vote(ask(term, id as u64, last));
        nodes[id - 1].handle_request_vote_response(voter as u64, response);
    }
}

/// The leader `id` replicates its log, but reaches only `others`.
fn bring_up_to_date(nodes: &mut [Core], id: usize, others: &[usize]) {
    for &other in others {
        catch_up(nodes, id, other);
    }
}

/// Carries messages between the leader `id` and member `other`, with a heartbeat whenever they fall
/// silent, for as long as the leader sends something new. It may take steps of any size.
///
/// Returns the commands that the leader and the follower have applied meanwhile.
fn catch_up(nodes: &mut [Core], id: usize, other: usize) -> (Vec<u32>, Vec<u32>) {
    const MAX_IDLE_ROUNDS: u32 = 12;

    let pair = nodes.get_disjoint_mut([id - 1, other - 1]);
    let [leader, follower] = pair.expect("a leader is not its own follower");
    let mut leader_applied = Vec::new();
    let mut follower_applied = Vec::new();
    let mut outputs = Vec::new();
    let mut seen = BTreeSet::new();
    let mut idle_rounds = 0;
    while idle_rounds < MAX_IDLE_ROUNDS && follower.commit_index() < leader.log().len() as u64 {
        idle_rounds += 1;
        let mut sent = appends(&outputs);
        sent.retain(|(to, _)| *to == other as u64);
        outputs = if sent.is_empty() {
            leader.on_heartbeat_timeout()
        } else {
            Vec::new()
        };
        for (to, request) in sent {
            if seen.insert((request.prev_log_index, request.leader_commit)) {
                idle_rounds = 0;
            }
            let (response, effects) = follower.handle_append_entries(request);
            follower_applied.extend(applied(&effects));
            outputs.extend(leader.handle_append_entries_response(to, response));
        }
        leader_applied.extend(applied(&outputs));
    }
    (leader_applied, follower_applied)
}

#[test]
fn an_entry_of_an_older_term_is_not_committed_by_count() {
    let mut nodes = figure_8_c();
    check_eq(
        &in_setup("the logs of members 1, 2 and 3 at Figure 8 (c)"),
        [0, 1, 2].map(|at| log_of(&nodes[at])),
        [vec![1, 2], vec![1, 2], vec![1, 2]],
        "The leader of term 4 must replicate its log, including entry 2 of term 2, to the members \
         that it can reach. (1.8)",
    );
    check_eq(
        "commit_index of the leader of term 4 at Figure 8 (c)",
        nodes[0].commit_index(),
        0,
        "The leader must not commit an entry of an older term just because a majority holds it, \
         since a later leader can still overwrite it. (1.9, §5.4.2 of the paper)",
    );
    // (d) Member 5 is elected in term 5, and overwrites entry 2 on that majority.
    elect(&mut nodes, 5, &[1, 2, 3, 4]); // term 4: stale for 1, 2 and 3
    elect(&mut nodes, 5, &[2, 3, 4]);
    bring_up_to_date(&mut nodes, 5, &[2, 3, 4]);
    check_eq(
        &no_progress("the logs of members 2 and 3 at Figure 8 (d)"),
        [log_of(&nodes[1]), log_of(&nodes[2])],
        [vec![1, 3], vec![1, 3]],
        "Member 5 must win term 5 and overwrite entry 2 of term 2. A majority held that entry, \
         but it was never committed. (1.5, 1.7)",
    );

    // A leader that never commits must not pass.
    nodes[4].propose(command(5, 3));
    bring_up_to_date(&mut nodes, 5, &[2, 3]);
    check_eq(
        &no_progress("commit_index of member 5 after it has sent its entry 3 to members 2 and 3"),
        nodes[4].commit_index(),
        3,
        THREE_OF_FIVE,
    );
}

#[test]
fn an_entry_of_the_leaders_term_commits_all_before_it() {
    let mut nodes = figure_8_c();
    // (e) Member 1 replicates an entry of its own term 4 before it fails.
    nodes[0].propose(command(4, 3));
    let mut all = Vec::new();
    for other in [2, 3] {
        let (leader_applied, _) = catch_up(&mut nodes, 1, other);
        all.extend(leader_applied);
    }
    check_eq(
        &no_progress_if(
            nodes[0].commit_index() == 0 && all.is_empty(),
            "(commit_index, applied) of member 1 at Figure 8 (e), after it has sent entry 3 of \
             term 4 to members 2 and 3 of 5",
        ),
        (nodes[0].commit_index(), all),
        (3, vec![1_001, 2_002, 4_003]),
        "When a majority holds an entry of the leader's own term, the leader commits and applies \
         that entry and all entries before it. (1.9)",
    );
}

#[test]
fn members_on_their_own_timers_apply_commands_and_outlive_their_leader() {
    let mut cluster = Cluster::new();
    for (command, members) in [("a", "three members"), ("b", "the other two members")] {
        let fault = cluster.cut_off.map_or(String::new(), |id| {
            format!("member {id}, the leader, was cut off, and ")
        });
        testbed::check(
            cluster.applies(command),
            &no_progress(format!(
                "The roles, terms and applied commands after {fault}{members} ran on their own \
                 timers and a reliable network, while each new leader was given {command:?}"
            )),
            &(cluster.roles(), &cluster.applied),
            &format!("that {members} elect a leader and apply {command:?} (1.11)"),
        );
        cluster.cut_off = cluster.leader();
    }
    driver::check(Rule::JobIsDone, 100);
}

#[test]
fn commits_agree_with_the_reference() {
    agree("commitment", Topic::Commitment);
}

#[test]
fn thousands_of_entries_are_repaired_and_applied() {
    // The terms differ only beyond their lowest 32 bits.
    let (many, old, term) = (testbed::MANY, 1 + (1 << 32), 1 + (1 << 33));
    let mut node = leader(1, 3, &vec![1; many], term);
    let other = follower(2, 3, &[vec![1; many - 100], vec![old; many]].concat(), old);
    for n in 1..=many as u64 {
        node.propose(command(term, many as u64 + n));
    }

    let mut nodes = [node, other];
    let (leader_applied, follower_applied) = catch_up(&mut nodes, 1, 2);
    let [node, mut other] = nodes;

    let right: Vec<u32> = node.log().iter().map(|entry| entry.command).collect();
    let roles = [
        ("the leader", &node, leader_applied),
        ("a follower with a long conflict", &other, follower_applied),
    ];
    for (role, member, commands) in roles {
        let is_behind =
            right.starts_with(&commands) && commands.len() as u64 == member.commit_index();
        testbed::check_items(
            &no_progress_if(
                is_behind,
                format!("What {role} has applied when the leader has nothing new to send"),
            ),
            &commands,
            &right,
            rules::APPLY_ONCE,
        );
    }

    other.handle_append_entries(append(term, 1, (0, 0), entries(1, &vec![1; many]), 0));
    check_eq(
        "The length of the follower's log after a long, late message",
        other.log().len(),
        right.len(),
        "A follower removes only entries that conflict with the message. Nothing in this late \
         message conflicts, so the log keeps its length. (1.7)",
    );
}
