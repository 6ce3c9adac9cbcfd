//! What the members must achieve at the end of a random history, once the faults have stopped.

use std::collections::BTreeSet;

use super::super::version::{JOINING, NEWS, REFUTATION, SUSPICION, metadata};
use super::cluster::Cluster;
use super::history::History;
use super::members::{address, is_live, sent, updates};
use crate::GossipMessage::{Ack, Ping};
use crate::MemberState::{self, Alive, Dead, Suspect};
use crate::MemberUpdate;

/// Gossip can miss a member by chance, so each must hear only one of this many pieces of news.
const ATTEMPTS: u32 = 12;
/// How many rounds a member may take to send news that waits behind other news.
const PATIENCE: u32 = 1000;

/// A crashed member must reach the `verdict`, which is as much as simulated time can show. The
/// scenario `a_crashed_member_is_declared_dead` checks the rest in real time.
pub(super) fn crashes_are_noticed(
    history: &mut History<'_>,
    verdict: MemberState,
) -> Result<(), String> {
    history.end_faults();
    let running = history.cluster.running();
    let stopped = (1..=history.newest).filter(|n| !running.contains(n));
    let mut unnoticed: Vec<(u16, u16)> = stopped
        .flat_map(|n| running.iter().map(move |observer| (*observer, n)))
        .collect();
    if history.settings.has_steady_news {
        history.note("each running member calls update_metadata in every round".to_owned());
    }

    let rounds = 300 + 100 * history.settings.config.suspicion_multiplier;
    for _ in 0..rounds {
        unnoticed.retain(|(observer, n)| match history.cluster.entry(*observer, *n) {
            Some((state, _)) => {
                (state == Alive && verdict != Alive) || (state == Suspect && verdict == Dead)
            }
            None => false,
        });
        if unnoticed.is_empty() || history.cluster.has_ended() {
            return Ok(());
        }
        if history.settings.has_steady_news {
            for member in history.cluster.running() {
                history.set_role_silently(member);
            }
        }
        history.cluster.run_round();
    }
    let (observer, n) = unnoticed[0];
    let latest = history.monitor().describe_latest(observer, n);
    let [observer, crashed] = [observer, n].map(|n| history.name(n));
    Err(format!(
        "{crashed} has stopped, but {observer} has not declared it Dead after {rounds} rounds \
         ({SUSPICION}){latest}"
    ))
}

/// Each member that has heard of a suspicion must refute it.
pub(super) fn suspicions_are_refuted(history: &mut History<'_>) -> Result<(), String> {
    let unrefuted = |cluster: &Cluster| {
        let mut suspects = cluster.monitor.iter().flat_map(|it| &it.unrefuted);
        let suspect = suspects.find(|(n, _)| cluster.nodes.contains_key(n));
        suspect.map(|(n, incarnation)| (*n, *incarnation))
    };
    history.end_faults();
    history.cluster.run(10);
    history
        .cluster
        .run_until(PATIENCE, |it| unrefuted(it).is_none());
    let Some((n, incarnation)) = unrefuted(&history.cluster) else {
        return Ok(());
    };
    let latest = history.monitor().describe_latest(n, n);
    Err(format!(
        "{} heard that it is Suspect@{incarnation}, but never said that it is Alive at a greater \
         incarnation ({REFUTATION}){latest}",
        history.name(n)
    ))
}

/// New metadata, newcomers and the claims that a member hears must all reach the others.
pub(super) fn news_spreads(history: &mut History<'_>) -> Result<(), String> {
    history.end_faults();

    // Gossip should not be wasted on members whose crash has not been noticed yet.
    let running = history.cluster.running();
    history.note("each member hears that those that have stopped are Dead".to_owned());
    for n in (1..=history.newest).filter(|n| !running.contains(n)) {
        for &member in &running {
            if let Some((Alive | Suspect, incarnation)) = history.cluster.entry(member, n) {
                let death = history.settings.names.gossip(n, (Dead, incarnation));
                history.cluster.deliver(running[0], member, death);
            }
        }
    }
    history.cluster.run(5);

    // A fault may have kept a newcomer out, so only members that all know each other take part.
    let mut group: Vec<u16> = Vec::new();
    for n in history.cluster.running() {
        if group
            .iter()
            .all(|it| know_each_other(&history.cluster, *it, n))
        {
            group.push(n);
        }
    }
    let [oldest, youngest] = [group[0], group[group.len() - 1]];
    metadata_spreads(history, oldest, &group)?;
    metadata_spreads(history, youngest, &group)?;
    newcomers_join(history, youngest, &group)?;
    news_is_passed_on(history, oldest)
}

fn know_each_other(cluster: &Cluster, one: u16, other: u16) -> bool {
    let is_alive = |observer, n| matches!(cluster.entry(observer, n), Some((Alive, _)));
    is_alive(one, other) && is_alive(other, one)
}

/// Repeats an `attempt` of the `origin` until it `has_reached` each other member of the `group`.
/// Returns one that it never did.
fn find_unreached(
    history: &mut History<'_>,
    origin: u16,
    group: &[u16],
    attempt: impl Fn(&mut History<'_>),
    has_reached: impl Fn(&Cluster, u16) -> bool,
) -> Option<u16> {
    let mut unreached: BTreeSet<u16> = group.iter().copied().filter(|n| *n != origin).collect();
    for count in 1..=ATTEMPTS {
        attempt(history);
        for _ in 0..12 * count {
            history.cluster.run_round();
            let cluster = &history.cluster;
            unreached.retain(|n| cluster.nodes.contains_key(n) && !has_reached(cluster, *n));
            if unreached.is_empty() || !cluster.nodes.contains_key(&origin) {
                return None;
            }
        }
    }
    unreached.first().copied()
}

fn metadata_spreads(history: &mut History<'_>, origin: u16, group: &[u16]) -> Result<(), String> {
    let id = history.settings.names.id(origin);
    let last_old_role = history.roles_set;
    let has_new_role = |cluster: &Cluster, n| {
        let known = metadata(&cluster.nodes[&n], &id);
        let role = known.and_then(|it| it.get("role")?.parse::<u32>().ok());
        role > Some(last_old_role)
    };
    let set_role = |it: &mut History<'_>| it.set_role(origin);
    let Some(member) = find_unreached(history, origin, group, set_role, has_new_role) else {
        return Ok(());
    };
    let latest = history.monitor().describe_latest(member, origin);
    Err(format!(
        "none of the last {ATTEMPTS} changes of {}'s metadata has reached {} ({NEWS}){latest}",
        id.0,
        history.name(member)
    ))
}

fn newcomers_join(history: &mut History<'_>, seed: u16, group: &[u16]) -> Result<(), String> {
    let first = history.newest + 1;
    let knows_a_newcomer = |cluster: &Cluster, n| {
        let mut newcomers = cluster.nodes.range(first..);
        newcomers.any(|(newcomer, _)| know_each_other(cluster, *newcomer, n))
    };
    let join = |it: &mut History<'_>| it.join(seed);
    let Some(member) = find_unreached(history, seed, group, join, knows_a_newcomer) else {
        return Ok(());
    };
    let newest = history.newest;
    let latest = history.monitor().describe_latest(newest, member);
    Err(format!(
        "{} and a newcomer must list each other as Alive, but that holds for none of the last \
         {ATTEMPTS} newcomers ({JOINING}){latest}",
        history.name(member)
    ))
}

/// Takes the `member` out of the cluster, and answers its probes in the name of the others. It
/// must pass on a suspicion and then its refutation, even if it must refute one itself as well.
fn news_is_passed_on(history: &mut History<'_>, member: u16) -> Result<(), String> {
    let names = history.settings.names;
    let peers = history
        .cluster
        .running()
        .into_iter()
        .filter(|n| *n != member);
    let entries = peers.filter_map(|n| Some((n, history.cluster.entry(member, n)?)));
    let peers: Vec<_> = entries.filter(|(_, entry)| is_live(entry.0)).collect();
    // News need not go back to its sender or its subject, so the member needs a third peer.
    let &[(subject, (_, listed)), (sender, _), _, ..] = peers.as_slice() else {
        return Ok(());
    };
    let own_incarnation = history.cluster.entry(sender, member).map_or(0, |it| it.1);
    let mut node = history.cluster.nodes.remove(&member).expect("it has peers");

    let [name, subject_name] = [member, subject].map(|n| history.name(n));
    for (state, incarnation) in [(Suspect, listed + 10), (Alive, listed + 11)] {
        let news = format!("{subject_name} is {state:?}@{incarnation}");
        history.note(format!("{name} hears that {news}"));
        let claim = names.gossip(subject, (state, incarnation));
        let mut actions = node.handle_message(address(sender), claim);
        if state == Alive {
            history.note(format!("{name} hears that it is Suspect@{own_incarnation}"));
            let suspicion = names.gossip(member, (Suspect, own_incarnation));
            actions.extend(node.handle_message(address(sender), suspicion));
        }

        let is_passed_on = (0..PATIENCE).any(|_| {
            let is_news =
                |it: &MemberUpdate| it.id.0 == subject_name && it.incarnation >= incarnation;
            if sent(&actions).any(|(_, message)| updates(message).iter().any(is_news)) {
                return true;
            }
            let mut next = Vec::new();
            for (to, message) in sent(&actions) {
                if let Ping { seq, .. } = *message {
                    let from = names.id(to);
                    next.extend(node.handle_message(address(to), Ack { seq, from }));
                }
            }
            next.extend(node.tick());
            actions = next;
            false
        });
        if !is_passed_on {
            return Err(format!(
                "{name} heard that {news}, but has not gossiped that after {PATIENCE} ticks \
                 ({NEWS})"
            ));
        }
    }
    Ok(())
}
