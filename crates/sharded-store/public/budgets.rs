//! Stage 5: what a request needs, and what it costs.

use super::cluster::{Cluster, Packet, encode};
use super::{found, move_shards, read, write};
use crate::{Address, CONTROLLER};

/// The five seconds that a store gets to clean up and become idle.
const CLEANUP_TICKS: usize = 50;

/// Section 1.8, hint 1.
#[test_kit::test]
fn one_group_serves_its_shards_alone() {
    let mut store = Cluster::new();
    store.stopped.extend([CONTROLLER, 2, 3].map(Address::Group));
    assert_eq!(
        store.try_ask(1, write(&[(0, "a")])),
        Some(found(&[(0, 0, "")])),
        "all other groups are down, but group 1 should serve the shard that it has always owned"
    );
}

/// Section 1.8, no hint.
#[test_kit::test]
fn a_client_remembers_the_new_owner_of_a_shard() {
    let mut store = Cluster::new();
    store.ask(2, move_shards(&[(0, 2)]));
    store.ask(1, write(&[(0, "a")]));
    store.tick(CLEANUP_TICKS);
    store.stopped.extend([CONTROLLER, 1, 3].map(Address::Group));
    assert_eq!(
        store.try_ask(1, read(&[0])),
        Some(found(&[(0, 1, "a")])),
        "the client has used shard 0 since it moved to group 2, so it should need no other group"
    );
}

/// Section 1.8, hint 2.
#[test_kit::test]
fn a_move_that_waits_holds_up_no_other_shard() {
    let mut store = Cluster::new();
    store.ask(2, move_shards(&[(1, 1)]));
    store.tick(CLEANUP_TICKS);
    store.stopped.insert(Address::Group(3));
    store.start(2, move_shards(&[(0, 3)]));
    store.tick(10);
    assert_eq!(
        store.try_ask(1, read(&[1])),
        Some(found(&[(1, 0, "")])),
        "group 1 cannot hand shard 0 to group 3, which is down; it should still serve shard 1"
    );
}

/// Section 1.8, hint 2.
#[test_kit::test]
fn the_old_owner_deletes_its_copy() {
    let mut store = Cluster::new();
    let value = "x".repeat(1_000);
    for row in 0..16 {
        store.ask(1, write(&[(3 * row, &value)]));
    }
    store.ask(2, move_shards(&[(0, 2)]));
    store.tick(CLEANUP_TICKS);
    let bytes = encode(store.state(1)).len();
    assert!(
        bytes < 8_000,
        "group 1 has handed over 16,000 bytes; its state should have fewer than 8,000, but has \
         {bytes}"
    );
}

/// Section 1.8, hint 1.
#[test_kit::test]
fn the_log_rests_when_the_clients_do() {
    let mut store = Cluster::new();
    store.ask(1, write(&[(0, "a"), (1, "a")]));
    store.ask(2, move_shards(&[(0, 2)]));
    store.tick(CLEANUP_TICKS);
    store.packets.clear();
    store.tick(20);
    let is_proposal = |packet: &&Packet| matches!(packet, Packet::Proposal(..));
    let proposal = store.packets.iter().find(is_proposal);
    assert!(
        proposal.is_none(),
        "five seconds after the last request, no group should propose anything, but there is \
         {proposal:?}"
    );
}
