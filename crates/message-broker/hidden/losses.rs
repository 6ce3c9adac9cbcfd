//! Criterion "promises": rare ways to lose a message. These tests check only that it is delivered
//! in the end.

use std::collections::BTreeSet;
use std::ops::Range;

use testbed::MANY;

use super::Call::{
    Acknowledge, Cleanup, Create, Delete, Join, Leave, Nack, Poll, Publish, Rebalance, Seek,
};
use super::model::{rules, scenarios};
use super::{Bench, WEEKS, check_rule, config, id, message, require};
use crate::{BrokerConfig, DeliverySemantics, Message, Offset};

/// Lets c poll and acknowledge everything, and checks that it receives the messages with these
/// numbers in their ids.
#[track_caller]
fn check_delivered(bench: &mut Bench, numbers: Range<usize>, rule: &str) {
    let mut missing: BTreeSet<String> = numbers.map(|number| format!("m{number}")).collect();
    for _ in 0..MANY {
        bench.attempt(Poll("c", MANY));
        let polled = std::mem::take(&mut bench.polled);
        for delivered in &polled {
            missing.remove(&delivered.message.id);
        }
        for batch in polled.chunk_by(|a, b| a.partition == b.partition) {
            let last = &batch[batch.len() - 1];
            let place = format!("{}:{}", last.topic, last.partition);
            bench.attempt(Acknowledge("c", &[(&place, last.offset)]));
        }
        if polled.is_empty() || missing.is_empty() {
            break;
        }
    }
    bench.check(
        "the number of messages that the final polls did not deliver",
        missing.len(),
        0,
        rule,
    );
}

#[test]
fn a_long_backlog_is_kept_and_delivered_again() {
    a_backlog_outlasts_weeks();
    require(scenarios::similar_messages_all_arrive());
}

fn a_backlog_outlasts_weeks() {
    // The backlog is in one long partition, or in more partitions than a byte can number.
    for (partitions, count) in [(1, MANY), (300, 300)] {
        let mut bench = Bench::with(config(), partitions, &["c"]);
        bench.run(Publish("t", count));
        bench.run(Poll("c", count));
        bench.pass(WEEKS);
        bench.run(Publish("t", 1));
        check_delivered(
            &mut bench,
            0..count + 1,
            "The broker must redeliver every unacknowledged message, however many there are and \
             however old they are. Only `cleanup_expired` drops messages. (1.9, 1.12)",
        );
    }
}

#[test]
fn a_consumer_that_keeps_polling_gets_its_overdue_messages() {
    for semantics in [
        DeliverySemantics::AtLeastOnce,
        DeliverySemantics::ExactlyOnce,
    ] {
        for max_unacked_messages in [4, 100] {
            polls_do_not_postpone_the_timeout(semantics, max_unacked_messages);
        }
    }
}

fn polls_do_not_postpone_the_timeout(semantics: DeliverySemantics, max_unacked_messages: usize) {
    let settings = BrokerConfig {
        max_unacked_messages,
        ..config()
    };
    let mut bench = Bench::with(settings, 1, &[]);
    bench.semantics = semantics;
    bench.run(Join("c", &["t"]));
    bench.run(Publish("t", 5));
    bench.run(Poll("c", 4));
    bench.run(Acknowledge("c", &[("t:0", 0)]));

    // The consumer polls more often than the timeout of 30 s, for 20 minutes.
    let mut deliveries = 0;
    for _ in 0..60 {
        bench.pass(20_000);
        bench.attempt(Poll("c", 10));
        deliveries += bench.polled.iter().filter(|it| it.offset == 1).count();
    }
    bench.check(
        &testbed::no_progress("whether t:0 [1] was redelivered at least twice"),
        deliveries >= 2,
        true,
        &format!(
            "A message that is not acknowledged within 30,000 ms must be redelivered, even with \
             {semantics:?} and a `max_unacked_messages` of {max_unacked_messages}. (1.9)"
        ),
    );
}

#[test]
fn a_new_topic_of_an_old_name_loses_nothing() {
    // When t is deleted, the group is reading it, is empty, or has moved to another topic.
    for last_call in [Poll("c", 1), Leave("c"), Join("c", &["u"])] {
        let settings = BrokerConfig {
            max_delivery_attempts: 1,
            ..config()
        };
        let mut bench = Bench::with(settings, 1, &["c"]);
        bench.attempt(Create("u", 1));
        bench.attempt(Publish("t", 4));
        bench.attempt(Poll("c", 10));
        bench.attempt(Acknowledge("c", &[("t:0", 0)]));
        bench.attempt(Nack("c", &[("t:0", 2)]));
        bench.attempt(last_call);
        bench.attempt(Delete("t"));
        bench.attempt(Create("t", 1));

        // The new messages reuse the ids of the old ones.
        bench.published = 0;
        bench.run(Publish("t", 4));
        bench.run(Join("c", &["t"]));
        check_delivered(
            &mut bench,
            0..4,
            "The broker must forget everything about a deleted topic. A new topic with the same \
             name must deliver all of its messages, even if their ids or offsets were used before. \
             (1.3)",
        );
    }
}

#[test]
fn a_cleanup_loses_nothing_that_is_kept() {
    // The cleanup drops two messages, so it leaves either none or two of those in flight.
    for (in_flight, joins) in [(1, false), (4, false), (4, true)] {
        let mut bench = Bench::with(config(), 1, &["c"]);
        bench.run(Publish("t", 2));
        bench.pass(config().retention_ms + 100);
        // By the broker's clock, the producer's timestamps on these messages are a day old.
        bench.run(Publish("t", 3));
        bench.run(Poll("c", in_flight));
        bench.run(Cleanup);

        bench.pass(3 * config().ack_timeout_ms);
        if joins {
            bench.run(Join("c", &["t"]));
        }
        check_delivered(
            &mut bench,
            2..5,
            "A message's age counts from its arrival at the broker. Offsets 2 to 4 have just \
             arrived and are unacknowledged, so they must be delivered. (1.12)",
        );

        bench.publish("t", message("m0"));
        check_delivered(
            &mut bench,
            0..1,
            "A cleanup forgets the ids of the messages that it drops, so the second publish of m0 \
             must be stored and delivered. (1.12)",
        );
    }
}

#[test]
fn a_refused_call_and_a_seek_lose_nothing() {
    refused_calls_lose_nothing();
    a_seek_lasts_for_one_generation();
    require(scenarios::a_large_batch_is_all_or_nothing());
}

fn refused_calls_lose_nothing() {
    let mut bench = Bench::with(config(), 1, &["c"]);
    let large = |name| Message {
        payload: vec![0; 2 * config().max_message_size],
        ..message(name)
    };
    let _ = bench
        .broker
        .publish_batch(&id("t"), vec![message("m0"), large("m1")]);
    let _ = bench.broker.publish(&id("t"), large("m2"));
    bench.record(
        "publish_batch(m0, m1 of 2 MiB), publish(m2 of 2 MiB)",
        "too large",
    );

    bench.run(Publish("t", 3));
    bench.attempt(Create("t", 1));
    bench.attempt(Seek("c", "t:0", 9));
    check_delivered(
        &mut bench,
        0..3,
        "A refused call must change nothing, so m0 to m2 must be stored and delivered when they \
         are published again. (1.15)",
    );
}

fn a_seek_lasts_for_one_generation() {
    let mut bench = Bench::with(config(), 1, &["c"]);
    bench.run(Publish("t", 3));
    bench.run(Poll("c", 3));
    bench.attempt(Acknowledge("c", &[("t:0", 2)]));

    bench.run(Publish("t", 3));
    bench.run(Poll("c", 1));
    bench.attempt(Seek("c", "t:0", 5));
    let _ = bench.broker.seek_to_end(&id("g"), &id("c"), &id("t"), 0);
    bench.record("c: seek_to_end(t:0)", "done");
    bench.run(Leave("c"));
    bench.run(Join("c", &["t"]));
    check_delivered(
        &mut bench,
        3..6,
        "A seek commits nothing, so the next generation must deliver the messages that the seek \
         skipped. (1.13)",
    );
}

#[test]
fn a_message_that_is_given_up_is_stored_whatever_its_size_and_id() {
    a_dead_letter_is_never_refused();
    require(scenarios::dead_letters_are_not_lost_either());
}

fn a_dead_letter_is_never_refused() {
    let settings = BrokerConfig {
        // A payload just fits, so the headers of a dead letter exceed the limit.
        max_message_size: 2,
        max_delivery_attempts: 1,
        ..config()
    };
    let mut bench = Bench::with(settings, 1, &["c"]);
    bench.run(Create("t.dlq", 2));
    bench.publish("t.dlq", message("m0"));

    check_failed_message_is_kept(&mut bench, 0);

    bench.attempt(Delete("t.dlq"));
    check_failed_message_is_kept(&mut bench, 1);
}

/// Publishes the message that gets `offset`, nacks it, and looks for it in both topics.
fn check_failed_message_is_kept(bench: &mut Bench, offset: Offset) {
    let letters_before = bench.dead_letters().len();
    bench.run(Publish("t", 1));
    bench.run(Poll("c", 10));
    bench.attempt(Nack("c", &[("t:0", offset)]));
    bench.run(Poll("c", 10));

    let is_back = bench.polled.iter().any(|it| it.offset == offset);
    let is_stored = bench.dead_letters().len() > letters_before;
    bench.check(
        "whether the nacked message was redelivered or added to t.dlq",
        is_back || is_stored,
        true,
        "The broker must store a dead letter even if the message is too large, its id is a \
         duplicate, or the dead letter topic has to be created again. (1.11)",
    );
}

#[test]
fn timeouts_deaths_and_later_joins_lose_nothing() {
    a_silent_owner_loses_nothing();
    a_later_join_does_not_weaken_the_semantics();
    a_dead_letter_leaves_earlier_messages_unfinished();
    check_rule(&rules::NO_LOSS);
}

fn a_silent_owner_loses_nothing() {
    let settings = BrokerConfig {
        ack_timeout_ms: 100,
        session_timeout_ms: 300,
        max_delivery_attempts: 1,
        ..config()
    };
    // The owner has a message in flight in each partition, or none. After 200 ms of silence its
    // messages are overdue, and after 400 ms it is dead.
    for (in_flight, silence) in [(3, 200), (3, 400), (0, 400)] {
        let mut bench = Bench::with(settings.clone(), 3, &["c"]);
        bench.run(Publish("t", in_flight));
        bench.drain("c", 10);
        bench.pass(silence);
        bench.attempt(Poll("c", 10));
        bench.run(Join("c", &["t"]));
        bench.run(Publish("t", 3 - in_flight));

        let mut found = bench.dead_letters();
        for _ in 0..3 {
            bench.run(Poll("c", 10));
            found.extend(bench.polled.iter().map(|it| it.message.id.clone()));
        }
        let lost: Vec<&str> = ["m0", "m1", "m2"]
            .into_iter()
            .filter(|name| !found.contains(&id(name)))
            .collect();
        bench.check(
            "messages that are neither delivered nor in t.dlq",
            lost.join(", "),
            "",
            "A message that was never acknowledged must either be delivered again or become a dead \
             letter. (1.11, 1.14)",
        );
    }
}

fn a_later_join_does_not_weaken_the_semantics() {
    let mut bench = Bench::with(config(), 1, &["c"]);
    bench.semantics = DeliverySemantics::AtMostOnce;
    bench.attempt(Join("c", &["t"]));
    bench.run(Publish("t", 2));
    bench.run(Poll("c", 10));
    bench.attempt(Join("c", &["t"]));
    check_delivered(
        &mut bench,
        0..2,
        "The first join sets a group's semantics, here `AtLeastOnce`, so unacknowledged messages \
         are redelivered even after a join with `AtMostOnce`. (1.6)",
    );
}

fn a_dead_letter_leaves_earlier_messages_unfinished() {
    let settings = BrokerConfig {
        max_delivery_attempts: 2,
        ..config()
    };
    let mut bench = Bench::with(settings, 1, &["c"]);
    bench.run(Publish("t", 2));
    for _ in 0..2 {
        bench.run(Poll("c", 10));
        bench.attempt(Nack("c", &[("t:0", 1)]));
    }
    bench.run(Rebalance);

    check_delivered(
        &mut bench,
        0..1,
        "Offset 1 became a dead letter while offset 0 was in flight. That does not acknowledge \
         offset 0, so the next generation must deliver it again. (1.11, 1.14)",
    );
}
