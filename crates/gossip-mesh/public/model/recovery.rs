//! Puts a cluster through a fault, and checks that it recovers once the fault has stopped.
//!
//! Each scenario returns the recovered cluster, so that `comes_to_rest` can go on with it.

use std::net::SocketAddr;

use super::cluster::Cluster;
use super::events::Event;
use super::names::{address, claim, id};
use crate::MemberState::{Alive, Suspect};
use crate::{GossipConfig, GossipMessage, Member};

/// The size of the cluster, where a scenario does not take one.
const SIZE: u16 = 6;
/// Long enough for a rumour to end, and for a silent member to be declared dead.
const FAULT_ROUNDS: usize = 40;
/// Speed is not essential, so this leaves time for twenty comparisons of lists.
const MAX_ROUNDS: usize = 600;
/// A cluster is at rest once its ticks have sent no update for this many rounds.
const QUIET_ROUNDS: usize = 10;

/// The recovered cluster, or a message that says what is still wrong.
pub type Recovery = Result<Cluster, String>;

/// The dead stay in the lists for much longer than a fault lasts.
fn config() -> GossipConfig {
    GossipConfig {
        dead_retention: 300_000,
        ..GossipConfig::default()
    }
}

pub fn after_lost_requests_to_join(size: u16) -> Recovery {
    let mut cluster = Cluster::of_strangers(size, config());
    for n in 2..=size {
        cluster.perform(n, Event::Bootstrap(1));
    }
    cluster.run_with_loss(FAULT_ROUNDS, |_, _, _| true);
    let fault = "all other members tried to join through m1 while all messages were lost";
    wait_until_all_are_alive(
        cluster,
        fault,
        "A member that is alone must keep asking a seed. (1.3)",
    )
}

/// The members 1 to `last` are cut off from the others.
pub fn after_a_partition(size: u16, last: u16) -> Recovery {
    let mut cluster = Cluster::of(size, config());
    cluster.run_with_loss(FAULT_ROUNDS, move |from, to, _| {
        (from <= last) != (to <= last)
    });
    let fault = match last {
        1 => "m1 was cut off from the rest".to_owned(),
        _ => format!("m1 to m{last} were cut off from the rest"),
    };
    wait_until_all_are_alive(
        cluster,
        &fault,
        "Both sides must find each other again. (1.11)",
    )
}

/// A member crashes, and restarts at `new_address`, whose port is its number.
pub fn after_a_restart(size: u16, new_address: SocketAddr) -> Recovery {
    let n = new_address.port();
    let mut cluster = Cluster::of(size, config());
    cluster.run_with_loss(FAULT_ROUNDS, move |from, to, _| from == n || to == n);
    cluster.start(n, new_address);
    cluster.perform(n, Event::Bootstrap(if n == 1 { 2 } else { 1 }));
    let old_address = address(n);
    let fault = format!("m{n} crashed at {old_address} and restarted at {new_address}");
    wait_until_all_are_alive(cluster, &fault, "A member may come back. (1.7, 1.8)")
}

/// All members but m1 hear that m1 has a new incarnation.
pub fn after_a_rumour() -> Recovery {
    let mut cluster = Cluster::of(SIZE, config());
    for n in 2..=SIZE {
        cluster.perform(n, Event::gossip(vec![claim(1, Alive, 1)]));
    }
    let event = "m2 to m6 heard `m1 Alive@1`";
    wait_for_news_of_m1(cluster, event, "The greater incarnation counts. (1.7)")
}

pub fn after_an_accusation() -> Recovery {
    let event = "m1 heard `m1 Suspect@0`";
    wait_for_news_of_m1(
        with_m1_accused(SIZE),
        event,
        "A refutation must reach every member. (1.8, 1.9)",
    )
}

/// Member `n`, which is not m1, misses a refutation.
pub fn after_missed_news(size: u16, n: u16) -> Recovery {
    let mut cluster = with_m1_accused(size);
    cluster.run_with_loss(FAULT_ROUNDS, move |_, to, message| {
        to == n
            && matches!(
                message,
                GossipMessage::Gossip { .. } | GossipMessage::Sync { .. }
            )
    });
    let fault = format!("m1 heard `m1 Suspect@0` while every Gossip and Sync to m{n} was lost");
    wait_for_news_of_m1(
        cluster,
        &fault,
        "Comparing lists must bring the news that gossip has missed. (1.11)",
    )
}

fn with_m1_accused(size: u16) -> Cluster {
    let mut cluster = Cluster::of(size, config());
    cluster.perform(1, Event::gossip(vec![claim(1, Suspect, 0)]));
    cluster
}

fn wait_until_all_are_alive(cluster: Cluster, after: &str, rule: &str) -> Recovery {
    let is_right = |record: &Member, address| record.state == Alive && record.address == address;
    wait(
        cluster,
        after,
        &format!("Alive at its current address. {rule}"),
        is_right,
    )
}

fn wait_for_news_of_m1(cluster: Cluster, after: &str, rule: &str) -> Recovery {
    let is_right = |record: &Member, _| record.id != id(1) || record.incarnation > 0;
    wait(
        cluster,
        after,
        &format!("a record, with an incarnation above 0 for m1. {rule}"),
        is_right,
    )
}

/// Judges one member's record of another, given the address at which that other one listens.
type IsRight = fn(&Member, SocketAddr) -> bool;

/// Runs rounds until every member has a right record of every other one.
fn wait(mut cluster: Cluster, after: &str, expected: &str, is_right: IsRight) -> Recovery {
    let size = cluster.nodes.len();
    let mut rounds = 0;
    while let Some(wrong) = find_wrong_record(&cluster, is_right) {
        if rounds == MAX_ROUNDS {
            return Err(format!(
                "In a cluster of {size}, {after}. After {rounds} more rounds without faults, {wrong}, \
                 expected {expected}"
            ));
        }
        cluster.run_round();
        rounds += 1;
    }
    Ok(cluster)
}

fn find_wrong_record(cluster: &Cluster, is_right: IsRight) -> Option<String> {
    for (owner, node) in &cluster.nodes {
        let list = node.protocol.all_members();
        for (&n, other) in cluster.nodes.iter().filter(|(n, _)| *n != owner) {
            let Some(record) = list.iter().find(|record| record.id == id(n)) else {
                return Some(format!("m{owner} does not list m{n}"));
            };
            if !is_right(record, other.address) {
                return Some(format!(
                    "m{owner} lists m{n} as {:?}@{} at {}",
                    record.state, record.incarnation, record.address
                ));
            }
        }
    }
    None
}

/// Checks that the gossip ends once a cluster has recovered.
pub fn comes_to_rest(recovery: Recovery) -> Result<(), String> {
    let mut cluster = recovery?;
    let size = cluster.nodes.len();
    let mut last_update = String::new();
    let mut quiet_rounds = 0;
    for _ in 0..MAX_ROUNDS {
        quiet_rounds += 1;
        if let Some(update) = cluster.run_round().pop() {
            last_update = update;
            quiet_rounds = 0;
        }
        if quiet_rounds == QUIET_ROUNDS {
            return Ok(());
        }
    }
    Err(format!(
        "{MAX_ROUNDS} rounds after the last change in a cluster of {size}, ticks still send updates such as \
         `{last_update}`, expected none. A claim that changes nothing is not passed on (1.7), a member does \
         not refute its own Alive (1.8), and each update is forgotten in the end (1.9). (1.12)"
    ))
}
