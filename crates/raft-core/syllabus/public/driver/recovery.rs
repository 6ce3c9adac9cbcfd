//! Ends the faults of a history, and lets a majority do its job.

use test_kit::Run;

use super::super::version::{PROGRESS, no_progress};
use super::cluster::Cluster;
use super::network::Network;
use super::rules::{Command, Member, Rule};
use super::steps::Settings;
use crate::NodeId;
use crate::RaftState::Leader;

/// A majority may take this many calls to do its job, besides those for the entries in its logs.
const PATIENCE: usize = 20_000;
/// This is enough for a leader that goes back by one entry, and sends one entry, per heartbeat.
const CALLS_PER_ENTRY_AND_NODE: usize = 8;
/// The other rules are watched for only this many calls after the faults have stopped.
const SHORT_PATIENCE: usize = 200;
/// The commands during the faults are less than this.
const FIRST_NEW_COMMAND: Command = 1_000_000;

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
pub fn finish(
    cluster: &mut Cluster,
    settings: &Settings,
    rule: Rule,
    run: &Run,
) -> Result<(), String> {
    let size = cluster.members.len();
    let mut absent = settings.starts_without;
    for command in FIRST_NEW_COMMAND..FIRST_NEW_COMMAND + 2 {
        let mut ids: Vec<_> = cluster.members.iter().map(|it| it.id).collect();
        ids.retain(|&id| size == 2 || Some(id) != absent);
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
        let leader = cluster
            .leaders()
            .into_iter()
            .find(|it| ids.contains(&it.id));
        absent = leader.map(|it| it.id);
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
    text + &cluster.trace.describe(ids)
}
