//! Shorthands for calls on a `GossipProtocol` that overlap with no other call.

use super::poll::now;
use crate::{GossipMessage, GossipMode, GossipProtocol, MemberInfo, MemberState};

pub(super) const MODES: [GossipMode; 3] =
    [GossipMode::Push, GossipMode::Pull, GossipMode::PushPull];

/// Makes up the first record of a member. Its generation is above that of any node in the tests.
pub(super) fn record(id: &str) -> MemberInfo {
    MemberInfo {
        id: id.into(),
        address: String::new(),
        state: MemberState::Alive,
        generation: 9,
        heartbeat: 1,
        metadata: [].into(),
        last_seen: 0,
    }
}

/// Returns the record that `node` keeps of the member `id`.
pub(super) fn look_up(node: &GossipProtocol, id: &str) -> Option<MemberInfo> {
    now(node.members.read()).get(id).cloned()
}

pub(super) fn push_to(node: &GossipProtocol, records: Vec<MemberInfo>) {
    now(node.handle_data(GossipMessage::Push(records)));
}

/// Lets `node` open an exchange with `peer`, and handle the answer.
pub(super) fn exchange(node: &GossipProtocol, peer: &GossipProtocol) {
    let answer = now(peer.handle_data(now(node.open_exchange())));
    now(node.handle_data(answer));
}

/// Runs a round at every node. A message or an answer is lost unless `arrives(from, to)`.
pub(super) fn run_round(nodes: &[GossipProtocol], mut arrives: impl FnMut(usize, usize) -> bool) {
    for (from, node) in nodes.iter().enumerate() {
        for (peer, message) in now(node.gossip_round()) {
            let to = nodes.iter().position(|node| node.node_id == peer.id);
            let to = to.expect("a round should contact only known members");
            if !arrives(from, to) {
                continue;
            }
            let answer = now(nodes[to].handle_data(message));
            if arrives(to, from) {
                now(node.handle_data(answer));
            }
        }
    }
}

pub(super) fn select_peer_ids(node: &GossipProtocol) -> Vec<String> {
    let peers = now(node.select_peers());
    peers.into_iter().map(|peer| peer.id).collect()
}
