//! Criterion "dead letters": messages that fail repeatedly.

use std::collections::HashMap;

use super::Call::{Acknowledge, Cleanup, Join, Leave, Nack, Poll, Publish};
use super::brokers::Report;
use super::progress::{self, Scene};
use super::{Bench, config, id, message};
use crate::{BrokerConfig, Message};

fn giving_up_after(max_delivery_attempts: u32) -> BrokerConfig {
    BrokerConfig {
        max_delivery_attempts,
        ack_timeout_ms: 100,
        ..config()
    }
}

#[track_caller]
fn check_dead(bench: &mut Bench, want: &str, rule: &str) {
    let dead = bench.dead_letters();
    bench.check("ids in t.dlq", dead.join(", "), want, rule);
}

#[test]
fn a_message_that_fails_too_often_is_kept_as_a_dead_letter() {
    let mut bench = Bench::with(giving_up_after(3), 2, &["c"]);
    let sent = Message {
        key: Some(b"a".to_vec()),
        payload: b"poison".to_vec(),
        headers: HashMap::from([(id("own"), id("header")), (id("empty"), id(""))]),
        ..message("bad")
    };
    let place = bench.publish("t", sent.clone());
    let at = format!("{}:{}", place.topic, place.partition);
    for _ in 0..3 {
        check_dead(
            &mut bench,
            "",
            "max_delivery_attempts is 3, and it has failed less often.",
        );
        bench.run(Poll("c", 10));
        bench.run(Nack("c", &[(&at, 0)]));
    }
    check_dead(
        &mut bench,
        "bad",
        "max_delivery_attempts is 3, and it has failed three times.",
    );
    let got = bench.polled.first().map(|letter| letter.message.clone());
    let got = got.unwrap_or_else(|| message("nothing"));
    bench.check(
        "key, payload and own headers of the dead letter",
        format!(
            "{:?}, {:?}, {:?}",
            got.key,
            got.payload,
            ["own", "empty"].map(|name| got.headers.get(name))
        ),
        format!(
            "{:?}, {:?}, {:?}",
            sent.key,
            sent.payload,
            ["own", "empty"].map(|name| sent.headers.get(name))
        ),
        "A dead letter keeps the key, payload and headers of its message.",
    );
    let origin = ["topic", "partition", "offset"].map(|name| {
        let value = got.headers.get(&format!("dead-letter-{name}"));
        value.cloned().unwrap_or_default()
    });
    bench.check(
        "its headers dead-letter-topic, dead-letter-partition and dead-letter-offset",
        origin.join(", "),
        format!("t, {}, 0", place.partition),
        "These headers name the topic, partition and offset of the message.",
    );
    bench.run(Join("c", &["t.dlq"]));
    let letter = bench.run(Poll("c", 10));
    for expected in [&letter, &letter, "nothing"] {
        bench.run(Nack("c", &[(letter.trim_end_matches(" [0]"), 0)]));
        bench.expect(
            Poll("c", 10),
            expected,
            "The copy comes again until it has failed three times in its own topic, which it must not block either (1.11).",
        );
    }
}

#[test]
fn a_partition_moves_on_behind_dead_letters() {
    let settings = BrokerConfig {
        max_unacked_messages: 10,
        ..giving_up_after(2)
    };
    let mut bench = Bench::with(settings, 1, &["c"]);
    bench.run(Publish("t", 6));
    for failed in [1, 1, 2, 2, 4, 4] {
        bench.drain("c", 10);
        bench.run(Nack("c", &[("t:0", failed)]));
    }
    let delivered = bench.drain("c", 10);
    bench.check(
        "offsets delivered after the last nack",
        delivered,
        "t:0 [5]",
        "1, 2 and 4 have failed twice and are dead letters: the partition continues behind them.",
    );
    bench.run(Publish("t", 2));
    bench.expect(
        Poll("c", 10),
        "t:0 [6, 7]",
        "Dead letters count as acknowledged, so fewer than max_unacked_messages, here 10, are in flight.",
    );
    bench.run(Join("c", &["t"]));
    let delivered = bench.drain("c", 10);
    bench.check(
        "offsets delivered after c has joined again",
        delivered,
        "t:0 [0, 3, 5, 6, 7]",
        "1, 2 and 4 are dead letters and are not delivered again; nothing else was acknowledged.",
    );
    bench.run(Acknowledge("c", &[("t:0", 7)]));
    check_dead(&mut bench, "m1, m2, m4", "Each dead letter is kept there.");
}

#[test]
fn a_limit_of_zero_gives_nothing_up() {
    let mut bench = Bench::with(giving_up_after(0), 1, &["c"]);
    bench.run(Publish("t", 1));
    for _ in 0..1_100 {
        bench.expect(
            Poll("c", 10),
            "t:0 [0]",
            "max_delivery_attempts is 0: there is no limit.",
        );
        bench.run(Nack("c", &[("t:0", 0)]));
    }
}

const RULE: &str = "a message fails by a nack, or as the first in flight when it times out or its owner dies. With its \
                    second failure in a group it becomes a dead letter, and is skipped from then on (1.11)";

#[test]
fn nacks_and_timeouts_make_the_dead_letters_of_the_reference() {
    progress::compare(
        "dead_letters::nacks_and_timeouts_make_the_dead_letters_of_the_reference",
        200,
        Scene::new(giving_up_after(2), RULE),
        || {
            vec![
                progress::publish(2),
                progress::poll(4),
                progress::report(1, Report::Acknowledge, 2),
                progress::report(5, Report::Nack, 3),
                progress::pass_and_poll(4),
                progress::join(1),
                progress::rebalance(2),
                progress::read_dead_letters(2),
            ]
        },
    );
}

#[test]
fn deaths_make_the_dead_letters_of_the_reference() {
    let settings = BrokerConfig {
        session_timeout_ms: 300,
        ..config()
    };
    let settings = BrokerConfig {
        max_delivery_attempts: 2,
        ack_timeout_ms: 1_000_000_000,
        ..settings
    };
    progress::compare(
        "dead_letters::deaths_make_the_dead_letters_of_the_reference",
        200,
        Scene::new(settings, RULE),
        || {
            vec![
                progress::publish(2),
                progress::poll(4),
                progress::report(2, Report::Acknowledge, 2),
                progress::report(2, Report::Nack, 1),
                progress::fall_silent(4),
                progress::pass_and_join(4),
                progress::join(1),
                progress::leave(1),
                progress::read_dead_letters(2),
            ]
        },
    );
}

#[test]
fn failures_and_dead_letters_are_remembered_however_many_there_are() {
    for (limit, count) in [(300, 1), (2, 300), (1, 1_100)] {
        let settings = BrokerConfig {
            dead_letter_suffix: id("-failed"),
            ..giving_up_after(limit)
        };
        let mut bench = Bench::with(settings, 1, &["c"]);
        bench.run(Publish("t", count + 2));
        for failures in 1..=limit {
            bench.run(Poll("c", count + 1));
            for offset in (1..=count as u64).rev() {
                bench.run(Nack("c", &[("t:0", offset)]));
            }
            bench.run(Leave("c"));
            bench.pass(100_000);
            bench.run(Cleanup);
            bench.run(Join("c", &["t"]));
            let stored = bench.broker.stats().messages_per_topic.remove("t-failed");
            bench.check(
                &format!("messages in t-failed when {count} have failed {failures} times each"),
                stored.unwrap_or(0),
                if failures == limit { count } else { 0 },
                &format!(
                    "max_delivery_attempts is {limit}, and dead_letter_suffix is -failed (1.11)."
                ),
            );
        }
        bench.expect(
            Poll("c", 2),
            &format!("t:0 [0, {}]", count + 1),
            "Dead letters are skipped, in later generations too (1.11).",
        );
    }
}
