//! Stage 1: the shards stay where they are, and each transaction is within one group.

use super::cluster::{Cluster, Packet};
use super::{done, found, read, transact, write};
use crate::{Address, State};

/// Section 1.4, hint 3.
#[test_kit::test]
fn a_read_finds_what_was_written() {
    let mut store = Cluster::new();
    assert_eq!(
        store.ask(1, write(&[(0, "a"), (3, "b")])),
        found(&[(0, 0, ""), (3, 0, "")]),
        "a write should report its keys as they were before it: version 0, and the empty value"
    );
    assert_eq!(
        store.ask(2, read(&[0, 3, 6])),
        found(&[(0, 1, "a"), (3, 1, "b"), (6, 0, "")]),
        "another client should find both values at version 1"
    );
}

/// Section 1.4, hint 3.
#[test_kit::test]
fn a_transaction_writes_only_if_its_expectations_hold() {
    let mut store = Cluster::new();
    store.ask(1, write(&[(1, "a")]));
    assert_eq!(
        store.ask(1, transact(&[], &[(1, 0)], &[(4, "b")])),
        done(false, &[(1, 1, "a"), (4, 0, "")]),
        "key 1 is at version 1, so a transaction that expects version 0 should be refused"
    );
    assert_eq!(
        store.ask(1, transact(&[], &[(1, 1)], &[(4, "c")])),
        done(true, &[(1, 1, "a"), (4, 0, "")]),
        "the refused transaction should have written nothing, and this one should commit"
    );
}

/// Section 1.4, hint 2.
#[test_kit::test]
fn a_retry_after_a_lost_answer_does_not_write_again() {
    let mut store = Cluster::new();
    store.cut.insert((Address::Group(1), Address::Client(1)));
    store.start(1, write(&[(0, "a")]));
    store.tick(10);
    store.cut.clear();
    assert_eq!(
        store.finish(1),
        found(&[(0, 0, "")]),
        "the answers were lost for a second; the client should still get the answer to its first \
         try"
    );
    assert_eq!(
        store.ask(2, read(&[0])),
        found(&[(0, 1, "a")]),
        "the key should have been written only once, despite the retries"
    );
}

/// Section 1.4, hints 1 and 3.
#[test_kit::test]
fn a_deposed_leader_gives_no_stale_answer() {
    let mut store = Cluster::new();
    store.ask(1, write(&[(0, "old")]));
    store.depose(1, 2);
    store.ask(1, write(&[(0, "new")]));
    store.start(2, read(&[0]));
    store.tick(5);
    store.dismiss();
    assert_eq!(
        store.finish(2),
        found(&[(0, 2, "new")]),
        "the read began after the second write, but reached a deposed leader first; it should find \
         the new value"
    );
}

/// Section 1.4, no hint.
#[test_kit::test]
fn a_client_waits_for_a_group_that_is_down() {
    let mut store = Cluster::new();
    store.stopped.insert(Address::Group(1));
    store.start(1, write(&[(0, "a")]));
    store.tick(300);
    store.stopped.clear();
    assert_eq!(
        store.finish(1),
        found(&[(0, 0, "")]),
        "group 1 was down for 30 seconds; the client should have gone on trying"
    );
}

/// Section 1.4, hint 3.
#[test_kit::test]
fn another_replica_reaches_the_same_state() {
    let mut store = Cluster::new();
    for round in 0..10 {
        let value = round.to_string();
        for client in 1..=4 {
            store.start(client, write(&[(0, &value), (3 * client, &value)]));
        }
        for client in 1..=4 {
            store.finish(client);
        }
    }

    let mut replica = State::new(1, &store.setup);
    for packet in &store.packets {
        if let Packet::Proposal(1, command) = packet {
            replica.apply(command.clone());
        }
    }
    assert_eq!(
        &replica,
        store.state(1),
        "a new replica that applies the log of group 1 should reach the state of its leader"
    );
}
