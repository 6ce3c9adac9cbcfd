//! Picks messages, timers and changes out of the actions that a member returns.

pub(super) use super::model::actions::{
    SentAck, acks, contacts, gossips, pings, receivers_of, sends,
};
use super::simulation::names::{short, show, word};
use crate::{GossipAction, GossipMessage, MemberUpdate};

/// The receiver of each `Ping`.
pub(super) fn ping_targets(actions: &[GossipAction]) -> Vec<u16> {
    pings(actions).into_iter().map(|(to, _)| to).collect()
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

/// The updates of all `Gossip` messages.
pub(super) fn updates(actions: &[GossipAction]) -> impl Iterator<Item = &MemberUpdate> {
    gossips(actions)
        .into_iter()
        .flat_map(|(_, updates)| updates)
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
