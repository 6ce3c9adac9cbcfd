//! Criterion "timers" (§5.2, §5.6): which members have a timer, for how long, and what restarts it.

use std::time::Duration;

use super::members::{agree, agree_without_commands};
use super::model::{Cluster, check_bare_majorities};
use super::observed::Topic;
use super::{
    Core, Outputs, append, ask, check_eq, config, election_timers, in_setup, leader, member,
    no_progress, refusal, vote,
};
use crate::{RaftConfig, RaftOutput, RaftState};

const STEP_DOWN: &str = "A leader that steps down must arm its election timer. Without that \
                         timer, the member would never start an election again. (1.6)";

/// Whether the call armed an election timer; arming it twice counts as once.
fn arms_timer(outputs: &Outputs) -> bool {
    !election_timers(outputs).is_empty()
}

#[test]
fn a_candidate_and_a_deposed_leader_arm_the_election_timer() {
    every_election_arms_the_timer();
    every_way_of_stepping_down_arms_the_timer();
}

fn every_election_arms_the_timer() {
    let mut node = member(1, 3);
    for election in 1..=300 {
        check_eq(
            &format!("Whether election {election} arms an election timer"),
            arms_timer(&node.on_election_timeout()),
            true,
            "A candidate must arm its election timer. The election may have no winner, and only \
             the timer can start another one. (1.6)",
        );
    }
}

fn every_way_of_stepping_down_arms_the_timer() {
    type Case = (&'static str, fn(&mut Core) -> Outputs);
    let cases: [Case; 8] = [
        ("a RequestVote that it grants", |node| {
            node.handle_request_vote(ask(4, 2, (9, 3))).1
        }),
        ("a RequestVote that it refuses", |node| {
            node.handle_request_vote(ask(4, 2, (0, 0))).1
        }),
        ("an AppendEntries", |node| {
            node.handle_append_entries(append(4, 2, (0, 0), vec![], 0))
                .1
        }),
        ("an AppendEntries that leaves a gap", |node| {
            node.handle_append_entries(append(4, 2, (9, 4), vec![], 0))
                .1
        }),
        ("an AppendEntries that conflicts", |node| {
            node.handle_append_entries(append(4, 2, (1, 4), vec![], 0))
                .1
        }),
        ("the answer to a RequestVote", |node| {
            node.handle_request_vote_response(2, vote(4, false))
        }),
        ("the answer to an AppendEntries", |node| {
            node.handle_append_entries_response(2, refusal(4, 1, None))
        }),
        ("a refusal without conflict_index", |node| {
            let mut stale = refusal(4, 1, None);
            stale.conflict_index = None;
            node.handle_append_entries_response(2, stale)
        }),
    ];
    for (message, deliver) in cases {
        let mut node = leader(1, 3, &[1], 3);
        let is_armed = arms_timer(&deliver(&mut node));
        // A leader that overlooks the newer term loses points elsewhere.
        if (node.state(), node.current_term()) != (RaftState::Leader, 3) {
            check_eq(
                &format!(
                    "Whether a leader of term 3 arms an election timer at {message} of term 4"
                ),
                is_armed,
                true,
                STEP_DOWN,
            );
        }
    }
}

#[test]
fn members_that_start_together_elect_a_leader() {
    with_a_leader(no_progress);
    check_eq(
        &no_progress(
            "The pairs of members that never elect a leader, if they start together while the \
             third member of their cluster is down",
        ),
        check_bare_majorities().err().unwrap_or_default(),
        Vec::new(),
        "Any majority must elect a leader. After a split vote, each candidate draws a new timeout, \
         and members with different ids must draw different ones. (1.6, 1.11)",
    );
}

/// Runs three members on their own timers until one leads. `mark` sets the kind of a failure.
fn with_a_leader(mark: fn(&'static str) -> String) -> Cluster {
    let mut cluster = Cluster::new();
    testbed::check(
        cluster.elects_a_leader(),
        &mark(
            "The roles and terms of three members that started together, and then ran on their \
             own timers and a reliable network",
        ),
        &cluster.roles(),
        "a leader. After a split vote, each candidate must draw a new timeout, and these \
         timeouts must differ between the members (1.6, 1.11)",
    );
    cluster
}

/// Belongs to the criterion "election safety".
#[test]
fn a_leader_stays_in_office_while_nothing_fails() {
    let mut cluster = with_a_leader(in_setup);
    cluster.run_for(Duration::from_secs(2));
    let settled = cluster.roles();
    cluster.run_for(Duration::from_secs(3));
    check_eq(
        "The roles and terms of three members on a reliable network, 5 s after the first leader \
         was elected, compared with those after 2 s",
        cluster.roles(),
        settled,
        "While nothing fails, no new election may begin. The leader's heartbeats restart the \
         followers' election timers, and the leader ignores its own. (1.6, 1.11)",
    );
}

/// §5.2: "election timeouts are chosen randomly from a fixed interval".
#[test]
fn election_timeouts_vary_within_the_range_and_between_members() {
    let draws = |id: u64| -> Vec<u128> {
        let mut node = Core::new(config(id, &[id, id ^ 1, id ^ 2]));
        (0..24)
            .flat_map(|_| election_timers(&node.on_election_timeout()))
            .collect()
    };
    let members = [0, 1, 2, 3].map(|id| (id, draws(id)));
    for (at, (id, mine)) in members.iter().enumerate() {
        let mut distinct = mine.clone();
        distinct.sort_unstable();
        distinct.dedup();
        let in_range = distinct.iter().all(|after| (150..=300).contains(after));
        testbed::check(
            in_range && distinct.len() >= 6,
            &format!("The timeouts, in ms, of 24 elections of member {id}"),
            mine,
            "at least 6 different ones from 150 to 300, because each timeout is drawn at random \
             from the configured range (1.6)",
        );
        for (other, theirs) in &members[..at] {
            let ties = mine.iter().zip(theirs).filter(|(a, b)| a == b).count();
            testbed::check(
                ties <= 12,
                &format!(
                    "The number of elections, of 24, in which members {other} and {id} drew the \
                     same timeout"
                ),
                &ties,
                "at most 12: members that always time out together split every vote (1.6)",
            );
        }
    }
}

#[test]
fn timers_follow_the_configuration() {
    for (min, max, heartbeat) in [(7, 7, 1), (20, 23, 3), (100_000, 5_000_000, 1_500)] {
        let mut node = Core::new(RaftConfig {
            election_timeout_min: min,
            election_timeout_max: max,
            heartbeat_interval: heartbeat,
            ..config(1, &[1, 2, 3])
        });
        let elections: Vec<_> = (0..300)
            .flat_map(|_| election_timers(&node.on_election_timeout()))
            .collect();
        let restarts = (0..300).flat_map(|_| {
            election_timers(
                &node
                    .handle_append_entries(append(301, 2, (0, 0), vec![], 0))
                    .1,
            )
        });
        for (what, drawn) in [
            ("elections", elections),
            ("heartbeats of a leader", restarts.collect()),
        ] {
            let [least, most] = [drawn.iter().min(), drawn.iter().max()]
                .map(|after| after.map_or(0, |after| *after as u64));
            testbed::check(
                min <= least && most <= max && (most - least) * 2 >= max - min,
                &format!("The shortest and the longest timeout after 300 {what}"),
                &(least, most),
                &format!(
                    "timeouts spread across the configured range, {min} to {max} ms, because each \
                     one is drawn at random (1.6)"
                ),
            );
        }

        // Win the next election, and send one heartbeat.
        node.on_election_timeout();
        for outputs in [
            node.handle_request_vote_response(2, vote(302, true)),
            node.on_heartbeat_timeout(),
        ] {
            let armed = outputs.iter().rev().find_map(|output| match output {
                RaftOutput::ScheduleHeartbeat(after) => Some(after.as_millis() as u64),
                _ => None,
            });
            check_eq(
                "The heartbeat timer of a leader, in ms",
                armed,
                Some(heartbeat),
                "A leader always arms its heartbeat timer with the configured \
                 `heartbeat_interval`. (1.15)",
            );
        }
    }
}

#[test]
fn timers_agree_with_the_reference_while_logs_are_empty() {
    agree_without_commands("timers without commands", Topic::Timers);
}

#[test]
fn timers_agree_with_the_reference() {
    agree("timers", Topic::Timers);
}
