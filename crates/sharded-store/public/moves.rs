//! Stage 2: shards move, and each transaction is within one shard.

use super::cluster::Cluster;
use super::{found, move_shards, read, write};
use crate::{Address, Reply, Request};

/// Section 1.5, hints 1 and 3.
#[test_kit::test]
fn a_shard_takes_its_values_along() {
    let mut store = Cluster::new();
    store.ask(1, write(&[(0, "a")]));
    assert_eq!(
        store.ask(2, move_shards(&[(0, 2), (2, 3)])),
        Reply::Moved,
        "a move should be answered with `Moved`"
    );
    assert_eq!(
        store.ask(3, Request::Owners),
        Reply::Owners(vec![2, 2, 3]),
        "shard 0 should now belong to group 2, and shard 2 still to group 3"
    );
    assert_eq!(
        store.ask(1, read(&[0])),
        found(&[(0, 1, "a")]),
        "a client that does not know of the move should find the value"
    );
}

/// Section 1.5, hints 3 and 4.
#[test_kit::test]
fn a_group_without_shards_can_be_switched_off() {
    let mut store = Cluster::new();
    store.ask(1, write(&[(0, "a")]));
    store.ask(2, move_shards(&[(0, 2)]));
    store.stopped.insert(Address::Group(1));
    assert_eq!(
        store.ask(1, read(&[0])),
        found(&[(0, 1, "a")]),
        "group 1 is switched off after `Moved`; the client should find the value at group 2"
    );
}

/// Section 1.5, hint 4.
#[test_kit::test]
fn a_retry_at_the_new_owner_does_not_write_again() {
    let mut store = Cluster::new();
    let answers = (0..=3).map(|group| (Address::Group(group), Address::Client(1)));
    store.cut.extend(answers);
    store.start(1, write(&[(0, "a")]));
    store.tick(3);
    store.start(2, move_shards(&[(0, 2)]));
    store.tick(10);
    store.cut.clear();
    store.finish(2);
    assert_eq!(
        store.finish(1),
        found(&[(0, 0, "")]),
        "the answer was lost, and then the shard moved; the client should get the answer to its \
         first try"
    );
}

/// Section 1.5, hint 2.
#[test_kit::test]
fn old_messages_do_no_harm_to_a_shard_that_has_returned() {
    let mut store = Cluster::new();
    store.ask(1, write(&[(0, "a")]));
    store.ask(2, move_shards(&[(0, 2)]));
    store.ask(2, move_shards(&[(0, 1)]));
    store.ask(1, write(&[(0, "b")]));
    for packet in store.packets.clone() {
        store.deliver(packet);
        store.settle();
    }
    assert_eq!(
        store.ask(3, read(&[0])),
        found(&[(0, 2, "b")]),
        "every message and proposal was delivered a second time, which should not have changed the \
         key"
    );
}

/// Section 1.5, hints 2 and 3.
#[test_kit::test]
fn a_move_survives_a_restart_at_any_step() {
    for steps in 0..30 {
        let mut store = Cluster::new();
        store.ask(1, write(&[(0, "a")]));
        store.start(2, move_shards(&[(0, 2)]));
        store.deliver_up_to(steps);
        store.restart_groups();
        store.finish(2);
        assert_eq!(
            store.ask(1, read(&[0])),
            found(&[(0, 1, "a")]),
            "all groups restarted after {steps} steps of the move; the value should have survived"
        );
    }
}
