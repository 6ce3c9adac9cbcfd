//! Criterion "dead letters": messages that fail repeatedly.

use std::collections::HashMap;

use testbed::check_eq;

use super::Call::{Acknowledge, Cleanup, Join, Leave, Nack, Poll, Publish};
use super::progress::{self, Scene};
use super::random_calls::{self, MaxPartitions};
use super::{Bench, NEVER_MS, config, message};
use crate::{BrokerConfig, ConsumedMessage, Message, PublishResult};

fn with_max_attempts(max_delivery_attempts: u32) -> BrokerConfig {
    BrokerConfig {
        max_delivery_attempts,
        ack_timeout_ms: 100,
        ..config()
    }
}

#[track_caller]
fn check_dead_letters(bench: &mut Bench, expected: &[&str], rule: &str) {
    let dead = bench.dead_letters();
    bench.check(
        "the ids of the messages in t.dlq",
        dead.join(", "),
        expected.join(", "),
        rule,
    );
}

#[test]
fn a_message_that_fails_too_often_is_kept_as_a_dead_letter() {
    a_dead_letter_is_a_copy_that_names_its_origin();
    a_dead_letter_can_fail_again();
}

/// Publishes a message, and nacks it until it reaches a limit of three failures.
fn fail_three_times(poison: Message) -> (Bench, PublishResult) {
    let mut bench = Bench::with(with_max_attempts(3), 2, &["c"]);
    let stored = bench.publish("t", poison.clone());
    let place = format!("t:{}", stored.partition);

    let rule = "A message becomes a dead letter once it has failed `max_delivery_attempts` times, \
                here 3, and not before. (1.11)";
    for _ in 0..3 {
        check_dead_letters(&mut bench, &[], rule);
        bench.run(Poll("c", 10));
        bench.run(Nack("c", &[(&place, 0)]));
    }
    check_dead_letters(&mut bench, &[&poison.id], rule);
    (bench, stored)
}

/// Lets c join for t.dlq, and returns the only message there.
fn poll_dead_letter(bench: &mut Bench) -> ConsumedMessage {
    bench.run(Join("c", &["t.dlq"]));
    bench.run(Poll("c", 10));
    let rule = "Any group can read a dead letter topic. (1.11)";
    bench.check(
        "the number of messages delivered",
        bench.polled.len(),
        1,
        rule,
    );
    bench.polled.remove(0)
}

fn a_dead_letter_is_a_copy_that_names_its_origin() {
    let headers = [("own", "header"), ("empty", "")];
    let original = Message {
        key: Some(b"a".to_vec()),
        payload: b"poison".to_vec(),
        headers: HashMap::from(headers.map(|(name, value)| (name.into(), value.into()))),
        ..message("bad")
    };
    let (mut bench, stored) = fail_three_times(original.clone());
    let copy = poll_dead_letter(&mut bench).message;

    let rule = "A dead letter keeps the key, payload and headers of the original message. (1.11)";
    check_eq("the dead letter's key", &copy.key, &original.key, rule);
    check_eq(
        "the dead letter's payload",
        &copy.payload,
        &original.payload,
        rule,
    );
    for (name, value) in headers {
        check_header(&copy, name, value, rule);
    }

    let rule = "A dead letter gets three headers that name the topic, partition and offset of the \
                original message. (1.11)";
    let partition = stored.partition.to_string();
    check_header(&copy, "dead-letter-topic", "t", rule);
    check_header(&copy, "dead-letter-partition", &partition, rule);
    check_header(&copy, "dead-letter-offset", "0", rule);
}

#[track_caller]
fn check_header(letter: &Message, name: &str, expected: &str, rule: &str) {
    let what = format!("the dead letter's header {name:?}");
    let actual = letter.headers.get(name).map(String::as_str);
    check_eq(&what, actual, Some(expected), rule);
}

fn a_dead_letter_can_fail_again() {
    let (mut bench, _) = fail_three_times(message("bad"));
    let letter = poll_dead_letter(&mut bench);
    let place = format!("t.dlq:{}", letter.partition);
    let first = [(place.as_str(), 0)];
    let nack = Nack("c", &first);

    let rule = "`max_delivery_attempts`, here 3, applies in a dead letter topic too. The broker \
                must redeliver a message after the first two nacks, and skip it after the third. \
                (1.11)";
    for _ in 0..2 {
        bench.run(nack);
        bench.expect(Poll("c", 10), &format!("{place} [0]"), rule);
    }
    bench.run(nack);
    bench.expect(Poll("c", 10), "nothing", rule);
}

/// Dead letters are skipped even while earlier messages are in flight.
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
        "Dead letters must not block their partition, and the consumer is below \
         `max_unacked_messages`, here 10. (1.10, 1.11)",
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
        &["m1", "m2", "m4"],
        "The broker must store a copy of each dead letter in the dead letter topic. (1.11)",
    );
}

/// With a `max_delivery_attempts` of 0, no message becomes a dead letter.
#[test]
fn a_limit_of_zero_gives_nothing_up() {
    // A broker might stand in for "no limit" with a number such as 255 or 1,000.
    const MAX_NACKS: usize = 1_100;

    for limit in [2, 0] {
        let mut bench = Bench::with(with_max_attempts(limit), 1, &["c"]);
        bench.run(Publish("t", 1));
        let mut nacks = 0;
        while nacks < MAX_NACKS && bench.run(Poll("c", 10)) == "t:0 [0]" {
            bench.run(Nack("c", &[("t:0", 0)]));
            nacks += 1;
        }
        bench.check(
            &format!("whether the broker has given up on the message after {nacks} nacks"),
            nacks < MAX_NACKS,
            limit != 0,
            &format!(
                "A message that keeps failing becomes a dead letter, unless \
                 `max_delivery_attempts`, here {limit}, is 0. (1.2, 1.11)"
            ),
        );
    }
}

/// Both brokers have the same dead letters after random nacks and timeouts.
#[test]
fn nacks_and_timeouts_make_the_dead_letters_of_the_reference() {
    let scene = Scene::about_dead_letters(
        with_max_attempts(2),
        "A nack counts as a failure of its message, and a timeout as a failure of the first \
         message in flight. Each group counts failures over all generations, so a rebalance does \
         not reset them. After 2 failures, the group skips the message and copies it to the dead \
         letter topic. (1.11)",
    );
    let name = "dead_letters::nacks_and_timeouts_make_the_dead_letters_of_the_reference";
    let runs = 200;
    progress::compare(name, runs, scene, || {
        vec![
            (2, random_calls::publishes()),
            (4, random_calls::polls()),
            (1, random_calls::acks(MaxPartitions(2))),
            (5, random_calls::nacks(MaxPartitions(3))),
            (4, random_calls::pauses_then_polls()),
            (1, random_calls::joins()),
            (2, random_calls::rebalances()),
            (2, random_calls::dead_letter_reads()),
        ]
    });

    // Random calls rarely acknowledge a message at its very last attempt.
    for limit in [1, 2, 5] {
        for first in [Failure::Nack, Failure::Timeout] {
            for second in [Failure::Nack, Failure::Timeout] {
                a_late_success_leaves_nothing_behind(limit, first, second);
            }
        }
    }
}

#[derive(Clone, Copy)]
enum Failure {
    Nack,
    Timeout,
}

impl Failure {
    /// Lets the message at `offset` fail, and delivers it again. It must be the first in flight.
    fn happen(self, bench: &mut Bench, offset: u64) {
        match self {
            Failure::Nack => _ = bench.run(Nack("c", &[("t:0", offset)])),
            Failure::Timeout => bench.pass(150),
        }
        bench.run(Poll("c", 10));
    }
}

/// m0 is acknowledged at its last attempt, and then m1 fails until it is a dead letter.
fn a_late_success_leaves_nothing_behind(limit: u32, first: Failure, second: Failure) {
    let mut bench = Bench::with(with_max_attempts(limit), 1, &["c"]);
    bench.run(Publish("t", 2));
    bench.run(Poll("c", 10));
    for _ in 1..limit {
        first.happen(&mut bench, 0);
    }
    bench.run(Acknowledge("c", &[("t:0", 0)]));

    let rule = format!(
        "A message becomes a dead letter only once it has itself failed `max_delivery_attempts` \
         times, here {limit}. One that is acknowledged before that never does. (1.11)"
    );
    for _ in 0..limit {
        check_dead_letters(&mut bench, &[], &rule);
        second.happen(&mut bench, 1);
    }
    check_dead_letters(&mut bench, &["m1"], &rule);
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
        &["m1"],
        "A consumer dies after `session_timeout_ms`, here 300, which counts as a failure of its \
         first message in flight. Two failures make a dead letter here. (1.11)",
    );
}

/// Both brokers have the same dead letters after random nacks and session timeouts.
#[test]
fn deaths_make_the_dead_letters_of_the_reference() {
    let settings = BrokerConfig {
        session_timeout_ms: 300,
        max_delivery_attempts: 2,
        ack_timeout_ms: NEVER_MS,
        ..config()
    };
    let scene = Scene::about_dead_letters(
        settings,
        "A nack counts as a failure of its message, and a consumer's death as a failure of the \
         first message in flight. Each group counts failures over all generations, so a rebalance \
         does not reset them. After 2 failures, the group skips the message and copies it to the \
         dead letter topic. (1.11)",
    );
    let name = "dead_letters::deaths_make_the_dead_letters_of_the_reference";
    let runs = 200;
    progress::compare(name, runs, scene, || {
        vec![
            (2, random_calls::publishes()),
            (4, random_calls::polls()),
            (2, random_calls::acks(MaxPartitions(1))),
            (2, random_calls::nacks(MaxPartitions(1))),
            (4, random_calls::silences()),
            (4, random_calls::pauses_then_joins()),
            (1, random_calls::joins()),
            (1, random_calls::leaves()),
            (2, random_calls::dead_letter_reads()),
        ]
    });
}

#[test]
fn failures_and_dead_letters_are_remembered_however_many_there_are() {
    // These numbers exceed an 8-bit counter, and a table of 256 or 1,024 entries.
    fail_across_generations(Failures {
        limit: 300,
        count: 1,
    });
    fail_across_generations(Failures {
        limit: 2,
        count: 300,
    });
    fail_across_generations(Failures {
        limit: 1,
        count: 1_100,
    });
}

/// Each of `count` messages fails `limit` times, which makes it a dead letter.
struct Failures {
    limit: u32,
    count: usize,
}

fn fail_across_generations(Failures { limit, count }: Failures) {
    let settings = BrokerConfig {
        dead_letter_suffix: "-failed".into(),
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

        // The counts must survive an empty group, a long pause and a cleanup that drops nothing.
        bench.run(Leave("c"));
        bench.pass(100_000);
        bench.attempt_if_implemented(Cleanup);
        bench.run(Join("c", &["t"]));

        let stored = bench.read_topic("t-failed").len();
        bench.check(
            &format!(
                "the number of messages in t-failed, after {count} messages have failed {failures} \
                 times each"
            ),
            stored,
            if failures == limit { count } else { 0 },
            &format!(
                "The broker must copy a message to the dead letter topic, here t-failed, once the \
                 message has failed `max_delivery_attempts` times, here {limit}. Failures before a \
                 rebalance count too. (1.11)"
            ),
        );
    }

    bench.expect(
        Poll("c", 2),
        &format!("t:0 [0, {}]", count + 1),
        "The broker must skip dead letters in later generations too. (1.11)",
    );
}
