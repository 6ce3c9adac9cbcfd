//! Criterion "removed servers": they do not disturb the leader, and changes happen one at a time.

use std::collections::BTreeSet;

use testbed::check_eq;

use super::changes::{change, led_by_1};
use super::elections::{follower_of_term_5, from_leader, granted, vote_request};
use super::labels::label;
use super::rules::{Broken, expect_ok};
use super::steering::Cluster;
use crate::{AppendEntries, Message};

const WHO_CAMPAIGNS: &str = "A server starts no elections if its last configuration is committed \
    and does not contain it. Any member must start one when it hears from no leader. (1.3, 1.11)";

#[test]
fn a_removed_member_does_not_unseat_the_leader() {
    let (before, after) = expect_ok(led_by_1().and_then(|mut cluster| {
        change(&mut cluster, &[1, 2])?;
        // Server 3 never hears of it, and starts one election after the other.
        cluster.settle(&[1, 2])?;
        let now = |cluster: &Cluster| {
            let leader = &cluster.node(1).member;
            (leader.state(), leader.current_term())
        };
        let before = now(&cluster);
        for _ in 0..200 {
            cluster.tick_at(3)?;
            cluster.tick(&[1, 2, 3])?;
        }
        Ok((before, now(&cluster)))
    }));

    let action = "role and term of a leader after a removed member has started elections for 2 s";
    let rule = "A leader ignores requests for votes. A follower ignores them too if it has just \
        heard from its leader. This keeps a removed server from deposing the leader. (1.11)";
    check_eq(action, after, before, rule);
}

#[test]
fn one_change_at_a_time_and_only_at_the_leader() {
    only_a_valid_change_is_accepted();
    changes_follow_one_another();
}

fn only_a_valid_change_is_accepted() {
    let taken = expect_ok(led_by_1().and_then(|mut cluster| {
        let mut ask = |id, members: &[u64]| cluster.change_members(id, members);
        Ok([
            ask(2, &[1, 2])?,
            ask(1, &[])?,
            ask(1, &[3, 2, 1])?,
            ask(1, &[1, 2])?,
            ask(1, &[1, 4])?,
        ])
    }));

    let action = "whether change_members accepts each of five requests: one at a follower, and \
        then at the leader a change to no members, a change to the same members, a valid change, \
        and a second change while that one is in progress";
    let rule = "Only the leader accepts a change, and only one at a time. The new set of members \
        must be neither empty nor the same as the current one. (1.9, 1.10)";
    check_eq(action, taken, [false, false, false, true, false], rule);
}

fn changes_follow_one_another() {
    let mut cluster = expect_ok(led_by_1());
    for members in [&[1, 2][..], &[1, 2, 3], &[1], &[1, 4, 5]] {
        expect_ok(change(&mut cluster, members));
        expect_ok(cluster.ticks(150, &[1, 2, 3, 4, 5]));
        let configuration = cluster.node(1).member.members();
        let found: BTreeSet<_> = configuration.current_config.iter().collect();
        check_eq(
            "the members 1.5 s after one of several changes in a row",
            found,
            members.iter().collect(),
            "Once the previous change is committed, the leader must accept the next one and \
             complete it. (1.10)",
        );
    }
}

#[test]
fn a_server_outside_the_cluster_starts_no_elections() {
    let mut cluster = expect_ok(led_by_1());
    // This many ticks overflow a counter of 16 bits.
    expect_ok(cluster.ticks_at(72_000, 4));
    check_eq(
        "the term of a server that was never a member, after 12 minutes without messages",
        cluster.node(4).member.current_term(),
        0,
        WHO_CAMPAIGNS,
    );

    check_starts_election(&mut cluster, 3, "a member");

    let mut cluster = expect_ok(newcomer_with_committed_joint_configuration());
    let server = "a new member whose last configuration is joint and committed";
    check_starts_election(&mut cluster, 4, server);
}

/// Server 4 is being added. It learns that the joint configuration is committed, from a message
/// that ends before the final one.
fn newcomer_with_committed_joint_configuration() -> Result<Cluster, Broken> {
    let mut cluster = led_by_1()?;
    change(&mut cluster, &[1, 2, 3, 4])?;
    cluster.speak(1)?;

    let leader = cluster.node(1);
    let request = AppendEntries {
        term: leader.member.current_term(),
        leader_id: 1,
        prev_log_index: 0,
        prev_log_term: 0,
        entries: leader.disk.entries.clone(),
        leader_commit: leader.disk.entries.len() as u64,
    };
    cluster.inject(1, 4, Message::AppendEntries(request))?;
    Ok(cluster)
}

fn check_starts_election(cluster: &mut Cluster, id: u64, server: &str) {
    let term = cluster.node(id).member.current_term();
    expect_ok(cluster.ticks_at(200, id));
    let has_started = cluster.node(id).member.current_term() > term;
    let action = format!("whether {server} has started an election after 2 s without messages");
    check_eq(&action, has_started, true, WHO_CAMPAIGNS);
}

#[test]
fn a_follower_ignores_candidates_for_15_ticks_after_its_leader() {
    a_candidate_has_forgotten_its_leader();
    requests_for_votes_count_from_tick_15();
}

fn a_candidate_has_forgotten_its_leader() {
    let [heartbeat, ..] = from_leader(5);
    let mut candidate = follower_of_term_5(1);
    candidate.receive(2, heartbeat);
    for _ in 0..100 {
        if candidate.current_term() == 5 {
            candidate.tick();
        }
    }

    let vote = granted(&candidate.receive(3, vote_request(9, 3)));
    check_eq(
        "the vote in term 9 of a follower that has just become a candidate",
        vote,
        Some(true),
        "A member that starts an election forgets its old leader, so it must answer requests for \
         votes again. (1.11, 1.12)",
    );
}

fn requests_for_votes_count_from_tick_15() {
    for message in from_leader(5) {
        for (ticks, expected) in [(0, false), (14, false), (15, true), (32, true)] {
            let mut member = follower_of_term_5(1);
            member.receive(2, message.clone());
            for _ in 0..ticks {
                member.tick();
            }
            // The voter need not know the configuration that has added the candidate.
            let effects = member.receive(4, vote_request(9, 4));
            let action = format!(
                "{ticks} ticks after {}, a new server asks for a vote in term 9: whether the term \
                 is adopted, and the vote granted",
                label(&message)
            );
            let found = (member.current_term() == 9, granted(&effects) == Some(true));
            check_eq(
                &action,
                found,
                (expected, expected),
                "For 15 ticks after it has heard from its leader, a follower ignores requests for \
                 votes. After that, it must handle such requests, even from a server that it does \
                 not know. (1.11)",
            );
        }
    }
}
