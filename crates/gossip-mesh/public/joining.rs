//! Joining, and the member list.

use super::model::actions::sends;
use super::{address, id, node1, sync_of};
use crate::{GossipConfig, GossipMessage};

/// Section 1.3, hint 1.
#[test_kit::test]
fn a_new_member_is_alone() {
    let gossip = node1(GossipConfig::default());
    assert_eq!(
        gossip.cluster_size(),
        1,
        "a new member should count itself and no other"
    );
    assert!(
        gossip.is_alive(&id("node1")),
        "a new member should be alive in its own list"
    );
}

/// Section 1.3.
#[test_kit::test]
fn a_list_is_learnt() {
    let mut gossip = node1(GossipConfig::default());
    gossip.handle_message(address(8002), sync_of("node2", 8002));
    assert_eq!(
        gossip.cluster_size(),
        2,
        "node1 should count itself, and node2 from the list that it received"
    );
    assert!(
        gossip.is_alive(&id("node2")),
        "node2 should be alive: it is `Alive` in the list that node1 received"
    );
}

/// Section 1.3, hint 4.
#[test_kit::test]
fn a_newcomer_keeps_asking_its_seed() {
    let mut gossip = node1(GossipConfig::default());
    gossip.bootstrap(vec![address(8002)]);
    for _ in 0..3 {
        let actions = gossip.tick();
        assert!(
            sends(&actions)
                .iter()
                .any(|sent| matches!(sent, (8002, GossipMessage::SyncRequest { .. }))),
            "node1 is still alone, so each tick should send its seed a `SyncRequest`; got {actions:?}"
        );
    }
}
