//! Consumers that share partitions, and take them over from each other.

use std::time::Duration;

use super::{at, broker, broker_with_clock, create, id, join, offsets, poll, publish};
use crate::{BrokerConfig, BrokerError, DeliverySemantics};

/// Section 1.7, hints 1 and 2.
#[test_kit::test]
fn who_has_left_is_refused_and_the_next_owner_starts_at_what_is_committed() {
    let mut broker = broker(BrokerConfig::default(), "t", 1, &["ann"]);
    publish(&mut broker, "t", 3);
    assert_eq!(
        offsets(&mut broker, "ann"),
        [0, 1, 2],
        "ann, the only member, should get all three messages, in order"
    );

    broker
        .acknowledge(&id("group"), &id("ann"), at("t", 0))
        .expect("the owner should be able to acknowledge a delivered message");
    broker
        .leave_group(&id("group"), &id("ann"))
        .expect("a member should be able to leave its group");
    join(&mut broker, "bob", "t");

    let late = broker.acknowledge(&id("group"), &id("ann"), at("t", 2));
    assert!(
        matches!(late, Err(BrokerError::ConsumerNotRegistered(_))),
        "expected `ConsumerNotRegistered`, because ann has left the group; got {late:?}"
    );
    assert_eq!(
        offsets(&mut broker, "bob"),
        [1, 2],
        "the new owner should start at the committed offset, 1: the late acknowledgement changes \
         nothing"
    );
}

/// Section 1.6, hint 2.
#[test_kit::test]
fn the_remaining_worker_takes_all_partitions() {
    let mut broker = broker(BrokerConfig::default(), "t", 4, &["ann", "bob"]);
    broker
        .leave_group(&id("group"), &id("ann"))
        .expect("a member should be able to leave its group");
    let owned = broker.assignment(&id("group"), &id("bob"));
    assert_eq!(
        owned.expect("bob should still be a member").len(),
        4,
        "bob should own all four partitions once ann has left"
    );
}

/// Section 1.14, hint 1. Ann takes an order and crashes, while bob keeps polling.
#[test_kit::test]
fn the_order_of_a_crashed_worker_is_not_lost() {
    for semantics in [
        DeliverySemantics::AtLeastOnce,
        DeliverySemantics::ExactlyOnce,
    ] {
        let (mut broker, clock) = broker_with_clock(BrokerConfig::default(), 2);
        publish(&mut broker, "t", 2);
        for worker in ["ann", "bob"] {
            broker
                .join_group(id("group"), id(worker), vec![id("t")], semantics)
                .expect("joining a group for an existing topic should succeed");
        }

        let taken = poll(&mut broker, "ann", 10);
        assert_eq!(
            taken.len(),
            1,
            "ann should get the one order in her partition, although it is older than the group"
        );

        // Bob's first poll renews his session, so only ann exceeds the timeout of 45 s.
        clock.advance(Duration::from_secs(25));
        poll(&mut broker, "bob", 10);
        clock.advance(Duration::from_secs(25));
        let inherited = poll(&mut broker, "bob", 10);
        assert!(
            inherited
                .iter()
                .any(|order| order.message.id == taken[0].message.id),
            "{semantics:?}: bob should get ann's order after her 50 s of silence; got \
             {inherited:?}"
        );
    }
}

/// Section 1.7, hints 1 and 2. Ann is still a member, but her partition has gone to bob.
#[test_kit::test]
fn a_former_owner_cannot_commit() {
    let mut broker = broker(BrokerConfig::default(), "t", 1, &["ann"]);
    create(&mut broker, "returns", 1);
    publish(&mut broker, "t", 3);
    poll(&mut broker, "ann", 3);
    join(&mut broker, "ann", "returns");
    join(&mut broker, "bob", "t");
    poll(&mut broker, "bob", 3);

    let acknowledged = broker.acknowledge(&id("group"), &id("ann"), at("t", 2));
    let committed = broker.commit_offsets(&id("group"), &id("ann"), at("t", 3));
    let nacked = broker.nack(&id("group"), &id("ann"), at("t", 0));
    for (call, result) in [
        ("acknowledge", acknowledged),
        ("commit_offsets", committed),
        ("nack", nacked),
    ] {
        assert!(
            matches!(result, Err(BrokerError::ConsumerNotRegistered(_))),
            "expected `ConsumerNotRegistered` from ann's `{call}`: bob is the owner; got \
             {result:?}"
        );
    }
}

/// Section 1.6, hint 1.
#[test_kit::test]
fn two_workers_share_four_topics_of_one_partition() {
    let mut broker = broker(BrokerConfig::default(), "a", 1, &[]);
    for name in ["b", "c", "d"] {
        create(&mut broker, name, 1);
    }
    for worker in ["ann", "bob"] {
        let topics = ["a", "b", "c", "d"].map(id).to_vec();
        broker
            .join_group(
                id("group"),
                id(worker),
                topics,
                DeliverySemantics::AtLeastOnce,
            )
            .expect("joining a group for existing topics should succeed");
    }
    let owned = broker.assignment(&id("group"), &id("bob"));
    assert_eq!(
        owned.expect("bob should be a member").len(),
        2,
        "bob should own two of the four partitions: shares are counted over all topics"
    );
}
