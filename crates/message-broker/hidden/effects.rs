//! Runs a history with the two kinds of consumer that make effects happen exactly once (1.14).

use std::collections::{BTreeMap, BTreeSet};

use super::Call::{Acknowledge, Commit, Create, Join, Leave, Poll, Rebalance, Seek};
use super::history::{Act, History, NAMES, PARTITIONS, Step, short_timeouts};
use super::{Bench, call, message};
use crate::{ConsumedMessage, DeliverySemantics, Offset, PartitionId};

pub(super) fn run_with_stored_offsets(
    bench: &mut Bench,
    History(steps): &History,
) -> Result<(), String> {
    let mut consumers = Transactional::default();
    for step in steps {
        match step.act {
            // These consumers always crash after their work, before they can acknowledge it.
            Act::Poll | Act::Acknowledge => consumers.poll(bench, step.who, step.amount + 1)?,
            _ => apply(bench, step),
        }
    }

    // Each poll must deliver at least one message, so this many rounds finish the work.
    leave_one_consumer(bench);
    for _ in 0..=bench.published {
        consumers.poll(bench, "a", 10)?;
        for (partition, next) in &consumers.store.next {
            bench.attempt(Commit("a", &[(&format!("t:{partition}"), *next)]));
        }
    }
    check_once_each(&consumers.store.effects, bench.published)
}

pub(super) fn run_with_known_ids(
    bench: &mut Bench,
    History(steps): &History,
) -> Result<(), String> {
    let mut consumers = Deduplicating::default();
    for step in steps {
        match step.act {
            Act::Poll => consumers.poll(bench, step.who, step.amount + 1),
            Act::Acknowledge => consumers.poll_and_acknowledge(bench, step.who, step.amount + 1),
            _ => apply(bench, step),
        }
    }

    // Each poll must deliver at least one message, so this many rounds finish the work.
    leave_one_consumer(bench);
    for _ in 0..=bench.published {
        consumers.poll_and_acknowledge(bench, "a", 8);
    }
    check_once_each(&consumers.effects, bench.published)
}

/// What a consumer stores in one transaction, so that work and offset change together.
#[derive(Default)]
struct Store {
    /// The ids of the processed messages, in order.
    effects: Vec<String>,
    next: BTreeMap<PartitionId, Offset>,
}

/// Consumers that store their offset with their work, and seek to it in each generation.
#[derive(Default)]
struct Transactional {
    store: Store,
    generations: BTreeMap<&'static str, u64>,
}

impl Transactional {
    fn poll(&mut self, bench: &mut Bench, who: &'static str, max: usize) -> Result<(), String> {
        let generation = bench.generation();
        if self.generations.insert(who, generation) != Some(generation) {
            for place in bench.owned(who) {
                let (_, partition) = call::place(&place);
                let next = self.store.next.get(&partition).copied().unwrap_or(0);
                bench.attempt(Seek(who, &place, next));
            }
        }
        bench.attempt(Poll(who, max));
        let polled = std::mem::take(&mut bench.polled);
        polled
            .into_iter()
            .try_for_each(|message| self.work(message))
    }

    fn work(&mut self, message: ConsumedMessage) -> Result<(), String> {
        let partition = message.partition;
        let offset = message.offset;
        let next = self.store.next.entry(partition).or_default();
        if offset > *next {
            return Err(format!(
                "t:{partition} [{offset}] was delivered, expected [{next}] or an earlier offset. A \
                 partition must be delivered without gaps. (1.5)"
            ));
        }
        if offset == *next {
            self.store.effects.push(message.message.id);
            *next += 1;
        }
        Ok(())
    }
}

/// Consumers that drop a message if they have already seen its id in that partition.
#[derive(Default)]
struct Deduplicating {
    seen: BTreeSet<(PartitionId, String)>,
    effects: Vec<String>,
}

impl Deduplicating {
    fn poll(&mut self, bench: &mut Bench, who: &str, max: usize) {
        bench.attempt(Poll(who, max));
        for consumed in &bench.polled {
            let id = &consumed.message.id;
            if self.seen.insert((consumed.partition, id.clone())) {
                self.effects.push(id.clone());
            }
        }
    }

    fn poll_and_acknowledge(&mut self, bench: &mut Bench, who: &str, max: usize) {
        self.poll(bench, who, max);
        for consumed in std::mem::take(&mut bench.polled) {
            let place = format!("t:{}", consumed.partition);
            bench.attempt(Acknowledge(who, &[(&place, consumed.offset)]));
        }
    }
}

/// Publishes new messages up to three times each, like a producer that gets no answer.
fn publish_with_retries(bench: &mut Bench, amount: usize) {
    for _ in 0..=amount {
        let name = format!("m{}", bench.published);
        bench.published += 1;
        for _ in 0..=amount % 3 {
            bench.publish("t", message(&name));
        }
    }
}

/// Applies a step that is the same for both kinds of consumer.
fn apply(bench: &mut Bench, step: &Step) {
    match step.act {
        Act::Publish => publish_with_retries(bench, step.amount),
        Act::Join => _ = bench.run(Join(step.who, &["t"])),
        Act::Leave => _ = bench.attempt(Leave(step.who)),
        Act::Pass => bench.pass(step.pause_ms()),
        Act::Rebalance => _ = bench.attempt_if_implemented(Rebalance),
        // Polls are up to the caller. These consumers settle no message in any other way, and have
        // nothing to lose in a crash.
        Act::Poll | Act::Acknowledge | Act::Repeat | Act::Nack | Act::Crash => {}
    }
}

pub(super) fn new_bench() -> Bench {
    let mut bench = Bench::new(short_timeouts());
    bench.semantics = DeliverySemantics::ExactlyOnce;
    bench.run(Create("t", PARTITIONS));
    bench
}

/// All consumers leave but one, which never fails.
fn leave_one_consumer(bench: &mut Bench) {
    for who in NAMES {
        bench.attempt(Leave(who));
    }
    bench.run(Join("a", &["t"]));
}

fn check_once_each(effects: &[String], published: usize) -> Result<(), String> {
    for number in 0..published {
        let id = format!("m{number}");
        let times = effects.iter().filter(|effect| **effect == id).count();
        if times != 1 {
            return Err(format!(
                "The effect of {id} happened {times} times, expected once."
            ));
        }
    }
    Ok(())
}
