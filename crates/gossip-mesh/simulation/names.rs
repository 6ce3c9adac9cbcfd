//! Names and addresses of members, and short descriptions of messages. `m3 Suspect@5` is the claim
//! that member 3 is `Suspect` at incarnation 5.

use std::collections::HashMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Instant;

use crate::{GossipMessage, Member, MemberId, MemberState, MemberUpdate};
use MemberState::{Alive, Dead, Left, Suspect};

/// The member number `n` is called `m<n>` and listens at port `n`.
pub(crate) fn id(n: u16) -> MemberId {
    MemberId(format!("m{n}"))
}

pub(crate) fn address(n: u16) -> SocketAddr {
    SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), n)
}

/// Builds the entry for member `n` in a `Sync`.
pub(crate) fn record(n: u16, state: MemberState, incarnation: u64) -> Member {
    Member {
        id: id(n),
        address: address(n),
        state,
        incarnation,
        metadata: HashMap::new(),
        last_update: Instant::now(),
    }
}

/// The name of a state.
pub(crate) fn word(state: MemberState) -> &'static str {
    match state {
        Alive => "Alive",
        Suspect => "Suspect",
        Dead => "Dead",
        Left => "Left",
    }
}

/// Describes a claim, as in `m3 Suspect@5`.
pub(crate) fn show(update: &MemberUpdate) -> String {
    format!(
        "{} {}@{}",
        update.id.0,
        word(update.state),
        update.incarnation
    )
}

/// Describes a message in a few words, as in `PingReq 7 for m3`.
pub(crate) fn short(message: &GossipMessage) -> String {
    match message {
        GossipMessage::Ping { seq, .. } => format!("Ping {seq}"),
        GossipMessage::Ack { seq, from } => format!("Ack {seq} of {}", from.0),
        GossipMessage::PingReq { seq, target, .. } => format!("PingReq {seq} for {}", target.0),
        GossipMessage::Gossip { updates } => {
            let updates: Vec<String> = updates.iter().map(show).collect();
            format!("Gossip [{}]", updates.join(", "))
        }
        GossipMessage::Sync { members } => format!("Sync of {} members", members.len()),
        GossipMessage::SyncRequest { .. } => "SyncRequest".to_string(),
    }
}
