//! Picks the messages out of the actions that a member returns.

use std::collections::BTreeSet;

use crate::MemberState::{Alive, Dead, Suspect};
use crate::{GossipAction, GossipMessage, MemberUpdate};

/// All messages, with the number of the receiver.
pub fn sends(actions: &[GossipAction]) -> Vec<(u16, &GossipMessage)> {
    let mut sent = Vec::new();
    for action in actions {
        if let GossipAction::Send { to, message } = action {
            sent.push((to.port(), message));
        }
    }
    sent
}

/// The members that get any message.
pub fn contacts(actions: &[GossipAction]) -> BTreeSet<u16> {
    sends(actions).into_iter().map(|(to, _)| to).collect()
}

/// The receiver and the `seq` of each `Ping`.
pub fn pings(actions: &[GossipAction]) -> Vec<(u16, u64)> {
    let mut sent = Vec::new();
    for (to, message) in sends(actions) {
        if let GossipMessage::Ping { seq, .. } = message {
            sent.push((to, *seq));
        }
    }
    sent
}

#[derive(Debug, PartialEq)]
pub struct SentAck {
    pub to: u16,
    pub seq: u64,
    pub from: String,
}

pub fn acks(actions: &[GossipAction]) -> Vec<SentAck> {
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

/// Each `Gossip` as its receiver and its updates.
pub fn gossips(actions: &[GossipAction]) -> Vec<(u16, &[MemberUpdate])> {
    let mut sent = Vec::new();
    for (to, message) in sends(actions) {
        if let GossipMessage::Gossip { updates } = message {
            sent.push((to, updates.as_slice()));
        }
    }
    sent
}

/// The members to which `news` is gossiped. A `Dead` may be sent as `Suspect`. An `Alive` counts
/// only with an address, without which it cannot add its member.
pub fn receivers_of(actions: &[GossipAction], news: &MemberUpdate) -> BTreeSet<u16> {
    let is_news = |update: &MemberUpdate| {
        let has_state =
            update.state == news.state || (news.state == Dead && update.state == Suspect);
        let is_complete = update.state != Alive || update.address.is_some();
        update.id.0 == news.id.0
            && update.incarnation == news.incarnation
            && has_state
            && is_complete
    };
    gossips(actions)
        .into_iter()
        .filter(|(_, updates)| updates.iter().any(is_news))
        .map(|(to, _)| to)
        .collect()
}
