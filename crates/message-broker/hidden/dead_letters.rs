//! Criterion "dead letters": messages that fail repeatedly.

use std::collections::HashMap;

use super::Call::{Acknowledge, Cleanup, Join, Leave, Nack, Poll, Publish};
use super::brokers::Report;
use super::progress::{self, Scene};
use super::random_calls;
use super::{Bench, NEVER_MS, config, id, message};
use crate::{BrokerConfig, Message, PartitionId};

fn with_max_attempts(max_delivery_attempts: u32) -> BrokerConfig {
    BrokerConfig {
        max_delivery_attempts,
        ack_timeout_ms: 100,
        ..config()
    }
}

#[track_caller]
fn check_dead_letters(bench: &mut Bench, expected: &str, rule: &str) {
    let dead = bench.dead_letters();
    bench.check(
        "the ids of the messages in t.dlq",
        dead.join(", "),
        expected,
        rule,
    );
}

#[test]
fn a_message_that_fails_too_often_is_kept_as_a_dead_letter() {
    let mut bench = Bench::with(with_max_attempts(3), 2, &["c"]);
    let sent = Message {
        key: Some(b"a".to_vec()),
        payload: b"poison".to_vec(),
        headers: HashMap::from([(id("own"), id("header")), (id("empty"), id(""))]),
        ..message("bad")
    };
    let place = bench.publish("t", sent.clone());
    let at = format!("{}:{}", place.topic, place.partition);

    for _ in 0..3 {
        check_dead_letters(
            &mut bench,
            "",
            "A message becomes a dead letter only after `max_delivery_attempts` failures, here 3. \
             This message has failed fewer times. (1.11)",
        );
        bench.run(Poll("c", 10));
        bench.run(Nack("c", &[(&at, 0)]));
    }
    check_dead_letters(
        &mut bench,
        "bad",
        "A message becomes a dead letter once it has failed `max_delivery_attempts` times, here 3. \
         (1.11)",
    );

    check_copy(&bench, &sent, place.partition);
    a_dead_letter_can_fail_again(&mut bench);
}

/// Checks the dead letter that was just read against the original, at offset 0 of `partition`.
fn check_copy(bench: &Bench, original: &Message, partition: PartitionId) {
    let copy = bench
        .polled
        .first()
        .map_or_else(|| message("nothing"), |letter| letter.message.clone());
    let describe = |message: &Message| {
        let headers = ["own", "empty"].map(|name| message.headers.get(name));
        format!("{:?}, {:?}, {headers:?}", message.key, message.payload)
    };
    bench.check(
        "the key, payload and original headers of the dead letter",
        describe(&copy),
        describe(original),
        "A dead letter keeps the key, payload and headers of the original message. (1.11)",
    );

    let origin = ["topic", "partition", "offset"].map(|name| {
        let value = copy.headers.get(&format!("dead-letter-{name}"));
        value.cloned().unwrap_or_default()
    });
    bench.check(
        "the dead letter's headers dead-letter-topic, dead-letter-partition and dead-letter-offset",
        origin.join(", "),
        format!("t, {partition}, 0"),
        "A dead letter gets three headers that name the topic, partition and offset of the \
         original message. (1.11)",
    );
}

fn a_dead_letter_can_fail_again(bench: &mut Bench) {
    bench.run(Join("c", &["t.dlq"]));
    let letter = bench.run(Poll("c", 10));
    for expected in [&letter, &letter, "nothing"] {
        bench.run(Nack("c", &[(letter.trim_end_matches(" [0]"), 0)]));
        bench.expect(
            Poll("c", 10),
            expected,
            "`max_delivery_attempts`, here 3, applies in a dead letter topic too. The broker must \
             redeliver a message after the first two nacks, and skip it after the third. (1.11)",
        );
    }
}

#[test]
fn a_partition_moves_on_behind_dead_letters() {
    let settings = BrokerConfig {
        max_unacked_messages: 10,
        ..with_max_attempts(2)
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
        "Offsets 1, 2 and 4 have failed twice and are dead letters, so the broker must skip them \
         and deliver the messages after them. (1.11)",
    );

    bench.run(Publish("t", 2));
    bench.expect(
        Poll("c", 10),
        "t:0 [6, 7]",
        "Dead letters count as acknowledged, so they do not count towards `max_unacked_messages`, \
         here 10. (1.11)",
    );

    bench.run(Join("c", &["t"]));
    let delivered = bench.drain("c", 10);
    bench.check(
        "offsets delivered after c has joined again",
        delivered,
        "t:0 [0, 3, 5, 6, 7]",
        "A new generation redelivers all unacknowledged messages, but must still skip the dead \
         letters 1, 2 and 4. (1.11)",
    );

    bench.run(Acknowledge("c", &[("t:0", 7)]));
    check_dead_letters(
        &mut bench,
        "m1, m2, m4",
        "The broker must store a copy of each dead letter in the dead letter topic. (1.11)",
    );
}

#[test]
fn a_limit_of_zero_gives_nothing_up() {
    let mut bench = Bench::with(with_max_attempts(0), 1, &["c"]);
    bench.run(Publish("t", 1));
    // A broker might stand in for "no limit" with a number such as 255 or 1,000.
    for _ in 0..1_100 {
        bench.expect(
            Poll("c", 10),
            "t:0 [0]",
            "When `max_delivery_attempts` is 0, there is no limit, so a nacked message is always \
             delivered again. (1.2)",
        );
        bench.run(Nack("c", &[("t:0", 0)]));
    }
}

#[test]
fn nacks_and_timeouts_make_the_dead_letters_of_the_reference() {
    let scene = Scene {
        dead_letters: Some(
            "A nack counts as a failure of its message, and a timeout as a failure of the first \
             message in flight. Each group counts failures over all generations, so a rebalance \
             does not reset them. After 2 failures, the group skips the message and copies it to \
             the dead letter topic. (1.11)",
        ),
        ..Scene::new(with_max_attempts(2))
    };
    let name = "dead_letters::nacks_and_timeouts_make_the_dead_letters_of_the_reference";
    progress::compare(name, 200, scene, || {
        vec![
            random_calls::publish(2),
            random_calls::poll(4),
            random_calls::report(1, Report::Acknowledge, 2),
            random_calls::report(5, Report::Nack, 3),
            random_calls::pass_and_poll(4),
            random_calls::join(1),
            random_calls::rebalance(2),
            random_calls::read_dead_letters(2),
        ]
    });
}

#[test]
fn a_death_fails_the_first_message_that_is_not_acknowledged() {
    let settings = BrokerConfig {
        session_timeout_ms: 300,
        max_delivery_attempts: 2,
        ..config()
    };
    let mut bench = Bench::with(settings, 1, &["c"]);
    bench.run(Publish("t", 3));
    bench.run(Poll("c", 1));
    bench.run(Acknowledge("c", &[("t:0", 0)]));
    for _ in 0..2 {
        bench.run(Poll("c", 10));
        bench.pass(400);
        bench.run(Join("c", &["t"]));
    }
    check_dead_letters(
        &mut bench,
        "m1",
        "A consumer dies after `session_timeout_ms`, here 300, which counts as a failure of its \
         first message in flight. Two failures make a dead letter here. (1.11)",
    );
}

#[test]
fn deaths_make_the_dead_letters_of_the_reference() {
    let settings = BrokerConfig {
        session_timeout_ms: 300,
        max_delivery_attempts: 2,
        ack_timeout_ms: NEVER_MS,
        ..config()
    };
    let scene = Scene {
        dead_letters: Some(
            "A nack counts as a failure of its message, and a consumer's death as a failure of the \
             first message in flight. Each group counts failures over all generations, so a \
             rebalance does not reset them. After 2 failures, the group skips the message and \
             copies it to the dead letter topic. (1.11)",
        ),
        ..Scene::new(settings)
    };
    let name = "dead_letters::deaths_make_the_dead_letters_of_the_reference";
    progress::compare(name, 200, scene, || {
        vec![
            random_calls::publish(2),
            random_calls::poll(4),
            random_calls::report(2, Report::Acknowledge, 1),
            random_calls::report(2, Report::Nack, 1),
            random_calls::fall_silent(4),
            random_calls::pass_and_join(4),
            random_calls::join(1),
            random_calls::leave(1),
            random_calls::read_dead_letters(2),
        ]
    });
}

#[test]
fn failures_and_dead_letters_are_remembered_however_many_there_are() {
    for (limit, count) in [(300, 1), (2, 300), (1, 1_100)] {
        let settings = BrokerConfig {
            dead_letter_suffix: id("-failed"),
            ..with_max_attempts(limit)
        };
        let mut bench = Bench::with(settings, 1, &["c"]);
        bench.run(Publish("t", count + 2));

        for failures in 1..=limit {
            bench.run(Poll("c", count + 1));
            // Offset 0 stays unacknowledged, so no commit can cover the dead letters.
            for offset in (1..=count as u64).rev() {
                bench.run(Nack("c", &[("t:0", offset)]));
            }
            bench.run(Leave("c"));
            bench.pass(100_000);
            bench.run(Cleanup);
            bench.run(Join("c", &["t"]));

            let stored = bench.broker.stats().messages_per_topic.remove("t-failed");
            bench.check(
                &format!(
                    "the number of messages in t-failed, after {count} messages have failed \
                     {failures} times each"
                ),
                stored.unwrap_or(0),
                if failures == limit { count } else { 0 },
                &format!(
                    "The broker must copy a message to the dead letter topic, here t-failed, once \
                     the message has failed `max_delivery_attempts` times, here {limit}. Failures \
                     before a rebalance count too. (1.11)"
                ),
            );
        }

        bench.expect(
            Poll("c", 2),
            &format!("t:0 [0, {}]", count + 1),
            "The broker must skip dead letters in later generations too. (1.11)",
        );
    }
}
