//! The syllabus's scenarios, and the essential rules. Member `n` is `node<n>` at port 8000 + n.

use std::net::SocketAddr;
use std::time::Instant;

use crate::{GossipAction, GossipConfig, GossipMessage, GossipProtocol};
use crate::{Member, MemberId, MemberState, MemberUpdate};

pub(super) mod cluster;
pub(super) mod driver;
pub(super) mod guarantees;
pub(super) mod histories;
mod monitor;
mod recovery;
pub(super) mod scenarios;
mod trace;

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

pub(super) fn id(n: u16) -> MemberId {
    Names::default().id(n)
}

pub(super) fn address(n: u16) -> SocketAddr {
    ([127, 0, 0, 1], 8000 + n).into()
}

pub(super) fn number_at(address: SocketAddr) -> u16 {
    address.port().wrapping_sub(8000)
}

/// Returns the default settings, with this `probe_interval` and a fifth of it as `probe_timeout`.
pub(super) fn config(probe_interval: u64) -> GossipConfig {
    GossipConfig {
        probe_interval,
        probe_timeout: probe_interval / 5,
        ..GossipConfig::default()
    }
}

pub(super) fn sync(members: impl IntoIterator<Item = u16>, incarnation: u64) -> GossipMessage {
    Names::default().sync(members, incarnation)
}

pub(super) fn gossip(about: u16, claim: (MemberState, u64)) -> GossipMessage {
    Names::default().gossip(about, claim)
}

/// Returns node1, after a `Sync` has introduced the rest of a cluster of this `size`.
pub(super) fn node1(size: u16, config: GossipConfig) -> GossipProtocol {
    let mut node = GossipProtocol::new(id(1), address(1), config);
    node.handle_message(address(2), sync(2..=size, 0));
    node
}

pub(super) fn listed(node: &GossipProtocol, n: u16) -> Option<(MemberState, u64)> {
    let member = node.all_members().into_iter().find(|it| it.id == id(n))?;
    Some((member.state, member.incarnation))
}

pub(super) fn role(node: &GossipProtocol, n: u16) -> Option<&str> {
    Some(node.get_metadata(&id(n))?.get("role")?)
}

/// Returns the messages among the `actions`, each with the number of its receiver.
pub(super) fn sent(actions: &[GossipAction]) -> impl Iterator<Item = (u16, &GossipMessage)> {
    actions.iter().filter_map(|action| match action {
        GossipAction::Send { to, message } => Some((number_at(*to), message)),
        _ => None,
    })
}

pub(super) fn updates(message: &GossipMessage) -> &[MemberUpdate] {
    match message {
        GossipMessage::Gossip { updates } => updates,
        _ => &[],
    }
}
