//! Criterion "restart": a member writes before it answers, and continues from its disk.

use super::changes::deposed_leader_catches_up;
use super::crashes::at_every_effect;
use super::finished::{has_changes, has_snapshots};
use super::random_runs::{ALL, COMMANDS, all_keep};
use super::rules::{Broken, Rule, expect_ok};
use super::steering::Cluster;
use crate::{Message, RequestVote};

fn start() -> Cluster {
    Cluster::new(&[1, 2, 3], &[])
}

/// Elects a leader, and commits two commands.
fn script(cluster: &mut Cluster) -> Result<(), Broken> {
    let all = cluster.ids();
    cluster.run_until(&all, "a leader", |cluster| cluster.leader(&all).is_some())?;
    for _ in 0..2 {
        if let Some(leader) = cluster.leader(&all) {
            cluster.propose(leader)?;
        }
        cluster.ticks(6, &all)?;
    }
    Ok(())
}

#[test]
fn what_a_member_says_is_on_its_disk() {
    if has_snapshots() && has_changes() {
        deposed_leader_catches_up(Rule::Disks);
        all_keep("what_a_member_says", Rule::Disks, ALL, 80);
    } else {
        all_keep("what_a_member_says", Rule::Disks, COMMANDS, 80);
    }
}

#[test]
fn no_crash_loses_a_command() {
    at_every_effect(Rule::Commands, start, script);
    // In a cluster of one, no other disk can make up for a late write. A sole member that cannot
    // lead fails another test.
    let alone = || Cluster::new(&[1], &[]);
    if script(&mut alone()).is_ok() {
        at_every_effect(Rule::Commands, alone, script);
    }
    all_keep("no_crash_loses", Rule::Commands, COMMANDS, 60);
}

#[test]
fn the_cluster_goes_on_after_a_crash_at_any_point() {
    at_every_effect(Rule::Progress, start, script);
    for (size, majority) in [
        (3, &[1, 2][..]),
        (3, &[1, 3]),
        (3, &[2, 3]),
        (4, &[2, 3, 4]),
        (5, &[1, 2, 3]),
        (5, &[3, 4, 5]),
    ] {
        expect_ok(a_bare_majority_starts_alone(size, majority));
    }
}

/// Only `majority` runs at first, and must apply a command. Then the other founders start too.
fn a_bare_majority_starts_alone(size: u64, majority: &[u64]) -> Result<u64, Broken> {
    let founders: Vec<_> = (1..=size).collect();
    let mut cluster = Cluster::new(&founders, &[]);
    cluster.recover(majority)?;
    cluster.recover(&founders)
}

#[test]
fn a_restarted_member_has_its_vote_and_its_term() {
    let mut cluster = start();
    // Server 3 answers a candidate, and then restarts.
    let mut ask_and_restart = |candidate_id: u64| {
        let request = RequestVote {
            term: 7,
            candidate_id,
            last_log_index: 0,
            last_log_term: 0,
        };
        let request = Message::RequestVote(request);
        expect_ok(cluster.inject(candidate_id, 3, request));
        cluster.restart(3);
        let answer = cluster.messages.pop_back().map(|sent| sent.message.0);
        matches!(answer, Some(Message::RequestVoteResponse(vote)) if vote.vote_granted)
    };

    let rule = "A member must write its term and its vote to disk, so that it refuses every other \
        candidate of that term even after a restart. (1.6)";
    testbed::check_eq(
        &testbed::in_setup("vote_granted when server 1 asks server 3 for a vote in term 7"),
        ask_and_restart(1),
        true,
        "A member that has not yet voted in a term grants its vote to a candidate whose log is not \
         behind the member's log. (1.4)",
    );
    testbed::check_eq(
        "vote_granted when server 3 has voted for server 1 in term 7, restarts, and is asked by \
         server 2",
        ask_and_restart(2),
        false,
        rule,
    );
}
