//! Criterion "counts": how many replicas must agree.

use std::fmt::{self, Debug, Formatter};

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, vec};
use testbed::{check, check_eq};

use super::agreement::view_4_with_checkpoint;
use super::drafts::{Draft, Kind, STATE, ViewChange, checkpoints, commit, deliver, propose};
use crate::{
    Checkpoint, PbftMessage, PbftReplica, ViewChangeManager, accepted_result, max_faults_for_nodes,
    minimum_nodes_for_faults,
};

testbed::sides!("counts_side.rs");

/// A reply's sender, the length of its result, its timestamp, and whether it is for this client.
type Reply = (u64, u8, u64, bool);

#[derive(Clone)]
enum Call {
    /// `request_view_change(view, replica)`.
    RequestView(u64, u64),
    CompleteView(u64),
    /// `accepted_result` for a group of this size.
    Replies(u32, Vec<Reply>),
}

impl Debug for Call {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::RequestView(view, id) => write!(f, "request_view_change({view}, {id})"),
            Self::CompleteView(view) => write!(f, "complete_view_change({view})"),
            Self::Replies(total_nodes, replies) => {
                write!(
                    f,
                    "accepted_result for client 1, timestamp 1 and {total_nodes} replicas"
                )?;
                for (id, result, timestamp, is_own) in replies {
                    let client = if *is_own { 1 } else { 2 };
                    write!(
                        f,
                        "; replica {id} replies with {result} bytes to client {client}, timestamp \
                         {timestamp}"
                    )?;
                }
                Ok(())
            }
        }
    }
}

/// Makes random replies consistent. Only the first f replicas may lie, and each keeps to its first
/// result, since the handout does not say which of two would count.
fn replies(total_nodes: u32, mut replies: Vec<Reply>) -> Call {
    let mut results = [None; 8];
    for (id, result, ..) in &mut replies {
        let is_faulty = *id < u64::from(total_nodes - 1) / 3;
        *result = *results[*id as usize].get_or_insert(if is_faulty { *result } else { 0 });
    }
    Call::Replies(total_nodes, replies)
}

/// The sizes of the groups in which the essential tests count votes. They include each remainder
/// of a division by 3.
const SIZES: [u32; 5] = [4, 5, 6, 7, 10];

fn faults_of(nodes: u32) -> u64 {
    u64::from(nodes - 1) / 3
}

/// The size of the largest group that is not a quorum.
fn too_few_of(nodes: u32) -> usize {
    u64::midpoint(nodes.into(), faults_of(nodes)) as usize
}

/// A new backup that has got request 1 from primary 0, and the votes of all `backups`. It is the
/// first of them.
fn backup_with_votes(nodes: u32, backups: &[u64]) -> PbftReplica {
    let mut replica = PbftReplica::new(backups[0], nodes);
    propose(&mut replica, 1);
    for &from in &backups[1..] {
        Draft::new(Kind::Prepare, 0, 1, from).deliver(&mut replica);
    }
    for &from in [0].iter().chain(&backups[1..]) {
        Draft::new(Kind::Commit, 0, 1, from).deliver(&mut replica);
    }
    replica
}

#[test]
fn any_two_quorums_share_a_correct_replica() {
    for nodes in 4..=100 {
        let faults = (nodes - 1) / 3;
        let quorum = PbftReplica::new(0, nodes).quorum_size();
        let action =
            format!("`quorum_size()` of {nodes} replicas, of which {faults} may be faulty");
        check(
            2 * quorum > nodes + faults && quorum <= nodes - faults,
            &action,
            &quorum,
            &format!(
                "more than {} and at most {}. With a smaller size, two quorums might share no \
                 correct replica. With a larger size, the faulty replicas could block every \
                 quorum by staying silent. (1.3)",
                (nodes + faults) / 2,
                nodes - faults
            ),
        );
    }

    for nodes in SIZES {
        the_correct_replicas_commit_alone(nodes);
    }
}

/// The silent backups are first those with the highest ids, and then those with the lowest.
fn the_correct_replicas_commit_alone(nodes: u32) {
    let all = u64::from(nodes);
    let faults = faults_of(nodes);
    for backups in [1..all - faults, 1 + faults..all] {
        let backups: Vec<_> = backups.collect();
        let action = format!(
            "the number of requests that replica {} of {nodes} executes if only the primary and \
             the backups {backups:?} vote",
            backups[0]
        );
        let rule = "The correct replicas alone are enough for a quorum. The primary's pre-prepare \
                    is its vote, so it sends no prepare. (1.3, 1.4)";
        let executed = backup_with_votes(nodes, &backups).execute();
        check_eq(&action, executed.len(), 1, rule);
    }
}

#[test]
fn too_few_replicas_decide_nothing() {
    f_replies_are_no_result();
    a_repeated_request_starts_no_view();
    stray_checkpoints_are_not_stable();
    for nodes in SIZES {
        a_stable_checkpoint_needs_a_quorum(nodes);
        a_new_view_needs_a_quorum(nodes);
    }
}

fn a_stable_checkpoint_needs_a_quorum(nodes: u32) {
    let backups: Vec<_> = (1..nodes.into()).collect();
    let mut replica = backup_with_votes(nodes, &backups);
    replica.execute();

    let senders = too_few_of(nodes);
    let mut is_stable = replica.on_checkpoint(&replica.checkpoint(STATE));
    for checkpoint in checkpoints(1, (2..).take(senders - 1)) {
        is_stable |= replica.on_checkpoint(&checkpoint);
    }
    let action = format!(
        "whether a replica's checkpoint becomes stable once {senders} of {nodes} replicas, itself \
         included, have sent it"
    );
    let rule = "A checkpoint is stable only when a quorum of `(n + f) / 2 + 1` replicas has sent \
                matching checkpoints. (1.3, 1.4)";
    check_eq(&action, is_stable, false, rule);
}

/// The f replicas with the lowest ids are silent, so view f is the first with a correct primary.
fn a_new_view_needs_a_quorum(nodes: u32) {
    let view = faults_of(nodes);
    let correct: Vec<_> = (view..nodes.into()).collect();
    let counts = [too_few_of(nodes), correct.len()];
    let enters = counts.map(|count| {
        let mut primary = PbftReplica::new(view, nodes);
        if let Some(own) = primary.start_view_change(view) {
            deliver(&mut primary, &own);
        }
        for &from in &correct[1..count] {
            deliver(&mut primary, &ViewChange::new(view, from).message());
        }
        primary.view() == view
    });

    let [too_few, enough] = counts;
    let action = format!(
        "whether the primary of view {view} enters it when {too_few} and when {enough} of {nodes} \
         replicas, itself included, have asked for it"
    );
    let rule = "A new view needs view-changes from a quorum of `(n + f) / 2 + 1` replicas, and \
                the correct replicas alone are enough for that. (1.3, 1.5)";
    super::check_steps(&action, enters, [false, true], rule);
}

fn f_replies_are_no_result() {
    const CLIENT: u64 = 1;
    const TIMESTAMP: u64 = 5;
    let request = PbftMessage::Request {
        client_id: CLIENT,
        operation: Vec::new(),
        timestamp: TIMESTAMP,
    };
    let reply = |replica_id, client_id, timestamp| PbftMessage::Reply {
        view: 0,
        timestamp,
        client_id,
        replica_id,
        result: vec![9],
    };
    let valid = |replica_id| reply(replica_id, CLIENT, TIMESTAMP);

    for (total, faults) in [(4, 1), (5, 1), (7, 2), (10, 3)] {
        let mut replies: Vec<_> = (0..faults).flat_map(|id| [valid(id), valid(id)]).collect();
        replies.push(valid(total));
        replies.push(reply(3, CLIENT + 1, TIMESTAMP));
        replies.push(reply(3, CLIENT, TIMESTAMP - 1));
        let too_few = accepted_result(&request, &replies, total as u32);

        let replies: Vec<_> = (0..=faults).map(valid).collect();
        let enough = accepted_result(&request, &replies, total as u32);

        let action = format!(
            "whether a client of {total} replicas accepts a result in two cases. First, {faults} \
             replicas send it twice each, and it also arrives in replies to other requests and \
             from replica {total}, which does not exist. Second, {} replicas send it",
            faults + 1
        );
        let accepts = [too_few.is_some(), enough.is_some()];
        let rule = "A client accepts a result only when f + 1 replicas have sent it for this \
                    request, because up to f replicas may lie. Each replica counts once, and an \
                    id outside the group does not count. (1.3)";
        super::check_steps(&action, accepts, [false, true], rule);
    }
}

fn a_repeated_request_starts_no_view() {
    let mut manager = ViewChangeManager::new(3);
    for (view, id) in [(1, 0), (1, 0), (1, 1), (2, 2)] {
        manager.request_view_change(view, id);
    }
    let action = "complete_view_change(1) with a quorum of 3, after replica 0 has asked twice, \
                  replica 1 once, and replica 2 for view 2";
    let rule = "A view change is complete only when a quorum of different replicas has asked for \
                that same view. A repeated request counts once. (1.3)";
    check_eq(action, manager.complete_view_change(1), false, rule);
}

fn stray_checkpoints_are_not_stable() {
    let mut replica = PbftReplica::new(1, 4);
    commit(&mut replica, 1);
    replica.execute();
    let mut votes = checkpoints(1, [2, 2, 4].into_iter());
    votes.extend([replica.checkpoint(STATE), Checkpoint::signed(1, [2; 32], 3)]);
    let mut is_stable = false;
    for vote in &votes {
        is_stable |= replica.on_checkpoint(vote);
    }

    let action = "whether a replica's checkpoint becomes stable in a group of 4, after replica 2 \
                  sends an equal one twice, replica 4 (which does not exist) sends an equal one, \
                  and replica 3 sends a different one";
    let rule = "A checkpoint is stable only when a quorum of replicas has sent matching \
                checkpoints. Each replica counts once, and an id outside the group does not \
                count. (1.4)";
    check_eq(action, is_stable, false, rule);

    let mut proof = checkpoints(1, 0..2);
    proof.push(Checkpoint::signed(1, [2; 32], 3));
    let mut replica = PbftReplica::new(1, 4);
    replica.on_new_view(&view_4_with_checkpoint(proof));
    let is_open = Draft::new(Kind::PrePrepare, 4, 1, 0).deliver(&mut replica);
    let action = "whether a backup skips sequence number 1 after a NewView that claims a stable \
                  checkpoint there, with two equal checkpoints and a different one";
    check_eq(action, replica.view() == 4 && !is_open, false, rule);
}

#[test]
fn a_quorum_is_no_larger_than_it_must_be() {
    for nodes in (4..=100).chain([256, 70_000]) {
        let action = format!("`quorum_size()` of {nodes} replicas");
        let expected = (nodes + (nodes - 1) / 3) / 2 + 1;
        let rule = "A quorum has `(n + f) / 2 + 1` replicas, rounded down. That is the smallest \
                    size at which any two quorums share a correct replica. (1.3)";
        check_eq(
            &action,
            PbftReplica::new(0, nodes).quorum_size(),
            expected,
            rule,
        );
    }
}

#[test]
fn a_third_of_the_nodes_is_too_many() {
    fewer_than_a_third_may_be_faulty();
    f_faults_need_3f_plus_1_nodes();
    only_a_group_with_members_has_a_primary();
}

fn fewer_than_a_third_may_be_faulty() {
    let rule = "It takes 3f + 1 nodes to tolerate f faulty ones, so n nodes tolerate (n - 1) / 3, \
                rounded down. A group of 0 tolerates none. (1.3)";
    for (nodes, faults) in [
        (0, 0),
        (1, 0),
        (3, 0),
        (4, 1),
        (6, 1),
        (7, 2),
        (u32::MAX, u32::MAX / 3 - 1),
    ] {
        let action = format!("`max_faults_for_nodes({nodes})`");
        check_eq(&action, max_faults_for_nodes(nodes), faults, rule);
    }
}

fn f_faults_need_3f_plus_1_nodes() {
    let rule = "Tolerating f faulty nodes takes 3f + 1 nodes. If that number overflows, the \
                result is `u32::MAX`. (1.3)";
    for (faults, nodes) in [
        (0, 1),
        (1, 4),
        (33, 100),
        (1 << 30, 3 * (1 << 30) + 1),
        (u32::MAX / 3, u32::MAX),
        (u32::MAX, u32::MAX),
    ] {
        let action = format!("`minimum_nodes_for_faults({faults})`");
        check_eq(&action, minimum_nodes_for_faults(faults), nodes, rule);
    }
}

fn only_a_group_with_members_has_a_primary() {
    let action = "`is_primary()` of a replica in a group without members";
    check_eq(
        action,
        PbftReplica::new(0, 0).is_primary(),
        false,
        "A group without members has no primary. (1.3)",
    );
    let action = "`is_primary()` of replica 0 of 4 in view 0";
    check_eq(
        action,
        PbftReplica::new(0, 4).is_primary(),
        true,
        "The primary of a view is the replica whose id is `view % total_nodes`. (1.2)",
    );
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    // The large numbers expose a cast to `u32`, and a set of voters that is kept in 64 bits.
    let view = || select(vec![0, 1, 2, (1 << 32) + 1]);
    let voter = select(vec![0, 1, 2, 64, 1 << 32]);
    let reply = (
        0_u64..8,
        0_u8..2,
        select(vec![1_u64, 1, 1, 1, 0, 2]),
        select(vec![true, true, true, false]),
    );
    let call = prop_oneof![
        5 => (view(), voter).prop_map(|(view, id)| Call::RequestView(view, id)),
        3 => view().prop_map(Call::CompleteView),
        3 => (select(vec![4_u32, 4, 5, 7]), vec(reply, 0..7))
            .prop_map(|(total, drawn)| replies(total, drawn)),
    ];
    vec(call, 1..20)
}

#[test]
fn votes_and_replies_are_counted_as_by_the_reference() {
    testbed::compare_sides!("counts", 300, calls, Counts::default());
}
