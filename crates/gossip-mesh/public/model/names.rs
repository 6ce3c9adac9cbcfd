//! The ids and addresses of the numbered members, and claims about them.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use crate::MemberState::Alive;
use crate::{GossipMessage, Member, MemberId, MemberState, MemberUpdate};

pub fn id(n: u16) -> MemberId {
    MemberId(format!("m{n}"))
}

pub fn address(n: u16) -> SocketAddr {
    ([127, 0, 0, 1], n).into()
}

/// The number of the member with this id, or 0 for an id that no test has used.
pub fn number_of(id: &MemberId) -> u16 {
    id.0.trim_start_matches('m').parse().unwrap_or(0)
}

/// Builds a claim about member `n`. Only an `Alive` has an address and metadata.
pub fn claim(n: u16, state: MemberState, incarnation: u64) -> MemberUpdate {
    let alive = matches!(state, Alive);
    MemberUpdate {
        id: id(n),
        state,
        incarnation,
        address: alive.then(|| address(n)),
        metadata: alive.then(HashMap::new),
    }
}

/// Describes a claim, as in `m3 Suspect@5`.
pub fn show(update: &MemberUpdate) -> String {
    format!("{} {:?}@{}", update.id.0, update.state, update.incarnation)
}

/// Builds a `Sync` with one entry for each claim.
pub fn list_of(claims: impl IntoIterator<Item = MemberUpdate>) -> GossipMessage {
    // The sender's clock is behind, which must not matter.
    let now = Instant::now();
    let last_update = now.checked_sub(Duration::from_secs(60)).unwrap_or(now);
    let members = claims.into_iter().map(|claim| Member {
        address: claim.address.unwrap_or(address(number_of(&claim.id))),
        id: claim.id,
        state: claim.state,
        incarnation: claim.incarnation,
        metadata: claim.metadata.unwrap_or_default(),
        last_update,
    });
    GossipMessage::Sync {
        members: members.collect(),
    }
}
