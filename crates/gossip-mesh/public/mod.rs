//! The public tests: enough to start with. The hidden tests check more.
//!
//! The `essential_` files check the essential rules in the seeded random runs of `model`.

// generated: modules
mod cluster;
mod essential_claims;
mod essential_news;
mod essential_probes;
mod essential_recovery;
mod failure_detection;
mod helpers;
mod joining;
mod rumours;
mod syllabus;
// end generated

mod model;

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::mpsc;
use std::time::{Duration, Instant};

use crate::{
    GossipAction, GossipConfig, GossipMessage, GossipProtocol, Member, MemberId, MemberState,
    MemberUpdate,
};
use model::driver::Runs;
use model::names::address;

/// Runs `check`, and names the call if one does not return at once (1.3).
#[track_caller]
fn watch(check: fn(&Runs)) {
    let (sender, events) = mpsc::channel();
    let runs = Runs {
        seed: 1,
        observer: Some(sender),
        uses_selectors: false,
        sets_metadata: true,
    };
    let mut last_call = "\nm1 hangs at the first Sync".to_owned();
    let steps = || {
        if let Some(event) = events.try_iter().last() {
            last_call = format!("\nm1 hangs at: {event}");
        }
        last_call.clone()
    };
    test_kit::watch_steps(Duration::from_secs(5), steps, move || check(&runs));
}

#[track_caller]
fn assert_ok<T>(result: Result<T, String>) {
    if let Err(message) = result {
        panic!("{message}");
    }
}

fn id(name: &str) -> MemberId {
    MemberId(name.to_string())
}

/// `node1` at port 8001.
fn node1(config: GossipConfig) -> GossipProtocol {
    GossipProtocol::new(id("node1"), address(8001), config)
}

/// A list of one live member, as a peer sends it.
fn sync_of(name: &str, port: u16) -> GossipMessage {
    GossipMessage::Sync {
        members: vec![Member {
            id: id(name),
            address: address(port),
            state: MemberState::Alive,
            incarnation: 0,
            metadata: HashMap::new(),
            last_update: Instant::now(),
        }],
    }
}

/// All updates that `actions` send, with their receivers.
fn updates(actions: &[GossipAction]) -> Vec<(SocketAddr, MemberUpdate)> {
    let mut sent = Vec::new();
    for action in actions {
        if let GossipAction::Send {
            to,
            message: GossipMessage::Gossip { updates },
        } = action
        {
            sent.extend(updates.iter().map(|update| (*to, update.clone())));
        }
    }
    sent
}

/// `node1`, which knows `node2` at port 8002 and `node3` at port 8003.
fn node1_of_three() -> GossipProtocol {
    let mut gossip = node1(GossipConfig::default());
    gossip.handle_message(address(8002), sync_of("node2", 8002));
    gossip.handle_message(address(8003), sync_of("node3", 8003));
    gossip
}

/// The state and the incarnation that the list has for this member.
fn listed(gossip: &GossipProtocol, name: &str) -> Option<(MemberState, u64)> {
    let members = gossip.all_members();
    let member = members.iter().find(|member| member.id == id(name))?;
    Some((member.state, member.incarnation))
}
