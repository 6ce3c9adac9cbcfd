//! The essential rules, under random joins and leaves, and with a consumer that fails.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use self::Failure::{Leave, Nack, Timeout};
use super::{Bench, id, last_offsets, number, sleep_ms, topic};
use crate::DeliverySemantics::{self, AtLeastOnce, AtMostOnce, ExactlyOnce};

pub const MESSAGES: usize = 60;

/// Publishes while members join, leave, and acknowledge all that they poll. Returns the deliveries.
pub fn history(run: &test_kit::Run, semantics: DeliverySemantics) -> Vec<crate::ConsumedMessage> {
    let mut bench = Bench::new(topic("orders", 3), |_| {});
    bench.semantics = semantics;
    let mut members: Vec<String> = Vec::new();
    let mut delivered = Vec::new();
    for round in 1..1000 {
        if bench.published < MESSAGES {
            if members.len() > 1 && run.chance(50) {
                bench.leave(&members.remove(run.number(0..=members.len() - 1)));
            } else {
                members.push(format!("c{round}"));
                bench.join(&format!("c{round}"));
            }
            run.step(format!("the group becomes {members:?}; 10 messages arrive"));
            bench.publish(10);
        }
        let count_before = delivered.len();
        for member in &members {
            let polled = bench.poll(member, run.number(1..=9));
            bench.acknowledge(member, &polled);
            delivered.extend(polled);
        }
        if bench.published == MESSAGES && delivered.len() == count_before {
            break;
        }
    }
    assert!(!delivered.is_empty(), "no poll delivered a message (1.4)");
    delivered
}

#[derive(Debug, Clone, Copy)]
enum Failure {
    Timeout,
    Nack,
    Leave,
}

/// Lets Ann poll, acknowledge the first message, and fail. Returns her other messages too.
fn fail(semantics: DeliverySemantics, failure: Failure) -> (Bench, Vec<usize>) {
    let mut bench = Bench::new(topic("orders", 1), |it| it.ack_timeout_ms = 50);
    bench.semantics = semantics;
    bench.join("ann");
    bench.publish(6);
    let polled = bench.poll("ann", 4);
    assert!(!polled.is_empty(), "a poll of 6 messages gave none (1.4)");
    bench.acknowledge("ann", &polled[..1]);
    match failure {
        Timeout => {}
        Nack => {
            let last = last_offsets(&polled);
            let _ = bench.broker.nack(&bench.group, &id("ann"), last);
        }
        Leave => {
            bench.join("bob");
            bench.leave("ann");
        }
    }
    (bench, polled[1..].iter().map(number).collect())
}

/// Section 1.4.
#[test_kit::test]
fn each_partition_is_delivered_in_order() {
    test_kit::for_seeds(6, |run| {
        let delivered = history(run, AtLeastOnce);
        for partition in 0..3 {
            let mut seen = BTreeSet::new();
            let messages = delivered.iter().filter(|it| it.partition == partition);
            let order: Vec<_> = messages.map(number).filter(|it| seen.insert(*it)).collect();
            assert!(
                order.is_sorted(),
                "partition {partition} delivered {order:?}, expected the order of publication (1.4)"
            );
        }
    });
}

/// Section 1.3.
#[test_kit::test]
fn a_message_goes_to_one_member() {
    let mut bench = Bench::new(topic("orders", 2), |_| {});
    let members = ["ann", "bob", "eve"];
    for member in members {
        bench.join(member);
    }
    bench.publish(8);
    let polled = members.map(|it| bench.numbers(it, 8)).concat();
    let distinct: BTreeSet<_> = polled.iter().collect();
    assert!(!polled.is_empty(), "no member got any of 8 messages (1.3)");
    assert!(
        distinct.len() == polled.len(),
        "three members of one group polled {polled:?}, expected no message twice (1.3)"
    );
}

/// Section 1.5.
#[test_kit::test]
fn at_least_once_loses_nothing() {
    test_kit::for_seeds(12, |run| {
        let semantics = [AtLeastOnce, ExactlyOnce][run.seed() as usize % 2];
        let delivered: BTreeSet<_> = history(run, semantics).iter().map(number).collect();
        let lost: Vec<_> = (0..MESSAGES).filter(|it| !delivered.contains(it)).collect();
        assert!(
            lost.is_empty(),
            "while members joined and left, {lost:?} never arrived with {semantics:?} (1.5)"
        );
    });
    for (failure, next) in [(Timeout, "ann"), (Nack, "ann"), (Leave, "bob")] {
        let (mut bench, mut lost) = fail(AtLeastOnce, failure);
        let deadline = Instant::now() + Duration::from_secs(3);
        while !lost.is_empty() && Instant::now() < deadline {
            // New messages keep arriving, and must not put off the timeout of the older ones.
            sleep_ms(10);
            bench.publish(1);
            let polled = bench.poll(next, 10);
            lost.retain(|&held| polled.iter().all(|it| number(it) != held));
            if next == "bob" {
                bench.acknowledge(next, &polled);
            }
        }
        assert!(
            lost.is_empty(),
            "ann polled up to 4 messages and acknowledged only the first. After her {failure:?}, \
             {next} never got {lost:?}, although AtLeastOnce must deliver them again (1.5)"
        );
    }
}

/// Section 1.5.
#[test_kit::test]
fn at_most_once_repeats_nothing() {
    for (failure, next) in [(Timeout, "ann"), (Leave, "bob")] {
        let (mut bench, held) = fail(AtMostOnce, failure);
        sleep_ms(60);
        let polled = bench.numbers(next, 10);
        let last = held.len();
        assert!(
            polled.iter().all(|it| *it > last),
            "ann polled the messages 0 to {last}. After her {failure:?}, {next} got {polled:?}, \
             although AtMostOnce must repeat none (1.5)"
        );
    }
}
