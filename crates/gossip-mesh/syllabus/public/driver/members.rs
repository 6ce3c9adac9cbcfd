//! The ids, addresses and messages of the numbered members. Member `n` listens at port 8000 + n.

use std::net::SocketAddr;
use std::time::Instant;

use crate::{GossipAction, GossipConfig, GossipMessage};
use crate::{Member, MemberId, MemberState, MemberUpdate};

/// A state with its incarnation.
pub(super) type Claim = (MemberState, u64);

/// The text before each member's number in its id.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Names(&'static str);

impl Default for Names {
    fn default() -> Self {
        Self("node")
    }
}

impl Names {
    /// An id can be any text, even one that looks like a timer's name.
    pub const ALL: [Self; 8] = [
        Self("node"),
        Self("node"),
        Self(""),
        Self("web_eu_"),
        Self("10.0.0.1:"),
        Self("Zürich/db-a #"),
        Self("suspicion_"),
        Self("probe_timeout_"),
    ];

    pub fn id(self, n: u16) -> MemberId {
        MemberId(format!("{}{n}", self.0))
    }

    pub fn number(self, id: &MemberId) -> Option<u16> {
        id.0.strip_prefix(self.0)?.parse().ok()
    }

    /// Returns a `Sync` that lists all the `members` as `Alive` at this `incarnation`.
    pub fn sync(self, members: impl IntoIterator<Item = u16>, incarnation: u64) -> GossipMessage {
        let member = |n| Member {
            id: self.id(n),
            address: address(n),
            state: MemberState::Alive,
            incarnation,
            metadata: Default::default(),
            last_update: Instant::now(),
        };
        let members = members.into_iter().map(member).collect();
        GossipMessage::Sync { members }
    }

    pub fn gossip(self, about: u16, (state, incarnation): (MemberState, u64)) -> GossipMessage {
        let updates = vec![MemberUpdate {
            id: self.id(about),
            state,
            incarnation,
            address: (state == MemberState::Alive).then(|| address(about)),
            metadata: None,
        }];
        GossipMessage::Gossip { updates }
    }
}

pub(crate) fn address(n: u16) -> SocketAddr {
    ([127, 0, 0, 1], 8000 + n).into()
}

pub(super) fn number_at(address: SocketAddr) -> u16 {
    address.port().wrapping_sub(8000)
}

/// Returns the default settings, with this `probe_interval` and a fifth of it as `probe_timeout`.
pub(crate) fn config(probe_interval: u64) -> GossipConfig {
    GossipConfig {
        probe_interval,
        probe_timeout: probe_interval / 5,
        ..GossipConfig::default()
    }
}

/// Returns the messages among the `actions`, each with the number of its receiver.
pub(crate) fn sent(actions: &[GossipAction]) -> impl Iterator<Item = (u16, &GossipMessage)> {
    actions.iter().filter_map(|action| match action {
        GossipAction::Send { to, message } => Some((number_at(*to), message)),
        _ => None,
    })
}

pub(crate) fn updates(message: &GossipMessage) -> &[MemberUpdate] {
    match message {
        GossipMessage::Gossip { updates } => updates,
        _ => &[],
    }
}

pub(super) fn is_live(state: MemberState) -> bool {
    matches!(state, MemberState::Alive | MemberState::Suspect)
}
