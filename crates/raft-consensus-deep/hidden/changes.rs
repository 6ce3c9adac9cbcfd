//! Criterion "membership changes": joint consensus is safe at every step, and each change ends.

use std::collections::HashSet;

use testbed::{check, check_eq};

use super::crashes::at_every_effect;
use super::disk::log_end;
use super::random_runs::{ALL, all_keep};
use super::rules::{Broken, Rule, expect_ok};
use super::spread::Spread;
use super::steering::Cluster;
use crate::RaftState;

/// Builds a cluster in which server 1 leads the servers 1 to 3, and all of them have its first
/// entry. Servers 4 and 5 wait to be added.
pub(super) fn led_by_1() -> Result<Cluster, Broken> {
    let mut cluster = Cluster::new(&[1, 2, 3], &[4, 5]);
    cluster.elect(1, &[1, 2, 3])?;
    cluster.settle(&[1, 2, 3])?;
    Ok(cluster)
}

/// Asks the current leader for a change, and returns whether there is one that accepts it.
pub(super) fn change(cluster: &mut Cluster, members: &[u64]) -> Result<bool, Broken> {
    match cluster.leader(&cluster.ids()) {
        Some(leader) => cluster.change_members(leader, members),
        None => Ok(false),
    }
}

#[test]
fn no_schedule_of_a_change_elects_two_leaders() {
    let mut spread = expect_ok(Spread::new());
    let mut electing = 0;
    let covered = testbed::every_state(spread.start(), 5_000, |state, steps| {
        let winners = spread.winners(state)?;
        electing += usize::from(!winners.is_empty());
        spread.next(state, steps);
        Ok(())
    });

    println!("{covered}; in {electing} of them a server can win an election");
    check(
        electing > 0,
        &testbed::never_reached(
            "the number of states during a change in which a server can win an election",
        ),
        &electing,
        "more than 0, because the old members can still elect a leader when the change begins \
         (1.10)",
    );
}

#[test]
fn no_storm_elects_two_leaders() {
    deposed_leader_catches_up(Rule::Leaders);
    all_keep("no_two_leaders", Rule::Leaders, ALL, 100);
}

#[test]
fn no_change_loses_a_command() {
    // The leader leaves, and only one of the two new members gets the final configuration.
    let result = led_by_1().and_then(|mut cluster| {
        cluster.focus_on(Rule::Commands);
        change(&mut cluster, &[2, 3])?;
        append_final(&mut cluster)?;
        cluster.settle(&[1, 2])
    });
    if let Err((Rule::Commands, message)) = result {
        panic!("{message}");
    }

    deposed_leader_catches_up(Rule::Commands);
    all_keep("no_change_loses", Rule::Commands, ALL, 100);
}

#[test]
fn the_cluster_goes_on_after_changes() {
    all_keep("goes_on", Rule::Progress, ALL, 80);
}

#[test]
fn a_crash_at_any_point_of_a_change_does_not_stop_the_cluster() {
    // The leader of the two leaves, and the other one needs its vote until the change is over.
    let start = || Cluster::new(&[1, 2], &[]);
    at_every_effect(Rule::Progress, start, |cluster| {
        cluster.elect(1, &[1, 2])?;
        cluster.ticks(6, &[1, 2])?;
        change(cluster, &[2])?;
        cluster.ticks(12, &[1, 2])
    });
}

#[test]
fn a_configuration_goes_with_its_entry() {
    for restarts in [false, true] {
        for compacts in [false, true] {
            for members in [&[1, 2, 3][..], &[1, 2, 3, 4]] {
                match joint_configuration_is_overwritten(members, compacts, restarts) {
                    // A transfer of a snapshot that never ends loses points elsewhere.
                    Err((Rule::Progress, _)) if compacts => {}
                    result => expect_ok(result),
                }
            }
        }
    }
    for restarts in [false, true] {
        if let Err((Rule::Leaders, message)) = final_configuration_is_overwritten(restarts) {
            panic!(
                "only server 1 has the final configuration, and another leader replaces that \
                 entry: {message}"
            );
        }
    }
}

/// Server 1 must go back to `members`, which are either the founders or the result of a change.
fn joint_configuration_is_overwritten(
    members: &[u64],
    compacts: bool,
    restarts: bool,
) -> Result<(), Broken> {
    let mut cluster = led_by_1()?;
    if compacts {
        cluster.take_snapshot(1)?;
    }
    if members != [1, 2, 3] {
        change(&mut cluster, members)?;
        cluster.ticks(90, members)?;
    }

    // Only server 1 has the entry, and the others elect a leader without it.
    change(&mut cluster, &[1, 4, 5])?;
    cluster.messages.clear();
    let during = cluster.node(1).member.members().clone();
    if restarts {
        cluster.restart(1);
    }
    cluster.elect(2, &members[1..])?;
    cluster.propose(2)?;
    cluster.settle(members)?;
    let after = cluster.node(1).member.members().clone();

    let rule = "A member uses the last configuration in its log, even if it is not committed. If \
        that entry is overwritten, the member goes back to the configuration before it. (1.10)";
    check_eq(
        "pending_config of a leader that has just appended a change to the members 1, 4 and 5",
        during.pending_config,
        Some(HashSet::from([1, 4, 5])),
        rule,
    );
    // A server that has not caught up still has the entry, and loses points elsewhere.
    let (last_term, _) = log_end(&cluster.node(1).disk);
    if last_term < cluster.node(2).member.current_term() {
        return Ok(());
    }
    let restart = if restarts { " and restarts" } else { "" };
    let action = format!(
        "server 1, a founder of {{1, 2, 3}}, leads the members {members:?}. It appends a change to \
         {{1, 4, 5}}{restart}, and another leader replaces that entry: current_config and \
         pending_config of server 1"
    );
    let found = (after.current_config, after.pending_config);
    let expected = (members.iter().copied().collect(), None);
    check_eq(&action, found, expected, rule);
    Ok(())
}

/// Server 1 must go back to the joint configuration, which the cluster checks after each step.
fn final_configuration_is_overwritten(restarts: bool) -> Result<(), Broken> {
    let mut cluster = led_by_1()?;
    cluster.focus_on(Rule::Leaders);
    change(&mut cluster, &[1, 2, 3, 4])?;
    append_final(&mut cluster)?;
    if restarts {
        cluster.restart(1);
    }
    cluster.elect(2, &[2, 3, 4])?;
    cluster.propose(2)?;
    cluster.settle(&[1, 2, 3, 4])
}

#[test]
fn a_new_leader_finishes_the_change() {
    let members = expect_ok(led_by_1().and_then(|mut cluster| {
        change(&mut cluster, &[2, 3, 4])?;
        // The joint configuration arrives, and the answers are lost.
        cluster.speak(1)?;
        cluster.elect(2, &[2, 3, 4])?;
        cluster.ticks(100, &[2, 3, 4])?;
        Ok(cluster.node(2).member.members().clone())
    }));
    let found = (members.current_config, members.joint_consensus);

    let action = "current_config and joint_consensus 1 s after the leader of a change to {2, 3, 4} \
        has crashed, and another one was elected";
    let rule = "A new leader must finish a change that an earlier leader began. Once the joint \
        configuration is committed, it appends the final one. (1.10)";
    check_eq(action, found, (HashSet::from([2, 3, 4]), false), rule);
}

#[test]
fn a_removed_leader_leaves_once_the_others_can_do_without_it() {
    let (before, roles) = expect_ok(led_by_1().and_then(|mut cluster| {
        change(&mut cluster, &[2, 3])?;
        append_final(&mut cluster)?;
        // Only server 2 gets the final configuration, and the leader does not belong to it.
        cluster.ticks(12, &[1, 2])?;
        let before = cluster.node(1).member.state();
        cluster.recover(&[1, 2, 3])?;
        // It may leave with its next heartbeat.
        cluster.ticks(100, &[1, 2, 3])?;
        Ok((before, [1, 2, 3].map(|id| cluster.node(id).member.state())))
    }));

    let action =
        "the role of server 1 while only one of the new members {2, 3} has the final configuration";
    let rule = "A leader that is not in the final configuration keeps leading until that \
        configuration is committed, and does not count itself in the majority. (1.10)";
    check_eq(action, before, RaftState::Leader, rule);
    let rule = "server 2 or 3 as the leader, because server 1 must step down once the final \
        configuration is committed (1.10)";
    check(
        roles[0] != RaftState::Leader && roles[1..].contains(&RaftState::Leader),
        "the roles of servers 1, 2 and 3 after the removal of server 1",
        &roles,
        rule,
    );
}

/// Lets messages arrive until server 1 has appended the final configuration.
fn append_final(cluster: &mut Cluster) -> Result<(), Broken> {
    for _ in 0..100 {
        cluster.tick_at(1)?;
        while let Some(message) = cluster.messages.pop_front() {
            cluster.deliver(message)?;
            if !cluster.node(1).member.members().joint_consensus {
                cluster.messages.clear();
                return Ok(());
            }
        }
    }
    let message = "the leader of a change received all answers for 1 s, but did not append the \
        final configuration (1.10)";
    Err((Rule::Progress, message.to_owned()))
}

/// A history in which server 1 is cut off with some commands and a configuration. The next leader's
/// log or snapshot ends before, at or after those entries.
struct DeposedLeader {
    lost_commands: usize,
    /// Whether server 1 takes a snapshot while it is cut off.
    compacts: bool,
    restarts: bool,
    successor_changes_members: bool,
    successor_compacts: bool,
}

impl DeposedLeader {
    fn all() -> Vec<Self> {
        let pairs = [(false, false), (false, true), (true, false), (true, true)];
        let mut all = Vec::new();
        for lost_commands in [0, 1, 3, 5] {
            for (compacts, restarts) in pairs {
                for (successor_changes_members, successor_compacts) in pairs {
                    all.push(Self {
                        lost_commands,
                        compacts,
                        restarts,
                        successor_changes_members,
                        successor_compacts,
                    });
                }
            }
        }
        all
    }

    fn run(&self, rule: Rule) -> Result<(), Broken> {
        let mut cluster = led_by_1()?;
        cluster.focus_on(rule);
        for _ in 0..self.lost_commands {
            cluster.propose(1)?;
        }
        cluster.change_members(1, &[1, 4, 5])?;
        if self.compacts {
            cluster.take_snapshot(1)?;
        }
        if self.restarts {
            cluster.restart(1);
        }

        // Server 2 takes over without those entries.
        cluster.elect(2, &[2, 3])?;
        cluster.propose(2)?;
        cluster.settle(&[2, 3])?;
        if self.successor_changes_members {
            cluster.change_members(2, &[1, 2, 3, 4])?;
            cluster.settle(&[2, 3, 4])?;
        }
        if self.successor_compacts {
            cluster.take_snapshot(2)?;
        }

        // Server 1 catches up, and must keep the result over a snapshot and a restart.
        cluster.settle(&[1, 2, 3, 4])?;
        cluster.take_snapshot(1)?;
        cluster.restart(1);
        cluster.propose(2)?;
        cluster.settle(&[1, 2, 3, 4])
    }
}

/// Fails the test if any [`DeposedLeader`] history breaks `rule`.
pub(super) fn deposed_leader_catches_up(rule: Rule) {
    for history in DeposedLeader::all() {
        if let Err((broken, message)) = history.run(rule)
            && broken == rule
        {
            let lost = history.lost_commands;
            let by = if history.successor_compacts {
                "a snapshot"
            } else {
                "entries"
            };
            panic!(
                "only server 1 has {lost} commands and a change to {{1, 4, 5}}. The next leader \
                 replaces them with {by}, and server 1 takes a snapshot and restarts: {message}"
            );
        }
    }
}
