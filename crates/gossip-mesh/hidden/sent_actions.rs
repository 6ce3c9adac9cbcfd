//! Picks messages, timers and changes out of the actions that a member returns.

use std::collections::BTreeSet;

use super::simulation::names::{short, show, word};
use crate::MemberState::{Dead, Suspect};
use crate::{GossipAction, GossipMessage, MemberUpdate};

/// All messages, with the number of the receiver.
pub(super) fn sends(actions: &[GossipAction]) -> Vec<(u16, &GossipMessage)> {
    let mut sent = Vec::new();
    for action in actions {
        if let GossipAction::Send { to, message } = action {
            sent.push((to.port(), message));
        }
    }
    sent
}

/// The members that get any message.
pub(super) fn contacts(actions: &[GossipAction]) -> BTreeSet<u16> {
    sends(actions).into_iter().map(|(to, _)| to).collect()
}

/// The receiver and the `seq` of each `Ping`.
pub(super) fn pings(actions: &[GossipAction]) -> Vec<(u16, u64)> {
    let mut sent = Vec::new();
    for (to, message) in sends(actions) {
        if let GossipMessage::Ping { seq, .. } = message {
            sent.push((to, *seq));
        }
    }
    sent
}

/// The receiver of each `Ping`.
pub(super) fn ping_targets(actions: &[GossipAction]) -> Vec<u16> {
    pings(actions).into_iter().map(|(to, _)| to).collect()
}

#[derive(Debug, PartialEq)]
pub(super) struct SentAck {
    pub(super) to: u16,
    pub(super) seq: u64,
    pub(super) from: String,
}

pub(super) fn acks(actions: &[GossipAction]) -> Vec<SentAck> {
    let mut sent = Vec::new();
    for (to, message) in sends(actions) {
        if let GossipMessage::Ack { seq, from } = message {
            sent.push(SentAck {
                to,
                seq: *seq,
                from: from.0.clone(),
            });
        }
    }
    sent
}

/// The receivers of each `SyncRequest`, in ascending order.
pub(super) fn sync_requests(actions: &[GossipAction]) -> Vec<u16> {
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
pub(super) fn gossips(actions: &[GossipAction]) -> Vec<(u16, &[MemberUpdate])> {
    let mut sent = Vec::new();
    for (to, message) in sends(actions) {
        if let GossipMessage::Gossip { updates } = message {
            sent.push((to, updates.as_slice()));
        }
    }
    sent
}

/// The updates of all `Gossip` messages.
pub(super) fn updates(actions: &[GossipAction]) -> impl Iterator<Item = &MemberUpdate> {
    gossips(actions)
        .into_iter()
        .flat_map(|(_, updates)| updates)
}

/// The members to which `news` is gossiped. A `Dead` may be sent as `Suspect`.
pub(super) fn receivers_of(actions: &[GossipAction], news: &MemberUpdate) -> BTreeSet<u16> {
    let is_news = |update: &MemberUpdate| {
        let has_state =
            update.state == news.state || (news.state == Dead && update.state == Suspect);
        update.id.0 == news.id.0 && update.incarnation == news.incarnation && has_state
    };
    gossips(actions)
        .into_iter()
        .filter(|(_, updates)| updates.iter().any(is_news))
        .map(|(to, _)| to)
        .collect()
}

/// Every update that is gossiped, as `m3 Suspect@0`.
pub(super) fn sent_updates(actions: &[GossipAction]) -> Vec<String> {
    updates(actions).map(show).collect()
}

/// Counts the gossiped copies of an `update` such as `m3 Suspect@0`.
pub(super) fn times_sent(actions: &[GossipAction], update: &str) -> usize {
    sent_updates(actions)
        .iter()
        .filter(|sent| *sent == update)
        .count()
}

pub(super) fn timer_names(actions: &[GossipAction]) -> impl Iterator<Item = &str> {
    actions.iter().filter_map(|action| match action {
        GossipAction::ScheduleTimer { name, .. } => Some(name.as_str()),
        _ => None,
    })
}

/// Each timer as `name after N ms`.
pub(super) fn timers(actions: &[GossipAction]) -> Vec<String> {
    let mut set = Vec::new();
    for action in actions {
        if let GossipAction::ScheduleTimer { name, delay } = action {
            set.push(format!("{name} after {} ms", delay.as_millis()));
        }
    }
    set
}

/// Each membership change as `m3 Alive->Suspect`.
pub(super) fn changes(actions: &[GossipAction]) -> Vec<String> {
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

/// Describes each action in one line: first the timers, then the changes, then the messages.
pub(super) fn describe_actions(actions: &[GossipAction]) -> Vec<String> {
    let mut lines = timers(actions);
    lines.extend(changes(actions));
    for (to, message) in sends(actions) {
        lines.push(format!("{} to m{to}", short(message)));
    }
    lines
}
