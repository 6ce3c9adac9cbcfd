//! The hidden tests, one file per criterion, and what they share.
//!
//! In all messages `m3` is member 3, which listens at port 3, and `m3 Suspect@5` is the claim that
//! m3 is `Suspect` at incarnation 5.

// generated: modules
mod anti_entropy;
mod calls;
mod dissemination;
mod facts;
mod history;
mod in_a_cluster;
mod indirect_probes;
mod joining;
mod leaving;
mod members;
mod observed;
mod past;
mod precedence;
mod probes;
mod refutation;
mod suspicion;
// end generated

#[path = "../simulation/mod.rs"]
mod simulation;

use ::gossip_mesh as reference;
use std::collections::HashMap;

use testbed::{Random, check_eq};

use crate::{GossipAction, GossipConfig, GossipMessage, GossipProtocol, MemberState, MemberUpdate};
use MemberState::Alive;
use simulation::names::{address, id, record, short, show, word};

/// The size of a large cluster. It is below `MANY`, since each call may go through all members.
const LARGE: u16 = 1_100;

/// Member 1 by itself.
fn alone(config: GossipConfig) -> GossipProtocol {
    GossipProtocol::new(id(1), address(1), config)
}

/// Member 1 in a cluster of `size`: it has a list in which 2, 3, … are alive at incarnation 0.
fn member_of(size: u16, config: GossipConfig) -> GossipProtocol {
    let mut node = alone(config);
    introduce(&mut node, size);
    node
}

/// The same with the default configuration.
fn member(size: u16) -> GossipProtocol {
    member_of(size, GossipConfig::default())
}

/// Gives `node` a list in which all of 1 to `size` but itself are alive at incarnation 0.
fn introduce(node: &mut GossipProtocol, size: u16) {
    let own = node.all_members().first().map(|me| me.id.clone());
    let others = (1..=size).filter(|&n| Some(id(n)) != own);
    let members = others.map(|n| record(n, Alive, 0)).collect();
    node.handle_message(address(2), GossipMessage::Sync { members });
}

/// A claim as members make it: with an address and metadata if it is `Alive`.
fn claim(n: u16, state: MemberState, incarnation: u64) -> MemberUpdate {
    let alive = matches!(state, Alive);
    MemberUpdate {
        id: id(n),
        state,
        incarnation,
        address: alive.then(|| address(n)),
        metadata: alive.then(HashMap::new),
    }
}

/// `node` hears one claim by gossip from member 2.
fn hears(
    node: &mut GossipProtocol,
    about: u16,
    state: MemberState,
    incarnation: u64,
) -> Vec<GossipAction> {
    let updates = vec![claim(about, state, incarnation)];
    node.handle_message(address(2), GossipMessage::Gossip { updates })
}

/// What `node` believes of member `n`, as `Alive@0`.
fn belief(node: &GossipProtocol, n: u16) -> String {
    show_status(status(node, n))
}

/// A member's state and incarnation, or `None` if it is not in the list.
type Status = Option<(MemberState, u64)>;

fn status(node: &GossipProtocol, n: u16) -> Status {
    let members = node.all_members();
    let member = members.iter().find(|member| member.id.0 == id(n).0)?;
    Some((member.state, member.incarnation))
}

fn show_status(status: Status) -> String {
    match status {
        Some((state, incarnation)) => format!("{}@{incarnation}", word(state)),
        None => "not in the list".to_string(),
    }
}

/// All messages, with the number of the receiver.
fn sends(actions: &[GossipAction]) -> Vec<(u16, &GossipMessage)> {
    let mut sent = Vec::new();
    for action in actions {
        if let GossipAction::Send { to, message } = action {
            sent.push((to.port(), message));
        }
    }
    sent
}

/// Receiver and number of each `Ping`.
fn pings(actions: &[GossipAction]) -> Vec<(u16, u64)> {
    let mut sent = Vec::new();
    for (to, message) in sends(actions) {
        if let GossipMessage::Ping { seq, .. } = message {
            sent.push((to, *seq));
        }
    }
    sent
}

/// Each `Ack` as (receiver, `seq`, `from`).
fn acks(actions: &[GossipAction]) -> Vec<(u16, u64, String)> {
    let mut sent = Vec::new();
    for (to, message) in sends(actions) {
        if let GossipMessage::Ack { seq, from } = message {
            sent.push((to, *seq, from.0.clone()));
        }
    }
    sent
}

/// The receivers of each `SyncRequest`, in ascending order.
fn sync_requests(actions: &[GossipAction]) -> Vec<u16> {
    let mut asked = Vec::new();
    for (to, message) in sends(actions) {
        if let GossipMessage::SyncRequest { .. } = message {
            asked.push(to);
        }
    }
    asked.sort();
    asked.dedup();
    asked
}

/// Each `Gossip` as its receiver and its updates.
fn gossips(actions: &[GossipAction]) -> Vec<(u16, &[MemberUpdate])> {
    let mut sent = Vec::new();
    for (to, message) in sends(actions) {
        if let GossipMessage::Gossip { updates } = message {
            sent.push((to, updates.as_slice()));
        }
    }
    sent
}

/// Every update that is gossiped, as `m3 Suspect@0`.
fn told(actions: &[GossipAction]) -> Vec<String> {
    let mut told = Vec::new();
    for (_, updates) in gossips(actions) {
        told.extend(updates.iter().map(show));
    }
    told
}

/// How often `what` is among the updates that are gossiped.
fn times_told(actions: &[GossipAction], what: &str) -> usize {
    told(actions).iter().filter(|said| *said == what).count()
}

fn timer_names(actions: &[GossipAction]) -> impl Iterator<Item = &str> {
    actions.iter().filter_map(|action| match action {
        GossipAction::ScheduleTimer { name, .. } => Some(name.as_str()),
        _ => None,
    })
}

/// Each timer as `name after N ms`.
fn timers(actions: &[GossipAction]) -> Vec<String> {
    let mut set = Vec::new();
    for action in actions {
        if let GossipAction::ScheduleTimer { name, delay } = action {
            set.push(format!("{name} after {} ms", delay.as_millis()));
        }
    }
    set
}

/// Each membership change as `m3 Alive->Suspect`.
fn changes(actions: &[GossipAction]) -> Vec<String> {
    let mut changes = Vec::new();
    for action in actions {
        if let GossipAction::MembershipChange {
            member,
            old_state,
            new_state,
        } = action
        {
            changes.push(format!(
                "{} {}->{}",
                member.0,
                word(*old_state),
                word(*new_state)
            ));
        }
    }
    changes
}

/// Everything in `actions` as one line each, in their order.
fn lines(actions: &[GossipAction]) -> Vec<String> {
    let mut lines = timers(actions);
    lines.extend(changes(actions));
    for (to, message) in sends(actions) {
        lines.push(format!("{} to m{to}", short(message)));
    }
    lines
}

/// Answers every `Ping` in `actions`.
fn answer(node: &mut GossipProtocol, actions: &[GossipAction]) {
    for (target, seq) in pings(actions) {
        node.handle_message(
            address(target),
            GossipMessage::Ack {
                seq,
                from: id(target),
            },
        );
    }
}

/// A tick whose `Ping` is answered; says what it did.
fn tick_answered(node: &mut GossipProtocol) -> Vec<GossipAction> {
    let actions = node.tick();
    answer(node, &actions);
    actions
}

/// `count` answered ticks, and all that they did.
fn ticks_answered(node: &mut GossipProtocol, count: usize) -> Vec<GossipAction> {
    (0..count).flat_map(|_| tick_answered(node)).collect()
}

/// Ticks, answered, until the one that pings `target`, which is not answered; at most `limit`.
/// Says what that tick did, and the number of the `Ping`.
#[track_caller]
fn tick_until_ping_of(
    node: &mut GossipProtocol,
    target: u16,
    limit: usize,
) -> (Vec<GossipAction>, u64) {
    for _ in 0..limit {
        let actions = node.tick();
        match pings(&actions).first() {
            Some(&(pinged, seq)) if pinged == target => return (actions, seq),
            _ => answer(node, &actions),
        }
    }
    let message = format!(
        "m1 did not ping m{target} in {limit} ticks, although it must ping all live members in turn (1.4)"
    );
    panic!("{}", testbed::no_progress(message));
}

/// Lets the probe of `target` fail, by both of its timers, and says what the second one did.
#[track_caller]
fn fail_probe(node: &mut GossipProtocol, target: u16) -> Vec<GossipAction> {
    tick_until_ping_of(node, target, 300);
    let mut actions = node.handle_timer(&format!("probe_timeout_m{target}"));
    actions.extend(node.handle_timer(&format!("indirect_timeout_m{target}")));
    actions
}
