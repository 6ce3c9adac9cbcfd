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
use std::sync::mpsc;
use std::time::{Duration, Instant};

use crate::{
    GossipAction, GossipConfig, GossipMessage, GossipProtocol, Member, MemberId, MemberState,
    MemberUpdate,
};
use model::actions::gossips;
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

/// A `Gossip` with one claim about this member.
fn rumour(name: &str, state: MemberState, incarnation: u64) -> GossipMessage {
    let updates = vec![MemberUpdate {
        id: id(name),
        state,
        incarnation,
        address: None,
        metadata: None,
    }];
    GossipMessage::Gossip { updates }
}

/// All updates that `actions` send.
fn updates(actions: &[GossipAction]) -> impl Iterator<Item = &MemberUpdate> {
    gossips(actions)
        .into_iter()
        .flat_map(|(_, updates)| updates)
}

/// `node1`, which knows the rest of a cluster of this `size`: `node2` at port 8002, and so on.
fn node1_of(size: u16) -> GossipProtocol {
    let mut gossip = node1(GossipConfig::default());
    for n in 2..=size {
        gossip.handle_message(address(8000 + n), sync_of(&format!("node{n}"), 8000 + n));
    }
    gossip
}

/// The state and the incarnation that the list has for this member.
fn listed(gossip: &GossipProtocol, name: &str) -> Option<(MemberState, u64)> {
    let members = gossip.all_members();
    let member = members.iter().find(|member| member.id == id(name))?;
    Some((member.state, member.incarnation))
}
