//! Stages 3 and 4: transactions across groups, at first without moves.

use super::cluster::Cluster;
use super::{done, found, move_shards, read, transact, write};
use crate::{Address, Reply};

/// Section 1.6, hints 1 and 3.
#[test_kit::test]
fn a_transaction_writes_in_all_its_groups_or_in_none() {
    let mut store = Cluster::new();
    store.ask(1, write(&[(0, "a"), (1, "b")]));
    assert_eq!(
        store.ask(2, transact(&[], &[(1, 0)], &[(0, "c"), (2, "d")])),
        done(false, &[(0, 1, "a"), (1, 1, "b"), (2, 0, "")]),
        "the expectation fails in group 2, so the transaction should be refused, and report all \
         three keys"
    );
    assert_eq!(
        store.ask(3, read(&[0, 1, 2])),
        found(&[(0, 1, "a"), (1, 1, "b"), (2, 0, "")]),
        "the first transaction should have written in both of its groups, and the refused one in \
         neither"
    );
}

/// Section 1.6, hint 2.
#[test_kit::test]
fn transactions_that_want_the_same_keys_all_finish() {
    let mut store = Cluster::new();
    store.start(1, write(&[(0, "a"), (1, "a")]));
    store.start(2, write(&[(1, "b"), (2, "b")]));
    store.start(3, write(&[(2, "c"), (0, "c")]));
    for client in 1..=3 {
        store.finish(client);
    }
    let Reply::Done { before, .. } = store.ask(4, read(&[0, 1, 2])) else {
        panic!("a transaction should be answered with `Done`");
    };
    let versions: Vec<_> = before.values().map(|(version, _)| *version).collect();
    assert_eq!(
        versions,
        [2, 2, 2],
        "each of the three keys should have been written by two transactions"
    );
}

/// Section 1.6, hints 1 and 3.
#[test_kit::test]
fn a_client_that_crashes_leaves_no_half_of_a_transaction() {
    for steps in 0..30 {
        let mut store = Cluster::new();
        store.start(1, write(&[(0, "a"), (1, "a")]));
        store.deliver_up_to(steps);
        store.stopped.insert(Address::Client(1));
        store.restart_groups();
        let reply = store.ask(2, read(&[0, 1]));
        assert!(
            reply == found(&[(0, 0, ""), (1, 0, "")])
                || reply == found(&[(0, 1, "a"), (1, 1, "a")]),
            "the writer crashed and the groups restarted after {steps} steps; a read should find \
             both writes or none, but got {reply:?}"
        );
    }
}

/// Section 1.7.
#[test_kit::test]
fn a_shard_can_move_at_any_step_of_a_transaction() {
    for shard in [0, 1] {
        for steps in 0..20 {
            let mut store = Cluster::new();
            store.start(1, write(&[(0, "a"), (1, "a")]));
            store.deliver_up_to(steps);

            let [one, two] = [1, 2].map(Address::Group);
            store.cut.extend([(one, two), (two, one)]);
            store.start(2, move_shards(&[(shard, 3)]));
            store.tick(5);
            store.cut.clear();
            for client in 1..=2 {
                store.finish(client);
            }
            assert_eq!(
                store.ask(3, read(&[0, 1])),
                found(&[(0, 1, "a"), (1, 1, "a")]),
                "groups 1 and 2 lost touch after {steps} steps, and shard {shard} was moved; both \
                 keys should be written once"
            );
        }
    }
}
