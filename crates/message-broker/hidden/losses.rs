//! Criterion "promises": rare ways to lose a message. These tests check only that it is delivered
//! in the end.

use std::collections::BTreeSet;
use std::ops::Range;

use testbed::MANY;

use super::Call::{Acknowledge, Cleanup, Create, Delete, Join, Leave, Nack, Poll, Publish, Seek};
use super::driver::{self, Rule};
use super::model::client::if_implemented;
use super::model::{rules, scenarios};
use super::{Bench, WEEKS, check_rule, config, id, message, require};
use crate::{BrokerConfig, Offset};

/// Lets c poll and acknowledge everything, and checks that it receives the messages with these
/// numbers in their ids.
#[track_caller]
fn check_delivered(bench: &mut Bench, numbers: Range<usize>, rule: &str) {
    let mut missing: BTreeSet<String> = numbers.map(|number| format!("m{number}")).collect();
    for _ in 0..2 * MANY {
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
    require(scenarios::polls_do_not_postpone_the_timeout());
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
        if !bench.attempt_if_implemented(Delete("t")) {
            continue;
        }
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
        bench.attempt_if_implemented(Cleanup);
        bench.attempt_if_implemented(Seek("c", "t:0", 1));

        bench.pass(10 * config().ack_timeout_ms);
        if joins {
            bench.run(Join("c", &["t"]));
        }
        check_delivered(
            &mut bench,
            2..5,
            "A message's age counts from its arrival at the broker. Offsets 2 to 4 have just \
             arrived and are unacknowledged, so they must be delivered. (1.12)",
        );

        // If the cleanup has kept the first m0, a new group receives that one.
        bench.publish("t", message("m0"));
        bench.group = "h";
        bench.run(Join("c", &["t"]));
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
    a_seek_lasts_for_one_generation();
    require(scenarios::a_large_batch_is_all_or_nothing());
}

fn a_seek_lasts_for_one_generation() {
    let mut bench = Bench::with(config(), 1, &["c"]);
    bench.run(Publish("t", 3));
    bench.run(Poll("c", 3));
    bench.attempt(Acknowledge("c", &[("t:0", 2)]));

    bench.run(Publish("t", 3));
    bench.run(Poll("c", 1));
    bench.attempt_if_implemented(Seek("c", "t:0", 5));
    if_implemented(|| bench.broker.seek_to_end(&id("g"), &id("c"), &id("t"), 0));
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
        // A message fits, but not with the headers of a dead letter.
        max_message_size: 32,
        max_delivery_attempts: 1,
        ..config()
    };
    let mut bench = Bench::with(settings, 1, &["c"]);
    bench.run(Create("t.dlq", 2));
    bench.publish("t.dlq", message("m0"));

    check_failed_message_is_kept(&mut bench, 0);

    bench.attempt_if_implemented(Delete("t.dlq"));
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
    check_rule(&rules::NO_LOSS);
    driver::check(Rule::EveryMessage, 0..79);
    driver::check(Rule::AtLeastOnce, 0..79);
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

        let mut found = bench.dead_letter_payloads();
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
