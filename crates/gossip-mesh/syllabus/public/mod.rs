//! The syllabus's scenarios, and the essential rules. Member `n` is `node<n>` at port 8000 + n.

use self::driver::Names;
pub(super) use self::driver::{address, config, sent, updates};
use crate::{GossipConfig, GossipMessage, GossipProtocol, MemberId, MemberState};

pub(super) mod driver;
pub(super) mod guarantees;
pub(super) mod histories;
pub(super) mod scenarios;
mod version;

pub(super) fn id(n: u16) -> MemberId {
    Names::default().id(n)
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
