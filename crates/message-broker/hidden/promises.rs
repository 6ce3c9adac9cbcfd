//! Criterion "promises": delivery guarantees across crashes, rebalances, timeouts and late calls.

use std::collections::BTreeSet;

use super::Call::{Create, Join, Poll, Publish};
use super::history::{History, Step, World, histories, short_timeouts};
use super::progress::{self, Scene};
use super::{Bench, config, effects, random_calls};
use crate::{BrokerConfig, DeliverySemantics};

fn check_no_loss(settings: BrokerConfig, History(steps): History) -> Result<(), String> {
    // The first step doubles as a coin toss.
    let semantics = match steps[0].amount % 2 {
        0 => DeliverySemantics::AtLeastOnce,
        _ => DeliverySemantics::ExactlyOnce,
    };
    let mut world = World::new(settings, semantics);
    run_at_least_once(&mut world, &steps).map_err(|rule| world.explain(&rule))
}

fn run_at_least_once(world: &mut World, steps: &[Step]) -> Result<(), String> {
    for step in steps {
        world.step(step)?;
        world.check_committed()?;
    }
    world.finish()?;
    world.check_nothing_lost()
}

#[test]
fn at_least_once_loses_nothing() {
    let name = "promises::at_least_once_loses_nothing";
    let runs = 100;
    testbed::property(name, runs, histories(), |history| {
        check_no_loss(short_timeouts(), history)
    });
}

#[test]
fn what_is_given_up_is_a_dead_letter_and_so_not_lost() {
    let name = "promises::what_is_given_up_is_a_dead_letter_and_so_not_lost";
    let runs = 60;
    testbed::property(name, runs, histories(), |history| {
        let settings = BrokerConfig {
            max_delivery_attempts: 2,
            ..short_timeouts()
        };
        check_no_loss(settings, history)
    });
}

#[test]
fn at_most_once_repeats_nothing() {
    let name = "promises::at_most_once_repeats_nothing";
    let runs = 50;
    testbed::property(name, runs, histories(), |history| {
        let mut world = World::new(short_timeouts(), DeliverySemantics::AtMostOnce);
        run_at_most_once(&mut world, &history).map_err(|rule| world.explain(&rule))
    });
}

fn run_at_most_once(world: &mut World, History(steps): &History) -> Result<(), String> {
    let mut delivered = Vec::new();
    for step in steps {
        delivered.extend(world.step(step)?);
    }
    delivered.extend(world.finish()?);

    let mut seen = BTreeSet::new();
    for id in delivered.iter().map(|consumed| &consumed.message.id) {
        if !seen.insert(id) {
            return Err(format!(
                "{id} was delivered twice, but at-most-once must never repeat a message. (1.14)"
            ));
        }
    }
    if let Some(missing) = world.published().iter().find(|id| !seen.contains(id)) {
        return Err(format!(
            "{missing} was never delivered. With at-most-once, the broker must still deliver every \
             message. A message may be lost only if its consumer crashes after receiving it. \
             (1.14)"
        ));
    }
    Ok(())
}

#[test]
fn exactly_once_is_delivered_at_least_once() {
    let mut bench = Bench::new(config());
    bench.semantics = DeliverySemantics::ExactlyOnce;
    bench.run(Create("t", 1));
    bench.run(Join("c", &["t"]));
    bench.run(Publish("t", 3));
    bench.run(Poll("c", 100));
    bench.run(Join("c", &["t"]));
    let delivered = bench.drain("c", 100);
    bench.check(
        "offsets delivered after c has crashed and joined again",
        delivered,
        "t:0 [0, 1, 2]",
        "With `ExactlyOnce`, the broker redelivers unacknowledged messages. It is the consumer \
         that makes their effects happen once. (1.14)",
    );
}

#[test]
fn effects_happen_once_if_the_offset_is_kept_with_the_work() {
    let name = "promises::effects_happen_once_if_the_offset_is_kept_with_the_work";
    let runs = 20;
    testbed::property(name, runs, histories(), |history| {
        let mut bench = effects::new_bench();
        effects::run_with_stored_offsets(&mut bench, &history)
            .map_err(|rule| format!("{rule}\n{}", bench.story()))
    });
}

#[test]
fn effects_happen_once_if_known_ids_are_dropped() {
    let name = "promises::effects_happen_once_if_known_ids_are_dropped";
    let runs = 20;
    testbed::property(name, runs, histories(), |history| {
        let mut bench = effects::new_bench();
        effects::run_with_known_ids(&mut bench, &history)
            .map_err(|rule| format!("{rule}\n{}", bench.story()))
    });
}

#[test]
fn each_guarantee_commits_when_the_reference_does() {
    let scene = Scene {
        semantics: [
            DeliverySemantics::AtMostOnce,
            DeliverySemantics::ExactlyOnce,
        ],
        compares_committed: true,
        ..Scene::solo(config())
    };
    let name = "promises::each_guarantee_commits_when_the_reference_does";
    let runs = 50;
    progress::compare(name, runs, scene, || {
        vec![(3, random_calls::publishes()), (5, random_calls::polls())]
    });
}
