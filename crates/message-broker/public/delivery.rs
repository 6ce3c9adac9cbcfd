//! Deliveries, acknowledgements and dead letters.

use std::time::Duration;

use super::model::scenarios;
use super::{at, broker, broker_with_clock, id, join, offsets, poll, publish};
use crate::{BrokerConfig, BrokerError, DeliverySemantics};

/// Section 1.5.
#[test_kit::test]
fn a_message_that_is_nacked_comes_again_before_those_behind_it() {
    let mut broker = broker(BrokerConfig::default(), "t", 1, &["consumer"]);
    publish(&mut broker, "t", 3);
    assert_eq!(
        offsets(&mut broker, "consumer"),
        [0, 1, 2],
        "the first poll should deliver all three messages, in order"
    );
    broker
        .nack(&id("group"), &id("consumer"), at("t", 1))
        .expect("the owner should be able to nack a message that is in flight");
    assert_eq!(
        offsets(&mut broker, "consumer"),
        [1, 2],
        "after a nack of offset 1, that message and all behind it should come again, in order"
    );
}

/// Section 1.8, hint 1.
#[test_kit::test]
fn an_acknowledgement_names_the_last_message_that_is_done() {
    let mut broker = broker(BrokerConfig::default(), "t", 1, &["consumer"]);
    publish(&mut broker, "t", 3);
    poll(&mut broker, "consumer", 10);
    broker
        .acknowledge(&id("group"), &id("consumer"), at("t", 1))
        .expect("the owner should be able to acknowledge a delivered message");
    assert_eq!(
        broker.get_committed_offsets(&id("group")),
        at("t", 2),
        "acknowledging offset 1 should commit offset 2, the next to read"
    );
}

/// Section 1.10, hint 1.
#[test_kit::test]
fn a_consumer_without_room_is_told_so() {
    let config = BrokerConfig {
        max_unacked_messages: 2,
        ..Default::default()
    };
    let mut broker = broker(config, "t", 1, &["consumer"]);
    publish(&mut broker, "t", 3);
    assert_eq!(
        offsets(&mut broker, "consumer"),
        [0, 1],
        "the poll should deliver only two of the three messages: `max_unacked_messages` is 2"
    );
    let refused = broker.poll(&id("group"), &id("consumer"), 1, Duration::ZERO);
    assert!(
        matches!(refused, Err(BrokerError::TooManyUnacked)),
        "expected `TooManyUnacked`, because two messages are in flight at a limit of 2; got \
         {refused:?}"
    );
}

/// Section 1.11.
#[test_kit::test]
fn a_message_that_fails_too_often_becomes_a_dead_letter() {
    let config = BrokerConfig {
        max_delivery_attempts: 1,
        ..Default::default()
    };
    let mut broker = broker(config, "t", 1, &["consumer"]);
    publish(&mut broker, "t", 2);
    poll(&mut broker, "consumer", 10);
    broker
        .nack(&id("group"), &id("consumer"), at("t", 0))
        .expect("the owner should be able to nack a message that is in flight");
    assert_eq!(
        offsets(&mut broker, "consumer"),
        [1],
        "offset 0 should be skipped: it has become a dead letter, and must not block the partition"
    );
    assert_eq!(
        broker.stats().messages_per_topic["t.dlq"],
        1,
        "the topic t.dlq should have one message, the copy of the dead letter"
    );
}

/// Section 1.14, hint 1.
#[test_kit::test]
fn at_most_once_is_committed_as_it_is_delivered() {
    let mut broker = broker(BrokerConfig::default(), "t", 1, &[]);
    let semantics = DeliverySemantics::AtMostOnce;
    let joined = broker.join_group(id("group"), id("consumer"), vec![id("t")], semantics);
    joined.expect("joining a group for an existing topic should succeed");
    publish(&mut broker, "t", 3);
    poll(&mut broker, "consumer", 2);
    assert_eq!(
        broker.get_committed_offsets(&id("group")),
        at("t", 2),
        "with `AtMostOnce`, the poll that delivers two messages should commit them"
    );
}

/// Section 1.5, hint 2.
#[test_kit::test]
fn each_poll_continues_where_the_last_one_stopped() {
    let mut broker = broker(BrokerConfig::default(), "t", 1, &["ann"]);
    publish(&mut broker, "t", 5);
    assert_eq!(
        poll(&mut broker, "ann", 2).len(),
        2,
        "the poll should stop at `max_messages`"
    );
    assert_eq!(
        offsets(&mut broker, "ann"),
        [2, 3, 4],
        "the second poll should deliver the rest, without a gap"
    );
}

/// Section 1.8, hint 2. The network delivers two commits in the wrong order.
#[test_kit::test]
fn a_late_commit_does_not_undo_work() {
    let mut broker = broker(BrokerConfig::default(), "t", 1, &["ann"]);
    publish(&mut broker, "t", 5);
    poll(&mut broker, "ann", 5);
    for next in [4, 2] {
        broker
            .commit_offsets(&id("group"), &id("ann"), at("t", next))
            .expect("a commit of delivered messages should be `Ok`, even if it is late");
    }
    assert_eq!(
        broker.get_committed_offsets(&id("group")),
        at("t", 4),
        "after commits of 4 and then 2, the committed offset should still be 4"
    );
}

/// Section 1.8, hint 5.
#[test_kit::test]
fn a_commit_cannot_skip_unread_orders() {
    let mut broker = broker(BrokerConfig::default(), "t", 1, &["ann"]);
    publish(&mut broker, "t", 8);
    poll(&mut broker, "ann", 5);
    let ahead = broker.commit_offsets(&id("group"), &id("ann"), at("t", 7));
    assert!(
        matches!(ahead, Err(BrokerError::InvalidOffset { .. })),
        "expected `InvalidOffset` for a commit of 7: 5 and 6 were never delivered; got {ahead:?}"
    );
}

/// Section 1.9, hint 2. Ann has finished order 0 and is still packing order 1 when order 2 fails.
#[test_kit::test]
fn a_nack_leaves_earlier_orders_unfinished() {
    let mut broker = broker(BrokerConfig::default(), "t", 1, &["ann"]);
    publish(&mut broker, "t", 3);
    poll(&mut broker, "ann", 3);
    broker
        .acknowledge(&id("group"), &id("ann"), at("t", 0))
        .expect("the owner should be able to acknowledge a delivered message");
    broker
        .nack(&id("group"), &id("ann"), at("t", 2))
        .expect("the owner should be able to nack a message that is in flight");
    assert_eq!(
        broker.get_committed_offsets(&id("group")),
        at("t", 1),
        "the committed offset should stay at 1: a nack of 2 does not acknowledge 1"
    );
}

/// Section 1.9, hints 3 and 4.
#[test_kit::test]
fn new_orders_do_not_postpone_the_timeout() {
    if let Err(failure) = scenarios::polls_do_not_postpone_the_timeout() {
        panic!("{failure}");
    }
}

/// Section 1.10, hint 2.
#[test_kit::test]
fn a_busy_partition_does_not_starve_another() {
    let mut broker = broker(BrokerConfig::default(), "t", 2, &["ann"]);
    publish(&mut broker, "t", 10);
    let mut served = [(); 2].map(|()| poll(&mut broker, "ann", 1)[0].partition);
    served.sort_unstable();
    assert_eq!(
        served,
        [0, 1],
        "two polls for one message should serve both partitions, since each has orders waiting"
    );
}

/// Section 1.11, hints 1 and 8. Order 0 crashes five workers, who also hold orders 1 and 2.
#[test_kit::test]
fn only_the_order_that_crashes_its_workers_is_given_up() {
    let (mut broker, clock) = broker_with_clock(BrokerConfig::default(), 1);
    publish(&mut broker, "t", 3);
    for worker in ["ann", "bob", "cat", "dan", "eve"] {
        join(&mut broker, worker, "t");
        poll(&mut broker, worker, 10);
        clock.advance(Duration::from_secs(50));
    }
    join(&mut broker, "fay", "t");
    assert_eq!(
        offsets(&mut broker, "fay"),
        [1, 2],
        "after five deaths, only offset 0 should be a dead letter: it was the first in flight"
    );
}
