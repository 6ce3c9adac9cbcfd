//! The tests of the syllabus.

use super::model::actions::{gossips, pings, sends};
use super::{address, id, listed, node1, node1_of, rumour, sync_of, updates};
use crate::{GossipConfig, GossipMessage, GossipProtocol, MemberState};

/// Section 1.3, hint 2.
#[test_kit::test]
fn joining_bootstrap_connects_to_seeds() {
    let mut gossip = node1(GossipConfig::default());
    let actions = gossip.bootstrap(vec![address(8002), address(8003)]);
    let mut asked: Vec<u16> = sends(&actions)
        .into_iter()
        .filter(|(_, message)| matches!(message, GossipMessage::SyncRequest { .. }))
        .map(|(port, _)| port)
        .collect();
    asked.sort();
    assert_eq!(
        asked,
        [8002, 8003],
        "`bootstrap` should send one `SyncRequest` to each seed"
    );
}

/// Section 1.4.
#[test_kit::test]
fn failure_detection_probe_cycle() {
    let actions = node1_of(2).tick();
    assert!(
        !pings(&actions).is_empty(),
        "a tick should send a `Ping`, since node1 knows the live member node2; got {actions:?}"
    );
}

/// Section 1.5, hint 4.
#[test_kit::test]
fn failure_detection_suspicion_on_timeout() {
    let config = GossipConfig {
        probe_timeout: 10,
        suspicion_multiplier: 2,
        ..GossipConfig::default()
    };
    let mut gossip = node1(config);
    gossip.handle_message(address(8002), sync_of("node2", 8002));
    gossip.tick();
    gossip.handle_timer("probe_timeout_node2");
    let (state, _) = listed(&gossip, "node2").expect("node2 should still be in the list");
    assert_eq!(
        state,
        MemberState::Suspect,
        "node2 should be `Suspect` at once: it has not answered, and there is no helper to ask"
    );
}

/// Section 1.8, hint 1.
#[test_kit::test]
fn failure_detection_refute_suspicion_with_incarnation() {
    let mut node2 = GossipProtocol::new(id("node2"), address(8002), GossipConfig::default());
    let actions = node2.handle_message(address(8001), rumour("node2", MemberState::Suspect, 0));
    let answers = gossips(&actions).into_iter().filter(|(to, _)| *to == 8001);
    let refuted = answers.flat_map(|(_, updates)| updates).any(|update| {
        update.id == id("node2") && update.state == MemberState::Alive && update.incarnation > 0
    });
    assert!(
        refuted,
        "a suspected member should answer the sender at once with an `Alive` of a greater \
         incarnation; got {actions:?}"
    );
}

/// Section 1.10, hint 1.
#[test_kit::test]
fn dissemination_metadata_propagation() {
    let mut node2 = GossipProtocol::new(id("node2"), address(8002), GossipConfig::default());
    let actions = node1_of(2).update_metadata("role".to_string(), "leader".to_string());
    for (_, message) in sends(&actions) {
        node2.handle_message(address(8001), message.clone());
    }
    let metadata = node2
        .get_metadata(&id("node1"))
        .expect("node2 should have heard of node1");
    assert_eq!(
        metadata.get("role").map(String::as_str),
        Some("leader"),
        "node2 should have the new metadata of node1: `update_metadata` tells other members at \
         once"
    );
}

/// Section 1.10, hint 2.
#[test_kit::test]
fn dissemination_graceful_leave() {
    let mut gossip = node1_of(2);
    let actions = gossip.leave();
    let told = updates(&actions)
        .any(|update| update.id == id("node1") && update.state == MemberState::Left);
    assert!(
        told,
        "`leave` should tell another member at once that node1 is `Left`; got {actions:?}"
    );
    assert!(
        !gossip.is_alive(&id("node1")),
        "a member that has left should not be alive in its own list"
    );
}
