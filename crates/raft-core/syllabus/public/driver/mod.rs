//! Draws random histories, plays them on a cluster, and then lets a majority do its job.

mod cluster;
mod rules;

use std::cell::Cell;

use test_kit::{Run, for_histories};

use self::cluster::{Cluster, Network, Topic};
pub use self::rules::Rule;
use self::rules::{Command, Member};
use super::version::{COMMITMENT, LOGS_MATCH, ONE_LEADER, PROGRESS, no_progress};
use crate::RaftState::Leader;
use crate::{NodeId, RaftConfig};

/// A majority may take this many calls to do its job, besides those for the entries in its logs.
const PATIENCE: usize = 20_000;
/// This is enough for a leader that goes back by one entry, and sends one entry, per heartbeat.
const CALLS_PER_ENTRY_AND_NODE: usize = 8;
/// The other rules are watched for only this many calls after the faults have stopped.
const SHORT_PATIENCE: usize = 200;
/// Shrinking stops after this many calls.
const MAX_SHRINKING_CALLS: usize = 150_000;
/// The commands during the faults are less than this.
const FIRST_NEW_COMMAND: Command = 1_000_000;

#[derive(Debug)]
struct Settings {
    ids: Vec<NodeId>,
    /// The shortest and the longest election timeout.
    timeouts: (u64, u64),
    heartbeat_interval: u64,
}

#[derive(Clone)]
enum Action {
    ElectionTimeout(NodeId),
    /// The node stands for election up to three times, and its heartbeats are lost.
    Campaign(NodeId),
    /// The node gets the commands and a heartbeat timeout, whether or not it leads.
    Propose(NodeId, Vec<Command>),
    /// Like `Propose`, on the nth newest of the nodes that think that they lead.
    ProposeToLeader(usize, Vec<Command>),
    Wait,
    /// Earlier messages arrive again, or at last. Their ages count from the newest.
    Resend(Topic, Vec<usize>),
}

type Step = (Action, Network);

fn draw_settings(run: &Run) -> Settings {
    let min = run.setting(150);
    let mut settings = Settings {
        ids: vec![1, 2, 3],
        timeouts: (min, 2 * min),
        heartbeat_interval: min / 3,
    };
    if !run.has_defaults() {
        settings.ids = run.pick(&[
            vec![1, 2, 3, 4, 5, 6, 7],
            vec![65, 7, 70_000, 64, 300, 12, 9],
        ]);
        settings
            .ids
            .truncate(run.pick(&[2, 3, 4, 4, 5, 5, 5, 5, 6, 7]));
        settings.timeouts.1 = min * run.pick(&[2, 2, 4]);
        settings.heartbeat_interval = min / run.pick(&[3, 3, 10]);
    }
    settings
}

fn draw_network(run: &Run, ids: &[NodeId], percent: u64) -> Network {
    Network {
        reachable: ids
            .iter()
            .copied()
            .filter(|_| run.chance(percent))
            .collect(),
        slow: run.chance(20).then(|| run.pick(ids)),
        carries_entries: true,
    }
}

/// Draws commands, which are often equal to earlier ones.
fn draw_commands(run: &Run, count: usize) -> Vec<Command> {
    let max = run.pick(&[1, 999]);
    (0..count).map(|_| run.draw(0..=max) as Command).collect()
}

fn draw_step(run: &Run, ids: &[NodeId]) -> Step {
    let id = run.pick(ids);
    let commands = draw_commands(run, run.pick(&[0, 1, 1, 2, 3]));
    let topic = run.pick(&[Topic::Votes, Topic::Entries]);
    let ages = (0..run.number(1..=4)).map(|_| run.number(0..=run.pick(&[8, 20, 99])));
    let (action, percent) = match run.number(1..=20) {
        1..=3 => (Action::ElectionTimeout(id), 50),
        4..=7 => (Action::Campaign(id), 75),
        8 => (Action::Propose(id, commands), 50),
        9..=13 => (Action::ProposeToLeader(0, commands), run.pick(&[20, 60])),
        14 => (Action::ProposeToLeader(1, commands), 60),
        15..=16 => (Action::Wait, 75),
        _ => (Action::Resend(topic, ages.collect()), 100),
    };
    (action, draw_network(run, ids, percent))
}

fn draw_history(run: &Run) -> (Settings, Vec<Step>) {
    let settings = draw_settings(run);
    let ids = &settings.ids;

    // The logs diverge first, as in the paper's Figure 7: few nodes hear of each leader's entries.
    let has_backlog = run.seed() % 50 == 14;
    let mut steps = Vec::new();
    for term in 0..run.number(usize::from(has_backlog)..=5) {
        let is_backlog = has_backlog && term == 0;
        let count = run.number(if is_backlog { 1100..=1300 } else { 1..=4 });
        let write = Action::ProposeToLeader(0, draw_commands(run, count));
        let percent = if is_backlog { 100 } else { 80 };
        steps.push((
            Action::Campaign(run.pick(ids)),
            draw_network(run, ids, percent),
        ));
        steps.push((write, draw_network(run, ids, 25)));
    }
    steps.extend(run.history(if has_backlog { 3 } else { 15 }, || draw_step(run, ids)));
    (settings, steps)
}

/// Returns the nodes that think that they lead, by falling term.
fn leaders(cluster: &Cluster) -> Vec<&Member> {
    let members = cluster.members.iter();
    let mut leaders: Vec<_> = members.filter(|it| it.node.state() == Leader).collect();
    leaders.sort_by_key(|it| std::cmp::Reverse(it.node.current_term()));
    leaders
}

fn play_step(cluster: &mut Cluster, (action, network): &Step, run: &Run) -> Result<(), String> {
    let note = |text: String| {
        let slow = network.slow.map(|id| format!(", and {id} does not answer"));
        let slow = slow.unwrap_or_default();
        run.step(format!(
            "{text}; requests reach {:?}{slow}",
            network.reachable
        ));
    };
    match action {
        Action::ElectionTimeout(id) => {
            note(format!("{id}: on_election_timeout"));
            cluster.fire_election(*id)?;
        }
        Action::Campaign(id) => {
            let mut network = network.clone();
            network.carries_entries = false;
            for _ in 0..3 {
                if cluster.member(*id).node.state() != Leader {
                    note(format!(
                        "{id}: on_election_timeout, and no AppendEntries arrives"
                    ));
                    cluster.fire_election(*id)?;
                    cluster.deliver_all(&network)?;
                }
            }
            // The winner's timer was set while it was a candidate, and cannot be cancelled.
            if cluster.member(*id).node.state() == Leader {
                note(format!("{id}, now the leader: on_election_timeout"));
                cluster.fire_election(*id)?;
            }
        }
        Action::Propose(id, commands) => {
            let node = &cluster.member(*id).node;
            let who = format!("{id}, a {:?} in term {}", node.state(), node.current_term());
            note(format!(
                "{who}: {} × propose, on_heartbeat_timeout",
                commands.len()
            ));
            cluster.propose(*id, commands)?;
            cluster.fire_heartbeat(*id)?;
        }
        Action::ProposeToLeader(nth, commands) => {
            if let Some(id) = leaders(cluster).get(*nth).map(|it| it.id) {
                let step = (Action::Propose(id, commands.clone()), network.clone());
                return play_step(cluster, &step, run);
            }
        }
        Action::Wait => {
            note("the reachable nodes' next timer fires".to_owned());
            cluster.wait(network)?;
        }
        Action::Resend(topic, ages) => {
            for message in ages.iter().filter_map(|age| cluster.resend(*topic, *age)) {
                note(message);
            }
        }
    }
    cluster.deliver_all(network)
}

/// Runs only the nodes `ids`, on their own timers, and offers `command` to each of their leaders.
/// Returns whether they all apply it within `patience` calls.
fn apply_everywhere(
    cluster: &mut Cluster,
    ids: &[NodeId],
    command: Command,
    patience: usize,
) -> Result<bool, String> {
    let network = Network {
        reachable: ids.to_vec(),
        slow: None,
        carries_entries: true,
    };
    let mut waiting = ids.to_vec();
    let limit = cluster.calls + patience;
    while !waiting.is_empty() && cluster.calls < limit {
        let calls = cluster.calls;
        for &id in ids {
            let node = &cluster.member(id).node;
            let last = node.log().last().map(|it| (it.command, it.term));
            if node.state() == Leader && last != Some((command, node.current_term())) {
                cluster.propose(id, &[command])?;
            }
        }
        cluster.wait(&network)?;
        if cluster.calls == calls {
            break;
        }
        waiting.retain(|&id| {
            let mut latest = cluster.member(id).applied.iter().rev().take(10);
            !latest.any(|it| it.command == command)
        });
    }
    Ok(waiting.is_empty())
}

/// Stops the faults. A bare majority must apply a command, and then one without that leader.
fn finish(cluster: &mut Cluster, rule: Rule, run: &Run) -> Result<(), String> {
    let size = cluster.members.len();
    let mut former_leader = None;
    for command in FIRST_NEW_COMMAND..FIRST_NEW_COMMAND + 2 {
        let mut ids: Vec<_> = cluster.members.iter().map(|it| it.id).collect();
        ids.retain(|&id| size == 2 || Some(id) != former_leader);
        while ids.len() > size / 2 + 1 {
            ids.remove(run.number(0..=ids.len() - 1));
        }
        run.step(format!(
            "only {ids:?} run, and lose no messages. Their leader gets the command {command}"
        ));

        let longest = cluster.members.iter().map(|it| it.node.log().len()).max();
        let patience = match rule {
            Rule::JobIsDone => {
                PATIENCE + CALLS_PER_ENTRY_AND_NODE * longest.unwrap_or(0) * ids.len()
            }
            _ => SHORT_PATIENCE,
        };
        if !apply_everywhere(cluster, &ids, command, patience)? && rule == Rule::JobIsDone {
            return Err(no_progress(describe_stall(cluster, &ids, command)));
        }
        let leader = leaders(cluster).into_iter().find(|it| ids.contains(&it.id));
        former_leader = leader.map(|it| it.id);
    }
    Ok(())
}

fn describe_stall(cluster: &Cluster, ids: &[NodeId], command: Command) -> String {
    let mut text = format!(
        "the nodes {ids:?} are a majority and lose no messages, but do not all apply the new \
         command {command} ({PROGRESS})."
    );
    if cluster.is_flooded {
        text += " They answer each other without end.";
    }
    for Member { id, node, .. } in cluster.members.iter().filter(|it| ids.contains(&it.id)) {
        text += &format!(
            "\n  node {id} is a {:?} in term {}, has committed {} entries, and ends with {:?}",
            node.state(),
            node.current_term(),
            node.commit_index(),
            node.log().last()
        );
    }
    text
}

/// Checks `rule` on `count` random histories.
#[track_caller]
pub fn check(rule: Rule, count: u64) {
    let has_tested = Cell::new(false);
    let shrinking_calls = Cell::new(0);
    for_histories(count, draw_history, |settings, steps, run| {
        if shrinking_calls.get() > MAX_SHRINKING_CALLS {
            return Ok(());
        }
        let config = RaftConfig {
            node_id: settings.ids[0],
            cluster: settings.ids.clone(),
            election_timeout_min: settings.timeouts.0,
            election_timeout_max: settings.timeouts.1,
            heartbeat_interval: settings.heartbeat_interval,
        };
        let mut cluster = Cluster::new(&config, rule);
        let outcome = (steps.iter())
            .try_for_each(|step| play_step(&mut cluster, step, run))
            .and_then(|()| finish(&mut cluster, rule, run));

        if outcome.is_err() || shrinking_calls.get() > 0 {
            shrinking_calls.set(shrinking_calls.get() + cluster.calls);
        }
        has_tested.set(has_tested.get() || cluster.judge.has_seen_anything());
        outcome
    });
    let (goal, section) = match rule {
        Rule::OneLeader | Rule::JobIsDone => ("elected a leader", ONE_LEADER),
        Rule::LogsMatch => ("appended an entry", LOGS_MATCH),
        Rule::NodesAgree => ("committed an entry", COMMITMENT),
    };
    let message = no_progress(format!("no history has {goal} ({section})"));
    assert!(has_tested.get(), "{message}");
}
